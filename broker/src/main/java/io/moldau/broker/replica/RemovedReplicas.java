package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Decides whether the log of a replica that a reassignment, or its cancellation, has removed may be deleted.
final class RemovedReplicas {

    private RemovedReplicas() {}

    /// Only a leader that is neither fenced nor just elected uncleanly shows that this log is not the last copy. A
    /// replica that is merely eligible may be on a disk that never comes back.
    ///
    /// @param partition without the removed replica
    static boolean areRedundant(MetadataImage image, PartitionRegistration partition) {
        BrokerRegistration leader = image.cluster().broker(partition.leader());
        boolean away = !partition.hasLeader() || (leader != null && leader.fenced());
        return !away && partition.leaderRecoveryState() == LeaderRecoveryState.RECOVERED;
    }

    /// Whether the remaining replicas descend from the log, and so have its committed records. After an unclean
    /// election or a lost volume they descend only from a log that has taken part since.
    static boolean descendFrom(PartitionLog log, PartitionRegistration partition) {
        if (partition.uncleanEpoch() == 0) {
            return true;
        }
        // Opening a log in doubt would hold up the metadata.
        return !log.isInDoubt()
                && log.refusal() == null
                && (log.electionEpoch() >= partition.uncleanEpoch()
                        || log.view().localLogStartOffset() == log.logEndOffset());
    }

    /// A running replica also knows whom it has copied from. A partial copy ends in an old epoch all the same.
    static boolean descendFrom(Partition replica, PartitionRegistration partition) {
        return replica.followerAppends.matchedEpoch() >= partition.uncleanEpoch()
                || descendFrom(replica.log(), partition);
    }

    /// Whether the replica was in sync until its removal. An idle partition's log has no later epoch to show that.
    static boolean wasInSync(int brokerId, @Nullable PartitionRegistration before, PartitionRegistration now) {
        return before != null && before.isr().contains(brokerId) && before.uncleanEpoch() == now.uncleanEpoch();
    }
}
