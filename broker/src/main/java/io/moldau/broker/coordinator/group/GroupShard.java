package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.group.ClassicGroupMember.joinError;
import static io.moldau.broker.coordinator.group.ClassicGroupMember.syncError;

import io.moldau.broker.coordinator.group.GroupChange.Departure;
import io.moldau.broker.coordinator.group.consumer.ResolvedRegex;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.GroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.GroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.OffsetCommitKey;
import io.moldau.broker.coordinator.group.generated.OffsetCommitValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyKey;
import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.CoordinatorShard;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimerEvent;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Invariant;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.ConsumerGroupHeartbeatRequestData;
import io.moldau.wire.message.ConsumerGroupHeartbeatResponseData;
import io.moldau.wire.message.DeleteGroupsResponseData.DeletableGroupResult;
import io.moldau.wire.message.HeartbeatRequestData;
import io.moldau.wire.message.HeartbeatResponseData;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.LeaveGroupRequestData;
import io.moldau.wire.message.LeaveGroupResponseData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.OffsetDeleteRequestData;
import io.moldau.wire.message.OffsetDeleteResponseData;
import io.moldau.wire.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import io.moldau.wire.message.SyncGroupRequestData;
import io.moldau.wire.message.SyncGroupResponseData;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The groups whose ids fall on one partition of `__consumer_offsets`, and their committed offsets.
///
/// A pure state machine: each method takes a request and the time, and returns records, answers and timers. Classic
/// groups are changed by hand and their records only persist them (members come and go without records); consumer
/// groups and offsets change by replay alone. Owned by whoever calls it, one call at a time: the
/// [io.moldau.broker.coordinator.runtime].
public final class GroupShard implements CoordinatorShard {

    private final Timeline timeline = new Timeline();
    private final GroupCoordinatorConfig config;
    private final GroupSurroundings surroundings;
    private final GroupAdmission admission;
    private final ShardMemory offsetMemory;
    private final GroupTable groups;
    private final ClassicGroups classic;
    private final ConsumerGroups consumers;
    private final ClassicMembers classicMembers;
    private final ShareOperations shares;
    private final StreamsGroups streams;
    private final GroupDescriber describer;
    private final StreamsGroupDescriber streamsDescriber;
    private final CommittedOffsets offsets;
    private final OffsetCommits commits;
    private final OffsetFetches fetches;
    private final OffsetRemovals removals;
    private final OrphanedOffsets orphans;
    private final PlannedChanges changes;

    public GroupShard(GroupCoordinatorConfig config, RandomGenerator random, GroupSurroundings surroundings) {
        this(config, random, surroundings, CoordinatorMemory.unlimited(), CoordinatorMemory.unlimited());
    }

    public GroupShard(
            GroupCoordinatorConfig config,
            RandomGenerator random,
            GroupSurroundings surroundings,
            CoordinatorMemory groupMemory,
            CoordinatorMemory offsetMemory) {
        this.admission = new GroupAdmission(new ShardMemory(groupMemory));
        this.offsetMemory = new ShardMemory(offsetMemory);
        this.config = config;
        this.surroundings = surroundings;
        this.groups = new GroupTable(timeline, admission);
        this.changes = new PlannedChanges(groups, surroundings.events());
        this.classic = new ClassicGroups(groups, config, surroundings.events(), random);
        var memory = new ConsumerGroupMemory();
        var planner = new ConsumerGroupPlanner(config.consumer(), surroundings, memory);
        var migration = new GroupMigration(groups, config, surroundings, memory, classic);
        this.consumers =
                new ConsumerGroups(groups, config.consumer(), surroundings, memory, planner, migration, random);
        this.classicMembers = new ClassicMembers(consumers, config.consumer(), memory, planner, migration, random);
        this.shares = new ShareOperations(groups, config.share(), surroundings, memory, changes);
        this.streams = new StreamsGroups(groups, surroundings);
        this.describer = new GroupDescriber(groups, planner);
        this.streamsDescriber = new StreamsGroupDescriber(groups, streams.memory());
        this.offsets = new CommittedOffsets(timeline, this.offsetMemory);
        this.commits = new OffsetCommits(offsets, groups, classic, config, this.offsetMemory, surroundings.image());
        this.orphans = new OrphanedOffsets(offsets, surroundings.image());
        this.fetches = new OffsetFetches(offsets, orphans, groups, surroundings.image());
        this.removals = new OffsetRemovals(offsets, groups, config, surroundings.image());
    }

    /// Plans an operation; where it is refused, nothing of the plan remains.
    static <T> CoordinatorResult planned(
            Reply<T> reply, BiFunction<Errors, @Nullable String, T> error, Consumer<CoordinatorResult.Builder> plan) {
        var out = new CoordinatorResult.Builder();
        try {
            plan.accept(out);
        } catch (ApiException refused) {
            return new CoordinatorResult.Builder()
                    .answer(reply, error.apply(refused.error(), refused.getMessage()))
                    .build();
        }
        return out.build();
    }

    /// The consumer group with members that a request of the classic protocol is about, if it is about one.
    private @Nullable ConsumerGroup populatedConsumerGroup(String groupId) {
        var group = groups.consumer(groupId);
        return group == null || group.members().isEmpty() ? null : group;
    }

    @Override
    public Timeline timeline() {
        return timeline;
    }

    // ---- members ----

    /// @param regexes where the expressions of a group's other members are looked up
    CoordinatorResult join(
            MemberContext context,
            JoinGroupRequestData request,
            Reply<JoinGroupResponseData> reply,
            Reply<RegexQuestion> regexes,
            long nowMs) {
        return changes.planned(request.groupId(), reply, (error, text) -> joinError("", error), out -> {
            var refused = classic.refusal(request);
            var group = populatedConsumerGroup(request.groupId());
            if (refused == Errors.NONE) {
                admission.admitJoin(groups.find(request.groupId()), request);
                admission.changed(request.groupId());
            }
            if (refused != Errors.NONE) {
                out.answer(reply, joinError(request.memberId(), refused));
            } else if (!groups.admitsClassic(request.groupId())) {
                out.answer(reply, joinError("", Errors.INCONSISTENT_GROUP_PROTOCOL));
            } else if (group == null) {
                classic.join(context, request, reply, nowMs, out);
                if (groups.consumer(request.groupId()) == null) {
                    consumers.forget(request.groupId());
                }
            } else {
                classicMembers.join(group, context, request, reply, regexes, nowMs, out);
            }
        });
    }

    CoordinatorResult sync(SyncGroupRequestData request, Reply<SyncGroupResponseData> reply, long nowMs) {
        return planned(reply, (error, text) -> syncError(error), out -> {
            var group = populatedConsumerGroup(request.groupId());
            if (group == null) {
                admitAssignments(request);
                classic.sync(request, reply, nowMs, out);
            } else {
                classicMembers.sync(group, request, reply, out);
            }
        });
    }

    /// Only a leader's SyncGroup has any.
    private void admitAssignments(SyncGroupRequestData request) {
        var group = groups.classic(request.groupId());
        if (group != null && !request.assignments().isEmpty()) {
            long bytes = request.assignments().stream()
                            .mapToLong(it -> it.assignment().length)
                            .sum()
                    - group.members().stream()
                            .mapToLong(it -> it.assignment().length)
                            .sum();
            admission.admit(group, bytes);
            admission.changed(request.groupId());
        }
    }

    CoordinatorResult heartbeat(HeartbeatRequestData request, Reply<HeartbeatResponseData> reply) {
        return planned(reply, (error, text) -> new HeartbeatResponseData().setErrorCode(error.code()), out -> {
            var group = populatedConsumerGroup(request.groupId());
            if (group == null) {
                classic.heartbeat(request, reply, out);
            } else {
                classicMembers.heartbeat(group, request, reply, out);
            }
        });
    }

    /// The members in `request.members()`, whatever the version.
    CoordinatorResult leave(LeaveGroupRequestData request, Reply<LeaveGroupResponseData> reply, long nowMs) {
        return changes.of(request.groupId(), Departure.LEFT, out -> {
            var group = populatedConsumerGroup(request.groupId());
            if (group == null) {
                admission.changed(request.groupId());
                classic.leave(request, reply, nowMs, out);
            } else {
                classicMembers.leave(group, request, reply, nowMs, out);
            }
        });
    }

    /// @param regexes where expressions are looked up
    CoordinatorResult consumerHeartbeat(
            MemberContext context,
            ConsumerGroupHeartbeatRequestData request,
            Reply<ConsumerGroupHeartbeatResponseData> reply,
            Reply<RegexQuestion> regexes,
            long nowMs) {
        return changes.planned(request.groupId(), reply, ConsumerGroups::error, out -> {
            boolean subscribes = request.subscribedTopicNames() != null
                    || request.subscribedTopicRegex() != null
                    || request.rackId() != null;
            admission.admitHeartbeat(groups.find(request.groupId()), request.memberEpoch(), subscribes, request);
            consumers.heartbeat(context, request, reply, regexes, nowMs, out);
        });
    }

    CoordinatorResult streamsHeartbeat(
            MemberContext context,
            StreamsGroupHeartbeatRequestData request,
            Reply<StreamsHeartbeat> reply,
            long nowMs) {
        return changes.planned(request.groupId(), reply, StreamsHeartbeat::error, out -> {
            boolean offsets = request.taskOffsets() != null || request.taskEndOffsets() != null;
            admission.admitHeartbeat(
                    groups.find(request.groupId()),
                    request.memberEpoch(),
                    offsets || request.clientTags() != null,
                    request);
            if (offsets) {
                admission.changed(request.groupId());
            }
            streams.heartbeat(context, request, reply, nowMs, out);
        });
    }

    CoordinatorResult storeTopologyDescription(
            StreamsGroupTopologyDescriptionUpdateRequestData update, Reply<ApiError> reply) {
        return planned(reply, ApiError::new, out -> {
            streams.storeDescription(update);
            out.answer(reply, ApiError.NONE);
        });
    }

    long topologyDescriptionBytes() {
        return streams.memory().descriptions().bytes();
    }

    /// The topics that a group's expressions stand for have been looked up.
    CoordinatorResult onRegexesResolved(String groupId, Map<String, ResolvedRegex> answers) {
        return changes.of(groupId, Departure.LEFT, out -> consumers.onRegexesResolved(groupId, answers, out));
    }

    /// Topics of these names came, went, grew or moved.
    ///
    /// @param anyNew whether some have come
    CoordinatorResult onTopicsChanged(Set<String> names, boolean anyNew, long metadataOffset) {
        consumers.onTopicsChanged(names, anyNew, metadataOffset);
        streams.onTopicsChanged(names);
        return CoordinatorResult.NOTHING;
    }

    ShareOperations shares() {
        return shares;
    }

    // ---- offsets ----

    CoordinatorResult commitOffsets(
            MemberContext context, OffsetCommitRequestData request, Reply<OffsetCommitResponseData> reply, long nowMs) {
        return commit(context, request, false, reply, nowMs);
    }

    /// To be run in the transaction's own batch.
    CoordinatorResult commitTransactionalOffsets(
            MemberContext context, OffsetCommitRequestData request, Reply<OffsetCommitResponseData> reply, long nowMs) {
        return commit(context, request, true, reply, nowMs);
    }

    private CoordinatorResult commit(
            MemberContext context,
            OffsetCommitRequestData request,
            boolean transactional,
            Reply<OffsetCommitResponseData> reply,
            long nowMs) {
        var out = new CoordinatorResult.Builder();
        boolean isNew = groups.find(request.groupId()) == null;
        commits.commit(context, request, transactional, reply, nowMs, out);
        if (isNew && !out.records().isEmpty()) {
            surroundings.events().changed(request.groupId(), Group.Type.CLASSIC, new GroupChange.Created());
        }
        return out.build();
    }

    /// Stable offsets are read from the latest state and answered once that is committed; others are whatever is
    /// committed now.
    CoordinatorResult fetchOffsets(
            OffsetFetchRequestGroup request, boolean requireStable, Reply<OffsetFetchResponseGroup> reply) {
        var response = fetches.fetch(request, !requireStable, requireStable);
        if (!requireStable) {
            return new CoordinatorResult.Builder().answer(reply, response).build();
        }
        return new CoordinatorResult.Builder()
                .then(Completion.answer(
                        reply,
                        response,
                        error -> new OffsetFetchResponseGroup()
                                .setGroupId(request.groupId())
                                .setErrorCode(ClassicGroups.storeError(error).code())))
                .build();
    }

    CoordinatorResult deleteOffsets(OffsetDeleteRequestData request, Reply<OffsetDeleteResponseData> reply) {
        var out = new CoordinatorResult.Builder();
        removals.delete(request, reply, out);
        return out.build();
    }

    CoordinatorResult onTopicsDeleted(Map<String, Uuid> topics) {
        var out = new CoordinatorResult.Builder().splittable();
        orphans.onTopicsDeleted(topics, out);
        shares.groups().onTopicsDeleted(topics.values(), out);
        return out.build();
    }

    /// To be called after the load, before any commit.
    void findLostOffsets(int leaderEpoch, MetadataImage atElection) {
        orphans.onEpoch(leaderEpoch);
        orphans.findLost(atElection);
    }

    /// @param currentId the id of a topic that exists, or null; nothing older than what the offsets were committed by
    CoordinatorResult removeOrphanedOffsets(Function<String, @Nullable Uuid> currentId) {
        var out = new CoordinatorResult.Builder().splittable();
        orphans.removeOrphans(currentId, out);
        shares.groups().onTopicsDeleted(shares.groups().missingTopics(), out);
        return out.build();
    }

    // ---- administration ----

    GroupDescriber describer() {
        return describer;
    }

    StreamsGroupDescriber streamsDescriber() {
        return streamsDescriber;
    }

    /// The committed groups and offsets.
    ///
    /// @param mostOffsets in all; the first groups get theirs
    GroupCensus census(int mostGroups, int mostOffsets) {
        return describer.census(fetches, mostGroups, mostOffsets);
    }

    CoordinatorResult deleteGroup(String groupId, Reply<DeletableGroupResult> reply) {
        var out = new CoordinatorResult.Builder();
        var refused = refuseDelete(groups.find(groupId));
        if (refused != Errors.NONE) {
            return out.answer(reply, deleteResult(groupId, refused)).build();
        }
        // The offsets came in many batches and may not fit into one. A deletion that fails half-way can be repeated.
        removals.deleteAll(groupId, out.splittable());
        writeTombstones(groupId, "delete request", out);
        return out.then(Completion.answer(
                        reply,
                        deleteResult(groupId, Errors.NONE),
                        error -> deleteResult(groupId, ClassicGroups.storeError(error))))
                .build();
    }

    private static Errors refuseDelete(@Nullable Group group) {
        if (group == null || group.isDead()) {
            return Errors.GROUP_ID_NOT_FOUND;
        }
        boolean isEmpty = switch (group) {
            case ClassicGroup it -> it.is(ClassicGroupState.EMPTY);
            case RecordedGroup<?> it -> it.isUnused();
        };
        return isEmpty ? Errors.NONE : Errors.NON_EMPTY_GROUP;
    }

    private void writeTombstones(String groupId, String reason, CoordinatorResult.Builder out) {
        changes.deleted(groupId, reason);
        if (groups.find(groupId) instanceof RecordedGroup<?> group) {
            group.tombstones().forEach(out::write);
        } else {
            out.write(GroupRecords.groupTombstone(groupId));
        }
    }

    static DeletableGroupResult deleteResult(String groupId, Errors error) {
        var result = new DeletableGroupResult().setGroupId(groupId).setErrorCode(error.code());
        return switch (error) {
            case NONE -> result;
            case GROUP_ID_NOT_FOUND -> result.setErrorMessage("Group " + groupId + " not found.");
            case NON_EMPTY_GROUP ->
                result.setErrorMessage(
                        "Group " + groupId + " has members. Stop them, or remove them, before deleting it.");
            default -> result.setErrorMessage(error.defaultMessage());
        };
    }

    // ---- time ----

    @Override
    public CoordinatorResult onTimer(TimerEvent event, long nowMs) {
        if (!(event instanceof GroupTimer timer)) {
            throw Invariant.unreachable("a group shard does not know the timer " + event);
        }
        return changes.of(timer, out -> onTimer(timer, nowMs, out));
    }

    private void onTimer(GroupTimer timer, long nowMs, CoordinatorResult.Builder out) {
        switch (timer) {
            case GroupTimer.SessionTimeout session -> {
                admission.changed(session.groupId());
                switch (groups.find(session.groupId())) {
                    case ConsumerGroup _ -> consumers.onSessionTimeout(session, nowMs, out);
                    case ShareGroup group -> shares.groups().onSessionTimeout(group, session, out);
                    case StreamsGroup group -> streams.onSessionTimeout(group, session.memberId(), out);
                    case null, default -> classic.onSessionTimeout(session, nowMs, out);
                }
            }
            case GroupTimer.InitialRebalance initial -> {
                admission.changed(initial.groupId());
                classic.onInitialRebalance(initial, nowMs, out);
            }
            case GroupTimer.JoinTimeout join -> {
                admission.changed(join.groupId());
                classic.onJoinTimeout(join, nowMs, out);
            }
            case GroupTimer.SyncTimeout sync -> {
                admission.changed(sync.groupId());
                classic.onSyncTimeout(sync, nowMs, out);
            }
            case GroupTimer.RevocationTimeout revocation -> {
                if (groups.find(revocation.groupId()) instanceof StreamsGroup group) {
                    streams.onRevocationTimeout(group, revocation, out);
                } else {
                    consumers.onRevocationTimeout(revocation, nowMs, out);
                }
            }
            case GroupTimer.RejoinTimeout rejoin -> consumers.onRejoinTimeout(rejoin, nowMs, out);
            case GroupTimer.FetchAssignmentTimeout fetch -> consumers.onFetchAssignmentTimeout(fetch, nowMs, out);
            case GroupTimer.FirstMembers(String groupId) -> streams.onFirstMembers(groupId, nowMs, out);
            case GroupTimer.RemoveOrphans() -> orphans.removeOrphans(surroundings::topicId, out.splittable());
            case GroupTimer.Cleanup() -> cleanUp(nowMs, out);
        }
    }

    private void cleanUp(long nowMs, CoordinatorResult.Builder out) {
        out.splittable();
        // The offsets of a backup may be old, and their consumers are not back yet.
        boolean expires = !surroundings.image().get().backups().isRestoreUnfinished();
        for (var entry : groups.map().entries()) {
            var group = entry.getValue();
            // What a share group has read is kept elsewhere, for as long as it is not deleted.
            boolean nothingLeft = expires && group.commitsOffsets() && removals.expire(group, nowMs, out);
            if (nothingLeft && group.isUnused()) {
                writeTombstones(group.groupId(), "no members and no offsets", out);
            }
        }
        offsets.compact();
        consumers.compact();
        streams.compact();
        out.schedule(new GroupTimer.Cleanup(), config.offsetsRetentionCheckIntervalMs());
    }

    // ---- log ----

    @Override
    public void replay(long producerId, short producerEpoch, CoordinatorRecord record, long timestampMs) {
        replay(producerId, producerEpoch, record);
        switch (record.key()) {
            case ConsumerGroupMetadataKey key -> removals.epochStored(key.groupId(), record, timestampMs);
            case StreamsGroupMetadataKey key -> removals.epochStored(key.groupId(), record, timestampMs);
            default -> {}
        }
    }

    @Override
    public void replay(long producerId, short producerEpoch, CoordinatorRecord record) {
        switch (record.key()) {
            case OffsetCommitKey key -> {
                var partition = new TopicPartition(key.topic(), key.partition());
                if (record.value() == null) {
                    offsets.replay(producerId, key.group(), partition, null);
                } else {
                    // A consumer that assigns partitions to itself has offsets and no other trace of a group.
                    groups.getOrCreate(key.group(), UNKNOWN_TIME);
                    offsets.replay(producerId, key.group(), partition, GroupRecords.offset((OffsetCommitValue)
                            record.value()));
                }
            }
            case GroupMetadataKey key -> {
                if (record.value() != null) {
                    groups.map().put(key.group(), GroupRecords.group(key.group(), (GroupMetadataValue) record.value()));
                } else if (!(groups.find(key.group()) instanceof RecordedGroup<?>)) {
                    groups.map().remove(key.group());
                }
            }
            case ConsumerGroupMetadataKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ConsumerGroupPartitionMetadataKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ConsumerGroupMemberMetadataKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ConsumerGroupTargetAssignmentMetadataKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ConsumerGroupTargetAssignmentMemberKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ConsumerGroupCurrentMemberAssignmentKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ConsumerGroupRegularExpressionKey key -> replay(ConsumerGroup.empty(key.groupId()), record);
            case ShareGroupCurrentMemberAssignmentKey key -> replay(ShareGroup.empty(key.groupId()), record);
            case ShareGroupMemberMetadataKey key -> replay(ShareGroup.empty(key.groupId()), record);
            case ShareGroupMetadataKey key -> replay(ShareGroup.empty(key.groupId()), record);
            case ShareGroupStatePartitionMetadataKey key -> replay(ShareGroup.empty(key.groupId()), record);
            case ShareGroupTargetAssignmentMemberKey key -> replay(ShareGroup.empty(key.groupId()), record);
            case ShareGroupTargetAssignmentMetadataKey key -> replay(ShareGroup.empty(key.groupId()), record);
            case StreamsGroupMetadataKey key -> replay(StreamsGroup.empty(key.groupId()), record);
            case StreamsGroupTopologyKey key -> replay(StreamsGroup.empty(key.groupId()), record);
            case StreamsGroupMemberMetadataKey key -> replay(StreamsGroup.empty(key.groupId()), record);
            case StreamsGroupTargetAssignmentMetadataKey key -> replay(StreamsGroup.empty(key.groupId()), record);
            case StreamsGroupTargetAssignmentMemberKey key -> replay(StreamsGroup.empty(key.groupId()), record);
            case StreamsGroupCurrentMemberAssignmentKey key -> replay(StreamsGroup.empty(key.groupId()), record);
            default ->
                throw Invariant.unreachable("a record of type " + record.type() + " was decoded but is not handled");
        }
    }

    /// A record of a group that is made of its records. A tombstone founds none: compaction may have left it alone.
    ///
    /// @param founded the group without any; a classic one of its name is what an offset founded on the way here
    private void replay(RecordedGroup<?> founded, CoordinatorRecord record) {
        var groupId = founded.groupId();
        var group = groups.find(groupId) instanceof RecordedGroup<?> it && it.type() == founded.type() ? it : null;
        if (group == null) {
            if (record.isTombstone()) {
                return;
            }
            group = founded;
        }
        var after = group.after(record);
        if (after == null) {
            groups.map().remove(groupId);
            consumers.forget(groupId);
            streams.memory().forget(groupId);
        } else {
            groups.map().put(groupId, after);
        }
    }

    private static final long UNKNOWN_TIME = -1L;

    @Override
    public void replayEndTransaction(long producerId, short producerEpoch, boolean committed) {
        offsets.replayEndTransaction(producerId, committed);
    }

    @Override
    public void onLoading(int leaderEpoch) {
        orphans.onEpoch(leaderEpoch);
    }

    @Override
    public CoordinatorResult onLoaded(long nowMs) {
        var out = new CoordinatorResult.Builder();
        classic.onLoaded(nowMs, out);
        consumers.onLoaded(out);
        shares.groups().onLoaded(out);
        streams.onLoaded(out);
        out.schedule(new GroupTimer.Cleanup(), config.offsetsRetentionCheckIntervalMs());
        return out.build();
    }

    @Override
    public void settle() {
        admission.settle(groups, streams.memory());
        offsetMemory.publish();
    }

    @Override
    public CoordinatorResult onUnloaded(Errors error) {
        admission.release();
        offsetMemory.release();
        var out = new CoordinatorResult.Builder();
        classic.onUnloaded(error, out);
        return out.build();
    }

    // ---- lookups, for metrics and tests ----

    @Nullable
    Group find(String groupId) {
        return groups.find(groupId);
    }

    @Nullable
    ClassicGroup group(String groupId) {
        return groups.classic(groupId);
    }

    @Nullable
    ConsumerGroup consumerGroup(String groupId) {
        return groups.consumer(groupId);
    }

    ClassicGroups groups() {
        return classic;
    }

    CommittedOffsets offsets() {
        return offsets;
    }

    int groupCount() {
        return groups.map().size();
    }
}
