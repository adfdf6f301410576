package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of replicas and the cluster.
final class ReplicaCatalog {

    private static final String TOPIC = "topic";
    private static final String PARTITION = "partition";

    // ---- replicas

    static final MetricDefinition PARTITION_COUNT =
            gauge("kafka_server_replicamanager_partitioncount", "Online replicas on this node.");
    static final MetricDefinition LEADER_COUNT =
            gauge("kafka_server_replicamanager_leadercount", "Partitions this node leads.");
    static final MetricDefinition UNDER_REPLICATED = gauge(
            "kafka_server_replicamanager_underreplicatedpartitions", "Under-replicated partitions this node leads.");
    static final MetricDefinition UNDER_MIN_ISR = gauge(
            "kafka_server_replicamanager_underminisrpartitioncount",
            "Partitions this node leads whose ISR is below `min.insync.replicas`: acks=all fails.");
    static final MetricDefinition AT_MIN_ISR = gauge(
            "kafka_server_replicamanager_atminisrpartitioncount",
            "Partitions this node leads whose ISR is exactly `min.insync.replicas`.");
    static final MetricDefinition OFFLINE_REPLICAS =
            gauge("kafka_server_replicamanager_offlinereplicacount", "Offline replicas on this node.");
    static final MetricDefinition PRODUCER_IDS = gauge(
            "kafka_server_replicamanager_produceridcount",
            "Idempotent and transactional producer states on this node.");
    static final MetricDefinition REJECTED_SEQUENCES = gauge(
            "moldau_replica_rejected_sequences",
            "Pairs of producer and partition whose last rejected batch is remembered, so that no later one is stored"
                    + " before it. At most 10,000.");
    static final MetricDefinition OPEN_TRANSACTIONS =
            gauge("moldau_log_open_transactions", "Open transactions on this node, counted for each partition.");
    static final MetricDefinition REASSIGNING = gauge(
            "kafka_server_replicamanager_reassigningpartitions",
            "Partitions this node leads that are being reassigned.");
    static final MetricDefinition ISR_SHRINKS =
            counter("kafka_server_replicamanager_isrshrinks_total", "ISR shrinks of partitions this node leads.");
    static final MetricDefinition ISR_EXPANDS =
            counter("kafka_server_replicamanager_isrexpands_total", "ISR expansions of partitions this node leads.");
    static final MetricDefinition LEADER_CHANGES = counter(
            "moldau_partition_leader_changes_total", "Leader changes of partitions with a replica on this node.");
    static final MetricDefinition UNCLEAN_ELECTIONS = counter(
            "kafka_controller_controllerstats_uncleanleaderelections_total",
            "Unclean leader elections that this node won: records may be lost.");
    static final MetricDefinition LEADER_THROTTLED = gauge(
            "kafka_server_leaderreplication_byte_rate",
            "Bytes a second that this node sends for throttled replicas (KIP-73).");
    static final MetricDefinition FOLLOWER_THROTTLED = gauge(
            "kafka_server_followerreplication_byte_rate",
            "Bytes a second that this node fetches for throttled replicas.");
    static final MetricDefinition THROTTLE_LIMIT = gauge(
            "moldau_replication_throttle_limit_bytes",
            "What `leader.` and `follower.replication.throttled.rate` allow, bytes a second; absent without a limit.",
            "side");
    static final MetricDefinition THROTTLE_WAITS = counter(
            "moldau_replication_throttled_total",
            "Times that a throttled replica had to wait, as `leader` or as `follower`.",
            "side");
    static final MetricDefinition TOPIC_PARTITIONS =
            gauge("kafka_topic_partitions", "Partitions of a topic. Reported by the leader of partition 0.", TOPIC);
    static final MetricDefinition CURRENT_OFFSET = gauge(
            "kafka_topic_partition_current_offset",
            "The high watermark. Like all of `kafka_topic_partition_*`, reported by the leader.",
            TOPIC,
            PARTITION);
    static final MetricDefinition OLDEST_OFFSET =
            gauge("kafka_topic_partition_oldest_offset", "The first offset that can be read.", TOPIC, PARTITION);
    static final MetricDefinition PARTITION_ISR =
            gauge("kafka_topic_partition_in_sync_replica", "Replicas in sync.", TOPIC, PARTITION);
    static final MetricDefinition PARTITION_REPLICAS =
            gauge("kafka_topic_partition_replicas", "Replicas.", TOPIC, PARTITION);
    static final MetricDefinition PARTITION_LEADER =
            gauge("kafka_topic_partition_leader", "Node id of the leader.", TOPIC, PARTITION);

    static final MetricDefinition PARTITION_PREFERRED =
            gauge("kafka_topic_partition_leader_is_preferred", "1 if the preferred replica leads.", TOPIC, PARTITION);
    static final MetricDefinition PARTITION_UNDER_REPLICATED = gauge(
            "kafka_topic_partition_under_replicated_partition",
            "1 if fewer replicas are in sync than there are.",
            TOPIC,
            PARTITION);
    static final MetricDefinition PARTITION_UNDER_MIN_ISR = gauge(
            "kafka_cluster_partition_underminisr",
            "1 if fewer replicas are in sync than `min.insync.replicas`.",
            TOPIC,
            PARTITION);
    static final MetricDefinition PARTITION_AT_MIN_ISR =
            gauge("kafka_cluster_partition_atminisr", "1 if just `min.insync.replicas` are in sync.", TOPIC, PARTITION);

    static final Area REPLICA_AREA = Area.of(
            "Replicas",
            PARTITION_COUNT,
            LEADER_COUNT,
            UNDER_REPLICATED,
            UNDER_MIN_ISR,
            AT_MIN_ISR,
            OFFLINE_REPLICAS,
            PRODUCER_IDS,
            REJECTED_SEQUENCES,
            OPEN_TRANSACTIONS,
            REASSIGNING,
            ISR_SHRINKS,
            ISR_EXPANDS,
            LEADER_CHANGES,
            UNCLEAN_ELECTIONS,
            LEADER_THROTTLED,
            FOLLOWER_THROTTLED,
            THROTTLE_LIMIT,
            THROTTLE_WAITS,
            TOPIC_PARTITIONS,
            CURRENT_OFFSET,
            OLDEST_OFFSET,
            PARTITION_ISR,
            PARTITION_REPLICAS,
            PARTITION_LEADER,
            PARTITION_PREFERRED,
            PARTITION_UNDER_REPLICATED,
            PARTITION_UNDER_MIN_ISR,
            PARTITION_AT_MIN_ISR);

    // ---- the cluster

    static final MetricDefinition BROKERS =
            gauge("kafka_brokers", "Brokers that are registered and not fenced, as this node knows.");
    static final MetricDefinition BROKER_INFO = gauge(
            "kafka_broker_info",
            "Always 1; a registered broker and its first advertised listener. Every node reports all" + " brokers.",
            "id",
            "address");
    static final MetricDefinition METADATA_LAG = gauge(
            "moldau_metadata_lag",
            "Entries by which this node lagged behind the metadata log at the controller's last response.");
    static final MetricDefinition METADATA_SILENCE = gauge(
            "moldau_metadata_silence_seconds",
            "Time since the last response to this node's metadata fetch. An idle controller responds"
                    + " within ten seconds.");
    static final MetricDefinition METADATA_OFFSET = gauge(
            "kafka_server_brokermetadatametrics_last_applied_record_offset",
            "Last applied offset of the metadata log.");
    static final MetricDefinition METADATA_TIMESTAMP = gauge(
            "kafka_server_brokermetadatametrics_last_applied_record_timestamp",
            "Timestamp of the last applied metadata record, in Unix milliseconds.");
    static final MetricDefinition FINALIZED_LEVEL =
            gauge("moldau_version_finalized_level", "The cluster's level of moldau.version, as this node knows it.");
    static final MetricDefinition SUPPORTED_LEVEL = gauge(
            "moldau_version_supported_level",
            "The highest level of moldau.version that this node's release supports. Above the finalized level until "
                    + "'moldau upgrade finalize'.");
    static final MetricDefinition ACTIVE_CONTROLLER = gauge(
            "kafka_controller_kafkacontroller_activecontrollercount",
            "1 on the active controller, 0 on other controllers.");
    static final MetricDefinition OFFLINE_PARTITIONS = gauge(
            "kafka_controller_kafkacontroller_offlinepartitionscount",
            "Partitions without a leader. Every controller reports the cluster-wide counts: take the"
                    + " maximum, not the sum.");
    static final MetricDefinition IMBALANCE = gauge(
            "kafka_controller_kafkacontroller_preferredreplicaimbalancecount",
            "Partitions that are not led by their preferred replica.");
    static final MetricDefinition GLOBAL_TOPICS =
            gauge("kafka_controller_kafkacontroller_globaltopiccount", "Topics of the cluster.");
    static final MetricDefinition GLOBAL_PARTITIONS =
            gauge("kafka_controller_kafkacontroller_globalpartitioncount", "Partitions of the cluster.");
    static final MetricDefinition ACTIVE_BROKERS =
            gauge("kafka_controller_kafkacontroller_activebrokercount", "Brokers that are not fenced.");
    static final MetricDefinition FENCED_BROKERS = gauge(
            "kafka_controller_kafkacontroller_fencedbrokercount",
            "Registered brokers that are fenced: down, or starting.");

    static final MetricDefinition BROKER_MODE = gauge(
            "moldau_broker_mode",
            "1 for each mode that a node is in: draining, removed, maintenance, slow, lost_directory or unreachable. From the active controller.",
            "broker",
            "mode");
    static final MetricDefinition METADATA_COPY_OUTDATED = gauge(
            "moldau_metadata_copy_outdated",
            "1 while this broker cannot write its copy of the metadata for `moldau quorum recover`.");
    static final MetricDefinition SILENT_PEERS = gauge(
            "moldau_replica_silent_peers", "Brokers that this one replicates with and that have stopped responding.");
    static final MetricDefinition PEER_PROBES =
            counter("moldau_replica_peer_probes_total", "Probes of brokers whose replication traffic was overdue.");

    static final Area CLUSTER_AREA = Area.of(
            "The cluster",
            BROKERS,
            BROKER_INFO,
            METADATA_LAG,
            METADATA_SILENCE,
            METADATA_OFFSET,
            METADATA_TIMESTAMP,
            FINALIZED_LEVEL,
            SUPPORTED_LEVEL,
            ACTIVE_CONTROLLER,
            OFFLINE_PARTITIONS,
            IMBALANCE,
            GLOBAL_TOPICS,
            GLOBAL_PARTITIONS,
            ACTIVE_BROKERS,
            FENCED_BROKERS,
            BROKER_MODE,
            METADATA_COPY_OUTDATED,
            SILENT_PEERS,
            PEER_PROBES);

    private ReplicaCatalog() {}
}
