package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.CurrentAssignment;
import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.broker.coordinator.group.streams.CurrentTasks;
import io.moldau.broker.coordinator.group.streams.HeldTasks;
import io.moldau.broker.coordinator.group.streams.StreamsGroupRecords;
import io.moldau.broker.coordinator.group.streams.StreamsMember;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskLists;
import io.moldau.broker.coordinator.group.streams.Tasks;
import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.TaskIds;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The streams protocol (KIP-1071): what heartbeats, time-outs and changes of topics do to the groups of one shard.
/// Owned by its [GroupShard]; groups change by replay alone.
final class StreamsGroups {

    /// The first version of the heartbeat whose answer can ask for a description of the topology.
    private static final short DESCRIPTION_VERSION = 1;

    private final GroupTable groups;
    private final GroupSurroundings surroundings;
    private final StreamsGroupMemory memory;
    private final StreamsGroupPlanner planner;

    StreamsGroups(GroupTable groups, GroupSurroundings surroundings) {
        this.groups = groups;
        this.surroundings = surroundings;
        this.memory = new StreamsGroupMemory();
        this.planner = new StreamsGroupPlanner(surroundings, memory);
    }

    StreamsGroupMemory memory() {
        return memory;
    }

    // ---- heartbeat ----

    /// @throws ApiException what the member is told instead
    void heartbeat(
            MemberContext context,
            StreamsGroupHeartbeatRequestData request,
            Reply<StreamsHeartbeat> reply,
            long nowMs,
            CoordinatorResult.Builder out) {
        validate(request);
        var answer = switch (request.memberEpoch()) {
            case CurrentAssignment.LEAVING, CurrentAssignment.LEFT_STATIC -> leave(request, out);
            default -> stay(context, request, nowMs, out);
        };
        out.then(Completion.answer(
                reply, answer, error -> StreamsHeartbeat.error(ClassicGroups.storeError(error), null)));
    }

    private static void validate(StreamsGroupHeartbeatRequestData request) {
        int epoch = request.memberEpoch();
        require(!request.memberId().isBlank(), "The heartbeat has a blank MemberId. A member generates its own id.");
        require(!request.groupId().isBlank(), "The heartbeat names no group. Set application.id.");
        require(
                request.instanceId() == null || !request.instanceId().isBlank(),
                "The heartbeat has a blank InstanceId. Give one, or send null.");
        require(
                request.rackId() == null || !request.rackId().isBlank(),
                "The heartbeat has a blank RackId. Give one, or send null.");
        require(epoch >= CurrentAssignment.LEFT_STATIC, "There is no MemberEpoch " + epoch + ".");
        boolean saysNone =
                request.activeTasks() == null && request.standbyTasks() == null && request.warmupTasks() == null;
        boolean saysAll =
                request.activeTasks() != null && request.standbyTasks() != null && request.warmupTasks() != null;
        require(saysNone || saysAll, "Send all three lists of tasks (active, standby, warm-up), or none.");
        if (epoch == CurrentAssignment.JOINING) {
            require(request.rebalanceTimeoutMs() != -1, "A joining member must set RebalanceTimeoutMs.");
            require(request.topology() != null, "A joining member must set Topology.");
            var owned = owned(request);
            require(
                    owned != null && owned.isEmpty(),
                    "A joining member must not own anything: all three lists of tasks are empty.");
        } else {
            require(request.topology() == null, "Only a joining member may set Topology.");
            require(
                    epoch != CurrentAssignment.LEFT_STATIC || request.instanceId() != null,
                    "Only a static member can leave temporarily: InstanceId must be given.");
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new ApiException(Errors.INVALID_REQUEST, message);
        }
    }

    private static @Nullable Tasks owned(StreamsGroupHeartbeatRequestData request) {
        var active = request.activeTasks();
        var standby = request.standbyTasks();
        var warmup = request.warmupTasks();
        return active == null || standby == null || warmup == null
                ? null
                : new Tasks(
                        TaskLists.toSet(active, TaskIds::subtopologyId, TaskIds::partitions),
                        TaskLists.toSet(standby, TaskIds::subtopologyId, TaskIds::partitions),
                        TaskLists.toSet(warmup, TaskIds::subtopologyId, TaskIds::partitions));
    }

    private StreamsHeartbeat stay(
            MemberContext context,
            StreamsGroupHeartbeatRequestData request,
            long nowMs,
            CoordinatorResult.Builder out) {
        var groupId = request.groupId();
        boolean joins = request.memberEpoch() == CurrentAssignment.JOINING;
        var said = request.topology();
        var saidTopology = said == null ? null : StreamsTopology.of(said);
        var settings = surroundings.settings().streams(groupId);
        var draft = draft(groupId, joins, out);
        boolean isFirst = draft.group().members().isEmpty();
        requireRoom(draft.group(), request, settings);

        var owned = owned(request);
        var before = planner.admit(draft, request.memberId(), request.memberEpoch(), request.instanceId(), owned);
        var metadata = before.metadata().updated(request, joins, context.clientId(), context.clientHost());
        var topology = planner.topology(draft, saidTopology);
        var checked = planner.check(groupId, topology);
        if (owned != null && checked.plan().isReady()) {
            StreamsGroupPlanner.requireExisting(checked.plan(), owned);
        }
        if (request.taskOffsets() != null || request.taskEndOffsets() != null) {
            memory.offsets(
                    groupId,
                    before.id(),
                    memory.offsets(groupId, before.id())
                            .updated(
                                    request.taskOffsets(),
                                    request.taskEndOffsets(),
                                    checked.plan().parts()));
        }
        planner.refreshGroup(draft, before, metadata, checked);
        boolean beginsToWait = isFirst && settings.initialRebalanceDelayMs() > 0 && !memory.waitsForMembers(groupId);
        var delay = planner.assignIfDue(draft, checked.plan(), beginsToWait || memory.waitsForMembers(groupId), nowMs);
        var member = planner.reconcile(draft, before.id(), owned);

        // Nothing refuses the request any more.
        if (beginsToWait) {
            memory.waitForMembers(groupId, true);
            out.schedule(new GroupTimer.FirstMembers(groupId), settings.initialRebalanceDelayMs());
        }
        if (request.shutdownApplication()) {
            memory.stop(groupId, member.id());
        }
        keepAlive(groupId, member.id(), out);
        var answer = new StreamsHeartbeatAnswer(surroundings, memory, draft.group(), checked)
                .to(context, request, before, member, owned, delay);
        if (context.apiVersion() >= DESCRIPTION_VERSION
                && member.metadata().topologyEpoch() == topology.epoch()
                && surroundings.settings().topologyDescriptionsMaxBytes() > 0) {
            answer.response()
                    .setTopologyDescriptionRequired(memory.descriptions().ask(groupId, nowMs));
        }
        return answer;
    }

    /// The group as the request finds it: one that is founded by it, or takes the place of a classic one that only has
    /// offsets, is not there yet.
    ///
    /// @throws ApiException GROUP_ID_NOT_FOUND
    private GroupDraft<StreamsGroup> draft(String groupId, boolean joins, CoordinatorResult.Builder out) {
        return switch (groups.find(groupId)) {
            case StreamsGroup group -> new GroupDraft<>(group, out);
            case ClassicGroup group
            when joins && group.is(ClassicGroupState.EMPTY) -> {
                out.write(GroupRecords.groupTombstone(groupId));
                yield new GroupDraft<>(StreamsGroup.empty(groupId), out);
            }
            case null -> {
                if (joins) {
                    yield new GroupDraft<>(StreamsGroup.empty(groupId), out);
                }
                throw notFound(groupId);
            }
            default -> throw notFound(groupId);
        };
    }

    private static ApiException notFound(String groupId) {
        return new ApiException(Errors.GROUP_ID_NOT_FOUND, "There is no streams group " + groupId + ".");
    }

    private static void requireRoom(
            StreamsGroup group, StreamsGroupHeartbeatRequestData request, StreamsGroupSettings settings) {
        var instanceId = request.instanceId();
        boolean isKnown = group.members().containsKey(request.memberId())
                || (instanceId != null && group.instance(instanceId) != null);
        if (!isKnown && group.size() >= settings.maxSize()) {
            throw new ApiException(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "Group " + group.groupId() + " has " + settings.maxSize() + " members, which is the maximum.");
        }
    }

    /// Puts off the end of the member's session.
    private void keepAlive(String groupId, String memberId, CoordinatorResult.Builder out) {
        out.schedule(new GroupTimer.SessionTimeout(groupId, memberId), sessionTimeoutMs(groupId));
    }

    private int sessionTimeoutMs(String groupId) {
        return surroundings.settings().sessionTimeoutMs(Group.Type.STREAMS, groupId);
    }

    // ---- leave ----

    private StreamsHeartbeat leave(StreamsGroupHeartbeatRequestData request, CoordinatorResult.Builder out) {
        var groupId = request.groupId();
        if (!(groups.find(groupId) instanceof StreamsGroup group)) {
            throw notFound(groupId);
        }
        var member = group.member(request.memberId(), request.instanceId());
        if (request.shutdownApplication()) {
            memory.stop(groupId, member.id());
        }
        if (request.memberEpoch() == CurrentAssignment.LEFT_STATIC) {
            // It keeps its tasks until it is back under another id, or its session ends.
            var current = member.current();
            out.write(StreamsGroupRecords.current(
                    groupId,
                    member.id(),
                    new CurrentTasks(
                            CurrentAssignment.LEFT_STATIC,
                            current.previousEpoch(),
                            current.state(),
                            current.assigned().inEpochZero(),
                            HeldTasks.NONE)));
        } else {
            planner.remove(new GroupDraft<>(group, out), member);
        }
        return new StreamsHeartbeat(
                new StreamsGroupHeartbeatResponseData()
                        .setMemberId(request.memberId())
                        .setMemberEpoch(request.memberEpoch())
                        .setStatus(List.of()),
                List.of());
    }

    // ---- description of the topology ----

    /// @throws ApiException what the member is told instead
    void storeDescription(StreamsGroupTopologyDescriptionUpdateRequestData update) {
        require(!update.memberId().isBlank(), "A topology description needs a MemberId.");
        require(!update.groupId().isBlank(), "A topology description needs a GroupId.");
        if (!(groups.find(update.groupId()) instanceof StreamsGroup group)) {
            throw notFound(update.groupId());
        }
        group.member(update.memberId());
        var topology = group.topology();
        require(
                topology != null && topology.epoch() == update.topologyEpoch(),
                "Group " + group.groupId() + " does not run a topology of epoch " + update.topologyEpoch() + ".");
        memory.descriptions().store(update, surroundings.settings().topologyDescriptionsMaxBytes());
    }

    // ---- time ----

    void onSessionTimeout(StreamsGroup group, String memberId, CoordinatorResult.Builder out) {
        expire(group, group.members().get(memberId), out);
    }

    void onRevocationTimeout(StreamsGroup group, GroupTimer.RevocationTimeout timer, CoordinatorResult.Builder out) {
        var member = group.members().get(timer.memberId());
        if (member != null && member.epoch() == timer.memberEpoch()) {
            expire(group, member, out);
        }
    }

    private void expire(StreamsGroup group, @Nullable StreamsMember member, CoordinatorResult.Builder out) {
        if (member != null) {
            planner.remove(new GroupDraft<>(group, out), member);
            out.then(new MemberExpiry(groups, group.groupId(), member.id(), sessionTimeoutMs(group.groupId())));
        }
    }

    /// The first members had their time to come.
    void onFirstMembers(String groupId, long nowMs, CoordinatorResult.Builder out) {
        memory.waitForMembers(groupId, false);
        if (groups.find(groupId) instanceof StreamsGroup group
                && group.topology() != null
                && !group.members().isEmpty()) {
            // Where topics have changed, the next heartbeat looks again: it has somebody to tell what is wrong.
            var checked = memory.checked(groupId, group.topology());
            if (checked != null) {
                planner.assignIfDue(new GroupDraft<>(group, out), checked.plan(), false, nowMs);
            }
        }
    }

    // ---- topics ----

    void onTopicsChanged(Set<String> names) {
        memory.topicsChanged(names);
    }

    // ---- life of the shard ----

    void onLoaded(CoordinatorResult.Builder out) {
        for (var group : groups.map().values()) {
            if (group instanceof StreamsGroup streams) {
                for (var member : streams.members().values()) {
                    keepAlive(streams.groupId(), member.id(), out);
                    if (member.current().state() == MemberState.UNREVOKED_PARTITIONS) {
                        StreamsGroupPlanner.limitRevocation(new GroupDraft<>(streams, out), member);
                    }
                }
            }
        }
    }

    /// Forgets what is of no use any more.
    void compact() {
        memory.retain(groupId -> groups.find(groupId) instanceof StreamsGroup);
    }
}
