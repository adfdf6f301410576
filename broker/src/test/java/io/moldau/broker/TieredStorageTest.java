package io.moldau.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.data.BreakableStorage;
import io.moldau.broker.component.tier.TierNames;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.controller.op.BackupCalls;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.DoubleAdder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tiered storage on nodes of this process, as Kafka's clients see it.
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class TieredStorageTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String PADDING = "x".repeat(50_000);
    private static final long AFTER_GAP = 3_000_000_000L;

    @TempDir
    Path directory;

    private final BreakableStorage storage = new BreakableStorage();
    private TestCluster cluster;
    private Admin admin;
    private final List<String> all = new ArrayList<>();
    private final List<String> committed = new ArrayList<>();
    private final long firstMs = System.currentTimeMillis() - 60_000;
    private int deleteDelayMs = 500;

    private void start(int nodes, List<Integer> replicas) throws Exception {
        Files.createDirectories(store());
        cluster = TestCluster.combined(directory, nodes).storage(1, storage);
        for (int id = 1; id <= nodes; id++) {
            cluster.set(id, "remote.log.storage.system.enable", "true")
                    .set(id, "moldau.store.url", "file:" + store())
                    .set(id, "remote.log.manager.task.interval.ms", "100")
                    .set(id, "moldau.tier.delete.delay.ms", Integer.toString(deleteDelayMs))
                    .set(id, "moldau.topic.trash.ms", "0")
                    .set(id, "moldau.backup.url", "file:" + Files.createDirectories(directory.resolve("backup")))
                    .set(id, "transaction.state.log.num.partitions", "1")
                    .set(id, "share.coordinator.state.topic.num.partitions", "1");
        }
        cluster.start();
        admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        admin.createTopics(List.of(new NewTopic("orders", Map.of(0, replicas))
                        .configs(Map.of(
                                "remote.storage.enable",
                                "true",
                                "segment.bytes",
                                "1048576",
                                "local.retention.bytes",
                                "1"))))
                .all()
                .get();
    }

    @AfterEach
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void clientsAndNewReplicasSeeOneLog() throws Exception {
        start(3, List.of(1));
        write(12);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 80);
        assertThat(offset(OffsetSpec.earliest())).isZero();
        assertThat(offset(OffsetSpec.latestTiered())).isGreaterThanOrEqualTo(80);
        assertThat(offset(OffsetSpec.forTimestamp(firstMs + 5))).isEqualTo(5);
        assertReplay();

        reassign(2, 3);
        await("local deletion on the new leader", () -> offset(OffsetSpec.earliestLocal()) > 80);
        assertThat(bytesIn(directory.resolve("node-2/orders-0"))).isLessThan(2 << 20);
        write(6);
        await("uploads of the new leader", () -> offset(OffsetSpec.earliestLocal()) > 150);
        assertReplay();

        var deleted = admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(100)));
        assertThat(deleted.lowWatermarks().values().iterator().next().get().lowWatermark())
                .isEqualTo(100);
        assertThat(offset(OffsetSpec.earliest())).isEqualTo(100);
        await("deletion of the pieces", () -> bytesIn(store()) < 5_500_000);
        assertThat(read("read_uncommitted")).isEqualTo(all.subList(91, all.size()));

        admin.deleteTopics(List.of("orders")).all().get();
        await("only the marker is left", () -> bytesIn(store()) < 100);
    }

    /// A reader with older metadata may still need them.
    @Test
    void expiredPiecesStayForTheDeleteDelay() throws Exception {
        deleteDelayMs = 3_600_000;
        start(1, List.of(1));
        write(3);
        await("an upload", () -> offset(OffsetSpec.latestTiered()) > 0);
        List<Path> pieces;
        try (var files = LiveFiles.walk(store())) {
            pieces = files.filter(file -> file.toString().endsWith(".log")).toList();
        }

        admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(30)))
                .all()
                .get();
        // The first commit lists the pieces as garbage at the latest, and the next one follows a cleanup.
        write(9);
        await("later uploads", () -> offset(OffsetSpec.latestTiered()) > 100);

        assertThat(pieces).isNotEmpty().allMatch(Files::exists);
    }

    @Test
    void aStartedCopyDeletesNothingAndTheOriginalResumesAfterTheRemedy() throws Exception {
        start(1, List.of(1));
        write(3);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 0);
        Path volume = stopAndCopyVolume();
        cluster.start();
        write(6);
        await("later uploads", () -> offset(OffsetSpec.earliestLocal()) > 60);
        cluster.stop(1);

        cluster.set(1, "log.dirs", directory.resolve("copy").toString()).start();
        admin.deleteTopics(List.of("orders")).all().get();
        await("the copy's hazard", () -> cluster.hazards(1).count(Hazard.TIER_STORE_SHARED) == 1);
        awaitPositionAfterDeletion();
        cluster.stop(1);

        cluster.set(1, "log.dirs", volume.toString())
                .set(1, "moldau.tier.restart.delay.ms", "0")
                .start();
        assertReplay();
        await("the original's hazard", () -> cluster.hazards(1).count(Hazard.TIER_STORE_SHARED) == 1);
        admin.deleteTopics(List.of("orders")).all().get();
        for (var hazard : cluster.hazards(1).all()) {
            String prefix = hazard.text().replaceAll(".* objects (\\S+)\\* .*", "$1");
            try (var files = LiveFiles.walk(store())) {
                for (Path file : files.toList()) {
                    if (store().relativize(file).toString().startsWith(prefix)) {
                        Files.deleteIfExists(file);
                    }
                }
            }
        }
        await("the purge", () -> bytesIn(store()) < 100);
    }

    @Test
    void aCopyOfAStoppedClusterDeletesNothing() throws Exception {
        start(1, List.of(1));
        write(3);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 0);
        Path volume = stopAndCopyVolume();

        cluster.set(1, "log.dirs", directory.resolve("copy").toString()).start();
        admin.deleteTopics(List.of("orders")).all().get();
        awaitPositionAfterDeletion();
        assertThat(cluster.hazards(1).count(Hazard.TIER_STORE_SHARED)).isZero();
        cluster.stop(1);

        cluster.set(1, "log.dirs", volume.toString()).start();
        assertReplay();
    }

    @Test
    void anIdleOriginalWritesAPositionThatItsCopyLacks() throws Exception {
        start(1, List.of(1));
        await(
                "the tier's pointer",
                () -> !cluster.node(1).metadata().image().tiers().topics().isEmpty());
        MetadataImage copied = cluster.node(1).metadata().image();
        Uuid storeId = copied.tiers().storeId();
        String positions = "%016x%016x/position-%016x%016x-"
                .formatted(
                        storeId.mostSignificantBits(),
                        storeId.leastSignificantBits(),
                        copied.cluster().incarnation().mostSignificantBits(),
                        copied.cluster().incarnation().leastSignificantBits());

        Files.createFile(store().resolve(positions + "c".repeat(32) + "-1-" + (copied.offset() + 1)));

        await("a later position of the original", () -> {
            MetadataImage image = cluster.node(1).metadata().image();
            return image.offset() > copied.offset() && hasPositionOf(image);
        });
        assertThat(cluster.hazards(1).count(Hazard.TIER_STORE_SHARED)).isOne();
    }

    private Path stopAndCopyVolume() throws IOException {
        cluster.stop(1);
        Path volume = directory.resolve("node-1");
        try (var files = LiveFiles.walk(volume)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("copy").resolve(volume.relativize(file)));
            }
        }
        return volume;
    }

    private void awaitPositionAfterDeletion() throws Exception {
        await("its position after the deletion", () -> {
            MetadataImage image = cluster.node(1).metadata().image();
            return !image.tiers().removed().isEmpty() && hasPositionOf(image);
        });
    }

    private boolean hasPositionOf(MetadataImage image) throws IOException {
        // Another cluster's position can have the same term and offset.
        String own = "%016x-%d-%d"
                .formatted(
                        image.history().lastActivationId().leastSignificantBits(),
                        image.provenance().epoch(),
                        image.offset());
        try (var files = LiveFiles.walk(store())) {
            return files.anyMatch(file -> file.toString().endsWith(own));
        }
    }

    @Test
    void aFailedUploadIsRetriedOncePerInterval() throws Exception {
        start(1, List.of(1));
        Node node = cluster.node(1);
        await("the store's id", () -> !node.metadata().image().tiers().storeId().equals(Uuid.ZERO));
        String prefix = TierNames.partition(node.metadata().image().tiers().storeId(), logOn(1).topicId(), 0);
        Files.createDirectories(store().resolve(prefix).getParent());
        Path obstacle = Files.createFile(store().resolve(prefix));
        write(3);
        await("a failure", () -> errors() > 0);

        long begin = System.nanoTime();
        double before = errors();
        await("more failures", () -> errors() >= before + 10);

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(8 * 100));
        Files.delete(obstacle);
        await("the upload", () -> offset(OffsetSpec.latestTiered()) > 0);
    }

    @Test
    void uploadsContinueWhileTheStoreRefusesDeletions() throws Exception {
        start(1, List.of(1));
        write(6);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 30);
        storage.refuseDeletionsIn(store());
        write(6);
        await("repeated failures", () -> errors() > 15);

        write(6);

        await("the uploads", () -> offset(OffsetSpec.earliestLocal()) > 150);
    }

    @Test
    void failingUploadsAreAHazardUnderAQuota() throws Exception {
        start(1, List.of(1));
        write(6);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 30);
        var quota = new ConfigEntry("remote.log.manager.copy.max.bytes.per.second", "1000000");
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(quota, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        try (var files = LiveFiles.walk(store())) {
            files.filter(it -> it.toString().endsWith(".log"))
                    .map(Path::getParent)
                    .forEach(storage::breakDown);
        }

        write(6);

        await("the hazard", () -> cluster.hazards(1).count(Hazard.TIER_STALLED) == 1);
        assertThat(cluster.hazards(1).all())
                .anySatisfy(
                        it -> assertThat(it.text()).endsWith("orders-0: Requests to the store fail (UNAVAILABLE)."));
    }

    private double errors() {
        var errors = new DoubleAdder();
        cluster.node(1)
                .report((name, value, _) -> errors.add(name.equals("moldau_tier_task_errors_total") ? value : 0));
        return errors.sum();
    }

    @Test
    void aMissingStoreCostsNothingAndRetentionCoversBothParts() throws Exception {
        start(1, List.of(1));
        write(6);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 30);
        Path unmounted = Files.move(store(), directory.resolve("unmounted"));
        await("the hazard", () -> cluster.hazards(1).count(Hazard.TIER_STORE_UNUSABLE) == 1);
        long local = offset(OffsetSpec.earliestLocal());
        write(6);
        assertThat(offset(OffsetSpec.earliestLocal())).isEqualTo(local);
        LiveFiles.mountAgain(unmounted, store());
        await("uploads resume", () -> offset(OffsetSpec.earliestLocal()) > 90);
        cluster.stop(1);
        cluster.set(1, "moldau.tier.restart.delay.ms", "0").start();
        assertReplay();

        alter(new ConfigResource(ConfigResource.Type.GROUP, "queue"), "share.auto.offset.reset", "earliest");
        try (var queue = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "group.id", "queue"),
                new StringDeserializer(),
                new StringDeserializer())) {
            queue.subscribe(List.of("orders"));
            var keys = new ArrayList<String>();
            await("the share group's records", () -> {
                queue.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
                return keys.size() >= all.size();
            });
            assertThat(keys).containsExactlyInAnyOrderElementsOf(all);
        }

        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        alter(topic, "retention.bytes", "3000000");
        await("retention", () -> offset(OffsetSpec.earliest()) > 30);
        assertThat(read("read_uncommitted")).hasSizeBetween(59, 82);
        assertThatThrownBy(() -> alter(topic, "remote.storage.enable", "false"))
                .hasMessageContaining("remote.log.delete.on.disable");
        assertThatThrownBy(() -> alter(topic, "cleanup.policy", "compact")).hasMessageContaining("cannot be tiered");
        alter(topic, "remote.log.delete.on.disable", "true");
        alter(topic, "remote.storage.enable", "false");
        await("deletion of the tier", () -> bytesIn(store()) < 10_000);
        assertThat(offset(OffsetSpec.earliest())).isEqualTo(offset(OffsetSpec.earliestLocal()));
    }

    @Test
    void anUploadThatFindsACorruptBatchHasItRepaired() throws Exception {
        start(3, List.of(1, 2));
        write(1);
        try (var file = new RandomAccessFile(
                directory.resolve("node-1/orders-0/00000000000000000000.log").toFile(), "rw")) {
            file.seek(125_000);
            file.writeLong(-1);
        }

        write(5);

        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 30);
        assertReplay();
    }

    @Test
    @RunsIn(Part.CI)
    void anUploadThatFindsABadSectorHasItRepaired() throws Exception {
        start(3, List.of(1, 2));
        write(1);
        storage.failReadsAt(directory.resolve("node-1/orders-0/00000000000000000000.log"), 125_000);

        write(5);

        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 30);
        assertReplay();
    }

    @Test
    void aCorruptChunkLeavesItsNeighboursReadable() throws Exception {
        start(1, List.of(1));
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "segment.bytes", "4000000");
        write(9);
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 70);
        try (var files = LiveFiles.walk(store())) {
            Path piece = files.filter(it -> it.toFile().length() > 3_000_000)
                    .findAny()
                    .orElseThrow();
            try (var file = new RandomAccessFile(piece.toFile(), "rw")) {
                file.seek(1_525_000);
                file.writeLong(-1);
            }
        }

        assertThat(read("read_uncommitted", 0, 15)).startsWith("k0").doesNotContain("k30");
        assertThat(read("read_uncommitted", 66, 99)).isEqualTo(all.subList(60, 90));
    }

    @Test
    void theTierWinsOverAnUncleanLeader() throws Exception {
        uploadWithoutTheFollower();
        cluster.stop(1);
        cluster.begin(2).awaitReady(Duration.ofSeconds(60));
        assertThat(offset(OffsetSpec.latest())).isEqualTo(40);
        assertThat(offset(OffsetSpec.earliest())).isZero();
        assertThat(read("read_committed", 40)).hasSize(40).startsWith("k0").endsWith("k39");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @RunsIn(Part.CI)
    void anUncleanLeadersRecordsSurviveSwitchingTieringOnAgain(boolean electedWhileOn) throws Exception {
        uploadWithoutTheFollower();
        admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(30)))
                .all()
                .get();
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        alter(topic, "remote.log.delete.on.disable", "true");
        Path unmounted = Files.move(store(), directory.resolve("unmounted"));
        if (!electedWhileOn) {
            alter(topic, "remote.storage.enable", "false");
        }
        cluster.stop(1);
        cluster.begin(2);
        if (electedWhileOn) {
            await("the election to wait for the store", () -> cluster.hazards(2).count(Hazard.TIER_STALLED) == 1);
            alter(topic, "remote.storage.enable", "false");
        }
        send("unclean");

        alter(topic, "remote.storage.enable", "true");
        LiveFiles.mountAgain(unmounted, store());

        for (int i = 0; i < 25; i++) {
            send("later");
        }
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 0);
        assertThat(read("read_committed", 26)).hasSize(26).startsWith("unclean");
    }

    /// Node 1 has 50 records, and the tier 40 of them. Node 2 has none, is stopped, and may be elected.
    private void uploadWithoutTheFollower() throws Exception {
        start(3, List.of(1, 2));
        cluster.stop(2);
        await(
                "a smaller ISR",
                () -> admin.describeTopics(List.of("orders"))
                                .allTopicNames()
                                .get()
                                .values()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .isr()
                                .size()
                        == 1);
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < 50; i++) {
                producer.send(new ProducerRecord<>("orders", "k" + i, PADDING)).get();
            }
        }
        await("uploads", () -> offset(OffsetSpec.latestTiered()) == 39);
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "unclean.leader.election.enable", "true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @RunsIn(Part.CI)
    void aBackupCopiesWhatAnUncleanLeaderHasReplacedAndMovedToTheTier(boolean wasCompacted) throws Exception {
        start(3, List.of(2, 3));
        send("common");
        if (wasCompacted) {
            PartitionLog log = logOn(2);
            log.appendAsFollower(new BatchBuilder()
                    .baseOffset(2)
                    .partitionLeaderEpoch(log.leaderEpochs().latestEpoch())
                    .append(firstMs, null, null)
                    .build());
            send("after the gap");
        }
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "unclean.leader.election.enable", "true");
        cluster.stop(3);
        send("discarded");
        backUp();
        cluster.stop(2);
        cluster.begin(3).awaitReady(Duration.ofSeconds(60));
        send("acknowledged");
        for (int i = 0; i < 21; i++) {
            send("later");
        }
        await("local deletion", () -> offset(OffsetSpec.earliestLocal()) > 10);

        backUp();

        var pieces = new StringBuilder();
        for (Path file : LiveFiles.walk(directory.resolve("backup")).toList()) {
            pieces.append(file.toString().endsWith(".log") ? Files.readString(file, ISO_8859_1) : "");
        }
        assertThat(pieces.indexOf("acknowledged")).isNotNegative();
    }

    @Test
    @RunsIn(Part.CI)
    void aBackupNeedsNoTierAfterACleanElection() throws Exception {
        start(2, List.of(1, 2));
        send("backed up");
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "local.retention.ms", "1");
        await(
                "local deletion",
                () -> logOn(1).view().localLogStartOffset() == 1
                        && logOn(2).view().localLogStartOffset() == 1);
        backUp();
        Files.move(store(), directory.resolve("unmounted"));
        reassign(2, 1);
        elect(2);

        backUp();

        assertThat(cluster.node(1)
                        .metadata()
                        .image()
                        .backups()
                        .backup()
                        .getLast()
                        .getCopiedBytes())
                .isZero();
    }

    @Test
    @RunsIn(Part.CI)
    void anUnreadableTierCostsOnlyItsPartitionTheBackup() throws Exception {
        start(1, List.of(1));
        admin.createTopics(List.of(new NewTopic("other", 1, (short) 1))).all().get();
        send("tiered");
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "local.retention.ms", "1");
        await("local deletion", () -> logOn(1).view().localLogStartOffset() == 1);
        Files.move(store(), directory.resolve("unmounted"));

        BackupRecord backup = backUp(cluster.node(1));

        assertThat(backup.getLast().getStalePartitions()).isOne();
        assertThat(backup.getProblem()).contains("Cannot copy orders-0 at offset 0");
    }

    private void backUp() throws Exception {
        assertThat(backUp(cluster.node(1)).getProblem()).isEmpty();
    }

    /// Waits for a new cut.
    static BackupRecord backUp(Node node) throws Exception {
        var request =
                OperateRequest.newBuilder().setCall(BackupCalls.CREATE.key()).setPrincipal("User:test");
        var response = node.view()
                .controller()
                .call(OperatorCalls.OPERATE, request.build())
                .get();
        long ticket =
                BackupStatusResponse.parseFrom(response.getBody()).getBackup().getRequested();
        Await.until(
                "the cut",
                Duration.ofMinutes(3),
                () -> node.metadata().image().backups().backup().getLast().getTicket() >= ticket);
        return node.metadata().image().backups().backup();
    }

    @Test
    void aGapAtTheEndOfASegmentCostsNoRecordAtALeaderChange() throws Exception {
        start(2, List.of(1));
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        alter(topic, "local.retention.bytes", "-2");
        alter(topic, "remote.log.copy.disable", "true");
        send("before");
        reassign(2);
        await("the next epoch", () -> logOn(2).leaderEpochs().latestEpoch() > 0);
        // Kafka's compaction leaves such gaps. Here only one beyond the reach of the segment makes the log roll there.
        PartitionLog log = logOn(2);
        log.appendAsFollower(new BatchBuilder()
                .baseOffset(AFTER_GAP)
                .partitionLeaderEpoch(log.leaderEpochs().latestEpoch())
                .build());
        send("after");
        reassign(1, 2);
        elect(1);
        assertThat(logOn(1).epochForOffset(AFTER_GAP - 1)).isLessThan(log.epochForOffset(AFTER_GAP - 1));

        alter(topic, "remote.log.copy.disable", "false");
        await("the upload", () -> offset(OffsetSpec.latestTiered()) >= 0);
        assertThat(offset(OffsetSpec.latestTiered()))
                .as("the last offset in the tier")
                .isZero();
        reassign(2, 1);
        elect(2);

        assertThat(offset(OffsetSpec.latest())).isEqualTo(AFTER_GAP + 2);
        assertThat(read("read_uncommitted", AFTER_GAP + 2)).containsExactly("before", "after");
    }

    @Test
    void aCorruptTieredLogLeavesTheNodeRunning() throws Exception {
        start(1, List.of(1));
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "local.retention.bytes", "-2");
        write(6);
        await("uploads", () -> offset(OffsetSpec.latestTiered()) > 30);
        Path firstSegment = logOn(1).directory().resolve("00000000000000000000.log");
        cluster.stop(1);
        Files.delete(firstSegment);

        cluster.begin(1);

        admin.createTopics(List.of(new NewTopic("other", 1, (short) 1))).all().get();
        var other = new TopicPartition("other", 0);
        var end = admin.listOffsets(Map.of(other, OffsetSpec.latest())).partitionResult(other);
        assertThat(end.get().offset()).isZero();
    }

    private void send(String key) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", key, PADDING)).get();
        }
    }

    private PartitionLog logOn(int node) {
        return Objects.requireNonNull(
                cluster.node(node).logDirs().get(new io.moldau.common.TopicPartition("orders", 0)));
    }

    private void elect(int preferred) throws Exception {
        admin.electLeaders(ElectionType.PREFERRED, Set.of(ORDERS)).partitions().get();
        await("leader " + preferred, () -> {
            var topics = admin.describeTopics(List.of("orders")).allTopicNames().get();
            var leader =
                    topics.values().iterator().next().partitions().getFirst().leader();
            return leader != null && leader.id() == preferred;
        });
    }

    private Path store() {
        return directory.resolve("store");
    }

    /// Transactions of ten records and a marker; every third is aborted.
    private void write(int transactions) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "writer"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int t = 0; t < transactions; t++) {
                producer.beginTransaction();
                for (int i = 0; i < 10; i++) {
                    producer.send(new ProducerRecord<>("orders", 0, firstMs + all.size(), "k" + all.size(), PADDING));
                    all.add("k" + all.size());
                }
                producer.flush();
                if (t % 3 == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.addAll(all.subList(all.size() - 10, all.size()));
                }
            }
        }
    }

    private void assertReplay() throws Exception {
        assertThat(read("read_uncommitted")).isEqualTo(all);
        assertThat(read("read_committed")).isEqualTo(committed);
    }

    private List<String> read(String isolation) throws Exception {
        return read(isolation, all.size() / 10 * 11L);
    }

    private List<String> read(String isolation, long end) throws Exception {
        return read(isolation, -1, end);
    }

    /// @param from -1 for the beginning
    private List<String> read(String isolation, long from, long end) throws Exception {
        var keys = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "isolation.level",
                        isolation,
                        "auto.offset.reset",
                        "none"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(ORDERS));
            if (from < 0) {
                consumer.seekToBeginning(List.of(ORDERS));
            } else {
                consumer.seek(ORDERS, from);
            }
            await("the replay", () -> {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    assertThat(record.value()).isEqualTo(PADDING);
                    keys.add(record.key());
                }
                return consumer.position(ORDERS) >= end;
            });
        }
        return keys;
    }

    private void reassign(Integer... replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(ORDERS, Optional.of(new NewPartitionReassignment(List.of(replicas)))))
                .all()
                .get();
        await(
                "the reassignment",
                () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
    }

    private void alter(ConfigResource resource, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private long offset(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, spec))
                .partitionResult(ORDERS)
                .get(30, TimeUnit.SECONDS)
                .offset();
    }

    /// Files that are deleted meanwhile count as empty.
    private static long bytesIn(Path path) {
        var files = path.toFile().listFiles();
        return files == null
                ? path.toFile().length()
                : Arrays.stream(files).mapToLong(file -> bytesIn(file.toPath())).sum();
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, Duration.ofSeconds(30), condition::call);
    }
}
