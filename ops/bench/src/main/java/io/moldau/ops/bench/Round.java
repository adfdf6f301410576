package io.moldau.ops.bench;

import io.moldau.ops.bench.cell.Measure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// One round of a cell with one broker.
///
/// @param subject its place in the comparison: 0 is Moldau, 1 the peer
/// @param number from 1
/// @param loadAverage of the machine before it, over a minute; negative where the system has none
/// @param failure why there are no values
record Round(
        String cell,
        int subject,
        int number,
        double loadAverage,
        Map<Measure, Double> values,
        Optional<String> failure) {

    /// With further figures after its own.
    Round with(Map<Measure, Double> more) {
        Map<Measure, Double> all = new LinkedHashMap<>(values);
        all.putAll(more);
        return new Round(cell, subject, number, loadAverage, all, failure);
    }

    /// Whether the broker fell behind a fixed rate.
    ///
    /// @param sustained [Measure#SUSTAINED], or that of the first minute
    boolean fellBehind(Measure sustained) {
        return values.getOrDefault(sustained, 100.0) < Measure.LEAST_SUSTAINED;
    }
}
