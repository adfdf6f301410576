package io.moldau.broker.component.share;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.GroupConfigKeys;
import io.moldau.broker.config.HeaderFilter;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.QueueConfigKeys;
import io.moldau.broker.share.QueueSettings;
import io.moldau.broker.share.ShareGroupSettings;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.EpochGenerations;
import java.time.Duration;
import java.util.function.Supplier;

/// Settings of share groups out of the metadata as it is now. Thread-safe.
record DynamicShareGroupSettings(ConfigResolver resolver, Supplier<MetadataImage> image) implements ShareGroupSettings {

    private static final String BY_DURATION = "by_duration:";

    @Override
    public OffsetReset offsetReset(String groupId) {
        String text = ofGroup(GroupConfigKeys.SHARE_AUTO_OFFSET_RESET, groupId);
        return switch (text) {
            case "earliest" -> new OffsetReset.Earliest();
            case "latest" -> new OffsetReset.Latest();
            default -> new OffsetReset.ByDuration(Duration.parse(text.substring(BY_DURATION.length())));
        };
    }

    @Override
    public boolean hasOffsetReset(String groupId) {
        return image.get()
                .configs()
                .overrides(new ConfigResource(ConfigResource.Type.GROUP, groupId))
                .containsKey(GroupConfigKeys.SHARE_AUTO_OFFSET_RESET.name());
    }

    @Override
    public int uncleanEpoch(TopicPartition partition) {
        var registration = image.get().topics().partition(partition);
        if (registration == null) {
            return 0;
        }
        // A restore or a recovery makes the epochs skip. It can lose records too, or an unclean election's epoch.
        return Math.max(registration.uncleanEpoch(), registration.leaderEpoch() - EpochGenerations.MIN_SKIP / 2);
    }

    @Override
    public MoldauVersion level() {
        return image.get().features().moldauVersion();
    }

    @Override
    public int recordLockDurationMs(String groupId) {
        return inEffect(GroupConfigKeys.SHARE_RECORD_LOCK_DURATION_MS, groupId);
    }

    @Override
    public int deliveryCountLimit(String groupId) {
        return inEffect(GroupConfigKeys.SHARE_DELIVERY_COUNT_LIMIT, groupId);
    }

    @Override
    public int partitionMaxRecordLocks(String groupId) {
        return inEffect(GroupConfigKeys.SHARE_PARTITION_MAX_RECORD_LOCKS, groupId);
    }

    @Override
    public boolean isReadCommitted(String groupId) {
        return ofGroup(GroupConfigKeys.SHARE_ISOLATION_LEVEL, groupId).equals("read_committed");
    }

    @Override
    public boolean isRenewAllowed(String groupId) {
        return ofGroup(GroupConfigKeys.SHARE_RENEW_ACKNOWLEDGE_ENABLE, groupId);
    }

    @Override
    public boolean isDeliveryCountStrict() {
        return resolver.ofBroker(
                MoldauKeys.SHARE_STRICT_DELIVERY_COUNT, image.get().configs());
    }

    @Override
    public QueueSettings queue(String groupId, String topic) {
        return queue(
                groupId,
                resolver.ofTopic(QueueConfigKeys.HEADERS, topic, image.get().configs()));
    }

    QueueSettings queue(String groupId, boolean headers) {
        return new QueueSettings(
                headers,
                new QueueSettings.Backoff(
                        ofGroup(QueueConfigKeys.BACKOFF_MS, groupId),
                        ofGroup(QueueConfigKeys.BACKOFF_MAX_MS, groupId),
                        ofGroup(QueueConfigKeys.BACKOFF_MULTIPLIER, groupId),
                        ofGroup(QueueConfigKeys.BACKOFF_JITTER, groupId)),
                ofGroup(QueueConfigKeys.TTL_MS, groupId),
                ofGroup(QueueConfigKeys.DEAD_LETTER_EXPIRED, groupId),
                ofGroup(QueueConfigKeys.ORDER, groupId).equals("key"),
                HeaderFilter.parse(ofGroup(QueueConfigKeys.FILTER, groupId)));
    }

    @Override
    public Object revision() {
        return image.get().configs();
    }

    private int inEffect(ConfigKey<Integer> key, String groupId) {
        return resolver.ofGroup(key, groupId, image.get().configs());
    }

    private <T> T ofGroup(ConfigKey<T> key, String groupId) {
        return resolver.ofGroupAlone(key, groupId, image.get().configs());
    }
}
