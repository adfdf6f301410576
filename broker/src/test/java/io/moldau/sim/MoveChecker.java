package io.moldau.sim;

import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.Map;

/// A reassignment lowers no durability: when an added replica joins the ISR, it has fsynced the records that were
/// committed before it was added. One that joins by its election has fsynced its log when it begins to lead.
final class MoveChecker {
    private final SimulatedCluster cluster;
    private final CommitChecker commits;
    private final Map<Checks.Replica, Integer> committedBefore = Checks.byReplica();

    /// The leader epoch in which an added replica was elected from outside the ISR.
    private final Map<Checks.Replica, Integer> electedIn = Checks.byReplica();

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
            var replica = new Checks.Replica(node, id);
            if (now.isr().contains(node) && committedBefore.remove(replica) instanceof Integer end) {
                if (now.leader() == node && now.addingReplicas().contains(node)) {
                    electedIn.put(replica, now.leaderEpoch());
                } else {
                    check(node, id, end);
                }
            }
        }
    }

    void look(SimulatedNode node, TopicIdPartition id, Partition partition) {
        if (!electedIn.isEmpty()
                && partition.isLeader()
                && electedIn.remove(new Checks.Replica(node.id(), id), partition.leaderEpoch())) {
            long end = partition
                    .log()
                    .endOffsetForEpoch(partition.leaderEpoch() - 1)
                    .offset();
            if (partition.log().flushedUpTo() < end) {
                fail(node.id(), "leads", partition, end);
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
            fail(node, "has joined the ISR of", it, end);
        }
    }

    private void fail(int node, String event, Partition partition, long end) {
        cluster.fail(
                "node " + node + " " + event + " " + partition.topicPartition() + " with records fsynced up to "
                        + partition.log().flushedUpTo() + " of " + end,
                null);
    }
}
