package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A recovery of the quorum takes back a partition, which an operator adds again, or its new name.
@RunsIn(Part.CI)
class LostPartitionTest {
    private static final int CONTROLLER = 9;
    private static final TopicPartition LOST = new TopicPartition("orders", 1);
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final String address = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
    private final Path data;
    private final TestCluster cluster;
    private MoldauVersion level = MoldauVersion.LATEST;

    LostPartitionTest(@TempDir Path data) throws IOException {
        this.data = data;
        cluster = new TestCluster(data)
                .add(CONTROLLER, "process.roles", "controller", "listeners", "CONTROLLER://" + address);
        for (int id : List.of(1, 2)) {
            cluster.add(
                    id,
                    "process.roles",
                    "broker",
                    "listeners",
                    "PLAINTEXT://127.0.0.1:" + TestCluster.freePorts(1).getFirst());
        }
        for (int id : List.of(CONTROLLER, 1, 2)) {
            cluster.set(id, "controller.quorum.voters", CONTROLLER + "@" + address)
                    .set(id, "min.insync.replicas", "1")
                    .set(id, "log.initial.task.delay.ms", "0")
                    .set(id, "log.retention.check.interval.ms", "100")
                    .set(id, "remote.log.storage.system.enable", "true")
                    .set(id, "moldau.store.url", "file:" + Files.createDirectories(data.resolve("store")))
                    .set(id, "remote.log.manager.task.interval.ms", "100");
        }
    }

    private void addAPartitionAfterACopy(Map<String, String> configs) throws Exception {
        createTopic(configs);
        copyMetadata();
        addPartition();
    }

    private void createTopic(Map<String, String> configs) throws Exception {
        cluster.start();
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(LOST.topic(), Map.of(0, List.of(1, 2))).configs(configs)))
                    .all()
                    .get();
        }
    }

    private void copyMetadata() throws Exception {
        cluster.stop(CONTROLLER);
        AcceptedMetadataTest.copy(data.resolve("node-9"), data.resolve("older"));
        cluster.start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest(name = "deleted records: {0}, {1}")
    @CsvSource({"0, LEVEL_13", "1, LEVEL_13", "2, LEVEL_13", "1, LEVEL_14", "2, LEVEL_14"})
    void itsOldLogDoesNotPassForAReplicaOfTheNewOne(int deleted, MoldauVersion recovered) throws Exception {
        level = recovered;
        addAPartitionAfterACopy(Map.of());
        send("old 0", "old 1");
        try (Admin admin = admin()) {
            admin.deleteRecords(Map.of(LOST, RecordsToDelete.beforeOffset(deleted)))
                    .all()
                    .get();
        }
        recoverWithout(2);

        addPartition();
        send("new 0", "new 1", "new 2");
        cluster.start();
        awaitInSync();
        cluster.stop(1);

        assertThat(values(3)).containsExactly("new 0", "new 1", "new 2");
        if (level == MoldauVersion.LEVEL_13) {
            assertThat(cluster.hazards(2).count(Hazard.COMMITTED_RECORDS_AT_RISK))
                    .isEqualTo(deleted < 2 ? 1 : 0);
        } else if (deleted < 2) {
            Await.until(
                    "the old log is reported", WAIT, () -> cluster.hazards(2).count(Hazard.STRAY_LOGS) == 1);
        }
    }

    @Test
    void itsOldLogIsSetAsideWhenItComesOutOfTheTrash() throws Exception {
        addAPartitionAfterACopy(Map.of());
        send("old 0");
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of(LOST.topic())).all().get();
        }
        Await.until(
                "the trash",
                WAIT,
                () -> !cluster.node(2).logDirs().trash().logs().isEmpty());
        recoverWithout(2);

        addPartition();
        cluster.start();
        awaitInSync();

        Await.until("the old log is reported", WAIT, () -> cluster.hazards(2).count(Hazard.STRAY_LOGS) == 1);
        assertThat(cluster.node(2).logDirs().logs()).allMatch(log -> log.logEndOffset() == 0);
    }

    @Test
    void itsRecordsAndOffsetsReturnFromANameThatIsLost() throws Exception {
        createTopic(Map.of());
        addPartition();
        send("old 0", "old 1");
        try (Admin admin = admin()) {
            admin.alterConsumerGroupOffsets("group", Map.of(LOST, new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
        copyMetadata();
        var topic = Objects.requireNonNull(
                cluster.node(1).metadata().image().topics().topic(LOST.topic()));
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of(LOST.topic())).all().get();
        }
        cluster.undelete(topic.id(), "renamed");
        var renamed = new io.moldau.common.TopicPartition("renamed", LOST.partition());
        for (int broker : List.of(1, 2)) {
            Await.until(
                    "the renamed log",
                    WAIT,
                    () -> cluster.node(broker).logDirs().get(renamed) != null);
        }
        stopAll();
        recover();

        send("new 2");
        assertThat(values(1)).startsWith("old 0");
        try (Admin admin = admin()) {
            assertThat(admin.listConsumerGroupOffsets("group")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsExactly(Map.entry(LOST, new OffsetAndMetadata(1)));
        }
    }

    @Test
    void aConsumerWithAnEpochOfTheOldOneSkipsNothingInTheTier() throws Exception {
        addAPartitionAfterACopy(Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
        stopAll();
        recover();
        addPartition();
        send("new 0", "new 1", "new 2");
        Await.until(
                "the first partition has a leader",
                WAIT,
                () -> cluster.node(1)
                                        .metadata()
                                        .image()
                                        .topics()
                                        .partition(new io.moldau.common.TopicPartition(LOST.topic(), 0))
                                instanceof PartitionRegistration it
                        && it.hasLeader());
        cluster.finishRecovery();
        Await.until("the local records are deleted", WAIT, () -> localStart() == 3);

        assertThat(values(new OffsetAndMetadata(2, Optional.of(0), ""), 1)).startsWith("new 0");
    }

    private long localStart() {
        try (Admin admin = admin()) {
            return admin.listOffsets(Map.of(LOST, OffsetSpec.earliestLocal()))
                    .partitionResult(LOST)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .offset();
        }
    }

    /// As if the broker had registered, and stopped before it got the metadata.
    private void recoverWithout(int broker) throws Exception {
        Path folder = data.resolve("node-" + broker);
        stopAll();
        AcceptedMetadataTest.copy(folder, data.resolve("before"));
        recover();
        cluster.stop(broker);
        Files.move(folder, data.resolve("after"));
        Files.move(data.resolve("before"), folder);
    }

    @Test
    void aClientThatKnewTheOldOneFindsTheLeaderOfTheNewOne() throws Exception {
        addAPartitionAfterACopy(Map.of());
        cluster.stop(1);
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(LOST.topic(), LOST.partition(), null, "old"))
                    .get();
            cluster.start();
            awaitInSync();
            stopAll();
            recover();
            addPartition();

            producer.send(new ProducerRecord<>(LOST.topic(), LOST.partition(), null, "new"))
                    .get();
        }

        assertThat(values(1)).containsExactly("new");
    }

    @Test
    void aConsumerWithAnOffsetAndEpochOfTheOldOneSkipsNothing() throws Exception {
        addAPartitionAfterACopy(Map.of());
        stopAll();
        recover();
        addPartition();
        send("new 0", "new 1", "new 2");

        assertThat(values(new OffsetAndMetadata(2, Optional.of(0), ""), 1)).startsWith("new 0");
    }

    @Test
    void itsTieredRecordsDoNotReturnAtAnElection() throws Exception {
        addAPartitionAfterACopy(Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
        send("old 0");
        Await.until("the upload", WAIT, () -> pointer() instanceof TierPointer tier && tier.hasRecords());
        stopAll();
        recover();
        addPartition();
        Await.until("the new pointer", WAIT, () -> pointer() != null);

        cluster.stop(1);
        send("new 0");

        assertThat(values(1)).containsExactly("new 0");
    }

    private @Nullable TierPointer pointer() {
        var image = cluster.node(2).metadata().image();
        return image.tiers()
                .pointers(Objects.requireNonNull(image.topics().topic(LOST.topic()))
                        .id())
                .get(LOST.partition());
    }

    private void stopAll() {
        List.of(1, 2, CONTROLLER).forEach(cluster::stop);
    }

    private void recover() throws Exception {
        Files.move(data.resolve("node-9"), data.resolve("lost"));
        Files.move(data.resolve("older"), data.resolve("node-9"));
        cluster.recoverQuorum(CONTROLLER, address, new Random(1), level);
        cluster.start();
    }

    private void addPartition() throws Exception {
        try (Admin admin = admin()) {
            admin.createPartitions(Map.of(LOST.topic(), NewPartitions.increaseTo(2, List.of(List.of(1, 2)))))
                    .all()
                    .get();
        }
        Await.until(
                "the brokers know the partition",
                WAIT,
                () -> cluster.nodes().stream()
                        .filter(it -> it.config().isBroker())
                        .allMatch(it -> inSync(it) > 0));
    }

    private void awaitInSync() {
        Await.until("both replicas are in sync", WAIT, () -> inSync(cluster.node(2)) == 2);
    }

    private static int inSync(Node node) {
        var partition = node.metadata()
                .image()
                .topics()
                .partition(new io.moldau.common.TopicPartition(LOST.topic(), LOST.partition()));
        return partition == null ? 0 : partition.isr().size();
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer());
    }

    private void send(String... values) throws Exception {
        try (var producer = producer()) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(LOST.topic(), LOST.partition(), null, value))
                        .get();
            }
        }
    }

    private List<String> values(int count) {
        return values(new OffsetAndMetadata(0), count);
    }

    private List<String> values(OffsetAndMetadata from, int count) {
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(LOST));
            consumer.seek(LOST, from);
            Await.until(count + " records are read", WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }
}
