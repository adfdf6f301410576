package io.moldau.broker.component.tier;

import io.moldau.common.time.Time;
import io.moldau.log.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Limits a broker's repairs of each piece, since one uploads the whole piece and need not cure it. Thread-safe.
final class RepairTurns {
    private enum Last {
        RUNS(Long.MAX_VALUE),
        FAILED_FOR_NOW(TimeUnit.SECONDS.toNanos(10)),
        ENDED(TimeUnit.MINUTES.toNanos(10));

        private final long pauseNanos;

        Last(long pauseNanos) {
            this.pauseNanos = pauseNanos;
        }
    }

    private record Attempt(Last state, long nanos) {}

    private final Time time;
    private final Map<String, Attempt> byPiece = new HashMap<>();

    RepairTurns(Time time) {
        this.time = time;
    }

    /// @return false if an attempt has ended recently, so that the piece counts as lost
    /// @throws StoreException of kind UNAVAILABLE while a repair may still succeed
    synchronized boolean begin(String piece) throws StoreException {
        long now = time.nanoseconds();
        byPiece.values().removeIf(it -> now - it.nanos() > it.state().pauseNanos);
        Attempt last = byPiece.putIfAbsent(piece, new Attempt(Last.RUNS, now));
        if (last != null && last.state() != Last.ENDED) {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, "The repair of '" + piece + "' is not done yet.");
        }
        return last == null;
    }

    synchronized void end(String piece, boolean failedForNow) {
        byPiece.put(piece, new Attempt(failedForNow ? Last.FAILED_FOR_NOW : Last.ENDED, time.nanoseconds()));
    }
}
