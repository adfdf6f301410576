package io.moldau.ops.soak;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Recorder;

/// The latencies of one kind, without those that overlap a pause that the test itself causes. Any thread.
final class Latencies {
    private final Recorder micros = new Recorder(3);
    private volatile boolean suspended;
    private volatile long resumedNanos = System.nanoTime();

    /// Records an operation that has just ended.
    void record(long startNanos) {
        if (!suspended && startNanos - resumedNanos > 0) {
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos));
        }
    }

    /// Stops recording, and returns the p99 since the last call.
    double suspendAndTakeP99Ms() {
        suspended = true;
        var interval = micros.getIntervalHistogram();
        if (interval.getTotalCount() == 0) {
            throw new AssertionError("No record was completed since the last sample.");
        }
        return interval.getValueAtPercentile(99) / 1000.0;
    }

    void resume() {
        resumedNanos = System.nanoTime();
        suspended = false;
    }
}
