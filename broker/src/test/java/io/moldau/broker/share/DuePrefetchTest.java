package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.share.QueueRecords.Now;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DuePrefetchTest {

    private static final Now START = new Now(0, 0);

    private final MemoryShare memory = new MemoryShare(MemoryUse.QUEUE_WINDOWS, 100_000);
    private final DuePrefetch prefetch = new DuePrefetch(memory, 0);

    /// A thousand records, due 100 ms apart from 1 s on.
    private static DelayedRecords delays(int offsetsApart) {
        var delays = new DelayedRecords(
                DelayedRecords.beginningAt(0), 0, 0, MemoryShare.unlimited(MemoryUse.DELAYED_RECORDS));
        for (long i = 0; i < 1_000; i++) {
            assertThat(delays.add(facts(i * offsetsApart, 1_000 + 100 * i))).isTrue();
        }
        return delays;
    }

    private static RecordFacts facts(long offset, long dueMs) {
        return new RecordFacts(offset, 10, 0, 0, dueMs, RecordFacts.NEVER);
    }

    /// One batch with the offsets 0 to 2, of which some count as copied.
    private static PrefetchedBatches copies(int recordBytes, long... offsets) {
        var batch = new BatchBuilder();
        for (int i = 0; i < 3; i++) {
            batch.append(1_000, null, new byte[recordBytes]);
        }
        ByteBuffer built = batch.build();
        byte[] bytes = new byte[built.remaining()];
        built.get(bytes);
        return new PrefetchedBatches(bytes, offsets);
    }

    @Test
    void aRoundHasTheScatteredRecordsOfTheNextTenSeconds() {
        DelayedRecords delays = delays(50);

        assertThat(prefetch.isDue(delays, START)).isTrue();
        assertThat(prefetch.plan(delays, 100, _ -> false, START))
                .containsExactlyInAnyOrder(
                        LongStream.rangeClosed(0, 90).map(i -> i * 50).toArray());
        assertThat(prefetch.isDue(delays, START))
                .as("before half of it has left")
                .isFalse();
    }

    @Test
    void neighboursAreNotPrefetched() {
        assertThat(prefetch.plan(delays(1), 100, _ -> false, START)).isNull();
    }

    @Test
    void neighboursInTheTierArePrefetched() {
        assertThat(prefetch.plan(delays(1), 100, _ -> true, START)).isNotEmpty();
    }

    @Test
    void copiesTakeAtMostHalfOfTheShareUntilTheirRoundHasPassed() {
        assertThat(prefetch.plan(delays(50), 100, _ -> false, START)).isNotEmpty();

        assertThat(prefetch.add(copies(10_000, 0))).isTrue();
        assertThat(prefetch.add(copies(10_000, 0))).isFalse();
        prefetch.dropIfPassed(10_000);
        assertThat(memory.used()).isBetween(30_000L, 50_000L);

        prefetch.dropIfPassed(10_001);
        assertThat(prefetch.batches()).isEmpty();
        assertThat(memory.used()).isZero();
    }

    @Test
    void copiesThatNobodyTakesAreDroppedAfterTwentySeconds() {
        assertThat(prefetch.plan(delays(50), 100, _ -> false, START)).isNotEmpty();
        assertThat(prefetch.add(copies(10, 0))).isTrue();

        assertThat(prefetch.dropIfOld(19_000_000_000L)).isEqualTo(1_000_000_000L);
        assertThat(prefetch.dropIfOld(20_000_000_000L)).isEqualTo(Long.MAX_VALUE);
        assertThat(memory.used()).isZero();
    }

    @Test
    void aCopyThatLacksAWantedRecordOfItsBatchIsNotUsed() {
        PrefetchedBatches copies = copies(10, 0, 2);

        assertThat(copies.batchOf(List.of(facts(0, 0), facts(2, 0), facts(7, 0)), 0))
                .isNotNull();
        assertThat(copies.batchOf(List.of(facts(0, 0), facts(1, 0)), 0)).isNull();
        assertThat(copies.batchOf(List.of(facts(1, 0)), 0)).isNull();
    }
}
