package io.moldau.broker.api.data;

import io.moldau.broker.replica.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// The partitions of a follower's session whose high watermark the follower may not know yet.
///
/// A follower that serves no consumers does not need it soon, and the partition's next records carry it for free.
/// So it is sent alone only when a fetch times out, or when it has been unsent for two sweeps. Any thread may
/// [#add]; the rest is guarded by the session's monitor.
final class DeferredWatermarks {

    static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Queue<FetchedPartition> added = new ConcurrentLinkedQueue<>();

    /// Unsent at the last sweep, too.
    private final List<FetchedPartition> aging = new ArrayList<>();

    private long sweptNanos;

    DeferredWatermarks(long nowNanos) {
        this.sweptNanos = nowNanos;
    }

    /// Holds each entry at most once.
    void add(FetchedPartition entry) {
        if (entry.markDeferred()) {
            added.add(entry);
        }
    }

    /// Queues those that have waited long enough, if it is time for a sweep.
    void sweep(long nowNanos) {
        if (nowNanos - sweptNanos < SWEEP_NANOS) {
            return;
        }
        sweptNanos = nowNanos;
        int kept = 0;
        for (int i = 0; i < aging.size(); i++) {
            FetchedPartition entry = aging.get(i);
            if (entry.sentHighWatermark != entry.sentAtSweep && isUnsent(entry)) {
                aging.set(kept++, entry);
            } else {
                release(entry);
            }
        }
        aging.subList(kept, aging.size()).clear();
        for (FetchedPartition entry = added.poll(); entry != null; entry = added.poll()) {
            aging.add(entry);
        }
        for (FetchedPartition entry : aging) {
            entry.sentAtSweep = entry.sentHighWatermark;
        }
    }

    /// Queues all that are unsent.
    void drain() {
        // Taken out first, because another thread may add a released entry again at once.
        for (FetchedPartition entry = added.poll(); entry != null; entry = added.poll()) {
            aging.add(entry);
        }
        for (FetchedPartition entry : aging) {
            release(entry);
        }
        aging.clear();
    }

    /// The mark is cleared before the comparison, so that a later rise adds the entry again.
    private static void release(FetchedPartition entry) {
        entry.clearDeferred();
        if (isUnsent(entry)) {
            entry.watermarkDue = true;
            entry.session.enqueue(entry);
        }
    }

    private static boolean isUnsent(FetchedPartition entry) {
        Partition partition = entry.partition;
        return partition != null && partition.highWatermark() != entry.sentHighWatermark;
    }
}
