package io.moldau.metadata.partition;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PartitionRecord;
import java.util.List;

/// What the controller has decided about one partition.
///
/// @param replicas in order of preference; the first is the preferred leader
/// @param directories the log directory of each replica, in the order of `replicas`
/// @param isr the in-sync replicas
/// @param removingReplicas leaving in a reassignment that is going on
/// @param addingReplicas joining in a reassignment that is going on
/// @param elr eligible leader replicas: not in sync, yet known to hold every committed record (KIP-966)
/// @param lastKnownElr the leader that was lost last, for an unclean choice
/// @param leader a broker id or [#NO_LEADER]
/// @param leaderEpoch rises with every election, even of the same leader
/// @param partitionEpoch rises with every change; guards AlterPartition
/// @param placed who chose the replicas
/// @param uncleanEpoch the first leader epoch after the last unclean election or loss of the only replica's files, 0 if
///     none is known. A log that ends in an earlier epoch may have committed records that the replicas lack
/// @param absent replicas that get no records, with the position that their logs cannot be beyond
/// @param deleted records that a replica may still have, although they are deleted
/// @param history where it was added again or renamed
public record PartitionRegistration(
        List<Integer> replicas,
        List<Uuid> directories,
        List<Integer> isr,
        List<Integer> removingReplicas,
        List<Integer> addingReplicas,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        int leader,
        LeaderRecoveryState leaderRecoveryState,
        int leaderEpoch,
        int partitionEpoch,
        Placed placed,
        int uncleanEpoch,
        List<AbsentReplica> absent,
        DeletedPrefix deleted,
        PartitionHistory history) {

    /// Without a history.
    public PartitionRegistration(
            List<Integer> replicas,
            List<Uuid> directories,
            List<Integer> isr,
            List<Integer> removingReplicas,
            List<Integer> addingReplicas,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int leader,
            LeaderRecoveryState leaderRecoveryState,
            int leaderEpoch,
            int partitionEpoch,
            Placed placed,
            int uncleanEpoch,
            List<AbsentReplica> absent,
            DeletedPrefix deleted) {
        this(
                replicas,
                directories,
                isr,
                removingReplicas,
                addingReplicas,
                elr,
                lastKnownElr,
                leader,
                leaderRecoveryState,
                leaderEpoch,
                partitionEpoch,
                placed,
                uncleanEpoch,
                absent,
                deleted,
                PartitionHistory.NONE);
    }

    /// Without a deleted prefix.
    public PartitionRegistration(
            List<Integer> replicas,
            List<Uuid> directories,
            List<Integer> isr,
            List<Integer> removingReplicas,
            List<Integer> addingReplicas,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int leader,
            LeaderRecoveryState leaderRecoveryState,
            int leaderEpoch,
            int partitionEpoch,
            Placed placed,
            int uncleanEpoch,
            List<AbsentReplica> absent) {
        this(
                replicas,
                directories,
                isr,
                removingReplicas,
                addingReplicas,
                elr,
                lastKnownElr,
                leader,
                leaderRecoveryState,
                leaderEpoch,
                partitionEpoch,
                placed,
                uncleanEpoch,
                absent,
                DeletedPrefix.NONE);
    }

    /// Without absent replicas.
    public PartitionRegistration(
            List<Integer> replicas,
            List<Uuid> directories,
            List<Integer> isr,
            List<Integer> removingReplicas,
            List<Integer> addingReplicas,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int leader,
            LeaderRecoveryState leaderRecoveryState,
            int leaderEpoch,
            int partitionEpoch,
            Placed placed,
            int uncleanEpoch) {
        this(
                replicas,
                directories,
                isr,
                removingReplicas,
                addingReplicas,
                elr,
                lastKnownElr,
                leader,
                leaderRecoveryState,
                leaderEpoch,
                partitionEpoch,
                placed,
                uncleanEpoch,
                List.of());
    }

    /// Without an unclean epoch.
    public PartitionRegistration(
            List<Integer> replicas,
            List<Uuid> directories,
            List<Integer> isr,
            List<Integer> removingReplicas,
            List<Integer> addingReplicas,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int leader,
            LeaderRecoveryState leaderRecoveryState,
            int leaderEpoch,
            int partitionEpoch,
            Placed placed) {
        this(
                replicas,
                directories,
                isr,
                removingReplicas,
                addingReplicas,
                elr,
                lastKnownElr,
                leader,
                leaderRecoveryState,
                leaderEpoch,
                partitionEpoch,
                placed,
                0);
    }

    /// As placed at its creation.
    public PartitionRegistration(
            List<Integer> replicas,
            List<Uuid> directories,
            List<Integer> isr,
            List<Integer> removingReplicas,
            List<Integer> addingReplicas,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int leader,
            LeaderRecoveryState leaderRecoveryState,
            int leaderEpoch,
            int partitionEpoch) {
        this(
                replicas,
                directories,
                isr,
                removingReplicas,
                addingReplicas,
                elr,
                lastKnownElr,
                leader,
                leaderRecoveryState,
                leaderEpoch,
                partitionEpoch,
                Placed.AT_CREATION);
    }

    public static final int NO_LEADER = -1;

    /// In place of a log directory: the broker has lost what it had of the partition, though its directories work
    /// (Kafka's DirectoryId.LOST).
    public static final Uuid LOST = new Uuid(0L, 1L);

    public static PartitionRegistration from(PartitionRecord record) {
        return new PartitionRegistration(
                ints(record.getReplicasList()),
                MetadataRecords.uuids(record.getDirectoriesList()),
                ints(record.getIsrList()),
                ints(record.getRemovingReplicasList()),
                ints(record.getAddingReplicasList()),
                ints(record.getEligibleLeaderReplicasList()),
                ints(record.getLastKnownElrList()),
                record.getLeader(),
                LeaderRecoveryState.of(record.getLeaderRecoveryState()),
                record.getLeaderEpoch(),
                record.getPartitionEpoch(),
                record.hasPlaced() ? Placed.from(record.getPlaced()) : Placed.AT_CREATION,
                record.getUncleanEpoch(),
                AbsentReplica.from(record.getAbsentList()),
                DeletedPrefix.from(record.getDeleted()),
                PartitionHistory.from(record.getHistory()));
    }

    /// The registration after a change.
    public PartitionRegistration merge(PartitionChangeRecord change) {
        List<Integer> newReplicas =
                change.hasReplicas() ? ints(change.getReplicas().getIdsList()) : replicas;
        List<Uuid> newDirectories = change.hasDirectories()
                ? MetadataRecords.uuids(change.getDirectories().getIdsList())
                : directories;
        return new PartitionRegistration(
                newReplicas,
                newDirectories,
                change.hasIsr() ? ints(change.getIsr().getIdsList()) : isr,
                change.hasRemovingReplicas() ? ints(change.getRemovingReplicas().getIdsList()) : removingReplicas,
                change.hasAddingReplicas() ? ints(change.getAddingReplicas().getIdsList()) : addingReplicas,
                change.hasEligibleLeaderReplicas()
                        ? ints(change.getEligibleLeaderReplicas().getIdsList())
                        : elr,
                change.hasLastKnownElr() ? ints(change.getLastKnownElr().getIdsList()) : lastKnownElr,
                change.hasLeader() ? change.getLeader() : leader,
                change.hasLeaderRecoveryState()
                        ? LeaderRecoveryState.of(change.getLeaderRecoveryState())
                        : leaderRecoveryState,
                change.hasLeader() ? leaderEpoch + 1 : leaderEpoch,
                partitionEpoch + 1,
                change.hasPlaced() ? Placed.from(change.getPlaced()) : placed,
                change.hasUncleanEpoch() ? change.getUncleanEpoch() : uncleanEpoch,
                change.hasAbsent() ? AbsentReplica.from(change.getAbsent().getReplicasList()) : absent,
                change.hasDeleted() ? DeletedPrefix.from(change.getDeleted()) : deleted,
                history);
    }

    /// With the current leader epoch as the first under a new name.
    public PartitionRegistration renamed(long deletedMs) {
        return from(toRecord(Id.getDefaultInstance(), 0).toBuilder()
                .setHistory(history.toRecord().toBuilder()
                        .setRenamedEpoch(leaderEpoch)
                        .setDeletedMs(deletedMs))
                .build());
    }

    public PartitionRecord toRecord(Id topicId, int partitionId) {
        PartitionRecord.Builder record = PartitionRecord.newBuilder()
                .setTopicId(topicId)
                .setPartitionId(partitionId)
                .addAllReplicas(replicas)
                .addAllDirectories(MetadataRecords.ids(directories))
                .addAllIsr(isr)
                .addAllRemovingReplicas(removingReplicas)
                .addAllAddingReplicas(addingReplicas)
                .addAllEligibleLeaderReplicas(elr)
                .addAllLastKnownElr(lastKnownElr)
                .setLeader(leader)
                .setLeaderRecoveryState(leaderRecoveryState.toRecord())
                .setLeaderEpoch(leaderEpoch)
                .setPartitionEpoch(partitionEpoch)
                .setUncleanEpoch(uncleanEpoch)
                .addAllAbsent(AbsentReplica.toRecords(absent).getReplicasList());
        if (!deleted.equals(DeletedPrefix.NONE)) {
            record.setDeleted(deleted.toRecord());
        }
        if (!history.equals(PartitionHistory.NONE)) {
            record.setHistory(history.toRecord());
        }
        return (placed.equals(Placed.AT_CREATION) ? record : record.setPlaced(placed.toRecord())).build();
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /// The replica that should lead when all are well.
    public int preferredReplica() {
        return replicas.isEmpty() ? NO_LEADER : replicas.getFirst();
    }

    /// The log directory the broker keeps this replica in, or zero if it is not a replica or none is assigned.
    public Uuid directory(int brokerId) {
        int i = replicas.indexOf(brokerId);
        return i < 0 || i >= directories.size() ? Uuid.ZERO : directories.get(i);
    }

    public boolean isReassigning() {
        return !removingReplicas.isEmpty() || !addingReplicas.isEmpty();
    }

    /// Whether the balancer started the reassignment that is running.
    public boolean isBalancing() {
        return isReassigning() && placed.byBalancer();
    }

    /// The replicas when the running reassignment has ended.
    public List<Integer> targetReplicas() {
        return removingReplicas.isEmpty()
                ? replicas
                : replicas.stream().filter(id -> !removingReplicas.contains(id)).toList();
    }

    /// The replicas before the running reassignment began.
    public List<Integer> originalReplicas() {
        return addingReplicas.isEmpty()
                ? replicas
                : replicas.stream().filter(id -> !addingReplicas.contains(id)).toList();
    }

    private static List<Integer> ints(List<Integer> list) {
        return List.copyOf(list);
    }
}
