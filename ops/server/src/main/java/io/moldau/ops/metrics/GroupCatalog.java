package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;
import static io.moldau.ops.metrics.MetricDefinition.histogram;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of consumer groups.
final class GroupCatalog {

    private static final String TOPIC = "topic";
    private static final String PARTITION = "partition";
    private static final String GROUP = "consumergroup";

    static final MetricDefinition GROUPS =
            gauge("kafka_coordinator_group_groupmetadatamanager_numgroups", "Groups this node coordinates.");
    static final MetricDefinition GROUPS_EMPTY = gauge(
            "kafka_coordinator_group_groupmetadatamanager_numgroupsempty",
            "Empty groups. This and the other counts by state cover at most `moldau.metrics.max.groups`" + " groups.");
    static final MetricDefinition GROUPS_STABLE =
            gauge("kafka_coordinator_group_groupmetadatamanager_numgroupsstable", "Stable groups.");
    static final MetricDefinition GROUPS_PREPARING = gauge(
            "kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance",
            "Groups that are preparing a rebalance.");
    static final MetricDefinition GROUPS_COMPLETING = gauge(
            "kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance",
            "Groups that are completing a rebalance.");
    static final MetricDefinition GROUPS_DEAD =
            gauge("kafka_coordinator_group_groupmetadatamanager_numgroupsdead", "Dead groups.");
    static final MetricDefinition GROUPS_BY_PROTOCOL =
            gauge("kafka_server_group_coordinator_metrics_group_count", "Groups this node coordinates.", "protocol");
    static final MetricDefinition CONSUMER_GROUPS = gauge(
            "kafka_server_group_coordinator_metrics_consumer_group_count",
            "Groups of the consumer protocol that this node coordinates.",
            "state");
    static final MetricDefinition CONSUMER_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_consumer_group_rebalance_total",
            "Rebalances of groups of the consumer protocol.");
    static final MetricDefinition CLASSIC_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_group_completed_rebalance_total",
            "Completed rebalances of classic groups.");
    static final MetricDefinition SHARE_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_share_group_rebalance_total", "Rebalances of share groups.");
    static final MetricDefinition STREAMS_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_streams_group_rebalance_total", "Rebalances of streams groups.");
    static final MetricDefinition TOPOLOGY_DESCRIPTION_BYTES = gauge(
            "moldau_streams_topology_descriptions_bytes",
            "Size of the stored topology descriptions of streams groups.");
    static final MetricDefinition GROUP_STATE =
            gauge("moldau_consumergroup_state", "1 for the state a group is in.", GROUP, "state");
    static final MetricDefinition GROUP_MEMBERS = gauge("kafka_consumergroup_members", "Members of a group.", GROUP);
    static final MetricDefinition GROUP_OFFSET = gauge(
            "kafka_consumergroup_current_offset",
            "Committed offset of a group for a partition.",
            GROUP,
            TOPIC,
            PARTITION);
    static final MetricDefinition GROUP_OFFSET_SUM = gauge(
            "kafka_consumergroup_current_offset_sum", "Sum of a group's committed offsets over a topic.", GROUP, TOPIC);
    static final MetricDefinition GROUP_LAG = gauge(
            "kafka_consumergroup_lag",
            "Consumer lag in records, up to the high watermark. Transaction markers and aborted records"
                    + " in the first 256 KiB of the backlog are not counted. Absent while the partition's leader"
                    + " does not respond to the coordinator.",
            GROUP,
            TOPIC,
            PARTITION);
    static final MetricDefinition GROUP_LAG_SUM =
            gauge("kafka_consumergroup_lag_sum", "Sum of a group's lag over a topic.", GROUP, TOPIC);
    static final MetricDefinition GROUP_LAG_SECONDS = gauge(
            "moldau_consumergroup_lag_seconds",
            "Age of the oldest unread record by its timestamp; 0 without lag. Each scrape looks up 100 of"
                    + " the partitions that have no replica on the coordinator.",
            GROUP,
            TOPIC,
            PARTITION);
    static final MetricDefinition GROUP_LAG_SECONDS_MAX =
            gauge("moldau_consumergroup_lag_max_seconds", "Maximum lag of a group, in seconds.", GROUP);
    static final MetricDefinition GROUP_LAG_AT = gauge(
            "moldau_consumergroup_lag_at_seconds",
            "Unix time at which lag was last computed, at most once a second. Ages are as of then.");
    static final MetricDefinition GROUP_UNKNOWN = gauge(
            "moldau_consumergroup_partitions_unknown",
            "Partitions with a committed offset whose end offset is unknown, because their leader does"
                    + " not respond.",
            GROUP);
    static final MetricDefinition SHARDS_LOADED = counter(
            "moldau_coordinator_shards_loaded_total",
            "Partitions of `__consumer_offsets` and `__transaction_state` that were loaded.");
    static final MetricDefinition SHARD_RECORDS =
            counter("moldau_coordinator_loaded_records_total", "Records read while loading coordinator partitions.");
    static final MetricDefinition SHARD_LOAD_SECONDS =
            histogram("moldau_coordinator_load_duration_seconds", "Load time of a coordinator partition.");
    static final MetricDefinition SHARDS_FAILED =
            counter("moldau_coordinator_load_failures_total", "Coordinator partitions that failed to load.");
    static final MetricDefinition SHARDS_UNLOADED =
            counter("moldau_coordinator_shards_unloaded_total", "Coordinator partitions that were unloaded.");
    static final MetricDefinition SHARDS_LOADING =
            gauge("moldau_coordinator_shards_loading", "Coordinator partitions that are still loading.");
    static final MetricDefinition COORDINATOR_BATCHES =
            counter("moldau_coordinator_batches_total", "Batches the coordinators wrote.");
    static final MetricDefinition COORDINATOR_RECORDS =
            counter("moldau_coordinator_records_total", "Records the coordinators wrote.");
    static final MetricDefinition LEADERSHIP_CHECKS = counter(
            "moldau_coordinator_leadership_checks_total",
            "Tombstones the transaction coordinators wrote to confirm their leadership.");
    static final MetricDefinition COORDINATOR_FAILURES = counter(
            "moldau_coordinator_failed_operations_total", "Operations whose batch could not be written.", "error");
    static final MetricDefinition COORDINATOR_COMMIT_SECONDS = histogram(
            "moldau_coordinator_commit_duration_seconds", "Time from building a coordinator batch until its commit.");

    static final Area GROUP_AREA = Area.of(
            "Groups",
            GROUPS,
            GROUPS_EMPTY,
            GROUPS_STABLE,
            GROUPS_PREPARING,
            GROUPS_COMPLETING,
            GROUPS_DEAD,
            GROUPS_BY_PROTOCOL,
            CONSUMER_GROUPS,
            CONSUMER_GROUP_REBALANCES,
            CLASSIC_GROUP_REBALANCES,
            SHARE_GROUP_REBALANCES,
            STREAMS_GROUP_REBALANCES,
            TOPOLOGY_DESCRIPTION_BYTES,
            GROUP_STATE,
            GROUP_MEMBERS,
            GROUP_OFFSET,
            GROUP_OFFSET_SUM,
            GROUP_LAG,
            GROUP_LAG_SUM,
            GROUP_LAG_SECONDS,
            GROUP_LAG_SECONDS_MAX,
            GROUP_LAG_AT,
            GROUP_UNKNOWN,
            SHARDS_LOADED,
            SHARD_RECORDS,
            SHARD_LOAD_SECONDS,
            SHARDS_FAILED,
            SHARDS_UNLOADED,
            SHARDS_LOADING,
            COORDINATOR_BATCHES,
            COORDINATOR_RECORDS,
            LEADERSHIP_CHECKS,
            COORDINATOR_FAILURES,
            COORDINATOR_COMMIT_SECONDS);

    private GroupCatalog() {}
}
