package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The partitions this node leads, as share groups consume them. There is one [SharePartition] for each group and
/// partition that a session is interested in. Any thread.
public final class SharePartitions implements AutoCloseable {

    private final SharePartition.Services services;
    private final ConcurrentHashMap<SharePartition.Key, SharePartition> all = new ConcurrentHashMap<>();

    public SharePartitions(SharePartition.Services services) {
        this.services = services;
    }

    /// One more session of the group is interested in the partition, until [SharePartition#leave].
    ///
    /// @return null if this node does not lead it any more
    @Nullable
    SharePartition enter(String groupId, Partition partition) {
        var key = new SharePartition.Key(
                groupId, partition.topicId(), partition.topicPartition().partition());
        while (partition.isLeader()) {
            SharePartition found = all.computeIfAbsent(
                    key, it -> new SharePartition(it, partition, services, over -> all.remove(it, over)));
            if (found.enter()) {
                return found;
            }
            found.end();
        }
        return null;
    }

    public int size() {
        return all.size();
    }

    /// Records that are delivered, or will be again, or wait for some before them: of all groups together.
    public long inFlight() {
        return all.values().stream().mapToLong(SharePartition::inFlight).sum();
    }

    /// Of no more than so many.
    public List<SharePartition.Figures> figures(int most) {
        return all.values().stream().limit(most).map(SharePartition::figures).toList();
    }

    public ShareCounters counters() {
        return services.counters();
    }

    @Override
    public void close() {
        List.copyOf(all.values()).forEach(SharePartition::end);
    }
}
