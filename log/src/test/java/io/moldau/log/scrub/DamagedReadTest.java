package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.LogFixture;
import io.moldau.log.ReadOutcome;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@StagesFaults
class DamagedReadTest {

    private static final long LONG_AFTER_MS = 3 * 3_600_000L;

    @Seeds(count = 600)
    void noReaderGetsABatchThatWasChanged(long seed) {
        var random = new Random(seed);
        var damaged = DamagedLog.contiguous(random);
        damaged.restart();
        damaged.log().open();
        if (random.nextBoolean()) {
            // Checked once, but long ago.
            assertThat(damaged.refused()).isEmpty();
            damaged.time.advanceMillis(LONG_AFTER_MS);
        }
        String where = damaged.flip();
        var refused = damaged.refused();
        assertThat(refused).as(where).hasSizeBetween(1, 4);
        // What is refused is refused again, whatever was read in between.
        assertThat(damaged.refused()).as(where).isEqualTo(refused);
        assertThat(damaged.log().damages()).hasSize(1);
    }

    @Test
    void verifyingAFetchAllocatesNothingForEachBatch() {
        var time = new MockTime();
        var fixture = new LogFixture(new SimulatedStorage(time, new Random(1)), DamagedLog.DIRECTORY, time);
        int batches = 2_000;
        for (int i = 0; i < batches; i++) {
            fixture.append(fixture.batch(1));
        }
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = 0;
        // The first read allocates the thread's buffers.
        for (int read = 0; read < 2; read++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            var slice = ((ReadOutcome.Slice) fixture.log().readVerified(0, 1 << 20)).records();
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertThat(slice.sizeInBytes()).isEqualTo(fixture.log().view().sizeInBytes());
            slice.release();
        }
        assertThat(allocated).isLessThan(8L * batches);
    }

    @Seeds(count = 20)
    void whatThisProcessWroteIsServedWithoutALook(long seed) {
        var damaged = DamagedLog.contiguous(new Random(seed));
        assertThat(damaged.refused()).isEmpty();
        damaged.time.advanceMillis(LONG_AFTER_MS);
        damaged.flip();
        assertThat(damaged.refused()).isNotEmpty();
    }

    @Seeds(count = 60)
    void noReaderOfACompactedLogGetsABatchThatWasChanged(long seed) {
        var random = new Random(seed);
        var damaged = DamagedLog.compacted(random);
        damaged.restart().open();
        String where = damaged.flip();
        var refused = damaged.refused();
        assertThat(refused).as(where).hasSizeBetween(1, 4);
        assertThat(damaged.refused()).as(where).isEqualTo(refused);
    }

    @Test
    void aBatchThatMovedIntoTheFollowingGapIsRefused() throws IOException {
        var damaged = DamagedLog.withOffsets(0, 100, 101);
        damaged.restart().open();

        // The first batch's offset becomes 16.
        damaged.storage.flipBit(DamagedLog.PARTITION.resolve("00000000000000000000.log"), 7 * 8 + 4);

        assertThat(damaged.refused()).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchThatMovedToTheStartOfItsGapIsRefused(boolean beforeTheStart) throws IOException {
        var damaged = DamagedLog.withOffsets(0, 1, 3, 4, 5);
        var log = damaged.restart();
        if (!beforeTheStart) {
            log.open();
        }

        damaged.flipInBatch(2, 7, 0);

        assertThat(damaged.refused()).containsExactly(3L);
    }

    @Seeds(count = 20)
    void everyBatchOfAnIntactLogIsConfirmed(long seed) throws IOException {
        var random = new Random(seed);
        var damaged = DamagedLog.contiguous(random);
        for (long offset : damaged.written.keySet()) {
            assertThat(confirmedBatch(damaged, offset)).isEqualTo(damaged.written.get(offset));
        }
    }

    @Test
    void aRecentBatchThatMovedToTheStartOfItsGapIsNotConfirmed() throws IOException {
        var damaged = DamagedLog.withOffsets(0, 1, 3, 4);

        damaged.flipInBatch(2, 7, 0);

        assertThat(confirmedBatch(damaged, 2)).isNull();
    }

    /// The first batch, one without an index entry, and one with.
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 10})
    void aRecentBatchIsNotServedInThePlaceOfItsSuccessor(int batch) throws IOException {
        var damaged = DamagedLog.withOffsets(LongStream.range(0, 14).toArray());

        damaged.flipInBatch(batch, 7, 0);

        assertThat(damaged.isServed(batch + 1, 1)).isTrue();
        assertThat(damaged.log().damages()).singleElement().matches(it -> it.holds(batch));
    }

    private static @Nullable ByteBuffer confirmedBatch(DamagedLog damaged, long offset) throws IOException {
        var slice = ((ReadOutcome.Slice) damaged.log().read(offset, 1, Long.MAX_VALUE, true)).records();
        try {
            var bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.read(bytes);
            long next = RecordBatch.at(bytes.flip()).nextOffset();
            return damaged.log().continuesAt(slice, slice.sizeInBytes(), next) ? bytes : null;
        } finally {
            slice.release();
        }
    }

    @Seeds(count = 100)
    void noLookUpByTimeGoesByABatchThatWasChanged(long seed) {
        var random = new Random(seed);
        var damaged = random.nextInt(4) == 0 ? DamagedLog.compacted(random) : DamagedLog.contiguous(random);
        long end = damaged.log().logEndOffset();
        long firstMs = Objects.requireNonNull(damaged.firstAtOrBehind(0)).timestamp();
        long lastMs = damaged.time.milliseconds();
        damaged.restart();
        // Else a log whose end does not fit is refused as a whole.
        boolean open = random.nextBoolean();
        if (open) {
            damaged.log().open();
        }
        String where = damaged.flip();
        int refused = 0;
        for (int i = 0; i < 30; i++) {
            long timestamp = firstMs + random.nextLong(lastMs - firstMs + 2);
            try {
                assertThat(damaged.log().offsetForTimestamp(timestamp, end))
                        .as("%s, %s", where, timestamp)
                        .isEqualTo(damaged.firstAtOrBehind(timestamp));
            } catch (ApiException e) {
                assertThat(e.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
                refused++;
            }
        }
        assertThat(!open || refused < 30).as(where).isTrue();
    }
}
