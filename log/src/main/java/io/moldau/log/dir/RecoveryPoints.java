package io.moldau.log.dir;

import io.moldau.log.PartitionLog;
import io.moldau.log.space.SpaceLevel;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;

/// Advances the recovery points of all logs in rounds. After a power loss, a corrupt batch above that point can pass
/// for a torn write and cost all later records, so it must not trail a quiet log by a whole segment. One thread.
final class RecoveryPoints {

    /// After so many rounds a log's records are fsynced. A busy log rolls its segment sooner, and costs nothing here.
    static final int MAX_ROUNDS_UNFLUSHED = 10;

    /// For how many rounds the recovery point has stayed below an offset.
    private record Lag(long offset, int rounds) {}

    private final Predicate<PartitionLog> isOnline;
    private final Queue<PartitionLog> due = new ArrayDeque<>();
    private Map<PartitionLog, Lag> previousLags = Map.of();
    private Map<PartitionLog, Lag> lags = new HashMap<>();

    RecoveryPoints(Predicate<PartitionLog> isOnline) {
        this.isOnline = isOnline;
    }

    /// Does nothing while the last round is unfinished.
    void beginRound(Collection<PartitionLog> logs) {
        if (due.isEmpty()) {
            previousLags = lags;
            lags = new HashMap<>();
            due.addAll(logs);
        }
    }

    boolean hasNext() {
        return !due.isEmpty();
    }

    void advanceNext() {
        PartitionLog log = due.remove();
        if (log.isInDoubt() || log.refusal() != null || !isOnline.test(log)) {
            return;
        }
        // Both write the indexes that a quiet log has only in memory, and the last space is for commits and markers.
        SpaceLevel space = log.space().level();
        if (countLag(log) >= MAX_ROUNDS_UNFLUSHED && log.space().isAboveShortMark()) {
            log.flush();
        } else if (space != SpaceLevel.FULL) {
            log.advanceRecoveryPoint();
        }
    }

    private int countLag(PartitionLog log) {
        var view = log.view();
        if (view.recoveryPoint() >= view.logEndOffset()) {
            return 0;
        }
        Lag lag = previousLags.get(log) instanceof Lag(long offset, int rounds) && view.recoveryPoint() < offset
                ? new Lag(Math.min(offset, view.logEndOffset()), rounds + 1)
                : new Lag(view.logEndOffset(), 1);
        lags.put(log, lag);
        return lag.rounds();
    }
}
