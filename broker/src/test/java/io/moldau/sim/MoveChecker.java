package io.moldau.sim;

import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.Map;

/// A reassignment lowers no durability: when an added replica joins the ISR, it has fsynced the records that were
/// committed before it was added.
final class MoveChecker {
    private final SimulatedCluster cluster;
    private final CommitChecker commits;
    private final Map<Checks.Replica, Integer> committedBefore = Checks.byReplica();

    MoveChecker(SimulatedCluster cluster, CommitChecker commits) {
        this.cluster = cluster;
        this.commits = commits;
    }

    void registered(TopicIdPartition id, PartitionRegistration before, PartitionRegistration now) {
        for (int node : now.addingReplicas()) {
            if (!before.replicas().contains(node)) {
                committedBefore.put(
                        new Checks.Replica(node, id), commits.history(id).size());
            }
        }
        for (int node : before.addingReplicas()) {
            if (now.isr().contains(node)
                    && committedBefore.remove(new Checks.Replica(node, id)) instanceof Integer end) {
                check(node, id, end);
            }
        }
    }

    private void check(int node, TopicIdPartition id, int end) {
        SimulatedNode.Process process = cluster.node(node).process();
        SimulatedNode.Broker broker = process == null ? null : process.broker();
        // A later process does not know how far its predecessor has fsynced.
        if (broker != null
                && broker.registrar().brokerEpoch()
                        == cluster.checks().metadata().brokerEpoch(node)
                && broker.partitions().get(id.topicPartition()) instanceof HostedPartition.Online(Partition it)
                && it.log().flushedUpTo() < end) {
            cluster.fail(
                    "node " + node + " has joined the ISR of " + id.topicPartition() + " with records fsynced up to "
                            + it.log().flushedUpTo() + " of " + end,
                    null);
        }
    }
}
