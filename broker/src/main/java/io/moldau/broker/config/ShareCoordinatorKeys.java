package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.HIGH;
import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;

/// Keys about the coordinators of what share groups remember (KIP-932).
public final class ShareCoordinatorKeys {

    public static final ConfigKey<Integer> COLD_SNAPSHOT_INTERVAL_MS = ConfigKey.of(
                    "share.coordinator.cold.partition.snapshot.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(300_000)
            .importance(LOW)
            .hidden()
            .describedAs("How often an idle share partition's state is written in full.");

    public static final ConfigKey<Integer> LOAD_BUFFER_SIZE = ConfigKey.of(
                    "share.coordinator.load.buffer.size", ConfigType.intAtLeast(1))
            .defaultTo(5_242_880)
            .importance(HIGH)
            .describedAs("Batch size in bytes for loading a partition of the share state topic.");

    public static final ConfigKey<Integer> UPDATES_PER_SNAPSHOT = ConfigKey.of(
                    "share.coordinator.snapshot.update.records.per.snapshot", ConfigType.intBetween(0, 500))
            .defaultTo(500)
            .describedAs("How many updates the share coordinator writes between two full states.");

    public static final ConfigKey<Integer> STATE_TOPIC_COMPRESSION_CODEC = ConfigKey.of(
                    "share.coordinator.state.topic.compression.codec", ConfigType.anyInt())
            .defaultTo(0)
            .importance(HIGH)
            .describedAs("Codec number of the share state topic's batches; 0 is none.");

    public static final ConfigKey<Short> STATE_TOPIC_MIN_ISR = ConfigKey.of(
                    "share.coordinator.state.topic.min.isr", ConfigType.shortAtLeast(1))
            .defaultTo((short) 2)
            .importance(HIGH)
            .describedAs("Minimum number of in-sync replicas of the share state topic.");

    public static final ConfigKey<Integer> STATE_TOPIC_NUM_PARTITIONS = ConfigKey.of(
                    "share.coordinator.state.topic.num.partitions", ConfigType.intAtLeast(1))
            .defaultTo(50)
            .importance(HIGH)
            .describedAs("Number of partitions of the share state topic; must not change once it exists.");

    public static final ConfigKey<Integer> STATE_TOPIC_PRUNE_INTERVAL_MS = ConfigKey.of(
                    "share.coordinator.state.topic.prune.interval.ms", ConfigType.intAtLeast(1))
            .defaultTo(300_000)
            .importance(LOW)
            .hidden()
            .describedAs("How often superseded records of the share state topic are removed.");

    public static final ConfigKey<Short> STATE_TOPIC_REPLICATION_FACTOR = ConfigKey.of(
                    "share.coordinator.state.topic.replication.factor", ConfigType.shortAtLeast(1))
            .defaultTo((short) 3)
            .importance(HIGH)
            .describedAs("Replication factor of the share state topic. Left at its default, a smaller cluster uses as "
                    + "many replicas as it has brokers.");

    public static final ConfigKey<Integer> STATE_TOPIC_SEGMENT_BYTES = ConfigKey.of(
                    "share.coordinator.state.topic.segment.bytes", ConfigType.intAtLeast(1))
            .defaultTo(104_857_600)
            .importance(HIGH)
            .describedAs("Segment size of the share state topic; a value below 1 MiB counts as 1 MiB.");

    public static final ConfigKey<Integer> WRITE_TIMEOUT_MS = ConfigKey.of(
                    "share.coordinator.write.timeout.ms", ConfigType.intAtLeast(1))
            .defaultTo(5000)
            .importance(HIGH)
            .describedAs("How long a write of the share coordinator waits for its replicas.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.accepted(
                    ConfigKey.of("share.coordinator.append.linger.ms", ConfigType.intAtLeast(-1))
                            .defaultTo(-1)
                            .describedAs("How long Apache Kafka's share coordinator gathers writes."),
                    Reasons.COORDINATOR),
            KnownKey.accepted(
                            ConfigKey.of("share.coordinator.cached.buffer.max.bytes", ConfigType.intAtLeast(524_288))
                                    .defaultTo(1_048_588)
                                    .describedAs(
                                            "Largest write buffer Apache Kafka's share coordinator keeps for reuse."),
                            Reasons.COORDINATOR)
                    .clusterWide(),
            KnownKey.used(COLD_SNAPSHOT_INTERVAL_MS),
            KnownKey.used(LOAD_BUFFER_SIZE),
            KnownKey.used(UPDATES_PER_SNAPSHOT),
            KnownKey.used(STATE_TOPIC_COMPRESSION_CODEC),
            KnownKey.used(STATE_TOPIC_MIN_ISR),
            KnownKey.used(STATE_TOPIC_NUM_PARTITIONS),
            KnownKey.used(STATE_TOPIC_PRUNE_INTERVAL_MS),
            KnownKey.used(STATE_TOPIC_REPLICATION_FACTOR),
            KnownKey.used(STATE_TOPIC_SEGMENT_BYTES),
            KnownKey.accepted(
                    ConfigKey.of("share.coordinator.threads", ConfigType.intAtLeast(1))
                            .defaultTo(1)
                            .describedAs("Threads of Apache Kafka's share coordinator."),
                    Reasons.COORDINATOR),
            KnownKey.used(WRITE_TIMEOUT_MS));

    private ShareCoordinatorKeys() {}
}
