package io.moldau.broker.replica;

import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;

/// Decides whether the log of a replica that a reassignment, or its cancellation, has removed may be deleted. Pure.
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
}
