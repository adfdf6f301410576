package io.moldau.sim;

import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A share group is given committed records only, each until a member has settled it, and none again once its
/// settlement was confirmed.
final class ShareChecker {
    static final int DELIVERY_LIMIT = 10;

    /// The offsets of one partition.
    private static final class Progress {
        /// A member has accepted or rejected them; the broker may not have stored that.
        private final BitSet settled = new BitSet();

        private final BitSet confirmed = new BitSet();
    }

    /// Members have sent these acknowledgements, or got their confirmation, when the share coordinator had committed
    /// `stateEnd` records.
    private record Settlement(
            TopicIdPartition id, BitSet offsets, BitSet rejected, boolean isConfirmed, int stateEnd) {}

    private static final TopicPartition STATE = new TopicPartition(ShareStateTopic.NAME, 0);

    private final SimulatedCluster cluster;
    private final List<Settlement> settlements = new ArrayList<>();
    private final Map<TopicIdPartition, Progress> partitions = new HashMap<>();

    ShareChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    private Progress of(TopicIdPartition partition) {
        return partitions.computeIfAbsent(partition, _ -> new Progress());
    }

    /// The offsets that a fetch sent to this broker now must not be given. None if the broker may still act on an old
    /// leader epoch: it does not know what its successors have confirmed.
    BitSet forbidden(int broker, TopicIdPartition id) {
        SimulatedNode.Process process = cluster.node(broker).process();
        SimulatedNode.Broker running = process == null ? null : process.broker();
        PartitionRegistration committed =
                cluster.checks().metadata().image().topics().partition(id.topicPartition());
        boolean current = running != null
                && committed != null
                && running.partitions().get(id.topicPartition()) instanceof HostedPartition.Online(Partition partition)
                && partition.leaderEpoch() == committed.leaderEpoch();
        return current ? (BitSet) of(id).confirmed.clone() : new BitSet();
    }

    /// @param forbidden as it was when the fetch was sent
    void delivered(
            SimulatedClient member, TopicIdPartition id, Records.Found record, int deliveries, BitSet forbidden) {
        int offset = (int) record.offset();
        History history = cluster.checks().commits().history(id);
        String what = member + " was given " + id.topicPartition() + " at " + offset;
        if (offset >= history.size() || history.content(offset) != record.content()) {
            cluster.fail(what + ", which is not committed", null);
        } else if (forbidden.get(offset)
                && offset >= cluster.checks().deletions().highestStart(id)) {
            // The acknowledgement of a deleted record is not stored, and a new leader may not have deleted it yet.
            cluster.fail(what + " after its acknowledgement was confirmed", null);
        } else if (deliveries < 1
                || deliveries > (WorkQueues.isIn(cluster.seed()) ? WorkQueues.DELIVERY_LIMIT : DELIVERY_LIMIT)) {
            cluster.fail(what + " as delivery " + deliveries, null);
        }
    }

    void settled(TopicIdPartition id, BitSet offsets, BitSet rejected) {
        add(new Settlement(id, offsets, rejected, false, cluster.checks().committedIn(STATE)));
    }

    void confirmed(TopicIdPartition id, BitSet offsets, BitSet rejected) {
        add(new Settlement(id, offsets, rejected, true, cluster.checks().committedIn(STATE)));
    }

    private void add(Settlement it) {
        settlements.add(it);
        QueueChecker queue = cluster.checks().queue();
        (it.isConfirmed() ? of(it.id()).confirmed : of(it.id()).settled).or(it.offsets());
        if (queue != null && it.isConfirmed()) {
            queue.confirmed(it.id(), it.offsets(), it.rejected());
        } else if (queue != null) {
            queue.settled(it.id(), it.offsets(), it.rejected());
        }
    }

    /// The cut's state has what was confirmed by its end, and lacks what was sent after it.
    void inherit(ShareChecker original, RestoredCut cut) {
        int stateEnd = cut.end(STATE);
        for (Settlement it : original.settlements) {
            boolean isInState = it.stateEnd() < stateEnd || (it.isConfirmed() && it.stateEnd() == stateEnd);
            if (isInState && cut.ends().get(it.id()) instanceof Integer end) {
                BitSet inCut = it.offsets().get(0, end);
                add(new Settlement(it.id(), inCut, it.rejected(), it.isConfirmed(), 0));
            }
        }
    }

    int confirmedCount(TopicIdPartition id) {
        return of(id).confirmed.cardinality();
    }

    /// The first record that the group still has to settle, null if there is none.
    @Nullable
    String complaint(TopicIdPartition id) {
        QueueChecker queue = cluster.checks().queue();
        if (queue != null) {
            return queue.complaint(id);
        }
        History history = cluster.checks().commits().history(id);
        BitSet settled = of(id).settled;
        int start = (int) cluster.checks().deletions().highestStart(id);
        for (int offset = settled.nextClearBit(start);
                offset < history.size();
                offset = settled.nextClearBit(offset + 1)) {
            // Markers have a negative content.
            if (history.content(offset) >= 0 && !cluster.checks().tables().isRemovable(id, offset)) {
                return "the share group has not settled " + id.topicPartition() + " at " + offset;
            }
        }
        return null;
    }
}
