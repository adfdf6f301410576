package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.epoch.LeaderEpochHistory.Entry;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Cases of [FlippedBitModel] at the end of a log, where few batches can confirm a header.
@StagesFaults
class FlippedTailTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final int BATCH_BYTES = 70;
    private static final int LAST_OFFSET_BYTE = Long.BYTES - 1;
    private static final int LAST_EPOCH_BYTE = RecordBatch.MAGIC_OFFSET - 1;

    private final MockTime time = new MockTime();
    private SimulatedStorage disk = new SimulatedStorage(time, new Random(1));
    private LogFixture fixture = newFixture();

    private LogFixture newFixture() {
        return new LogFixture(disk, DIRECTORY, time)
                .config(LogConfig.DEFAULTS.toBuilder()
                        .compact(true)
                        .minCleanableDirtyRatio(0)
                        .build());
    }

    private PartitionLog log() {
        return fixture.log();
    }

    private ByteBuffer batch(long key) {
        time.advanceMillis(1);
        var batch = new BatchBuilder()
                .append(time.milliseconds(), new byte[] {(byte) key}, new byte[] {'v'})
                .build();
        assertThat(batch.remaining()).isEqualTo(BATCH_BYTES);
        return batch;
    }

    private void fetch(int epoch, long... offsets) {
        for (long offset : offsets) {
            log().appendAsFollower(batch(offset)
                    .putLong(RecordBatch.BASE_OFFSET_OFFSET, offset)
                    .putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, epoch));
        }
    }

    /// @param batch its index in the first segment
    private void flip(int batch, int index, int bit) throws IOException {
        disk.flipBit(
                SegmentFiles.path(DIRECTORY.resolve("topic-0"), 0, SegmentFiles.LOG),
                8L * (batch * BATCH_BYTES + index) + bit);
    }

    private PartitionLog kill() {
        disk.killProcess();
        var log = fixture.reopen();
        log.open();
        return log;
    }

    private void moveRecoveryPoint() {
        log().flush();
        fixture.dirs().checkpoint();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKillTruncatesNoLastBatchWithOneFlippedBit(boolean rolled) throws IOException {
        for (int bit = 0; bit < 8 * BATCH_BYTES; bit++) {
            disk = new SimulatedStorage(time, new Random(1));
            fixture = newFixture();
            fetch(1, 0, 1);
            if (rolled) {
                log().roll();
                fetch(1, 2);
            }
            flip(1, bit / 8, bit % 8);

            assertThat(kill().logEndOffset()).as("bit %d", bit).isEqualTo(rolled ? 3 : 2);
        }
    }

    @Test
    void aFlushedLastBatchWithAFlippedBitSurvivesAPowerLoss() throws IOException {
        fetch(1, 0, 1);
        log().flushRecords();
        disk.cutPower(Unforced.LOST);
        flip(1, RecordBatch.HEADER_SIZE, 0);

        assertThat(fixture.reopen().logEndOffset()).isEqualTo(2);
    }

    /// The checksum of a large torn batch can point to one bit by chance. Here a real flip stands for that.
    @ParameterizedTest
    @ValueSource(ints = {65, 200})
    void aLastBatchThatEndsWithZerosCountsAsTornWhateverItsChecksumSays(int zeros) throws IOException {
        fetch(1, 0);
        fixture.append(new BatchBuilder()
                .append(time.milliseconds(), new byte[1], new byte[zeros - 1])
                .build());
        flip(1, RecordBatch.HEADER_SIZE, 0);

        assertThat(kill().logEndOffset()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1, 1"})
    void oneFinalZeroCountsAsTornOnlyIfItBeginsASector(int bytesInNextSector, long end) throws IOException {
        fetch(1, 0);
        byte[] value = new byte[371 + bytesInNextSector];
        Arrays.fill(value, (byte) 'v');
        fixture.append(new BatchBuilder()
                .append(time.milliseconds(), new byte[1], value)
                .build());
        assertThat(log().view().sizeInBytes()).isEqualTo(512 + bytesInNextSector);
        flip(1, RecordBatch.HEADER_SIZE, 0);

        assertThat(kill().logEndOffset()).isEqualTo(end);
    }

    @Test
    void aTornBatchThatHoldsTheLogStartIsTruncated() throws IOException {
        log().truncateFullyAndStartAt(28);
        ByteBuffer first = fixture.batch(4).putLong(RecordBatch.BASE_OFFSET_OFFSET, 27);
        int size = first.remaining();
        log().appendAsFollower(first);
        fetch(1, 31);
        Path file = SegmentFiles.path(DIRECTORY.resolve("topic-0"), 27, SegmentFiles.LOG);
        byte[] torn = disk.readAll(file);
        Arrays.fill(torn, RecordBatch.ATTRIBUTES_OFFSET, size, (byte) 0);
        log().flushRecords();
        disk.cutPower(Unforced.LOST);
        disk.overwrite(file, torn);

        assertThat(fixture.reopen().logEndOffset()).isEqualTo(28);
    }

    @Test
    void aTornOffsetIsNotGuessed() throws IOException {
        fetch(1, 0, 1, 8, 9);
        flip(2, LAST_OFFSET_BYTE, 3);

        assertThat(kill().logEndOffset()).isEqualTo(2);
    }

    @Test
    void aBatchWithATornOffsetIsNoEvidenceAgainstTheOneBefore() throws IOException {
        fetch(1, 2, 300, 301);
        flip(2, LAST_OFFSET_BYTE - 1, 0);

        assertThat(kill().logEndOffset()).isEqualTo(301);
    }

    @Test
    void rebuildingTheEpochsAndLoadingTheIndexesReadNoLargeBatch() throws IOException {
        int valueBytes = 500_000;
        for (int i = 0; i < 8; i++) {
            fixture.append(new BatchBuilder()
                    .append(time.milliseconds(), new byte[1], new byte[valueBytes])
                    .build());
        }
        fixture.dirs().close();
        disk.delete(DIRECTORY.resolve("topic-0/leader-epoch-checkpoint"));
        long before = disk.bytesRead();

        fixture.reopen().open();

        assertThat(log().leaderEpochs().latestEpoch()).isEqualTo(LogFixture.EPOCH);
        assertThat(disk.bytesRead() - before).isLessThan(valueBytes);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 2", "3, 7"})
    void aFlippedOffsetBesideAGapCostsNoLaterBatch(int batch, int bit) throws IOException {
        fetch(1, 0, 1, 8, 9, 12, 13);
        flip(batch, LAST_OFFSET_BYTE, bit);

        assertThat(kill().logEndOffset()).isEqualTo(14);
    }

    @Test
    void aFlippedOffsetOfTheLastFlushedBatchAfterAGapDoesNotRefuseTheLog() throws IOException {
        fetch(1, 4);
        moveRecoveryPoint();
        fetch(1, 5);
        flip(0, LAST_OFFSET_BYTE, 5);

        assertThat(kill().logEndOffset()).isEqualTo(6);
    }

    @Test
    void aDeletedBatchWithARaisedOffsetDoesNotMoveTheEnd() throws IOException {
        fixture.append(fixture.batch(3));
        log().setHighWatermark(3);
        log().advanceLogStartOffset(3);
        flip(0, LAST_OFFSET_BYTE, 1);

        assertThat(kill().logEndOffset()).isEqualTo(3);
    }

    @Test
    void aLastBatchWithAFlippedLengthIsStillKnownAfterTheNextStop() throws IOException {
        fetch(1, 0, 1);
        fixture.dirs().close();
        flip(1, RecordBatch.LENGTH_OFFSET + 3, 7);
        fixture.reopen().open();
        fixture.dirs().close();
        fixture.reopen();
        fetch(1, 2, 3, 4);

        assertThat(kill().logEndOffset()).isEqualTo(5);
    }

    @Test
    void aDeletedBatchIsNotServedInPlaceOfTheFirstLiveOne() throws IOException {
        fixture.config(LogConfig.DEFAULTS);
        fetch(1, 0, 1);
        log().setHighWatermark(2);
        log().advanceLogStartOffset(1);
        flip(0, RecordBatch.LAST_OFFSET_DELTA_OFFSET + 3, 2);

        fixture.dirs().scrubber().scrubNext(CleaningPace.UNBOUNDED, 0);

        assertThat(LogFixture.batches(log()))
                .extracting(RecordBatch::baseOffset)
                .containsExactly(1L);
    }

    /// No bit flips here: the batch after the gap only looks as if it had ended at the journal's offset.
    @Test
    void aKillAfterATruncationIntoACompactedSegmentKeepsItsLastBatch() {
        for (int key : new int[] {0, 1, 2, 2, 3}) {
            fixture.append(batch(key));
            if (log().logEndOffset() == 3) {
                moveRecoveryPoint();
            }
        }
        log().roll();
        log().setHighWatermark(5);
        fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 12, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
        log().truncateTo(4);

        assertThat(LogFixture.batches(kill()))
                .extracting(RecordBatch::baseOffset)
                .containsExactly(0L, 1L, 3L);
    }

    @Test
    void aTruncationDoesNotEndInAGapAfterACorruptSegment() throws IOException {
        fetch(1, 0, 1, 2);
        log().roll();
        fetch(1, 8, 9);
        flip(1, 2, 6);

        log().truncateTo(6);

        assertThat(log().logEndOffset()).isEqualTo(3);
        assertThat(kill().logEndOffset()).isEqualTo(3);
    }

    @Test
    void aFlippedLengthDoesNotHideLaterEpochsOrTimestamps() throws IOException {
        fetch(1, 0, 1);
        fetch(2, 2, 3);
        long newestMs = time.milliseconds();
        fetch(2, 4);
        moveRecoveryPoint();
        disk.delete(DIRECTORY.resolve("topic-0/leader-epoch-checkpoint"));
        flip(1, RecordBatch.LENGTH_OFFSET, 0);
        log().truncateTo(4);

        var log = kill();

        assertThat(log.leaderEpochs().entries()).containsExactly(new Entry(1, 0), new Entry(2, 2));
        try (var segments = Objects.requireNonNull(log.pinSegments())) {
            assertThat(segments.segments().getFirst().retentionTimestamp()).isEqualTo(newestMs);
        }
    }

    @Test
    void theCheckpointOverrulesTheEpochOfOneBatchAfterATruncation() throws IOException {
        fetch(1, 0, 1, 2, 3);
        moveRecoveryPoint();
        log().truncateTo(3);
        flip(2, LAST_EPOCH_BYTE, 6);

        assertThat(kill().leaderEpochs().entries()).containsExactly(new Entry(1, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6})
    void aLeaderCorrectsALastEpochThatIsAboveItsOwn(int leaderEpoch) throws IOException {
        fetch(3, 0, 1);
        flip(1, LAST_EPOCH_BYTE, 2);
        var log = kill();

        assertThat(LogFixture.batches(log)).hasSize(2);

        log.beginEpoch(leaderEpoch);

        assertThat(log.leaderEpochs().entries()).containsExactly(new Entry(3, 0), new Entry(leaderEpoch, 2));
        assertThatThrownBy(() -> LogFixture.bytes(log, 1, 2)).hasMessageContaining("leader epoch 7");
    }

    @Test
    void aSecondKillDoesNotUndoThatCorrection() throws IOException {
        fetch(1, 0, 1);
        flip(1, LAST_EPOCH_BYTE, 6);
        kill();
        moveRecoveryPoint();
        log().beginEpoch(2);
        log().appendAsLeader(batch(2), 2, AppendOrigin.CLIENT, time.milliseconds());
        log().appendAsLeader(batch(3), 3, AppendOrigin.CLIENT, time.milliseconds());

        assertThat(kill().leaderEpochs().entries()).containsExactly(new Entry(1, 0), new Entry(2, 2), new Entry(3, 3));
    }

    @Test
    void aLeaderCorrectsTheEpochOfADeletedLastBatch() throws IOException {
        fetch(1, 0);
        log().setHighWatermark(1);
        log().advanceLogStartOffset(1);
        flip(0, LAST_EPOCH_BYTE, 6);
        var log = kill();

        log.beginEpoch(2);

        assertThat(log.leaderEpochs().entries()).containsExactly(new Entry(2, 1));
    }

    @Test
    void aLeaderDoesNotChangeAnEpochThatTwoBatchesHave() {
        fetch(3, 0, 1);

        log().beginEpoch(2);

        assertThat(log().leaderEpochs().entries()).containsExactly(new Entry(3, 0));
    }

    @Test
    void anAbortedTransactionThatHoldsTheLogStartStaysHidden() throws IOException {
        fixture.config(LogConfig.DEFAULTS);
        fixture.append(fixture.producerBatch(7, 0, 0, 3, true));
        moveRecoveryPoint();
        flip(0, LAST_OFFSET_BYTE - 1, 3);
        log().setHighWatermark(3);
        log().advanceLogStartOffset(1);
        var abort = ControlRecord.endTransactionBatch(
                7, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(false, 0));
        log().appendAsLeader(abort, LogFixture.EPOCH, AppendOrigin.TRANSACTION_MARKER, time.milliseconds());

        assertThat(kill().abortedTransactions(1, 4)).containsExactly(new AbortedTransaction(7, 0));
    }

    @Test
    void aScrubFindsTheFlippedEpochOfTheBatchThatHoldsTheLogStart() throws IOException {
        fixture.append(fixture.batch(3));
        log().setHighWatermark(3);
        log().advanceLogStartOffset(1);
        flip(0, LAST_EPOCH_BYTE, 6);

        fixture.dirs().scrubber().scrubNext(CleaningPace.UNBOUNDED, 0);

        assertThat(log().damages()).singleElement().matches(it -> it.what().contains("leader epoch"));
    }
}
