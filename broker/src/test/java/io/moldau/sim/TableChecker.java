package io.moldau.sim;

import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.sim.TransactionChecker.Outcome;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/// However far each has compacted, all in-sync replicas give a reader the same value for every key: the last committed
/// one, or none after a tombstone. No record outlives the marker of its transaction.
final class TableChecker {

    private final SimulatedCluster cluster;

    /// Of each in-sync replica at the last look. Only a compaction or a truncation lowers it.
    private final Map<Checks.Replica, Long> sizes = Checks.byReplica();

    TableChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// Whether compaction may have removed that committed record, so that a reader does not get it.
    boolean isRemovable(TopicIdPartition id, long offset) {
        History history = cluster.checks().commits().history(id);
        if (!Compaction.applies(cluster.seed(), id.topic()) || offset >= history.size()) {
            return false;
        }
        return switch (outcome(id, (int) offset)) {
            case MARKER, ABORTED -> true;
            case OPEN -> false;
            case VISIBLE -> Compaction.isTombstone(history.content((int) offset)) || isSuperseded(id, (int) offset);
        };
    }

    private boolean isSuperseded(TopicIdPartition id, int offset) {
        int end = cluster.checks().commits().history(id).size();
        for (int later = offset + 1; later < end; later++) {
            if (outcome(id, later) == Outcome.VISIBLE && key(id, later) == key(id, offset)) {
                return true;
            }
        }
        return false;
    }

    private Outcome outcome(TopicIdPartition id, int offset) {
        return cluster.checks().transactions().outcome(id, offset);
    }

    private int key(TopicIdPartition id, int offset) {
        return Compaction.key(
                cluster.seed(), cluster.checks().commits().history(id).content(offset));
    }

    void look(SimulatedNode node, TopicIdPartition id, Partition partition) {
        if (!Compaction.applies(cluster.seed(), id.topic())) {
            return;
        }
        var replica = new Checks.Replica(node.id(), id);
        PartitionRegistration committed =
                cluster.checks().metadata().image().topics().partition(id.topicId(), id.partition());
        // A new replica may have copied a value whose tombstone the leader has dropped since. It then begins again.
        if (committed == null || !committed.isr().contains(node.id())) {
            sizes.remove(replica);
            return;
        }
        long size = partition.log().view().sizeInBytes();
        if (!(sizes.put(replica, size) instanceof Long before) || size < before) {
            check(node, id, partition);
        }
    }

    private void check(SimulatedNode node, TopicIdPartition id, Partition partition) {
        History history = cluster.checks().commits().history(id);
        int start = (int) partition.log().view().localLogStartOffset();
        int end = (int) Math.min(partition.highWatermark(), history.size());
        var present = new BitSet();
        LogChecker.each(partition, start, end, found -> present.set((int) found.offset()));
        String log = id.topicPartition() + " at " + node;
        Map<Integer, Integer> lastPresent = new HashMap<>();
        Map<Integer, Integer> last = new HashMap<>();
        for (int offset = start; offset < history.size(); offset++) {
            if (outcome(id, offset) == Outcome.VISIBLE) {
                last.put(key(id, offset), offset);
            }
            if (offset >= end) {
                continue;
            }
            int marker = cluster.checks().transactions().markerOf(id, offset);
            if (!present.get(offset)) {
                if (!isRemovable(id, offset)) {
                    cluster.fail(log + " lacks the record at " + offset + ", which nothing supersedes", null);
                }
            } else if (marker >= 0 && marker < end && !present.get(marker)) {
                cluster.fail(log + " has the record at " + offset + " without its marker at " + marker, null);
            } else if (outcome(id, offset) == Outcome.VISIBLE) {
                lastPresent.put(key(id, offset), offset);
            }
        }
        last.forEach((key, offset) -> {
            if (offset < end && !present.get(offset)) {
                cluster.log().note(node, "tombstone removed", id.topicPartition(), offset);
                if (lastPresent.get(key) instanceof Integer older && !Compaction.isTombstone(history.content(older))) {
                    cluster.fail(log + " has the value at " + older + " without its tombstone at " + offset, null);
                }
            }
        });
    }
}
