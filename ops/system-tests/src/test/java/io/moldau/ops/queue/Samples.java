package io.moldau.ops.queue;

import java.util.Locale;
import java.util.stream.DoubleStream;

/// Times in milliseconds.
final class Samples {

    private final double[] sorted;

    Samples(DoubleStream milliseconds) {
        sorted = milliseconds.sorted().toArray();
    }

    double percentile(double percent) {
        return sorted.length == 0 ? Double.NaN : sorted[(int) Math.ceil(sorted.length * percent / 100) - 1];
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "p50 %.1f ms, p99 %.1f ms, max %.1f ms (%d records)",
                percentile(50),
                percentile(99),
                percentile(100),
                sorted.length);
    }
}
