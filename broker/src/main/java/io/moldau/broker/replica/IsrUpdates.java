package io.moldau.broker.replica;

import io.moldau.broker.replica.Partition.FollowerFetch;
import io.moldau.broker.replica.Partition.Role;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks the followers of a [Partition] that this node leads, and proposes changes of its ISR. Every change
/// happens inside the partition's mailbox.
final class IsrUpdates {

    private final Partition partition;
    private final LeaderState.Eligibility eligibility;

    /// The set that the partition has left, and joins again with its next change. Owned by the mailbox.
    private @Nullable Set<TopicPartition> rejoins;

    IsrUpdates(Partition partition) {
        this.partition = partition;
        this.eligibility = partition.services.replication().eligibility().of(partition.topicPartition());
    }

    Errors checkFollower(LeaderState state, FollowerFetch fetch) {
        FollowerPosition known = state.follower(fetch.brokerId());
        if (known == null) {
            // A follower that knows this very leader epoch has heard of a reassignment before we did.
            return fetch.currentLeaderEpoch() >= 0 ? Errors.UNKNOWN_LEADER_EPOCH : Errors.NOT_LEADER_OR_FOLLOWER;
        }
        // KIP-903: a process that has been replaced must not speak for the one that came after it.
        if (fetch.brokerEpoch() >= 0
                && (fetch.brokerEpoch() < known.brokerEpoch()
                        || eligibility.isStale(fetch.brokerId(), fetch.brokerEpoch()))) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        return Errors.NONE;
    }

    void noteFollower(LeaderState state, FollowerFetch fetch) {
        partition.mailbox.submit(() -> {
            if (!(partition.role() instanceof Role.Leader(LeaderState now, int epoch, int self))
                    || now != state
                    || !(now.follower(fetch.brokerId()) instanceof FollowerPosition known)) {
                return;
            }
            long end = known.logEndOffset();
            long start = known.logStartOffset();
            Replication replication = partition.services.replication();
            partition.raise(
                    now.onFollowerFetch(
                            fetch.brokerId(),
                            fetch.offset(),
                            fetch.startOffset(),
                            fetch.brokerEpoch(),
                            partition.services.time().nanoseconds(),
                            replication.maxLagNanos(),
                            eligibility),
                    true);
            if (known.logEndOffset() < end || known.logStartOffset() < start) {
                partition.followerMovedBack();
            }
            partition.completeLowWaits();
            propose(now.proposeExpansion(fetch.brokerId(), eligibility));
            if (now.withholds(fetch.brokerId())) {
                proposeAbsence(now);
            }
        });
    }

    /// Inside the mailbox.
    void proposeExpansion(LeaderState state) {
        Replication replication = partition.services.replication();
        propose(state.proposeAnyExpansion(
                partition.services.time().nanoseconds(), replication.maxLagNanos(), eligibility));
    }

    /// Inside the mailbox.
    private void proposeAbsence(LeaderState state) {
        propose(state.proposeAbsence(partition.services.time().nanoseconds(), eligibility, this::lastRecordEpoch));
    }

    /// Reads no file. The latest epoch may have no records, which only makes an election more cautious.
    private int lastRecordEpoch() {
        PartitionLog log = partition.log();
        LogView view = log.view();
        return view.logStartOffset() == view.logEndOffset()
                ? -1
                : log.lastRecordEpoch().orElse(view.latestEpoch());
    }

    /// Inside the mailbox.
    private void propose(LeaderState.@Nullable IsrProposal proposal) {
        if (proposal != null) {
            partition.services.replication().isrProposals().propose(partition, proposal);
        }
    }

    void checkFollowers() {
        if (!(partition.role() instanceof Role.Leader(LeaderState known, int epoch, int leader))
                || !known.hasFollowers()
                || partition.mailbox.isBlocked()) {
            return;
        }
        partition.mailbox.submit(() -> {
            if (partition.role() instanceof Role.Leader(LeaderState state, int now, int self)) {
                Replication replication = partition.services.replication();
                long nanos = partition.services.time().nanoseconds();
                partition.raise(state.onTick(nanos, replication.maxLagNanos(), eligibility), true);
                partition.completeLowWaits();
                propose(state.proposeShrink(nanos, replication.maxLagNanos(), eligibility));
                proposeExpansion(state);
                proposeAbsence(state);
            }
        });
    }

    /// [#checkFollowers], after which the partition is in the set only while it needs further checks.
    void checkFollowers(Set<TopicPartition> unsettled) {
        if (partition.mailbox.isBlocked()) {
            // Checks would pile up behind the write that hangs.
            unsettled.add(partition.topicPartition());
            return;
        }
        checkFollowers();
        partition.mailbox.submit(() -> {
            if (partition.role() instanceof Role.Leader leader
                    && !leader.state().isSettled()) {
                unsettled.add(partition.topicPartition());
            } else {
                unsettled.remove(partition.topicPartition());
                rejoins = unsettled;
                if (partition.isRetired()) {
                    // The entry may have been that of a new replica of the same name.
                    unsettled.add(partition.topicPartition());
                }
            }
        });
    }

    /// Inside the mailbox, after any change of the leader's state.
    void stateChanged() {
        if (rejoins != null && partition.role() instanceof Role.Leader) {
            rejoins.add(partition.topicPartition());
            rejoins = null;
        }
    }

    void isrAccepted(int leaderEpoch, int partitionEpoch, List<Integer> isr) {
        partition.mailbox.submit(() -> {
            if (partition.role() instanceof Role.Leader(LeaderState state, int epoch, int leader)
                    && epoch == leaderEpoch) {
                partition.raise(
                        state.onProposalAccepted(
                                partitionEpoch, isr, partition.services.time().nanoseconds()),
                        true);
                proposeExpansion(state);
            }
        });
    }

    void isrRejected(int leaderEpoch, int basePartitionEpoch) {
        partition.mailbox.submit(() -> {
            if (partition.role() instanceof Role.Leader(LeaderState state, int epoch, int leader)
                    && epoch == leaderEpoch) {
                LeaderState.IsrProposal withdrawal = state.withdraw(basePartitionEpoch);
                if (withdrawal != null) {
                    propose(withdrawal);
                } else {
                    partition.raise(state.onProposalRejected(basePartitionEpoch), true);
                }
            }
        });
    }

    long lowWatermark() {
        return partition.role() instanceof Role.Leader(LeaderState state, int epoch, int leader)
                ? state.lowWatermark(partition.logStartOffset(), eligibility)
                : -1L;
    }
}
