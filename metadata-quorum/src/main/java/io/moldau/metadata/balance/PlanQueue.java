package io.moldau.metadata.balance;

import io.moldau.metadata.balance.BalancePlanner.Scope;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What is left of the current plan, and when the next one is due. A plan is carried out to its end, since a
/// new one would stop as soon as the brokers are just within the tolerance.
///
/// Owned by the controller's thread. Times are monotonic.
public final class PlanQueue {

    /// In one tick, so that clients look up few new leaders at a time.
    private static final int MAX_LEADER_CHANGES = 50;

    private static final int MAX_COPIES = 1_000;

    /// Planning takes at most one part in so many of the time.
    private static final int IDLE_FACTOR = 20;

    private final List<Move> moves = new ArrayList<>();
    private List<Blocker> blockers = List.of();
    private long bytes;

    /// Null until a plan is made, and when it no longer holds.
    private @Nullable Scope scope;

    private long plannedMs;
    private long durationMs;
    private boolean hadMoves;
    private boolean hadDrainWork;

    public void invalidate() {
        scope = null;
        moves.clear();
        bytes = 0;
    }

    public void set(BalancePlan plan, Scope planned, long startedMs, long nowMs) {
        invalidate();
        moves.addAll(plan.moves());
        blockers = plan.blockers();
        bytes = moves.stream().mapToLong(Move::bytes).sum();
        hadDrainWork = !blockers.isEmpty() || moves.stream().anyMatch(move -> move.cause() == Cause.DRAIN);
        hadMoves = !moves.isEmpty();
        scope = planned;
        plannedMs = nowMs;
        durationMs = nowMs - startedMs;
    }

    /// @param balances whether moves for balance may start
    /// @param moving whether moves are running
    public boolean isDue(Scope wanted, boolean balances, boolean moving, BalanceSettings settings, long nowMs) {
        long ageMs = nowMs - plannedMs;
        if (scope == null) {
            return true;
        }
        if (!moves.isEmpty() && mayStart(moves.getFirst(), balances)) {
            // Sizes and free space change.
            return ageMs > 2 * settings.stuckMs();
        }
        long periodMs = hadDrainWork || moving
                ? settings.busyIntervalMs()
                : (hadMoves && balances ? 1L : 6L) * settings.intervalMs();
        return scope != wanted || ageMs > Math.max(periodMs, IDLE_FACTOR * durationMs);
    }

    /// Whether the last plan was made for this scope, still holds, and had no move.
    public boolean isEvenIn(Scope wanted) {
        return scope == wanted && !hadMoves;
    }

    private boolean mayStart(Move move, boolean balances) {
        return balances || scope == Scope.REPAIRS || move.cause() == Cause.DRAIN;
    }

    /// Removes and returns the moves that start now.
    public List<Move> take(boolean balances, Predicate<Move> admission) {
        var copies = new ArrayList<Move>();
        var leaders = new ArrayList<Move>();
        moves.removeIf(move -> mayStart(move, balances)
                && (move.copies()
                        ? copies.size() < MAX_COPIES && admission.test(move) && copies.add(move)
                        : leaders.size() < MAX_LEADER_CHANGES && leaders.add(move)));
        copies.forEach(move -> bytes -= move.bytes());
        copies.addAll(leaders);
        return copies;
    }

    public int size() {
        return moves.size();
    }

    public long bytes() {
        return bytes;
    }

    public int blockedReplicas() {
        return blockers.size();
    }

    /// An immutable copy.
    public BalancePlan remaining() {
        return new BalancePlan(List.copyOf(moves), blockers);
    }
}
