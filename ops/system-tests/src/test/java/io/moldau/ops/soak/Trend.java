package io.moldau.ops.soak;

import java.util.ArrayList;
import java.util.List;

/// The level and the growth of evenly spaced samples. Both are medians, so a few outliers change neither.
///
/// @param growth from the first sample to the last, along the Theil-Sen line: the median slope of all pairs
record Trend(double level, double growth) {

    static Trend of(List<Double> samples) {
        if (samples.size() < 3) {
            throw new IllegalArgumentException("A trend needs at least 3 samples, not " + samples.size() + ".");
        }
        List<Double> slopes = new ArrayList<>();
        for (int from = 0; from < samples.size(); from++) {
            for (int to = from + 1; to < samples.size(); to++) {
                slopes.add((samples.get(to) - samples.get(from)) / (to - from));
            }
        }
        return new Trend(median(samples), median(slopes) * (samples.size() - 1));
    }

    /// Whether the growth is within a share of the level, or within an amount that is noise at any level.
    boolean isFlat(double share, double noise) {
        return growth <= Math.max(share * level, noise);
    }

    /// The median of the last third over that of the first. For figures that depend on the machine, like latency.
    static double lateToEarly(List<Double> samples) {
        int third = Math.max(1, samples.size() / 3);
        return median(samples.subList(samples.size() - third, samples.size())) / median(samples.subList(0, third));
    }

    static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
