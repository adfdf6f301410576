package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.consumer.MemberEncoding;
import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.broker.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataValue.TopicInfo;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.common.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Between share groups and the records of `__consumer_offsets`, in the versions Kafka 4.4 writes. Whatever has no
/// order of its own is written sorted, so that equal groups have equal records.
public final class ShareGroupRecords {

    public static final short MEMBER_METADATA = 10;
    public static final short GROUP_METADATA = 11;
    public static final short TARGET_METADATA = 12;
    public static final short TARGET_MEMBER = 13;
    public static final short CURRENT_ASSIGNMENT = 14;
    public static final short STATE_PARTITIONS = 15;

    private static final short VERSION = 0;

    private ShareGroupRecords() {}

    // ---- the group ----

    /// @param metadataHash of the topics subscribed to
    public static CoordinatorRecord epoch(String groupId, int epoch, long metadataHash) {
        return CoordinatorRecord.of(
                GROUP_METADATA,
                new ShareGroupMetadataKey().setGroupId(groupId),
                new ShareGroupMetadataValue().setEpoch(epoch).setMetadataHash(metadataHash),
                VERSION);
    }

    public static CoordinatorRecord epochTombstone(String groupId) {
        return CoordinatorRecord.tombstone(GROUP_METADATA, new ShareGroupMetadataKey().setGroupId(groupId));
    }

    // ---- members ----

    public static CoordinatorRecord member(String groupId, String memberId, ShareMember.Metadata member) {
        return CoordinatorRecord.of(
                MEMBER_METADATA,
                memberKey(groupId, memberId),
                new ShareGroupMemberMetadataValue()
                        .setRackId(member.rackId())
                        .setClientId(member.clientId())
                        .setClientHost(member.clientHost())
                        .setSubscribedTopicNames(member.topics()),
                VERSION);
    }

    public static CoordinatorRecord memberTombstone(String groupId, String memberId) {
        return CoordinatorRecord.tombstone(MEMBER_METADATA, memberKey(groupId, memberId));
    }

    private static ShareGroupMemberMetadataKey memberKey(String groupId, String memberId) {
        return new ShareGroupMemberMetadataKey().setGroupId(groupId).setMemberId(memberId);
    }

    public static ShareMember.Metadata member(ShareGroupMemberMetadataValue value) {
        return new ShareMember.Metadata(
                value.rackId(), value.clientId(), value.clientHost(), List.copyOf(value.subscribedTopicNames()));
    }

    // ---- what they are to have ----

    /// @param atMs when the assignment was made, or 0 if the next one need not wait for that
    public static CoordinatorRecord targetEpoch(String groupId, int epoch, long atMs) {
        return CoordinatorRecord.of(
                TARGET_METADATA,
                new ShareGroupTargetAssignmentMetadataKey().setGroupId(groupId),
                new ShareGroupTargetAssignmentMetadataValue()
                        .setAssignmentEpoch(epoch)
                        .setAssignmentTimestamp(atMs),
                VERSION);
    }

    public static CoordinatorRecord targetEpochTombstone(String groupId) {
        return CoordinatorRecord.tombstone(
                TARGET_METADATA, new ShareGroupTargetAssignmentMetadataKey().setGroupId(groupId));
    }

    public static CoordinatorRecord target(String groupId, String memberId, Map<Uuid, Set<Integer>> partitions) {
        var topics = new ArrayList<ShareGroupTargetAssignmentMemberValue.TopicPartition>();
        new TreeMap<>(partitions)
                .forEach((topic, indexes) -> topics.add(new ShareGroupTargetAssignmentMemberValue.TopicPartition()
                        .setTopicId(topic)
                        .setPartitions(sorted(indexes))));
        return CoordinatorRecord.of(
                TARGET_MEMBER,
                targetKey(groupId, memberId),
                new ShareGroupTargetAssignmentMemberValue().setTopicPartitions(topics),
                VERSION);
    }

    public static CoordinatorRecord targetTombstone(String groupId, String memberId) {
        return CoordinatorRecord.tombstone(TARGET_MEMBER, targetKey(groupId, memberId));
    }

    private static ShareGroupTargetAssignmentMemberKey targetKey(String groupId, String memberId) {
        return new ShareGroupTargetAssignmentMemberKey().setGroupId(groupId).setMemberId(memberId);
    }

    public static Map<Uuid, Set<Integer>> target(ShareGroupTargetAssignmentMemberValue value) {
        var partitions = new TreeMap<Uuid, Set<Integer>>();
        value.topicPartitions().forEach(topic -> partitions.put(topic.topicId(), Set.copyOf(topic.partitions())));
        return partitions;
    }

    // ---- what they have ----

    public static CoordinatorRecord current(
            String groupId, String memberId, ShareMember.Assignment assignment, MemberEncoding encoding) {
        var topics = new ArrayList<ShareGroupCurrentMemberAssignmentValue.TopicPartitions>();
        new TreeMap<>(assignment.partitions())
                .forEach((topic, indexes) -> topics.add(new ShareGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(topic)
                        .setPartitions(sorted(indexes))));
        return CoordinatorRecord.of(
                CURRENT_ASSIGNMENT,
                currentKey(groupId, memberId),
                new ShareGroupCurrentMemberAssignmentValue()
                        .setMemberEpoch(assignment.epoch())
                        .setPreviousMemberEpoch(assignment.previousEpoch())
                        .setState(encoding.code(MemberState.STABLE))
                        .setAssignedPartitions(topics),
                VERSION);
    }

    public static CoordinatorRecord currentTombstone(String groupId, String memberId) {
        return CoordinatorRecord.tombstone(CURRENT_ASSIGNMENT, currentKey(groupId, memberId));
    }

    private static ShareGroupCurrentMemberAssignmentKey currentKey(String groupId, String memberId) {
        return new ShareGroupCurrentMemberAssignmentKey().setGroupId(groupId).setMemberId(memberId);
    }

    public static ShareMember.Assignment current(ShareGroupCurrentMemberAssignmentValue value) {
        var partitions = new TreeMap<Uuid, Set<Integer>>();
        value.assignedPartitions().forEach(topic -> partitions.put(topic.topicId(), Set.copyOf(topic.partitions())));
        return new ShareMember.Assignment(value.memberEpoch(), value.previousMemberEpoch(), partitions);
    }

    // ---- partitions with state ----

    public static CoordinatorRecord partitions(String groupId, SharePartitions partitions) {
        return CoordinatorRecord.of(
                STATE_PARTITIONS,
                new ShareGroupStatePartitionMetadataKey().setGroupId(groupId),
                new ShareGroupStatePartitionMetadataValue()
                        .setInitializingTopics(topics(partitions.initializing()))
                        .setInitializedTopics(topics(partitions.initialized()))
                        .setDeletingTopics(partitions.deleting().entrySet().stream()
                                .map(topic -> new TopicInfo()
                                        .setTopicId(topic.getKey())
                                        .setTopicName(topic.getValue()))
                                .toList()),
                VERSION);
    }

    public static CoordinatorRecord partitionsTombstone(String groupId) {
        return CoordinatorRecord.tombstone(
                STATE_PARTITIONS, new ShareGroupStatePartitionMetadataKey().setGroupId(groupId));
    }

    private static List<TopicPartitionsInfo> topics(SortedMap<Uuid, SharePartitions.Topic> topics) {
        return topics.entrySet().stream()
                .map(topic -> new TopicPartitionsInfo()
                        .setTopicId(topic.getKey())
                        .setTopicName(topic.getValue().name())
                        .setPartitions(sorted(topic.getValue().partitions())))
                .toList();
    }

    public static SharePartitions partitions(ShareGroupStatePartitionMetadataValue value) {
        var deleting = new TreeMap<Uuid, String>();
        value.deletingTopics().forEach(topic -> deleting.put(topic.topicId(), topic.topicName()));
        return new SharePartitions(topics(value.initializingTopics()), topics(value.initializedTopics()), deleting);
    }

    private static SortedMap<Uuid, SharePartitions.Topic> topics(List<TopicPartitionsInfo> topics) {
        var read = new TreeMap<Uuid, SharePartitions.Topic>();
        topics.forEach(topic -> read.put(
                topic.topicId(), new SharePartitions.Topic(topic.topicName(), new TreeSet<>(topic.partitions()))));
        return read;
    }

    private static List<Integer> sorted(Set<Integer> indexes) {
        return List.copyOf(new TreeSet<>(indexes));
    }
}
