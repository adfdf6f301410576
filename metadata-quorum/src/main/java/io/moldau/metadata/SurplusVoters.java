package io.moldau.metadata;

import io.moldau.metadata.quorum.QuorumDescription;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Which voters leave the quorum without an operator. Pure.
///
/// The voters with the lowest ids always stay, because a StatefulSet removes its last pods first. If any voter could
/// leave, a restart of all could end with only those voters that the next scale-down takes away.
///
/// @param minimum `moldau.quorum.min.voters`; 0 if no voter leaves by itself
/// @param silenceMs `moldau.quorum.surplus.voter.timeout.ms`
public record SurplusVoters(int minimum, long silenceMs) {

    boolean isSurplus(int nodeId, Collection<Integer> voters) {
        return minimum > 0
                && voters.contains(nodeId)
                && voters.stream().filter(id -> id < nodeId).count() >= minimum;
    }

    /// The surplus voter that the leader removes next.
    ///
    /// @param leadingSinceMs a voter that this leader has never heard is silent since then
    Optional<QuorumDescription.Replica> dead(List<QuorumDescription.Replica> voters, long leadingSinceMs, long nowMs) {
        List<Integer> ids =
                voters.stream().map(QuorumDescription.Replica::nodeId).toList();
        return voters.stream()
                .filter(voter -> isSurplus(voter.nodeId(), ids))
                .filter(voter -> nowMs - Math.max(voter.lastFetchMs(), leadingSinceMs) > silenceMs)
                .max(Comparator.comparingInt(QuorumDescription.Replica::nodeId));
    }
}
