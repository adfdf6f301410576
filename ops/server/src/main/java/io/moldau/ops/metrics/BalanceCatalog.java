package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.metadata.balance.BalanceGauges;
import io.moldau.metadata.balance.BalanceMode;
import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of the balancer. The active controller reports all but the last two, which each broker reports.
final class BalanceCatalog {

    static final MetricDefinition MODE =
            gauge("moldau_balance_mode", "1 for the value of `moldau.balance.mode` that is in effect.", "mode");
    static final MetricDefinition PAUSED = gauge(
            "moldau_balance_paused", "1 while no move for balance may start. `moldau balance status` has the reason.");
    static final MetricDefinition RUNNING =
            gauge("moldau_balance_running_moves", "Reassignments of the balancer and of drains that are running.");
    static final MetricDefinition PLANNED = gauge(
            "moldau_balance_planned_moves",
            "Moves that are planned and have not started; in mode `advise`, the advice.");
    static final MetricDefinition PLANNED_BYTES =
            gauge("moldau_balance_planned_bytes", "Bytes that the planned moves would copy.");
    static final MetricDefinition BLOCKED =
            gauge("moldau_balance_blocked_replicas", "Replicas that cannot leave a draining broker.");
    static final MetricDefinition SLOW =
            gauge("moldau_balance_slow_brokers", "Brokers that have given up their leaders because of a slow disk.");
    static final MetricDefinition THROTTLE = gauge(
            "moldau_balance_throttle_bytes_per_second",
            "How fast one broker may copy, in addition to what is written to the moving partitions.");
    static final MetricDefinition COMPLETED = counter(
            "moldau_balance_completed_moves_total", "Replica moves completed since this controller became active.");
    static final MetricDefinition COMPLETED_BYTES =
            counter("moldau_balance_completed_bytes_total", "Bytes of those moves.");
    static final MetricDefinition CANCELLED = counter(
            "moldau_balance_cancelled_moves_total", "Replica moves cancelled since this controller became active.");
    static final MetricDefinition COPY_RATE =
            gauge("moldau_balance_copy_bytes_per_second", "How fast this broker is copying replicas for the balancer.");
    static final MetricDefinition DISK_PROBE = gauge(
            "moldau_disk_probe_seconds",
            "Latest time of a small write and its fsync in this broker's slowest log directory; absent if none"
                    + " was measured.");

    static final Area BALANCE_AREA = Area.of(
            "Balancer",
            MODE,
            PAUSED,
            RUNNING,
            PLANNED,
            PLANNED_BYTES,
            BLOCKED,
            SLOW,
            THROTTLE,
            COMPLETED,
            COMPLETED_BYTES,
            CANCELLED,
            COPY_RATE,
            DISK_PROBE);

    private BalanceCatalog() {}

    static void collect(BalanceGauges gauges, Samples into) {
        for (BalanceMode mode : BalanceMode.values()) {
            into.add(MODE, mode == gauges.mode() ? 1 : 0, mode.label());
        }
        into.add(PAUSED, gauges.paused() ? 1 : 0);
        into.add(RUNNING, gauges.runningMoves());
        into.add(PLANNED, gauges.plannedMoves());
        into.add(PLANNED_BYTES, (double) gauges.plannedBytes());
        into.add(BLOCKED, gauges.blockedReplicas());
        into.add(SLOW, gauges.slowBrokers());
        into.add(THROTTLE, (double) gauges.copyBytesPerSecond());
        into.add(COMPLETED, (double) gauges.totals().completed());
        into.add(COMPLETED_BYTES, (double) gauges.totals().completedBytes());
        into.add(CANCELLED, (double) gauges.totals().cancelled());
    }
}
