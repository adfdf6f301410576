package io.moldau.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Nodes of this process with clients for work queues. Each topic is read by the share group of its name.
final class QueueCluster implements AutoCloseable {
    static final String HEADERS = "moldau.queue.headers";

    final TestCluster nodes;
    final Admin admin;
    private final Path store;

    /// Node 1 is the controller, and has the internal topics.
    static QueueCluster withOneCoordinator(Path directory, int count) throws Exception {
        var cluster = new QueueCluster(directory, 1);
        cluster.create("internal", List.of(1), Map.of());
        cluster.begin("internal");
        for (int id = 2; id <= count; id++) {
            cluster.nodes
                    .addBroker(id)
                    .set(id, "log.initial.task.delay.ms", "0")
                    .set(id, "log.retention.check.interval.ms", "100");
        }
        cluster.nodes.start();
        return cluster;
    }

    QueueCluster(Path directory, int count) throws IOException, InterruptedException {
        store = Files.createDirectories(directory.resolve("store"));
        nodes = TestCluster.combined(directory, count);
        for (int id = 1; id <= count; id++) {
            enableTier(id)
                    .set(id, "log.cleaner.backoff.ms", "100")
                    .set(id, "offsets.topic.num.partitions", "1")
                    .set(id, "share.coordinator.state.topic.num.partitions", "3")
                    .set(id, "group.share.min.heartbeat.interval.ms", "100")
                    .set(id, "group.share.heartbeat.interval.ms", "100")
                    .set(id, "group.share.assignment.interval.ms", "0");
        }
        admin = Admin.create(Map.of("bootstrap.servers", nodes.start().bootstrapServers()));
    }

    /// Not started yet.
    void addTieredBroker(int id) throws IOException {
        nodes.addBroker(id);
        enableTier(id);
    }

    private TestCluster enableTier(int id) {
        return nodes.set(id, "remote.log.storage.system.enable", "true")
                .set(id, "moldau.store.url", "file:" + store)
                .set(id, "remote.log.manager.task.interval.ms", "100")
                .set(id, "log.retention.check.interval.ms", "100")
                .set(id, "log.initial.task.delay.ms", "0");
    }

    void create(String topic, List<Integer> replicas, Map<String, String> settings) throws Exception {
        var all = new HashMap<>(settings);
        all.put("segment.bytes", "1048576");
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(all)))
                .all()
                .get();
        awaitMetadata();
    }

    void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
        alter(type, name, new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }

    void unset(ConfigResource.Type type, String name, String key) throws Exception {
        alter(type, name, new AlterConfigOp(new ConfigEntry(key, null), AlterConfigOp.OpType.DELETE));
    }

    private void alter(ConfigResource.Type type, String name, AlterConfigOp change) throws Exception {
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
        awaitMetadata();
    }

    void awaitMetadata() {
        long newest = nodes.nodes().stream()
                .mapToLong(QueueCluster::metadataOffset)
                .max()
                .orElseThrow();
        Await.until(
                "the metadata on all nodes", () -> nodes.nodes().stream().allMatch(it -> metadataOffset(it) >= newest));
    }

    private static long metadataOffset(Node node) {
        return node.metadata().image().offset();
    }

    /// Sends each job in a batch of its own, all with one key.
    ///
    /// @param bytes to which the names are padded
    void send(String topic, int partition, List<String> names, int bytes, Map<String, Long> headers) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", nodes.bootstrapServers(), "linger.ms", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String name : names) {
                var job = new ProducerRecord<>(topic, partition, "key", name + " ".repeat(bytes));
                headers.forEach(
                        (key, value) -> job.headers().add(key, value.toString().getBytes(UTF_8)));
                producer.send(job).get();
            }
        }
    }

    void send(String topic, String... names) throws Exception {
        send(topic, 0, List.of(names), 0, Map.of());
    }

    /// Accepts jobs until the expected ones have come, and asserts that no other did.
    void assertDelivers(String topic, List<String> expected) {
        var names = new ArrayList<String>();
        try (var worker = worker(topic)) {
            Await.until("the jobs " + expected + " of " + topic, () -> {
                worker.poll(Duration.ofMillis(50))
                        .forEach(it -> names.add(it.value().strip()));
                assertThat(worker.commitSync().values()).allMatch(error -> error.isEmpty());
                return names.containsAll(expected);
            });
        }
        assertThat(names).as(topic).containsExactlyInAnyOrderElementsOf(expected);
    }

    KafkaShareConsumer<String, String> worker(String topic) {
        return worker(topic, "implicit");
    }

    KafkaShareConsumer<String, String> worker(String topic, String acknowledgementMode) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                nodes.bootstrapServers(),
                "group.id",
                topic,
                "fetch.max.wait.ms",
                50,
                "share.acknowledgement.mode",
                acknowledgementMode);
        var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        worker.subscribe(List.of(topic));
        return worker;
    }

    /// Has the group finish one job, and leaves it without members.
    void begin(String topic) throws Exception {
        set(ConfigResource.Type.GROUP, topic, "share.auto.offset.reset", "earliest");
        send(topic, "first");
        assertDelivers(topic, List.of("first"));
    }

    @Override
    public void close() {
        admin.close();
        nodes.close();
    }
}
