package io.moldau.broker.share;

import io.moldau.broker.share.QueueRecords.Now;
import io.moldau.common.memory.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Chooses which delayed records are read before they are due, and keeps them. Pure; owned by a [QueuePartition].
///
/// Records that are due together lie scattered over the log, so each would cost a read and the decompression of its
/// batch. A round reads those of the next seconds in the order of offsets. At most two rounds are in memory.
final class DuePrefetch {

    private static final int ROUND_BYTES = 2 << 20;
    private static final long AHEAD_MS = 10_000;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Copies that no consumer takes would hold their memory, and outlive a compaction of their records.
    private static final long KEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(2 * AHEAD_MS);

    /// Fewer are read when they are delivered.
    private static final int MIN_RECORDS = 64;

    /// Records that are no further apart on average are read together anyway, or cheaply again unless they are in the
    /// tier.
    private static final int DENSE_OFFSETS = 4;

    private final MemoryShare memory;
    private List<PrefetchedBatches> batches = List.of();

    /// How many of the first batches are of the round before the last.
    private int older;

    private long roundBytes;

    // The due times of the last round.
    private long middleMs = -1;
    private long untilMs = -1;

    private long nextPlanNanos;
    private long keptUntilNanos;

    DuePrefetch(MemoryShare memory, long nowNanos) {
        this.memory = memory;
        this.nextPlanNanos = nowNanos;
    }

    /// Immutable.
    List<PrefetchedBatches> batches() {
        return batches;
    }

    boolean isDue(DelayedRecords delays, Now now) {
        return delays.size() >= MIN_RECORDS
                && delays.firstDueMs() >= middleMs
                && delays.firstDueMs() <= now.ms() + AHEAD_MS / 2
                && nextPlanNanos - now.nanos() <= 0;
    }

    /// Begins a round.
    ///
    /// @param recordBytes on average
    /// @return the offsets to read, in no order; null if there are none
    long @Nullable [] plan(DelayedRecords delays, int recordBytes, LongPredicate isRemote, Now now) {
        drop(older);
        older = batches.size();
        roundBytes = 0;
        long bytes = Math.min(ROUND_BYTES, limit() - memory.used());
        int most = Math.clamp(bytes / (recordBytes + PrefetchedBatches.INDEX_BYTES), 0, ROUND_BYTES);
        long afterMs = Math.max(untilMs, delays.firstDueMs() - 1);
        for (long spanMs = now.ms() + AHEAD_MS - afterMs; spanMs > 0 && most >= MIN_RECORDS; spanMs /= 2) {
            long[] offsets = delays.offsetsDue(afterMs, afterMs + spanMs, most);
            if (offsets != null) {
                middleMs = afterMs + spanMs / 2;
                untilMs = afterMs + spanMs;
                keptUntilNanos = now.nanos() + KEEP_NANOS;
                return isWorthIt(offsets, isRemote) ? offsets : null;
            }
        }
        // The last round is still needed.
        older = 0;
        nextPlanNanos = now.nanos() + PAUSE_NANOS;
        return null;
    }

    private static boolean isWorthIt(long[] offsets, LongPredicate isRemote) {
        long lowest = Long.MAX_VALUE;
        long highest = 0;
        for (long offset : offsets) {
            lowest = Math.min(lowest, offset);
            highest = Math.max(highest, offset);
        }
        return offsets.length >= MIN_RECORDS
                && (highest - lowest > (long) DENSE_OFFSETS * offsets.length || isRemote.test(lowest));
    }

    /// The other half of the share is left to the windows, without which nothing is delivered.
    private long limit() {
        return memory.limit() / 2;
    }

    /// @return false if there is no memory for them, so that the round ends
    boolean add(PrefetchedBatches more) {
        // A round is planned by an average, and ends with what exceeds its size.
        if (roundBytes >= ROUND_BYTES || !memory.tryReserveWithin(more.sizeInBytes(), limit())) {
            return false;
        }
        roundBytes += more.sizeInBytes();
        var all = new ArrayList<>(batches);
        all.add(more);
        batches = List.copyOf(all);
        return true;
    }

    /// Whether records of the last round are still worth waiting for.
    boolean awaits(Now now) {
        return now.ms() < untilMs && keptUntilNanos - now.nanos() > 0;
    }

    /// For a queue in which no record is ready.
    ///
    /// @param firstDueMs of the records that still wait
    void dropIfPassed(long firstDueMs) {
        if (firstDueMs > untilMs) {
            clear();
        }
    }

    /// @return how long the copies that are left may stay; [Long#MAX_VALUE] if there are none
    long dropIfOld(long nowNanos) {
        if (keptUntilNanos - nowNanos <= 0) {
            clear();
        }
        return batches.isEmpty() ? Long.MAX_VALUE : keptUntilNanos - nowNanos;
    }

    void clear() {
        drop(batches.size());
        older = 0;
    }

    private void drop(int count) {
        if (count > 0) {
            batches.subList(0, count).forEach(it -> memory.release(it.sizeInBytes()));
            batches = List.copyOf(batches.subList(count, batches.size()));
        }
    }
}
