package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of work queues, at the leaders of their partitions.
final class QueueCatalog {
    static final MetricDefinition RECORDS = gauge(
            "moldau_queue_records",
            "Unfinished records of a work queue, by state: `ready`, `delayed`, `in_flight`, `retrying` or"
                    + " `blocked`.",
            "group",
            "topic",
            "partition",
            "state");
    static final MetricDefinition DEAD = counter(
            "moldau_queue_dead_records_total",
            "Records that were rejected or reached the delivery limit since the group began.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition EXPIRED = counter(
            "moldau_queue_expired_records_total",
            "Records that expired since the group began.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition OLDEST = gauge(
            "moldau_queue_oldest_record_age_seconds",
            "Age of the oldest unfinished record, from its due time if it has one; 0 if there is none.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition ALL_EXPIRED = counter(
            "moldau_share_records_expired_total", "Records that expired in the work queues that this node leads.");
    static final MetricDefinition FILTERED = counter(
            "moldau_share_records_filtered_total",
            "Records that work queues skipped for their filter, or because they are for another group.");
    static final MetricDefinition DELETED = counter(
            "moldau_share_records_deleted_total",
            "Unfinished records that a work queue had read, and that were then deleted or corrupted.");
    static final MetricDefinition READ_FAILURES =
            counter("moldau_share_read_failures_total", "Failed attempts of work queues to read their next records.");
    static final MetricDefinition PARKED = gauge(
            "moldau_share_parked_keys",
            "Keys whose waiting records stay in the log, in the work queues that this node leads; at most 1,000 for each"
                    + " group and partition.");
    static final MetricDefinition STANDBY = gauge(
            "moldau_share_standby_records",
            "Delayed records whose due times this node keeps for partitions that it follows and would lead next.");
    static final MetricDefinition TAKEOVERS = counter(
            "moldau_share_standby_takeovers_total",
            "Work queues that this node began to lead without reading their delayed records again.");

    static final Area AREA = Area.of(
            "Work queues",
            RECORDS,
            DEAD,
            EXPIRED,
            OLDEST,
            ALL_EXPIRED,
            FILTERED,
            DELETED,
            READ_FAILURES,
            PARKED,
            STANDBY,
            TAKEOVERS);

    private QueueCatalog() {}
}
