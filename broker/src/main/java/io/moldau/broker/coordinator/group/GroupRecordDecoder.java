package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.ConsumerGroupRecords;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupPartitionMetadataValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.group.generated.GroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.GroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.OffsetCommitKey;
import io.moldau.broker.coordinator.group.generated.OffsetCommitValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue;
import io.moldau.broker.coordinator.group.share.ShareGroupRecords;
import io.moldau.broker.coordinator.group.streams.StreamsGroupRecords;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.RecordDecoder;
import io.moldau.wire.protocol.ByteBufferReadable;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the records of `__consumer_offsets`: committed offsets, and classic, consumer, share and streams groups.
///
/// Offsets of brokers before 0.9 have a type of their own, 0, and otherwise the same layout.
public final class GroupRecordDecoder implements RecordDecoder {

    @Override
    public @Nullable CoordinatorRecord decode(ByteBuffer key, @Nullable ByteBuffer value) {
        var in = new ByteBufferReadable(key);
        short type = in.readShort();
        return switch (type) {
            case GroupRecords.LEGACY_OFFSET_COMMIT, GroupRecords.OFFSET_COMMIT ->
                RecordDecoder.decode(
                        GroupRecords.OFFSET_COMMIT, in, new OffsetCommitKey(), value, new OffsetCommitValue());
            case GroupRecords.GROUP_METADATA ->
                RecordDecoder.decode(
                        GroupRecords.GROUP_METADATA, in, new GroupMetadataKey(), value, new GroupMetadataValue());
            case ConsumerGroupRecords.GROUP_METADATA ->
                RecordDecoder.decode(type, in, new ConsumerGroupMetadataKey(), value, new ConsumerGroupMetadataValue());
            case ConsumerGroupRecords.PARTITION_METADATA ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ConsumerGroupPartitionMetadataKey(),
                        value,
                        new ConsumerGroupPartitionMetadataValue());
            case ConsumerGroupRecords.MEMBER_METADATA ->
                RecordDecoder.decode(
                        type, in, new ConsumerGroupMemberMetadataKey(), value, new ConsumerGroupMemberMetadataValue());
            case ConsumerGroupRecords.TARGET_METADATA ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ConsumerGroupTargetAssignmentMetadataKey(),
                        value,
                        new ConsumerGroupTargetAssignmentMetadataValue());
            case ConsumerGroupRecords.TARGET_MEMBER ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ConsumerGroupTargetAssignmentMemberKey(),
                        value,
                        new ConsumerGroupTargetAssignmentMemberValue());
            case ConsumerGroupRecords.CURRENT_ASSIGNMENT ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ConsumerGroupCurrentMemberAssignmentKey(),
                        value,
                        new ConsumerGroupCurrentMemberAssignmentValue());
            case ConsumerGroupRecords.REGEX ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ConsumerGroupRegularExpressionKey(),
                        value,
                        new ConsumerGroupRegularExpressionValue());
            case ShareGroupRecords.MEMBER_METADATA ->
                RecordDecoder.decode(
                        type, in, new ShareGroupMemberMetadataKey(), value, new ShareGroupMemberMetadataValue());
            case ShareGroupRecords.GROUP_METADATA ->
                RecordDecoder.decode(type, in, new ShareGroupMetadataKey(), value, new ShareGroupMetadataValue());
            case ShareGroupRecords.TARGET_METADATA ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ShareGroupTargetAssignmentMetadataKey(),
                        value,
                        new ShareGroupTargetAssignmentMetadataValue());
            case ShareGroupRecords.TARGET_MEMBER ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ShareGroupTargetAssignmentMemberKey(),
                        value,
                        new ShareGroupTargetAssignmentMemberValue());
            case ShareGroupRecords.CURRENT_ASSIGNMENT ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ShareGroupCurrentMemberAssignmentKey(),
                        value,
                        new ShareGroupCurrentMemberAssignmentValue());
            case ShareGroupRecords.STATE_PARTITIONS ->
                RecordDecoder.decode(
                        type,
                        in,
                        new ShareGroupStatePartitionMetadataKey(),
                        value,
                        new ShareGroupStatePartitionMetadataValue());
            case StreamsGroupRecords.GROUP_METADATA ->
                RecordDecoder.decode(type, in, new StreamsGroupMetadataKey(), value, new StreamsGroupMetadataValue());
            case StreamsGroupRecords.MEMBER_METADATA ->
                RecordDecoder.decode(
                        type, in, new StreamsGroupMemberMetadataKey(), value, new StreamsGroupMemberMetadataValue());
            case StreamsGroupRecords.TARGET_METADATA ->
                RecordDecoder.decode(
                        type,
                        in,
                        new StreamsGroupTargetAssignmentMetadataKey(),
                        value,
                        new StreamsGroupTargetAssignmentMetadataValue());
            case StreamsGroupRecords.TARGET_MEMBER ->
                RecordDecoder.decode(
                        type,
                        in,
                        new StreamsGroupTargetAssignmentMemberKey(),
                        value,
                        new StreamsGroupTargetAssignmentMemberValue());
            case StreamsGroupRecords.CURRENT_ASSIGNMENT ->
                RecordDecoder.decode(
                        type,
                        in,
                        new StreamsGroupCurrentMemberAssignmentKey(),
                        value,
                        new StreamsGroupCurrentMemberAssignmentValue());
            case StreamsGroupRecords.TOPOLOGY ->
                RecordDecoder.decode(type, in, new StreamsGroupTopologyKey(), value, new StreamsGroupTopologyValue());
            default -> null;
        };
    }
}
