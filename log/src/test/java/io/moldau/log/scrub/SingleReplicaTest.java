package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a log without another copy can restore, and what it can prove to be lost.
@StagesFaults
class SingleReplicaTest {

    private static final int LAST_OFFSET_BYTE = 7;

    /// The ranges that stay corrupt.
    private static List<Damage> repair(DamagedLog corrupt) {
        var scrubber = corrupt.fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(CleaningPace.UNBOUNDED, 0)).isTrue();
        assertThat(scrubber.mendNext(SoundRecords.NONE, CleaningPace.UNBOUNDED)).isTrue();
        return corrupt.log().damages();
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, false",
        "5, false, false",
        "8, false, false",
        "10, false, false",
        "0, true, false",
        "5, true, false",
        "10, true, false",
        "10, true, true"
    })
    void everyBitBeforeTheChecksumIsRestored(int batch, boolean beforeTheStart, boolean rolled) throws IOException {
        for (int bit = 0; bit < 8 * RecordBatch.CRC_OFFSET; bit++) {
            var corrupt = DamagedLog.withOffsets(LongStream.rangeClosed(0, 10).toArray());
            if (rolled) {
                corrupt.log().roll();
            }
            if (beforeTheStart) {
                corrupt.restart();
            }
            corrupt.flipInBatch(batch, bit / 8, bit % 8);

            assertThat(repair(corrupt)).as("bit %d", bit).isEmpty();

            corrupt.restart();
            assertThat(corrupt.refused()).as("bit %d", bit).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void noBitInTheLastHeaderOfASegmentCostsTheOtherBatches(boolean rolled, boolean killed) throws IOException {
        for (int bit = 0; bit < 8 * RecordBatch.HEADER_SIZE; bit++) {
            var corrupt = DamagedLog.withOffsets(0, 1, 2);
            if (rolled) {
                corrupt.log().roll();
            }
            corrupt.restart();
            if (killed) {
                corrupt.append(1);
                corrupt.fixture.dirs().abandon();
                corrupt.fixture.reopen();
            }
            corrupt.flipInBatch(2, bit / 8, bit % 8);

            corrupt.log().open();

            assertThat(corrupt.log().logEndOffset()).as("bit %d", bit).isEqualTo(killed ? 4 : 3);
            corrupt.append(1);
            assertThat(corrupt.refused()).as("bit %d", bit).containsExactly(2L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void everyChecksummedBitIsRestored(int batch) throws IOException {
        for (int bit = 8 * RecordBatch.CRC_OFFSET; bit < 8 * 128; bit++) {
            var corrupt = DamagedLog.withOffsets(0, 1, 2);
            corrupt.flipInBatch(batch, bit / 8, bit % 8);

            assertThat(repair(corrupt)).as("bit %d", bit).isEmpty();

            assertThat(corrupt.refused()).as("bit %d", bit).isEmpty();
        }
    }

    /// In these, the checksum would locate a bit too often although more is wrong.
    @ParameterizedTest
    @CsvSource({"70000, 1", "600, 0"})
    void noBitIsRestoredInALargeBatchOrOneWithASectorOfZeros(int valueBytes, byte filling) throws IOException {
        var corrupt = DamagedLog.withOffsets(0);
        corrupt.fixture.config(LogConfig.DEFAULTS).log().updateConfig(LogConfig.DEFAULTS);
        byte[] value = new byte[valueBytes];
        Arrays.fill(value, filling);
        corrupt.fixture.append(new BatchBuilder()
                .append(corrupt.time.milliseconds(), new byte[1], value)
                .build());
        corrupt.flipInBatch(1, RecordBatch.HEADER_SIZE + 1, 0);

        assertThat(repair(corrupt)).singleElement().matches(Damage::hopeless);
    }

    @Test
    void theBatchThatHoldsTheLogStartIsRestored() throws IOException {
        var corrupt = DamagedLog.withOffsets(0);
        corrupt.append(5);
        corrupt.append(1);
        corrupt.log().advanceLogStartOffset(3);
        corrupt.flipInBatch(1, RecordBatch.MAGIC_OFFSET, 0);

        assertThat(repair(corrupt)).isEmpty();

        assertThat(LogFixture.bytes(corrupt.log(), 3, 6)).isEqualTo(corrupt.written.get(1L));
    }

    @Test
    void compactionResumesAfterACorruptBatchIsDeleted() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 2, 3);
        corrupt.log().setHighWatermark(4);
        corrupt.log().roll();
        corrupt.flipInBatch(1, RecordBatch.HEADER_SIZE, 0);
        corrupt.log().advanceLogStartOffset(2);

        assertThat(repair(corrupt)).isEmpty();

        corrupt.fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
        assertThat(corrupt.log().cleanedUpTo()).isEqualTo(4);
        assertThat(LogFixture.bytes(corrupt.restart(), 3, 4)).isEqualTo(corrupt.written.get(3L));
    }

    @Test
    void zerosThatEndInABaseOffsetDoNotHideTheLoss() throws IOException {
        var corrupt = DamagedLog.withOffsets(LongStream.range(0, 20).toArray());
        Path file = SegmentFiles.path(DamagedLog.PARTITION, 0, SegmentFiles.LOG);
        byte[] bytes = corrupt.storage.readAll(file);
        // That batch has an index entry.
        Arrays.fill(bytes, 0, 5 * bytes.length / 20 + Long.BYTES, (byte) 0);
        corrupt.storage.overwrite(file, bytes);

        assertThat(repair(corrupt)).singleElement().matches(it -> it.fromOffset() == 0 && it.toOffset() == 6);
    }

    @Test
    void whatAScrubSawBeforeATruncationDoesNotCount() {
        var log = DamagedLog.withOffsets(0, 1, 2).log();
        try (var seen = Objects.requireNonNull(log.pinSegments())) {
            log.truncateTo(2);

            log.damaged(seen, seen.segments().getFirst(), List.of(Damage.ofIndex(0, "truncated")));
        }

        assertThat(log.damages()).isEmpty();
    }

    @Test
    void aRaisedLengthThatEndsWithTheFileIsRestored() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 2, 3);
        corrupt.restart();
        corrupt.flipInBatch(1, RecordBatch.LENGTH_OFFSET + 2, 0);

        assertThat(repair(corrupt)).isEmpty();

        assertThat(corrupt.refused()).isEmpty();
    }

    @Test
    void aSegmentsLastBatchThatMovedToTheStartOfItsGapIsRestored() throws IOException {
        var corrupt = DamagedLog.withOffsets(Duration.ofMillis(1), 0, 1, 3);
        corrupt.log().roll();
        corrupt.restart();
        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 0);

        assertThat(repair(corrupt)).isEmpty();

        assertThat(corrupt.refused()).isEmpty();
    }

    @Test
    void aDeletedBatchIsRestoredIfTheLogStartsInTheGapAfterIt() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 5);
        corrupt.log().setHighWatermark(6);
        corrupt.log().advanceLogStartOffset(3);
        corrupt.flipInBatch(1, RecordBatch.MAGIC_OFFSET, 0);

        assertThat(repair(corrupt)).isEmpty();

        assertThat(corrupt.isServed(3, 1)).isTrue();
    }

    @Test
    void aFlippedIndexEntryThatFitsIntoTheGapCostsNoBatch() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 4, 9);
        corrupt.restart();
        // The second entry's offset becomes 5.
        corrupt.storage.flipBit(SegmentFiles.path(DamagedLog.PARTITION, 0, ".index"), (8 + 3) * 8);

        assertThat(repair(corrupt)).isEmpty();

        assertThat(corrupt.refused()).isEmpty();
    }

    @Test
    void aBatchThatOnlyItsIndexEntryContradictsKeepsItsOffset() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 4, 9);
        corrupt.flipInBatch(1, LAST_OFFSET_BYTE, 0);

        assertThat(repair(corrupt)).isEmpty();

        assertThat(LogFixture.batches(corrupt.log()))
                .extracting(RecordBatch::baseOffset)
                .containsExactly(0L, 5L, 9L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairThatCannotFitWaitsForSpaceButReportsLostRecords(boolean repairable) throws IOException {
        var corrupt = DamagedLog.withOffsets(LongStream.range(0, 40).toArray());
        corrupt.log().roll();
        corrupt.flipInBatch(38, repairable ? RecordBatch.MAGIC_OFFSET : RecordBatch.HEADER_SIZE, 0);
        corrupt.flipInBatch(38, repairable ? RecordBatch.MAGIC_OFFSET : RecordBatch.HEADER_SIZE, 2);
        corrupt.storage.capacity(1 << 20);
        corrupt.storage.capacity((1 << 20) - corrupt.storage.usableBytes(DamagedLog.DIRECTORY) + 4_000);

        assertThat(repair(corrupt)).singleElement().matches(it -> it.hopeless() != repairable);

        corrupt.storage.capacity(1 << 20);
        corrupt.time.advanceMillis(5_000);
        assertThat(repair(corrupt)).hasSize(repairable ? 0 : 1);
    }

    private static boolean isProvenLost(DamagedLog corrupt) throws IOException {
        return LostBatch.isProven(corrupt.log(), repair(corrupt).getFirst());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void batchesWithWrongChecksumsBetweenGapsAreLost(int count) throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 2, 4, 6, 8);
        for (int batch = 1; batch <= count; batch++) {
            corrupt.flipInBatch(batch, RecordBatch.HEADER_SIZE, 0);
            corrupt.flipInBatch(batch, RecordBatch.HEADER_SIZE, 1);
        }

        assertThat(isProvenLost(corrupt)).isTrue();
    }

    /// The zeros begin in that batch's records, and end in those of the next but one.
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 13, 15})
    void zerosCostOnlyTheBatchesThatTheyTouch(int batch) throws IOException {
        var corrupt = DamagedLog.withOffsets(LongStream.range(0, 20).toArray());
        Path file = SegmentFiles.path(DamagedLog.PARTITION, 0, SegmentFiles.LOG);
        byte[] bytes = corrupt.storage.readAll(file);
        int from = batch * bytes.length / 20 + RecordBatch.HEADER_SIZE;
        Arrays.fill(bytes, from, from + 2 * bytes.length / 20, (byte) 0);
        corrupt.storage.overwrite(file, bytes);

        assertThat(isProvenLost(corrupt)).isTrue();

        assertThat(corrupt.refused()).containsExactly((long) batch, batch + 1L, batch + 2L);
    }

    @Test
    void recordsBelowTheRaisedOffsetOfTheNextBatchAreNotLost() throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 2, 3, 4, 5, 6, 7);
        corrupt.flipInBatch(1, RecordBatch.HEADER_SIZE, 0);
        corrupt.flipInBatch(2, LAST_OFFSET_BYTE, 2);

        assertThat(isProvenLost(corrupt)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordBatch.BASE_OFFSET_OFFSET, RecordBatch.LENGTH_OFFSET, RecordBatch.MAGIC_OFFSET})
    void aBatchWithTwoWrongHeaderFieldsIsNeitherRestoredNorLost(int field) throws IOException {
        var corrupt = DamagedLog.withOffsets(0, 1, 2);
        corrupt.flipInBatch(1, field, 0);
        corrupt.flipInBatch(1, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, 0);

        assertThat(isProvenLost(corrupt)).isFalse();
    }
}
