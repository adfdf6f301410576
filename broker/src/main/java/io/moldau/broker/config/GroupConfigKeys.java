package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigSchema;
import io.moldau.common.config.ConfigType;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;

/// Keys a group may override (resource type GROUP, KIP-848 and followers).
public final class GroupConfigKeys {

    public static final ConfigKey<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "consumer.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(1000)
            .standInFor("group.consumer.assignment.interval.ms")
            .describedAs("Minimum time between two assignments of the group.");

    public static final ConfigKey<Integer> CONSUMER_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "consumer.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .standInFor("group.consumer.heartbeat.interval.ms")
            .describedAs("How often members send heartbeats.");

    public static final ConfigKey<Integer> CONSUMER_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "consumer.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .standInFor("group.consumer.session.timeout.ms")
            .describedAs("How long a member may go without a heartbeat before it is removed.");

    public static final ConfigKey<Integer> SHARE_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "share.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(1000)
            .standInFor("group.share.assignment.interval.ms")
            .describedAs("Minimum time between two assignments of the share group.");

    public static final ConfigKey<Integer> SHARE_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "share.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .standInFor("group.share.heartbeat.interval.ms")
            .describedAs("How often members of the share group send heartbeats.");

    public static final ConfigKey<Integer> SHARE_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "share.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .standInFor("group.share.session.timeout.ms")
            .describedAs("How long a member of the share group may go without a heartbeat before it is" + " removed.");

    public static final ConfigKey<String> SHARE_AUTO_OFFSET_RESET = ConfigKey.of(
                    "share.auto.offset.reset",
                    ConfigType.string()
                            .checked(GroupConfigKeys::offsetReset, "latest, earliest or by_duration:PnDTnHnMn.nS"))
            .defaultTo("latest")
            .describedAs("Where a share group begins: `latest`, `earliest`, or `by_duration:` and an ISO 8601 "
                    + "duration. A work queue without this setting begins at `earliest`.");

    public static final ConfigKey<Integer> SHARE_DELIVERY_COUNT_LIMIT = ConfigKey.of(
                    "share.delivery.count.limit", ConfigType.intAtLeast(2))
            .defaultTo(5)
            .standInFor("group.share.delivery.count.limit")
            .describedAs("Maximum number of delivery attempts for a record.");

    public static final ConfigKey<String> SHARE_ISOLATION_LEVEL = ConfigKey.of(
                    "share.isolation.level", ConfigType.oneOf("read_committed", "read_uncommitted"))
            .defaultTo("read_uncommitted")
            .describedAs("Whether records of aborted transactions are delivered.");

    public static final ConfigKey<Integer> SHARE_PARTITION_MAX_RECORD_LOCKS = ConfigKey.of(
                    "share.partition.max.record.locks", ConfigType.intAtLeast(100))
            .defaultTo(2000)
            .standInFor("group.share.partition.max.record.locks")
            .describedAs("Maximum number of records of a partition that may be locked at a time.");

    public static final ConfigKey<Integer> SHARE_RECORD_LOCK_DURATION_MS = ConfigKey.of(
                    "share.record.lock.duration.ms", ConfigType.intAtLeast(1000))
            .defaultTo(30_000)
            .standInFor("group.share.record.lock.duration.ms")
            .describedAs("How long a record stays locked by the member it was delivered to.");

    public static final ConfigKey<Boolean> SHARE_RENEW_ACKNOWLEDGE_ENABLE = ConfigKey.of(
                    "share.renew.acknowledge.enable", ConfigType.bool())
            .defaultTo(true)
            .describedAs("Whether a member may renew its lock on a record.");

    public static final ConfigKey<Boolean> DEAD_LETTER_COPY_RECORD_ENABLE = ConfigKey.of(
                    "errors.deadletterqueue.copy.record.enable", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether a record is copied to the dead-letter topic in full, or only its position is"
                    + " written.");

    public static final ConfigKey<String> DEAD_LETTER_TOPIC_NAME = ConfigKey.of(
                    "errors.deadletterqueue.topic.name", ConfigType.string())
            .defaultTo("")
            .describedAs("Dead-letter topic for undeliverable records; empty for none.");

    public static final ConfigKey<List<String>> STREAMS_RACK_AWARE_ASSIGNMENT_TAGS = ConfigKey.of(
                    "streams.rack.aware.assignment.tags", ConfigType.list())
            .defaultTo(List.of())
            .importance(LOW)
            .standInFor("group.streams.rack.aware.assignment.tags")
            .describedAs("Client tags that members should have. Standbys are not placed by them.");

    public static final ConfigKey<Long> STREAMS_ACCEPTABLE_RECOVERY_LAG = ConfigKey.of(
                    "streams.acceptable.recovery.lag", ConfigType.longAtLeast(0L))
            .defaultTo(10_000L)
            .hidden()
            .standInFor("group.streams.acceptable.recovery.lag")
            .describedAs("Maximum lag of a task replica that still counts as caught up.");

    public static final ConfigKey<Integer> STREAMS_ASSIGNMENT_INTERVAL_MS = ConfigKey.of(
                    "streams.assignment.interval.ms", ConfigType.intAtLeast(0))
            .defaultTo(1000)
            .standInFor("group.streams.assignment.interval.ms")
            .describedAs("Minimum time between two assignments of the streams group.");

    public static final ConfigKey<Integer> STREAMS_HEARTBEAT_INTERVAL_MS = ConfigKey.of(
                    "streams.heartbeat.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .standInFor("group.streams.heartbeat.interval.ms")
            .describedAs("How often members of the streams group send heartbeats.");

    public static final ConfigKey<Integer> STREAMS_INITIAL_REBALANCE_DELAY_MS = ConfigKey.of(
                    "streams.initial.rebalance.delay.ms", ConfigType.intAtLeast(0))
            .defaultTo(3000)
            .standInFor("group.streams.initial.rebalance.delay.ms")
            .describedAs("How long a new streams group waits for further members.");

    public static final ConfigKey<Integer> STREAMS_NUM_STANDBY_REPLICAS = ConfigKey.of(
                    "streams.num.standby.replicas", ConfigType.intAtLeast(0))
            .defaultTo(0)
            .standInFor("group.streams.num.standby.replicas")
            .describedAs("Number of standby replicas of each task.");

    public static final ConfigKey<Integer> STREAMS_SESSION_TIMEOUT_MS = ConfigKey.of(
                    "streams.session.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(45_000)
            .standInFor("group.streams.session.timeout.ms")
            .describedAs(
                    "How long a member of the streams group may go without a heartbeat before it is" + " removed.");

    public static final ConfigKey<Integer> STREAMS_TASK_OFFSET_INTERVAL_MS = ConfigKey.of(
                    "streams.task.offset.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(60_000)
            .hidden()
            .standInFor("group.streams.task.offset.interval.ms")
            .describedAs("How often members report the offsets of their tasks.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(CONSUMER_ASSIGNMENT_INTERVAL_MS).clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("consumer.assignor.offload.enable", ConfigType.bool())
                                    .defaultTo(true)
                                    .hidden()
                                    .standInFor("group.consumer.assignor.offload.enable")
                                    .describedAs("Whether assignments are computed off the coordinator's thread."),
                            Reasons.OFFLOAD)
                    .clusterWide(),
            KnownKey.used(CONSUMER_HEARTBEAT_INTERVAL_MS).clusterWide(),
            KnownKey.used(CONSUMER_SESSION_TIMEOUT_MS).clusterWide(),
            KnownKey.used(DEAD_LETTER_COPY_RECORD_ENABLE).clusterWide(),
            KnownKey.used(DEAD_LETTER_TOPIC_NAME).clusterWide(),
            KnownKey.used(QueueConfigKeys.DEAD_LETTER_EXPIRED).clusterWide(),
            KnownKey.used(QueueConfigKeys.FILTER).clusterWide(),
            KnownKey.used(QueueConfigKeys.ORDER).clusterWide(),
            KnownKey.used(QueueConfigKeys.BACKOFF_JITTER).clusterWide(),
            KnownKey.used(QueueConfigKeys.BACKOFF_MAX_MS).clusterWide(),
            KnownKey.used(QueueConfigKeys.BACKOFF_MS).clusterWide(),
            KnownKey.used(QueueConfigKeys.BACKOFF_MULTIPLIER).clusterWide(),
            KnownKey.used(QueueConfigKeys.TTL_MS).clusterWide(),
            KnownKey.used(SHARE_ASSIGNMENT_INTERVAL_MS).clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("share.assignor.offload.enable", ConfigType.bool())
                                    .defaultTo(true)
                                    .hidden()
                                    .standInFor("group.share.assignor.offload.enable")
                                    .describedAs(
                                            "Whether share assignments are computed off the coordinator's thread."),
                            Reasons.OFFLOAD)
                    .clusterWide(),
            KnownKey.used(SHARE_AUTO_OFFSET_RESET).clusterWide(),
            KnownKey.used(SHARE_DELIVERY_COUNT_LIMIT).clusterWide(),
            KnownKey.used(SHARE_HEARTBEAT_INTERVAL_MS).clusterWide(),
            KnownKey.used(SHARE_ISOLATION_LEVEL).clusterWide(),
            KnownKey.used(SHARE_PARTITION_MAX_RECORD_LOCKS).clusterWide(),
            KnownKey.used(SHARE_RECORD_LOCK_DURATION_MS).clusterWide(),
            KnownKey.used(SHARE_RENEW_ACKNOWLEDGE_ENABLE).clusterWide(),
            KnownKey.used(SHARE_SESSION_TIMEOUT_MS).clusterWide(),
            KnownKey.used(STREAMS_ACCEPTABLE_RECOVERY_LAG).clusterWide(),
            KnownKey.used(STREAMS_ASSIGNMENT_INTERVAL_MS).clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("streams.assignor.name", ConfigType.string())
                                    .standInFor("group.streams.assignors")
                                    .describedAs("Task assignor of the group; unset for the broker's first."),
                            Reasons.ONE_ASSIGNOR)
                    .clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("streams.assignor.offload.enable", ConfigType.bool())
                                    .defaultTo(true)
                                    .hidden()
                                    .standInFor("group.streams.assignor.offload.enable")
                                    .describedAs("Whether task assignments are computed off the coordinator's thread."),
                            Reasons.OFFLOAD)
                    .clusterWide(),
            KnownKey.used(STREAMS_HEARTBEAT_INTERVAL_MS).clusterWide(),
            KnownKey.used(STREAMS_INITIAL_REBALANCE_DELAY_MS).clusterWide(),
            KnownKey.used(STREAMS_NUM_STANDBY_REPLICAS).clusterWide(),
            KnownKey.accepted(
                            ConfigKey.of("streams.num.warmup.replicas", ConfigType.intAtLeast(0))
                                    .defaultTo(2)
                                    .hidden()
                                    .standInFor("group.streams.num.warmup.replicas")
                                    .describedAs("Maximum number of warm-up replicas at a time."),
                            Reasons.WARMUP)
                    .clusterWide(),
            KnownKey.used(STREAMS_RACK_AWARE_ASSIGNMENT_TAGS).clusterWide(),
            KnownKey.used(STREAMS_SESSION_TIMEOUT_MS).clusterWide(),
            KnownKey.used(STREAMS_TASK_OFFSET_INTERVAL_MS).clusterWide());

    public static final ConfigSchema SCHEMA = KnownKey.schema(ALL);

    /// KIP-1106.
    static String offsetReset(String value) {
        if (value.equals("latest") || value.equals("earliest")) {
            return "";
        }
        String reason = "it must be latest, earliest or by_duration: and an ISO 8601 duration that is not negative";
        if (!value.startsWith("by_duration:")) {
            return reason;
        }
        try {
            return Duration.parse(value.substring("by_duration:".length())).isNegative() ? reason : "";
        } catch (DateTimeParseException e) {
            return reason;
        }
    }

    private GroupConfigKeys() {}
}
