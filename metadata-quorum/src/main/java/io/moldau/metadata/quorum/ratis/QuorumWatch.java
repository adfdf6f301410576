package io.moldau.metadata.quorum.ratis;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.quorum.Voter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Reports a controller that has no leader, or other voters than its settings name. [#observe] belongs to the quorum's
/// watching thread; the rest is for any.
final class QuorumWatch {

    private static final String SUBJECT = "metadata quorum";
    /// Several election timeouts: an ordinary failover is no hazard.
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Hazards hazards;
    private long ledNanos;
    private volatile boolean hadLeader;

    QuorumWatch(Hazards hazards, long nowNanos) {
        this.hazards = hazards;
        this.ledNanos = nowNanos;
    }

    /// @param waiting the controller waits for its admission, which reports why
    void observe(boolean hasLeader, boolean waiting, List<Voter> voters, long nowNanos) {
        hasHadLeader(hasLeader);
        if (hasLeader || waiting) {
            ledNanos = nowNanos;
            hazards.clear(Hazard.NO_QUORUM, SUBJECT);
        } else if (nowNanos - ledNanos >= LEADERLESS_NANOS) {
            hazards.raise(Hazard.NO_QUORUM, SUBJECT, leaderless(voters));
        }
    }

    boolean hasHadLeader(boolean hasOneNow) {
        if (hasOneNow) {
            hadLeader = true;
        }
        return hadLeader;
    }

    /// @param mismatch between the voters that a leader has sent and the settings
    void votersAre(Optional<String> mismatch) {
        mismatch.ifPresentOrElse(
                text -> hazards.raise(Hazard.VOTERS_MISMATCH, SUBJECT, text),
                () -> hazards.clear(Hazard.VOTERS_MISMATCH, SUBJECT));
    }

    private static String leaderless(List<Voter> voters) {
        if (voters.isEmpty()) {
            return "This controller is not a voter and finds no leader of the metadata quorum. Check"
                    + " controller.quorum.bootstrap.servers, and that a majority of the voters runs. If a majority is lost for good, see 'moldau quorum recover --help'.";
        }
        List<String> named = voters.stream()
                .map(voter -> voter.nodeId() + "@" + voter.host() + ":" + voter.port())
                .sorted()
                .toList();
        return "The metadata quorum has no leader, so no metadata can change. It needs " + (voters.size() / 2 + 1)
                + " of the voters " + named + " running with their logs: start them, check these addresses, and see"
                + " what /ready says on each. If you have stopped voters that were restored from a backup, restart all"
                + " the others. Do not empty any directory. If a majority is lost for good, see 'moldau quorum recover --help'.";
    }
}
