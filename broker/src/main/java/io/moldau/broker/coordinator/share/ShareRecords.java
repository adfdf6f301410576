package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.share.ShareState.Progress;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotKey;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotValue;
import io.moldau.broker.coordinator.share.generated.ShareUpdateKey;
import io.moldau.broker.coordinator.share.generated.ShareUpdateValue;
import io.moldau.broker.share.QueueTag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Between the state of share groups and the records of `__share_group_state`, as Kafka 4.4 writes them.
final class ShareRecords {

    static final short SNAPSHOT = 0;
    static final short UPDATE = 1;

    private static final int VERSION = 0;

    private ShareRecords() {}

    /// The whole state. Only its epochs, offsets, batches and times are written.
    static CoordinatorRecord snapshot(SharePartitionKey key, ShareState state) {
        var value = new ShareSnapshotValue()
                .setSnapshotEpoch(state.snapshotEpoch())
                .setStateEpoch(state.stateEpoch())
                .setLeaderEpoch(state.leaderEpoch())
                .setStartOffset(state.startOffset())
                .setDeliveryCompleteCount(state.deliveryCompleteCount())
                .setCreateTimestamp(state.createdMs())
                .setWriteTimestamp(state.writtenMs())
                .setStateBatches(state.batches().stream()
                        .map(batch -> new ShareSnapshotValue.StateBatch()
                                .setFirstOffset(batch.first())
                                .setLastOffset(batch.last())
                                .setDeliveryState(batch.state())
                                .setDeliveryCount(batch.deliveries()))
                        .toList());
        QueueTag.put(state.queue(), value::addUnknownTaggedField);
        return CoordinatorRecord.of(SNAPSHOT, snapshotKey(key), value, VERSION);
    }

    /// What changes.
    static CoordinatorRecord update(SharePartitionKey key, int snapshotEpoch, Progress progress) {
        var value = new ShareUpdateValue()
                .setSnapshotEpoch(snapshotEpoch)
                .setLeaderEpoch(progress.leaderEpoch())
                .setStartOffset(progress.startOffset())
                .setDeliveryCompleteCount(progress.deliveryCompleteCount())
                .setStateBatches(progress.batches().stream()
                        .map(batch -> new ShareUpdateValue.StateBatch()
                                .setFirstOffset(batch.first())
                                .setLastOffset(batch.last())
                                .setDeliveryState(batch.state())
                                .setDeliveryCount(batch.deliveries()))
                        .toList());
        QueueTag.put(progress.queue(), value::addUnknownTaggedField);
        return CoordinatorRecord.of(
                UPDATE,
                new ShareUpdateKey()
                        .setGroupId(key.groupId())
                        .setTopicId(key.topicId())
                        .setPartition(key.partition()),
                value,
                VERSION);
    }

    static CoordinatorRecord tombstone(SharePartitionKey key) {
        return CoordinatorRecord.tombstone(SNAPSHOT, snapshotKey(key));
    }

    private static ShareSnapshotKey snapshotKey(SharePartitionKey key) {
        return new ShareSnapshotKey()
                .setGroupId(key.groupId())
                .setTopicId(key.topicId())
                .setPartition(key.partition());
    }

    static SharePartitionKey key(ShareSnapshotKey key) {
        return new SharePartitionKey(key.groupId(), key.topicId(), key.partition());
    }

    static SharePartitionKey key(ShareUpdateKey key) {
        return new SharePartitionKey(key.groupId(), key.topicId(), key.partition());
    }

    /// @param before what was remembered, null if nothing
    static ShareState state(ShareSnapshotValue value, @Nullable ShareState before) {
        int highest = before == null ? value.leaderEpoch() : before.highestLeaderEpoch();
        return new ShareState(
                value.snapshotEpoch(),
                value.stateEpoch(),
                value.leaderEpoch(),
                Math.max(highest, value.leaderEpoch()),
                value.startOffset(),
                value.deliveryCompleteCount(),
                value.stateBatches().stream()
                        .map(batch -> new StateBatch(
                                batch.firstOffset(), batch.lastOffset(), batch.deliveryState(), batch.deliveryCount()))
                        .toList(),
                value.createTimestamp(),
                value.writeTimestamp(),
                0,
                QueueTag.of(value.unknownTaggedFields()));
    }

    /// @param before what was remembered; null if the snapshot the update goes on from is gone
    static ShareState state(ShareUpdateValue value, @Nullable ShareState before) {
        var progress = new Progress(
                value.leaderEpoch(),
                value.startOffset(),
                value.deliveryCompleteCount(),
                value.stateBatches().stream()
                        .map(batch -> new StateBatch(
                                batch.firstOffset(), batch.lastOffset(), batch.deliveryState(), batch.deliveryCount()))
                        .toList(),
                QueueTag.of(value.unknownTaggedFields()));
        var base = before == null
                ? new ShareState(
                        value.snapshotEpoch(),
                        0,
                        progress.leaderEpoch(),
                        progress.leaderEpoch(),
                        ShareState.NO_OFFSET,
                        ShareState.NO_COUNT,
                        List.of(),
                        0,
                        0,
                        0)
                : before;
        return base.with(progress);
    }
}
