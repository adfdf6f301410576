package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogSlice;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@StagesFaults
class MendingTest {

    private static final long WEEK_MS = 604_800_000L;

    private final CleaningPace pace = CleaningPace.UNBOUNDED;

    /// Another replica, with all that was written.
    private static SoundRecords replica(DamagedLog damaged) {
        return (log, offset, upTo) -> {
            var batch = damaged.written.ceilingEntry(offset);
            var bytes = batch == null || batch.getKey() >= upTo ? ByteBuffer.allocate(0) : batch.getValue();
            return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        };
    }

    @Seeds(count = 150)
    void whatAScrubFindsIsMendedFromAnotherReplica(long seed) {
        var random = new Random(seed);
        var damaged = DamagedLog.contiguous(random);
        damaged.restart().open();
        int flips = random.nextInt(3) + 1;
        for (int i = 0; i < flips; i++) {
            damaged.flip();
        }
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();
        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isFalse();
        assertThat(damaged.log().damages()).isNotEmpty();
        while (scrubber.mendNext(replica(damaged), pace)) {}
        assertThat(damaged.log().damages()).isEmpty();
        assertThat(damaged.refused()).isEmpty();

        // Also for the next start, and whoever reads all of it again.
        damaged.restart();
        assertThat(damaged.refused()).isEmpty();
        damaged.time.advanceMillis(WEEK_MS);
        assertThat(damaged.fixture.dirs().scrubber().scrubNext(pace, WEEK_MS)).isTrue();
        assertThat(damaged.log().damages()).isEmpty();
        assertThat(LogFixture.batches(damaged.log())).hasSize(damaged.written.size());
    }

    @Seeds(count = 60)
    void aBadSectorIsRepairedAndHidesNoOtherCorruption(long seed) throws IOException {
        var damaged = DamagedLog.contiguous(new Random(seed));
        damaged.log().roll();
        damaged.addBadSector();
        damaged.flip();
        var scrubber = damaged.fixture.dirs().scrubber();

        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();

        assertThat(damaged.log().damages()).anyMatch(it -> it.what().contains("Input/output error"));
        while (scrubber.mendNext(replica(damaged), pace)) {}
        assertThat(damaged.log().damages()).isEmpty();
        damaged.restart();
        assertThat(damaged.refused()).isEmpty();
        assertThat(LogFixture.batches(damaged.log())).hasSize(damaged.written.size());
    }

    @Test
    void aSegmentWithManyBadSectorsIsRepairedWhole() throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        var batches = appendBatches(fixture, 200);
        var segment = DamagedLog.PARTITION.resolve("00000000000000000000.log");
        long batchBytes = storage.size(segment) / batches.size();
        for (int batch = 1; batch < batches.size(); batch += 2) {
            storage.failReadsAt(segment, batch * batchBytes + batchBytes / 2);
        }
        var scrubber = fixture.dirs().scrubber();

        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();

        assertThat(fixture.log().damages().getLast().toOffset()).isEqualTo(200_000);
        assertThat(fixture.log().damages())
                .as("the scrub gives up on the segment")
                .hasSizeLessThan(100);
        assertIsRepaired(fixture, batches);
    }

    @ParameterizedTest
    @CsvSource({"index, 0, true", "log, 0, false", "log, 8, false"})
    void aBadSectorThatMakesTheIndexesUnusableIsRepaired(String file, int ninths, boolean loaded) throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        var batches = appendBatches(fixture, 9);
        fixture.log().roll();
        fixture.dirs().close();
        fixture.reopen().open();
        if (loaded) {
            assertThat(LogFixture.batches(fixture.log())).hasSize(9);
        }
        var path = DamagedLog.PARTITION.resolve("00000000000000000000." + file);
        storage.failReadsAt(path, storage.size(path) / 9 * ninths);

        assertThat(fixture.dirs().scrubber().scrubNext(pace, WEEK_MS)).isTrue();

        assertThat(fixture.log().damages()).isNotEmpty();
        assertIsRepaired(fixture, batches);
    }

    @Test
    void recordsThatTheRepairOfAnIndexFetchesAreCompactedAgain() throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        var batches = appendBatches(fixture, 9);
        fixture.log().roll();
        fixture.dirs().close();
        var log = fixture.reopen();
        try (var view = Objects.requireNonNull(log.pinSegments())) {
            log.cleaned(view, 9_000);
        }
        var segment = DamagedLog.PARTITION.resolve("00000000000000000000.log");
        storage.failReadsAt(segment, storage.size(segment) / 9 * 8);
        assertThat(fixture.dirs().scrubber().scrubNext(pace, WEEK_MS)).isTrue();
        assertThat(log.damages()).singleElement().matches(it -> !it.ofRecords());
        assertThat(log.cleanedUpTo()).isEqualTo(9_000);

        assertIsRepaired(fixture, batches);

        assertThat(log.cleanedUpTo()).isZero();
    }

    @Test
    void aSegmentThatNoReplicaHasDoesNotBlockOtherRepairsOrStayWithoutACopy() throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        fixture.append(fixture.batch(1));
        fixture.log().roll();
        fixture.append(fixture.batch(1));
        fixture.log().roll();
        var second = LogFixture.bytes(fixture.log(), 1, 2);
        for (String name : List.of("00000000000000000000.log", "00000000000000000001.log")) {
            storage.flipTwoBits(DamagedLog.PARTITION.resolve(name), RecordBatch.HEADER_SIZE);
        }
        var scrubber = fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(scrubber.mendNext((_, offset, _) -> offset == 0 ? null : second.duplicate(), pace))
                    .isTrue();
            time.advanceMillis(600_000);
        }
        assertThat(fixture.log().damages()).singleElement().matches(it -> it.fromOffset() == 0 && it.hopeless());

        SoundRecords offline = (_, _, _) -> {
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR, "a replica is offline");
        };
        assertThat(scrubber.mendNext(offline, pace)).isTrue();
        assertThat(fixture.log().damages()).singleElement().matches(it -> !it.hopeless());
    }

    private static Map<Long, ByteBuffer> appendBatches(LogFixture fixture, int count) throws IOException {
        var batches = new TreeMap<Long, ByteBuffer>();
        for (long offset = 0; offset < count * 1_000L; offset += 1_000) {
            fixture.append(fixture.batch(1_000));
            batches.put(offset, LogFixture.bytes(fixture.log(), offset, offset + 1_000));
        }
        return batches;
    }

    private void assertIsRepaired(LogFixture fixture, Map<Long, ByteBuffer> batches) {
        SoundRecords replica =
                (_, offset, _) -> Objects.requireNonNull(batches.get(offset)).duplicate();
        while (fixture.dirs().scrubber().mendNext(replica, pace)) {}
        assertThat(fixture.log().damages()).isEmpty();
        batches.forEach((offset, batch) -> assertThat(LogFixture.bytes(fixture.log(), offset, offset + 1_000))
                .isEqualTo(batch));
    }

    @Test
    void aKnownBadSectorLeavesTheOtherRecordsReadable() throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        for (int i = 0; i < 9; i++) {
            fixture.append(fixture.batch(1_000));
        }
        var segment = DamagedLog.PARTITION.resolve("00000000000000000000.log");
        storage.failReadsAt(segment, storage.size(segment) / 2);

        assertThat(fixture.dirs().scrubber().scrubNext(pace, WEEK_MS)).isTrue();

        assertThat(RecordBatches.toList(LogFixture.bytes(fixture.log(), 0, 4_000)))
                .hasSize(4);
        assertThat(RecordBatches.toList(LogFixture.bytes(fixture.log(), 5_000, 9_000)))
                .hasSize(4);
        assertThatThrownBy(() -> LogFixture.bytes(fixture.log(), 4_000, 5_000))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("Input/output error");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void aReplicaIsCopiedAgainIfItsReplaySkippedATransaction(boolean transactional, boolean restarts)
            throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        fixture.append(fixture.producerBatch(9, 0, 0, 1, transactional));
        var skipped = LogFixture.bytes(fixture.log(), 0, 1);
        killAndCorruptTheFirstHeader(fixture, storage);
        var log = fixture.reopen();
        log.open();
        if (restarts) {
            fixture.dirs().close();
            log = fixture.reopen();
            log.open();
        }
        var scrubber = fixture.dirs().scrubber();
        assertThat(log.isOutdated()).isFalse();

        while (scrubber.mendNext((_, _, _) -> skipped.duplicate(), pace)) {}

        assertThat(log.damages()).isEmpty();
        log.setOutdated(false);
        assertThat(log.isOutdated()).isEqualTo(transactional);
        long unstable = transactional ? 0 : Long.MAX_VALUE;
        assertThat(log.view().firstUnstableOffset()).isEqualTo(unstable);
        if (transactional) {
            abort(fixture, log, time);
        }

        if (restarts) {
            fixture.dirs().close();
        } else {
            storage.killProcess();
        }
        log = fixture.reopen();
        log.open();
        assertThat(fixture.dirs().scrubber().mendNext((_, _, _) -> skipped.duplicate(), pace))
                .isFalse();
        assertThat(log.isOutdated())
                .as("after a restart, which rebuilds the state")
                .isFalse();
        assertThat(log.view().firstUnstableOffset()).isEqualTo(Long.MAX_VALUE);
        assertThat(log.abortedTransactions(0, Long.MAX_VALUE)).hasSize(transactional ? 1 : 0);
    }

    @Test
    void theAbortOfASkippedTransactionIsIndexedAfterAKillAndARestoredFile() throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        killAndCorruptTheFirstHeader(fixture, storage);
        var log = fixture.reopen();
        log.open();
        abort(fixture, log, time);

        storage.killProcess();
        flipTheFirstHeader(storage);
        log = fixture.reopen();
        log.open();

        assertThat(log.abortedTransactions(0, Long.MAX_VALUE)).hasSize(1);
    }

    /// The batch lies below the recovery point, and no snapshot covers it.
    private static void killAndCorruptTheFirstHeader(LogFixture fixture, SimulatedStorage storage) throws IOException {
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.append(fixture.batch(1));
        storage.killProcess();
        flipTheFirstHeader(storage);
    }

    private static void flipTheFirstHeader(SimulatedStorage storage) throws IOException {
        for (int i = RecordBatch.MAGIC_OFFSET; i < RecordBatch.HEADER_SIZE; i++) {
            storage.flipBit(DamagedLog.PARTITION.resolve("00000000000000000000.log"), 8L * i + 6);
        }
    }

    private static void abort(LogFixture fixture, PartitionLog log, MockTime time) throws IOException {
        var marker = ControlRecord.endTransactionBatch(
                9, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(false, 1));
        log.appendAsLeader(marker, LogFixture.EPOCH, AppendOrigin.COORDINATOR, time.milliseconds());
        log.setHighWatermark(log.logEndOffset());
        log.flush();
        fixture.dirs().checkpoint();
    }

    @Seeds(count = 30)
    void whatAScrubFindsIsNotServedAlthoughItWasWrittenLately(long seed) {
        var damaged = DamagedLog.contiguous(new Random(seed));
        damaged.log().roll();
        damaged.time.advanceMillis(WEEK_MS);
        String where = damaged.flip();

        assertThat(damaged.fixture.dirs().scrubber().scrubNext(pace, WEEK_MS)).isTrue();

        assertThat(damaged.refused()).as(where).hasSizeBetween(1, 4);
    }

    @Seeds(count = 30)
    void aSegmentsLastBatchThatTheSourceCompactedAwayLeavesAHeader(long seed) throws IOException {
        var random = new Random(seed);
        var damaged = DamagedLog.contiguous(random);
        damaged.log().roll();
        damaged.append(1);
        if (random.nextBoolean()) {
            // The repair leaves no record in this segment.
            damaged.log().roll();
            damaged.append(1);
        }
        long lost = damaged.written.lowerKey(damaged.written.lastKey());
        try (var log = Objects.requireNonNull(damaged.log().pinSegments())) {
            var segment = log.segments().get(log.segments().size() - 2);
            damaged.storage.flipBit(segment.path(), segment.sizeInBytes() * 8L - 1);
        }
        damaged.written.remove(lost);
        damaged.time.advanceMillis(WEEK_MS);
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();
        assertThat(damaged.log().damages()).hasSize(1);

        assertThat(scrubber.mendNext(replica(damaged), pace)).isTrue();

        assertThat(damaged.log().damages()).isEmpty();
        long last = damaged.written.lastKey() - 1;
        var header = RecordBatch.at(LogFixture.bytes(damaged.log(), last, last + 1));
        assertThat(header.baseOffset()).isEqualTo(last);
        assertThat(header.recordCount()).isZero();
        damaged.written.put(last, header.slice());
        assertThat(damaged.refused()).isEmpty();
        switch (random.nextInt(3)) {
            case 0 -> damaged.fixture.dirs().close();
            case 1 -> damaged.storage.killProcess();
            default -> {
                damaged.log().flush();
                damaged.storage.cutPower(SimulatedStorage.Unforced.LOST);
            }
        }
        assertThat(LogFixture.batches(damaged.fixture.reopen())).hasSize(damaged.written.size());
        assertThat(damaged.refused()).isEmpty();
    }

    @Test
    void onlyRepeatedReadsThatReturnRecordsAreVerified() throws IOException {
        var damaged = DamagedLog.contiguous(new Random(1));
        damaged.storage.flipBit(
                SegmentFiles.path(DamagedLog.PARTITION, 0, SegmentFiles.LOG), RecordBatch.HEADER_SIZE * 8L);
        for (int i = 0; i < 5; i++) {
            readFirstBatch(damaged, false);
        }
        readFirstBatch(damaged, true);
        readFirstBatch(damaged, true);
        assertThat(damaged.log().damages()).isEmpty();

        assertThatThrownBy(() -> readFirstBatch(damaged, true)).hasMessageContaining("wrong checksum");
    }

    private static void readFirstBatch(DamagedLog damaged, boolean atLeastOneBatch) {
        damaged.time.advanceMillis(1_000);
        if (damaged.log().read(0, 0, Long.MAX_VALUE, atLeastOneBatch) instanceof ReadOutcome.Slice(LogSlice slice)) {
            slice.release();
        }
    }

    @Test
    void aRestoredFirstBatchOfAnEpochMovesTheEpochsStart() throws IOException {
        var damaged = new DamagedLog(new Random(1), LogConfig.DEFAULTS.toBuilder());
        for (long offset = 0; offset < 3; offset++) {
            var batch = new BatchBuilder()
                    .baseOffset(offset)
                    .partitionLeaderEpoch(offset == 0 ? 0 : 1)
                    .append(damaged.time.milliseconds(), new byte[1], new byte[1])
                    .build();
            damaged.written.put(offset, batch);
            // The leader had compacted offset 1 away when this replica copied its log.
            if (offset != 1) {
                assertThat(damaged.log().appendAsFollower(batch.duplicate(), 1)).isPositive();
            }
        }
        damaged.log().setHighWatermark(3);
        damaged.log().roll();
        damaged.storage.flipBit(
                SegmentFiles.path(DamagedLog.PARTITION, 0, SegmentFiles.LOG),
                damaged.log().view().sizeInBytes() * 8L - 1);
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, 0)).isTrue();

        assertThat(scrubber.mendNext(replica(damaged), pace)).isTrue();

        assertThat(scrubber.scrubNext(pace, 0)).isTrue();
        assertThat(damaged.log().damages()).isEmpty();
        damaged.storage.killProcess();
        assertThat(damaged.fixture.reopen().leaderEpochs().startOffsetOf(1)).isEqualTo(1);
    }

    /// Batches of one record each with these leader epochs, in a closed segment.
    private static DamagedLog withEpochs(int... epochs) {
        var damaged = new DamagedLog(new Random(1), LogConfig.DEFAULTS.toBuilder());
        for (int offset = 0; offset < epochs.length; offset++) {
            var batch = new BatchBuilder()
                    .baseOffset(offset)
                    .partitionLeaderEpoch(epochs[offset])
                    .append(damaged.time.milliseconds(), new byte[1], new byte[1])
                    .build();
            damaged.written.put((long) offset, batch);
            assertThat(damaged.log().appendAsFollower(batch.duplicate(), 1)).isPositive();
        }
        damaged.log().roll();
        return damaged;
    }

    private static void flipInSecondBatch(DamagedLog damaged, int position, int bit) throws IOException {
        int batchBytes = damaged.written.firstEntry().getValue().remaining();
        damaged.storage.flipBit(
                SegmentFiles.path(DamagedLog.PARTITION, 0, SegmentFiles.LOG), (batchBytes + position) * 8L + bit);
    }

    @Test
    void aFirstBatchThatARebuiltHistoryPutsInTheEarlierEpochIsRepaired() throws IOException {
        var damaged = withEpochs(0, 1, 1, 1);
        damaged.fixture.dirs().close();
        flipInSecondBatch(damaged, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET + 3, 0);
        flipInSecondBatch(damaged, RecordBatch.HEADER_SIZE, 0);
        damaged.storage.delete(DamagedLog.PARTITION.resolve("leader-epoch-checkpoint"));
        var log = damaged.fixture.reopen();
        assertThat(log.leaderEpochs().startOffsetOf(1)).isEqualTo(2);
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, 0)).isTrue();

        assertThat(scrubber.mendNext(replica(damaged), pace)).isTrue();

        assertThat(log.damages()).isEmpty();
        assertThat(log.leaderEpochs().startOffsetOf(1)).isEqualTo(1);
    }

    @Test
    void aLogWithGapsIsNotRepairedWithABatchOfAnEarlierEpoch() throws IOException {
        var damaged = withEpochs(1, 1, 1);
        var afterGap = new BatchBuilder()
                .baseOffset(5)
                .partitionLeaderEpoch(1)
                .append(damaged.time.milliseconds(), new byte[1], new byte[1])
                .build();
        damaged.log().appendAsFollower(afterGap, 1);
        damaged.log().setHighWatermark(6);
        flipInSecondBatch(damaged, RecordBatch.HEADER_SIZE, 0);
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, 0)).isTrue();

        assertThat(scrubber.mendNext(replica(withEpochs(0, 0, 0)), pace)).isTrue();

        assertThat(damaged.log().damages()).singleElement().matches(it -> it.holds(1) && !it.hopeless());
    }

    @ParameterizedTest
    @CsvSource({"0, 7", "0, 0", "3, 0", "3, 1"})
    void aFlippedEpochIsRepairedWithoutAnotherReplica(int position, int bit) throws IOException {
        var damaged = withEpochs(1, 1, 1);
        flipInSecondBatch(damaged, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET + position, bit);

        assertThat(afterRepairWithoutAReplica(damaged)).isEmpty();

        assertThat(LogFixture.bytes(damaged.restart(), 1, 2)).isEqualTo(damaged.written.get(1L));
    }

    @Test
    void aFlippedEpochAtTheLogStartIsRepaired() throws IOException {
        var damaged = withEpochs(1, 1, 1);
        damaged.log().setHighWatermark(3);
        damaged.log().advanceLogStartOffset(1);
        flipInSecondBatch(damaged, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET + 3, 0);

        assertThat(afterRepairWithoutAReplica(damaged)).isEmpty();
    }

    @Test
    void anEpochIsNotCorrectedInABatchWithAWrongChecksum() throws IOException {
        var damaged = withEpochs(1, 1, 1);
        flipInSecondBatch(damaged, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, 0);
        flipInSecondBatch(damaged, RecordBatch.HEADER_SIZE, 0);

        assertThat(afterRepairWithoutAReplica(damaged)).singleElement().matches(Damage::hopeless);
    }

    @Test
    void anEpochThatItsNeighborsAllowIsNotCorrected() throws IOException {
        var damaged = withEpochs(0, 0, 1);
        flipInSecondBatch(damaged, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET + 3, 0);

        assertThat(afterRepairWithoutAReplica(damaged)).singleElement().matches(Damage::hopeless);
    }

    private List<Damage> afterRepairWithoutAReplica(DamagedLog damaged) {
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, 0)).isTrue();
        assertThat(scrubber.mendNext(SoundRecords.NONE, pace)).isTrue();
        return damaged.log().damages();
    }

    @Test
    void epochZeroWithItsSignFlippedIsFound() throws IOException {
        var damaged = withEpochs(0, 0, 0);
        flipInSecondBatch(damaged, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, 7);

        assertThat(damaged.fixture.dirs().scrubber().scrubNext(pace, 0)).isTrue();

        assertThat(damaged.log().damages()).singleElement().matches(it -> it.holds(1));
    }

    @Seeds(count = 30)
    void corruptRecordsBelowTheLogStartDoNotPreventARepair(long seed) throws IOException {
        var damaged = DamagedLog.contiguous(new Random(seed));
        long start;
        try (var log = Objects.requireNonNull(damaged.log().pinSegments())) {
            var segment = log.segments().getFirst();
            damaged.storage.flipBit(segment.path(), RecordBatch.HEADER_SIZE * 8L);
            damaged.storage.flipBit(segment.path(), segment.sizeInBytes() * 8L - 1);
            start = damaged.written.higherKey(0L);
        }
        damaged.log().advanceLogStartOffset(start);
        damaged.written.headMap(start).clear();
        damaged.time.advanceMillis(WEEK_MS);
        var scrubber = damaged.fixture.dirs().scrubber();
        scrubber.scrubNext(pace, WEEK_MS);

        scrubber.mendNext(
                (log, offset, upTo) -> offset < start ? null : replica(damaged).fetch(log, offset, upTo), pace);

        assertThat(damaged.log().damages()).isEmpty();
        damaged.restart();
        assertThat(damaged.refused()).isEmpty();
    }

    @Seeds(count = 60)
    void indexesAreMadeAgain(long seed) {
        var random = new Random(seed);
        var damaged = random.nextInt(3) == 0 ? DamagedLog.compacted(random) : DamagedLog.contiguous(random);
        damaged.restart().open();
        boolean loaded = random.nextBoolean();
        if (loaded) {
            assertThat(damaged.refused()).isEmpty();
        }
        var what = damaged.damageIndex();
        var scrubber = damaged.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();
        boolean written = what.startsWith(SegmentFiles.name(damaged.log().view().activeSegmentBaseOffset(), ""));
        boolean flipped = what.contains("index:");
        if (loaded && !flipped && !written) {
            // Who loads an index looks at it. One with a flipped bit may still be true: an entry may speak of a later
            // batch as well, and of one still to come.
            assertThat(damaged.log().damages()).as(what).hasSize(1);
        }
        while (scrubber.mendNext(replica(damaged), pace)) {}
        assertThat(damaged.log().damages()).as(what).isEmpty();
        damaged.time.advanceMillis(WEEK_MS);
        assertThat(scrubber.scrubNext(pace, WEEK_MS)).isTrue();
        assertThat(damaged.log().damages()).as(what).isEmpty();
        damaged.restart().open();
        assertThat(damaged.refused()).as(what).isEmpty();
        long end = damaged.log().logEndOffset();
        for (long ago = 0; ago < 90_000; ago += 9_000) {
            long timestamp = damaged.time.milliseconds() - WEEK_MS - ago;
            assertThat(damaged.log().offsetForTimestamp(timestamp, end))
                    .as(what)
                    .isEqualTo(damaged.firstAtOrBehind(timestamp));
        }
    }

    @Seeds(count = 60)
    void aCrashWhileASegmentIsReplacedLeavesOneOfTheTwo(long seed) {
        var random = new Random(seed);
        var damaged = DamagedLog.contiguous(random);
        damaged.restart().open();
        damaged.flip();
        damaged.fixture.dirs().scrubber().scrubNext(pace, WEEK_MS);
        if (damaged.log().damages().getFirst().segment() == damaged.log().view().activeSegmentBaseOffset()) {
            // A torn end is another story: the next start cuts it.
            return;
        }
        var file = SegmentFiles.path(
                damaged.log().directory(), damaged.log().damages().getFirst().segment(), SegmentFiles.LOG);
        damaged.log().flush();
        damaged.storage.crashAt(random.nextInt(25) + 1);
        damaged.fixture.dirs().scrubber().mendNext(replica(damaged), pace);
        if (random.nextBoolean()) {
            damaged.storage.killProcess();
        } else {
            damaged.storage.cutPower(SimulatedStorage.Unforced.RANDOM);
        }
        damaged.fixture.reopen();
        try {
            damaged.log().open();
        } catch (ApiException refusal) {
            // The old one is there, and what was flipped leads to another end than the next one's beginning.
            assertThat(refusal.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            assertThat(refusal.getMessage()).contains(file.toString());
            return;
        }
        damaged.log().setHighWatermark(damaged.log().logEndOffset());
        assertThat(damaged.refused()).hasSizeLessThan(5);
        while (damaged.fixture.dirs().scrubber().mendNext(replica(damaged), pace)) {}
        assertThat(damaged.refused()).isEmpty();
    }

    @Seeds(count = 40)
    void withoutAnotherReplicaOneFlippedBitIsRestored(long seed) {
        var damaged = DamagedLog.contiguous(new Random(seed));
        damaged.restart().open();
        damaged.flip();
        var scrubber = damaged.fixture.dirs().scrubber();
        scrubber.scrubNext(pace, WEEK_MS);

        assertThat(scrubber.mendNext(SoundRecords.NONE, pace)).isTrue();

        assertThat(damaged.refused()).isEmpty();
    }

    @Seeds(count = 40)
    void withoutAnotherReplicaTheRestIsServed(long seed) throws IOException {
        var damaged = DamagedLog.contiguous(new Random(seed));
        damaged.restart().open();
        String[] place = damaged.flip().split(":|\\.(?=.$)", -1);
        // A second bit of that byte.
        damaged.storage.flipBit(
                DamagedLog.PARTITION.resolve(place[0]), 8 * Long.parseLong(place[1]) + (Long.parseLong(place[2]) ^ 1));
        var scrubber = damaged.fixture.dirs().scrubber();
        scrubber.scrubNext(pace, WEEK_MS);
        boolean beforeChecksum =
                Long.parseLong(place[1]) - damaged.log().damages().getFirst().fromPosition() < RecordBatch.CRC_OFFSET;
        assertThat(scrubber.mendNext(SoundRecords.NONE, pace)).isTrue();
        if (beforeChecksum && damaged.log().damages().isEmpty()) {
            assertThat(damaged.refused()).isEmpty();
            return;
        }
        assertThat(damaged.log().damages()).allMatch(Damage::hopeless);
        assertThat(damaged.refused()).hasSizeBetween(1, 4);
        // Not at once again, but later.
        assertThat(scrubber.mendNext(replica(damaged), pace)).isFalse();
        damaged.time.advanceMillis(60_000);
        assertThat(scrubber.mendNext(replica(damaged), pace)).isTrue();
        assertThat(damaged.refused()).isEmpty();
    }
}
