package io.moldau.ops.bench.load;

import io.moldau.common.time.Time;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The clock of a bench, which also waits. A wait ends early, by a [BenchFailure], when the person stops the bench. For
/// any thread.
public final class Clock {

    /// For what takes seconds where nothing is wrong, and minutes on a busy machine.
    public static final Duration LONG = Duration.ofMinutes(5);

    /// How soon a wait notices that it is to end.
    private static final long LONGEST_PAUSE_NANOS = 50_000_000;

    private static final Duration BETWEEN_TRIES = Duration.ofMillis(5);

    private final Time time;
    private final BooleanSupplier stopped;

    public Clock(Time time, BooleanSupplier stopped) {
        this.time = time;
        this.stopped = stopped;
    }

    /// From an arbitrary origin.
    public long nanos() {
        return time.nanoseconds();
    }

    /// Of the wall clock, for timestamps.
    long milliseconds() {
        return time.milliseconds();
    }

    public double secondsSince(long nanos) {
        return (time.nanoseconds() - nanos) / 1e9;
    }

    public boolean isStopped() {
        return stopped.getAsBoolean();
    }

    public void checkStopped() {
        if (stopped.getAsBoolean()) {
            throw new BenchFailure("stopped");
        }
    }

    /// Returns at once if the moment has passed.
    public void until(long nanos) {
        for (long left = nanos - nanos(); left > 0; left = nanos - nanos()) {
            checkStopped();
            LockSupport.parkNanos(this, Math.min(left, LONGEST_PAUSE_NANOS));
        }
    }

    public void pause(Duration time) {
        until(nanos() + time.toNanos());
    }

    /// Asks again every few milliseconds.
    ///
    /// @param what what is waited for, as a part of a sentence
    /// @throws BenchFailure if it does not come true in time
    public void await(String what, Duration atMost, BooleanSupplier condition) {
        long deadline = nanos() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            if (nanos() > deadline) {
                throw new BenchFailure(what + " did not happen within " + atMost.toSeconds() + " s");
            }
            pause(BETWEEN_TRIES);
        }
    }
}
