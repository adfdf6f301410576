package io.moldau.ops.bench;

import io.moldau.ops.bench.cell.Measure.Better;
import java.util.List;
import java.util.OptionalDouble;

/// One figure of one broker in all rounds. Pure.
///
/// @param values sorted, at least one
record Series(List<Double> values) {

    Series {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("no values");
        }
        values = values.stream().sorted().toList();
    }

    /// Of an even number, the mean of the two in the middle.
    double median() {
        int half = values.size() / 2;
        return values.size() % 2 == 1 ? values.get(half) : (values.get(half - 1) + values.get(half)) / 2;
    }

    double least() {
        return values.getFirst();
    }

    double most() {
        return values.getLast();
    }

    /// How far this one leads by its median: above 1 it is better than the other one. Empty where nothing is better, or
    /// one of the two is zero.
    OptionalDouble lead(Series other, Better better) {
        double own = median();
        double others = other.median();
        if (better == Better.NEITHER || own <= 0 || others <= 0) {
            return OptionalDouble.empty();
        }
        return OptionalDouble.of(better == Better.LESS ? others / own : own / others);
    }
}
