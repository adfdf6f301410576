package io.moldau.ops.metrics;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tells what this node keeps for streams groups besides their records.
record StreamsSource(GroupCoordinator groups) implements MetricSource {
    @Override
    public void collect(Samples into) {
        var counted = new CompletableFuture<Long>();
        groups.topologyDescriptionBytes(counted::complete);
        into.add(
                GroupCatalog.TOPOLOGY_DESCRIPTION_BYTES,
                counted.completeOnTimeout(0L, 2, TimeUnit.SECONDS).join());
    }
}
