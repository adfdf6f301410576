package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of tiered storage.
final class TierCatalog {
    static final MetricDefinition BYTES =
            gauge("moldau_tier_bytes", "Bytes of records in tiered storage, of the partitions this node leads.");
    static final MetricDefinition UPLOAD_LAG = gauge(
            "moldau_tier_upload_lag_records",
            "Records in closed segments that are not in tiered storage yet, of the partitions this node leads.");
    static final MetricDefinition RESTART_DELAY = gauge(
            "moldau_tier_restart_delay_seconds",
            "Time until this node may delete from tiered storage after a restart of all brokers. It counts down only on a node with a tiered replica.");
    static final MetricDefinition UPLOADED =
            counter("moldau_tier_uploaded_bytes_total", "Bytes of records uploaded to tiered storage.");
    static final MetricDefinition DOWNLOADED =
            counter("moldau_tier_downloaded_bytes_total", "Bytes of records downloaded from tiered storage.");
    static final MetricDefinition TASK_ERRORS =
            counter("moldau_tier_task_errors_total", "Failed uploads, deletions and marker checks of tiered storage.");
    static final MetricDefinition READ_ERRORS =
            counter("moldau_tier_read_errors_total", "Failed reads from tiered storage.");

    static final Area TIER_AREA =
            Area.of("Tiered storage", BYTES, UPLOAD_LAG, RESTART_DELAY, UPLOADED, DOWNLOADED, TASK_ERRORS, READ_ERRORS);

    private TierCatalog() {}
}
