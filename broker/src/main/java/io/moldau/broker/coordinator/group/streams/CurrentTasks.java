package io.moldau.broker.coordinator.group.streams;

import io.moldau.broker.coordinator.group.consumer.CurrentAssignment;
import io.moldau.broker.coordinator.group.consumer.MemberState;

/// Where a member of a streams group is: the epoch it is in and the tasks it may have.
///
/// @param epoch what the member names in its heartbeats, with the special values of [CurrentAssignment]
/// @param previousEpoch what it names if it missed the answer that told it the epoch
/// @param assigned what it has
/// @param pendingRevocation what it must give up before it can go on
public record CurrentTasks(
        int epoch, int previousEpoch, MemberState state, HeldTasks assigned, HeldTasks pendingRevocation) {

    /// Of a member that has just come.
    public static final CurrentTasks NEW =
            new CurrentTasks(CurrentAssignment.JOINING, 0, MemberState.STABLE, HeldTasks.NONE, HeldTasks.NONE);

    /// Whether nothing is left to do to have what the target of this epoch gives.
    public boolean isReconciledTo(int targetEpoch) {
        return state == MemberState.STABLE && epoch == targetEpoch;
    }
}
