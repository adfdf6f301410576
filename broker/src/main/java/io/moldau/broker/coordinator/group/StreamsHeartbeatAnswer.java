package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.CurrentAssignment;
import io.moldau.broker.coordinator.group.streams.StreamsMember;
import io.moldau.broker.coordinator.group.streams.StreamsStatus;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskId;
import io.moldau.broker.coordinator.group.streams.TaskLists;
import io.moldau.broker.coordinator.group.streams.Tasks;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData.Status;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData.TaskIds;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tells a member of a streams group where it and the group are.
final class StreamsHeartbeatAnswer {

    /// The first version in which members know of [StreamsStatus#MISSING_CLIENT_TAGS].
    private static final short CLIENT_TAGS_VERSION = 1;

    private final GroupSurroundings surroundings;
    private final StreamsGroupMemory memory;
    private final StreamsGroup group;
    private final StreamsGroupMemory.Checked checked;

    /// @param group as it will be
    StreamsHeartbeatAnswer(
            GroupSurroundings surroundings,
            StreamsGroupMemory memory,
            StreamsGroup group,
            StreamsGroupMemory.Checked checked) {
        this.surroundings = surroundings;
        this.memory = memory;
        this.group = group;
        this.checked = checked;
    }

    /// @param before the member as it was
    /// @param member as it is
    /// @param owned what it says it has, or null
    StreamsHeartbeat to(
            MemberContext context,
            StreamsGroupHeartbeatRequestData request,
            StreamsMember before,
            StreamsMember member,
            @Nullable Tasks owned,
            StreamsGroupPlanner.Delay delay) {
        var groupId = group.groupId();
        var settings = surroundings.settings().streams(groupId);
        var response = new StreamsGroupHeartbeatResponseData()
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setHeartbeatIntervalMs(surroundings.settings().heartbeatIntervalMs(Group.Type.STREAMS, groupId))
                .setTaskOffsetIntervalMs(settings.taskOffsetIntervalMs())
                .setAcceptableRecoveryLag(settings.acceptableRecoveryLag())
                .setStatus(status(context, member, delay, settings));
        var tasks = member.current().assigned().tasks();
        boolean tasksChanged = !tasks.equals(before.current().assigned().tasks());
        // Who says it has less than it may have lost an answer, and is told again.
        boolean hasLess = owned != null
                && !(owned.active().containsAll(tasks.active())
                        && owned.standby().containsAll(tasks.standby()));
        if (tasksChanged || hasLess || request.memberEpoch() == CurrentAssignment.JOINING) {
            response.setActiveTasks(tasks(tasks.active()))
                    .setStandbyTasks(tasks(tasks.standby()))
                    .setWarmupTasks(tasks(tasks.warmup()));
        }
        var endpoint = member.metadata().endpoint();
        if (!Objects.equals(endpoint, before.metadata().endpoint()) || (tasksChanged && endpoint != null)) {
            memory.endpointsChanged(groupId);
        }
        int endpointEpoch = memory.endpointEpoch(groupId);
        response.setEndpointInformationEpoch(endpointEpoch);
        if (endpointEpoch != request.endpointInformationEpoch()) {
            response.setPartitionsByUserEndpoint(endpoints());
        }
        return new StreamsHeartbeat(response, checked.plan().missing());
    }

    private static List<TaskIds> tasks(Collection<TaskId> tasks) {
        return TaskLists.toList(
                tasks,
                (part, partitions) -> new TaskIds().setSubtopologyId(part).setPartitions(partitions));
    }

    // ---- status ----

    private List<Status> status(
            MemberContext context,
            StreamsMember member,
            StreamsGroupPlanner.Delay delay,
            StreamsGroupSettings settings) {
        var status = new ArrayList<Status>();
        int topologyEpoch = checked.topology().epoch();
        if (member.metadata().topologyEpoch() < topologyEpoch) {
            status.add(status(
                    StreamsStatus.STALE_TOPOLOGY,
                    "The group has topology " + topologyEpoch + " now, and this member has topology "
                            + member.metadata().topologyEpoch() + ": restart it with the new topology."));
        }
        switch (delay) {
            case NONE -> {}
            case FIRST_MEMBERS ->
                status.add(status(
                        StreamsStatus.ASSIGNMENT_DELAYED,
                        "The group waits for more members before it assigns tasks"
                                + " (streams.initial.rebalance.delay.ms)."));
            case INTERVAL ->
                status.add(status(
                        StreamsStatus.ASSIGNMENT_DELAYED, "The assignment is delayed by the assignment interval."));
        }
        var problem = checked.plan().problem();
        if (problem != null) {
            status.add(status(problem.status(), problem.detail()));
        }
        var stoppedBy = memory.stoppedBy(group.groupId());
        if (stoppedBy != null) {
            status.add(status(
                    StreamsStatus.SHUTDOWN_APPLICATION,
                    "Member " + stoppedBy
                            + " has hit a fatal error and requested the shutdown of all members; see its log."));
        }
        var missingTags = new TreeSet<>(settings.rackAwareTags());
        missingTags.removeAll(member.metadata().clientTags().keySet());
        if (!missingTags.isEmpty() && context.apiVersion() >= CLIENT_TAGS_VERSION) {
            status.add(status(
                    StreamsStatus.MISSING_CLIENT_TAGS,
                    "The group spreads standby tasks by " + missingTags
                            + ", which this member does not set: add client.tag.NAME for each to its properties."));
        }
        return status;
    }

    private static Status status(StreamsStatus status, String detail) {
        return new Status().setStatusCode(status.code()).setStatusDetail(detail);
    }

    // ---- who can be asked for what ----

    private List<EndpointToPartitions> endpoints() {
        var endpoints = new ArrayList<EndpointToPartitions>();
        for (var member : group.members().values()) {
            var endpoint = member.metadata().endpoint();
            if (endpoint != null) {
                var tasks = member.current().assigned().tasks();
                var copies = new TreeSet<>(tasks.standby());
                copies.addAll(tasks.warmup());
                endpoints.add(new EndpointToPartitions()
                        .setUserEndpoint(new StreamsGroupHeartbeatResponseData.Endpoint()
                                .setHost(endpoint.host())
                                .setPort(endpoint.port()))
                        .setActivePartitions(inputs(tasks.active()))
                        .setStandbyPartitions(inputs(copies)));
            }
        }
        return endpoints;
    }

    /// The partitions that the tasks read.
    private List<TopicPartition> inputs(Set<TaskId> tasks) {
        var inputs = new ArrayList<TopicPartition>();
        var topics = surroundings.image().get().topics();
        for (var part : checked.topology().subtopologies().values()) {
            var partitions = tasks.stream()
                    .filter(task -> task.subtopology().equals(part.subtopologyId()))
                    .map(TaskId::partition)
                    .toList();
            StreamsTopology.inputs(part).sorted().forEach(name -> {
                var topic = topics.topic(name);
                var read = topic == null
                        ? List.<Integer>of()
                        : partitions.stream()
                                .filter(partition ->
                                        partition < topic.partitions().size())
                                .toList();
                if (!read.isEmpty()) {
                    inputs.add(new TopicPartition().setTopic(name).setPartitions(read));
                }
            });
        }
        return inputs;
    }
}
