package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.Voter;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Compares the voters in the metadata log with `controller.quorum.voters`. Pure.
final class StoredVoters {

    private StoredVoters() {}

    /// Why a controller must not run with these settings, and what to do; empty if it may.
    ///
    /// @param stored empty if the log names none yet
    /// @param fixed those of `controller.quorum.voters`; empty if that is not set
    static Optional<String> mismatch(Collection<Voter> stored, Collection<Voter> fixed) {
        boolean storedFixed = stored.stream().anyMatch(voter -> Voter.isFixed(voter.key()));
        if (stored.isEmpty() || (storedFixed ? ids(stored).equals(ids(fixed)) : fixed.isEmpty())) {
            return Optional.empty();
        }
        String cause = "The voters in the metadata log are " + ids(stored) + ", but controller.quorum.voters "
                + (fixed.isEmpty() ? "is not set" : "names " + ids(fixed)) + ". ";
        if (storedFixed) {
            return Optional.of(cause
                    + "The ids of a quorum that was founded with controller.quorum.voters cannot change; their"
                    + " addresses can. Set controller.quorum.voters=" + setting(stored)
                    + ", with the present addresses. Further nodes can join with process.roles=broker.");
        }
        return Optional.of(cause
                + "This quorum was founded without that setting, and grows without it: start this node as before, with"
                + " a controller listener that others can reach; start each new controller with"
                + " controller.quorum.bootstrap.servers naming that listener; then run 'moldau quorum add ID'.");
    }

    private static List<Integer> ids(Collection<Voter> voters) {
        return voters.stream().map(Voter::nodeId).sorted().toList();
    }

    private static String setting(Collection<Voter> voters) {
        return voters.stream()
                .map(voter -> voter.nodeId() + "@" + voter.host() + ":" + voter.port())
                .sorted()
                .collect(Collectors.joining(","));
    }
}
