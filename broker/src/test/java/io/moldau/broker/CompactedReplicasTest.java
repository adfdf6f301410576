package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.dir.LogCleaner;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two replicas that compact at different times. Only the test's thread compacts.
@RunsIn(Part.CI)
class CompactedReplicasTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    @TempDir
    private Path data;

    private TestCluster cluster;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void write() throws Exception {
        // The follower is no voter, so that its volume can be restored alone.
        cluster = TestCluster.combined(data, 1);
        cluster.addBroker(FOLLOWER);
        for (int id : List.of(LEADER, FOLLOWER)) {
            cluster.set(id, "log.cleaner.backoff.ms", "20");
        }
        restart();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var topic = new NewTopic("t", Map.of(0, List.of(LEADER, FOLLOWER)))
                    .configs(Map.of(
                            "cleanup.policy", "compact", "delete.retention.ms", "0", "min.cleanable.dirty.ratio", "0"));
            admin.createTopics(List.of(topic)).all().get();
        }
        producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer());
        produce("first", "first-value");
        produce("deleted-key", "deleted-value");
        produce("kept", "kept-value");
        produce("deleted-key", null);
        produce("last", "last-value");
    }

    /// Starts the nodes that are not running.
    private void restart() throws InterruptedException {
        cluster.start();
        long tester = Thread.currentThread().threadId();
        for (int id : List.of(LEADER, FOLLOWER)) {
            cleaner(id).pauseWhile(() -> Thread.currentThread().threadId() != tester);
        }
    }

    @AfterEach
    void close() {
        producer.close();
        cluster.close();
    }

    @Test
    void aValueThatARepairRestoresIsCompactedAwayWithItsTombstone() throws Exception {
        assertThat(compact(LEADER)).isTrue();
        assertThat(records(LEADER)).contains("deleted-key").doesNotContain("deleted-value");
        corruptLast(LEADER, "first-value");

        // The failed compaction has the log scrubbed.
        compact(LEADER);

        await(() -> cleaner(LEADER).uncleanable().isEmpty());
        assertThat(records(LEADER)).contains("first-value", "deleted-value");
        await(() -> !cleaner(LEADER).isAtWork());
        assertThat(compact(LEADER)).isTrue();
        assertThat(records(LEADER)).contains("kept-value", "deleted-key").doesNotContain("deleted-value");
    }

    @Test
    void aTombstoneStaysUntilEveryReplicaHasCompactedPastIt() throws Exception {
        compactRepeatedly(LEADER);
        assertThat(records(LEADER)).contains("deleted-key").doesNotContain("deleted-value");

        Await.until(
                "the leader drops it",
                () -> compact(FOLLOWER) && compact(LEADER) && !records(LEADER).contains("deleted-key"));
        Await.until(
                "the follower drops it",
                () -> compact(LEADER) && compact(FOLLOWER) && !records(FOLLOWER).contains("deleted-key"));
        assertThat(records(LEADER)).contains("kept-value");
    }

    @Test
    @RunsIn(Part.VERIFY)
    void aReplicaThatWasOfflineGetsTheTombstonesThatExpiredMeanwhile() throws Exception {
        cluster.stop(FOLLOWER);
        produce("kept", null);
        compactRepeatedly(LEADER);
        assertThat(records(LEADER)).doesNotContain("kept-value");

        restart();

        Await.until(
                "the tombstone applies",
                () -> compact(FOLLOWER) && !records(FOLLOWER).contains("kept-value"));
    }

    @Test
    void aRestoredLogThatLacksDroppedTombstonesIsCopiedAgain() throws Exception {
        Path volume = log(FOLLOWER).logDir();
        Path snapshot = data.resolve("snapshot");
        cluster.stop(FOLLOWER);
        copy(volume, snapshot);
        restart();
        produce("kept", null);
        Await.until(
                "the tombstone is dropped",
                () -> compact(FOLLOWER) && compact(LEADER) && !records(LEADER).contains("kept"));
        cluster.stop(FOLLOWER);
        Files.move(volume, data.resolve("replaced"));
        Files.move(snapshot, volume);

        restart();

        Await.until(
                "it has caught up",
                () -> log(FOLLOWER).logEndOffset() == log(LEADER).logEndOffset());
        assertThat(records(FOLLOWER)).contains("first-value").doesNotContain("kept");
        // As a leader it must recognize such a log too.
        cluster.stop(FOLLOWER);
        restart();
        log(FOLLOWER).open();
        assertThat(log(FOLLOWER).expiredBelow())
                .isPositive()
                .isEqualTo(log(LEADER).expiredBelow());
    }

    @Test
    void aCorruptLogIsCopiedAgainIfTheOtherReplicaWasRestoredWithDeletedValues() throws Exception {
        restoreFollowerAfterTheTombstoneIsDropped();
        corruptLast(LEADER, "first-value");

        assertThat(new LogScrub(CleaningPace.UNBOUNDED).scrub(log(LEADER))).isPositive();

        awaitIntact(LEADER, FOLLOWER);
        // With its tombstone, the value is compacted away again.
        assertThat(compact(LEADER)).isTrue();
        assertThat(records(LEADER)).contains("first-value").doesNotContain("deleted-value");
    }

    @Test
    void aRestoredReplicaWhoseTombstoneIsCorruptIsCopiedAgain() throws Exception {
        restoreFollowerAfterTheTombstoneIsDropped();
        corruptLast(FOLLOWER, "deleted-key");
        PartitionLog restored = log(FOLLOWER);

        assertThat(new LogScrub(CleaningPace.UNBOUNDED).scrub(restored)).isPositive();

        awaitIntact(FOLLOWER, LEADER);
        assertThat(records(FOLLOWER)).contains("first-value").doesNotContain("deleted-value");
    }

    @Test
    void aRepairedLogIsCompactedWhateverItsDirtyRatio() throws Exception {
        assertThat(compact(LEADER)).isTrue();
        long point = log(LEADER).cleanedUpTo();
        log(LEADER)
                .updateConfig(log(LEADER).config().toBuilder()
                        .minCleanableDirtyRatio(1)
                        .build());
        repair(LEADER, "first-value");

        assertThat(cleaner(LEADER).cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED))
                .isTrue();

        assertThat(log(LEADER).cleanedUpTo()).isEqualTo(point);
    }

    @Test
    void aRepairThatFailsLeavesTheCompactionPoint() throws Exception {
        assertThat(compact(LEADER)).isTrue();
        long point = log(LEADER).cleanedUpTo();
        corruptLast(FOLLOWER, "first-value");
        corruptLast(LEADER, "first-value");

        assertThat(new LogScrub(CleaningPace.UNBOUNDED).scrub(log(LEADER))).isPositive();

        await(() -> log(LEADER).damages().getFirst().hopeless());
        assertThat(log(LEADER).cleanedUpTo()).isEqualTo(point);
    }

    @Test
    void replicasThatHaveDroppedDifferentTombstonesRepairEachOtherInPlace() throws Exception {
        Await.until(
                "the tombstone is dropped",
                () -> compact(FOLLOWER) && compact(LEADER) && !records(LEADER).contains("deleted-key"));
        List<PartitionLog> logs = List.of(log(LEADER), log(FOLLOWER));

        repair(LEADER, "first-value");
        repair(FOLLOWER, "kept-value");

        assertThat(List.of(log(LEADER), log(FOLLOWER))).isEqualTo(logs);
        assertThat(records(LEADER)).contains("first-value");
        assertThat(records(FOLLOWER)).contains("kept-value");
    }

    @Test
    void aNewReplicaIsRepairedInPlaceAndRepairsItsLeaderBeforeItHasCompacted() throws Exception {
        Await.until(
                "the tombstone is dropped",
                () -> compact(FOLLOWER) && compact(LEADER) && !records(LEADER).contains("deleted-key"));
        Path folder = log(FOLLOWER).directory();
        cluster.stop(FOLLOWER);
        Files.move(folder, data.resolve("removed"));
        restart();
        await(() -> cluster.node(LEADER).metadata().image().topics().partition(PARTITION)
                        instanceof PartitionRegistration partition
                && partition.isr().size() == 2
                && cluster.node(FOLLOWER).logDirs().get(PARTITION) instanceof PartitionLog log
                && log.highWatermark() == log(LEADER).logEndOffset());
        List<PartitionLog> logs = List.of(log(LEADER), log(FOLLOWER));
        assertThat(log(FOLLOWER).cleanedUpTo()).isLessThan(log(LEADER).expiredBelow());

        repair(FOLLOWER, "kept-value");
        repair(LEADER, "first-value");

        assertThat(List.of(log(LEADER), log(FOLLOWER))).isEqualTo(logs);
        assertThat(records(FOLLOWER)).contains("kept-value");
        assertThat(records(LEADER)).contains("first-value");
    }

    @Test
    void aRepairDoesNotRestoreAbortedRecordsThatWereCompactedAway() throws Exception {
        abort("kept", "aborted-value");
        produce("after", "after-value");
        // The second compaction drops the entry of the transaction index.
        compactRepeatedly(LEADER);
        assertThat(log(LEADER).abortedTransactions(0, Long.MAX_VALUE)).isEmpty();

        repair(LEADER, "last-value");

        assertThat(records(LEADER)).contains("last-value").doesNotContain("aborted-value");
        compactRepeatedly(LEADER);
        assertThat(records(LEADER)).contains("kept-value");
    }

    @Test
    void aRepairRestoresAbortedRecordsThatAreIndexedAndThoseOfAnOpenTransaction() throws Exception {
        abort("kept", "aborted-value");
        try (var open = transactional()) {
            open.send(new ProducerRecord<>("t", "open", "open-value")).get();
            produce("after", "after-value");
            corruptLast(LEADER, "aborted-value");

            repair(LEADER, "open-value");

            assertThat(records(LEADER)).contains("aborted-value", "open-value");
        }
    }

    @Test
    void aConsumerQuotaOnlyDelaysTheRepair() throws Exception {
        for (int i = 0; i < 8; i++) {
            produce("large-" + i, "x".repeat(400_000));
        }
        produce("after", "after-value");
        log(FOLLOWER).roll();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var everyClient = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null));
            var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 250_000.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(everyClient, List.of(rate))))
                    .all()
                    .get();
        }
        for (int i = 0; i < 8; i++) {
            corruptLast(FOLLOWER, "large-" + i);
        }

        assertThat(new LogScrub(CleaningPace.UNBOUNDED).scrub(log(FOLLOWER))).isPositive();

        await(() -> log(FOLLOWER).damages().isEmpty());
        assertThat(records(FOLLOWER)).contains("large-0", "large-7");
    }

    private void restoreFollowerAfterTheTombstoneIsDropped() throws Exception {
        Path volume = log(FOLLOWER).logDir();
        Path snapshot = data.resolve("snapshot");
        cluster.stop(FOLLOWER);
        copy(volume, snapshot);
        restart();
        Await.until(
                "the tombstone is dropped",
                () -> compact(FOLLOWER) && compact(LEADER) && !records(LEADER).contains("deleted-key"));
        cluster.stop(FOLLOWER);
        Files.move(volume, data.resolve("replaced"));
        Files.move(snapshot, volume);
        restart();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            Await.until("it is in sync", () -> {
                var topic =
                        admin.describeTopics(List.of("t")).allTopicNames().get().get("t");
                return Objects.requireNonNull(topic)
                                        .partitions()
                                        .getFirst()
                                        .isr()
                                        .size()
                                == 2
                        && log(FOLLOWER).highWatermark() == log(LEADER).logEndOffset();
            });
        }
        assertThat(records(FOLLOWER)).contains("deleted-value");
    }

    private void awaitIntact(int broker, int source) throws InterruptedException {
        await(() -> cluster.node(broker).logDirs().get(PARTITION) instanceof PartitionLog log
                && log.damages().isEmpty()
                && log.logEndOffset() == log(source).logEndOffset());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private long produce(String key, @Nullable String value) throws Exception {
        return producer.send(new ProducerRecord<>("t", key, value)).get().offset();
    }

    private KafkaProducer<String, String> transactional() {
        var transactional = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "tx"),
                new StringSerializer(),
                new StringSerializer());
        transactional.initTransactions();
        transactional.beginTransaction();
        return transactional;
    }

    private void abort(String key, String value) throws Exception {
        try (var aborting = transactional()) {
            aborting.send(new ProducerRecord<>("t", key, value)).get();
            aborting.abortTransaction();
            // Otherwise the aborted batch's header stays, as the last one of its producer.
            aborting.beginTransaction();
            aborting.send(new ProducerRecord<>("t", "committed", "committed")).get();
            aborting.commitTransaction();
        }
        await(() -> log(LEADER).view().lastStableOffset(log(LEADER).highWatermark())
                == log(LEADER).logEndOffset());
    }

    private void repair(int broker, String text) throws Exception {
        corruptLast(broker, text);
        assertThat(new LogScrub(CleaningPace.UNBOUNDED).scrub(log(broker))).isPositive();
        await(() -> log(broker).damages().isEmpty() && !cleaner(broker).isAtWork());
    }

    /// Once more than a tombstone would need without other replicas.
    private void compactRepeatedly(int broker) throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(compact(broker)).isTrue();
        }
    }

    private boolean compact(int broker) throws Exception {
        long filler = produce("filler", "filler");
        // A replica that is copied again has left the ISR, so the acknowledgement does not wait for it.
        await(() -> log(broker).highWatermark() > filler);
        log(broker).roll();
        return cleaner(broker).cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
    }

    private LogCleaner cleaner(int broker) {
        return cluster.node(broker).logDirs().cleaner();
    }

    private void corruptLast(int broker, String text) throws IOException {
        Path segment = SegmentFiles.path(log(broker).directory(), 0, SegmentFiles.LOG);
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(Files.readString(segment, ISO_8859_1).lastIndexOf(text));
            file.write('X');
        }
    }

    private String records(int broker) throws IOException {
        var all = new StringBuilder();
        try (Stream<Path> files = Files.list(log(broker).directory())) {
            for (Path file :
                    files.filter(it -> it.toString().endsWith(".log")).sorted().toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    private PartitionLog log(int broker) {
        return Objects.requireNonNull(cluster.node(broker).logDirs().get(PARTITION));
    }
}
