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
            "Of these, those without members. As the next ones only over `moldau.metrics.max.groups` groups.");
    static final MetricDefinition GROUPS_STABLE = gauge(
            "kafka_coordinator_group_groupmetadatamanager_numgroupsstable",
            "Those whose members have their partitions.");
    static final MetricDefinition GROUPS_PREPARING = gauge(
            "kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance",
            "Those that wait for members to join.");
    static final MetricDefinition GROUPS_COMPLETING = gauge(
            "kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance",
            "Those that wait for the leader's assignment.");
    static final MetricDefinition GROUPS_DEAD =
            gauge("kafka_coordinator_group_groupmetadatamanager_numgroupsdead", "Those that are being removed.");
    static final MetricDefinition GROUPS_BY_PROTOCOL =
            gauge("kafka_server_group_coordinator_metrics_group_count", "Groups this node coordinates.", "protocol");
    static final MetricDefinition CONSUMER_GROUPS = gauge(
            "kafka_server_group_coordinator_metrics_consumer_group_count",
            "Of these, those of the consumer protocol.",
            "state");
    static final MetricDefinition CONSUMER_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_consumer_group_rebalance_total",
            "How often groups of the consumer protocol began to divide their partitions anew.");
    static final MetricDefinition CLASSIC_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_group_completed_rebalance_total",
            "How often classic groups have divided their partitions anew.");
    static final MetricDefinition SHARE_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_share_group_rebalance_total",
            "How often share groups began to share their partitions anew.");
    static final MetricDefinition STREAMS_GROUP_REBALANCES = counter(
            "kafka_server_group_coordinator_metrics_streams_group_rebalance_total",
            "How often streams groups began to divide their tasks anew.");
    static final MetricDefinition TOPOLOGY_DESCRIPTION_BYTES = gauge(
            "moldau_streams_topology_descriptions_bytes",
            "What this node keeps of the descriptions that streams groups give of their topologies.");
    static final MetricDefinition GROUP_STATE =
            gauge("moldau_consumergroup_state", "1 for the state a group is in.", GROUP, "state");
    static final MetricDefinition GROUP_MEMBERS = gauge("kafka_consumergroup_members", "Members of a group.", GROUP);
    static final MetricDefinition GROUP_OFFSET = gauge(
            "kafka_consumergroup_current_offset",
            "What a group has committed for a partition.",
            GROUP,
            TOPIC,
            PARTITION);
    static final MetricDefinition GROUP_OFFSET_SUM =
            gauge("kafka_consumergroup_current_offset_sum", "The same, over the partitions of a topic.", GROUP, TOPIC);
    static final MetricDefinition GROUP_LAG = gauge(
            "kafka_consumergroup_lag",
            "Records between what a group has committed and the high watermark. Absent while the leader of a partition "
                    + "does not answer the group's coordinator.",
            GROUP,
            TOPIC,
            PARTITION);
    static final MetricDefinition GROUP_LAG_SUM =
            gauge("kafka_consumergroup_lag_sum", "The same, over the partitions of a topic.", GROUP, TOPIC);
    static final MetricDefinition GROUP_LAG_SECONDS = gauge(
            "moldau_consumergroup_lag_seconds",
            "Age of the oldest record a group has not read, by its timestamp; 0 if it has read all. Of partitions"
                    + " without a replica on the coordinator a hundred are looked up at each scrape.",
            GROUP,
            TOPIC,
            PARTITION);
    static final MetricDefinition GROUP_LAG_SECONDS_MAX =
            gauge("moldau_consumergroup_lag_max_seconds", "The greatest of these, by group.", GROUP);
    static final MetricDefinition GROUP_LAG_AT = gauge(
            "moldau_consumergroup_lag_at_seconds",
            "When this node last looked at lags, seconds since 1970; ages are as of then. At most once a second.");
    static final MetricDefinition GROUP_UNKNOWN = gauge(
            "moldau_consumergroup_partitions_unknown",
            "Partitions a group has committed offsets for whose end is not known: their leader does not answer.",
            GROUP);
    static final MetricDefinition SHARDS_LOADED = counter(
            "moldau_coordinator_shards_loaded_total",
            "Partitions of `__consumer_offsets` and `__transaction_state` that were loaded.");
    static final MetricDefinition SHARD_RECORDS =
            counter("moldau_coordinator_loaded_records_total", "Records read by that.");
    static final MetricDefinition SHARD_LOAD_SECONDS =
            histogram("moldau_coordinator_load_duration_seconds", "How long it took to load one.");
    static final MetricDefinition SHARDS_FAILED =
            counter("moldau_coordinator_load_failures_total", "Partitions that could not be loaded.");
    static final MetricDefinition SHARDS_UNLOADED =
            counter("moldau_coordinator_shards_unloaded_total", "Partitions that were given up.");
    static final MetricDefinition SHARDS_LOADING =
            gauge("moldau_coordinator_shards_loading", "Partitions whose groups cannot be told yet.");
    static final MetricDefinition COORDINATOR_BATCHES =
            counter("moldau_coordinator_batches_total", "Batches the coordinators wrote.");
    static final MetricDefinition COORDINATOR_RECORDS = counter("moldau_coordinator_records_total", "Records in them.");
    static final MetricDefinition COORDINATOR_FAILURES = counter(
            "moldau_coordinator_failed_operations_total", "Operations whose batch could not be written.", "error");
    static final MetricDefinition COORDINATOR_COMMIT_SECONDS =
            histogram("moldau_coordinator_commit_duration_seconds", "From planning a batch until it was committed.");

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
            COORDINATOR_FAILURES,
            COORDINATOR_COMMIT_SECONDS);

    private GroupCatalog() {}
}
