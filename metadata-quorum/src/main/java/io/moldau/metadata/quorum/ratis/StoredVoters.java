package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.Voter;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Compares the voters in the metadata log with `controller.quorum.voters`. Pure.
final class StoredVoters {

    /// How a quorum of fixed voters becomes one that can change.
    static final String CONVERSION = "To change the voters, run 'moldau upgrade finalize', then restart each controller"
            + " with controller.quorum.bootstrap.servers in place of controller.quorum.voters.";

    private StoredVoters() {}

    /// Why a controller must not run with these settings, and what to do; empty if it may.
    ///
    /// @param stored empty if the log names none yet
    /// @param fixed those of `controller.quorum.voters`; empty if that is not set
    static Optional<String> mismatch(Collection<Voter> stored, Collection<Voter> fixed) {
        boolean storedFixed = stored.stream().allMatch(voter -> Voter.isFixed(voter.key()));
        if (stored.isEmpty() || fixed.isEmpty() || (storedFixed && ids(stored).equals(ids(fixed)))) {
            return Optional.empty();
        }
        String cause = "The voters in the metadata log are " + ids(stored) + ", but controller.quorum.voters names "
                + ids(fixed) + ". ";
        if (storedFixed) {
            return Optional.of(cause + "The ids in that setting cannot change; their addresses can. Set"
                    + " controller.quorum.voters=" + setting(stored) + ", with the present addresses. " + CONVERSION);
        }
        return Optional.of(cause
                + "This quorum is dynamic: remove that setting, and name the controllers in"
                + " controller.quorum.bootstrap.servers. Start each new controller with 'moldau start --join"
                + " HOST:PORT', or run 'moldau quorum add ID' for it.");
    }

    /// Why a fixed voter whose directory is below level 2 cannot drop the setting; empty if the node is no such voter.
    static Optional<String> tooEarlyToConvert(Collection<Voter> stored, int nodeId) {
        if (stored.stream().noneMatch(voter -> voter.nodeId() == nodeId && Voter.isFixed(voter.key()))) {
            return Optional.empty();
        }
        return Optional.of("The voters in the metadata log are " + ids(stored)
                + ", but controller.quorum.voters is not set, and this controller has not seen level 2 of"
                + " moldau.version. Set controller.quorum.voters=" + setting(stored)
                + ", with the present addresses, and start it. " + CONVERSION);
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
