package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import io.moldau.broker.coordinator.group.streams.StickyTaskAssignor;
import io.moldau.broker.coordinator.group.streams.StreamsMember;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskId;
import io.moldau.broker.coordinator.group.streams.TaskLists;
import io.moldau.broker.coordinator.group.streams.Tasks;
import io.moldau.common.Errors;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.Assignment;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.DescribedGroup;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.Endpoint;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.KeyValue;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.Member;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.Subtopology;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.TaskIds;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.TaskOffset;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Shows the streams groups of a shard to administrators: what is committed of them. Owned by its [GroupShard]; pure.
final class StreamsGroupDescriber {

    // Values of TopologyDescriptionStatus (KIP-1331).
    private static final byte NOT_STORED = 1;
    private static final byte AVAILABLE = 3;

    private final GroupTable groups;
    private final StreamsGroupMemory memory;

    StreamsGroupDescriber(GroupTable groups, StreamsGroupMemory memory) {
        this.groups = groups;
        this.memory = memory;
    }

    /// @param withDescription whether the description of the topology is asked for
    DescribedGroup describe(String groupId, boolean withDescription) {
        var described = new DescribedGroup().setGroupId(groupId);
        var it = groups.map().committed(groupId);
        if (!(it instanceof StreamsGroup group)) {
            var why = it == null || it.isDead() ? " not found." : " is not a streams group.";
            return described.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()).setErrorMessage("Group " + groupId + why);
        }
        described
                .setGroupState(group.stateName())
                .setGroupEpoch(group.metadata().epoch())
                .setAssignmentEpoch(group.assigned().epoch())
                .setAssignorName(StickyTaskAssignor.NAME)
                .setTopology(topology(groupId, group.topology()));
        if (withDescription) {
            var description = memory.descriptions().find(groupId);
            described
                    .setTopologyDescription(description)
                    .setTopologyDescriptionStatus(description == null ? NOT_STORED : AVAILABLE);
        }
        group.members().values().forEach(member -> described.members().add(member(group, member)));
        return described;
    }

    // ---- topology ----

    private @Nullable Topology topology(String groupId, @Nullable StreamsTopology topology) {
        if (topology == null) {
            return null;
        }
        var checked = memory.checked(groupId, topology);
        Map<String, Integer> partitions =
                checked != null && checked.plan().isReady() ? checked.plan().internalPartitions() : Map.of();
        var subtopologies = new ArrayList<Subtopology>();
        for (var part : topology.subtopologies().values()) {
            subtopologies.add(new Subtopology()
                    .setSubtopologyId(part.subtopologyId())
                    .setSourceTopics(part.sourceTopics().stream().sorted().toList())
                    .setRepartitionSinkTopics(
                            part.repartitionSinkTopics().stream().sorted().toList())
                    .setRepartitionSourceTopics(topics(part.repartitionSourceTopics(), partitions))
                    .setStateChangelogTopics(topics(part.stateChangelogTopics(), partitions)));
        }
        return new Topology().setEpoch(topology.epoch()).setSubtopologies(subtopologies);
    }

    private static List<io.moldau.wire.message.StreamsGroupDescribeResponseData.TopicInfo> topics(
            List<TopicInfo> topics, Map<String, Integer> partitions) {
        return topics.stream()
                .sorted(Comparator.comparing(TopicInfo::name))
                .map(topic -> new io.moldau.wire.message.StreamsGroupDescribeResponseData.TopicInfo()
                        .setName(topic.name())
                        .setPartitions(partitions.getOrDefault(topic.name(), topic.partitions()))
                        .setReplicationFactor(topic.replicationFactor())
                        .setTopicConfigs(topic.topicConfigs().stream()
                                .map(config ->
                                        new KeyValue().setKey(config.key()).setValue(config.value()))
                                .toList()))
                .toList();
    }

    // ---- members ----

    private Member member(StreamsGroup group, StreamsMember member) {
        var metadata = member.metadata();
        var endpoint = metadata.endpoint();
        var offsets = memory.offsets(group.groupId(), member.id());
        var tags = new ArrayList<KeyValue>();
        metadata.clientTags()
                .forEach((key, value) -> tags.add(new KeyValue().setKey(key).setValue(value)));
        return new Member()
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setInstanceId(metadata.instanceId())
                .setRackId(metadata.rackId())
                .setClientId(metadata.clientId())
                .setClientHost(metadata.clientHost())
                .setTopologyEpoch(metadata.topologyEpoch())
                .setProcessId(metadata.processId())
                .setUserEndpoint(
                        endpoint == null
                                ? null
                                : new Endpoint().setHost(endpoint.host()).setPort(endpoint.port()))
                .setClientTags(tags)
                .setTaskOffsets(offsets(offsets.offsets()))
                .setTaskEndOffsets(offsets(offsets.endOffsets()))
                .setAssignment(assignment(member.current().assigned().tasks()))
                .setTargetAssignment(assignment(group.target(member.id())));
    }

    private static List<TaskOffset> offsets(SortedMap<TaskId, Long> offsets) {
        var shown = new ArrayList<TaskOffset>(offsets.size());
        offsets.forEach((task, offset) -> shown.add(new TaskOffset()
                .setSubtopologyId(task.subtopology())
                .setPartition(task.partition())
                .setOffset(offset)));
        return shown;
    }

    private static Assignment assignment(Tasks tasks) {
        return new Assignment()
                .setActiveTasks(tasks(tasks.active()))
                .setStandbyTasks(tasks(tasks.standby()))
                .setWarmupTasks(tasks(tasks.warmup()));
    }

    private static List<TaskIds> tasks(Collection<TaskId> tasks) {
        return TaskLists.toList(
                tasks,
                (part, partitions) -> new TaskIds().setSubtopologyId(part).setPartitions(partitions));
    }
}
