package io.moldau.sim;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.coordinator.group.GroupCoordinatorConfig;
import io.moldau.broker.replica.TopicSettings;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.broker.settings.CleanerSettings;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ConfigurationsImage;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// The settings of a simulated node: short times, so that much happens, and sizes below what an operator may set.
final class SimulatedSettings extends BrokerSettings {
    static final long MEMORY_BYTES = 256 << 20;

    /// A disk with less free space counts as full.
    static final int FULL_BYTES = 8 << 10;

    private final Scenario scenario;
    private final long seed;
    private final SplittableRandom random;

    SimulatedSettings(NodeConfig config, Scenario scenario, long seed, SplittableRandom random) {
        super(config, MEMORY_BYTES);
        this.scenario = scenario;
        this.seed = seed;
        this.random = random;
    }

    /// Always those of a broker: controllers are made without a listener.
    static NodeConfig config(int nodeId, String host, Scenario scenario, long seed) {
        var all = new HashMap<>(Map.ofEntries(
                set("node.id", nodeId),
                set("process.roles", "broker"),
                set("moldau.backup.url", Backups.isIn(seed) ? Backups.URL : ""),
                set("moldau.backup.interval.ms", Backups.isIn(seed) ? 1 : 0),
                set(MoldauKeys.METADATA_COPY_ENABLE.name(), LostQuorum.isIn(seed)),
                set(
                        BalanceSettings.INTERVAL_MS,
                        (Rebalancing.isIn(seed) ? Rebalancing.SETTINGS : BalanceSettings.DEFAULTS).intervalMs()),
                set("listeners", SimulatedNode.LISTENER + "://" + host + ":" + SimulatedNode.PORT),
                set("controller.listener.names", "CONTROLLER"),
                set("controller.quorum.bootstrap.servers", "node-0:9093"),
                set("moldau.allow.anonymous.listeners", SimulatedNode.LISTENER),
                set(
                        "log.dirs",
                        SimulatedNode.DISK + (scenario.directories() > 1 ? "," + SimulatedNode.SECOND_DISK : "")),
                set("initial.broker.registration.timeout.ms", 600_000),
                set("offsets.topic.num.partitions", Scenario.GROUP_PARTITIONS),
                set("offsets.load.buffer.size", 4_096),
                set("transaction.state.log.num.partitions", Scenario.TRANSACTION_PARTITIONS),
                set("transaction.state.log.load.buffer.size", 4_096),
                set("share.coordinator.state.topic.num.partitions", 1),
                set(
                        "share.coordinator.state.topic.replication.factor",
                        Redundancy.of(seed).replicas()),
                set("share.coordinator.state.topic.min.isr", Redundancy.of(seed).minInSync()),
                set("share.coordinator.snapshot.update.records.per.snapshot", 20),
                set("group.share.delivery.count.limit", ShareChecker.DELIVERY_LIMIT),
                set("group.share.min.record.lock.duration.ms", 2_000),
                set("group.share.record.lock.duration.ms", 2_000),
                set(MoldauKeys.STORAGE_SHORT_BYTES.name(), 2 * FULL_BYTES),
                set(MoldauKeys.STORAGE_FULL_BYTES.name(), FULL_BYTES),
                set(MoldauKeys.TAIL_CACHE_BYTES.name(), 1 << 20),
                set(MoldauKeys.TAIL_CACHE_PARTITION_BYTES.name(), 1 << 16),
                set(MoldauKeys.SCRUB_INTERVAL_MS.name(), 10_000),
                set(MoldauKeys.STORAGE_RESERVE_BYTES.name(), 2 * FULL_BYTES)));
        all.putAll(Timeouts.of(seed).settings());
        if (Tiering.isIn(seed)) {
            all.putAll(Tiering.nodeSettings());
        }
        if (Deletions.isIn(seed) || UncleanElections.isIn(seed)) {
            all.put("log.retention.check.interval.ms", Integer.toString(Deletions.RETENTION_CHECK_MS));
        }
        return NodeConfig.fromProperties(all);
    }

    private static Map.Entry<String, String> set(String key, Object value) {
        return Map.entry(key, value.toString());
    }

    @Override
    public TopicSettings topic(ConfigResolver resolver, String topic, ConfigurationsImage configs) {
        TopicSettings drawn = scenario.settings(topic, seed);
        Map<String, String> set = configs.overrides(ConfigResource.topic(topic));
        // The controller's validator accepts everything here, and a real one no compacted topic with a tier.
        return set.containsKey(TierSwitches.POLICY) || set.containsKey("remote.storage.enable")
                ? new TopicSettings(
                        drawn.log().toBuilder().compact(false).delete(true).build(),
                        drawn.minInsyncReplicas(),
                        drawn.durability())
                : drawn;
    }

    @Override
    public GroupCoordinatorConfig groups() {
        return Scenario.GROUPS;
    }

    /// At times with memory for a few keys only.
    @Override
    public CleanerSettings cleaner(ConfigResolver resolver, ConfigurationsImage configs) {
        var memory = new CleanerConfig(random.nextBoolean() ? 200 : 1 << 20, 0.9, 32 << 10);
        return new CleanerSettings(scenario.compacts() || Compaction.isIn(seed) ? 1 : 0, 300, Double.MAX_VALUE, memory);
    }
}
