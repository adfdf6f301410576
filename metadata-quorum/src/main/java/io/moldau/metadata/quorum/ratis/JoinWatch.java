package io.moldau.metadata.quorum.ratis;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Reports a controller that is meant to vote and does not, although the quorum has a leader. [#observe] belongs to
/// the quorum's watching thread; the rest is for any.
final class JoinWatch {

    /// Longer than a join that has to remove the node's earlier directory first.
    static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final String SUBJECT = "controller";

    private final Hazards hazards;
    private boolean counting;
    private long sinceNanos;
    private volatile boolean startEnded;

    JoinWatch(Hazards hazards) {
        this.hazards = hazards;
    }

    /// @param pending why it does not count as a voter yet
    void observe(boolean hasLeader, Optional<String> pending, long nowNanos) {
        if (pending.isEmpty()) {
            counting = false;
        } else if (hasLeader && !counting) {
            counting = true;
            sinceNanos = nowNanos;
        }
        if (counting && nowNanos - sinceNanos >= OVERDUE_NANOS) {
            startEnded = true;
            hazards.raiseForController(
                    Hazard.VOTER_NOT_JOINED,
                    SUBJECT,
                    pending.orElseThrow() + " Stop no other controller meanwhile. Check 'moldau quorum status', and"
                            + " that the leader can connect to this controller while it is not ready.");
        } else {
            hazards.clear(Hazard.VOTER_NOT_JOINED, SUBJECT);
        }
    }

    /// Stays true, so that a broker in this process remains in service whatever its controller does later.
    ///
    /// @param endsNow the controller has taken its place, or another hazard says why it cannot
    boolean hasStartEnded(boolean endsNow) {
        if (endsNow) {
            startEnded = true;
        }
        return startEnded;
    }
}
