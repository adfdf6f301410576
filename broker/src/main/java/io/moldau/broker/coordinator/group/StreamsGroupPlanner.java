package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.CurrentAssignment;
import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.broker.coordinator.group.consumer.SubscribedTopics;
import io.moldau.broker.coordinator.group.streams.CurrentTasks;
import io.moldau.broker.coordinator.group.streams.StickyTaskAssignor;
import io.moldau.broker.coordinator.group.streams.StreamsGroupMetadata;
import io.moldau.broker.coordinator.group.streams.StreamsGroupRecords;
import io.moldau.broker.coordinator.group.streams.StreamsMember;
import io.moldau.broker.coordinator.group.streams.StreamsMemberMetadata;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskHolders;
import io.moldau.broker.coordinator.group.streams.TaskId;
import io.moldau.broker.coordinator.group.streams.TaskReconciliation;
import io.moldau.broker.coordinator.group.streams.Tasks;
import io.moldau.broker.coordinator.group.streams.TopicPlan;
import io.moldau.broker.coordinator.group.streams.TopicPlanner;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How a streams group goes on when somebody says something, comes or goes: its epoch, its target assignment, and what
/// the member that spoke has. Owned by its [GroupShard]; pure but for its memory.
final class StreamsGroupPlanner {

    /// Why there is no assignment for the group's epoch yet.
    enum Delay {
        NONE,
        FIRST_MEMBERS,
        INTERVAL
    }

    private final GroupSurroundings surroundings;
    private final StreamsGroupMemory memory;

    StreamsGroupPlanner(GroupSurroundings surroundings, StreamsGroupMemory memory) {
        this.surroundings = surroundings;
        this.memory = memory;
    }

    // ---- who speaks ----

    /// The member that a heartbeat comes from. A static one that joins takes the place of who had its name.
    ///
    /// @param owned what it says it has
    /// @throws ApiException why it is not let in
    StreamsMember admit(
            GroupDraft<StreamsGroup> draft,
            String memberId,
            int memberEpoch,
            @Nullable String instanceId,
            @Nullable Tasks owned) {
        var group = draft.group();
        if (memberEpoch != CurrentAssignment.JOINING) {
            var member = group.member(memberId, instanceId);
            var current = member.current();
            MemberEpochs.require(
                    memberId,
                    memberEpoch,
                    current.epoch(),
                    current.previousEpoch(),
                    () -> owned != null && current.assigned().containsAll(owned));
            return member;
        }
        var holder = instanceId == null ? null : group.instance(instanceId);
        if (holder == null) {
            var known = group.members().get(memberId);
            return known == null ? StreamsMember.unknown(memberId) : known;
        }
        if (holder.epoch() != CurrentAssignment.LEFT_STATIC) {
            if (holder.id().equals(memberId)) {
                // It has lost the response to its join, or was fenced.
                return holder;
            }
            throw new ApiException(
                    Errors.UNRELEASED_INSTANCE_ID,
                    "Instance " + instanceId + " of group " + draft.groupId() + " is member " + holder.id()
                            + " until that member leaves.");
        }
        return replace(draft, holder, memberId);
    }

    private StreamsMember replace(GroupDraft<StreamsGroup> draft, StreamsMember holder, String memberId) {
        var groupId = draft.groupId();
        var target = draft.group().target(holder.id());
        draft.group().memberTombstones(holder.id()).forEach(draft::write);
        draft.out().cancel(new GroupTimer.Revocation(groupId, holder.id()));
        memory.left(groupId, holder.id(), false);
        var current = holder.current();
        draft.write(StreamsGroupRecords.member(groupId, memberId, holder.metadata()));
        draft.write(StreamsGroupRecords.target(groupId, memberId, target));
        draft.write(StreamsGroupRecords.current(
                groupId,
                memberId,
                new CurrentTasks(
                        CurrentAssignment.JOINING,
                        0,
                        current.state(),
                        current.assigned(),
                        current.pendingRevocation())));
        return draft.group().member(memberId);
    }

    // ---- what the group runs ----

    /// The group's topology: what the first member says, or what it has by now.
    ///
    /// @param said by a member that joins, or null
    /// @throws ApiException INVALID_REQUEST for another than the group has
    StreamsTopology topology(GroupDraft<StreamsGroup> draft, @Nullable StreamsTopology said) {
        var known = draft.group().topology();
        if (known == null) {
            if (said == null) {
                throw new ApiException(
                        Errors.FENCED_MEMBER_EPOCH,
                        "The topology of group " + draft.groupId() + " is unknown. Rejoin and send it again.");
            }
            draft.write(StreamsGroupRecords.topology(draft.groupId(), said));
            return said;
        }
        if (said != null && said.epoch() >= known.epoch() && !said.equals(known)) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "Group " + draft.groupId()
                            + " runs another topology, and cannot change it. Use a new application.id, or"
                            + " delete the group.");
        }
        return known;
    }

    /// What follows from the topology and the topics as they are.
    ///
    /// @throws ApiException STREAMS_INVALID_TOPOLOGY
    StreamsGroupMemory.Checked check(String groupId, StreamsTopology topology) {
        var checked = memory.checked(groupId, topology);
        if (checked == null) {
            var topics = surroundings.image().get().topics();
            checked = new StreamsGroupMemory.Checked(
                    topology,
                    new SubscribedTopics(surroundings.image().get()).hash(topology.requiredTopics()),
                    TopicPlanner.plan(topology, name -> {
                        var topic = topics.topic(name);
                        return topic == null ? 0 : topic.partitions().size();
                    }));
            memory.checked(groupId, checked);
        }
        return checked;
    }

    /// @throws ApiException INVALID_REQUEST if the member says it has tasks that there are none of
    static void requireExisting(TopicPlan plan, Tasks owned) {
        Stream.of(owned.active(), owned.standby(), owned.warmup())
                .flatMap(tasks -> tasks.stream())
                .filter(task -> !exists(plan, task))
                .findFirst()
                .ifPresent(task -> {
                    throw new ApiException(
                            Errors.INVALID_REQUEST,
                            "There is no task " + task.partition() + " of subtopology " + task.subtopology() + ".");
                });
    }

    private static boolean exists(TopicPlan plan, TaskId task) {
        var part = plan.parts().get(task.subtopology());
        return part != null && task.partition() >= 0 && task.partition() < part.tasks();
    }

    // ---- what follows ----

    /// Writes what the member says and, if that, the topics or the settings ask for another assignment, the group's
    /// next epoch.
    void refreshGroup(
            GroupDraft<StreamsGroup> draft,
            StreamsMember before,
            StreamsMemberMetadata metadata,
            StreamsGroupMemory.Checked checked) {
        boolean due = false;
        if (!metadata.equals(before.metadata())) {
            draft.write(StreamsGroupRecords.member(draft.groupId(), before.id(), metadata));
            // A static member may come back from elsewhere, and have its tasks back.
            due = metadata.instanceId() == null || !metadata.isAssignedAs(before.metadata());
        }
        int validated = checked.plan().isReady() ? checked.topology().epoch() : StreamsGroupMetadata.NO_TOPOLOGY;
        var settings = surroundings.settings().streams(draft.groupId()).ofAssignor();
        var now = draft.group().metadata();
        if (due
                || validated != now.validatedTopologyEpoch()
                || checked.topicsHash() != now.topicsHash()
                || !settings.equals(now.assignorSettings())) {
            draft.write(
                    StreamsGroupRecords.metadata(draft.groupId(), now.next(checked.topicsHash(), validated, settings)));
            surroundings.events().rebalance(Group.Type.STREAMS);
        }
    }

    /// The target assignment for the group's epoch, unless it is to wait.
    ///
    /// @param waitsForMembers whether further ones are expected before the first assignment
    Delay assignIfDue(GroupDraft<StreamsGroup> draft, TopicPlan plan, boolean waitsForMembers, long nowMs) {
        if (waitsForMembers) {
            return Delay.FIRST_MEMBERS;
        }
        var group = draft.group();
        if (group.metadata().epoch() <= group.assigned().epoch()) {
            return Delay.NONE;
        }
        int intervalMs = surroundings.settings().assignmentIntervalMs(Group.Type.STREAMS, draft.groupId());
        if (!group.epochs().isAssignmentDue(intervalMs, nowMs)) {
            return Delay.INTERVAL;
        }
        assign(draft, plan, nowMs);
        return Delay.NONE;
    }

    private void assign(GroupDraft<StreamsGroup> draft, TopicPlan plan, long nowMs) {
        var groupId = draft.groupId();
        var group = draft.group();
        var members = new TreeMap<String, StickyTaskAssignor.Member>();
        group.members()
                .forEach((memberId, member) -> members.put(
                        memberId,
                        new StickyTaskAssignor.Member(
                                member.metadata().processId(),
                                group.target(memberId),
                                memory.offsets(groupId, memberId).offsets())));
        var assigned = StickyTaskAssignor.assign(
                members,
                plan.isReady() ? plan.parts() : Map.of(),
                surroundings.settings().streams(groupId).standbyReplicas());
        assigned.forEach((memberId, tasks) -> {
            if (!group.targets().containsKey(memberId) || !tasks.equals(group.target(memberId))) {
                draft.write(StreamsGroupRecords.target(groupId, memberId, tasks));
            }
        });
        draft.write(StreamsGroupRecords.targetEpoch(groupId, group.metadata().epoch(), nowMs));
    }

    /// Takes the member a step on towards its target.
    StreamsMember reconcile(GroupDraft<StreamsGroup> draft, String memberId, @Nullable Tasks owned) {
        var group = draft.group();
        var member = group.member(memberId);
        if (member.current().isReconciledTo(group.assigned().epoch())) {
            return member;
        }
        var next = new TaskReconciliation(
                        member.metadata().processId(),
                        group.assigned().epoch(),
                        group.target(memberId),
                        owned,
                        new TaskHolders(group.members().values()))
                .next(member.current());
        if (next.equals(member.current())) {
            return member;
        }
        draft.write(StreamsGroupRecords.current(draft.groupId(), memberId, next));
        limitRevocation(draft, member.with(next));
        return draft.group().member(memberId);
    }

    static void limitRevocation(GroupDraft<StreamsGroup> draft, StreamsMember member) {
        if (member.current().state() == MemberState.UNREVOKED_PARTITIONS) {
            draft.out()
                    .schedule(
                            new GroupTimer.RevocationTimeout(draft.groupId(), member.id(), member.epoch()),
                            member.metadata().rebalanceTimeoutMs());
        } else {
            draft.out().cancel(new GroupTimer.Revocation(draft.groupId(), member.id()));
        }
    }

    // ---- who goes ----

    /// The member is gone, whatever it had is free, and the rest is assigned anew.
    void remove(GroupDraft<StreamsGroup> draft, StreamsMember leaving) {
        var groupId = draft.groupId();
        draft.group().memberTombstones(leaving.id()).forEach(draft::write);
        draft.out().cancel(new GroupTimer.Revocation(groupId, leaving.id()));
        draft.write(
                StreamsGroupRecords.metadata(groupId, draft.group().metadata().next()));
        surroundings.events().rebalance(Group.Type.STREAMS);
        boolean isLast = draft.group().members().isEmpty();
        if (isLast) {
            // There is nobody to assign anything to; whoever comes next need not wait for the interval.
            draft.write(StreamsGroupRecords.targetEpoch(
                    groupId, draft.group().metadata().epoch(), 0));
        }
        memory.left(groupId, leaving.id(), isLast);
    }
}
