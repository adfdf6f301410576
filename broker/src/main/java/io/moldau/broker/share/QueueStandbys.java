package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.common.memory.MemoryShare;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The [QueueStandby]s of a node. Any thread.
final class QueueStandbys {

    /// More than the due times of one scan take.
    private static final long SCAN_BYTES = 256 << 10;

    private final SharePartition.Services services;
    private final ConcurrentHashMap<SharePartition.Key, QueueStandby> all = new ConcurrentHashMap<>();

    QueueStandbys(SharePartition.Services services) {
        this.services = services;
    }

    /// Begins or renews one.
    ///
    /// @param whenPromoted runs if this node becomes the leader meanwhile
    void keep(SharePartition.Key key, Partition partition, Runnable whenPromoted) {
        QueueStandby existing = all.get(key);
        if (existing != null) {
            existing.renew();
            return;
        }
        MemoryShare memory = services.queues().delayMemory();
        if (!memory.fits(memory.limit() / 2)) {
            memory.countRefusal();
            return;
        }
        var standby = new QueueStandby(key, partition, services, new QueueStandby.Listener() {
            @Override
            public void promoted() {
                whenPromoted.run();
            }

            @Override
            public void ended(QueueStandby ended) {
                all.remove(key, ended);
            }
        });
        if (all.putIfAbsent(key, standby) == null) {
            standby.start();
        }
    }

    /// As [QueueStandby#takeOver].
    @Nullable
    DelayedRecords takeOver(SharePartition.Key key, Partition led, QueueSettings settings, QueueRecords.Loaded loaded) {
        QueueStandby standby = all.get(key);
        return standby == null ? null : standby.takeOver(led, settings, loaded);
    }

    /// Before a leader reads delayed records: what it has evicted costs a rescan, even if memory is released later.
    void closeIfMemoryIsShort() {
        MemoryShare memory = services.queues().delayMemory();
        if (!all.isEmpty() && !memory.fits(Math.max(memory.limit() / 8, SCAN_BYTES))) {
            close();
        }
    }

    long records() {
        return all.values().stream().mapToLong(QueueStandby::size).sum();
    }

    void close() {
        List.copyOf(all.values()).forEach(QueueStandby::close);
    }
}
