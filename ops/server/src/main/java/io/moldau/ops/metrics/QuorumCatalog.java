package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;
import static io.moldau.ops.metrics.MetricDefinition.histogram;
import static io.moldau.ops.metrics.MetricDefinition.summary;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of the quorum and the controller.
final class QuorumCatalog {

    static final MetricDefinition QUORUM_LEADER = gauge(
            "kafka_server_raftmetrics_current_leader", "Node id of the quorum's leader, -1 if this node knows none.");
    static final MetricDefinition QUORUM_EPOCH = gauge("kafka_server_raftmetrics_current_epoch", "The Raft term.");
    static final MetricDefinition QUORUM_HIGH_WATERMARK = gauge(
            "kafka_server_raftmetrics_high_watermark", "The first offset of the metadata log that is not committed.");
    static final MetricDefinition QUORUM_LOG_END =
            gauge("kafka_server_raftmetrics_log_end_offset", "End offset of this node's metadata log.");
    static final MetricDefinition QUORUM_ROLE = gauge(
            "kafka_server_raftmetrics_current_state",
            "1 for what this controller is: `leader`, `follower` (a voter that does not lead) or `observer`.",
            "current_state");
    static final MetricDefinition QUORUM_VOTERS = gauge("moldau_quorum_voters", "Voters of the quorum.");
    static final MetricDefinition QUORUM_FIXED = gauge(
            "moldau_quorum_fixed",
            "1 if this controller runs with `controller.quorum.voters`, so that the voters cannot change.");
    static final MetricDefinition QUORUM_APPLY_LAG =
            gauge("moldau_quorum_apply_lag", "Committed entries this controller has not applied yet.");
    static final MetricDefinition VOTER_LAG =
            gauge("moldau_quorum_voter_lag", "Entries by which a voter lags. Reported by the leader.", "voter");
    static final MetricDefinition VOTER_SILENCE = gauge(
            "moldau_quorum_voter_silence_seconds",
            "Time since the leader last heard from a voter. Reported by the leader.",
            "voter");
    static final MetricDefinition QUORUM_LEADER_CHANGES = counter(
            "moldau_quorum_leader_changes_total", "How often this node saw another leader, or a new term: elections.");
    static final MetricDefinition COMMIT_SECONDS = histogram(
            "moldau_quorum_commit_duration_seconds", "Commit latency of a metadata batch, until it is applied.");
    static final MetricDefinition COMMITTED_BYTES =
            counter("moldau_quorum_committed_bytes_total", "Bytes of batches this node had committed.");
    static final MetricDefinition FENCED_BATCHES = counter(
            "moldau_quorum_fenced_batches_total", "Batches rejected because they were built in an earlier epoch.");
    static final MetricDefinition EPOCH_MISMATCHES =
            counter("moldau_quorum_epoch_mismatches_total", "Entries of a wrong epoch in the log: must stay 0.");
    static final MetricDefinition CHANNEL_RESETS =
            counter("moldau_quorum_channel_resets_total", "Reconnections to voters while there was no leader.");
    static final MetricDefinition SNAPSHOTS = counter("moldau_quorum_snapshots_total", "Snapshots written.");
    static final MetricDefinition SNAPSHOT_BYTES =
            gauge("moldau_quorum_snapshot_bytes", "Size of the newest snapshot; absent if there is none.");
    static final MetricDefinition SNAPSHOT_OFFSET =
            gauge("moldau_quorum_snapshot_offset", "Last offset of the newest snapshot.");
    static final MetricDefinition SNAPSHOT_AGE =
            gauge("moldau_quorum_snapshot_age_seconds", "Age of the newest snapshot; absent if there is none.");
    static final MetricDefinition RATIS_EVENTS = counter(
            "moldau_ratis_events_total", "Counters of Apache Ratis, under its own names.", "component", "event");
    static final MetricDefinition RATIS_SECONDS = summary(
            "moldau_ratis_duration_seconds",
            "Timers of Apache Ratis, under its own names: elections, appends, log flushes and others.",
            "component",
            "timer");
    static final MetricDefinition RATIS_GAUGE = gauge(
            "moldau_ratis_gauge",
            "Gauges of Apache Ratis, under its own names: queues, caches, positions of followers.",
            "component",
            "gauge");
    static final MetricDefinition CONTROLLER_ACTIVATIONS =
            counter("moldau_controller_activations_total", "How often this controller became the active one.");
    static final MetricDefinition CONTROLLER_OPERATIONS = counter(
            "moldau_controller_operations_total", "Operations the active controller completed, by kind.", "operation");
    static final MetricDefinition CONTROLLER_SECONDS =
            histogram("moldau_controller_operation_duration_seconds", "Latency of the active controller's operations.");
    static final MetricDefinition CONTROLLER_BATCHES =
            counter("moldau_controller_batches_total", "Batches of the active controller that were committed.");
    static final MetricDefinition CONTROLLER_RECORDS =
            counter("moldau_controller_records_total", "Metadata records the active controller committed.");
    static final MetricDefinition CONTROLLER_OVERLOADED = counter(
            "moldau_controller_overloaded_total", "Operations rejected because the controller's queue was full.");
    static final MetricDefinition CONTROLLER_FENCED =
            counter("moldau_controller_brokers_fenced_total", "Brokers the active controller fenced.");
    static final MetricDefinition CONTROLLER_SILENT_FENCED = counter(
            "moldau_controller_silent_brokers_fenced_total",
            "Brokers fenced before the end of their session, because they did not respond to other brokers.");
    static final MetricDefinition CONTROLLER_LEFT_FULL = counter(
            "moldau_controller_leaders_left_full_directories_total",
            "Leaderships the active controller moved away from log directories whose disk is full.");
    static final MetricDefinition CONTROLLER_STRANDED = counter(
            "moldau_controller_stranded_leaders_replaced_total",
            "Running leaders that the active controller replaced, because too few replicas reached them for `min.insync.replicas`.");

    static final Area QUORUM_AREA = Area.of(
            "Quorum and controller",
            QUORUM_LEADER,
            QUORUM_EPOCH,
            QUORUM_HIGH_WATERMARK,
            QUORUM_LOG_END,
            QUORUM_ROLE,
            QUORUM_VOTERS,
            QUORUM_FIXED,
            QUORUM_APPLY_LAG,
            VOTER_LAG,
            VOTER_SILENCE,
            QUORUM_LEADER_CHANGES,
            COMMIT_SECONDS,
            COMMITTED_BYTES,
            FENCED_BATCHES,
            EPOCH_MISMATCHES,
            CHANNEL_RESETS,
            SNAPSHOTS,
            SNAPSHOT_BYTES,
            SNAPSHOT_OFFSET,
            SNAPSHOT_AGE,
            RATIS_EVENTS,
            RATIS_SECONDS,
            RATIS_GAUGE,
            CONTROLLER_ACTIVATIONS,
            CONTROLLER_OPERATIONS,
            CONTROLLER_SECONDS,
            CONTROLLER_BATCHES,
            CONTROLLER_RECORDS,
            CONTROLLER_OVERLOADED,
            CONTROLLER_FENCED,
            CONTROLLER_SILENT_FENCED,
            CONTROLLER_LEFT_FULL,
            CONTROLLER_STRANDED);

    private QuorumCatalog() {}
}
