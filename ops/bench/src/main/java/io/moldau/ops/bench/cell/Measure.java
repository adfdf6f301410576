package io.moldau.ops.bench.cell;

/// What a figure says.
///
/// @param name such as "processor time"
/// @param unit such as "cpu-s/GB"
public record Measure(String name, String unit, Better better) {

    /// The rate that was delivered, where a load has a fixed rate.
    public static final Measure SUSTAINED = told("rate sustained", "%");

    /// Below this value of [#SUSTAINED] a broker has fallen behind, and its latency is that of a queue.
    public static final double LEAST_SUSTAINED = 98;

    private static final String FIRST_MINUTE = "first minute with JIT: ";

    /// The same figure of nodes that have just started. Its processor time includes the JIT compiler.
    public Measure ofFirstMinute() {
        return new Measure(FIRST_MINUTE + name, unit, better);
    }

    public boolean isOfFirstMinute() {
        return name.startsWith(FIRST_MINUTE);
    }

    /// What is better.
    public enum Better {
        LESS,
        MORE,
        /// Told without a verdict.
        NEITHER
    }

    public static Measure less(String name, String unit) {
        return new Measure(name, unit, Better.LESS);
    }

    public static Measure more(String name, String unit) {
        return new Measure(name, unit, Better.MORE);
    }

    public static Measure told(String name, String unit) {
        return new Measure(name, unit, Better.NEITHER);
    }
}
