package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.message.ControllerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Recognizes a fixed voter that was present while the others founded the cluster, but was slower to decide.
///
/// Its own survey then finds logs, as it would after a lost disk. But if it has seen the same processes without a log
/// before, all entries are younger than this process, and it cannot have forgotten any. Pure; owned by the admission's
/// thread.
final class FoundingWitness {

    private final List<Integer> voters;
    private final Map<Integer, ControllerStatus> first = new HashMap<>();
    private boolean refuted;

    /// @param voters the ids of the fixed voters, this one included; empty in a dynamic quorum
    FoundingWitness(List<Integer> voters) {
        this.voters = voters;
    }

    /// Takes a status from a request or a response, or this controller's own.
    void observe(ControllerStatus status) {
        int id = status.getController().getControllerId();
        if (voters.contains(id)) {
            ControllerStatus earliest = first.computeIfAbsent(id, _ -> status);
            refuted |= earliest.getHasLog()
                    || !earliest.getEvidence().isEmpty()
                    || !earliest.getFixedVotersList().equals(voters)
                    // A restart may have brought an older disk back.
                    || earliest.getStartedMs() != status.getStartedMs()
                    || earliest.getStartedNanos() != status.getStartedNanos();
        }
    }

    boolean sawAllEmpty() {
        return !refuted && !voters.isEmpty() && first.keySet().containsAll(voters);
    }
}
