package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of share groups and their coordinators.
final class ShareCatalog {

    // ---- share groups, at the leaders of partitions

    static final MetricDefinition SHARE_SESSIONS =
            gauge("kafka_server_sharesessioncache_sharesessionscount", "Share sessions of members with this node.");
    static final MetricDefinition SHARE_SESSION_EVICTIONS = counter(
            "kafka_server_sharesessioncache_sharesessionevictions_total",
            "Share sessions that lost their place to another.");
    static final MetricDefinition SHARE_PARTITIONS = gauge(
            "moldau_share_partitions",
            "Partitions this node leads for share groups; one that several groups read counts for each.");
    static final MetricDefinition SHARE_IN_FLIGHT = gauge(
            "moldau_share_records_in_flight",
            "Records of these partitions from the first a group is not done with to the last it was given.");
    static final MetricDefinition SHARE_DELIVERED = counter(
            "moldau_share_records_delivered_total",
            "Records given to members; one that is delivered again counts again.");
    static final MetricDefinition SHARE_ACKNOWLEDGED = counter(
            "kafka_server_sharegroupmetrics_recordacknowledgements_total",
            "Records that members have acknowledged, by what they said.",
            "ackType");
    static final MetricDefinition SHARE_TIMED_OUT = counter(
            "moldau_share_records_timed_out_total", "Records whose lock ran out before they were acknowledged.");
    static final MetricDefinition SHARE_EXHAUSTED = counter(
            "moldau_share_records_exhausted_total",
            "Records that came back from their last allowed delivery, and are not delivered again.");
    static final MetricDefinition SHARE_SESSION_PARTITIONS = gauge(
            "kafka_server_sharesessioncache_sharepartitionscount",
            "Partitions that all share sessions together fetch.");
    static final MetricDefinition SHARE_LETTERS =
            counter("moldau_share_dead_letters_total", "Dead letters that were written.");
    static final MetricDefinition SHARE_LETTERS_LOST = counter(
            "moldau_share_dead_letters_lost_total",
            "Records given up without the dead letter that their group asks for; the log says why.");
    static final MetricDefinition SHARE_PARTITION_IN_FLIGHT = gauge(
            "kafka_server_sharepartitionmetrics_inflightmessagecount",
            "Records of a partition from the first a group is not done with to the last it was given.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition SHARE_PARTITION_RUNS = gauge(
            "kafka_server_sharepartitionmetrics_inflightbatchcount",
            "Runs of these records that the group has treated alike.",
            "group",
            "topic",
            "partition");
    static final MetricDefinition SHARE_PARTITION_TIMED_OUT = counter(
            "kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total",
            "Records of a partition whose lock ran out, since this node loaded the group's state.",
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
            "Partitions that this node has asked a share coordinator about and has no answer yet.");

    static final Area SHARE_COORDINATOR_AREA = Area.of("Share coordinators", SHARE_STATES, SHARE_STATE_QUESTIONS);

    private ShareCatalog() {}
}
