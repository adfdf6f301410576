package io.moldau.broker.share;

import io.moldau.broker.replica.FetchIsolation;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import java.time.Duration;

/// What a share group's settings come to now. Any thread.
public interface ShareGroupSettings {

    /// Where a group begins in a partition it has not read before (`share.auto.offset.reset`, KIP-1106).
    sealed interface OffsetReset {

        record Earliest() implements OffsetReset {}

        record Latest() implements OffsetReset {}

        /// At the first record that is not older than this.
        record ByDuration(Duration age) implements OffsetReset {}
    }

    OffsetReset offsetReset(String groupId);

    /// Whether the group has its own `share.auto.offset.reset`.
    boolean hasOffsetReset(String groupId);

    /// The cluster's level of `moldau.version`.
    MoldauVersion level();

    /// The partition may have lost committed records of leader epochs below this one; 0 if nothing suggests that.
    int uncleanEpoch(TopicPartition partition);

    /// `share.record.lock.duration.ms`
    int recordLockDurationMs(String groupId);

    /// `share.delivery.count.limit`
    int deliveryCountLimit(String groupId);

    /// `share.partition.max.record.locks`
    int partitionMaxRecordLocks(String groupId);

    /// `share.isolation.level`
    boolean isReadCommitted(String groupId);

    default FetchIsolation isolation(String groupId) {
        return isReadCommitted(groupId) ? FetchIsolation.LAST_STABLE_OFFSET : FetchIsolation.HIGH_WATERMARK;
    }

    /// `share.renew.acknowledge.enable`
    boolean isRenewAllowed(String groupId);

    QueueSettings queue(String groupId, String topic);

    /// The same object for as long as no setting changes.
    Object revision();

    /// `moldau.share.strict.delivery.count`: whether a delivery is written down before the member gets it.
    boolean isDeliveryCountStrict();
}
