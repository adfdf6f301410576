package io.moldau.broker.coordinator.share;

/// Settings of the share coordinator, under Kafka's names in the comments and with Kafka's defaults.
///
/// @param updatesPerSnapshot `share.coordinator.snapshot.update.records.per.snapshot`
/// @param coldSnapshotIntervalMs `share.coordinator.cold.partition.snapshot.interval.ms`
/// @param pruneIntervalMs `share.coordinator.state.topic.prune.interval.ms`
/// @param maxStates how many partitions of groups one shard remembers, a bound of ours
public record ShareCoordinatorConfig(
        int updatesPerSnapshot, int coldSnapshotIntervalMs, int pruneIntervalMs, int maxStates) {

    public static final ShareCoordinatorConfig DEFAULTS = new ShareCoordinatorConfig(500, 300_000, 300_000, 200_000);
}
