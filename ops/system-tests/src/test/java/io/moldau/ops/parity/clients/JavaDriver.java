package io.moldau.ops.parity.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.parity.Cluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Apache Kafka's own producers, consumers and share consumers, with [AdminOperations]. Owned by one thread.
final class JavaDriver implements Driver {

    private static final Duration POLL = Duration.ofMillis(50);

    private final Cluster cluster;
    private final Admin admin;
    private final Map<String, Operation> operations;
    private final Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
    private final Deque<KafkaConsumer<String, String>> consumers = new ArrayDeque<>();
    private final Deque<KafkaShareConsumer<String, String>> sharers = new ArrayDeque<>();

    JavaDriver(Cluster cluster) {
        this.cluster = cluster;
        admin = Admin.create(settings(Map.of()));
        operations = AdminOperations.of(admin);
        operations.put("produce", this::produce);
        operations.put(
                "produceAsUser",
                it -> deliver(login(cluster.saslBootstrap()), new ProducerRecord<>(it.word(), 0, "k", "v")));
        operations.put("join", Operation.action(it -> join(it, "classic")));
        operations.put("joinByHeartbeat", Operation.action(it -> join(it, "consumer")));
        operations.put("poll", it -> poll(it.count()));
        operations.put("commit", Operation.action(it -> consumers.element().commitSync(offset(it))));
        operations.put("leave", Operation.action(_ -> consumers.remove().close()));
        operations.put("begin", Operation.action(this::begin));
        operations.put("send", it -> producer(it).send(new ProducerRecord<>(it.word(), it.word())));
        operations.put(
                "sendOffset",
                Operation.action(it -> producer(it)
                        .sendOffsetsToTransaction(
                                offset(it), consumers.element().groupMetadata())));
        operations.put("end", Operation.action(this::end));
        operations.put("joinShare", Operation.action(this::joinShare));
        operations.put("acknowledge", it -> acknowledge(AcknowledgeType.valueOf(it.word())));
        operations.put("leaveShare", Operation.action(_ -> sharers.remove().close()));
    }

    /// The settings of a client that logs in as [Cluster#USER].
    static Map<String, Object> login(String bootstrap) {
        String module = "%s required username=\"%s\" password=\"%s\";"
                .formatted(PlainLoginModule.class.getName(), Cluster.USER, Cluster.PASSWORD);
        return Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                module);
    }

    static Map<TopicPartition, OffsetAndMetadata> offset(Arguments it) {
        return Map.of(it.partition(), new OffsetAndMetadata(it.number(), "note"));
    }

    @Override
    public Set<String> operations() {
        return operations.keySet();
    }

    @Override
    public String ask(String line) throws Exception {
        Operation operation = Objects.requireNonNull(operations.get(line.split(" ", 2)[0]));
        try {
            return switch (operation.apply(new Arguments(line))) {
                case Future<?> future -> "ok " + future.get(Barrier.PATIENCE.toSeconds(), TimeUnit.SECONDS);
                case Stream<?> parts ->
                    "ok" + parts.map(part -> "\t" + part).sorted().collect(Collectors.joining());
                case Object value -> "ok " + value;
            };
        } catch (ExecutionException | KafkaException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof ApiException) {
                    return "refused " + cause.getClass().getSimpleName();
                }
            }
            throw e;
        }
    }

    private Map<String, Object> settings(Map<String, Object> own) {
        var all = new HashMap<String, Object>(Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "client.id",
                "parity",
                "metric.reporters",
                "",
                "fetch.max.wait.ms",
                50));
        for (String part : List.of("key", "value")) {
            all.put(part + ".serializer", StringSerializer.class);
            all.put(part + ".deserializer", StringDeserializer.class);
        }
        all.putAll(own);
        return all;
    }

    private Object produce(Arguments it) throws Exception {
        String topic = it.word();
        String codec = it.word();
        String key = it.optional();
        String value = "x".repeat(it.count());
        var record = new ProducerRecord<>(topic, 0, it.number(), key, value);
        record.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
        return deliver(Map.of("compression.type", codec), record);
    }

    private Object deliver(Map<String, Object> own, ProducerRecord<String, String> record) throws Exception {
        try (var producer = new KafkaProducer<String, String>(settings(own))) {
            return producer.send(record).get();
        }
    }

    private void join(Arguments it, String protocol) {
        consumers.add(new KafkaConsumer<>(settings(Map.of(
                "group.id",
                it.word(),
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed"))));
        consumers.element().subscribe(List.of(it.word()));
    }

    private Object poll(int count) {
        return gather(count, () -> consumers.element().poll(POLL)).stream();
    }

    private static List<ConsumerRecord<String, String>> gather(
            int count, Supplier<ConsumerRecords<String, String>> poll) {
        var records = new ArrayList<ConsumerRecord<String, String>>();
        long deadline = System.nanoTime() + Barrier.PATIENCE.toNanos();
        while (records.size() < count && System.nanoTime() - deadline < 0) {
            poll.get().forEach(records::add);
        }
        assertThat(records).hasSize(count);
        return records;
    }

    private void begin(Arguments it) {
        String who = it.word();
        var producer = producers.get(who);
        if (producer == null) {
            producer = new KafkaProducer<>(settings(Map.of("transactional.id", it.word())));
            producers.put(who, producer);
            producer.initTransactions();
        }
        producer.beginTransaction();
    }

    private void end(Arguments it) {
        var producer = producer(it);
        if (it.word().equals("commit")) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private KafkaProducer<String, String> producer(Arguments it) {
        return Objects.requireNonNull(producers.get(it.word()));
    }

    private void joinShare(Arguments it) {
        sharers.add(new KafkaShareConsumer<>(
                settings(Map.of("group.id", it.word(), "share.acknowledgement.mode", "explicit"))));
        sharers.element().subscribe(List.of(it.word()));
    }

    private Object acknowledge(AcknowledgeType how) {
        var sharer = sharers.element();
        var record = gather(1, () -> sharer.poll(POLL)).getFirst();
        sharer.acknowledge(record, how);
        return List.of(record, sharer.commitSync().values(), sharer.acquisitionLockTimeoutMs());
    }

    @Override
    public void close() {
        consumers.forEach(KafkaConsumer::close);
        sharers.forEach(KafkaShareConsumer::close);
        producers.values().forEach(producer -> producer.close(Duration.ZERO));
        admin.close();
    }
}
