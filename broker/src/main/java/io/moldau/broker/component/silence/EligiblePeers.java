package io.moldau.broker.component.silence;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicsDelta;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The brokers that the controller could elect in place of a running leader of this broker's partitions. A partition
/// has such replicas only while it is below `min.insync.replicas`.
///
/// Pure. Owned by [SilenceComponent]. It holds one entry for each such partition.
final class EligiblePeers {

    private record Key(Uuid topicId, int partition) {}

    private final int brokerId;
    private final Map<Key, List<Integer>> byPartition = new HashMap<>();
    private Set<Integer> brokers = Set.of();

    EligiblePeers(int brokerId) {
        this.brokerId = brokerId;
    }

    Set<Integer> brokers() {
        return brokers;
    }

    void apply(TopicsDelta delta) {
        if (delta.isEmpty()) {
            return;
        }
        if (!delta.deletedTopics().isEmpty()) {
            byPartition.keySet().removeIf(key -> delta.isDeleted(key.topicId()));
        }
        delta.changedPartitions().forEach((topicId, partitions) -> {
            for (int partition : partitions) {
                update(new Key(topicId, partition), delta.image().partition(topicId, partition));
            }
        });
        var all = new HashSet<Integer>();
        byPartition.values().forEach(all::addAll);
        brokers = all;
    }

    private void update(Key key, @Nullable PartitionRegistration partition) {
        if (partition != null
                && partition.hasLeader()
                && !partition.elr().isEmpty()
                && partition.replicas().contains(brokerId)) {
            byPartition.put(key, partition.elr());
        } else {
            byPartition.remove(key);
        }
    }
}
