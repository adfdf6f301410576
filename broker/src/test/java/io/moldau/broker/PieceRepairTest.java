package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// With two replicas, whose segments have different boundaries, the leader uploads lost pieces again.
@RunsIn(Part.CI)
class PieceRepairTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration WAIT = Duration.ofSeconds(60);

    /// Three fit into a segment of the first leader, and two into one of its follower.
    private static final List<String> VALUES = IntStream.range(0, 7)
            .mapToObj(i -> Integer.toString(i).repeat(400_000))
            .toList();

    @TempDir
    private Path data;

    @ParameterizedTest(name = "indexes lost too: {0}")
    @ValueSource(booleans = {false, true})
    void piecesAreUploadedAgainAcrossSegments(boolean losesIndexes) throws Exception {
        try (TestCluster cluster = twoBrokers()) {
            produce(cluster);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            List<Path> pieces = objects(".log");
            assertThat(pieces).hasSize(2);
            cluster.stop(2);
            for (Path object : losesIndexes ? objects(".log", ".index") : pieces) {
                Files.delete(object);
            }

            expireLocalSegments(cluster);

            Await.until("the segments are deleted", WAIT, () -> offset(cluster, OffsetSpec.earliestLocal()) >= 6);
            assertAllRecordsAreRead(cluster);
        }
    }

    @Test
    void aCorruptLocalSegmentIsRepairedForItsPiece() throws Exception {
        try (TestCluster cluster = twoBrokers()) {
            produce(cluster);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            corruptSegment(0);

            for (Path piece : objects(".log")) {
                Files.delete(piece);
            }

            Await.until("the pieces are back", WAIT, () -> objects(".log").size() == 2);
            expireLocalSegments(cluster);
            Await.until("the segments are deleted", WAIT, () -> offset(cluster, OffsetSpec.earliestLocal()) >= 6);
            assertAllRecordsAreRead(cluster);
        }
    }

    @Test
    void piecesThatCannotBeRepairedDoNotBlockLaterOnes() throws Exception {
        try (TestCluster cluster = twoBrokers()) {
            produce(cluster, List.of(2), Collections.nCopies(16, VALUES.getFirst()));
            Await.until("five pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 14);
            for (int baseOffset : List.of(0, 3, 6)) {
                corruptSegment(baseOffset);
            }

            for (Path piece : objects(".log")) {
                Files.delete(piece);
            }

            Await.until("the last two are back", WAIT, () -> objects(".log").size() == 2);
        }
    }

    @Test
    void aNewReplicaCopiesAllRecordsIfTheLeaderHasThemLocally() throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            produce(cluster, List.of(2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();

            assertThat(localStartOfNewReplica(cluster, admin)).isOne();
        }
    }

    @Test
    void aNewReplicaStartsAtTheTiersEndIfTheOnlyLocalCopyIsCorrupt() throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            produce(cluster, List.of(2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            corruptSegment(3);

            assertThat(localStartOfNewReplica(cluster, admin)).isEqualTo(6);
        }
    }

    @Test
    void aReplicaSkipsTheRecordsOfALeavingLeaderOnlyOnceTheTierHasThem() throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            produce(cluster, List.of(2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            Path index = objects(".index").stream().sorted().toList().getLast();
            releaseFirstSegment(cluster);
            corrupt(index);

            startMove(admin, List.of(1));

            awaitWaitingMove(cluster, index);
            assertThat(admin.listPartitionReassignments().reassignments().get()).containsOnlyKeys(ORDERS);
            Files.delete(index);
            reassign(admin, List.of(1));
            awaitDeletionOnBroker2(cluster);
            assertAllRecordsAreRead(cluster);
        }
    }

    @ParameterizedTest(name = "the leader stays: {0}")
    @ValueSource(booleans = {false, true})
    void theTierIsRepairedBeforeAReplicaSkipsACorruptBatch(boolean leaderStays) throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            produce(cluster, List.of(2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            corruptSegment(3);
            Path piece = objects(".log").stream().sorted().toList().getFirst();
            byte[] intact = Files.readAllBytes(piece);
            corrupt(piece);

            reassign(admin, leaderStays ? List.of(2, 1) : List.of(1));

            assertThat(Arrays.equals(Files.readAllBytes(piece), intact)).isTrue();
            reassign(admin, List.of(1));
            awaitDeletionOnBroker2(cluster);
            assertAllRecordsAreRead(cluster);
        }
    }

    @ParameterizedTest(name = "while its broker is down: {0}")
    @ValueSource(booleans = {false, true})
    void theLogOfARemovedFollowerStaysUntilTheTierHasItsRecords(boolean isDown) throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            Path index = corruptWhatOnlyTheFollowerHas(cluster, admin, ".index");
            if (isDown) {
                cluster.stop(2);
            }

            reassign(admin, List.of(1));
            cluster.start();

            awaitWaitingMove(cluster, index);
            assertThat(data.resolve("node-2/orders-0")).exists();
            corrupt(index);
            awaitDeletionOnBroker2(cluster);
        }
    }

    @Test
    void aRemovedReplicaThatIsAssignedAgainRepairsTheTierFromItsLog() throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            Path index = corruptWhatOnlyTheFollowerHas(cluster, admin, ".index");
            reassign(admin, List.of(1));
            awaitWaitingMove(cluster, index);

            Files.delete(index);
            reassign(admin, List.of(2, 1));
            admin.electLeaders(ElectionType.PREFERRED, Set.of(ORDERS))
                    .partitions()
                    .get();

            Await.until("the index is back", WAIT, () -> Files.exists(index));
            assertAllRecordsAreRead(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"move", "retention", "restart at the tier's end"})
    void aFollowerRepairsAMarkedPieceBeforeItGivesUpItsRecords(String cause) throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            corruptWhatOnlyTheFollowerHas(cluster, admin, ".log");
            awaitBlockedConsumer(cluster);

            switch (cause) {
                case "move" -> {
                    reassign(admin, List.of(1));
                    awaitDeletionOnBroker2(cluster);
                }
                case "retention" -> expireLocalSegments(cluster);
                default -> letBroker2FallBehind(cluster, admin);
            }

            assertAllRecordsAreRead(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing records", "corrupt index"})
    void aFollowerThatRestartsAtTheTiersEndKeepsACopyOfWhatTheTierHasLost(String loss) throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            Path piece = corruptWhatOnlyTheFollowerHas(cluster, admin, ".log");
            corrupt(piece);
            byte[] records = Files.readAllBytes(piece);
            if (loss.equals("missing records")) {
                Files.delete(piece);
            } else {
                corrupt(piece.resolveSibling(piece.getFileName().toString().replace(".log", ".index")));
                awaitBlockedConsumer(cluster);
            }

            letBroker2FallBehind(cluster, admin);

            assertThat(cluster.hazards(2).count(Hazard.COMMITTED_RECORDS_AT_RISK))
                    .isOne();
            try (var files = LiveFiles.walk(data.resolve("node-2"))) {
                Path copy = files.filter(it -> it.toString().endsWith("-stray/%020d.log".formatted(3)))
                        .findAny()
                        .orElseThrow();
                assertThat(Arrays.equals(Files.readAllBytes(copy), records)).isTrue();
                assertThat(copy.resolveSibling("%020d.log".formatted(6))).doesNotExist();
            }
        }
    }

    /// The follower's segments have two records, so it keeps two of the three in the second piece. Its chunks
    /// have offsets 3 and 4, and 5.
    @ParameterizedTest
    @CsvSource({"1000, 5", "500000, 3"})
    void aReplicaThatHasOnlyTheCorruptPartOfAPieceRepairsIt(int bytesFromEnd, long chunkOffset) throws Exception {
        try (TestCluster cluster =
                twoBrokers("log.retention.check.interval.ms", "100", "log.segment.delete.delay.ms", "0")) {
            produce(cluster);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            configure(cluster, "local.retention.bytes", "500000");
            Await.until("the follower releases two segments", WAIT, () -> localStart(cluster, 1) == 4);
            Await.whileTrue(() -> Files.exists(data.resolve("node-1/orders-0/%020d.log".formatted(2))));
            Await.until("the leader releases one", WAIT, () -> localStart(cluster, 2) == 3);
            cluster.stop(2);
            Path piece = objects(".log").stream().sorted().toList().getLast();
            try (var file = new RandomAccessFile(piece.toFile(), "rw")) {
                file.seek(file.length() - bytesFromEnd);
                file.writeLong(-1);
            }
            mark(piece, chunkOffset);

            expireLocalSegments(cluster);

            Await.until("the segments are deleted", WAIT, () -> localStart(cluster, 1) >= 6);
            assertAllRecordsAreRead(cluster);
        }
    }

    @Test
    void aChunkThatBeginsBelowTheLogStartIsRepaired() throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            produce(cluster, List.of(2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            Path piece = objects(".log").stream().sorted().toList().getFirst();
            byte[] intact = Files.readAllBytes(piece);
            corrupt(piece);
            mark(piece, 0);

            expireLocalSegments(cluster);

            Await.until("the segments are deleted", WAIT, () -> localStart(cluster, 2) >= 6);
            assertThat(Arrays.equals(Files.readAllBytes(piece), intact)).isTrue();
        }
    }

    @Test
    void aMovedLogThatHasWaitedChecksTheEarlierPiecesAgain() throws Exception {
        try (TestCluster cluster = twoBrokers();
                Admin admin = admin(cluster)) {
            produce(cluster, List.of(1, 2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            Path index = objects(".index").stream().sorted().toList().getLast();
            corrupt(index);
            reassign(admin, List.of(1));
            awaitWaitingMove(cluster, index);
            Path piece = objects(".log").stream().sorted().toList().getFirst();
            byte[] intact = Files.readAllBytes(piece);
            corrupt(piece);
            mark(piece, 0);

            corrupt(index);

            awaitDeletionOnBroker2(cluster);
            assertThat(Arrays.equals(Files.readAllBytes(piece), intact)).isTrue();
        }
    }

    private static void mark(Path piece, long offset) throws Exception {
        Files.writeString(
                piece.resolveSibling(piece.getFileName().toString().replace(".log", ".corrupt")), "" + offset);
    }

    /// It returns once the leader has released records that it lacks, and is then in sync again.
    private static void letBroker2FallBehind(TestCluster cluster, Admin admin) throws Exception {
        configure(cluster, "min.insync.replicas", "1");
        cluster.stop(2);
        send(cluster, Collections.nCopies(8, VALUES.getFirst()));
        Await.until("the leader releases them", WAIT, () -> localStart(cluster, 1) > VALUES.size());
        cluster.start();
        Await.until("it restarts at the tier's end", WAIT, () -> localStart(cluster, 2) > VALUES.size());
        awaitLeader(cluster, admin, 1);
    }

    private static long localStart(TestCluster cluster, int broker) {
        var log = cluster.node(broker).logDirs().get(new io.moldau.common.TopicPartition("orders", 0));
        return Objects.requireNonNull(log).view().localLogStartOffset();
    }

    @Test
    void aMarkerIsSweptOnlyWithItsPiece() throws Exception {
        try (TestCluster cluster =
                        twoBrokers("moldau.tier.delete.delay.ms", "100", "moldau.tier.restart.delay.ms", "0");
                Admin admin = admin(cluster)) {
            Path piece = corruptWhatOnlyTheFollowerHas(cluster, admin, ".log");
            awaitBlockedConsumer(cluster);
            Path orphan = piece.resolveSibling(piece.getFileName().toString().replace(".log", "0.corrupt"));
            Files.writeString(orphan, "0");

            Await.until("a sweep has ended", WAIT, () -> !Files.exists(orphan));
            assertThat(objects(".corrupt")).hasSize(1);

            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(6)))
                    .all()
                    .get();
            Await.until("the marker is gone", WAIT, () -> objects(".corrupt").isEmpty());
        }
    }

    private void awaitBlockedConsumer(TestCluster cluster) {
        try (var consumer = consumerAtStart(cluster)) {
            Await.until("the leader reports the piece", WAIT, () -> {
                consumer.poll(Duration.ofMillis(100));
                return cluster.hazards(1).all().stream()
                        .anyMatch(it -> it.text().contains("blocks a consumer"));
            });
        }
    }

    /// Broker 1 leads and has started at the tier's end. Broker 2 has the records of the returned object.
    private Path corruptWhatOnlyTheFollowerHas(TestCluster cluster, Admin admin, String suffix) throws Exception {
        produce(cluster, List.of(2), VALUES);
        Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
        releaseFirstSegment(cluster);
        reassign(admin, List.of(1, 2));
        // Until then the former leader could still repair it.
        awaitLeader(cluster, admin, 1);
        Path object = objects(suffix).stream().sorted().toList().getLast();
        corrupt(object);
        return object;
    }

    /// Elects the preferred replica, once it is in sync.
    private static void awaitLeader(TestCluster cluster, Admin admin, int preferred) {
        var partition = new io.moldau.common.TopicPartition("orders", 0);
        Await.until("broker " + preferred + " leads", WAIT, () -> {
            admin.electLeaders(ElectionType.PREFERRED, Set.of(ORDERS))
                    .partitions()
                    .get();
            return cluster.node(2).metadata().image().topics().partition(partition) instanceof PartitionRegistration it
                    && it.leader() == preferred
                    && it.isr().size() == 2;
        });
    }

    private static void releaseFirstSegment(TestCluster cluster) throws Exception {
        configure(cluster, "local.retention.bytes", "1300000");
        Await.until("a segment is released", WAIT, () -> offset(cluster, OffsetSpec.earliestLocal()) == 3);
    }

    /// A second call undoes it.
    private static void corrupt(Path object) throws Exception {
        byte[] bytes = Files.readAllBytes(object);
        bytes[bytes.length / 2] ^= 1;
        Files.write(object, bytes);
    }

    private static void awaitWaitingMove(TestCluster cluster, Path object) {
        Await.until(
                "a hazard",
                WAIT,
                () -> cluster.hazards(2).all().stream()
                        .anyMatch(it -> it.text().contains("A move or new replica of orders-0")
                                && it.text().contains(object.getFileName().toString())));
    }

    private void awaitDeletionOnBroker2(TestCluster cluster) throws Exception {
        Await.until("the log is removed", WAIT, () -> !Files.exists(data.resolve("node-2/orders-0")));
        Await.until("no hazard", WAIT, () -> cluster.hazards(2).count(Hazard.TIER_STALLED) == 0);
        try (var folders = Files.list(data.resolve("node-2"))) {
            assertThat(folders).noneMatch(it -> it.toString().endsWith("-stray"));
        }
    }

    @Test
    void aConsumerReadsFromTheTierWhatIsCorruptInTheOnlyLocalCopy() throws Exception {
        try (TestCluster cluster = twoBrokers()) {
            produce(cluster, List.of(2), VALUES);
            Await.until("two pieces are uploaded", WAIT, () -> offset(cluster, OffsetSpec.latestTiered()) == 5);
            corruptSegment(3);
            // A process does not verify the batches that it has just written.
            cluster.stop(2);
            cluster.start();

            assertAllRecordsAreRead(cluster);
        }
    }

    /// The transaction index of such a segment may lack its aborts.
    @Test
    void aReleasedSegmentRepairsOnlyAPieceThatHasItsIndex() throws Exception {
        try (TestCluster cluster = twoBrokers()) {
            produce(cluster, List.of(2), VALUES);
            expireLocalSegments(cluster);
            Await.until("the segments are released", WAIT, () -> offset(cluster, OffsetSpec.earliestLocal()) >= 6);
            List<Path> pieces = objects(".log").stream().sorted().toList();
            Path first = pieces.get(0);
            Path second = pieces.get(1);

            Files.delete(first.resolveSibling(first.getFileName().toString().replace(".log", ".index")));
            Files.delete(first);
            Files.delete(second);

            Await.until("the second piece is back", WAIT, () -> Files.exists(second));
            assertThat(first).doesNotExist();
        }
    }

    private static void startMove(Admin admin, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(ORDERS, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    private static void reassign(Admin admin, List<Integer> replicas) throws Exception {
        startMove(admin, replicas);
        Await.until(
                "the replica is in sync",
                WAIT,
                () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
    }

    private static long localStartOfNewReplica(TestCluster cluster, Admin admin) throws Exception {
        reassign(admin, List.of(2, 1));
        return localStart(cluster, 1);
    }

    private void corruptSegment(int baseOffset) throws Exception {
        Path file = data.resolve("node-2/orders-0/%020d.log".formatted(baseOffset));
        try (var segment = new RandomAccessFile(file.toFile(), "rw")) {
            segment.seek(100_000);
            segment.writeLong(-1);
        }
    }

    private TestCluster twoBrokers(String... settings) throws Exception {
        TestCluster cluster = TestCluster.combined(data, 1).addBroker(2);
        for (int id : List.of(1, 2)) {
            cluster.set(id, "remote.log.storage.system.enable", "true")
                    .set(id, "remote.log.manager.task.interval.ms", "100")
                    .set(id, "log.segment.bytes", id == 1 ? "1048576" : "1400000")
                    .set(id, "moldau.store.url", "file:" + Files.createDirectories(data.resolve("store")));
            for (int i = 0; i < settings.length; i += 2) {
                cluster.set(id, settings[i], settings[i + 1]);
            }
        }
        return cluster.start();
    }

    private static void produce(TestCluster cluster) throws Exception {
        produce(cluster, List.of(2, 1), VALUES);
    }

    private static void produce(TestCluster cluster, List<Integer> replicas, List<String> values) throws Exception {
        try (Admin admin = admin(cluster)) {
            admin.createTopics(List.of(new NewTopic("orders", Map.of(0, replicas))
                            .configs(Map.of("remote.storage.enable", "true"))))
                    .all()
                    .get();
        }
        send(cluster, values);
    }

    private static void send(TestCluster cluster, List<String> values) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }
    }

    private static KafkaConsumer<String, String> consumerAtStart(TestCluster cluster) {
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, 0);
        return consumer;
    }

    private static void assertAllRecordsAreRead(TestCluster cluster) {
        try (var consumer = consumerAtStart(cluster)) {
            var values = new ArrayList<String>();
            Await.until("the last record is read", WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(it -> values.add(it.value()));
                return values.size() >= VALUES.size();
            });
            // A failure must not print megabytes.
            assertThat(values.subList(0, VALUES.size()))
                    .map(String::hashCode)
                    .isEqualTo(VALUES.stream().map(String::hashCode).toList());
        }
    }

    private static void expireLocalSegments(TestCluster cluster) throws Exception {
        configure(cluster, "local.retention.bytes", "1");
    }

    private static void configure(TestCluster cluster, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        try (Admin admin = admin(cluster)) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), List.of(change)))
                    .all()
                    .get();
        }
    }

    private List<Path> objects(String... suffixes) throws Exception {
        try (var files = LiveFiles.objects(data.resolve("store"))) {
            return files.filter(it -> Stream.of(suffixes).anyMatch(it.toString()::endsWith))
                    .toList();
        }
    }

    private static long offset(TestCluster cluster, OffsetSpec spec) throws Exception {
        try (Admin admin = admin(cluster)) {
            return admin.listOffsets(Map.of(ORDERS, spec))
                    .partitionResult(ORDERS)
                    .get()
                    .offset();
        }
    }

    private static Admin admin(TestCluster cluster) {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }
}
