package io.moldau.broker.replica;

import io.moldau.broker.config.TierSettings;
import io.moldau.log.LogConfig;

/// The settings of a topic that its partitions need.
///
/// @param minInsyncReplicas `min.insync.replicas`
/// @param durability `moldau.durability`
/// @param throttledLeaders `leader.replication.throttled.replicas`
/// @param throttledFollowers `follower.replication.throttled.replicas`
public record TopicSettings(
        LogConfig log,
        int minInsyncReplicas,
        Durability durability,
        ThrottledReplicas throttledLeaders,
        ThrottledReplicas throttledFollowers,
        TierSettings tier) {

    /// Not tiered.
    public TopicSettings(
            LogConfig log,
            int minInsyncReplicas,
            Durability durability,
            ThrottledReplicas throttledLeaders,
            ThrottledReplicas throttledFollowers) {
        this(log, minInsyncReplicas, durability, throttledLeaders, throttledFollowers, TierSettings.OFF);
    }

    /// The log of a tiered topic has no retention of its own: only what is committed to the tier may leave it.
    public TopicSettings with(TierSettings tiered) {
        LogConfig own = tiered.enabled()
                ? log.toBuilder().retentionMs(-1).retentionBytes(-1).build()
                : log;
        return new TopicSettings(own, minInsyncReplicas, durability, throttledLeaders, throttledFollowers, tiered);
    }

    TopicSettings flushed() {
        return new TopicSettings(
                log, minInsyncReplicas, Durability.FLUSHED, throttledLeaders, throttledFollowers, tier);
    }

    /// Nothing is throttled.
    public TopicSettings(LogConfig log, int minInsyncReplicas, Durability durability) {
        this(log, minInsyncReplicas, durability, ThrottledReplicas.NONE, ThrottledReplicas.NONE);
    }

    /// Nothing is throttled, and records count once they are replicated.
    public TopicSettings(LogConfig log, int minInsyncReplicas) {
        this(log, minInsyncReplicas, Durability.REPLICATED);
    }

    /// The same without retention and compaction. `cleanup.policy` stays, since it also decides what is
    /// accepted.
    public TopicSettings keepingEverything() {
        LogConfig kept = log.toBuilder()
                .retentionMs(-1)
                .retentionBytes(-1)
                .storageBudgetBytes(-1)
                .minCompactionLagMs(Long.MAX_VALUE)
                .maxCompactionLagMs(Long.MAX_VALUE)
                .build();
        return new TopicSettings(
                kept, minInsyncReplicas, durability, throttledLeaders, throttledFollowers, tier.keepingEverything());
    }
}
