package io.moldau.metadata.controller;

import java.util.List;
import java.util.function.IntPredicate;

/// Decides whether the active controller hands over instead of fencing. Ratis pushes, so a leader that nobody can
/// connect to keeps leading; it would fence every healthy broker.
///
/// If the silent brokers are really gone, the successor has never heard them, and fences them once it hears another.
/// If all are gone, the first controller that is active for a second time does. It hands over once more, since
/// brokers that cannot reach it would stay fenced.
///
/// Pure. Owned by the controller's thread, and kept across activations.
final class ControllerReachability {
    /// Longer than a round through five voters. After a handover that failed or came back, the brokers are fenced.
    private static final int PAUSE_SESSIONS = 7;

    enum Decision {
        FENCE,
        HAND_OVER,
        FENCE_AND_HAND_OVER
    }

    private final long sessionNanos;
    private boolean handedOver;
    private long handedOverNanos;
    private long reachedNanos;

    ControllerReachability(long sessionNanos) {
        this.sessionNanos = sessionNanos;
    }

    /// The controller has become active, or another process has reached it.
    void reached(long nowNanos) {
        reachedNanos = nowNanos;
    }

    /// Whether nothing has reached the controller for a session. With all brokers fenced no session ends, so
    /// [#decide] is never called. A result of true starts another session.
    boolean isUnreached(long nowNanos) {
        boolean unreached = nowNanos - reachedNanos >= sessionNanos;
        if (unreached) {
            reachedNanos = nowNanos;
        }
        return unreached;
    }

    /// A result of [Decision#HAND_OVER] counts as an attempt.
    ///
    /// @param brokers the unfenced ones in other processes
    /// @param silent whether a broker's heartbeats are long overdue
    /// @param unheard whether it has never contacted this controller in this term
    /// @param reachedByVoter whether another voter's requests reach this controller
    Decision decide(
            List<Integer> brokers, IntPredicate silent, IntPredicate unheard, boolean reachedByVoter, long nowNanos) {
        List<Integer> missing = brokers.stream().filter(silent::test).toList();
        boolean neverHeard = missing.stream().allMatch(unheard::test);
        boolean lostMost = missing.size() > Math.max(1, brokers.size() / 2) && !neverHeard;
        boolean hearsNobody = !missing.isEmpty() && missing.size() == brokers.size() && (neverHeard || !reachedByVoter);
        if (!lostMost && !hearsNobody) {
            return Decision.FENCE;
        }
        if (handedOver && (nowNanos - handedOverNanos) / PAUSE_SESSIONS < sessionNanos) {
            return Decision.FENCE_AND_HAND_OVER;
        }
        handedOver = true;
        handedOverNanos = nowNanos;
        return Decision.HAND_OVER;
    }
}
