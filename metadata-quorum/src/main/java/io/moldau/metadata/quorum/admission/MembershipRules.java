package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission.MemberState;
import java.util.Collection;

/// What the other controllers' statuses say about the current voters. Pure.
final class MembershipRules {

    private MembershipRules() {}

    /// Whether a leader has committed voters without this one. A status that is older than this voter's log proves
    /// nothing: it may have been added since.
    static boolean isRemoved(MemberState own, Collection<ControllerStatus> others) {
        return others.stream()
                .anyMatch(other -> other.getVotersSettled()
                        && !other.getVotersList().contains(own.key())
                        && AdmissionRules.mayShareHistory(other, own.incarnation())
                        && new LogPosition(other.getCommittedTerm(), other.getCommittedIndex()).reaches(own.last()));
    }

    /// Whether the two differ only in that one has dropped `controller.quorum.voters`, as during the rolling restart
    /// that makes a quorum dynamic.
    static boolean isConversion(ControllerStatus one, ControllerStatus other) {
        return hasDropped(one, other) || hasDropped(other, one);
    }

    private static boolean hasDropped(ControllerStatus dynamic, ControllerStatus fixed) {
        return dynamic.getFixedVotersCount() == 0
                && dynamic.getVotersCount() > 0
                && dynamic.getVotersList().stream().allMatch(Voter::isFixed)
                && dynamic.getVotersList().stream()
                        .sorted()
                        .toList()
                        .equals(fixed.getFixedVotersList().stream()
                                .map(String::valueOf)
                                .sorted()
                                .toList());
    }

    /// How many voters a controller that lost its log must reckon with: the quorum may have outgrown its settings.
    static int largestQuorum(int own, Collection<ControllerStatus> others) {
        return others.stream().mapToInt(ControllerStatus::getVotersCount).reduce(own, Math::max);
    }
}
