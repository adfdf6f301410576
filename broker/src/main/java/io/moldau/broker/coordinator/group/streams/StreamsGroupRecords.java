package io.moldau.broker.coordinator.group.streams;

import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.broker.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataValue.LastAssignmentConfig;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyKey;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/// Between streams groups and the records of `__consumer_offsets`, in the versions Kafka 4.4 writes. Whatever has no
/// order of its own is written sorted, so that equal groups have equal records.
public final class StreamsGroupRecords {

    public static final short GROUP_METADATA = 17;
    public static final short MEMBER_METADATA = 19;
    public static final short TARGET_METADATA = 20;
    public static final short TARGET_MEMBER = 21;
    public static final short CURRENT_ASSIGNMENT = 22;
    public static final short TOPOLOGY = 23;

    private static final short VERSION = 0;

    private StreamsGroupRecords() {}

    // ---- the group ----

    public static CoordinatorRecord metadata(String groupId, StreamsGroupMetadata metadata) {
        var settings = new ArrayList<LastAssignmentConfig>();
        metadata.assignorSettings()
                .forEach((key, value) ->
                        settings.add(new LastAssignmentConfig().setKey(key).setValue(value)));
        return CoordinatorRecord.of(
                GROUP_METADATA,
                new StreamsGroupMetadataKey().setGroupId(groupId),
                new StreamsGroupMetadataValue()
                        .setEpoch(metadata.epoch())
                        .setMetadataHash(metadata.topicsHash())
                        .setValidatedTopologyEpoch(metadata.validatedTopologyEpoch())
                        .setLastAssignmentConfigs(settings)
                        .setStoredDescriptionTopologyEpoch(metadata.storedDescriptionEpoch())
                        .setFailedDescriptionTopologyEpoch(metadata.failedDescriptionEpoch()),
                VERSION);
    }

    public static CoordinatorRecord metadataTombstone(String groupId) {
        return CoordinatorRecord.tombstone(GROUP_METADATA, new StreamsGroupMetadataKey().setGroupId(groupId));
    }

    public static StreamsGroupMetadata metadata(StreamsGroupMetadataValue value) {
        var settings = new TreeMap<String, String>();
        var written = value.lastAssignmentConfigs();
        if (written != null) {
            written.forEach(setting -> settings.put(setting.key(), setting.value()));
        }
        return new StreamsGroupMetadata(
                value.epoch(),
                value.metadataHash(),
                value.validatedTopologyEpoch(),
                settings,
                value.storedDescriptionTopologyEpoch(),
                value.failedDescriptionTopologyEpoch());
    }

    public static CoordinatorRecord topology(String groupId, StreamsTopology topology) {
        return CoordinatorRecord.of(
                TOPOLOGY, new StreamsGroupTopologyKey().setGroupId(groupId), topology.value(), VERSION);
    }

    public static CoordinatorRecord topologyTombstone(String groupId) {
        return CoordinatorRecord.tombstone(TOPOLOGY, new StreamsGroupTopologyKey().setGroupId(groupId));
    }

    // ---- members ----

    public static CoordinatorRecord member(String groupId, String memberId, StreamsMemberMetadata member) {
        var tags = new ArrayList<StreamsGroupMemberMetadataValue.KeyValue>();
        member.clientTags()
                .forEach((key, value) -> tags.add(new StreamsGroupMemberMetadataValue.KeyValue()
                        .setKey(key)
                        .setValue(value)));
        var endpoint = member.endpoint();
        return CoordinatorRecord.of(
                MEMBER_METADATA,
                memberKey(groupId, memberId),
                new StreamsGroupMemberMetadataValue()
                        .setInstanceId(member.instanceId())
                        .setRackId(member.rackId())
                        .setClientId(member.clientId())
                        .setClientHost(member.clientHost())
                        .setRebalanceTimeoutMs(member.rebalanceTimeoutMs())
                        .setTopologyEpoch(member.topologyEpoch())
                        .setProcessId(member.processId())
                        .setUserEndpoint(
                                endpoint == null
                                        ? null
                                        : new StreamsGroupMemberMetadataValue.Endpoint()
                                                .setHost(endpoint.host())
                                                .setPort(endpoint.port()))
                        .setClientTags(tags),
                VERSION);
    }

    public static CoordinatorRecord memberTombstone(String groupId, String memberId) {
        return CoordinatorRecord.tombstone(MEMBER_METADATA, memberKey(groupId, memberId));
    }

    private static StreamsGroupMemberMetadataKey memberKey(String groupId, String memberId) {
        return new StreamsGroupMemberMetadataKey().setGroupId(groupId).setMemberId(memberId);
    }

    public static StreamsMemberMetadata member(StreamsGroupMemberMetadataValue value) {
        var tags = new TreeMap<String, String>();
        value.clientTags().forEach(tag -> tags.put(tag.key(), tag.value()));
        var endpoint = value.userEndpoint();
        return new StreamsMemberMetadata(
                value.instanceId(),
                value.rackId(),
                value.clientId(),
                value.clientHost(),
                value.rebalanceTimeoutMs(),
                value.topologyEpoch(),
                value.processId(),
                endpoint == null ? null : new StreamsMemberMetadata.Endpoint(endpoint.host(), endpoint.port()),
                tags);
    }

    // ---- what they are to have ----

    /// @param atMs when the assignment was made, or 0 if the next one need not wait for that
    public static CoordinatorRecord targetEpoch(String groupId, int epoch, long atMs) {
        return CoordinatorRecord.of(
                TARGET_METADATA,
                new StreamsGroupTargetAssignmentMetadataKey().setGroupId(groupId),
                new StreamsGroupTargetAssignmentMetadataValue()
                        .setAssignmentEpoch(epoch)
                        .setAssignmentTimestamp(atMs),
                VERSION);
    }

    public static CoordinatorRecord targetEpochTombstone(String groupId) {
        return CoordinatorRecord.tombstone(
                TARGET_METADATA, new StreamsGroupTargetAssignmentMetadataKey().setGroupId(groupId));
    }

    public static CoordinatorRecord target(String groupId, String memberId, Tasks tasks) {
        return CoordinatorRecord.of(
                TARGET_MEMBER,
                targetKey(groupId, memberId),
                new StreamsGroupTargetAssignmentMemberValue()
                        .setActiveTasks(targets(tasks.active()))
                        .setStandbyTasks(targets(tasks.standby()))
                        .setWarmupTasks(targets(tasks.warmup())),
                VERSION);
    }

    public static CoordinatorRecord targetTombstone(String groupId, String memberId) {
        return CoordinatorRecord.tombstone(TARGET_MEMBER, targetKey(groupId, memberId));
    }

    private static StreamsGroupTargetAssignmentMemberKey targetKey(String groupId, String memberId) {
        return new StreamsGroupTargetAssignmentMemberKey().setGroupId(groupId).setMemberId(memberId);
    }

    private static List<StreamsGroupTargetAssignmentMemberValue.TaskIds> targets(Collection<TaskId> tasks) {
        return TaskLists.toList(
                tasks,
                (part, partitions) -> new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                        .setSubtopologyId(part)
                        .setPartitions(partitions));
    }

    public static Tasks target(StreamsGroupTargetAssignmentMemberValue value) {
        return new Tasks(targets(value.activeTasks()), targets(value.standbyTasks()), targets(value.warmupTasks()));
    }

    private static SortedSet<TaskId> targets(List<StreamsGroupTargetAssignmentMemberValue.TaskIds> written) {
        return TaskLists.toSet(
                written,
                StreamsGroupTargetAssignmentMemberValue.TaskIds::subtopologyId,
                StreamsGroupTargetAssignmentMemberValue.TaskIds::partitions);
    }

    // ---- what they have ----

    public static CoordinatorRecord current(String groupId, String memberId, CurrentTasks current) {
        var assigned = current.assigned();
        var revoked = current.pendingRevocation();
        return CoordinatorRecord.of(
                CURRENT_ASSIGNMENT,
                currentKey(groupId, memberId),
                new StreamsGroupCurrentMemberAssignmentValue()
                        .setMemberEpoch(current.epoch())
                        .setPreviousMemberEpoch(current.previousEpoch())
                        .setState(current.state().code())
                        .setActiveTasks(active(assigned.active()))
                        .setStandbyTasks(copies(assigned.standby()))
                        .setWarmupTasks(copies(assigned.warmup()))
                        .setActiveTasksPendingRevocation(active(revoked.active()))
                        .setStandbyTasksPendingRevocation(copies(revoked.standby()))
                        .setWarmupTasksPendingRevocation(copies(revoked.warmup())),
                VERSION);
    }

    public static CoordinatorRecord currentTombstone(String groupId, String memberId) {
        return CoordinatorRecord.tombstone(CURRENT_ASSIGNMENT, currentKey(groupId, memberId));
    }

    private static StreamsGroupCurrentMemberAssignmentKey currentKey(String groupId, String memberId) {
        return new StreamsGroupCurrentMemberAssignmentKey().setGroupId(groupId).setMemberId(memberId);
    }

    private static List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> copies(Collection<TaskId> tasks) {
        return TaskLists.toList(
                tasks,
                (part, partitions) -> new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
                        .setSubtopologyId(part)
                        .setPartitions(partitions));
    }

    private static List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> active(SortedMap<TaskId, Integer> tasks) {
        return TaskLists.toList(tasks.keySet(), (part, partitions) -> {
            var epochs = new ArrayList<Integer>(partitions.size());
            partitions.forEach(partition -> epochs.add(tasks.get(new TaskId(part, partition))));
            return new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
                    .setSubtopologyId(part)
                    .setPartitions(partitions)
                    .setAssignmentEpochs(epochs);
        });
    }

    public static CurrentTasks current(StreamsGroupCurrentMemberAssignmentValue value) {
        int epoch = value.memberEpoch();
        return new CurrentTasks(
                epoch,
                value.previousMemberEpoch(),
                MemberState.of(value.state()),
                new HeldTasks(
                        active(value.activeTasks(), epoch), copies(value.standbyTasks()), copies(value.warmupTasks())),
                new HeldTasks(
                        active(value.activeTasksPendingRevocation(), epoch),
                        copies(value.standbyTasksPendingRevocation()),
                        copies(value.warmupTasksPendingRevocation())));
    }

    private static SortedSet<TaskId> copies(List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> written) {
        return TaskLists.toSet(
                written,
                StreamsGroupCurrentMemberAssignmentValue.TaskIds::subtopologyId,
                StreamsGroupCurrentMemberAssignmentValue.TaskIds::partitions);
    }

    /// Brokers before Kafka 4.3 don't say when a task was got: then it is the epoch the member is in.
    private static SortedMap<TaskId, Integer> active(
            List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> written, int memberEpoch) {
        var tasks = new TreeMap<TaskId, Integer>();
        for (var part : written) {
            var epochs = part.assignmentEpochs();
            for (int i = 0; i < part.partitions().size(); i++) {
                tasks.put(
                        new TaskId(part.subtopologyId(), part.partitions().get(i)),
                        epochs != null && i < epochs.size() ? epochs.get(i) : memberEpoch);
            }
        }
        return tasks;
    }
}
