package io.moldau.broker.coordinator.group;

/// Settings of share groups, under Kafka's names in the comments and with Kafka's defaults. What a group may set for
/// itself is in [GroupSettings].
///
/// @param maxSize `group.share.max.size`
/// @param initializeRetryIntervalMs `group.share.initialize.retry.interval.ms`
public record ShareGroupConfig(int maxSize, int initializeRetryIntervalMs) {

    public static final ShareGroupConfig DEFAULTS = new ShareGroupConfig(200, 30_000);

    public ShareGroupConfig withMaxSize(int value) {
        return new ShareGroupConfig(value, initializeRetryIntervalMs);
    }
}
