package io.moldau.metadata.partition;

import io.moldau.common.Uuid;

/// What the changes of one topic's partitions go by.
///
/// @param eligibleLeaders whether the partition keeps eligible leader replicas (KIP-966). Without them the last member
///     of an ISR stays in it, unless it has lost records
/// @param minInsyncReplicas the topic's `min.insync.replicas`
/// @param uncleanElection the topic's `unclean.leader.election.enable`
/// @param directories which log directories work, and which have room
/// @param reports what replicas have reported about their logs
/// @param storesUncleanEpoch whether the cluster's level has [PartitionRegistration#uncleanEpoch]
public record PartitionRules(
        boolean eligibleLeaders,
        int minInsyncReplicas,
        boolean uncleanElection,
        Directories directories,
        Reports reports,
        boolean storesUncleanEpoch) {

    /// Knows what the replicas of a partition without a leader have reported.
    @FunctionalInterface
    public interface Reports {

        ReportedLogs of(Uuid topicId, int partitionId, PartitionRegistration partition);
    }

    /// Knows whether a broker has a log directory that works.
    @FunctionalInterface
    public interface Directories {

        /// @param directory zero where the broker has not told where the replica is
        boolean isOnline(int brokerId, Uuid directory);

        /// Whether the directory takes records of clients; it does not while its disk is full.
        default boolean hasRoom(int brokerId, Uuid directory) {
            return true;
        }

        /// False for a broker that should lead only where no other in-sync replica can.
        default boolean shouldLead(int brokerId) {
            return true;
        }

        /// False if the follower is known to get no responses from that leader.
        default boolean reaches(int follower, int leader) {
            return true;
        }
    }

    /// Below level 10.
    public PartitionRules(
            boolean eligibleLeaders,
            int minInsyncReplicas,
            boolean uncleanElection,
            Directories directories,
            Reports reports) {
        this(eligibleLeaders, minInsyncReplicas, uncleanElection, directories, reports, false);
    }

    /// No broker reports its logs.
    public PartitionRules(
            boolean eligibleLeaders, int minInsyncReplicas, boolean uncleanElection, Directories directories) {
        this(
                eligibleLeaders,
                minInsyncReplicas,
                uncleanElection,
                directories,
                (topicId, partitionId, partition) -> ReportedLogs.UNAVAILABLE);
    }

    /// All directories work.
    public PartitionRules(boolean eligibleLeaders, int minInsyncReplicas, boolean uncleanElection) {
        this(eligibleLeaders, minInsyncReplicas, uncleanElection, (brokerId, directory) -> true);
    }

    /// From this size of the ISR on, the high watermark moves and replicas outside the ISR fall behind it.
    public int minIsr(int replicas) {
        return Math.min(minInsyncReplicas, replicas);
    }

    public LeaderElector.Mode mode() {
        return uncleanElection ? LeaderElector.Mode.UNCLEAN : LeaderElector.Mode.ONLINE;
    }
}
