package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.assignor.GroupSpec;
import io.moldau.broker.coordinator.group.assignor.SimpleAssignor;
import io.moldau.broker.coordinator.group.consumer.SubscribedTopics;
import io.moldau.broker.coordinator.group.share.ShareGroupRecords;
import io.moldau.broker.coordinator.group.share.ShareMember;
import io.moldau.broker.coordinator.group.share.ShareMember.Assignment;
import io.moldau.broker.coordinator.group.share.SharePartitions;
import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The share group protocol (KIP-932): what heartbeats and time-outs do to the groups of one shard. Owned by its
/// [GroupShard]; pure. Groups change by replay alone.
///
/// A member gets a partition when the share coordinators have founded state for it. The heartbeat that brings a new
/// partition asks for that, and a later one finds it assigned.
final class ShareGroups {

    /// The share partition itself decides where it begins, by `share.auto.offset.reset`.
    private static final long UNDECIDED = -1L;

    private final GroupTable groups;
    private final ShareGroupConfig config;
    private final GroupSurroundings surroundings;
    private final ConsumerGroupMemory memory;
    private final SimpleAssignor assignor = new SimpleAssignor();

    ShareGroups(
            GroupTable groups, ShareGroupConfig config, GroupSurroundings surroundings, ConsumerGroupMemory memory) {
        this.groups = groups;
        this.config = config;
        this.surroundings = surroundings;
        this.memory = memory;
    }

    private SubscribedTopics topics() {
        return new SubscribedTopics(surroundings.image().get());
    }

    // ---- heartbeat ----

    /// @param founder where state for new partitions is asked for, once the group remembers that it was
    /// @throws ApiException what the member is told instead
    void heartbeat(
            MemberContext context,
            ShareGroupHeartbeatRequestData request,
            Reply<ShareGroupHeartbeatResponseData> reply,
            Reply<InitializeShareGroupStateRequestData> founder,
            long nowMs,
            CoordinatorResult.Builder out) {
        validate(request);
        var response = request.memberEpoch() == Assignment.LEAVING
                ? leave(request, out)
                : stay(context, request, founder, nowMs, out);
        out.then(Completion.answer(reply, response, error -> error(ClassicGroups.storeError(error), null)));
    }

    static ShareGroupHeartbeatResponseData error(Errors error, @Nullable String message) {
        return new ShareGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message == null ? error.defaultMessage() : message);
    }

    private static void validate(ShareGroupHeartbeatRequestData request) {
        var topics = request.subscribedTopicNames();
        require(!request.memberId().isBlank(), "MemberId must not be empty.");
        require(!request.groupId().isBlank(), "The heartbeat names no group. Set group.id.");
        require(request.rackId() == null || !request.rackId().isBlank(), "RackId must not be empty.");
        require(
                request.memberEpoch() != Assignment.JOINING || (topics != null && !topics.isEmpty()),
                "A joining member must subscribe: SubscribedTopicNames must be given.");
        require(request.memberEpoch() >= Assignment.LEAVING, "There is no MemberEpoch " + request.memberEpoch() + ".");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new ApiException(Errors.INVALID_REQUEST, message);
        }
    }

    private ShareGroupHeartbeatResponseData stay(
            MemberContext context,
            ShareGroupHeartbeatRequestData request,
            Reply<InitializeShareGroupStateRequestData> founder,
            long nowMs,
            CoordinatorResult.Builder out) {
        var groupId = request.groupId();
        boolean joins = request.memberEpoch() == Assignment.JOINING;
        var draft = new GroupDraft<>(joins ? shareGroupOrNew(groupId) : shareGroup(groupId), out);
        var before = admit(draft.group(), request, joins);
        var metadata = before.metadata()
                .updated(request.rackId(), context.clientId(), context.clientHost(), request.subscribedTopicNames());
        boolean hasChanged = refreshGroup(draft, before, metadata);
        if (draft.group()
                .epochs()
                .isAssignmentDue(surroundings.settings().assignmentIntervalMs(Group.Type.SHARE, groupId), nowMs)) {
            assign(draft, nowMs);
        }
        var member = reconcile(draft, before.id(), hasChanged);
        keepAlive(groupId, member.id(), out);
        found(draft, founder, nowMs);
        var response = new ShareGroupHeartbeatResponseData()
                .setMemberId(member.id())
                .setMemberEpoch(member.epoch())
                .setHeartbeatIntervalMs(surroundings.settings().heartbeatIntervalMs(Group.Type.SHARE, groupId));
        // Who says what it reads has joined, or has lost an answer, and is told all.
        boolean saysAll = request.subscribedTopicNames() != null;
        if (saysAll
                || !member.assignment().partitions().equals(before.assignment().partitions())) {
            response.setAssignment(assignment(member.assignment().partitions()));
        }
        return response;
    }

    /// @throws ApiException GROUP_ID_NOT_FOUND if the id is one of another kind of group
    private ShareGroup shareGroupOrNew(String groupId) {
        return groups.find(groupId) == null ? ShareGroup.empty(groupId) : shareGroup(groupId);
    }

    /// @throws ApiException GROUP_ID_NOT_FOUND
    ShareGroup shareGroup(String groupId) {
        if (groups.find(groupId) instanceof ShareGroup group) {
            return group;
        }
        throw new ApiException(Errors.GROUP_ID_NOT_FOUND, "There is no share group " + groupId + ".");
    }

    /// @throws ApiException why the member is not let in
    private ShareMember admit(ShareGroup group, ShareGroupHeartbeatRequestData request, boolean joins) {
        var known = group.members().get(request.memberId());
        if (known == null && group.size() >= config.maxSize()) {
            throw new ApiException(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "Group " + group.groupId() + " has " + config.maxSize() + " members, which is the maximum.");
        }
        if (joins) {
            return known == null ? ShareMember.unknown(request.memberId()) : known;
        }
        var member = group.member(request.memberId());
        if (request.memberEpoch() != member.epoch()
                && request.memberEpoch() != member.assignment().previousEpoch()) {
            throw new ApiException(
                    Errors.FENCED_MEMBER_EPOCH,
                    "Member " + member.id() + " is in epoch " + member.epoch() + ", not " + request.memberEpoch()
                            + ". Abandon all partitions and rejoin.");
        }
        return member;
    }

    /// Writes what the member says and, if that, the topics or new partitions ask for another assignment, the group's
    /// next epoch.
    ///
    /// @return whether the member may have other partitions now, whatever its epoch
    private boolean refreshGroup(GroupDraft<ShareGroup> draft, ShareMember before, ShareMember.Metadata metadata) {
        var groupBefore = draft.group();
        if (!metadata.equals(before.metadata())) {
            draft.write(ShareGroupRecords.member(draft.groupId(), before.id(), metadata));
        }
        var epochs = groupBefore.epochs();
        boolean due = !metadata.topics().equals(before.metadata().topics())
                || (epochs.assignment() >= epochs.group() && hasUnassigned(groupBefore));
        if (!due && !memory.mayBeStale(draft.groupId(), groupBefore.epoch())) {
            return false;
        }
        long hash = topics().hash(draft.group().subscribedTopics());
        due |= hash != epochs.metadataHash();
        if (due) {
            draft.write(ShareGroupRecords.epoch(draft.groupId(), groupBefore.epoch() + 1, hash));
            surroundings.events().rebalance(Group.Type.SHARE);
        }
        memory.checked(draft.groupId(), draft.group().epoch());
        return due;
    }

    /// Whether partitions have got their state since the last assignment, or have lost it.
    private boolean hasUnassigned(ShareGroup group) {
        if (group.members().isEmpty()) {
            return false;
        }
        var assigned = new TreeMap<Uuid, Set<Integer>>();
        group.targets()
                .values()
                .forEach(target -> target.forEach((topic, partitions) ->
                        assigned.computeIfAbsent(topic, id -> new TreeSet<>()).addAll(partitions)));
        // By id: a topic that is in the trash, or was restored under another name, keeps its state but is not assigned.
        var subscribed = topics().ids(group.subscribedTopics());
        return group.partitions().initialized().entrySet().stream()
                .anyMatch(topic -> subscribed.contains(topic.getKey())
                        && !topic.getValue().partitions().equals(assigned.get(topic.getKey())));
    }

    private void assign(GroupDraft<ShareGroup> draft, long nowMs) {
        var group = draft.group();
        var topics = topics();
        var members = new TreeMap<String, GroupSpec.Member>();
        for (var member : group.members().values()) {
            members.put(
                    member.id(),
                    new GroupSpec.Member(
                            null,
                            member.metadata().rackId(),
                            topics.ids(member.metadata().topics()),
                            group.target(member.id())));
        }
        var assignable = new TreeMap<Uuid, Set<Integer>>();
        group.partitions().initialized().forEach((id, topic) -> assignable.put(id, topic.partitions()));
        var assigned = assignor.assign(new GroupSpec(members), assignable);
        for (var memberId : members.keySet()) {
            var target = assigned.getOrDefault(memberId, Map.of());
            if (!group.targets().containsKey(memberId) || !target.equals(group.target(memberId))) {
                draft.write(ShareGroupRecords.target(draft.groupId(), memberId, target));
            }
        }
        draft.write(ShareGroupRecords.targetEpoch(draft.groupId(), group.epoch(), nowMs));
    }

    /// Gives the member what the last assignment has for it, of the topics it reads now.
    private ShareMember reconcile(GroupDraft<ShareGroup> draft, String memberId, boolean hasChanged) {
        var group = draft.group();
        var member = group.member(memberId);
        var current = member.assignment();
        int epoch = group.epochs().assignment();
        if (!hasChanged && current.epoch() == epoch) {
            return member;
        }
        var partitions = new TreeMap<>(group.target(memberId));
        partitions.keySet().retainAll(topics().ids(member.metadata().topics()));
        var next =
                new Assignment(epoch, current.epoch() == epoch ? current.previousEpoch() : current.epoch(), partitions);
        if (next.equals(current)) {
            return member;
        }
        draft.write(ShareGroupRecords.current(draft.groupId(), memberId, next, surroundings.memberEncoding()));
        return draft.group().member(memberId);
    }

    private static ShareGroupHeartbeatResponseData.Assignment assignment(Map<Uuid, Set<Integer>> partitions) {
        var topics = new ArrayList<TopicPartitions>();
        new TreeMap<>(partitions)
                .forEach((topic, indexes) -> topics.add(
                        new TopicPartitions().setTopicId(topic).setPartitions(List.copyOf(new TreeSet<>(indexes)))));
        return new ShareGroupHeartbeatResponseData.Assignment().setTopicPartitions(topics);
    }

    // ---- state of partitions ----

    /// Asks for state of the partitions that members read and that have none.
    private void found(GroupDraft<ShareGroup> draft, Reply<InitializeShareGroupStateRequestData> founder, long nowMs) {
        var group = draft.group();
        long sinceMs = memory.foundingSinceMs(draft.groupId());
        boolean again = sinceMs < 0 || Math.abs(nowMs - sinceMs) >= config.initializeRetryIntervalMs();
        var missing = missing(group, again);
        if (missing.isEmpty()) {
            return;
        }
        if (again || group.partitions().initializing().isEmpty()) {
            memory.foundingSince(draft.groupId(), nowMs);
        }
        var offsets = new TreeMap<Uuid, Map<Integer, Long>>();
        missing.forEach((id, topic) -> {
            var ofTopic = new TreeMap<Integer, Long>();
            // All records of an added partition were written after the group began.
            long start = group.partitions().initialized().containsKey(id) ? 0 : UNDECIDED;
            topic.partitions().forEach(partition -> ofTopic.put(partition, start));
            offsets.put(id, ofTopic);
        });
        var partitions = group.partitions().founding(missing);
        if (!partitions.equals(group.partitions())) {
            draft.write(ShareGroupRecords.partitions(draft.groupId(), partitions));
        }
        draft.out().then(new ShareStateQuestion<>(founder, ShareOffsets.founding(draft.group(), offsets)));
    }

    /// @param again whether those that are asked for already count as missing
    private Map<Uuid, SharePartitions.Topic> missing(ShareGroup group, boolean again) {
        var topics = surroundings.image().get().topics();
        var missing = new TreeMap<Uuid, SharePartitions.Topic>();
        for (var name : group.subscribedTopics()) {
            var topic = topics.topic(name);
            if (topic == null) {
                continue;
            }
            var partitions = new TreeSet<>(topic.partitions().keySet());
            partitions.removeIf(partition -> group.partitions().isInitialized(topic.id(), partition)
                    || (!again && group.partitions().isInitializing(topic.id(), partition)));
            if (!partitions.isEmpty()) {
                missing.put(topic.id(), new SharePartitions.Topic(name, partitions));
            }
        }
        return missing;
    }

    // ---- leave ----

    private ShareGroupHeartbeatResponseData leave(
            ShareGroupHeartbeatRequestData request, CoordinatorResult.Builder out) {
        var group = shareGroup(request.groupId());
        remove(group, group.member(request.memberId()), out);
        return new ShareGroupHeartbeatResponseData()
                .setMemberId(request.memberId())
                .setMemberEpoch(request.memberEpoch());
    }

    private void remove(ShareGroup group, ShareMember member, CoordinatorResult.Builder out) {
        var draft = new GroupDraft<>(group, out);
        group.memberTombstones(member.id()).forEach(draft::write);
        int epoch = group.epoch() + 1;
        draft.write(ShareGroupRecords.epoch(
                draft.groupId(), epoch, topics().hash(draft.group().subscribedTopics())));
        if (draft.group().members().isEmpty()) {
            // There is nobody to assign anything to; whoever comes next need not wait for the interval.
            draft.write(ShareGroupRecords.targetEpoch(draft.groupId(), epoch, 0));
        }
    }

    // ---- time ----

    private void keepAlive(String groupId, String memberId, CoordinatorResult.Builder out) {
        out.schedule(new GroupTimer.SessionTimeout(groupId, memberId), sessionTimeoutMs(groupId));
    }

    private int sessionTimeoutMs(String groupId) {
        return surroundings.settings().sessionTimeoutMs(Group.Type.SHARE, groupId);
    }

    void onSessionTimeout(ShareGroup group, GroupTimer.SessionTimeout timer, CoordinatorResult.Builder out) {
        var member = group.members().get(timer.memberId());
        if (member != null) {
            remove(group, member, out);
            out.then(new MemberExpiry(groups, group.groupId(), member.id(), sessionTimeoutMs(group.groupId())));
        }
    }

    void onLoaded(CoordinatorResult.Builder out) {
        for (var group : groups.map().values()) {
            if (group instanceof ShareGroup share) {
                share.members().keySet().forEach(member -> keepAlive(share.groupId(), member, out));
            }
        }
    }

    // ---- topics ----

    /// These topics are gone, and the share coordinators drop their state by themselves.
    void onTopicsDeleted(Collection<Uuid> deleted, CoordinatorResult.Builder out) {
        // The state of a topic in the trash waits for its purge.
        var former = surroundings.image().get().trash().formerNames().byId();
        var gone = deleted.stream().filter(id -> !former.containsKey(id)).toList();
        for (var group : groups.map().values()) {
            if (group instanceof ShareGroup share) {
                var rest = share.partitions().without(gone);
                if (!rest.equals(share.partitions())) {
                    out.write(ShareGroupRecords.partitions(share.groupId(), rest));
                }
            }
        }
    }

    /// The topics that groups keep state of and that do not exist, for a shard that was elsewhere when they went.
    Set<Uuid> missingTopics() {
        var topics = surroundings.image().get().topics();
        var gone = new TreeSet<Uuid>();
        for (var group : groups.map().values()) {
            if (group instanceof ShareGroup share) {
                gone.addAll(share.partitions().topics());
            }
        }
        gone.removeIf(id -> topics.topic(id) != null);
        return gone;
    }
}
