package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.piece.CorruptBatchException;
import io.moldau.log.piece.SegmentPiece;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each low bit of each base offset, in every way that compaction can leave a short log.
@StagesFaults
class FlippedOffsetTest {

    private static final int LAST = 8;

    /// Without a replica, only the time index shows that a batch has moved within its gap and its entry has not.
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void noBatchIsLostOrServedAtAnotherOffset(boolean replicated, int msApart) {
        var all = new SoftAssertions();
        for (int layout = 0; layout < 1 << (LAST - 1); layout++) {
            int kept = 1 | (layout << 1) | (1 << LAST);
            long[] offsets = LongStream.rangeClosed(0, LAST)
                    .filter(offset -> (kept & (1 << offset)) != 0)
                    .toArray();
            for (int flip = 0; flip < offsets.length * 4; flip++) {
                int batch = flip / 4;
                int bit = flip % 4;
                all.assertThatCode(() -> flipAndRepair(offsets, batch, bit, replicated, msApart))
                        .as("bit %d of %d in %s", bit, offsets[batch], Arrays.toString(offsets))
                        .doesNotThrowAnyException();
            }
        }
        all.assertAll();
    }

    @Test
    void recoveryDoesNotMoveABatchBecauseItsSuccessorWasLowered() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 2, 3, 6, 7, 8);
        corrupt.fixture.dirs().abandon();
        corrupt.flipInBatch(5, Long.BYTES - 1, 1);

        corrupt.fixture.reopen().open();

        assertThat(corrupt.refused()).containsExactly(6L, 7L);
    }

    /// A start may rebuild the indexes from the wrong offset, which must not make it the recovery point.
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "0, true", "1, true"})
    void aKillTruncatesNothingAfterIt(int msApart, boolean withoutIndex) {
        var all = new SoftAssertions();
        for (int flushed : new int[] {4, 6, 7, 8}) {
            for (int flip = 0; flip < flushed * 4; flip++) {
                var corrupt = DamagedLog.withOffsets(
                        Duration.ofMillis(msApart), LongStream.range(0, flushed).toArray());
                int batch = flip / 4;
                int bit = flip % 4;
                all.assertThatCode(() -> flipAppendAndKill(corrupt, batch, bit, withoutIndex))
                        .as("bit %d of %d in %d", bit, batch, flushed)
                        .doesNotThrowAnyException();
            }
        }
        all.assertAll();
    }

    private static void flipAppendAndKill(DamagedLog corrupt, int batch, int bit, boolean withoutIndex)
            throws IOException {
        corrupt.restart();
        corrupt.flipInBatch(batch, Long.BYTES - 1, bit);
        if (withoutIndex) {
            corrupt.storage.delete(SegmentFiles.path(DamagedLog.PARTITION, 0, ".index"));
        }
        for (int i = 0; i < 5; i++) {
            corrupt.append(1);
        }
        corrupt.storage.killProcess();

        corrupt.fixture.reopen().open();

        assertThat(corrupt.log().logEndOffset()).isEqualTo(corrupt.written.size());
        // First, while the corruption is unknown.
        long wrong = batch ^ (1 << bit);
        assertThat(!corrupt.written.containsKey(wrong) || corrupt.isServed(wrong, 1))
                .isTrue();
        assertThat(corrupt.refused()).containsExactly((long) batch);
    }

    /// Into a gap, to the start of one, and beyond the segment.
    @ParameterizedTest
    @CsvSource({"1, 0", "1, 1", "2, 1", "2, 4"})
    void compactionAndUploadsDoNotMakeItPermanent(int batch, int bit) throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 3, 10);
        corrupt.log().setHighWatermark(11);
        corrupt.log().roll();
        corrupt.flipInBatch(batch, Long.BYTES - 1, bit);
        var cleaner = corrupt.fixture.dirs().cleaner();

        try (var view = Objects.requireNonNull(corrupt.log().pinSegments())) {
            assertThatThrownBy(() -> SegmentPiece.of(view, 0, 0, 1 << 10, () -> null, () -> {}))
                    .hasCauseInstanceOf(CorruptBatchException.class);
        }
        assertThat(cleaner.cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED))
                .isTrue();

        assertThat(cleaner.uncleanable()).containsExactly(corrupt.log().topicPartition());
    }

    private static void flipAndRepair(long[] offsets, int batch, int bit, boolean replicated, int msApart)
            throws IOException {
        var corrupt = DamagedLog.withOffsets(Duration.ofMillis(msApart), offsets);
        if (replicated) {
            // A start checks the end of a closed segment differently.
            corrupt.log().roll();
        }
        corrupt.restart();
        corrupt.flipInBatch(batch, Long.BYTES - 1, bit);
        assertThat(corrupt.refused()).contains(offsets[batch]);
        SoundRecords replica = (_, offset, upTo) -> {
            var next = corrupt.written.ceilingEntry(offset);
            return next == null || next.getKey() >= upTo
                    ? ByteBuffer.allocate(0)
                    : next.getValue().duplicate();
        };

        assertThat(corrupt.fixture
                        .dirs()
                        .scrubber()
                        .mendNext(replicated ? replica : SoundRecords.NONE, CleaningPace.UNBOUNDED))
                .isTrue();

        // This also compares every batch that is served.
        Set<Long> refused = corrupt.refused();
        boolean overlapsPrevious = batch > 0 && (offsets[batch] ^ (1 << bit)) <= offsets[batch - 1];
        boolean certain = replicated || !overlapsPrevious;
        assertThat(refused).hasSizeLessThanOrEqualTo(certain ? 0 : 2);
    }
}
