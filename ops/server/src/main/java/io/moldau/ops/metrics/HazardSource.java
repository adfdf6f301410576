package io.moldau.ops.metrics;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;

/// One series for each kind of hazard, also while it is zero, so that no alert depends on a missing series.
record HazardSource(Hazards hazards) implements MetricSource {

    @Override
    public void collect(Samples into) {
        for (Hazard kind : Hazard.values()) {
            into.add(NodeCatalog.HAZARDS, hazards.count(kind), kind.label());
        }
    }
}
