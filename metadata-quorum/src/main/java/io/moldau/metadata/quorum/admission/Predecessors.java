package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collection;
import java.util.List;

/// What the statuses of other controllers show of the quorums that a recovery was to replace. Pure.
final class Predecessors {

    private Predecessors() {}

    /// Whether one of them has a leader, or enough voters to elect one.
    static boolean isAnyWorking(MetadataRecovery recovery, Collection<ControllerStatus> statuses) {
        List<ControllerStatus> voters = statuses.stream()
                .filter(status -> recovery.supersedes(incarnation(status)))
                .filter(status -> !status.getSupersededIncarnationsList().contains(status.getIncarnation()))
                .toList();
        return voters.stream().anyMatch(voter -> voter.getVotersSettled() || hasMajority(voter, voters));
    }

    private static boolean hasMajority(ControllerStatus voter, List<ControllerStatus> running) {
        long count = running.stream()
                .filter(other -> incarnation(other).equals(incarnation(voter)))
                .map(ControllerStatus::getKey)
                .filter(voter.getVotersList()::contains)
                .distinct()
                .count();
        return count > voter.getVotersCount() / 2;
    }

    private static Uuid incarnation(ControllerStatus status) {
        return MetadataRecords.uuid(status.getIncarnation());
    }
}
