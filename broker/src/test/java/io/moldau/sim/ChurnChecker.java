package io.moldau.sim;

import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.HashMap;
import java.util.Map;

/// No leader keeps writing metadata that changes nothing, as one does that proposes what the controller refuses.
final class ChurnChecker {

    /// A leader with outdated metadata withdraws a few proposals until it has caught up.
    private static final int MOST_IN_A_ROW = 50;

    private final SimulatedCluster cluster;
    private final Map<TopicIdPartition, Integer> inARow = new HashMap<>();

    ChurnChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void registered(TopicIdPartition id, PartitionRegistration before, PartitionRegistration now) {
        if (now.leaderEpoch() != before.leaderEpoch() || !now.isr().equals(before.isr())) {
            inARow.remove(id);
        } else if (inARow.merge(id, 1, Integer::sum) > MOST_IN_A_ROW) {
            cluster.fail(id + " was changed " + MOST_IN_A_ROW + " times without a new leader or ISR: " + now, null);
        }
    }
}
