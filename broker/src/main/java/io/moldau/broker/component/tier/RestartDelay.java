package io.moldau.broker.component.tier;

import io.moldau.common.time.Time;
import java.util.concurrent.TimeUnit;

/// Delays deletions from the store after a restart of all brokers. A copy of the volumes starts in the same way, and
/// nothing distinguishes it until its original writes to the store again. Thread-safe.
final class RestartDelay {
    private final long delayNanos;
    private final Time time;

    private boolean begun;
    private long begunNanos;
    private boolean ended;

    RestartDelay(long delayMs, Time time) {
        this.delayNanos = TimeUnit.MILLISECONDS.toNanos(delayMs);
        this.time = time;
    }

    /// From now on an original can find this cluster's position. Only the first call counts.
    synchronized void begin() {
        if (!begun) {
            begun = true;
            begunNanos = time.nanoseconds();
        }
    }

    /// This cluster has founded the store, or another of its brokers has no delay left.
    synchronized void end() {
        ended = true;
    }

    /// By the monotonic clock, because the wall clock of a restored machine jumps forward.
    synchronized long remainingNanos() {
        return ended ? 0 : Math.max(0, delayNanos - (begun ? time.nanoseconds() - begunNanos : 0));
    }
}
