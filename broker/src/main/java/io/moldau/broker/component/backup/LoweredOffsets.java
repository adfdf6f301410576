package io.moldau.broker.component.backup;

import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.coordinator.group.GroupRecordDecoder;
import io.moldau.broker.coordinator.group.generated.OffsetCommitKey;
import io.moldau.broker.coordinator.group.generated.OffsetCommitValue;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.RecordDecoder;
import io.moldau.broker.coordinator.share.ShareRecordDecoder;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotKey;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotValue;
import io.moldau.broker.coordinator.share.generated.ShareUpdateKey;
import io.moldau.broker.coordinator.share.generated.ShareUpdateValue;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.Record;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rewrites the records of the group and share coordinators so that no group is beyond the end of a partition. It
/// would skip the new records that get those offsets. Pure.
final class LoweredOffsets {
    private final Map<Key, Long> endsById = new HashMap<>();
    private final Map<TopicPartition, Long> endsByName = new HashMap<>();

    void limit(Id topicId, TopicPartition partition, long end) {
        endsById.put(new Key(topicId, partition.partition()), end);
        endsByName.put(partition, end);
    }

    /// The batches of a topic's log, at the same offsets.
    ByteBuffer lower(String topic, ByteBuffer batches) {
        boolean ofGroups = topic.equals(TopicNames.CONSUMER_OFFSETS);
        if (endsById.isEmpty() || !(ofGroups || topic.equals(TopicNames.SHARE_GROUP_STATE))) {
            return batches;
        }
        RecordDecoder decoder = ofGroups ? new GroupRecordDecoder() : new ShareRecordDecoder();
        var lowered = new ArrayList<ByteBuffer>();
        for (RecordBatch batch : RecordBatches.toList(batches)) {
            lowered.add(batch.isControl() ? batch.slice() : lower(decoder, batch));
        }
        return join(lowered);
    }

    private ByteBuffer lower(RecordDecoder decoder, RecordBatch batch) {
        BatchBuilder rewritten = BatchBuilder.like(batch).compression(batch.compression());
        if (batch.hasDeleteHorizon()) {
            rewritten.deleteHorizon(batch.baseTimestamp());
        }
        boolean changed = false;
        for (Record record : batch.records(DecompressionLimits.DEFAULT)) {
            byte[] value = loweredValue(decoder, record);
            changed |= value != null;
            rewritten.appendAt(
                    record.offset(),
                    record.timestamp(),
                    record.key(),
                    value == null ? record.value() : ByteBuffer.wrap(value),
                    record.headers());
        }
        return changed ? rewritten.lastOffset(batch.lastOffset()).build() : batch.slice();
    }

    /// Null if the record stays as it is.
    private byte @Nullable [] loweredValue(RecordDecoder decoder, Record record) {
        ByteBuffer key = record.key();
        ByteBuffer value = record.value();
        try {
            CoordinatorRecord decoded =
                    key == null || value == null ? null : decoder.decode(key.duplicate(), value.duplicate());
            return decoded != null && lower(decoded) ? decoded.encodedValue() : null;
        } catch (MalformedMessageException _) {
            // The coordinator reports it when it loads the log, as in the original cluster.
            return null;
        }
    }

    /// Changes the value in place, and returns whether it has.
    private boolean lower(CoordinatorRecord record) {
        if (record.key() instanceof OffsetCommitKey key && record.value() instanceof OffsetCommitValue value) {
            long end = value.topicId().equals(Uuid.ZERO)
                    ? endsByName.getOrDefault(new TopicPartition(key.topic(), key.partition()), Long.MAX_VALUE)
                    : end(value.topicId(), key.partition());
            if (value.offset() > end) {
                value.setOffset(end).setLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH);
                return true;
            }
        } else if (record.key() instanceof ShareSnapshotKey key && record.value() instanceof ShareSnapshotValue value) {
            long end = end(key.topicId(), key.partition());
            if (value.startOffset() > end || value.stateBatches().stream().anyMatch(it -> it.lastOffset() >= end)) {
                value.setStartOffset(Math.min(value.startOffset(), end))
                        .setDeliveryCompleteCount(0)
                        .setStateBatches(value.stateBatches().stream()
                                .filter(it -> it.firstOffset() < end)
                                .map(it -> it.setLastOffset(Math.min(it.lastOffset(), end - 1)))
                                .toList());
                return true;
            }
        } else if (record.key() instanceof ShareUpdateKey key && record.value() instanceof ShareUpdateValue value) {
            long end = end(key.topicId(), key.partition());
            if (value.startOffset() > end || value.stateBatches().stream().anyMatch(it -> it.lastOffset() >= end)) {
                value.setStartOffset(Math.min(value.startOffset(), end))
                        .setDeliveryCompleteCount(0)
                        .setStateBatches(value.stateBatches().stream()
                                .filter(it -> it.firstOffset() < end)
                                .map(it -> it.setLastOffset(Math.min(it.lastOffset(), end - 1)))
                                .toList());
                return true;
            }
        }
        return false;
    }

    private long end(Uuid topicId, int partition) {
        return endsById.getOrDefault(new Key(MetadataRecords.id(topicId), partition), Long.MAX_VALUE);
    }

    static ByteBuffer join(List<ByteBuffer> batches) {
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(all::put);
        return all.flip();
    }
}
