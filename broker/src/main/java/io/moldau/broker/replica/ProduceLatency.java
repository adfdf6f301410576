package io.moldau.broker.replica;

import io.moldau.common.time.Time;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/// Samples how long produce requests take, for the balancer's throttle. A request costs one read of a field that
/// changes at most a hundred times a second. Any thread; threads that race may overwrite each other's sample.
public final class ProduceLatency {

    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int SAMPLES = 512;

    /// Fewer say little about a percentile.
    private static final int FEWEST_SAMPLES = 10;

    private final Time time;

    /// In microseconds; 0 where there is none.
    private final AtomicIntegerArray samples = new AtomicIntegerArray(SAMPLES);

    private volatile long nextSampleNanos;

    ProduceLatency(Time time) {
        this.time = time;
        this.nextSampleNanos = time.nanoseconds();
    }

    public void responded(long receivedNanos) {
        if (receivedNanos - nextSampleNanos >= 0) {
            long now = time.nanoseconds();
            nextSampleNanos = receivedNanos + SAMPLE_INTERVAL_NANOS;
            samples.set(
                    Math.floorMod(receivedNanos / SAMPLE_INTERVAL_NANOS, SAMPLES),
                    Math.clamp(TimeUnit.NANOSECONDS.toMicros(now - receivedNanos), 1, Integer.MAX_VALUE));
        }
    }

    /// The p95 in microseconds since the last call that returned one; 0 while there are too few samples.
    public int takeP95() {
        int[] taken = IntStream.range(0, SAMPLES)
                .map(samples::get)
                .filter(micros -> micros > 0)
                .sorted()
                .toArray();
        if (taken.length < FEWEST_SAMPLES) {
            return 0;
        }
        for (int i = 0; i < SAMPLES; i++) {
            samples.set(i, 0);
        }
        return taken[(taken.length - 1) * 95 / 100];
    }
}
