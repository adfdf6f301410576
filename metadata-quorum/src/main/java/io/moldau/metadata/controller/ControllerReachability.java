package io.moldau.metadata.controller;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/// Decides whether the active controller hands over instead of fencing. Ratis pushes, so a leader that nobody can
/// connect to keeps leading; it would fence every healthy broker.
///
/// The successor has not heard the silent brokers either, so it fences them if they are really gone.
///
/// Pure. Owned by the controller's thread, and kept across activations.
final class ControllerReachability {
    /// After a handover that failed, or came back to this node, the brokers are fenced.
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private boolean handedOver;
    private long handedOverNanos;

    /// A result of true counts as an attempt.
    ///
    /// @param brokers the unfenced ones in other processes
    /// @param silent whether a broker's heartbeats are long overdue
    /// @param unheard whether it has never contacted this controller in this term
    /// @param reachedByVoter whether another voter's requests reach this controller
    boolean shouldHandOver(
            List<Integer> brokers, IntPredicate silent, IntPredicate unheard, boolean reachedByVoter, long nowNanos) {
        List<Integer> missing = brokers.stream().filter(silent::test).toList();
        boolean lostMost = missing.size() > Math.max(1, brokers.size() / 2)
                && !missing.stream().allMatch(unheard::test);
        boolean hearsNobody = !reachedByVoter && !missing.isEmpty() && missing.size() == brokers.size();
        boolean suspect = lostMost || hearsNobody;
        if (!suspect || (handedOver && nowNanos - handedOverNanos < PAUSE_NANOS)) {
            return false;
        }
        handedOver = true;
        handedOverNanos = nowNanos;
        return true;
    }
}
