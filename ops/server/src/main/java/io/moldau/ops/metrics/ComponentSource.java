package io.moldau.ops.metrics;

import io.moldau.broker.component.MetricValues;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The values that a broker's components report under the names of the catalogue.
final class ComponentSource implements MetricSource {
    private final Map<String, MetricDefinition> byName =
            Metrics.all().stream().collect(Collectors.toMap(MetricDefinition::name, metric -> metric));
    private final Consumer<MetricValues> components;

    ComponentSource(Consumer<MetricValues> components) {
        this.components = components;
    }

    @Override
    public void collect(Samples into) {
        components.accept((name, value, labelValues) -> {
            MetricDefinition metric = byName.get(name);
            if (metric == null) {
                throw new IllegalArgumentException(
                        "A component reports " + name + ", which no catalogue defines. Add it to one.");
            }
            into.add(metric, value, labelValues);
        });
    }
}
