package io.moldau.broker.coordinator.group;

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
import io.moldau.broker.coordinator.group.share.ShareGroupRecords;
import io.moldau.broker.coordinator.group.share.ShareMember;
import io.moldau.broker.coordinator.group.share.SharePartitions;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A share group (KIP-932) as its records describe it. Its members share partitions, so that none of them waits for
/// another to give something up. Epochs work as in a [ConsumerGroup].
///
/// @param targets what each member is to have
/// @param partitions those that the group keeps state of; members get no others
public record ShareGroup(
        String groupId,
        ConsumerGroup.Epochs epochs,
        PSortedMap<String, ShareMember> members,
        PSortedMap<String, Map<Uuid, Set<Integer>>> targets,
        SharePartitions partitions)
        implements RecordedGroup<ShareGroup> {

    /// What ListGroups calls the protocol of a share group.
    public static final String PROTOCOL = "share";

    /// A group without anything.
    static ShareGroup empty(String groupId) {
        return new ShareGroup(
                groupId, ConsumerGroup.Epochs.FIRST, TreePMap.empty(), TreePMap.empty(), SharePartitions.NONE);
    }

    // ---- questions ----

    @Override
    public Type type() {
        return Type.SHARE;
    }

    public int epoch() {
        return epochs.group();
    }

    @Override
    public String stateName() {
        return members.isEmpty() ? "Empty" : "Stable";
    }

    @Override
    public String protocolTypeName() {
        return PROTOCOL;
    }

    @Override
    public int size() {
        return members.size();
    }

    @Override
    public boolean hasMember(String memberId) {
        return members.containsKey(memberId);
    }

    /// @throws ApiException UNKNOWN_MEMBER_ID
    ShareMember member(String memberId) {
        return RecordedMembers.require(groupId, memberId, members.get(memberId));
    }

    public Map<Uuid, Set<Integer>> target(String memberId) {
        return targets.getOrDefault(memberId, Map.of());
    }

    /// All topics that somebody reads.
    Set<String> subscribedTopics() {
        var topics = new TreeSet<String>();
        members.values().forEach(member -> topics.addAll(member.metadata().topics()));
        return topics;
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return members.values().stream()
                .anyMatch(member -> member.metadata().topics().contains(topic));
    }

    // ---- offsets ----

    @Override
    public boolean commitsOffsets() {
        return false;
    }

    @Override
    public CommitCheck validateOffsetCommit(
            String memberId,
            @Nullable String groupInstanceId,
            int generation,
            boolean transactional,
            short apiVersion) {
        throw hasNoOffsets();
    }

    @Override
    public void validateOffsetFetch(@Nullable String memberId, int memberEpoch) {
        // Whoever asks learns that nothing is committed, as for an id that no group has.
    }

    private ApiException hasNoOffsets() {
        return new ApiException(
                Errors.GROUP_ID_NOT_FOUND, "Group " + groupId + " is a share group, which commits no offsets.");
    }

    // ---- records ----

    @Override
    public @Nullable ShareGroup after(CoordinatorRecord record) {
        var value = record.value();
        return switch (record.key()) {
            case ShareGroupMetadataKey _ -> value == null ? null : with((ShareGroupMetadataValue) value);
            case ShareGroupMemberMetadataKey key ->
                withMembers(
                        value == null
                                ? members.minus(key.memberId())
                                : members.plus(
                                        key.memberId(),
                                        memberOrNew(key.memberId())
                                                .with(ShareGroupRecords.member(
                                                        (ShareGroupMemberMetadataValue) value))));
            case ShareGroupTargetAssignmentMetadataKey _ ->
                with(
                        value == null
                                ? new ShareGroupTargetAssignmentMetadataValue()
                                : (ShareGroupTargetAssignmentMetadataValue) value);
            case ShareGroupTargetAssignmentMemberKey key ->
                withTargets(
                        value == null
                                ? targets.minus(key.memberId())
                                : targets.plus(
                                        key.memberId(),
                                        ShareGroupRecords.target((ShareGroupTargetAssignmentMemberValue) value)));
            case ShareGroupCurrentMemberAssignmentKey key ->
                withCurrent(key.memberId(), (ShareGroupCurrentMemberAssignmentValue) value);
            case ShareGroupStatePartitionMetadataKey _ ->
                with(
                        value == null
                                ? SharePartitions.NONE
                                : ShareGroupRecords.partitions((ShareGroupStatePartitionMetadataValue) value));
            default -> this;
        };
    }

    private ShareMember memberOrNew(String memberId) {
        var member = members.get(memberId);
        return member == null ? ShareMember.unknown(memberId) : member;
    }

    private ShareGroup with(ShareGroupMetadataValue value) {
        return with(new ConsumerGroup.Epochs(
                value.epoch(), value.metadataHash(), epochs.assignment(), epochs.assignedAtMs()));
    }

    private ShareGroup with(ShareGroupTargetAssignmentMetadataValue value) {
        return with(new ConsumerGroup.Epochs(
                epochs.group(), epochs.metadataHash(), value.assignmentEpoch(), value.assignmentTimestamp()));
    }

    private ShareGroup with(ConsumerGroup.Epochs newEpochs) {
        return new ShareGroup(groupId, newEpochs, members, targets, partitions);
    }

    private ShareGroup with(SharePartitions newPartitions) {
        return new ShareGroup(groupId, epochs, members, targets, newPartitions);
    }

    private ShareGroup withMembers(PSortedMap<String, ShareMember> newMembers) {
        return new ShareGroup(groupId, epochs, newMembers, targets, partitions);
    }

    private ShareGroup withTargets(PSortedMap<String, Map<Uuid, Set<Integer>>> newTargets) {
        return new ShareGroup(groupId, epochs, members, newTargets, partitions);
    }

    private ShareGroup withCurrent(String memberId, @Nullable ShareGroupCurrentMemberAssignmentValue value) {
        return withMembers(
                value == null
                        ? RecordedMembers.unassigned(members, memberId, it -> it.with(ShareMember.Assignment.NONE))
                        : members.plus(memberId, memberOrNew(memberId).with(ShareGroupRecords.current(value))));
    }

    /// What removes a member and all that is known of it.
    List<CoordinatorRecord> memberTombstones(String memberId) {
        return List.of(
                ShareGroupRecords.currentTombstone(groupId, memberId),
                ShareGroupRecords.targetTombstone(groupId, memberId),
                ShareGroupRecords.memberTombstone(groupId, memberId));
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        var records = new ArrayList<CoordinatorRecord>();
        members.keySet().forEach(member -> records.add(ShareGroupRecords.currentTombstone(groupId, member)));
        targets.keySet().forEach(member -> records.add(ShareGroupRecords.targetTombstone(groupId, member)));
        records.add(ShareGroupRecords.targetEpochTombstone(groupId));
        members.keySet().forEach(member -> records.add(ShareGroupRecords.memberTombstone(groupId, member)));
        records.add(ShareGroupRecords.partitionsTombstone(groupId));
        records.add(ShareGroupRecords.epochTombstone(groupId));
        return records;
    }
}
