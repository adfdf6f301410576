package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

/// The metrics of deleted topics.
final class TrashCatalog {
    static final Metrics.Area AREA = Metrics.Area.of(
            "Deleted topics",
            gauge("moldau_trash_topics", "Deleted topics of the cluster that can be undeleted."),
            gauge("moldau_trash_bytes", "Size of their logs on this broker."),
            counter(
                    "moldau_trash_reclaimed_topics_total",
                    "Deleted topics that were purged early because a disk of this broker was short of space."));

    private TrashCatalog() {}
}
