package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of share groups and their coordinators.
final class ShareCatalog {

    // ---- share groups, at the leaders of partitions

    static final MetricDefinition SHARE_SESSIONS =
            gauge("kafka_server_sharesessioncache_sharesessionscount", "Share sessions of members with this node.");
    static final MetricDefinition SHARE_SESSION_EVICTIONS =
            counter("kafka_server_sharesessioncache_sharesessionevictions_total", "Evicted share sessions.");
    static final MetricDefinition SHARE_PARTITIONS = gauge(
            "moldau_share_partitions",
            "Partitions this node leads for share groups; one that several groups read counts for each.");
    static final MetricDefinition SHARE_IN_FLIGHT = gauge(
            "moldau_share_records_in_flight",
            "In-flight records of all share partitions: from the start offset to the last acquired" + " record.");
    static final MetricDefinition SHARE_DELIVERED = counter(
            "moldau_share_records_delivered_total", "Records delivered to share consumers, including redeliveries.");
    static final MetricDefinition SHARE_ACKNOWLEDGED = counter(
            "kafka_server_sharegroupmetrics_recordacknowledgements_total",
            "Acknowledged records, by acknowledgement type.",
            "ackType");
    static final MetricDefinition SHARE_TIMED_OUT =
            counter("moldau_share_records_timed_out_total", "Records whose acquisition lock expired.");
    static final MetricDefinition SHARE_EXHAUSTED =
            counter("moldau_share_records_exhausted_total", "Records archived after reaching the delivery limit.");
    static final MetricDefinition SHARE_SESSION_PARTITIONS = gauge(
            "kafka_server_sharesessioncache_sharepartitionscount",
            "Partitions that all share sessions together fetch.");
    static final MetricDefinition SHARE_LETTERS =
            counter("moldau_share_dead_letters_total", "Records written to dead-letter topics.");
    static final MetricDefinition SHARE_LETTERS_LOST = counter(
            "moldau_share_dead_letters_lost_total",
            "Records archived without the write to the dead-letter topic that their group asks for; the"
                    + " node log has the cause.");
    static final MetricDefinition SHARE_PARTITION_IN_FLIGHT = gauge(
            "kafka_server_sharepartitionmetrics_inflightmessagecount",
            "In-flight records of a share partition: from the start offset to the last acquired record.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition SHARE_PARTITION_RUNS = gauge(
            "kafka_server_sharepartitionmetrics_inflightbatchcount",
            "Ranges of in-flight records that have the same state.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition SHARE_PARTITION_TIMED_OUT = counter(
            "kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total",
            "Records of a share partition whose acquisition lock expired since this node loaded it.",
            "group",
            "topic",
            "partition");

    static final Area SHARE_GROUP_AREA = Area.of(
            "Share groups",
            SHARE_SESSIONS,
            SHARE_SESSION_EVICTIONS,
            SHARE_PARTITIONS,
            SHARE_IN_FLIGHT,
            SHARE_DELIVERED,
            SHARE_ACKNOWLEDGED,
            SHARE_TIMED_OUT,
            SHARE_EXHAUSTED,
            SHARE_SESSION_PARTITIONS,
            SHARE_LETTERS,
            SHARE_LETTERS_LOST,
            SHARE_PARTITION_IN_FLIGHT,
            SHARE_PARTITION_RUNS,
            SHARE_PARTITION_TIMED_OUT);

    // ---- share coordinators

    static final MetricDefinition SHARE_STATES =
            gauge("moldau_share_states", "Partitions of share groups whose state this node coordinates.");
    static final MetricDefinition SHARE_STATE_QUESTIONS = gauge(
            "moldau_share_state_questions_open",
            "Share partitions that wait for a response from the share coordinator.");

    static final Area SHARE_COORDINATOR_AREA = Area.of("Share coordinators", SHARE_STATES, SHARE_STATE_QUESTIONS);

    private ShareCatalog() {}
}
