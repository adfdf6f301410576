package io.moldau.broker.component;

/// Takes the values of one scrape.
@FunctionalInterface
public interface MetricValues {
    /// @param name of a gauge or counter in the catalogue of metrics, which has its help text and labels
    void add(String name, double value, String... labelValues);
}
