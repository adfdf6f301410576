package io.moldau.ops.metrics;

import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;

/// The shares of the node's memory budget.
record MemorySource(MemoryBudget budget) implements MetricSource {
    @Override
    public void collect(Samples into) {
        for (MemoryShare share : budget.shares()) {
            String label = share.use().label();
            into.add(RequestCatalog.MEMORY_SHARE_USED, (double) share.used(), label);
            into.add(RequestCatalog.MEMORY_SHARE_LIMIT, (double) share.limit(), label);
            into.add(RequestCatalog.MEMORY_SHARE_REFUSALS, (double) share.refusals(), label);
            into.add(RequestCatalog.MEMORY_SHARE_EVICTIONS, (double) share.evictions(), label);
        }
    }
}
