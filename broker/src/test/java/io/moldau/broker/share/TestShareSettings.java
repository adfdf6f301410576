package io.moldau.broker.share;

import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;

/// Settings that a test changes while it runs, the same for all groups.
public final class TestShareSettings implements ShareGroupSettings {

    public volatile OffsetReset offsetReset = new OffsetReset.Earliest();
    public volatile boolean hasOffsetReset = true;
    public volatile int recordLockDurationMs = 30_000;
    public volatile int deliveryCountLimit = 5;
    public volatile int partitionMaxRecordLocks = 2000;
    public volatile boolean isReadCommitted;
    public volatile boolean isRenewAllowed = true;
    public volatile boolean isDeliveryCountStrict;
    public volatile MoldauVersion level = MoldauVersion.LATEST;
    public volatile QueueSettings queue = QueueSettings.NONE;

    @Override
    public QueueSettings queue(String groupId, String topic) {
        return queue;
    }

    @Override
    public Object revision() {
        return queue;
    }

    @Override
    public OffsetReset offsetReset(String groupId) {
        return offsetReset;
    }

    @Override
    public boolean hasOffsetReset(String groupId) {
        return hasOffsetReset;
    }

    @Override
    public int uncleanEpoch(TopicPartition partition) {
        return 0;
    }

    @Override
    public MoldauVersion level() {
        return level;
    }

    @Override
    public int recordLockDurationMs(String groupId) {
        return recordLockDurationMs;
    }

    @Override
    public int deliveryCountLimit(String groupId) {
        return deliveryCountLimit;
    }

    @Override
    public int partitionMaxRecordLocks(String groupId) {
        return partitionMaxRecordLocks;
    }

    @Override
    public boolean isReadCommitted(String groupId) {
        return isReadCommitted;
    }

    @Override
    public boolean isRenewAllowed(String groupId) {
        return isRenewAllowed;
    }

    @Override
    public boolean isDeliveryCountStrict() {
        return isDeliveryCountStrict;
    }
}
