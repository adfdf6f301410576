package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.HIGH;
import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;

/// Keys about consumer, share and streams groups.
public final class GroupKeys {

    public static final ConfigKey<Integer> OFFSET_METADATA_MAX_BYTES = ConfigKey.of(
                    "offset.metadata.max.bytes", ConfigType.anyInt())
            .defaultTo(4096)
            .importance(HIGH)
            .describedAs("Maximum size of the metadata stored with a committed offset.");

    public static final ConfigKey<Integer> OFFSETS_COMMIT_TIMEOUT_MS = ConfigKey.of(
                    "offsets.commit.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .importance(HIGH)
            .describedAs("How long a commit waits for the replicas of the offsets topic.");

    public static final ConfigKey<Integer> OFFSETS_LOAD_BUFFER_SIZE = ConfigKey.of(
                    "offsets.load.buffer.size", ConfigType.intAtLeast(1))
            .defaultTo(5_242_880)
            .importance(HIGH)
            .describedAs("Batch size in bytes for loading a partition of the offsets topic.");

    public static final ConfigKey<Long> OFFSETS_RETENTION_CHECK_INTERVAL_MS = ConfigKey.of(
                    "offsets.retention.check.interval.ms", ConfigType.longAtLeast(1L))
            .defaultTo(600_000L)
            .importance(HIGH)
            .describedAs("How often expired offsets are removed.");

    public static final ConfigKey<Integer> OFFSETS_RETENTION_MINUTES = ConfigKey.of(
                    "offsets.retention.minutes", ConfigType.intAtLeast(1))
            .defaultTo(10_080)
            .importance(HIGH)
            .describedAs("How long offsets of an empty group are kept. Those of `moldau-redrive-GROUP` do not expire.");

    public static final ConfigKey<Integer> OFFSETS_TOPIC_COMPRESSION_CODEC = ConfigKey.of(
                    "offsets.topic.compression.codec", ConfigType.anyInt())
            .defaultTo(0)
            .importance(HIGH)
            .describedAs("Codec number of the offsets topic's batches; 0 is none.");

    public static final ConfigKey<Integer> OFFSETS_TOPIC_NUM_PARTITIONS = ConfigKey.of(
                    "offsets.topic.num.partitions", ConfigType.intAtLeast(1))
            .defaultTo(50)
            .importance(HIGH)
            .describedAs("Number of partitions of the offsets topic; must not change once it exists.");

    public static final ConfigKey<Short> OFFSETS_TOPIC_REPLICATION_FACTOR = ConfigKey.of(
                    "offsets.topic.replication.factor", ConfigType.shortAtLeast(1))
            .defaultTo((short) 3)
            .importance(HIGH)
            .describedAs("Replication factor of the offsets topic. Left at its default, a smaller cluster uses as "
                    + "many replicas as it has brokers.");

    public static final ConfigKey<Integer> OFFSETS_TOPIC_SEGMENT_BYTES = ConfigKey.of(
                    "offsets.topic.segment.bytes", ConfigType.intAtLeast(1))
            .defaultTo(104_857_600)
            .importance(HIGH)
            .describedAs("Segment size of the offsets topic; a value below 1 MiB counts as 1 MiB.");

    public static final ConfigKey<Integer> GROUP_INITIAL_REBALANCE_DELAY_MS = ConfigKey.of(
                    "group.initial.rebalance.delay.ms", ConfigType.anyInt())
            .defaultTo(3000)
            .describedAs("How long a new group's first rebalance waits for further members.");

    public static final ConfigKey<Integer> GROUP_MAX_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.max.session.timeout.ms", ConfigType.anyInt())
            .defaultTo(1_800_000)
            .describedAs("Maximum session timeout of a classic member.");

    public static final ConfigKey<Integer> GROUP_MIN_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.min.session.timeout.ms", ConfigType.anyInt())
            .defaultTo(6000)
            .describedAs("Minimum session timeout of a classic member.");

    public static final ConfigKey<Integer> GROUP_MAX_SIZE = ConfigKey.of("group.max.size", ConfigType.intAtLeast(1))
            .defaultTo(Integer.MAX_VALUE)
            .describedAs("Maximum number of members of a classic group.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(1000)
            .describedAs("Minimum time between two assignments of one consumer group.");

    public static final ConfigKey<List<String>> GROUP_CONSUMER_ASSIGNORS = ConfigKey.of(
                    "group.consumer.assignors", ConfigType.listOf("uniform", "range"))
            .defaultTo(List.of("uniform", "range"))
            .describedAs("Assignors of the consumer protocol, the default one first.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .describedAs("How often members of consumer groups send heartbeats.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.max.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(15_000)
            .describedAs("Maximum value a group may set for its assignment interval.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.max.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(15_000)
            .describedAs("Maximum value a group may set for its heartbeat interval.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.consumer.max.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(60_000)
            .describedAs("Maximum value a group may set for its session timeout.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_SIZE = ConfigKey.of(
                    "group.consumer.max.size", ConfigType.intAtLeast(1))
            .defaultTo(Integer.MAX_VALUE)
            .describedAs("Maximum number of members of a consumer group.");

    public static final ConfigKey<String> GROUP_CONSUMER_MIGRATION_POLICY = ConfigKey.of(
                    "group.consumer.migration.policy",
                    ConfigType.oneOfIgnoringCase("DISABLED", "DOWNGRADE", "UPGRADE", "BIDIRECTIONAL"))
            .defaultTo("bidirectional")
            .describedAs("Whether groups may move between the classic and the consumer protocol while they have "
                    + "members.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.min.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(0)
            .describedAs("Minimum value a group may set for its assignment interval.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.min.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .describedAs("Minimum value a group may set for its heartbeat interval.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.consumer.min.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .describedAs("Minimum value a group may set for its session timeout.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS = ConfigKey.of(
                    "group.consumer.regex.refresh.interval.ms", ConfigType.intAtLeast(10_000))
            .defaultTo(600_000)
            .hidden()
            .describedAs("How often topics are matched again against the members' patterns.");

    public static final ConfigKey<Integer> GROUP_CONSUMER_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.consumer.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .describedAs("How long a member of a consumer group may go without a heartbeat before it is" + " removed.");

    public static final ConfigKey<List<String>> GROUP_STREAMS_ASSIGNORS = ConfigKey.of(
                    "group.streams.assignors", ConfigType.list())
            .defaultTo(List.of("sticky"))
            .describedAs("Task assignors, the default one first.");

    public static final ConfigKey<Integer> GROUP_SHARE_INITIALIZE_RETRY_INTERVAL_MS = ConfigKey.of(
                    "group.share.initialize.retry.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(30_000)
            .importance(LOW)
            .hidden()
            .describedAs("Backoff before the state of a share partition is initialized again.");

    public static final ConfigKey<Integer> GROUP_SHARE_MAX_SIZE = ConfigKey.of(
                    "group.share.max.size", ConfigType.intBetween(1, 1000))
            .defaultTo(200)
            .describedAs("Maximum number of members of a share group.");

    public static final ConfigKey<Integer> GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "group.streams.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(1000)
            .describedAs("Minimum time between two assignments of one streams group.");

    public static final ConfigKey<Integer> GROUP_STREAMS_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "group.streams.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .describedAs("How often members of streams groups send heartbeats.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "group.streams.max.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(15_000)
            .describedAs("Maximum value a streams group may set for its assignment interval.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "group.streams.max.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(15_000)
            .describedAs("Maximum value a streams group may set for its heartbeat interval.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.streams.max.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(60_000)
            .describedAs("Maximum value a streams group may set for its session timeout.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MAX_SIZE = ConfigKey.of(
                    "group.streams.max.size", ConfigType.intAtLeast(1))
            .defaultTo(Integer.MAX_VALUE)
            .describedAs("Maximum number of members of a streams group.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MAX_STANDBY_REPLICAS = ConfigKey.of(
                    "group.streams.max.standby.replicas", ConfigType.intAtLeast(0))
            .defaultTo(2)
            .describedAs("Maximum number of standby replicas that a streams group may set.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "group.streams.min.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(0)
            .describedAs("Minimum value a streams group may set for its assignment interval.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "group.streams.min.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .describedAs("Minimum value a streams group may set for its heartbeat interval.");

    public static final ConfigKey<Integer> GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.streams.min.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .describedAs("Minimum value a streams group may set for its session timeout.");

    public static final ConfigKey<Integer> GROUP_STREAMS_NUM_STANDBY_REPLICAS = ConfigKey.of(
                    "group.streams.num.standby.replicas", ConfigType.intAtLeast(0))
            .defaultTo(0)
            .describedAs("Number of standby replicas of each task.");

    public static final ConfigKey<Integer> GROUP_STREAMS_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "group.streams.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .describedAs("How long a member of a streams group may go without a heartbeat before it is" + " removed.");

    public static final ConfigKey<Integer> GROUP_SHARE_MAX_SHARE_SESSIONS = ConfigKey.of(
                    "group.share.max.share.sessions", ConfigType.intAtLeast(1))
            .defaultTo(2000)
            .describedAs("Maximum number of share sessions of one broker.");

    public static final ConfigKey<Boolean> DEAD_LETTER_AUTO_CREATE_TOPICS_ENABLE = ConfigKey.of(
                    "errors.deadletterqueue.auto.create.topics.enable", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether dead-letter topics are created automatically.");

    public static final ConfigKey<String> DEAD_LETTER_TOPIC_NAME_PREFIX = ConfigKey.of(
                    "errors.deadletterqueue.topic.name.prefix", ConfigType.string())
            .defaultTo("dlq.")
            .describedAs("Required prefix of the names of dead-letter topics.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(OFFSET_METADATA_MAX_BYTES),
            KnownKey.used(OFFSETS_COMMIT_TIMEOUT_MS),
            KnownKey.used(OFFSETS_LOAD_BUFFER_SIZE),
            KnownKey.used(OFFSETS_RETENTION_CHECK_INTERVAL_MS),
            KnownKey.used(OFFSETS_RETENTION_MINUTES),
            KnownKey.used(OFFSETS_TOPIC_COMPRESSION_CODEC),
            KnownKey.used(OFFSETS_TOPIC_NUM_PARTITIONS),
            KnownKey.used(OFFSETS_TOPIC_REPLICATION_FACTOR),
            KnownKey.used(OFFSETS_TOPIC_SEGMENT_BYTES),
            KnownKey.used(GROUP_INITIAL_REBALANCE_DELAY_MS),
            KnownKey.used(GROUP_MAX_SESSION_TIMEOUT_MS),
            KnownKey.used(GROUP_MIN_SESSION_TIMEOUT_MS),
            KnownKey.used(GROUP_MAX_SIZE),
            KnownKey.accepted(
                    ConfigKey.of("group.coordinator.append.linger.ms", ConfigType.intAtLeast(-1))
                            .defaultTo(-1)
                            .describedAs("How long Apache Kafka's group coordinator gathers writes."),
                    Reasons.COORDINATOR),
            KnownKey.accepted(
                    ConfigKey.of("group.coordinator.background.threads", ConfigType.intAtLeast(1))
                            .defaultTo(2)
                            .importance(HIGH)
                            .describedAs("Threads of Apache Kafka's group coordinator for background work."),
                    Reasons.COORDINATOR),
            KnownKey.accepted(
                            ConfigKey.of("group.coordinator.cached.buffer.max.bytes", ConfigType.intAtLeast(524_288))
                                    .defaultTo(1_048_588)
                                    .describedAs(
                                            "Largest write buffer Apache Kafka's group coordinator keeps for reuse."),
                            Reasons.COORDINATOR)
                    .clusterWide(),
            KnownKey.accepted(
                    ConfigKey.of(
                                    "group.coordinator.rebalance.protocols",
                                    ConfigType.listOf("consumer", "classic", "share", "streams"))
                            .defaultTo(List.of("classic", "consumer", "streams"))
                            .describedAs("Group protocols Apache Kafka turns on; replaced there by feature levels."),
                    Reasons.PROTOCOLS),
            KnownKey.accepted(
                    ConfigKey.of("group.coordinator.threads", ConfigType.intAtLeast(1))
                            .defaultTo(4)
                            .importance(HIGH)
                            .describedAs("Threads of Apache Kafka's group coordinator."),
                    Reasons.COORDINATOR),
            KnownKey.used(GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS).clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("group.consumer.assignor.offload.enable", ConfigType.bool())
                                    .defaultTo(true)
                                    .hidden()
                                    .describedAs("Whether assignments are computed off the coordinator's thread."),
                            Reasons.OFFLOAD)
                    .clusterWide(),
            KnownKey.used(GROUP_CONSUMER_ASSIGNORS),
            KnownKey.used(GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS),
            KnownKey.used(GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS),
            KnownKey.used(GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS),
            KnownKey.used(GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS),
            KnownKey.used(GROUP_CONSUMER_MAX_SIZE),
            KnownKey.used(GROUP_CONSUMER_MIGRATION_POLICY),
            KnownKey.used(GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS),
            KnownKey.used(GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS),
            KnownKey.used(GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS),
            KnownKey.used(GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS),
            KnownKey.used(GROUP_CONSUMER_SESSION_TIMEOUT_MS),
            KnownKey.used(ConfigKey.of("group.share.assignment.interval.ms", ConfigType.intAtLeast(0))
                            .defaultTo(1000)
                            .describedAs("Minimum time between two assignments of one share group."))
                    .clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("group.share.assignor.offload.enable", ConfigType.bool())
                                    .defaultTo(true)
                                    .hidden()
                                    .describedAs(
                                            "Whether share assignments are computed off the coordinator's thread."),
                            Reasons.OFFLOAD)
                    .clusterWide(),
            KnownKey.accepted(
                    ConfigKey.of("group.share.assignors", ConfigType.listOf("simple"))
                            .defaultTo(List.of("simple"))
                            .describedAs("Assignors of share groups."),
                    Reasons.ONE_ASSIGNOR),
            KnownKey.used(ConfigKey.of("group.share.delivery.count.limit", ConfigType.intBetween(2, 10))
                    .defaultTo(5)
                    .describedAs("Maximum number of delivery attempts for a record in a share group.")),
            KnownKey.accepted(
                    ConfigKey.of("group.share.dlq.manager.class.name", ConfigType.string())
                            .defaultTo("org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager")
                            .hidden()
                            .describedAs(
                                    "Class that writes undeliverable records of share groups to a dead-letter topic."),
                    Reasons.PLUGIN),
            KnownKey.used(ConfigKey.of("group.share.heartbeat.interval.ms", ConfigType.intAtLeast(1))
                    .defaultTo(5000)
                    .describedAs("How often members of share groups send heartbeats.")),
            KnownKey.used(GROUP_SHARE_INITIALIZE_RETRY_INTERVAL_MS),
            KnownKey.used(ConfigKey.of("group.share.max.assignment.interval.ms", ConfigType.intAtLeast(0))
                    .defaultTo(15_000)
                    .describedAs("Maximum value a share group may set for its assignment interval.")),
            KnownKey.used(ConfigKey.of("group.share.max.delivery.count.limit", ConfigType.intBetween(5, 25))
                    .defaultTo(10)
                    .describedAs("Maximum value a share group may set for its delivery count.")),
            KnownKey.used(ConfigKey.of("group.share.max.heartbeat.interval.ms", ConfigType.intAtLeast(1))
                    .defaultTo(15_000)
                    .describedAs("Maximum value a share group may set for its heartbeat interval.")),
            KnownKey.used(
                    ConfigKey.of("group.share.max.partition.max.record.locks", ConfigType.intBetween(2000, 10_000))
                            .defaultTo(4000)
                            .describedAs("Maximum value a share group may set for its locks per partition.")),
            KnownKey.used(
                    ConfigKey.of("group.share.max.record.lock.duration.ms", ConfigType.intBetween(30_000, 3_600_000))
                            .defaultTo(60_000)
                            .describedAs("Maximum value a share group may set for its lock duration.")),
            KnownKey.used(ConfigKey.of("group.share.max.session.timeout.ms", ConfigType.intAtLeast(1))
                    .defaultTo(60_000)
                    .describedAs("Maximum value a share group may set for its session timeout.")),
            KnownKey.used(GROUP_SHARE_MAX_SHARE_SESSIONS),
            KnownKey.used(GROUP_SHARE_MAX_SIZE),
            KnownKey.used(ConfigKey.of("group.share.min.assignment.interval.ms", ConfigType.intAtLeast(0))
                    .defaultTo(0)
                    .describedAs("Minimum value a share group may set for its assignment interval.")),
            KnownKey.used(ConfigKey.of("group.share.min.delivery.count.limit", ConfigType.intBetween(2, 5))
                    .defaultTo(2)
                    .describedAs("Minimum value a share group may set for its delivery count.")),
            KnownKey.used(ConfigKey.of("group.share.min.heartbeat.interval.ms", ConfigType.intAtLeast(1))
                    .defaultTo(5000)
                    .describedAs("Minimum value a share group may set for its heartbeat interval.")),
            KnownKey.used(ConfigKey.of("group.share.min.partition.max.record.locks", ConfigType.intBetween(100, 2000))
                    .defaultTo(100)
                    .describedAs("Minimum value a share group may set for its locks per partition.")),
            KnownKey.used(ConfigKey.of("group.share.min.record.lock.duration.ms", ConfigType.intBetween(1000, 30_000))
                    .defaultTo(15_000)
                    .describedAs("Minimum value a share group may set for its lock duration.")),
            KnownKey.used(ConfigKey.of("group.share.min.session.timeout.ms", ConfigType.intAtLeast(1))
                    .defaultTo(45_000)
                    .describedAs("Minimum value a share group may set for its session timeout.")),
            KnownKey.used(ConfigKey.of("group.share.partition.max.record.locks", ConfigType.intBetween(100, 10_000))
                    .defaultTo(2000)
                    .describedAs("Maximum number of records of a partition a share group may hold locked.")),
            KnownKey.accepted(
                    ConfigKey.of("group.share.persister.class.name", ConfigType.string())
                            .defaultTo("org.apache.kafka.server.share.persister.DefaultStatePersister")
                            .hidden()
                            .describedAs("Class that stores the state of share groups."),
                    Reasons.PLUGIN),
            KnownKey.used(ConfigKey.of("group.share.record.lock.duration.ms", ConfigType.intBetween(1000, 3_600_000))
                    .defaultTo(30_000)
                    .describedAs("How long a record stays locked by the member it was delivered to.")),
            KnownKey.used(ConfigKey.of("group.share.session.timeout.ms", ConfigType.intAtLeast(1))
                    .defaultTo(45_000)
                    .describedAs(
                            "How long a member of a share group may go without a heartbeat before it is removed.")),
            KnownKey.accepted(
                    ConfigKey.of("share.fetch.purgatory.purge.interval.requests", ConfigType.anyInt())
                            .defaultTo(1000)
                            .describedAs("How often completed share fetches are purged from the purgatory."),
                    Reasons.WHEEL),
            KnownKey.used(DEAD_LETTER_AUTO_CREATE_TOPICS_ENABLE).clusterWide(),
            KnownKey.used(DEAD_LETTER_TOPIC_NAME_PREFIX).clusterWide(),
            KnownKey.used(ConfigKey.of("group.streams.acceptable.recovery.lag", ConfigType.longAtLeast(0L))
                    .defaultTo(10_000L)
                    .hidden()
                    .describedAs("Maximum lag of a task replica that still counts as caught up.")),
            KnownKey.used(GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS).clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("group.streams.assignor.offload.enable", ConfigType.bool())
                                    .defaultTo(true)
                                    .hidden()
                                    .describedAs("Whether task assignments are computed off the coordinator's thread."),
                            Reasons.OFFLOAD)
                    .clusterWide(),
            KnownKey.accepted(GROUP_STREAMS_ASSIGNORS, Reasons.ONE_ASSIGNOR),
            KnownKey.used(GROUP_STREAMS_HEARTBEAT_INTERVAL_MS),
            KnownKey.used(ConfigKey.of("group.streams.initial.rebalance.delay.ms", ConfigType.intAtLeast(0))
                    .defaultTo(3000)
                    .describedAs("How long a new streams group waits for further members.")),
            KnownKey.used(GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS),
            KnownKey.used(GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS),
            KnownKey.used(GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS),
            KnownKey.used(GROUP_STREAMS_MAX_SIZE),
            KnownKey.used(GROUP_STREAMS_MAX_STANDBY_REPLICAS),
            KnownKey.accepted(
                    ConfigKey.of("group.streams.max.warmup.replicas", ConfigType.intAtLeast(0))
                            .defaultTo(20)
                            .hidden()
                            .describedAs("Maximum number of warm-up replicas that a streams group may set."),
                    Reasons.WARMUP),
            KnownKey.used(GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS),
            KnownKey.used(GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS),
            KnownKey.used(GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS),
            KnownKey.used(ConfigKey.of("group.streams.min.task.offset.interval.ms", ConfigType.intAtLeast(1))
                    .defaultTo(15_000)
                    .hidden()
                    .describedAs("Minimum value a streams group may set for reporting task offsets.")),
            KnownKey.used(GROUP_STREAMS_NUM_STANDBY_REPLICAS),
            KnownKey.accepted(
                    ConfigKey.of("group.streams.num.warmup.replicas", ConfigType.intAtLeast(0))
                            .defaultTo(2)
                            .hidden()
                            .describedAs("Maximum number of warm-up replicas at a time."),
                    Reasons.WARMUP),
            KnownKey.used(ConfigKey.of("group.streams.rack.aware.assignment.tags", ConfigType.list())
                    .defaultTo(List.of())
                    .importance(LOW)
                    .describedAs("Client tags that members should have. Standbys are not placed by them.")),
            KnownKey.used(GROUP_STREAMS_SESSION_TIMEOUT_MS),
            KnownKey.used(ConfigKey.of("group.streams.task.offset.interval.ms", ConfigType.intAtLeast(1))
                    .defaultTo(60_000)
                    .hidden()
                    .describedAs("How often members report the offsets of their tasks.")),
            KnownKey.later(
                    ConfigKey.of("group.streams.topology.description.plugin.class", ConfigType.className())
                            .describedAs("Class that keeps descriptions of topologies. Moldau has a store of its own: "
                                    + "`moldau.streams.topology.descriptions.max.bytes`."),
                    Reasons.PLUGIN));

    private GroupKeys() {}
}
