package io.moldau.broker.coordinator.group;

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
import io.moldau.broker.coordinator.group.streams.CurrentTasks;
import io.moldau.broker.coordinator.group.streams.StreamsGroupMetadata;
import io.moldau.broker.coordinator.group.streams.StreamsGroupRecords;
import io.moldau.broker.coordinator.group.streams.StreamsMember;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskId;
import io.moldau.broker.coordinator.group.streams.Tasks;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A streams group (KIP-1071) as its records describe it: the threads of one Kafka Streams application, and the tasks
/// they share. Its epochs go as those of a [ConsumerGroup].
///
/// @param assigned which epoch the targets are for
/// @param topology what the members run; null only until the first has said it
/// @param targets what each member is to have
public record StreamsGroup(
        String groupId,
        StreamsGroupMetadata metadata,
        Assigned assigned,
        @Nullable StreamsTopology topology,
        PSortedMap<String, StreamsMember> members,
        PSortedMap<String, Tasks> targets)
        implements RecordedGroup<StreamsGroup> {

    /// @param epoch the one that the targets were made for
    /// @param atMs when they were, or 0
    public record Assigned(int epoch, long atMs) {

        private static final Assigned FIRST = new Assigned(1, 0);
    }

    /// The first version of OffsetCommit that knows members' epochs.
    private static final short MEMBER_EPOCH_VERSION = 9;

    private static final String PROTOCOL_TYPE = "streams";

    /// A group without anything. It is in epoch 1, and assigned: its first member brings epoch 2.
    static StreamsGroup empty(String groupId) {
        return new StreamsGroup(
                groupId, StreamsGroupMetadata.FIRST, Assigned.FIRST, null, TreePMap.empty(), TreePMap.empty());
    }

    // ---- questions ----

    @Override
    public Type type() {
        return Type.STREAMS;
    }

    @Override
    public String stateName() {
        if (members.isEmpty()) {
            return "Empty";
        }
        if (topology == null || topology.epoch() != metadata.validatedTopologyEpoch()) {
            return "NotReady";
        }
        if (metadata.epoch() > assigned.epoch()) {
            return "Assigning";
        }
        return members.values().stream().allMatch(member -> member.current().isReconciledTo(assigned.epoch()))
                ? "Stable"
                : "Reconciling";
    }

    @Override
    public String protocolTypeName() {
        return PROTOCOL_TYPE;
    }

    @Override
    public int size() {
        return members.size();
    }

    ConsumerGroup.Epochs epochs() {
        return new ConsumerGroup.Epochs(metadata.epoch(), metadata.topicsHash(), assigned.epoch(), assigned.atMs());
    }

    @Override
    public boolean hasMember(String memberId) {
        return members.containsKey(memberId);
    }

    Tasks target(String memberId) {
        return targets.getOrDefault(memberId, Tasks.NONE);
    }

    /// @throws ApiException UNKNOWN_MEMBER_ID
    StreamsMember member(String memberId) {
        return RecordedMembers.require(groupId, memberId, members.get(memberId));
    }

    /// @param instanceId null for a dynamic member
    /// @throws ApiException UNKNOWN_MEMBER_ID, or FENCED_INSTANCE_ID if the instance is another member by now
    StreamsMember member(String memberId, @Nullable String instanceId) {
        if (instanceId == null) {
            return member(memberId);
        }
        var member = RecordedMembers.requireInstance(groupId, instanceId, instance(instanceId));
        RecordedMembers.requireHolder(groupId, instanceId, member.id(), memberId);
        return member;
    }

    /// The static member of this name, or null.
    @Nullable
    StreamsMember instance(String instanceId) {
        for (var member : members.values()) {
            if (instanceId.equals(member.metadata().instanceId())) {
                return member;
            }
        }
        return null;
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return !members.isEmpty() && topology != null && topology.reader(topic) != null;
    }

    // ---- offsets ----

    /// A member may commit in its epoch, and in an older one for tasks that it has had since (KIP-1251).
    @Override
    public CommitCheck validateOffsetCommit(
            String memberId,
            @Nullable String groupInstanceId,
            int memberEpoch,
            boolean transactional,
            short apiVersion) {
        if (memberEpoch < 0 && members.isEmpty()) {
            return CommitCheck.ANY; // An admin client that sets or resets offsets.
        }
        if (transactional && memberEpoch == -1 && memberId.isEmpty() && groupInstanceId == null) {
            return CommitCheck.ANY; // A producer that does not say for whom it commits.
        }
        var member = member(memberId);
        if (!transactional && apiVersion < MEMBER_EPOCH_VERSION) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    "A member of a streams group commits with version 9 of OffsetCommit or a later one.");
        }
        if (memberEpoch == member.epoch()) {
            return CommitCheck.ANY;
        }
        if (memberEpoch > member.epoch()) {
            throw staleEpoch(member, memberEpoch);
        }
        return (name, topic, partition) -> {
            var since = hasRunSince(member.current(), name, partition);
            return since == null || memberEpoch < since ? Errors.STALE_MEMBER_EPOCH : Errors.NONE;
        };
    }

    /// The epoch in which the member got the task that reads the partition, or null if it does not have it.
    private @Nullable Integer hasRunSince(CurrentTasks current, String topic, int partition) {
        var subtopology = topology == null ? null : topology.reader(topic);
        if (subtopology == null) {
            return null;
        }
        var task = new TaskId(subtopology, partition);
        var since = current.assigned().active().get(task);
        return since == null ? current.pendingRevocation().active().get(task) : since;
    }

    @Override
    public void validateOffsetFetch(@Nullable String memberId, int memberEpoch) {
        if (memberId == null && memberEpoch < 0) {
            return;
        }
        var member = member(memberId == null ? "" : memberId);
        if (member.epoch() != memberEpoch) {
            throw staleEpoch(member, memberEpoch);
        }
    }

    private ApiException staleEpoch(StreamsMember member, int memberEpoch) {
        return new ApiException(
                Errors.STALE_MEMBER_EPOCH,
                "Member " + member.id() + " of group " + groupId + " is in epoch " + member.epoch() + ", not "
                        + memberEpoch + ".");
    }

    // ---- records ----

    @Override
    public @Nullable StreamsGroup after(CoordinatorRecord record) {
        var value = record.value();
        return switch (record.key()) {
            case StreamsGroupMetadataKey _ ->
                value == null ? null : with(StreamsGroupRecords.metadata((StreamsGroupMetadataValue) value));
            case StreamsGroupTopologyKey _ ->
                with(value == null ? null : StreamsTopology.of((StreamsGroupTopologyValue) value));
            case StreamsGroupMemberMetadataKey key ->
                withMembers(
                        value == null
                                ? members.minus(key.memberId())
                                : members.plus(
                                        key.memberId(),
                                        memberOrNew(key.memberId())
                                                .with(StreamsGroupRecords.member(
                                                        (StreamsGroupMemberMetadataValue) value))));
            case StreamsGroupTargetAssignmentMetadataKey _ ->
                with(
                        value instanceof StreamsGroupTargetAssignmentMetadataValue it
                                ? new Assigned(it.assignmentEpoch(), it.assignmentTimestamp())
                                : Assigned.FIRST);
            case StreamsGroupTargetAssignmentMemberKey key ->
                withTargets(
                        value == null
                                ? targets.minus(key.memberId())
                                : targets.plus(
                                        key.memberId(),
                                        StreamsGroupRecords.target((StreamsGroupTargetAssignmentMemberValue) value)));
            case StreamsGroupCurrentMemberAssignmentKey key ->
                withCurrent(key.memberId(), (StreamsGroupCurrentMemberAssignmentValue) value);
            default -> this;
        };
    }

    private StreamsMember memberOrNew(String memberId) {
        var member = members.get(memberId);
        return member == null ? StreamsMember.unknown(memberId) : member;
    }

    private StreamsGroup with(StreamsGroupMetadata newMetadata) {
        return new StreamsGroup(groupId, newMetadata, assigned, topology, members, targets);
    }

    private StreamsGroup with(Assigned newAssigned) {
        return new StreamsGroup(groupId, metadata, newAssigned, topology, members, targets);
    }

    private StreamsGroup with(@Nullable StreamsTopology newTopology) {
        return new StreamsGroup(groupId, metadata, assigned, newTopology, members, targets);
    }

    private StreamsGroup withMembers(PSortedMap<String, StreamsMember> newMembers) {
        return new StreamsGroup(groupId, metadata, assigned, topology, newMembers, targets);
    }

    private StreamsGroup withTargets(PSortedMap<String, Tasks> newTargets) {
        return new StreamsGroup(groupId, metadata, assigned, topology, members, newTargets);
    }

    private StreamsGroup withCurrent(String memberId, @Nullable StreamsGroupCurrentMemberAssignmentValue value) {
        return withMembers(
                value == null
                        ? RecordedMembers.unassigned(members, memberId, it -> it.with(CurrentTasks.NEW))
                        : members.plus(memberId, memberOrNew(memberId).with(StreamsGroupRecords.current(value))));
    }

    /// What removes a member and all that is known of it.
    List<CoordinatorRecord> memberTombstones(String memberId) {
        return List.of(
                StreamsGroupRecords.currentTombstone(groupId, memberId),
                StreamsGroupRecords.targetTombstone(groupId, memberId),
                StreamsGroupRecords.memberTombstone(groupId, memberId));
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        var records = new ArrayList<CoordinatorRecord>();
        members.keySet().forEach(memberId -> records.addAll(memberTombstones(memberId)));
        records.add(StreamsGroupRecords.targetEpochTombstone(groupId));
        records.add(StreamsGroupRecords.metadataTombstone(groupId));
        records.add(StreamsGroupRecords.topologyTombstone(groupId));
        return records;
    }
}
