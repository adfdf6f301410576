package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.component.tier.TierNames;
import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.dir.RunMarks;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The controller is restored from a copy that predates the last uploads to the tier.
@RunsIn(Part.CI)
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class RestoredTierTest {
    private static final int CONTROLLER = 9;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration WAIT = Duration.ofSeconds(60);

    /// Long enough for a client to receive several responses.
    private static final Duration RETRIES = Duration.ofSeconds(2);

    @TempDir
    private Path data;

    private TestCluster cluster;
    private String address;
    private int written;
    private int recoveries;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "its manifest was deleted, orders, 1",
        "its manifest is in the store, orders, 600000",
        "it has no records, other, 1"
    })
    void theTierIsRebuiltFromTheStore(String pointer, String firstTopic, int deleteDelayMs) throws Exception {
        List<Path> known = writeAroundACopy(firstTopic, deleteDelayMs);
        if (firstTopic.equals("orders") && deleteDelayMs == 1) {
            awaitDeletion(known);
        }

        restore();
        writeToTier(ORDERS);

        assertThat(keys()).isEqualTo(keysFrom(0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the pointer has records, orders", "the pointer has none, other"})
    void consumersSkipNothingWhileTheRebuildWaitsForTheStore(String pointer, String firstTopic) throws Exception {
        writeAroundACopy(firstTopic, 600_000);
        long lastUploaded = pointer().endOffset() - 1;
        long lastUploadedMs = recordAt(lastUploaded).timestamp();
        stop();
        Path marker = objects("marker").getFirst();
        Files.move(marker, data.resolve("marker"));

        restoreStopped();
        send(ORDERS);
        assertThat(recordAt(written - 1).key()).as("a local record").isEqualTo("" + (written - 1));
        try (var consumer = consumer()) {
            consumer.seek(ORDERS, lastUploaded);
            assertThat(consumer.poll(RETRIES)).isEmpty();
            assertThatThrownBy(() -> consumer.offsetsForTimes(Map.of(ORDERS, lastUploadedMs), RETRIES))
                    .isInstanceOf(TimeoutException.class);
            if (!pointer().hasRecords()) {
                assertThatThrownBy(() -> consumer.beginningOffsets(List.of(ORDERS), RETRIES))
                        .isInstanceOf(TimeoutException.class);
            }
        }

        Files.move(data.resolve("marker"), marker);
        assertThat(keys()).isEqualTo(keysFrom(0));
    }

    @Test
    void deleteRecordsEndsTheWaitForARebuild() throws Exception {
        writeAroundACopy("other", 600_000);
        long uploaded = pointer().endOffset();
        stop();
        Files.delete(objects("marker").getFirst());

        restoreStopped();
        deleteRecordsBefore(uploaded);

        assertThat(pointer().startOffset()).isEqualTo(uploaded);
    }

    @Test
    void onlyAnOperatorGivesUpThePointersRecords() throws Exception {
        writeAroundACopy("orders", 1);
        List<Path> pieces = objects(".log");
        deleteRecordsBefore(8);
        awaitDeletion(pieces);

        restore();
        Await.until("the leader has tried several times", WAIT, () -> errors() > 2);
        assertThat(pointer().hasRecords()).isTrue();
        awaitStall("DeleteRecords");

        deleteRecordsBefore(8);
        writeToTier(ORDERS);
        Await.until("no hazard", WAIT, () -> cluster.hazards(1).count(Hazard.TIER_STALLED) == 0);

        assertThat(keys()).isEqualTo(keysFrom(8));
    }

    @Test
    void aMissingPieceIsNamedAndCostsNoRecords() throws Exception {
        awaitDeletion(writeAroundACopy("orders", 1));
        Path piece = objects(".log").stream().sorted().toList().get(1);
        stop();
        Files.move(piece, data.resolve("piece"));

        restoreStopped();
        awaitStall("still has records below offset");
        Files.move(data.resolve("piece"), piece);
        writeToTier(ORDERS);

        assertThat(keys()).isEqualTo(keysFrom(0));
    }

    /// No broker has seen the lost metadata, so its leader epochs and producer ids are used again.
    @Test
    void anEmptyReplicaThatCannotReadItsTierIsAHazard() throws Exception {
        awaitDeletion(writeAroundACopy("orders", 1));

        restoreWithAnEmptyBroker();

        awaitStall("orders-0 is offline");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "its manifest was deleted, orders, 1",
        "its manifest is in the store, orders, 600000",
        "it has no records, other, 600000"
    })
    void anEmptyReplicaContinuesAfterTheLaterPieces(String pointer, String firstTopic, int deleteDelayMs)
            throws Exception {
        List<Path> known = writeAroundACopy(firstTopic, deleteDelayMs);
        if (deleteDelayMs == 1) {
            awaitDeletion(known);
        }
        long uploaded = pointer().endOffset();
        stop();
        Files.move(data.resolve("node-1").resolve("orders-0"), data.resolve("lost-replica"));

        restoreStopped();
        written = (int) uploaded;
        assertThat(send(ORDERS)).isEqualTo(uploaded);
        writeToTier(ORDERS);

        assertThat(keys()).isEqualTo(keysFrom(0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the pointer has records, orders", "the pointer has none, other"})
    void anEmptyBrokerContinuesAfterTheLaterPiecesOnceTheQuorumIsRecovered(String pointer, String firstTopic)
            throws Exception {
        writeAroundACopy(firstTopic, 600_000);
        long uploaded = pointer().endOffset();
        restoreWithAnEmptyBroker();
        if (firstTopic.equals("orders")) {
            awaitStall("moldau quorum recover");
        }

        recoverQuorum();

        written = (int) uploaded;
        assertThat(send(ORDERS)).isEqualTo(uploaded);
        assertThat(keys()).isEqualTo(keysFrom(0));
    }

    @Test
    void aFollowerOfAnotherHistoryCatchesUpIfTheLeaderHasItsOffsetsOnlyInTheTier() throws Exception {
        cluster = cluster(600_000, 1, 2).start();
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2)))
                            .configs(tiered("orders").configs())))
                    .all()
                    .get();
        }
        send(ORDERS);
        cluster.stop(2);
        writeToTier(ORDERS);
        cluster.stop(1);
        RunMarks.invalidate(new NioLogStorage(), data.resolve("node-1"));

        cluster.start();

        Await.until(
                "both replicas are in sync",
                WAIT,
                () -> orders(1).leaderEpoch() > 65_000 && orders(1).isr().size() == 2);
        cluster.stop(1);
        assertThat(keys()).isEqualTo(keysFrom(0));
    }

    @Test
    void anEmptyPartitionOfARecoveredClusterFailsOverWithoutTheStore() throws Exception {
        cluster = cluster(600_000, 1, 2);
        cluster.start();
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 2)
                            .configs(tiered("orders").configs())))
                    .all()
                    .get();
        }
        Await.until(
                "a pointer",
                WAIT,
                () -> !cluster.node(1).metadata().image().tiers().topics().isEmpty());
        cluster.stop(2);
        cluster.set(2, "controller.quorum.voters", "").set(2, "controller.quorum.bootstrap.servers", address);
        recoverQuorum();
        Await.until(
                "both replicas are in sync",
                WAIT,
                () -> Stream.of(1, 2)
                        .allMatch(id -> orders(id).leaderEpoch() > 8_000
                                && orders(id).isr().size() == 2));
        Files.move(objects("marker").getFirst(), data.resolve("marker"));

        cluster.stop(orders(1).leader());

        assertThat(send(ORDERS)).isZero();
    }

    @Test
    void anEmptyPartitionOfARecoveredClusterRestartsWithoutTheStore() throws Exception {
        writeFirst("other", 600_000);
        recoverQuorum();
        Await.until("the check of the store is committed", WAIT, () -> pointer().generation() > 0);
        cluster.stop(1);
        Files.move(objects("marker").getFirst(), data.resolve("marker"));

        cluster.start();

        assertThat(send(ORDERS)).isZero();
    }

    @Test
    void aCommittedCheckOfTheStoreDoesNotOutlastTheNextRestore() throws Exception {
        writeFirst("other", 600_000);
        recoverQuorum();
        Await.until("the check of the store is committed", WAIT, () -> pointer().generation() > 0);
        stop();
        AcceptedMetadataTest.copy(data.resolve("node-9"), data.resolve("checked"));
        cluster.start();
        for (int i = 0; i < 5; i++) {
            send(ORDERS);
        }
        Await.until("two segments are uploaded", WAIT, () -> pointer().endOffset() >= 4);
        stop();
        Files.move(data.resolve("node-9"), data.resolve("lost"));
        Files.move(data.resolve("checked"), data.resolve("node-9"));
        Files.move(data.resolve("node-1"), data.resolve("lost-broker"));

        recoverStoppedQuorum();

        assertThat(send(ORDERS)).isBetween(4L, 5L);
    }

    private PartitionRegistration orders(int brokerId) {
        var topic = cluster.node(brokerId).metadata().image().topics().topic("orders");
        return Objects.requireNonNull(Objects.requireNonNull(topic).partition(0));
    }

    @Test
    void anElectionThatWaitsForTheStoreIsAHazard() throws Exception {
        writeAroundACopy("orders", 600_000);
        cluster.stop(1);
        Files.move(data.resolve("node-1"), data.resolve("lost-broker"));
        Files.move(objects("marker").getFirst(), data.resolve("marker"));

        cluster.start();

        awaitStall("orders-0 is offline");
    }

    private void recoverQuorum() throws Exception {
        stop();
        recoverStoppedQuorum();
    }

    private void recoverStoppedQuorum() throws Exception {
        cluster.recoverQuorum(CONTROLLER, address, new Random(++recoveries));
        cluster.start();
    }

    @Test
    void anEmptyReplicaContinuesAtTheLogStartOfATierWithoutRecords() throws Exception {
        writeAroundACopy("orders", 600_000);
        deleteRecordsBefore(written);
        cluster.stop(1);
        Files.move(data.resolve("node-1"), data.resolve("lost-broker"));

        cluster.start();

        int start = written;
        assertThat(send(ORDERS)).isEqualTo(start);
        assertThat(keys()).isEqualTo(keysFrom(start));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the pointer has records, orders", "the pointer has none, other"})
    void piecesThatAnEmptyBrokerDoesNotContinueStayUntilTheirOffsetsAreDeleted(String pointer, String firstTopic)
            throws Exception {
        List<Path> known = writeAroundACopy(firstTopic, 600_000);
        List<Path> pieces = piecesOfOrders();
        cluster.set(1, "moldau.tier.delete.delay.ms", "1");

        restoreWithAnEmptyBroker();
        if (firstTopic.equals("orders")) {
            awaitStall("orders-0 is offline: The store has records up to offset");
            for (Path manifest : objects(".manifest")) {
                if (!known.contains(manifest)) {
                    Files.delete(manifest);
                }
            }
        }
        Await.until("the store is shared", WAIT, () -> cluster.hazards(1).count(Hazard.TIER_STORE_SHARED) == 1);
        endSharedStore();
        awaitSweep(pieces.getFirst());
        assertThat(pieces).as("beyond the log's end").allMatch(Files::exists);

        written = (int) pointer().endOffset();
        writeToTier(ORDERS);
        writeToTier(ORDERS);
        awaitSweep(pieces.getFirst());
        assertThat(pieces).as("at offsets that have other records now").allMatch(Files::exists);

        deleteRecordsBefore(written);
        awaitDeletion(pieces);
    }

    @Test
    void aSecondUploadOfRecordsThatTheTierHasIsSwept() throws Exception {
        writeAroundACopy("orders", 1);
        Path records = piecesOfOrders().getFirst();
        String name = records.getFileName().toString().replace(".log", "");
        Path second = records.resolveSibling(orphanName(records) + ".log");
        Path index = records.resolveSibling(orphanName(records) + ".index");
        stop();
        Files.copy(records, second);
        Files.copy(records.resolveSibling(name + ".index"), index);

        cluster.start();

        awaitDeletion(List.of(second, index));
    }

    private List<Path> piecesOfOrders() throws Exception {
        MetadataImage image = cluster.node(1).metadata().image();
        Path folder = data.resolve("store")
                .resolve(TierNames.partition(
                        image.tiers().storeId(),
                        Objects.requireNonNull(image.topics().topic("orders")).id(),
                        0));
        return objects(".log").stream().filter(it -> it.startsWith(folder)).toList();
    }

    /// Of the first leader epoch, and in no manifest.
    private static String orphanName(Path sibling) {
        return sibling.getFileName().toString().split("-", -1)[0] + "-0-0-0";
    }

    /// Twice, because the deletions of the first sweep may still be under way.
    private static void awaitSweep(Path sibling) throws Exception {
        for (int i = 0; i < 2; i++) {
            awaitDeletion(List.of(Files.createFile(sibling.resolveSibling(orphanName(sibling) + ".log"))));
        }
    }

    private void restoreWithAnEmptyBroker() throws Exception {
        stop();
        Files.move(data.resolve("node-9"), data.resolve("lost"));
        Files.move(data.resolve("backup"), data.resolve("node-9"));
        Files.move(data.resolve("node-1"), data.resolve("lost-broker"));
        cluster.start();
    }

    @Test
    void whatIsDeletedAfterARestoreStaysDeleted() throws Exception {
        writeAroundACopy("other", 600_000);
        writeToTier(ORDERS);
        restore();
        Await.until("the tier is rebuilt", WAIT, () -> pointer().hasRecords());

        alter(Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        Await.until("the tier is empty", WAIT, () -> !pointer().hasRecords());
        alter(Map.of("remote.storage.enable", "true"));
        writeToTier(ORDERS);

        assertThat(keys()).isEqualTo(keysFrom(8));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"accepted metadata with the store id, false", "recovered metadata without it, true"})
    void aTierThatTheMetadataLacksIsReportedAndKeptUntilItIsMoved(String metadata, boolean recovered) throws Exception {
        enableTieringAfterACopy(/* hasStoreId= */ !recovered);
        stop();
        Path folder = Objects.requireNonNull(objects(".log").getFirst().getParent());
        var lost = new HashMap<Path, String>();
        for (Path object : objectsIn(folder)) {
            lost.put(object, stampOf(object));
        }
        restoreStopped();
        if (recovered) {
            recoverQuorum();
        }
        awaitStall("offsets 0 to 3 of orders-0 in a tier that the metadata lacks");
        awaitStall("Consumers cannot read those below offset 4.");

        // It leaves no trace, since the log starts there.
        deleteRecordsBefore(4);
        if (recovered) {
            cluster.finishRecovery();
        }
        alter(tiered("orders").configs());
        writeToTier(ORDERS);
        assertThat(keys()).as("deleted records do not return").isEqualTo(keysFrom(4));

        List<Path> expired =
                piecesOfOrders().stream().filter(it -> !lost.containsKey(it)).toList();
        endSharedStore();
        alter(Map.of("retention.bytes", "1"));
        awaitDeletion(expired);
        // Two sweeps of the current leader epoch.
        String[] name = expired.getFirst().getFileName().toString().split("-", -1);
        for (int i = 0; i < 2; i++) {
            awaitDeletion(
                    List.of(Files.createFile(expired.getFirst().resolveSibling(name[0] + "-" + name[1] + "-0-0.log"))));
        }
        cluster.stop(1);
        cluster.start();
        awaitStall("offsets 0 to 3 of orders-0");
        for (var object : lost.entrySet()) {
            assertThat(stampOf(object.getKey())).as("neither expired nor swept").isEqualTo(object.getValue());
        }

        assertThat(moveWhatTheHazardNames()).containsExactlyInAnyOrderElementsOf(lost.keySet());
        Await.until("no hazard", WAIT, () -> cluster.hazards(1).count(Hazard.TIER_STALLED) == 0);
    }

    @Test
    void aTierThatTheMetadataLacksIsReportedAndNotServedAtReusedOffsets() throws Exception {
        enableTieringAfterACopy(/* hasStoreId= */ true);
        restoreWithAnEmptyBroker();
        recoverQuorum();
        awaitStall("offsets 0 to 3 of orders-0");

        int first = written;
        assertThat(send(ORDERS)).isZero();
        alter(tiered("orders").configs());
        Await.until("the first pointer", WAIT, () -> pointer().generation() > 0);
        cluster.stop(1);
        cluster.start();

        awaitStall("offsets 0 to 3 of orders-0");
        assertThat(recordAt(0).key()).isEqualTo("" + first);
    }

    private void enableTieringAfterACopy(boolean hasStoreId) throws Exception {
        cluster = cluster(1).start();
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            if (hasStoreId) {
                admin.createTopics(List.of(tiered("other"))).all().get();
                Await.until(
                        "a pointer",
                        WAIT,
                        () -> !cluster.node(1)
                                .metadata()
                                .image()
                                .tiers()
                                .topics()
                                .isEmpty());
            }
        }
        stop();
        AcceptedMetadataTest.copy(data.resolve("node-9"), data.resolve("backup"));
        cluster.start();
        alter(tiered("orders").configs());
        writeToTier(ORDERS);
    }

    private List<Path> objectsIn(Path folder) throws Exception {
        return objects("").stream()
                .filter(it -> it.startsWith(folder) && Files.isRegularFile(it))
                .toList();
    }

    private static String stampOf(Path object) throws Exception {
        return Files.size(object) + " " + Files.getLastModifiedTime(object);
    }

    private void endSharedStore() throws Exception {
        for (Path object : objects("")) {
            if (object.getFileName().toString().startsWith("position-")) {
                Files.deleteIfExists(object);
            }
        }
    }

    /// @return where the objects were
    private List<Path> moveWhatTheHazardNames() throws Exception {
        Matcher remedy = Pattern.compile("those in '(.*)' of .* at most (\\d+) between the first two hyphens")
                .matcher(cluster.hazards(1).all().toString());
        assertThat(remedy.find()).isTrue();
        List<Path> named = objectsIn(data.resolve("store").resolve(remedy.group(1))).stream()
                .filter(it -> Integer.parseInt(it.getFileName().toString().split("-", -1)[1])
                        <= Integer.parseInt(remedy.group(2)))
                .toList();
        for (Path object : named) {
            Files.move(object, data.resolve(object.getFileName()));
        }
        return named;
    }

    private void writeFirst(String firstTopic, int deleteDelayMs) throws Exception {
        cluster = cluster(deleteDelayMs).start();
        try (Admin admin = admin()) {
            admin.createTopics(List.of(tiered("orders"), tiered("other"))).all().get();
        }
        writeToTier(new TopicPartition(firstTopic, 0));
        written = firstTopic.equals("orders") ? written : 0;
    }

    /// @return the manifests at the time of the copy
    private List<Path> writeAroundACopy(String firstTopic, int deleteDelayMs) throws Exception {
        writeFirst(firstTopic, deleteDelayMs);
        stop();
        AcceptedMetadataTest.copy(data.resolve("node-9"), data.resolve("backup"));
        List<Path> known = objects(".manifest");
        cluster.start();
        writeToTier(ORDERS);
        return known;
    }

    private void awaitStall(String cause) {
        Await.until(
                "a hazard says: " + cause,
                WAIT,
                () -> cluster.hazards(1).all().stream()
                        .anyMatch(it ->
                                it.kind() == Hazard.TIER_STALLED && it.text().contains(cause)));
    }

    private void restore() throws Exception {
        stop();
        restoreStopped();
    }

    private void restoreStopped() throws Exception {
        Files.move(data.resolve("node-9"), data.resolve("lost"));
        Files.move(data.resolve("backup"), data.resolve("node-9"));
        RunMarks.invalidate(new NioLogStorage(), data.resolve("node-1"));
        Files.delete(data.resolve("node-1").resolve(PositionFile.NAME));
        cluster.start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static void awaitDeletion(List<Path> objects) {
        Await.until("the old objects are deleted", WAIT, () -> objects.stream().noneMatch(Files::exists));
    }

    private void deleteRecordsBefore(long offset) throws Exception {
        try (Admin admin = admin()) {
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }

    private double errors() {
        var errors = new DoubleAdder();
        cluster.node(1)
                .report((name, value, _) -> errors.add(name.equals("moldau_tier_task_errors_total") ? value : 0));
        return errors.sum();
    }

    private TierPointer pointer() {
        MetadataImage image = cluster.node(1).metadata().image();
        return image.tiers()
                .pointers(Objects.requireNonNull(image.topics().topic("orders")).id())
                .getOrDefault(0, TierPointer.NONE);
    }

    private void alter(Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(it -> new AlterConfigOp(new ConfigEntry(it.getKey(), it.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        try (Admin admin = admin()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), changes))
                    .all()
                    .get();
        }
    }

    private List<Integer> keysFrom(int first) {
        return IntStream.range(first, written).boxed().toList();
    }

    private TestCluster cluster(int deleteDelayMs) throws Exception {
        return cluster(deleteDelayMs, 1);
    }

    private TestCluster cluster(int deleteDelayMs, Integer... brokers) throws Exception {
        address = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        var nodes = new TestCluster(data)
                .add(CONTROLLER, "process.roles", "controller", "listeners", "CONTROLLER://" + address);
        Stream.of(brokers)
                .forEach(id -> nodes.add(id, "process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:0"));
        for (int id : Stream.concat(Stream.of(CONTROLLER), Stream.of(brokers)).toList()) {
            nodes.set(id, "controller.quorum.voters", CONTROLLER + "@" + address)
                    .set(id, "remote.log.storage.system.enable", "true")
                    .set(id, "moldau.store.url", "file:" + Files.createDirectories(data.resolve("store")))
                    .set(id, "remote.log.manager.task.interval.ms", "100")
                    .set(id, "moldau.tier.restart.delay.ms", "0")
                    .set(id, "moldau.tier.delete.delay.ms", "" + deleteDelayMs);
        }
        return nodes;
    }

    private static NewTopic tiered(String name) {
        return new NewTopic(name, 1, (short) 1)
                .configs(Map.of(
                        "remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "1"));
    }

    private void stop() {
        cluster.stop(1);
        cluster.stop(CONTROLLER);
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    private List<Path> objects(String suffix) throws Exception {
        try (var files = LiveFiles.objects(data.resolve("store"))) {
            return files.filter(it -> it.toString().endsWith(suffix)).toList();
        }
    }

    /// Fills two segments, and waits until they are only in the tier.
    private void writeToTier(TopicPartition partition) throws Exception {
        for (int i = 0; i < 5; i++) {
            send(partition);
        }
        try (Admin admin = admin()) {
            Await.until(
                    "the local segments are deleted",
                    WAIT,
                    () -> admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                    .partitionResult(partition)
                                    .get()
                                    .offset()
                            >= written - 2);
        }
    }

    /// @return the record's offset
    private long send(TopicPartition partition) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            return producer.send(new ProducerRecord<>(partition.topic(), "" + written++, "x".repeat(400_000)))
                    .get()
                    .offset();
        }
    }

    /// Fails on OFFSET_OUT_OF_RANGE.
    private KafkaConsumer<String, String> consumer() {
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "auto.offset.reset", "none"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(ORDERS));
        return consumer;
    }

    private ConsumerRecord<String, String> recordAt(long offset) {
        try (var consumer = consumer()) {
            consumer.seek(ORDERS, offset);
            return consumer.poll(WAIT).records(ORDERS).getFirst();
        }
    }

    private List<Integer> keys() {
        var keys = new ArrayList<Integer>();
        try (var consumer = consumer()) {
            consumer.seekToBeginning(List.of(ORDERS));
            Await.until("the last record is read", WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(Integer.parseInt(record.key())));
                return consumer.position(ORDERS) == written;
            });
        }
        return keys;
    }
}
