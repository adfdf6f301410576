package io.moldau.ops.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's share consumers (KIP-932) on a node: what one has taken or rejected never comes again, what it gave back
/// does, and nothing comes more often than the limit says.
@RunsIn({Part.CI, Part.GROUPS})
class ShareConsumerIT {

    private static final String TOPIC = "work";
    private static final String GROUP = "workers";
    private static final int RECORDS = 3_000;
    private static final int MEMBERS = 3;
    private static final int MOST_DELIVERIES = 5;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// What became of one record. Its place in the group is with one member at a time, so these follow on each other.
    private record Delivery(int count, AcknowledgeType answer) {}

    @TempDir
    private Path folder;

    private final Map<String, List<Delivery>> history = new ConcurrentHashMap<>();

    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void everyRecordIsDealtWithOnce() throws Exception {
        try (var node = NodeProcess.start(folder.resolve("data"), "admin.listener=");
                var members = Executors.newFixedThreadPool(MEMBERS)) {
            prepare(node.bootstrap());
            List<Callable<Void>> work = new ArrayList<>();
            for (int member = 0; member < MEMBERS; member++) {
                var random = new Random(member);
                work.add(() -> {
                    consume(node.bootstrap(), random);
                    return null;
                });
            }
            for (var done : members.invokeAll(work)) {
                done.get();
            }
        }
        assertThat(history).hasSize(RECORDS);
        assertThat(history).allSatisfy((value, deliveries) -> {
            assertThat(deliveries)
                    .as(value)
                    .extracting(Delivery::count)
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(deliveries.getLast().count()).as(value).isLessThanOrEqualTo(MOST_DELIVERIES);
            assertThat(deliveries.subList(0, deliveries.size() - 1))
                    .as("before the last delivery of %s", value)
                    .allMatch(delivery -> delivery.answer() == AcknowledgeType.RELEASE);
        });
        assertThat(history.values()).as("some came again").anyMatch(deliveries -> deliveries.size() > 1);
    }

    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void metricsTellWhatIsLocked() throws Exception {
        String admin = "http://127.0.0.1:" + NodeProcess.freePort();
        try (var node = NodeProcess.start(
                        folder.resolve("data"),
                        "admin.listener=" + admin,
                        "group.share.min.heartbeat.interval.ms=200",
                        "group.share.heartbeat.interval.ms=200",
                        "group.share.min.record.lock.duration.ms=1000",
                        "group.share.record.lock.duration.ms=1000");
                var consumer = new KafkaShareConsumer<>(
                        Map.of("bootstrap.servers", node.bootstrap(), "group.id", GROUP),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            prepare(node.bootstrap());
            consumer.subscribe(List.of(TOPIC));
            var patience = Duration.ofNanos(PATIENCE_NANOS);
            var held = new ArrayList<ConsumerRecord<String, String>>();
            Await.until(
                    "records",
                    patience,
                    () -> {
                        consumer.poll(Duration.ofMillis(300)).forEach(held::add);
                        return !held.isEmpty();
                    },
                    node::output);

            String prefix = "kafka_server_sharepartitionmetrics_";
            String[] labels = {"group", GROUP, "topic", TOPIC};
            Await.until(
                    "their locks to run out",
                    patience,
                    () -> Scrape.of(admin).sum(prefix + "acquisitionlocktimeout_total", labels) >= held.size(),
                    node::output);
            var scrape = Scrape.of(admin);
            assertThat(scrape.sum(prefix + "inflightmessagecount", labels))
                    .isBetween((double) held.size(), (double) RECORDS);
            assertThat(scrape.sum(prefix + "inflightbatchcount", labels)).isPositive();
            assertThat(scrape.sum("kafka_server_sharesessioncache_sharepartitionscount"))
                    .isBetween(1.0, 2.0);
        }
    }

    private static void prepare(String bootstrap) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), List.of(earliest)))
                    .all()
                    .get();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, i % 2, null, "job-" + i));
            }
        }
    }

    private void consume(String bootstrap, Random random) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "group.id", GROUP, "share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            long deadline = System.nanoTime() + PATIENCE_NANOS;
            while (!isAllDone()) {
                assertThat(System.nanoTime())
                        .as("time; %s records have come", history.size())
                        .isLessThan(deadline);
                for (ConsumerRecord<String, String> job : consumer.poll(Duration.ofMillis(300))) {
                    var answer = answer(random);
                    history.computeIfAbsent(job.value(), value -> new CopyOnWriteArrayList<>())
                            .add(new Delivery(job.deliveryCount().orElseThrow(), answer));
                    consumer.acknowledge(job, answer);
                }
                assertThat(consumer.commitSync().values()).allMatch(error -> error.isEmpty());
            }
        }
    }

    private static AcknowledgeType answer(Random random) {
        int dice = random.nextInt(10);
        return dice < 7 ? AcknowledgeType.ACCEPT : dice == 7 ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE;
    }

    private boolean isAllDone() {
        return history.size() == RECORDS
                && history.values().stream()
                        .map(List::getLast)
                        .allMatch(last -> last.answer() != AcknowledgeType.RELEASE || last.count() == MOST_DELIVERIES);
    }
}
