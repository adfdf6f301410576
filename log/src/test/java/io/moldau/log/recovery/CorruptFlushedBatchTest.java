package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.LogFixture;
import io.moldau.log.piece.CorruptBatchException;
import io.moldau.log.piece.SegmentPiece;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One bit flips in a header just below the recovery point, and the process is killed.
@StagesFaults
@RunsIn(Part.CI)
class CorruptFlushedBatchTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path SEGMENT = DIRECTORY.resolve("topic-0").resolve("00000000000000000000.log");
    private static final int FLUSHED = 3;

    private enum Following {
        NOTHING,
        A_POWER_CUT,
        UNFLUSHED_RECORDS,
        A_FLUSHED_SEGMENT
    }

    private final MockTime time = new MockTime();

    private LogFixture killed(Following following, int batch, int bit) throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        for (int i = 0; i < FLUSHED; i++) {
            fixture.append(fixture.batch(1));
        }
        long batchBytes = fixture.log().view().sizeInBytes() / FLUSHED;
        if (following == Following.A_FLUSHED_SEGMENT) {
            fixture.log().roll();
            fixture.append(fixture.batch(1));
        }
        fixture.log().flush();
        fixture.dirs().checkpoint();
        if (following == Following.UNFLUSHED_RECORDS) {
            fixture.append(fixture.batch(1));
        }
        if (following == Following.A_POWER_CUT) {
            storage.cutPower(SimulatedStorage.Unforced.LOST);
        } else {
            storage.killProcess();
        }
        storage.flipBit(SEGMENT, 8 * batch * batchBytes + bit);
        return fixture;
    }

    private static long end(Following following) {
        return following == Following.NOTHING || following == Following.A_POWER_CUT ? FLUSHED : FLUSHED + 1;
    }

    @ParameterizedTest
    @EnumSource
    void theOtherBatchesAreServedAlsoAfterTheNextRestart(Following following) throws IOException {
        for (int bit = 0; bit < 8 * RecordBatch.HEADER_SIZE; bit++) {
            var fixture = killed(following, 0, bit);

            fixture.reopen();
            fixture.append(fixture.batch(1));
            fixture.dirs().close();
            var log = fixture.reopen();
            log.open();

            assertThat(log.logEndOffset()).as("bit %d", bit).isEqualTo(end(following) + 1);
            assertThat(RecordBatches.toList(LogFixture.bytes(log, FLUSHED - 1, FLUSHED)))
                    .as("bit %d", bit)
                    .extracting(RecordBatch::baseOffset)
                    .containsExactly(FLUSHED - 1L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCorruptLastBatchIsNeverTruncated(Following following) throws IOException {
        var intact = killed(following, 0, 8 * RecordBatch.MAX_TIMESTAMP_OFFSET).reopen();
        intact.open();
        long bytes = intact.view().sizeInBytes();
        for (int bit = 0; bit < 8 * RecordBatch.HEADER_SIZE; bit++) {
            var log = killed(following, FLUSHED - 1, bit).reopen();

            var refusal = catchThrowable(log::open);

            if (refusal == null) {
                assertThat(log.logEndOffset()).as("bit %d", bit).isEqualTo(end(following));
                assertThat(log.view().sizeInBytes()).as("bit %d", bit).isEqualTo(bytes);
            } else {
                assertThat(refusal).as("bit %d", bit).hasMessageContainingAll(SEGMENT.toString(), "corrupt");
            }
        }
    }

    @Test
    void aCorruptLastFlushedBatchIsKeptAlsoIfTheNextOneIsTorn() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        int flushed = (int) storage.size(SEGMENT);
        fixture.append(fixture.batch(1));
        fixture.dirs().checkpoint();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        storage.overwrite(SEGMENT, Arrays.copyOf(storage.readAll(SEGMENT), 2 * flushed));
        storage.flipBit(SEGMENT, 8L * (flushed - 1));

        assertThat(fixture.reopen().logEndOffset()).isEqualTo(1);
    }

    @Test
    void aTruncationNearACorruptHeaderLeavesNoGapAndNoDivergentRecords() throws IOException {
        for (int bit = 0; bit < 3 * 8 * RecordBatch.HEADER_SIZE; bit++) {
            var storage = new SimulatedStorage(time, new Random(1));
            var fixture = new LogFixture(storage, DIRECTORY, time);
            for (int i = 0; i < 5; i++) {
                fixture.append(fixture.batch(2));
            }
            long batchBytes = storage.size(SEGMENT) / 5;
            int corrupt = 1 + bit / (8 * RecordBatch.HEADER_SIZE);
            storage.flipBit(SEGMENT, 8 * corrupt * batchBytes + bit % (8 * RecordBatch.HEADER_SIZE));

            fixture.log().truncateTo(6);

            long end = fixture.log().logEndOffset();
            assertThat(end).as("bit %d", bit).isBetween(2L * corrupt, 6L);
            assertThat(storage.size(SEGMENT)).as("bit %d", bit).isEqualTo(end / 2 * batchBytes);
        }
    }

    @Test
    void aTierPieceThatBeginsAfterACorruptHeaderHasItsRecords() throws Exception {
        var log = killed(Following.A_FLUSHED_SEGMENT, 0, 8 * RecordBatch.MAGIC_OFFSET)
                .reopen();
        log.open();

        try (var segments = Objects.requireNonNull(log.pinSegments())) {
            var piece = SegmentPiece.of(segments, 0, 1, 1 << 20, () -> null, () -> {});

            assertThat(piece.records().size()).isEqualTo(segments.sizeOf(0) / FLUSHED * (FLUSHED - 1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aBatchWithAFlippedEpochIsNotUploaded(int corrupt) throws Exception {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        for (int i = 0; i < 3; i++) {
            fixture.append(fixture.batch(1));
        }
        fixture.log().roll();
        storage.flipBit(
                SEGMENT, 8 * (corrupt * storage.size(SEGMENT) / 3 + RecordBatch.PARTITION_LEADER_EPOCH_OFFSET + 2));

        try (var segments = Objects.requireNonNull(fixture.log().pinSegments())) {
            assertThatThrownBy(() -> SegmentPiece.of(segments, 0, 0, 1 << 20, () -> null, () -> {}))
                    .hasCauseInstanceOf(CorruptBatchException.class)
                    .hasMessageContainingAll("offset " + corrupt + " is corrupt", "leader epoch");
        }
    }

    /// Three batches that were fsynced after the last recovery point, and then a power cut.
    private LogFixture flushedAfterTheRecoveryPoint(SimulatedStorage storage, int valueBytes) {
        var fixture = new LogFixture(storage, DIRECTORY, time);
        byte[] value = new byte[valueBytes];
        Arrays.fill(value, (byte) 'v');
        for (int i = 0; i < 5; i++) {
            fixture.append(
                    new BatchBuilder().append(time.milliseconds(), null, value).build());
            if (i == 1) {
                fixture.log().flush();
                fixture.dirs().checkpoint();
            }
        }
        fixture.log().flushRecords();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        return fixture;
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 300_000})
    void aFlippedBitAfterTheRecoveryPointCostsNoLaterBatch(int valueBytes) throws IOException {
        long batchBytes = flushedAfterTheRecoveryPoint(new SimulatedStorage(time, new Random(1)), valueBytes)
                        .reopen()
                        .view()
                        .sizeInBytes()
                / 5;
        for (long bit = 0; bit < 8 * batchBytes; bit += valueBytes == 10 ? 1 : 120_001) {
            var storage = new SimulatedStorage(time, new Random(1));
            var fixture = flushedAfterTheRecoveryPoint(storage, valueBytes);
            storage.flipBit(SEGMENT, 8 * 3 * batchBytes + bit);

            assertThat(fixture.reopen().logEndOffset()).as("bit %d", bit).isEqualTo(5);
            fixture.dirs().close();

            assertThat(RecordBatches.toList(LogFixture.bytes(fixture.reopen(), 4, 5)))
                    .as("bit %d", bit)
                    .extracting(RecordBatch::baseOffset)
                    .containsExactly(4L);
        }
    }

    @Test
    void aTornBatchBeforeAnIntactOneIsStillTruncated() throws IOException {
        for (int zeros = 1; zeros < 70; zeros++) {
            for (boolean atStart : List.of(true, false)) {
                var storage = new SimulatedStorage(time, new Random(1));
                var fixture = flushedAfterTheRecoveryPoint(storage, 10);
                byte[] intact = storage.readAll(SEGMENT);
                byte[] torn = intact.clone();
                int batchBytes = torn.length / 5;
                int from = atStart ? 2 * batchBytes : 3 * batchBytes - zeros;
                Arrays.fill(torn, from, from + zeros, (byte) 0);
                storage.overwrite(SEGMENT, torn);

                assertThat(fixture.reopen().logEndOffset())
                        .as("%d zeros from byte %d", zeros, from)
                        .isEqualTo(Arrays.equals(torn, intact) ? 5 : 2);
            }
        }
    }
}
