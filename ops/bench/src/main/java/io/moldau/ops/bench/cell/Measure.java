package io.moldau.ops.bench.cell;

/// What a figure says.
///
/// @param name such as "processor time"
/// @param unit such as "cpu-s/GB"
public record Measure(String name, String unit, Better better) {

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
