package io.moldau.log.clean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.LogSlice;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@StagesFaults
class LogCleanerTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final CleanerConfig CLEANER = new CleanerConfig(1 << 20, 0.9, 32 << 10);
    private static final LogConfig COMPACT = LogConfig.DEFAULTS.toBuilder()
            .segmentBytes(10_000)
            .compact(true)
            .delete(false)
            .minCleanableDirtyRatio(0.01)
            .deleteRetentionMs(1_000)
            .fileDeleteDelayMs(0)
            .build();

    /// Compaction keeps the first batch of every later epoch.
    private static final int FIRST_EPOCH = 0;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DIRECTORY, time).config(COMPACT);

    private PartitionLog log() {
        return fixture.log();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void write(String key, @Nullable String value) {
        write(new BatchBuilder(), key, value);
    }

    private void write(BatchBuilder builder, String key, @Nullable String value) {
        var batch = builder.append(time.milliseconds(), bytes(key), value == null ? null : bytes(value))
                .build();
        assertThat(append(batch)).isInstanceOf(AppendOutcome.Appended.class);
    }

    private AppendOutcome append(ByteBuffer batch) {
        return log().appendAsLeader(batch, FIRST_EPOCH, AppendOrigin.CLIENT, time.milliseconds());
    }

    private void end(long producerId, boolean commit) {
        log().appendAsLeader(
                        ControlRecord.endTransactionBatch(
                                producerId,
                                (short) 0,
                                time.milliseconds(),
                                new ControlRecord.EndTransaction(commit, 5)),
                        FIRST_EPOCH,
                        AppendOrigin.TRANSACTION_MARKER,
                        time.milliseconds());
    }

    /// Rolls and compacts; whether there was something to do.
    private boolean clean() {
        log().roll();
        log().setHighWatermark(log().logEndOffset());
        return fixture.dirs().cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED);
    }

    private List<String> contents() {
        return LogFixture.records(log()).stream()
                .map(r -> r.offset() + ":" + CommittedReader.text(r.key()) + "=" + CommittedReader.text(r.value()))
                .toList();
    }

    @Test
    void aLogThatIsTruncatedAfterItWasChosenIsNotCompacted() throws IOException {
        write("a", "committed");
        write("b", "discarded");
        log().roll();
        fixture.dirs().close();
        var chosen = new AtomicReference<PartitionLog>();
        var dirs = LogDirs.open(
                List.of(DIRECTORY), storage, time, LogDirsConfig.defaults(new Random(1)), new LogMetrics() {
                    @Override
                    public void cleanerLooked(double dirtiest, long nowMs) {
                        PartitionLog log = Objects.requireNonNull(chosen.get());
                        log.truncateTo(1);
                        var uncommitted = new BatchBuilder().append(nowMs, bytes("a"), bytes("uncommitted"));
                        log.appendAsLeader(uncommitted.build(), FIRST_EPOCH, AppendOrigin.CLIENT, nowMs);
                        log.roll();
                    }
                });
        PartitionLog log = dirs.getOrCreate(LogFixture.PARTITION, COMPACT);
        log.setHighWatermark(2);
        chosen.set(log);

        assertThat(dirs.cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED)).isTrue();

        assertThat(LogFixture.records(log))
                .extracting(it -> CommittedReader.text(it.value()))
                .containsExactly("committed", "uncommitted");
    }

    @Test
    void aValueIsDroppedOnlyAfterTheRecordThatReplacesItIsFsynced() {
        // Too large for both segments to be written into one.
        String padding = "x".repeat(6_000);
        write("a", "1");
        write("b", padding);
        log().roll();
        log().flush();
        write("a", padding);
        assertThat(clean()).isTrue();

        storage.cutPower(SimulatedStorage.Unforced.LOST);
        fixture.reopen();

        assertThat(contents()).containsExactly("1:b=" + padding, "2:a=" + padding);
    }

    @Test
    void aFlippedBitInTheVersionOfTheExpiryFileLeavesTheLogOnline() throws IOException {
        write("a", "1");
        log().raiseExpiredBelow(1);
        storage.overwrite(
                log().directory().resolve("moldau-expired"),
                "version=3\noffset=1\n".getBytes(StandardCharsets.US_ASCII));

        storage.killProcess();
        fixture.reopen().open();

        assertThat(log().logEndOffset()).isOne();
        assertThat(log().expiredBelow()).isZero();
    }

    @Test
    void theOffsetOfTheLastDroppedTombstoneSurvivesAPowerLoss() throws IOException {
        write("a", null);
        write("b", "1");
        assertThat(clean()).isTrue();
        assertThat(log().expiredBelow()).isZero();
        time.advanceMillis(COMPACT.deleteRetentionMs());
        write("c", null);
        assertThat(clean()).isTrue();

        storage.cutPower(SimulatedStorage.Unforced.LOST);
        fixture.reopen().open();

        assertThat(log().expiredBelow()).isEqualTo(1);
        assertThat(new String(storage.readAll(log().directory().resolve("moldau-expired")), StandardCharsets.US_ASCII))
                .isEqualTo("version=1\noffset=1\n");

        log().truncateTo(0);
        storage.killProcess();
        fixture.reopen().open();
        assertThat(log().expiredBelow()).isZero();
    }

    @Test
    void tombstonesThatWaitForAnotherReplicaDoNotDelayCompaction() {
        fixture.config(COMPACT.toBuilder().minCleanableDirtyRatio(0.5).build());
        fixture.dirs().cleaner().waitForReplicas(_ -> -1);
        for (int round = 0; round < 6; round++) {
            for (int key = 0; key < 20; key++) {
                write(round + "-" + key, "value");
                write(round + "-" + key, null);
            }
            time.advanceMillis(COMPACT.deleteRetentionMs());
            assertThat(clean()).as("round %d", round).isTrue();
        }
        assertThat(contents()).hasSize(6 * 20);
    }

    @Test
    void aValueIsDroppedOnlyAfterTheCommitMarkerOfItsSuccessorIsFsynced() {
        write("a", "1");
        write(new BatchBuilder().producer(7, (short) 0, 0).transactional(true), "a", "2");
        log().roll();
        end(7, true);
        log().setHighWatermark(3);
        assertThat(fixture.dirs().cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED))
                .isTrue();
        assertThat(log().cleanedUpTo()).isEqualTo(2);

        storage.cutPower(SimulatedStorage.Unforced.LOST);

        assertThat(fixture.reopen().logEndOffset()).isEqualTo(3);
    }

    @Test
    void keepsTheNewestRecordOfEachKeyAtItsOffset() {
        write("a", "1");
        write("b", "2");
        write("a", "3");
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("1:b=2", "2:a=3");
        assertThat(log().cleanedUpTo()).isEqualTo(3);
        assertThat(clean()).isFalse();

        write("b", "4");
        write("c", "5");
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("2:a=3", "3:b=4", "4:c=5");
        // Two small segments and what was appended since: one, and the active one.
        assertThat(log().segmentCount()).isEqualTo(2);
        assertThat(log().logStartOffset()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void aFailedFsyncDuringCompactionLosesNoRecord(int failing) {
        write("a", "1");
        write("b", "2");
        write("a", "3");
        log().roll();
        log().setHighWatermark(log().logEndOffset());
        log().flush();

        storage.failForces(failing);
        var _ = fixture.dirs().cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED);
        // The cleaner goes on looking at the logs of the node.
        var _ = fixture.dirs().cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED);
        storage.failForces(0);
        storage.killProcess();
        fixture.reopen();

        assertThat(contents()).endsWith("1:b=2", "2:a=3");
    }

    /// Else the next start would take what compaction took for something that was lost.
    @ParameterizedTest
    @ValueSource(strings = {"stop", "kill", "power cut"})
    void aCutIntoAHoleEndsWhereTheRecordsEnd(String ending) {
        write("b", "1");
        write("a", "2");
        write("a", "3");
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("0:b=1", "2:a=3");
        log().flush();

        log().truncateTo(2);
        assertThat(log().logEndOffset()).isEqualTo(1);
        switch (ending) {
            case "stop" -> fixture.dirs().close();
            case "kill" -> storage.killProcess();
            default -> storage.cutPower(SimulatedStorage.Unforced.LOST);
        }
        fixture.reopen();

        assertThat(log().logEndOffset()).isEqualTo(1);
        write("c", "4");
        assertThat(contents()).containsExactly("0:b=1", "1:c=4");
    }

    @Test
    void aReplicaOfACompactedLogKnowsWhereEachEpochEnds() {
        int[] epochs = {3, 4, 4, 4, 5, 5, 6, 6};
        String keys = "abbbbcbb";
        for (int i = 0; i < epochs.length; i++) {
            var batch = new BatchBuilder()
                    .append(time.milliseconds(), bytes(keys.substring(i, i + 1)), bytes("v"))
                    .build();
            log().appendAsLeader(batch, epochs[i], AppendOrigin.CLIENT, time.milliseconds());
        }
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("0:a=v", "5:c=v", "7:b=v");

        var replica = fixture.log(new TopicIdPartition(new Uuid(8, 9), new TopicPartition("replica", 0)));
        replica.appendAsFollower(LogFixture.bytes(log(), 0, epochs.length));

        assertThat(replica.leaderEpochs()).isEqualTo(log().leaderEpochs());
        assertThat(LogFixture.batches(replica))
                .extracting(RecordBatch::baseOffset)
                .containsExactly(0L, 1L, 3L, 4L, 5L, 6L, 7L);
        assertThat(replica.provenEndOfEpoch(4, 4)).isEqualTo(4);
    }

    @Test
    void aReplicaKnowsThatAnEarlierEpochEndsAtTheLogStart() {
        // The leader of epoch 0 failed before any of its records was replicated.
        for (int offset = 0; offset < 3; offset++) {
            appendAt(
                    offset,
                    1,
                    new BatchBuilder().append(0, bytes("a"), bytes("v")).build());
        }
        assertThat(clean()).isTrue();

        var replica = fixture.log(new TopicIdPartition(new Uuid(8, 9), new TopicPartition("replica", 0)));
        replica.appendAsFollower(LogFixture.bytes(log(), 0, 3));

        assertThat(replica.endOffsetForEpoch(0).offset()).isZero();
    }

    @Test
    void anEpochWhoseFirstBatchIsGoneKeepsTheNextOne() {
        write("a", "1");
        // As Kafka leaves a log: epoch 4 starts at offset 1, and its first remaining batch is at 2.
        log().beginEpoch(4);
        int[] epochs = {4, 4, 4, 5};
        for (int i = 0; i < epochs.length; i++) {
            var batch = new BatchBuilder()
                    .append(time.milliseconds(), bytes("b"), bytes("v"))
                    .build();
            appendAt(2 + i, epochs[i], batch);
        }
        assertThat(log().leaderEpochs().startOffsetOf(4)).isEqualTo(1);

        assertThat(clean()).isTrue();

        assertThat(contents()).containsExactly("0:a=1", "5:b=v");
        assertThat(LogFixture.batches(log()))
                .extracting(RecordBatch::baseOffset)
                .containsExactly(0L, 2L, 4L, 5L);
    }

    @Test
    void aMarkerThatBeginsAnEpochIsNeverAnEmptyControlBatch() {
        write("a", "1");
        var whole = ControlRecord.endTransactionBatch(
                7, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(true, 5));
        var emptiedByKafka =
                BatchBuilder.like(RecordBatch.at(whole)).lastOffset(0).build();
        appendAt(1, 4, whole);
        appendAt(2, 5, emptiedByKafka);
        // So that neither is the last trace of its producer.
        var later = new BatchBuilder().producer(7, (short) 0, 0).append(time.milliseconds(), bytes("b"), bytes("2"));
        appendAt(3, 5, later.build());
        assertThat(clean()).isTrue();
        time.advanceMillis(1_000);
        var last = new BatchBuilder().append(time.milliseconds(), bytes("c"), bytes("3"));
        appendAt(4, 5, last.build());

        assertThat(clean()).isTrue();

        assertThat(LogFixture.batches(log()).subList(1, 3))
                .extracting(
                        RecordBatch::baseOffset,
                        RecordBatch::partitionLeaderEpoch,
                        RecordBatch::isControl,
                        RecordBatch::recordCount)
                .containsExactly(tuple(1L, 4, true, 1), tuple(2L, 5, false, 0));
    }

    @Test
    void emptyBatchesAreSkippedUnlessTheyReachTheEndOfTheRead() throws IOException {
        write("a", "1");
        write("b", "2");
        assertThat(clean()).isTrue();
        appendAt(2, 4, new BatchBuilder().lastOffset(0).build());
        appendAt(3, 4, new BatchBuilder().append(0, bytes("c"), bytes("3")).build());

        assertThat(firstOffsetSkippingEmpty(2, 4)).isEqualTo(3);
        // Other clients advance their position by such a batch.
        assertThat(firstOffsetSkippingEmpty(2, 3)).isEqualTo(2);
    }

    @Test
    void aCorruptEmptyBatchIsNotSkipped() throws IOException {
        appendAt(0, 4, new BatchBuilder().lastOffset(0).build());
        for (int offset = 1; offset < 4; offset++) {
            appendAt(
                    offset,
                    4,
                    new BatchBuilder().append(0, bytes("c"), bytes("3")).build());
        }
        // The batch now claims to end at offset 2.
        storage.flipBit(
                DIRECTORY.resolve(LogFixture.PARTITION.topicPartition() + "/00000000000000000000.log"),
                (RecordBatch.LAST_OFFSET_DELTA_OFFSET + 3) * 8L + 1);

        assertThat(firstOffsetSkippingEmpty(0, 4)).isZero();
    }

    private long firstOffsetSkippingEmpty(long offset, long upTo) throws IOException {
        var slice = ((ReadOutcome.Slice) log().readSkippingEmpty(offset, 1 << 20, upTo, true)).records();
        try {
            return slice.headerAt(0).baseOffset();
        } finally {
            slice.release();
        }
    }

    private void appendAt(long offset, int leaderEpoch, ByteBuffer batch) {
        RecordBatch.at(batch).setBaseOffset(offset);
        RecordBatch.at(batch).setPartitionLeaderEpoch(leaderEpoch);
        log().appendAsFollower(batch);
    }

    @Test
    void aTombstoneStaysForTheTimeItIsGiven() {
        write("a", "1");
        write("a", null);
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("1:a=null");
        var batch = LogFixture.batches(log()).getLast();
        assertThat(batch.hasDeleteHorizon()).isTrue();
        assertThat(batch.baseTimestamp()).isEqualTo(time.milliseconds() + 1_000);
        assertThat(batch.records(DecompressionLimits.DEFAULT).getFirst().timestamp())
                .isEqualTo(time.milliseconds());

        time.advanceMillis(999);
        write("b", "2");
        clean();
        assertThat(contents()).containsExactly("1:a=null", "2:b=2");
        time.advanceMillis(1);
        write("b", "3");
        clean();
        assertThat(contents()).containsExactly("3:b=3");
    }

    @Test
    void aDroppedMarkerCountsUpToTheRecordThatReplacedItsTransaction() {
        write(new BatchBuilder().producer(7, (short) 0, 0).transactional(true), "a", "1");
        end(7, true);
        write(new BatchBuilder().producer(7, (short) 0, 1), "b", "2");
        write("a", "3");
        for (int i = 0; i < 3; i++) {
            write("c", "4");
            assertThat(clean()).isTrue();
            time.advanceMillis(COMPACT.deleteRetentionMs());
        }

        assertThat(LogFixture.batches(log())).noneMatch(RecordBatch::isControl);
        assertThat(log().expiredBelow()).isGreaterThan(3);
    }

    @Test
    void recordsOfAbortedTransactionsGoAtOnceAndTheirMarkersLater() {
        write(new BatchBuilder().producer(7, (short) 0, 0).transactional(true), "a", "aborted");
        end(7, false);
        // Of another epoch, so that the marker is not the last trace of its producer.
        write(new BatchBuilder().producer(7, (short) 0, 1).transactional(true), "b", "2");
        end(7, true);
        write(new BatchBuilder().producer(7, (short) 0, 2), "c", "3");
        clean();
        assertThat(CommittedReader.read(log()).stream().map(CommittedReader.Seen::value))
                .containsExactly("2", "3");
        assertThat(LogFixture.batches(log()).stream().map(RecordBatch::baseOffset))
                .containsExactly(1L, 2L, 3L, 4L);
        // For readers who still have the records.
        assertThat(log().abortedTransactions(0, 5)).hasSize(1);

        write("x", "4");
        clean();
        assertThat(log().abortedTransactions(0, 5)).isEmpty();
        assertThat(LogFixture.batches(log()).getFirst().hasDeleteHorizon()).isTrue();
        time.advanceMillis(1_000);
        write("x", "5");
        clean();
        // The marker of the committed one stays as long as its records do.
        assertThat(LogFixture.batches(log()).stream().map(RecordBatch::baseOffset))
                .containsExactly(2L, 3L, 4L, 6L);
    }

    @Test
    void whatAnOpenTransactionHoldsBackIsNotCompacted() {
        write("a", "1");
        write("a", "2");
        log().roll();
        write(new BatchBuilder().producer(7, (short) 0, 0).transactional(true), "a", "3");
        clean();
        assertThat(contents()).containsExactly("1:a=2", "2:a=3");
        end(7, false);
        clean();
        assertThat(CommittedReader.read(log()).stream().map(CommittedReader.Seen::value))
                .containsExactly("2");
    }

    @Test
    void theSequenceOfAProducerSurvivesItsRecords() {
        write(new BatchBuilder().producer(7, (short) 0, 0), "a", "1");
        write(new BatchBuilder().producer(7, (short) 0, 1), "a", "2");
        write("a", "3");
        clean();
        assertThat(contents()).containsExactly("2:a=3");
        var kept = LogFixture.batches(log()).getFirst();
        assertThat(kept.producerId()).isEqualTo(7);
        assertThat(kept.recordCount()).isZero();
        assertThat(kept.lastSequence()).isEqualTo(1);
        log().flush();
        storage.killProcess();
        for (var name : storage.list(DIRECTORY.resolve("topic-0"))) {
            if (name.endsWith(".snapshot")) {
                deleteFile(name);
            }
        }
        fixture.reopen();
        write(new BatchBuilder().producer(7, (short) 0, 2), "b", "4");
    }

    private void deleteFile(String name) {
        try {
            storage.delete(DIRECTORY.resolve("topic-0").resolve(name));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void keylessRecordsFromBeforeTheTopicWasCompactedGo() {
        fixture.config(LogConfig.DEFAULTS);
        log();
        append(fixture.producerBatch(-1, -1, -1, 2));
        fixture.config(COMPACT);
        log();
        write("a", "1");
        clean();
        assertThat(contents()).containsExactly("2:a=1");
    }

    @Test
    void whoReadsAReplacedSegmentReadsOn() throws Exception {
        write("a", "1");
        write("a", "2");
        log().roll();
        if (!(log().read(0, 1 << 20, 2, true) instanceof ReadOutcome.Slice(LogSlice slice))) {
            throw new AssertionError();
        }
        assertThat(clean()).isTrue();
        time.advanceMillis(1);
        fixture.dirs().runMaintenance(time.milliseconds());
        var buffer = ByteBuffer.allocate(slice.sizeInBytes());
        slice.read(buffer);
        slice.release();
        assertThat(RecordBatches.toList(buffer.flip())).hasSize(2).allMatch(RecordBatch::isCrcValid);
        // Within the gap, and by time.
        assertThat(RecordBatch.at(LogFixture.bytes(log(), 0, 2)).lastOffset()).isEqualTo(1);
        var found = log().offsetForTimestamp(time.milliseconds() - 1, Long.MAX_VALUE);
        assertThat(found).isNotNull();
        assertThat(found.offset()).isEqualTo(1);
        assertThat(log().endOffsetForEpoch(FIRST_EPOCH).offset()).isEqualTo(2);
        assertThat(storage.list(DIRECTORY.resolve("topic-0"))).noneMatch(name -> name.contains(".deleted"));
    }

    @Test
    void aLogThatCannotBeCompactedIsTriedAgainAndHoldsUpNoOther() throws Exception {
        write("a", "1");
        write("a", "2");
        log().roll();
        log().setHighWatermark(2);
        var other = fixture.log(new TopicIdPartition(new Uuid(7, 12), new TopicPartition("topic", 1)));
        for (int i = 0; i < 2; i++) {
            var batch = new BatchBuilder()
                    .append(time.milliseconds(), bytes("k"), bytes("v"))
                    .build();
            other.appendAsLeader(batch, FIRST_EPOCH, AppendOrigin.CLIENT, time.milliseconds());
        }
        other.roll();
        other.setHighWatermark(2);
        var damaged = DIRECTORY.resolve("topic-0/00000000000000000000.log");
        storage.flipBit(damaged, 8 * 65);

        var cleaner = fixture.dirs().cleaner();
        assertThat(cleaner.cleanNext(CLEANER, CleaningPace.UNBOUNDED)).isTrue();
        assertThat(cleaner.cleanNext(CLEANER, CleaningPace.UNBOUNDED)).isTrue();
        assertThat(cleaner.cleanNext(CLEANER, CleaningPace.UNBOUNDED)).isFalse();
        assertThat(cleaner.uncleanable()).containsExactly(LogFixture.PARTITION.topicPartition());
        assertThat(LogFixture.records(other)).hasSize(1);
        var told = cleaner.uncleanable(LogFixture.PARTITION.topicPartition());
        assertThat(told).isNotNull();
        assertThat(told.failures()).isEqualTo(1);
        assertThat(told.retryAtMs()).isEqualTo(time.milliseconds() + 60_000);
        assertThat(told.reason()).contains(damaged.toString());

        storage.flipBit(damaged, 8 * 65);
        time.advanceMillis(59_999);
        assertThat(cleaner.cleanNext(CLEANER, CleaningPace.UNBOUNDED)).isFalse();
        time.advanceMillis(1);
        assertThat(cleaner.cleanNext(CLEANER, CleaningPace.UNBOUNDED)).isTrue();
        assertThat(cleaner.uncleanable()).isEmpty();
        assertThat(contents()).containsExactly("1:a=2");
    }

    @Test
    void aMissingCodecMakesTheLogUncleanable() {
        write("a", "1");
        write("a", "2");
        log().roll();
        log().setHighWatermark(2);

        fixture.dirs().cleaner().cleanNext(CLEANER, _ -> {
            throw new UnsatisfiedLinkError("staged");
        });

        assertThat(fixture.dirs().cleaner().uncleanable()).hasSize(1);
        assertThat(contents()).hasSize(2);

        // Its replacement does not inherit that.
        assertThat(fixture.dirs().setAsideCorrupt(log().topicPartition())).isNotNull();
        assertThat(fixture.dirs().cleaner().uncleanable()).isEmpty();
    }

    @Test
    void aLogThatAFullDiskKeepsFromBeingSetAsideStays() {
        write("a", "1");
        var log = log();
        storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY));

        assertThatThrownBy(() -> fixture.dirs().setAsideCorrupt(log.topicPartition()))
                .isInstanceOf(ApiException.class);

        assertThat(fixture.dirs().get(log.topicPartition())).isSameAs(log);
        storage.capacity(Long.MAX_VALUE);
        assertThat(fixture.dirs().setAsideCorrupt(log.topicPartition())).isNotNull();
    }

    @Test
    void aFullDiskFailsOnlyTheRoll() {
        write(new BatchBuilder().producer(7, (short) 0, 0), "a", "1");
        storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY));

        assertThatThrownBy(log()::roll).isInstanceOf(ApiException.class).hasMessageContaining("is full");

        storage.capacity(Long.MAX_VALUE);
        write("a", "2");
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("1:a=2");
    }

    @Test
    void aFullDiskEndsTheCompactionAndNotTheLog() {
        for (int i = 0; i < 20; i++) {
            write("a" + i % 3, "value-" + i);
        }
        log().roll();
        log().setHighWatermark(20);
        storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + 50);
        fixture.dirs().cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED);
        assertThat(fixture.dirs().cleaner().uncleanable()).hasSize(1);
        storage.capacity(Long.MAX_VALUE);
        write("b", "after");
        assertThat(contents()).hasSize(21);
        time.advanceMillis(60_000);
        clean();
        assertThat(contents()).hasSize(4);
        assertThat(storage.list(DIRECTORY.resolve("topic-0"))).noneMatch(name -> name.contains(".cleaned"));
    }

    @Test
    void theCheckpointIsKafkasAndFollowsATruncation() throws Exception {
        write("a", "1");
        write("a", "2");
        clean();
        assertThat(checkpoint()).isEqualTo("0\n1\ntopic 0 2\n");
        storage.killProcess();
        fixture.reopen();
        assertThat(log().cleanedUpTo()).isEqualTo(2);
        // Into the hole where the first one was: nothing is left.
        log().truncateTo(1);
        assertThat(checkpoint()).isEqualTo("0\n1\ntopic 0 0\n");
        fixture.dirs().delete(LogFixture.PARTITION.topicPartition());
        assertThat(checkpoint()).isEqualTo("0\n0\n");
    }

    private String checkpoint() throws Exception {
        return new String(storage.readAll(DIRECTORY.resolve("cleaner-offset-checkpoint")), StandardCharsets.UTF_8);
    }

    @Test
    void aDeletedPartitionEndsItsCompaction() {
        for (int i = 0; i < 9; i++) {
            write("a", "1");
            log().roll();
        }
        log().setHighWatermark(9);
        fixture.dirs().cleaner().cleanNext(CLEANER, bytes -> {
            if (fixture.dirs().get(LogFixture.PARTITION.topicPartition()) != null) {
                fixture.dirs().delete(LogFixture.PARTITION.topicPartition());
            }
            return true;
        });
        assertThat(fixture.dirs().cleaner().uncleanable()).isEmpty();
        assertThat(fixture.dirs().directories()).allMatch(d -> d instanceof io.moldau.log.dir.LogDirState.Online);
        write("a", "2");
        assertThat(contents()).containsExactly("0:a=2");
    }

    @Test
    void anEmptiedSegmentExpiresWithTheNextOne() {
        // Each batch gets a segment, and two are too large to be merged.
        fixture.config(COMPACT.toBuilder()
                .delete(true)
                .retentionMs(30_000)
                .segmentBytes(100)
                .build());
        write("a", "1");
        write("a", "2");
        time.advanceMillis(20_000);
        assertThat(clean()).isTrue();
        assertThat(contents()).containsExactly("1:a=2");
        assertThat(log().deleteOldSegments(time.milliseconds())).isZero();

        time.advanceMillis(11_000);

        assertThat(log().deleteOldSegments(time.milliseconds())).isEqualTo(2);
    }

    @Test
    void theLongestDeleteRetentionKeepsTombstones() {
        fixture.config(COMPACT.toBuilder().deleteRetentionMs(Long.MAX_VALUE).build());
        long writtenMs = time.milliseconds();
        write("a", "1");
        write("a", null);
        for (int i = 0; i < 3; i++) {
            write("b", "2");
            assertThat(clean()).isTrue();
            time.advanceMillis(1_000);
        }
        assertThat(contents()).containsExactly("1:a=null", "4:b=2");
        assertThat(LogFixture.records(log()).getFirst().timestamp()).isEqualTo(writtenMs);
    }

    @Test
    void theLongestFileDeleteDelayKeepsReplacedSegments() {
        fixture.config(COMPACT.toBuilder().fileDeleteDelayMs(Long.MAX_VALUE).build());
        write("a", "1");
        write("a", "2");
        assertThat(clean()).isTrue();
        log().advanceLogStartOffset(2);
        log().deleteOldSegments(time.milliseconds());
        long doomed = log().doomedBytes();

        fixture.dirs().runMaintenance(time.milliseconds());

        assertThat(log().doomedBytes()).isPositive().isEqualTo(doomed);
        assertThat(log().hasDoomedFiles(Long.MAX_VALUE - 1))
                .as("when the disk fills up")
                .isTrue();
    }
}
