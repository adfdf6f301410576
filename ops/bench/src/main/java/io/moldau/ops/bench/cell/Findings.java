package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Usage;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.AbstractHistogram;

/// The figures of one round of a cell, in the order in which they are told.
public final class Findings {

    private final Map<Measure, Double> values = new LinkedHashMap<>();

    public Findings put(Measure measure, double value) {
        values.put(measure, value);
        return this;
    }

    /// Nothing, where the system does not tell what processes use.
    public Findings put(Measure measure, Optional<Usage> usage, ToDoubleFunction<Usage> value) {
        usage.ifPresent(it -> put(measure, value.applyAsDouble(it)));
        return this;
    }

    /// The median and, told as a percentile, the tail.
    public Findings putLatency(String name, AbstractHistogram micros) {
        put(Measure.less(name + ", p50", "µs"), micros.getValueAtPercentile(50));
        return put(Measure.less(name + ", p99", "µs"), micros.getValueAtPercentile(99));
    }

    public Map<Measure, Double> values() {
        return Collections.unmodifiableMap(values);
    }

    public Findings putAll(Findings more) {
        values.putAll(more.values);
        return this;
    }

    /// The same figures, named as those of the nodes' first minute.
    Findings ofFirstMinute() {
        var renamed = new Findings();
        values.forEach((measure, value) -> renamed.put(measure.ofFirstMinute(), value));
        return renamed;
    }
}
