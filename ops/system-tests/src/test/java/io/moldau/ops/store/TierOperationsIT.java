package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.piece.Pieces;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.store.DirectoryStore;
import io.moldau.ops.client.RawClient;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.File;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// An operator's bad day on one node with a small heap and a `file:` store. Each test has a topic of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before all tests.
@RunsIn(Part.TIER)
class TierOperationsIT {

    private static final Duration SOON = Duration.ofSeconds(40);
    private static final String VALUE = "x".repeat(50_000);

    /// Of such values in a segment.
    private static final int SEGMENT_RECORDS = 20;

    private static final long FIRST_MS = System.currentTimeMillis() - 3_600_000;

    private Path store;
    private String adminUrl;
    private NodeProcess node;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        store = Files.createDirectory(folder.resolve("store"));
        adminUrl = "http://127.0.0.1:" + NodeProcess.freePort();
        node = NodeProcess.start(
                Map.of("MOLDAU_HEAP", "96m"),
                folder.resolve("data"),
                "admin.listener=" + adminUrl,
                "moldau.store.url=file:" + store,
                "remote.log.storage.system.enable=true",
                "remote.log.manager.task.interval.ms=20",
                "moldau.tier.delete.delay.ms=500",
                "moldau.tier.restart.delay.ms=500",
                "log.retention.check.interval.ms=1000",
                "log.initial.task.delay.ms=0",
                "log.cleaner.backoff.ms=200",
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1");
        admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
    }

    @AfterAll
    void stop() {
        admin.close(Duration.ZERO);
        node.close();
    }

    @Test
    void enablingItAgainKeepsTheLocalRecords() throws Exception {
        TopicPartition log = create("again", 1, "local.retention.bytes", "-1");
        write(log, 50);
        awaitOffset(log, OffsetSpec.latestTiered(), 39);
        alter(log, "remote.log.delete.on.disable", "true");
        alter(log, "remote.storage.enable", "false");
        Await.until("the deletion", SOON, () -> objects(log, ".log").isEmpty());
        alter(log, "remote.storage.enable", "true");
        alter(log, "local.retention.bytes", "1");
        awaitOffset(log, OffsetSpec.earliestLocal(), 40);
        assertThat(offset(log, OffsetSpec.earliest())).isZero();
        assertThat(TextClients.read(node.bootstrap(), log, 0)).hasSize(50);
    }

    @Test
    void deleteRecordsFreesTheDiskWhileTheStoreIsDown() throws Exception {
        TopicPartition log = tiered("down", 30);
        Path away = Files.move(store, store.resolveSibling("away"));
        try {
            write(log, 60);
            deleteBefore(log, 80);
            File directory = node.data().resolve(log.toString()).toFile();
            Await.until("one segment", SOON, () -> directory.list((_, name) -> name.endsWith(".log")).length == 1);
        } finally {
            LiveFiles.mountAgain(away, store);
        }
        write(log, 20);
        awaitOffset(log, OffsetSpec.latestTiered(), 99);
    }

    @Test
    void uploadsResumeWhenTheRecordsOfALostManifestAreGivenUp() throws Exception {
        TopicPartition log = tiered("lost", 30);
        List<Path> manifests = objects(log, ".manifest");
        node.stop();
        try {
            for (Path manifest : manifests) {
                Files.deleteIfExists(manifest);
            }
        } finally {
            node = node.startAgain();
        }
        write(log, 20);
        deleteBefore(log, 20);
        awaitOffset(log, OffsetSpec.earliestLocal(), 40);
        assertThat(TextClients.read(node.bootstrap(), log, 20)).hasSize(30);
        Await.until("the old piece is swept", SOON, () -> objects(log, ".log").size() == 1);
    }

    @Test
    void aCorruptObjectIsAnErrorUntilItIsRestored() throws Exception {
        TopicPartition log = tiered("corrupt", 30);
        Path object = objects(log, ".log").getFirst();
        byte[] intact = Files.readAllBytes(object);
        byte[] flipped = intact.clone();
        flipped[1000] ^= 1;
        Files.write(object, flipped);
        double errors = metric("moldau_tier_read_errors_total");
        try (var consumer = TextClients.consumer(node.bootstrap(), Map.of("auto.offset.reset", "none"))) {
            consumer.assign(List.of(log));
            consumer.seek(log, 0);
            Await.until("failed reads", SOON, () -> {
                assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
                return metric("moldau_tier_read_errors_total") > errors + 1;
            });
            Files.write(object, intact);
            Await.until(
                    "records",
                    SOON,
                    () -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
        }
        assertThat(node.output()).contains("has a wrong checksum");
    }

    @Test
    void aLostProducerSnapshotIsRebuiltForTheUpload() throws Exception {
        TopicPartition log = create("snapshots", 1, "local.retention.bytes", "-2");
        alter(log, "remote.log.copy.disable", "true");
        write(log, 30);
        write(log, 40);
        assertThat(offset(log, OffsetSpec.latestTiered())).isEqualTo(-1);
        for (File snapshot :
                node.data().resolve(log.toString()).toFile().listFiles((_, name) -> name.endsWith(".snapshot"))) {
            Files.delete(snapshot.toPath());
        }
        alter(log, "remote.log.copy.disable", "false");
        awaitOffset(log, OffsetSpec.latestTiered(), 59);
        var lastOffsets = new HashMap<Long, List<Long>>();
        for (Path object : objects(log, ".index")) {
            var index = Pieces.index(
                    new DirectoryStore(new NioLogStorage(), store, new SplittableRandom(1)),
                    store.relativize(object).toString().replace(".index", ""));
            byte[] snapshot = new byte[index.producerSnapshot().remaining()];
            index.producerSnapshot().get(snapshot);
            lastOffsets.put(
                    index.endOffset(),
                    ProducerSnapshot.entries(snapshot).orElseThrow().stream()
                            .map(ProducerSnapshot.Entry::lastOffset)
                            .sorted()
                            .toList());
        }
        assertThat(lastOffsets).isEqualTo(Map.of(20L, List.of(19L), 40L, List.of(29L, 39L), 60L, List.of(29L, 59L)));
    }

    @Test
    void moreReadersThanChunksFitDownloadEachChunkAboutOnce() throws Exception {
        int count = 30;
        create("many", count, "local.retention.bytes", "1");
        var logs = IntStream.range(0, count)
                .mapToObj(i -> new TopicPartition("many", i))
                .toList();
        logs.forEach(log -> write(log, 2 * SEGMENT_RECORDS + 1));
        logs.forEach(log -> awaitOffset(log, OffsetSpec.earliestLocal(), 2 * SEGMENT_RECORDS));
        double before = metric("moldau_tier_downloaded_bytes_total");
        try (var consumer = TextClients.consumer(node.bootstrap(), Map.of())) {
            consumer.assign(logs);
            consumer.seekToBeginning(logs);
            Await.until("all records", SOON, () -> {
                consumer.poll(Duration.ofMillis(100));
                return logs.stream().allMatch(log -> consumer.position(log) > 2 * SEGMENT_RECORDS);
            });
        }
        double times = (metric("moldau_tier_downloaded_bytes_total") - before)
                / (count * 2.0 * SEGMENT_RECORDS * VALUE.length());
        System.out.println("each byte was downloaded " + times + " times");
        assertThat(times).isBetween(1.0, 1.5);
    }

    @Test
    void aLocalRetentionOfZeroDoesNotMakeAPieceOfEachRecord() throws Exception {
        TopicPartition log = create("zero", 1, "local.retention.bytes", "0");
        long start = System.nanoTime();
        try (var producer = TextClients.producer(node.bootstrap(), Map.of())) {
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>(log.topic(), "v")).get();
                Await.pass(Duration.ofMillis(30));
            }
        }
        awaitOffset(log, OffsetSpec.earliestLocal(), 100);
        long checks = Duration.ofNanos(System.nanoTime() - start).toSeconds() + 1;
        assertThat(objects(log, ".log")).hasSizeLessThanOrEqualTo((int) checks + 1);
    }

    @Test
    void searchesInAHangingStoreDoNotDelayOtherTopics() throws Exception {
        TopicPartition plain = create("plain", 1, "remote.storage.enable", "false");
        write(plain, 1);
        TopicPartition log = tiered("hanging", 30);
        // Opening a FIFO waits for a writer.
        Path index = objects(log, ".index").getFirst();
        Files.delete(index);
        Ran.of(new ProcessBuilder("mkfifo", index.toString()), "").succeeded();
        var searchers = new ArrayList<Admin>();
        try {
            for (int i = 0; i < 24; i++) {
                searchers.add(Admin.create(Map.of("bootstrap.servers", node.bootstrap())));
                searchers.getLast().describeCluster().nodes().get();
                searchers.getLast().listOffsets(Map.of(log, OffsetSpec.forTimestamp(FIRST_MS)));
            }
            Await.pass(Duration.ofSeconds(2));
            assertThat(offset(plain, OffsetSpec.forTimestamp(FIRST_MS))).isZero();
        } finally {
            searchers.forEach(it -> it.close(Duration.ZERO));
            try (var _ = new RandomAccessFile(index.toFile(), "rw")) {
                Files.delete(index);
            }
        }
    }

    @Test
    void uploadsKeepToTheQuotaAndTakeTurns() throws Exception {
        var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        String key = "remote.log.manager.copy.max.bytes.per.second";
        alter(brokers, key, "1");
        try {
            TopicPartition first = create("quota", 2, "local.retention.bytes", "1");
            var second = new TopicPartition("quota", 1);
            write(first, 5 * SEGMENT_RECORDS + 1);
            write(second, 5 * SEGMENT_RECORDS + 1);
            assertThat(objects(first, ".log")).hasSizeLessThanOrEqualTo(1);
            alter(brokers, key, "1000000");
            awaitOffset(first, OffsetSpec.latestTiered(), 3 * SEGMENT_RECORDS - 1);
            assertThat(offset(second, OffsetSpec.latestTiered())).isPositive();
        } finally {
            alter(brokers, key, Long.toString(Long.MAX_VALUE));
        }
    }

    @Test
    void theConsoleSearchesTheTier() throws Exception {
        tiered("console", 50);
        assertThat(page("/api/v1/topics/console/partitions/0/records?offset=3&limit=1"))
                .contains("\"offset\":3,");
        assertThat(page("/api/v1/topics/console"))
                .contains("\"logStartOffset\":0,", "\"tier\":{\"startOffset\":0,\"endOffset\":40,");
    }

    @Test
    void theTimeLagOfAGroupReachesIntoTheTier() throws Exception {
        TopicPartition log = tiered("lag", 50);
        admin.alterConsumerGroupOffsets("late", Map.of(log, new OffsetAndMetadata(25)))
                .all()
                .get();
        Await.until(
                "an hour of lag",
                SOON,
                () -> page("/api/v1/groups/late").matches("(?s).*\"lagSeconds\":[3-9]\\d{3}\\b.*"));
    }

    @Test
    void commandsAndOffsetsShowBothParts() throws Exception {
        TopicPartition log = create("status", 1, "local.retention.bytes", "1");
        try (var producer = TextClients.producer(node.bootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>("status", 0, FIRST_MS + 500, null, "newest"));
        }
        write(log, 49);
        awaitOffset(log, OffsetSpec.earliestLocal(), 41);
        assertThat(offset(log, OffsetSpec.maxTimestamp())).isZero();
        assertThat(offset(log, OffsetSpec.earliestPendingUpload())).isEqualTo(41);
        assertThat(Ran.command("tier", "status", "status", "-b", node.bootstrap())
                        .succeeded())
                .containsPattern("0 +0 +41 +41 +50 +9");
    }

    @Test
    void aDeadLetterHasItsOriginalFromTheTier() throws Exception {
        TopicPartition log = tiered("work", 30);
        TopicPartition dead = create("dlq.work", 1, "errors.deadletterqueue.group.enable", "true");
        var group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
        alter(group, "share.auto.offset.reset", "earliest");
        alter(group, "share.record.lock.duration.ms", "60000");
        alter(group, "errors.deadletterqueue.topic.name", dead.topic());
        alter(group, "errors.deadletterqueue.copy.record.enable", "true");
        TopicPartition other = tiered("evicting", 10 * SEGMENT_RECORDS + 1);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", node.bootstrap(), "group.id", "workers", "share.acknowledgement.mode", "explicit");
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(log.topic()));
            Await.until("records", SOON, () -> {
                var records = worker.poll(Duration.ofMillis(200));
                if (!records.isEmpty()) {
                    assertThat(TextClients.read(node.bootstrap(), other, 0)).isNotEmpty();
                    records.forEach(record -> worker.acknowledge(record, AcknowledgeType.REJECT));
                    worker.commitSync();
                }
                return !records.isEmpty();
            });
        }
        Await.until("a letter", SOON, () -> offset(dead, OffsetSpec.latest()) > 0);
        assertThat(TextClients.read(node.bootstrap(), dead, 0).getFirst()).contains(VALUE);
    }

    /// KafkaJS would repeat a fetch forever that returns only the empty batch at the end of a compacted segment.
    @Test
    void aFetchReadsPastTheEmptyEndOfAOnceCompactedSegment() throws Exception {
        var log = new TopicPartition("once-compacted", 0);
        var settings = Map.of(
                "cleanup.policy",
                "compact",
                "segment.bytes",
                "7300000",
                "max.message.bytes",
                "7300000",
                "min.cleanable.dirty.ratio",
                "0");
        admin.createTopics(List.of(new NewTopic(log.topic(), 1, (short) 1).configs(settings)))
                .all()
                .get();
        // Larger than the download cache, so that it evicts the piece before it.
        String large = "x".repeat(7_000_000);
        try (var producer =
                TextClients.producer(node.bootstrap(), Map.of("batch.size", 1, "max.request.size", 7_300_000))) {
            for (int segment = 0; segment < 3; segment++) {
                producer.send(new ProducerRecord<>(
                        log.topic(), "kept-" + segment, segment == 1 ? large : "x".repeat(600_000)));
                producer.send(new ProducerRecord<>(log.topic(), "replaced", "value"));
            }
        }
        Await.until(
                "the compaction",
                SOON,
                () -> TextClients.read(node.bootstrap(), log, 0).size() == 5);
        alter(log, "cleanup.policy", "delete");
        alter(log, "local.retention.bytes", "1");
        alter(log, "remote.storage.enable", "true");
        awaitOffset(log, OffsetSpec.earliestLocal(), 4);

        var from = new FetchRequestData.FetchPartition().setFetchOffset(1).setPartitionMaxBytes(1 << 20);
        var request = new FetchRequestData()
                .setSessionEpoch(-1)
                .setMinBytes(1)
                .setMaxWaitMs(500)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(log.topic()).setPartitions(List.of(from))));
        try (var client = new RawClient(URI.create("//" + node.bootstrap()).getPort())) {
            Await.until("the batch after the empty one", SOON, () -> {
                var response = client.call(ApiKey.FETCH, (short) 12, request, FetchResponseData.class);
                var records =
                        response.responses().getFirst().partitions().getFirst().records();
                return records != null && records.sizeInBytes() > large.length();
            });
        }
    }

    /// A partition whose closed segments are only in the store.
    private TopicPartition tiered(String topic, int records) throws Exception {
        TopicPartition log = create(topic, 1, "local.retention.bytes", "1");
        write(log, records);
        awaitOffset(log, OffsetSpec.earliestLocal(), (long) records / SEGMENT_RECORDS * SEGMENT_RECORDS);
        return log;
    }

    private TopicPartition create(String topic, int partitions, String key, String value) throws Exception {
        var settings = new HashMap<>(Map.of("remote.storage.enable", "true", "segment.bytes", "1048576"));
        settings.put(key, value);
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
                .all()
                .get();
        return new TopicPartition(topic, 0);
    }

    private void write(TopicPartition log, int records) {
        try (var producer = TextClients.producer(node.bootstrap(), Map.of("batch.size", 1))) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(log.topic(), log.partition(), FIRST_MS + i, null, VALUE));
            }
        }
    }

    private void deleteBefore(TopicPartition log, long offset) throws Exception {
        admin.deleteRecords(Map.of(log, RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private void alter(TopicPartition log, String key, String value) throws Exception {
        alter(new ConfigResource(ConfigResource.Type.TOPIC, log.topic()), key, value);
    }

    private void alter(ConfigResource resource, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private long offset(TopicPartition log, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(log, spec))
                .partitionResult(log)
                .get(20, TimeUnit.SECONDS)
                .offset();
    }

    private void awaitOffset(TopicPartition log, OffsetSpec spec, long atLeast) {
        Await.until("offset " + atLeast + " of " + log, SOON, () -> offset(log, spec) >= atLeast, () -> "");
    }

    private List<Path> objects(TopicPartition log, String suffix) throws Exception {
        var id = admin.describeTopics(List.of(log.topic()))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .topicId();
        String topic = HexFormat.of().toHexDigits(id.getMostSignificantBits())
                + HexFormat.of().toHexDigits(id.getLeastSignificantBits());
        return Arrays.stream(store.toFile().listFiles())
                .map(cluster -> new File(cluster, topic + "/" + log.partition()))
                .filter(File::exists)
                .flatMap(directory -> Arrays.stream(directory.listFiles((_, name) -> name.endsWith(suffix))))
                .map(File::toPath)
                .toList();
    }

    private String page(String path) throws Exception {
        try (var in = URI.create(adminUrl + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private double metric(String name) throws Exception {
        return page("/metrics")
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElseThrow();
    }
}
