package io.moldau.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.DoubleAdder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A new store has the cluster's marker and none of its uploads, as after `moldau store adopt` in place of a copy.
@RunsIn(Part.CI)
class MovedTierTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir
    private Path data;

    private TestCluster cluster;

    @BeforeEach
    void uploadAndMove() throws Exception {
        String address = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        cluster = new TestCluster(data)
                .add(
                        1,
                        "process.roles",
                        "broker,controller",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + address)
                .set(1, "controller.quorum.voters", "1@" + address)
                .set(1, "remote.log.storage.system.enable", "true")
                .set(1, "remote.log.manager.task.interval.ms", "100")
                .set(1, "moldau.store.url", "file:" + Files.createDirectories(data.resolve("old")))
                .start();
        try (Admin admin = admin();
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)
                            .configs(Map.of("remote.storage.enable", "true", "segment.bytes", "1048576"))))
                    .all()
                    .get();
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("orders", "x".repeat(400_000)))
                        .get();
            }
        }
        Await.until("two segments are uploaded", WAIT, () -> offset(OffsetSpec.latestTiered()) == 3);
        cluster.stop(1);
        copyToNewStore("marker");
        cluster.set(1, "moldau.store.url", "file:" + data.resolve("new")).start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void localSegmentsStayUntilTheObjectsAreCopied() throws Exception {
        expireLocalSegments();
        double before = errors();
        Await.until("several rounds have ended", WAIT, () -> errors() > before + 10);

        assertThat(offset(OffsetSpec.earliestLocal())).isZero();

        copyToNewStore("");
        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
    }

    @Test
    void theHazardNamesTheCopyBeforeGivingUpRecords() {
        Await.until("a hazard", WAIT, () -> stall().isPresent());

        assertThat(stall().orElseThrow()).containsSubsequence("copy all objects under", "old store", "DeleteRecords");
    }

    @Test
    void aLeaderWritesItsDeletedManifestAgain() throws Exception {
        loseObjectsThatTheLeaderHasRead(".manifest");
        expireLocalSegments();

        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        assertThat(stall()).isEmpty();
    }

    /// Without the first piece's index, the manifest cannot be derived.
    @Test
    void aManifestThatIsDeletedRightAfterItsUploadIsWrittenAgain() throws Exception {
        loseObjectsThatTheLeaderHasRead();
        deleteFirstRecord();
        Files.delete(objects(".index").getFirst());
        List<Path> earlier = objects(".manifest");

        produceThirdSegment();
        Await.whileTrue(() -> earlier.containsAll(objects(".manifest")));
        Path manifest = objects(".manifest").getLast();
        Files.delete(manifest);

        Await.until("the manifest is back", WAIT, () -> Files.exists(manifest));
    }

    @Test
    void localSegmentsStayIfAllObjectsAreDeleted() throws Exception {
        loseObjectsThatCannotBeUploadedAgain(".index", ".log", ".manifest");
        expireLocalSegments();

        Await.until("a hazard", WAIT, () -> stall().isPresent());
        assertThat(offset(OffsetSpec.earliestLocal())).isZero();
    }

    @Test
    void aDeletedManifestIsWrittenAgainAlthoughNoSegmentExpires() throws Exception {
        loseObjectsThatTheLeaderHasRead(".manifest");

        Await.until("the manifest is back", WAIT, () -> !objects(".manifest").isEmpty());
    }

    @Test
    void aManifestThatNoLeaderHasInMemoryIsDerivedFromThePieces() throws Exception {
        copyToNewStore("");
        expireLocalSegments();
        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        cluster.stop(1);
        for (Path manifest : objects(".manifest")) {
            Files.delete(manifest);
        }

        cluster.start();

        assertAllRecordsAreRead();
    }

    @ParameterizedTest
    @CsvSource({".log, none, true", ".index, none, true", ".log, .index, false"})
    void lostPiecesAreUploadedAgainFromTheLocalSegments(String lost, String alsoLost, boolean expireFirst)
            throws Exception {
        loseObjectsThatTheLeaderHasRead(lost, alsoLost);
        if (!expireFirst) {
            Await.until("the pieces are back", WAIT, () -> objects(".index").size() == 2);
        }
        expireLocalSegments();

        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
        assertAllRecordsAreRead();
    }

    @Test
    void aCorruptIndexIsUploadedAgainBeforeItsSegmentIsDeleted() throws Exception {
        loseObjectsThatTheLeaderHasRead();
        corrupt(".index");

        expireLocalSegments();

        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
        assertAllRecordsAreRead();
    }

    @ParameterizedTest
    @CsvSource({".index", ".log"})
    void aCorruptObjectThatBlocksAConsumerIsAHazard(String suffix) throws Exception {
        loseObjectsThatTheLeaderHasRead();
        expireLocalSegments();
        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        corrupt(suffix);

        try (var consumer = consumerAtStart()) {
            Await.until("a hazard", WAIT, () -> {
                consumer.poll(Duration.ofMillis(100));
                return stall().isPresent();
            });
        }

        assertThat(stall().orElseThrow()).containsSubsequence("orders-0 blocks a consumer", suffix, "Restore");
    }

    private void corrupt(String suffix) throws Exception {
        for (Path object : objects(suffix)) {
            byte[] bytes = Files.readAllBytes(object);
            bytes[bytes.length / 2] ^= 1;
            Files.write(object, bytes);
        }
    }

    /// Without its index, nothing shows where a piece began that the log start has moved into.
    @Test
    void aPieceThatCannotBeUploadedAgainDoesNotHoldUpTheNext() throws Exception {
        loseObjectsThatTheLeaderHasRead();
        deleteFirstRecord();
        Path second = objects(".index").getLast();

        delete(".index", ".log");

        Await.until("the second piece is back", WAIT, () -> Files.exists(second));
    }

    /// To a broker with outdated metadata, a purge of the topic looks the same.
    @Test
    void piecesThatAreLostWithTheirManifestReturnOnlyAfterACommit() throws Exception {
        loseObjectsThatTheLeaderHasRead();
        long generation = pointer().generation();

        delete(".manifest", ".index", ".log");

        Await.until("a piece is back", WAIT, () -> !objects(".index").isEmpty());
        assertThat(pointer().generation()).isGreaterThan(generation);
        expireLocalSegments();
        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
        assertAllRecordsAreRead();
    }

    private TierPointer pointer() {
        MetadataImage image = cluster.node(1).metadata().image();
        return requireNonNull(image.tiers()
                .pointers(requireNonNull(image.topics().topic("orders")).id())
                .get(0));
    }

    @Test
    void aTopicIsUploadedAgainAfterItsTieringWasSwitchedOff() throws Exception {
        Await.until("a hazard", WAIT, () -> stall().isPresent());
        assertThat(stall().orElseThrow()).contains("Upload a topic again").doesNotContain("follower");

        configure("remote.log.delete.on.disable", "true");
        configure("remote.storage.enable", "false");
        Await.until("the tier is empty", WAIT, () -> !pointer().hasRecords());
        configure("remote.storage.enable", "true");

        expireLocalSegments();
        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
        assertAllRecordsAreRead();
    }

    private KafkaConsumer<String, String> consumerAtStart() {
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, 0);
        return consumer;
    }

    private void assertAllRecordsAreRead() {
        try (var consumer = consumerAtStart()) {
            var offsets = new ArrayList<Long>();
            Await.until("all records are read", WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(it -> offsets.add(it.offset()));
                return offsets.size() >= 5;
            });
            assertThat(offsets).containsExactly(0L, 1L, 2L, 3L, 4L);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "its records and the manifest are deleted, .log, .manifest",
        "its records are deleted, .log, none",
        "its index is deleted, .index, none"
    })
    void localSegmentsStayWhileTheFirstPieceIsIncomplete(String fault, String lost, String alsoLost) throws Exception {
        loseObjectsThatCannotBeUploadedAgain(alsoLost);
        Path object = objects(lost).getFirst();
        Files.move(object, data.resolve("object"));
        expireLocalSegments();

        awaitStallOrDeletion(object);
        assertThat(offset(OffsetSpec.earliestLocal())).isZero();
        if (alsoLost.equals("none")) {
            assertThat(stall().orElseThrow()).contains("give up the offsets below 2 ");
        }

        Files.move(data.resolve("object"), object);
        Await.until("the local segments are deleted", WAIT, () -> offset(OffsetSpec.earliestLocal()) >= 4);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
    }

    @Test
    void localSegmentsStayFromATruncatedPieceOn() throws Exception {
        loseObjectsThatCannotBeUploadedAgain();
        Path second = objects(".log").get(1);
        Files.write(second, new byte[100]);
        expireLocalSegments();

        awaitStallOrDeletion(second);
        assertThat(offset(OffsetSpec.earliestLocal())).isEqualTo(2);
    }

    private void awaitStallOrDeletion(Path object) throws Exception {
        double before = errors();
        Await.until(
                "a hazard names the object after several rounds, or the segments are deleted",
                WAIT,
                () -> offset(OffsetSpec.earliestLocal()) >= 4
                        || (errors() > before + 10
                                && stall().orElse("")
                                        .contains(object.getFileName().toString())));
    }

    @Test
    void aMissingPieceIsAHazardAlthoughNoSegmentExpires() throws Exception {
        loseObjectsThatCannotBeUploadedAgain(".log");

        Await.until("a hazard", WAIT, () -> stall().orElse("").contains(".log"));
        copyToNewStore("");
        setUploadQuota(Long.MAX_VALUE);
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
    }

    @Test
    void aTopicInTheTrashIsAHazardUntilItsObjectsAreCopied() throws Exception {
        try (Admin admin = admin()) {
            admin.deleteTopics(List.of("orders")).all().get();
        }
        cluster.stop(1);
        cluster.start();

        Await.until("a hazard", WAIT, () -> stall().orElse("").contains(".manifest"));
        assertThat(stall().orElseThrow()).containsSubsequence("orders", "trash", "copy all objects under");
        copyToNewStore(".manifest");
        Await.until("it names a piece", WAIT, () -> stall().orElse("").contains(".index"));
        copyToNewStore("");
        Await.until("no hazard", WAIT, () -> stall().isEmpty());
    }

    private void loseObjectsThatTheLeaderHasRead(String... suffixes) throws Exception {
        Await.until("a hazard", WAIT, () -> stall().isPresent());
        copyToNewStore("");
        Await.until("the leader has read the manifest", WAIT, () -> stall().isEmpty());
        delete(suffixes);
    }

    /// A third upload uses up the quota.
    private void loseObjectsThatCannotBeUploadedAgain(String... suffixes) throws Exception {
        loseObjectsThatTheLeaderHasRead();
        setUploadQuota(1);
        produceThirdSegment();
        Await.whileTrue(() -> pointer().endOffset() < 5);
        delete(suffixes);
    }

    private void deleteFirstRecord() throws Exception {
        try (Admin admin = admin()) {
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
    }

    private void produceThirdSegment() throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "x".repeat(800_000))).get();
        }
    }

    private void setUploadQuota(long bytesPerSecond) throws Exception {
        String name = "remote.log.manager.copy.max.bytes.per.second";
        var quota = new AlterConfigOp(new ConfigEntry(name, "" + bytesPerSecond), AlterConfigOp.OpType.SET);
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        try (Admin admin = admin()) {
            admin.incrementalAlterConfigs(Map.of(broker, List.of(quota))).all().get();
            Await.until(
                    "the broker has the quota",
                    WAIT,
                    () -> admin.describeConfigs(List.of(broker)).all().get().values().stream()
                            .anyMatch(it ->
                                    ("" + bytesPerSecond).equals(it.get(name).value())));
        }
    }

    private void delete(String... suffixes) throws Exception {
        for (String suffix : suffixes) {
            for (Path object : objects(suffix)) {
                Files.deleteIfExists(object);
            }
        }
    }

    /// In the order of their upload.
    private List<Path> objects(String suffix) throws Exception {
        try (var files = LiveFiles.objects(data.resolve("new"))) {
            return files.filter(it -> it.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private void expireLocalSegments() throws Exception {
        configure("local.retention.bytes", "1");
    }

    private void configure(String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        try (Admin admin = admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), List.of(change)))
                    .all()
                    .get();
        }
    }

    private Optional<String> stall() {
        return cluster.hazards(1).all().stream()
                .filter(it -> it.kind() == Hazard.TIER_STALLED)
                .map(it -> it.text())
                .findFirst();
    }

    private double errors() {
        var errors = new DoubleAdder();
        cluster.node(1)
                .report((name, value, _) -> errors.add(name.equals("moldau_tier_task_errors_total") ? value : 0));
        return errors.sum();
    }

    /// By a rename, because a store shows no partial object.
    private void copyToNewStore(String suffix) throws Exception {
        Path old = data.resolve("old");
        try (var files = LiveFiles.walk(old)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = data.resolve("new").resolve(old.relativize(file));
                if (file.toString().endsWith(suffix)) {
                    Files.createDirectories(target.getParent());
                    Files.move(Files.copy(file, data.resolve("part")), target, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
    }

    private long offset(OffsetSpec spec) throws Exception {
        try (Admin admin = admin()) {
            return admin.listOffsets(Map.of(ORDERS, spec))
                    .partitionResult(ORDERS)
                    .get()
                    .offset();
        }
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }
}
