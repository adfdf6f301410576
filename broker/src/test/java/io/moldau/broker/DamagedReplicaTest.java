package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node that comes back with logs it cannot open: copied again where another replica is in sync, refused with a
/// reason where none is.
@RunsIn(Part.CI)
class DamagedReplicaTest {

    private static final int PARTITIONS = 3;
    private static final int DAMAGED = 2;

    /// Records for several fetches.
    private static final int LARGE = 50_000;

    @TempDir
    private Path data;

    @Test
    void aLogThatCannotBeOpenedIsCopiedFromAnotherReplica() throws Exception {
        try (TestCluster cluster = TestCluster.combined(data, 3).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                cluster.bootstrapServers(),
                                "acks",
                                "all",
                                "delivery.timeout.ms",
                                60_000,
                                "request.timeout.ms",
                                5_000),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            admin.createTopics(List.of(
                            new NewTopic("t", PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")),
                            new NewTopic("alone", Map.of(0, List.of(DAMAGED)))))
                    .all()
                    .get();
            produce(producer, "t", 300);
            produce(producer, "alone", 30);
            cluster.stop(DAMAGED);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                Files.delete(records("t-" + partition));
            }
            Files.write(records("alone-0"), new byte[100]);
            cluster.start();

            // Whoever leads finds out with the first record.
            produce(producer, "t", 300);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var it = new TopicPartition("t", partition);
                await(() -> isWhole(cluster, it));
            }
            await(() -> cluster.node(DAMAGED).logDirs().corruptLogs().pending().isEmpty());
            assertThat(setAside())
                    .hasSize(PARTITIONS)
                    .allMatch(it -> it.toString().contains(".damaged"));

            var alone = Objects.requireNonNull(cluster.node(DAMAGED).logDirs().get(new TopicPartition("alone", 0)));
            await(() -> alone.refusal() != null);
            assertThat(alone.refusal()).contains("alone-0", "Restore the file");
            assertThat(records("alone-0")).hasSize(100);
        }
    }

    @Test
    @RunsIn(Part.VERIFY)
    void aNewReplicaGetsPastABatchThatWasCorruptedAfterTheLeaderWroteIt() throws Exception {
        var partition = new TopicPartition("alone", 0);
        try (TestCluster cluster = TestCluster.combined(data, 3).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster)) {
            admin.createTopics(List.of(new NewTopic("alone", Map.of(0, List.of(DAMAGED, 1)))))
                    .all()
                    .get();
            // More than the tail cache holds.
            produce(producer, "alone", 10_000);
            try (var file = new RandomAccessFile(records("alone-0").toFile(), "rw")) {
                file.seek(100);
                file.writeLong(-1);
            }

            admin.alterPartitionReassignments(Map.of(
                            new org.apache.kafka.common.TopicPartition("alone", 0),
                            Optional.of(new NewPartitionReassignment(List.of(DAMAGED, 1, 3)))))
                    .all()
                    .get();

            await(() -> cluster.node(3).logDirs().get(partition) instanceof PartitionLog log
                    && log.logEndOffset() == 10_000);
        }
    }

    @Test
    void aBatchAtWhichARunningConsumerFailsIsRepaired() throws Exception {
        try (TestCluster cluster =
                        TestCluster.combined(data, 1).addBroker(DAMAGED).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster);
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", cluster.bootstrapServers(), "auto.offset.reset", "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            admin.createTopics(List.of(new NewTopic("alone", Map.of(0, List.of(DAMAGED, 1)))))
                    .all()
                    .get();
            // The scrub's first pass has found no topic, and this is more than the tail cache holds.
            produce(producer, "alone", 10_000);
            byte[] intact = Files.readAllBytes(records("alone-0"));
            try (var file = new RandomAccessFile(records("alone-0").toFile(), "rw")) {
                file.seek(intact.length / 2);
                file.writeLong(-1);
            }

            consumer.assign(List.of(new org.apache.kafka.common.TopicPartition("alone", 0)));
            await(() -> catchThrowable(() -> consumer.poll(Duration.ofMillis(100))) != null);

            Await.until(
                    "the repair",
                    Duration.ofSeconds(45),
                    () -> Arrays.equals(Files.readAllBytes(records("alone-0")), intact));
            await(() -> {
                var verified = new DoubleAdder();
                cluster.node(DAMAGED)
                        .report((name, value, _) ->
                                verified.add(name.equals("moldau_log_idle_session_verified_bytes_total") ? value : 0));
                return verified.sum() > 0;
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200000, 2, 500, false",
        "1200000, 2, 500, false",
        "200000, 1, 500, false",
        "200000, 1, 500, true",
        "200000, 2, 500, true",
        "200000, 2, 6, false",
        "200000, 2, 6, true"
    })
    void aShareGroupSkipsACorruptRecordOnlyIfNoReplicaHasIt(int bytes, int replicas, int position, boolean queue)
            throws Exception {
        try (TestCluster cluster =
                        TestCluster.combined(data, 1).addBroker(DAMAGED).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", cluster.bootstrapServers(), "max.request.size", 2 * bytes),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
                var consumer = new KafkaShareConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "group.id", "g"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            set(admin, new ConfigResource(ConfigResource.Type.GROUP, "g"), "share.auto.offset.reset", "earliest");
            admin.createTopics(List.of(new NewTopic(
                                    "alone", Map.of(0, List.of(DAMAGED, 1).subList(0, replicas)))
                            .configs(Map.of(
                                    "max.message.bytes", "2000000", "moldau.queue.headers", Boolean.toString(queue)))))
                    .all()
                    .get();
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("alone", new byte[bytes])).get();
            }
            try (var file = new RandomAccessFile(records("alone-0").toFile(), "rw")) {
                file.seek(file.length() / 5 + position);
                file.write(1);
            }

            var offsets = new TreeSet<Long>();
            consumer.subscribe(List.of("alone"));
            await(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                return offsets.contains(4L);
            });

            assertThat(offsets).contains(0L, 2L, 3L, 4L).hasSize(replicas == 1 ? 4 : 5);
            await(() -> cluster.hazards(DAMAGED).count(Hazard.CORRUPT_RECORDS) == (replicas == 1 ? 1 : 0));
        }
    }

    @Test
    void anEligibleLeaderTakesOverFromALeaderWithCorruptUncommittedRecords() throws Exception {
        var partition = new TopicPartition("alone", 0);
        try (TestCluster cluster = TestCluster.combined(data, 3).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "acks", "1"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            admin.createTopics(List.of(new NewTopic("alone", Map.of(0, List.of(DAMAGED, 1)))
                            .configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            produce(producer, "alone", 10);
            await(() -> log(cluster, DAMAGED) instanceof PartitionLog log && log.highWatermark() == 10);
            Supplier<PartitionRegistration> state = () -> Objects.requireNonNull(
                    cluster.node(3).metadata().image().topics().partition(partition));
            cluster.stop(1);
            await(() -> state.get().elr().contains(1));
            produce(producer, "alone", 10_000);
            cluster.stop(DAMAGED);
            try (var file = new RandomAccessFile(records("alone-0").toFile(), "rw")) {
                file.seek(file.length() / 10);
                file.writeLong(-1);
            }
            // A follower joins the ISR only when it has reached the start of the leader's new epoch.
            cluster.begin(DAMAGED).awaitReady(Duration.ofMinutes(1));
            await(() -> state.get().leader() == DAMAGED);

            cluster.start();

            await(() -> state.get().isr().size() == 2);
            assertThat(Objects.requireNonNull(log(cluster, 1)).logEndOffset()).isBetween(10L, 10_009L);
        }
    }

    @Test
    void aCorruptLogIsKeptIfTheSourceOfItsCopyIsLost() throws Exception {
        try (TestCluster cluster = slowlyThrottling();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            createLarge(cluster, admin, List.of(1, DAMAGED));
            await(() -> log(cluster, DAMAGED) instanceof PartitionLog log && log.highWatermark() == LARGE);
            throttleCopies(admin, 1);
            cluster.stop(DAMAGED);
            try (var file = new RandomAccessFile(records("alone-0").toFile(), "rw")) {
                file.setLength(file.length() - 1);
            }
            cluster.start();
            await(() -> !cluster.node(DAMAGED).logDirs().corruptLogs().pending().isEmpty());
            await(() -> log(cluster, DAMAGED) instanceof PartitionLog log && log.logEndOffset() > 0);

            cluster.stop(1);
            Files.move(data.resolve("node-1/alone-0"), data.resolve("lost"));
            cluster.start();

            await(() -> cluster.hazards(DAMAGED).count(Hazard.STRAY_LOGS) == 1);
            assertThat(cluster.node(DAMAGED).logDirs().corruptLogs().pending()).isEmpty();
            assertThat(setAside())
                    .singleElement()
                    .satisfies(kept -> assertThat(Files.size(kept.resolve("00000000000000000000.log")))
                            .isGreaterThan(100L * LARGE));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, delete, true", "5, compact, true", "9, delete, false"})
    void aNewCopyTakesFromTheOldLogWhatIsCorruptOnItsLeader(int corruptOffset, String policy, boolean refused)
            throws Exception {
        var partition = new TopicPartition("alone", 0);
        try (TestCluster cluster =
                        TestCluster.combined(data, 1).addBroker(DAMAGED).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster)) {
            admin.createTopics(List.of(new NewTopic("alone", Map.of(0, List.of(1, DAMAGED)))
                            .configs(Map.of("cleanup.policy", policy))))
                    .all()
                    .get();
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("alone", new byte[] {(byte) i}, new byte[200_000]))
                        .get();
            }
            byte[] intact = Files.readAllBytes(records("alone-0"));
            Path onLeader = data.resolve("node-1/alone-0/00000000000000000000.log");
            try (var file = new RandomAccessFile(onLeader.toFile(), "rw")) {
                file.seek(file.length() / 10 * corruptOffset + 500);
                file.writeLong(-1);
            }

            if (refused) {
                cluster.stop(DAMAGED);
                Files.write(records("alone-0"), Arrays.copyOf(intact, intact.length - 1));
                cluster.start();
            } else {
                // Otherwise the last batch could be served from memory.
                Objects.requireNonNull(log(cluster, 1)).roll();
                Objects.requireNonNull(log(cluster, DAMAGED)).setOutdated(true);
            }

            await(() -> !setAsideNames().isEmpty());
            await(() -> Objects.requireNonNull(
                                    cluster.node(1).metadata().image().topics().partition(partition))
                            .isr()
                            .size()
                    == 2);
            await(() -> Objects.requireNonNull(log(cluster, 1)).damages().isEmpty());
            assertThat(onLeader).hasBinaryContent(intact);
            assertThat(records("alone-0")).hasBinaryContent(intact);
            assertThat(cluster.hazards(DAMAGED).count(Hazard.COMMITTED_RECORDS_AT_RISK))
                    .isZero();
        }
    }

    private List<String> setAsideNames() {
        return Stream.of(Objects.requireNonNull(
                        data.resolve("node-" + DAMAGED).toFile().list()))
                .filter(name -> name.endsWith("-stray"))
                .toList();
    }

    @Test
    void aCopyInProgressContinuesWhenTheLeaderDropsMoreTombstones() throws Exception {
        try (TestCluster cluster = slowlyThrottling();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            createLarge(cluster, admin, List.of(1));
            throttleCopies(admin, 1);
            admin.alterPartitionReassignments(Map.of(
                            new org.apache.kafka.common.TopicPartition("alone", 0),
                            Optional.of(new NewPartitionReassignment(List.of(1, DAMAGED)))))
                    .all()
                    .get();
            await(() -> log(cluster, DAMAGED) instanceof PartitionLog log && log.logEndOffset() > 0);

            Objects.requireNonNull(log(cluster, 1)).raiseExpiredBelow(LARGE);
            throttleCopies(admin, Integer.MAX_VALUE);

            await(() -> log(cluster, DAMAGED) instanceof PartitionLog log && log.logEndOffset() == LARGE);
            assertThat(Objects.requireNonNull(log(cluster, DAMAGED)).expiredBelow())
                    .isEqualTo(LARGE);
            assertThat(setAside()).isEmpty();
        }
    }

    /// A throttled copy gets one fetch, and the next one after hours.
    private TestCluster slowlyThrottling() throws Exception {
        return TestCluster.combined(data, 3)
                .set(1, "replication.quota.window.size.seconds", "3600")
                .start();
    }

    private static void createLarge(TestCluster cluster, Admin admin, List<Integer> replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic("alone", Map.of(0, replicas))))
                .all()
                .get();
        try (var producer = producer(cluster)) {
            produce(producer, "alone", LARGE);
        }
    }

    private static void throttleCopies(Admin admin, int bytesPerSecond) throws Exception {
        set(
                admin,
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                "leader.replication.throttled.rate",
                Integer.toString(bytesPerSecond));
        set(
                admin,
                new ConfigResource(ConfigResource.Type.TOPIC, "alone"),
                "leader.replication.throttled.replicas",
                "*");
    }

    private static void set(Admin admin, ConfigResource resource, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    private static @Nullable PartitionLog log(TestCluster cluster, int broker) {
        return cluster.node(broker).logDirs().get(new TopicPartition("alone", 0));
    }

    private static KafkaProducer<byte[], byte[]> producer(TestCluster cluster) {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    @Test
    void aNewCoordinatorDoesNotLoadAnOffsetThatWasCorruptedWhileItFollowed() throws Exception {
        var offsets = new TopicPartition("__consumer_offsets", 0);
        var read = new org.apache.kafka.common.TopicPartition("t", 0);
        TestCluster cluster = TestCluster.combined(data, 3);
        for (int id = 1; id <= 3; id++) {
            cluster.set(id, "offsets.topic.num.partitions", "1").set(id, "offsets.topic.replication.factor", "3");
        }
        try (cluster;
                Admin admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.start().bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get();
            var committed = new OffsetAndMetadata(7, "intact");
            admin.alterConsumerGroupOffsets("g", Map.of(read, committed)).all().get();
            PartitionRegistration before = Objects.requireNonNull(
                    cluster.node(1).metadata().image().topics().partition(offsets));
            int successor = before.replicas().get(1);
            Path segment = data.resolve("node-" + successor)
                    .resolve(offsets.toString())
                    .resolve("00000000000000000000.log");
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("intact"));
                file.write('X');
            }

            cluster.stop(before.leader());

            assertThat(admin.listConsumerGroupOffsets("g")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsEntry(read, committed);
            assertThat(Files.readString(segment, StandardCharsets.ISO_8859_1)).contains("intact");
        }
    }

    private static boolean isWhole(TestCluster cluster, TopicPartition partition) {
        PartitionRegistration registration = Objects.requireNonNull(
                cluster.node(1).metadata().image().topics().partition(partition));
        long end =
                Objects.requireNonNull(cluster.node(1).logDirs().get(partition)).logEndOffset();
        var copy = cluster.node(DAMAGED).logDirs().get(partition);
        return registration.isr().size() == 3
                && !registration.directory(DAMAGED).equals(PartitionRegistration.LOST)
                && copy != null
                && copy.refusal() == null
                && copy.logStartOffset() == 0
                && copy.logEndOffset() == end;
    }

    private Path records(String partition) {
        return data.resolve("node-" + DAMAGED).resolve(partition).resolve("00000000000000000000.log");
    }

    private List<Path> setAside() throws IOException {
        try (Stream<Path> all = Files.list(data.resolve("node-" + DAMAGED))) {
            return all.filter(it -> it.toString().endsWith("-stray")).toList();
        }
    }

    private static void produce(KafkaProducer<byte[], byte[]> producer, String topic, int count) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int partition = topic.equals("t") ? i % PARTITIONS : 0;
            sent.add(producer.send(new ProducerRecord<>(topic, partition, null, new byte[100])));
        }
        for (Future<RecordMetadata> it : sent) {
            it.get();
        }
    }
}
