package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A flipped header that is not repaired yet when the log is truncated, shortened or opened.
@StagesFaults
class CorruptStartTest {

    private static final int LAST_OFFSET_BYTE = 7;

    private static DamagedLog restarted(int batches) {
        var corrupt = DamagedLog.withOffsets(
                Duration.ofMillis(1), LongStream.range(0, batches).toArray());
        corrupt.log().setHighWatermark(batches);
        corrupt.restart();
        return corrupt;
    }

    private static void appendInOwnEpoch(DamagedLog corrupt, int offset) {
        var batch = corrupt.fixture.batch(1);
        corrupt.log()
                .appendAsFollower(batch.putLong(RecordBatch.BASE_OFFSET_OFFSET, offset)
                        .putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, LogFixture.EPOCH + offset));
    }

    private static void kill(DamagedLog corrupt) {
        corrupt.storage.killProcess();
        corrupt.fixture.reopen().open();
    }

    /// After a truncation, the journal does not know the last batch.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastFlushedBatchSurvivesARaisedPredecessor(boolean truncated) throws IOException {
        var corrupt = DamagedLog.withOffsets(
                LongStream.range(0, truncated ? 9 : 8).filter(it -> it != 1).toArray());
        corrupt.log().setHighWatermark(8);
        corrupt.restart();
        if (truncated) {
            corrupt.log().truncateTo(8);
        }
        corrupt.log().advanceLogStartOffset(7);
        corrupt.flipInBatch(5, LAST_OFFSET_BYTE, 0);

        kill(corrupt);

        assertThat(corrupt.isServed(7, 1)).isTrue();
    }

    @Test
    void aLogOpensAfterItsCorruptLastBatchIsDeleted() throws IOException {
        var corrupt = restarted(3);
        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 4);
        corrupt.log().advanceLogStartOffset(3);

        corrupt.restart();
        corrupt.append(1);

        assertThat(corrupt.isServed(3, 1)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {LAST_OFFSET_BYTE, RecordBatch.LENGTH_OFFSET, RecordBatch.LAST_OFFSET_DELTA_OFFSET + 3})
    void aSegmentsOnlyBatchCostsNoLaterSegment(int position) throws IOException {
        var corrupt = restarted(1);
        corrupt.log().roll();
        corrupt.append(1);
        corrupt.restart();

        corrupt.flipInBatch(0, position, 1);

        assertThat(corrupt.refused()).containsExactly(0L);
    }

    @Test
    void twoSuspectsAtASegmentsEndCostNoOtherBatch() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 6, 7);
        corrupt.log().roll();
        corrupt.restart();

        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 1);

        assertThat(corrupt.refused()).containsExactly(6L, 7L);
    }

    @Test
    void aFlippedOffsetDoesNotOverruleTheEpochCheckpoint() throws IOException {
        var corrupt = restarted(3);
        for (int offset = 3; offset < 7; offset++) {
            appendInOwnEpoch(corrupt, offset);
        }
        corrupt.restart().truncateTo(6);
        var epochs = corrupt.log().leaderEpochs();
        corrupt.flipInBatch(3, 2, 0);

        kill(corrupt);

        assertThat(corrupt.log().leaderEpochs()).isEqualTo(epochs);
    }

    @Test
    void aTruncationKeepsTheBatchesBeforeALoweredOne() throws IOException {
        var corrupt = restarted(8);
        corrupt.flipInBatch(5, LAST_OFFSET_BYTE, 2);

        corrupt.log().truncateTo(6);

        assertThat(corrupt.log().logEndOffset()).isBetween(5L, 6L);
    }

    @Test
    void aLookUpByTimeDoesNotBeginAtARaisedOffset() throws IOException {
        var corrupt = restarted(8);
        corrupt.log().advanceLogStartOffset(3);
        corrupt.restart();
        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 4);
        corrupt.storage.delete(SegmentFiles.path(DamagedLog.PARTITION, 0, ".timeindex"));
        long timestamp = corrupt.time.milliseconds() - 2;

        assertThat(corrupt.log().offsetForTimestamp(timestamp, 8)).isEqualTo(corrupt.firstAtOrBehind(timestamp));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, RecordBatch.LENGTH_OFFSET})
    void aTruncationDoesNotEndInTheGapAfterACorruptBatch(int position) throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 5, 6);
        corrupt.restart();
        corrupt.flipInBatch(1, position, 0);

        corrupt.log().truncateTo(5);
        kill(corrupt);

        assertThat(corrupt.log().logEndOffset()).isOne();
    }

    @Test
    void aDeletedLastBatchDoesNotComeBackAtARaisedOffset() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 2, 3);
        corrupt.log().setHighWatermark(4);
        corrupt.restart();
        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 4);
        corrupt.log().advanceLogStartOffset(4);

        kill(corrupt);

        assertThat(corrupt.log().logEndOffset()).isEqualTo(4);
    }

    /// A rebuild would stop at the flipped length.
    @Test
    void aDeletedBatchDoesNotContradictTheEpochCheckpoint() throws IOException {
        var corrupt = restarted(3);
        for (int offset = 3; offset < 7; offset++) {
            appendInOwnEpoch(corrupt, offset);
        }
        corrupt.restart().advanceLogStartOffset(1);
        corrupt.log().truncateTo(6);
        corrupt.log().flush();
        var epochs = corrupt.log().leaderEpochs();
        corrupt.flipInBatch(2, RecordBatch.LENGTH_OFFSET, 0);

        kill(corrupt);

        assertThat(corrupt.log().leaderEpochs()).isEqualTo(epochs);
    }

    /// Retention goes by that timestamp.
    @Test
    void aRebuiltIndexHasTheGreatestTimestampAfterAFlippedOffset() throws IOException {
        var corrupt = restarted(8);
        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 4);
        corrupt.storage.delete(SegmentFiles.path(DamagedLog.PARTITION, 0, ".timeindex"));

        try (var view = Objects.requireNonNull(corrupt.log().pinSegments())) {
            assertThat(view.segments().getFirst().maxTimestamp()).isEqualTo(corrupt.time.milliseconds());
        }
    }

    @Test
    void recoveryKeepsTheBatchesAfterARaisedOneNearAGap() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 2, 4);
        corrupt.flipInBatch(1, LAST_OFFSET_BYTE, 4);

        kill(corrupt);

        assertThat(corrupt.refused()).containsExactly(1L);
    }
}
