package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.OrphanRemoval;
import io.moldau.broker.coordinator.runtime.RecoverySkips;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimelineMap;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.memory.Claim;
import io.moldau.common.time.Durations;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import io.moldau.wire.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import io.moldau.wire.message.OffsetDeleteRequestData;
import io.moldau.wire.message.OffsetDeleteResponseData;
import io.moldau.wire.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import io.moldau.wire.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import io.moldau.wire.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The committed offsets of the groups of one shard. Owned by its [GroupShard]; pure.
///
/// Offsets committed in a transaction wait beside the others until the transaction ends (KIP-98); whoever asks for
/// stable offsets is told to come back meanwhile (KIP-447).
final class CommittedOffsets {

    private static final long REBALANCE_GRACE_MS = 3_600_000;

    /// From these versions on clients know GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH.
    private static final int PRECISE_ERRORS_VERSION = 9;

    private static final int TXN_PRECISE_ERRORS_VERSION = 6;

    private static final long NO_PRODUCER = -1L;
    private static final long INVALID_OFFSET = -1L;
    private static final int NO_EPOCH = -1;
    /// Beyond the offset itself; a transaction with one offset also has tables of its own.
    private static final int PENDING_BYTES = 400;

    /// An offset committed in a transaction that is open.
    ///
    /// @param order among the commits of the shard's log
    /// @param current whether nothing has been committed for the partition since
    private record Pending(CommittedOffset offset, long order, boolean current) {}

    private final Timeline timeline;
    private final ShardMemory memory;
    private final TimelineMap.Watcher<TopicPartition, CommittedOffset> weighOffsets;
    private final TimelineMap.Watcher<TopicPartition, Pending> weighPending;
    private final GroupTable groups;
    private final ClassicGroups classic;
    private final GroupCoordinatorConfig config;
    private final Map<String, TimelineMap<TopicPartition, CommittedOffset>> offsets = new HashMap<>();

    /// Of each group, by the producers whose transactions are open.
    private final Map<String, Map<Long, TimelineMap<TopicPartition, Pending>>> pending = new HashMap<>();

    /// The groups a producer may have something pending in.
    private final Map<Long, Set<String>> groupsOfProducers = new HashMap<>();

    /// Deleted topics whose offsets have no committed tombstones yet. Those offsets are not served.
    private final Set<Uuid> deletedTopics = new HashSet<>();

    private final RecoverySkips skips = new RecoverySkips();
    private final LostOffsets lost = new LostOffsets();
    private final Supplier<MetadataImage> image;
    private long commits;

    /// By group. Every departure begins an epoch, so for an empty group this is when it became empty.
    private final Map<String, Long> epochTimesMs = new HashMap<>();

    CommittedOffsets(
            Timeline timeline,
            GroupTable groups,
            ClassicGroups classic,
            GroupCoordinatorConfig config,
            ShardMemory memory,
            Supplier<MetadataImage> image) {
        this.image = image;
        this.memory = memory;
        this.weighOffsets = TimelineMap.weighing(memory, GroupWeights::ofOffset);
        this.weighPending = TimelineMap.weighing(
                memory, (partition, it) -> PENDING_BYTES + GroupWeights.ofOffset(partition, it.offset()));
        this.timeline = timeline;
        this.groups = groups;
        this.classic = classic;
        this.config = config;
    }

    private TrashedOffsets trash() {
        return new TrashedOffsets(image.get(), Map.of());
    }

    // ---- commit ----

    /// Topics and partitions are known to exist, and carry their ids where they are known.
    ///
    /// @param transactional whether it is TxnOffsetCommit that asks
    void commit(
            MemberContext context,
            OffsetCommitRequestData request,
            boolean transactional,
            Reply<OffsetCommitResponseData> reply,
            long nowMs,
            CoordinatorResult.Builder out) {
        Group.CommitCheck check;
        try {
            admit(request, transactional);
            check = validateCommit(context, request, transactional, nowMs, out);
        } catch (ApiException refused) {
            var told = inVersion(refused.error(), transactional, context.apiVersion());
            out.answer(reply, commitError(request, told));
            return;
        }
        long expiry = request.retentionTimeMs() == -1
                ? CommittedOffset.NO_EXPIRY
                : Durations.afterMs(nowMs, request.retentionTimeMs());
        var response = new OffsetCommitResponseData();
        for (var topic : request.topics()) {
            var topicResponse =
                    new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var metadata = partition.committedMetadata() == null ? "" : partition.committedMetadata();
                var error = metadata.length() > config.offsetMetadataMaxBytes()
                        ? Errors.OFFSET_METADATA_TOO_LARGE
                        : inVersion(
                                check.refusal(topic.name(), topic.topicId(), partition.partitionIndex()),
                                transactional,
                                context.apiVersion());
                if (error == Errors.NONE) {
                    keepReplaced(request.groupId(), topic.name(), partition.partitionIndex(), topic.topicId(), out);
                    out.write(GroupRecords.offset(
                            request.groupId(),
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            new CommittedOffset(
                                    partition.committedOffset(),
                                    partition.committedLeaderEpoch(),
                                    metadata,
                                    nowMs,
                                    expiry,
                                    topic.topicId())));
                }
                topicResponse
                        .partitions()
                        .add(new OffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code()));
            }
            response.topics().add(topicResponse);
        }
        out.then(Completion.answer(reply, response, error -> commitError(request, commitStoreError(error))));
    }

    /// A commit in a new topic may come before the offset of the deleted topic of that name has moved away.
    private void keepReplaced(String groupId, String topic, int index, Uuid topicId, CoordinatorResult.Builder out) {
        if (image.get().trash().formerNames().isEmpty()) {
            return;
        }
        var key = new TopicPartition(topic, index);
        var replaced = get(groupId, key);
        if (replaced != null && !replaced.topicId().equals(topicId) && trash().isKeptAway(key, replaced)) {
            trash().hide(groupId, key, replaced, out);
        }
    }

    /// A commit that only moves offsets which the group has is never refused, unless it is pending beside them.
    private void admit(OffsetCommitRequestData request, boolean transactional) {
        var group = groups.find(request.groupId());
        if (group == null && request.generationIdOrMemberEpoch() >= 0) {
            return; // It is refused for the unknown group.
        }
        if (group == null && !groups.admission().admits(null, 2 * ShardMemory.ofText(request.groupId()))) {
            throw new ApiException(
                    Errors.INVALID_COMMIT_OFFSET_SIZE, groups.admission().refuse());
        }
        var claim = group == null ? Claim.NEW : Claim.GROWTH;
        long bytes = growth(request, null);
        if (memory.admits(claim, bytes)) {
            return;
        }
        long net = growth(request, offsets.get(request.groupId()));
        if (net > 0 ? !memory.admits(claim, net) : transactional && !memory.admits(Claim.UPKEEP, bytes)) {
            throw new ApiException(Errors.INVALID_COMMIT_OFFSET_SIZE, memory.refuse());
        }
    }

    /// @param replaced the offsets whose place the request's may take
    private static long growth(
            OffsetCommitRequestData request, @Nullable TimelineMap<TopicPartition, CommittedOffset> replaced) {
        long bytes = 0;
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var before = replaced == null
                        ? null
                        : replaced.get(new TopicPartition(topic.name(), partition.partitionIndex()));
                bytes += Math.max(
                        0,
                        GroupWeights.ofOffset(topic.name(), partition.committedMetadata())
                                - (before == null ? 0 : GroupWeights.ofOffset(topic.name(), before.metadata())));
            }
        }
        return bytes;
    }

    /// Producers before version 6 of TxnOffsetCommit know the generations of classic groups only.
    private static Errors inVersion(Errors error, boolean transactional, short version) {
        return error == Errors.STALE_MEMBER_EPOCH && transactional && version < TXN_PRECISE_ERRORS_VERSION
                ? Errors.ILLEGAL_GENERATION
                : error;
    }

    private Group.CommitCheck validateCommit(
            MemberContext context,
            OffsetCommitRequestData request,
            boolean transactional,
            long nowMs,
            CoordinatorResult.Builder out) {
        var group = groups.find(request.groupId());
        if (group == null) {
            if (request.generationIdOrMemberEpoch() >= 0) {
                // Older clients don't know the more precise error.
                int precise = transactional ? TXN_PRECISE_ERRORS_VERSION : PRECISE_ERRORS_VERSION;
                throw new ApiException(
                        context.apiVersion() >= precise ? Errors.GROUP_ID_NOT_FOUND : Errors.ILLEGAL_GENERATION,
                        "There is no group " + request.groupId() + ".");
            }
            groups.getOrCreate(request.groupId(), nowMs);
            return Group.CommitCheck.ANY;
        }
        var check = group.validateOffsetCommit(
                request.memberId(),
                request.groupInstanceId(),
                request.generationIdOrMemberEpoch(),
                transactional,
                context.apiVersion());
        if (!transactional
                && group instanceof ClassicGroup it
                && (it.is(ClassicGroupState.STABLE) || it.is(ClassicGroupState.PREPARING_REBALANCE))) {
            classic.keepAlive(it, request.memberId(), out); // A commit is as good a sign of life as a heartbeat.
        }
        return check;
    }

    static OffsetCommitResponseData commitError(OffsetCommitRequestData request, Errors error) {
        var response = new OffsetCommitResponseData();
        for (var topic : request.topics()) {
            var topicResponse =
                    new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            for (var partition : topic.partitions()) {
                topicResponse
                        .partitions()
                        .add(new OffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code()));
            }
            response.topics().add(topicResponse);
        }
        return response;
    }

    /// What a client is told when its commit could not be stored.
    private static Errors commitStoreError(Errors error) {
        return switch (error) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE -> Errors.INVALID_COMMIT_OFFSET_SIZE;
            default -> ClassicGroups.storeError(error);
        };
    }

    // ---- fetch ----

    /// @param committedOnly whether to show the committed state; else the latest, of which the caller then waits until
    ///     it is committed
    /// @param requireStable whether partitions with an open transaction get UNSTABLE_OFFSET_COMMIT
    OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, boolean committedOnly, boolean requireStable) {
        var response = new OffsetFetchResponseGroup().setGroupId(request.groupId());
        var group = committedOnly ? groups.map().committed(request.groupId()) : groups.find(request.groupId());
        var ofGroup = group == null || group.isDead() ? null : offsets.get(request.groupId());
        if (group != null) {
            try {
                group.validateOffsetFetch(request.memberId(), request.memberEpoch());
            } catch (ApiException refused) {
                return response.setErrorCode(refused.error().code());
            }
        }
        if (request.topics() == null) {
            return ofGroup == null ? response : fetchAll(response, ofGroup, committedOnly, requireStable);
        }
        var trash = trash();
        var visible = ofGroup == null || !trash.mayBeMisplaced()
                ? null
                : trash.visible(committedOnly ? ofGroup.committedEntries() : ofGroup.entries());
        for (var topic : request.topics()) {
            var topicResponse =
                    new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
            for (int index : topic.partitionIndexes()) {
                var partition = new TopicPartition(topic.name(), index);
                var offset =
                        ofGroup == null ? null : committedOnly ? ofGroup.committed(partition) : ofGroup.get(partition);
                if (visible != null) {
                    offset = visible.get(partition);
                }
                topicResponse.partitions().add(row(request.groupId(), partition, offset, requireStable));
            }
            response.topics().add(topicResponse);
        }
        return response;
    }

    private OffsetFetchResponseGroup fetchAll(
            OffsetFetchResponseGroup response,
            TimelineMap<TopicPartition, CommittedOffset> ofGroup,
            boolean committedOnly,
            boolean requireStable) {
        var byTopic = new LinkedHashMap<String, OffsetFetchResponseTopics>();
        var entries = committedOnly ? ofGroup.committedEntries() : ofGroup.entries();
        for (var entry : trash().visible(entries).entrySet()) {
            byTopic.computeIfAbsent(entry.getKey().topic(), name -> new OffsetFetchResponseTopics().setName(name))
                    .partitions()
                    .add(row(response.groupId(), entry.getKey(), entry.getValue(), requireStable));
        }
        response.topics().addAll(byTopic.values());
        return response;
    }

    private OffsetFetchResponsePartitions row(
            String groupId, TopicPartition partition, @Nullable CommittedOffset offset, boolean requireStable) {
        var row = new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition.partition())
                .setCommittedOffset(INVALID_OFFSET)
                .setCommittedLeaderEpoch(NO_EPOCH)
                .setMetadata("");
        if (requireStable && isUnstable(groupId, partition)) {
            return row.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
        }
        if (offset == null || deletedTopics.contains(offset.topicId()) || lost.contains(offset)) {
            return row;
        }
        if (image.get()
                .topics()
                .history(partition)
                .isOffsetOfLostPartition(offset.leaderEpoch(), offset.commitTimestampMs())) {
            // Without an offset, the default of auto.offset.reset would skip the new records too.
            return row.setCommittedOffset(0);
        }
        return row.setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata());
    }

    /// As [#isPending], for the topic that has the name now.
    private boolean isUnstable(String groupId, TopicPartition partition) {
        var trash = trash();
        if (!trash.mayBeMisplaced()) {
            return isPending(groupId, partition);
        }
        for (var ofProducer : pendingOf(groupId).values()) {
            var here = ofProducer.get(partition);
            if (here != null && !trash.isKeptAway(partition, here.offset())) {
                return true;
            }
            var topic = image.get().topics().topic(partition.topic());
            var former = topic == null
                    ? null
                    : image.get().trash().formerNames().byId().get(topic.id());
            for (var name : former == null ? Set.<String>of() : former.keySet()) {
                var key = new TopicPartition(name, partition.partition());
                var there = ofProducer.get(key);
                if (there != null && partition.equals(trash.home(key, there.offset()))) {
                    return true;
                }
            }
        }
        return false;
    }

    // ---- delete and expire ----

    void delete(OffsetDeleteRequestData request, Reply<OffsetDeleteResponseData> reply, CoordinatorResult.Builder out) {
        var group = groups.find(request.groupId());
        if (group == null || group.isDead() || !group.commitsOffsets()) {
            out.answer(reply, new OffsetDeleteResponseData().setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()));
            return;
        }
        if (group instanceof ClassicGroup it && !it.is(ClassicGroupState.EMPTY) && !it.usesConsumerProtocol()) {
            // What the members of other protocols read cannot be known, so nothing of a live one is deleted.
            out.answer(reply, new OffsetDeleteResponseData().setErrorCode(Errors.NON_EMPTY_GROUP.code()));
            return;
        }
        var response = new OffsetDeleteResponseData();
        for (var topic : request.topics()) {
            boolean inUse = group.isSubscribedTo(topic.name());
            var topicResponse = new OffsetDeleteResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                var key = new TopicPartition(topic.name(), partition.partitionIndex());
                if (!inUse && isKnown(request.groupId(), key)) {
                    out.write(GroupRecords.offsetTombstone(request.groupId(), key));
                }
                topicResponse
                        .partitions()
                        .add(new OffsetDeleteResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode((inUse ? Errors.GROUP_SUBSCRIBED_TO_TOPIC : Errors.NONE).code()));
            }
            response.topics().add(topicResponse);
        }
        out.then(Completion.answer(
                reply,
                response,
                error -> new OffsetDeleteResponseData()
                        .setErrorCode(ClassicGroups.storeError(error).code())));
    }

    /// Tombstones for everything the group has committed or is committing.
    void deleteAll(String groupId, CoordinatorResult.Builder out) {
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            for (var partition : ofGroup.keys()) {
                out.write(GroupRecords.offsetTombstone(groupId, partition));
            }
        }
        var alsoPending = new LinkedHashSet<TopicPartition>();
        pendingOf(groupId).values().forEach(ofProducer -> alsoPending.addAll(ofProducer.keys()));
        for (var partition : alsoPending) {
            if (ofGroup == null || !ofGroup.containsKey(partition)) {
                out.write(GroupRecords.offsetTombstone(groupId, partition));
            }
        }
    }

    /// Tombstones for the group's offsets whose time is over (KIP-211).
    ///
    /// @return whether nothing remains
    boolean expire(Group group, long nowMs, CoordinatorResult.Builder out) {
        var ofGroup = offsets.get(group.groupId());
        if (ofGroup == null || ofGroup.size() == 0) {
            return !isAnythingPending(group.groupId());
        }
        if (RedriveGroups.includes(group.groupId())) {
            return false;
        }
        boolean allExpired = !isAnythingPending(group.groupId());
        for (var entry : ofGroup.entries()) {
            if (isExpired(group, entry.getKey(), entry.getValue(), nowMs)
                    && !isPending(group.groupId(), entry.getKey())
                    && !trash().isKeptAway(entry.getKey(), entry.getValue())) {
                out.write(GroupRecords.offsetTombstone(group.groupId(), entry.getKey()));
            } else {
                allExpired = false;
            }
        }
        return allExpired;
    }

    private boolean isExpired(Group group, TopicPartition partition, CommittedOffset offset, long nowMs) {
        return switch (group) {
            case ClassicGroup it -> isExpired(it, partition, offset, nowMs);
            case RecordedGroup<?> it ->
                !it.isSubscribedTo(partition.topic())
                        && offset.isExpired(retainedSinceMs(it, offset), config.offsetsRetentionMs(), nowMs);
        };
    }

    /// Members need not repeat an unchanged commit, so the time counts from when the last one left (KIP-211). They
    /// also return one by one, so nothing expires soon after a rebalance.
    private long retainedSinceMs(RecordedGroup<?> group, CommittedOffset offset) {
        long committedMs = offset.commitTimestampMs();
        long shortenedByMs = group.isUnused() ? 0 : Math.max(0, config.offsetsRetentionMs() - REBALANCE_GRACE_MS);
        return Math.max(committedMs, epochTimesMs.getOrDefault(group.groupId(), committedMs) - shortenedByMs);
    }

    /// The record with the epoch of a consumer or streams group, or its tombstone, has that time.
    void epochStored(String groupId, CoordinatorRecord record, long timestampMs) {
        if (record.isTombstone()) {
            epochTimesMs.remove(groupId);
        } else {
            epochTimesMs.put(groupId, timestampMs);
        }
    }

    private boolean isExpired(ClassicGroup group, TopicPartition partition, CommittedOffset offset, long nowMs) {
        long retentionMs = config.offsetsRetentionMs();
        if (group.protocolType() == null) {
            // A consumer that assigns partitions to itself: it may be anywhere, so only its commits count.
            return offset.isExpired(offset.commitTimestampMs(), retentionMs, nowMs);
        }
        if (group.is(ClassicGroupState.EMPTY)) {
            long emptySinceMs = group.stateSinceMs() == -1 ? offset.commitTimestampMs() : group.stateSinceMs();
            return offset.isExpired(emptySinceMs, retentionMs, nowMs);
        }
        return group.is(ClassicGroupState.STABLE)
                && group.usesConsumerProtocol()
                && group.subscribedTopics() != null
                && !group.isSubscribedTo(partition.topic())
                && offset.isExpired(offset.commitTimestampMs(), retentionMs, nowMs);
    }

    /// Tombstones for the offsets of topics that are gone. Offsets in a topic that was created again under the same
    /// name stay; where an offset does not say which of the two it means, it goes.
    ///
    /// @param topics the ids by name
    void onTopicsDeleted(Map<String, Uuid> topics, CoordinatorResult.Builder out) {
        removeIf(
                (partition, offset) -> {
                    var deleted = topics.get(partition.topic());
                    return deleted != null
                            && (offset.topicId().equals(Uuid.ZERO)
                                    || offset.topicId().equals(deleted));
                },
                new TrashedOffsets(image.get(), topics),
                out);
    }

    /// Tombstones for the offsets of topics that went while nobody coordinated the groups here.
    ///
    /// @param currentId the id of a topic that exists, or null
    void removeOrphans(Function<String, @Nullable Uuid> currentId, CoordinatorResult.Builder out) {
        removeIf(
                (partition, offset) -> {
                    var id = currentId.apply(partition.topic());
                    return id == null
                            || (!offset.topicId().equals(Uuid.ZERO)
                                    && !offset.topicId().equals(id));
                },
                trash(),
                out);
    }

    /// Removes orphaned offsets, committed or pending in a transaction, and tries again until they are gone.
    /// Those of topics that are in the trash or were undeleted are moved instead.
    private void removeIf(
            BiPredicate<TopicPartition, CommittedOffset> isOrphan,
            TrashedOffsets trash,
            CoordinatorResult.Builder out) {
        boolean moving = false;
        var found = new HashSet<Uuid>();
        var postponed = new HashSet<Uuid>();
        for (var groupId : groupsWithOffsets()) {
            var orphans = new LinkedHashMap<TopicPartition, Uuid>();
            var valid = new HashSet<TopicPartition>();
            forEachOffset(groupId, (partition, offset) -> {
                boolean kept = TrashedOffsets.isHidden(partition)
                        || (trash.mayBeMisplaced() && trash.home(partition, offset) != null);
                if (!kept && isOrphan.test(partition, offset)) {
                    orphans.put(partition, offset.topicId());
                } else if (lost.check(partition, offset, trash.image())) {
                    // Without its topic's id, which would hide the offsets of the other partitions.
                    orphans.put(partition, Uuid.ZERO);
                } else {
                    valid.add(partition);
                }
            });
            orphans.forEach((partition, topicId) -> {
                found.add(topicId);
                if (valid.contains(partition)) {
                    // A tombstone would also remove the offset in the new topic. One of the two is pending, and the
                    // end of its transaction leaves only one.
                    postponed.add(topicId);
                } else {
                    out.write(GroupRecords.offsetTombstone(groupId, partition));
                }
            });
            moving |= move(groupId, trash, out);
        }
        if (!found.isEmpty() || moving) {
            deletedTopics.addAll(found);
            deletedTopics.remove(Uuid.ZERO);
            found.removeAll(postponed);
            out.then(new OrphanRemoval(
                    () -> deletedTopics.removeAll(found),
                    postponed.isEmpty() && !moving,
                    new GroupTimer.RemoveOrphans()));
        }
    }

    /// Notes the loaded offsets whose partitions did not exist at the election. They may have been added again since.
    void findLost(MetadataImage atElection) {
        for (var groupId : groupsWithOffsets()) {
            forEachOffset(groupId, (partition, offset) -> lost.check(partition, offset, atElection));
        }
    }

    /// Notes the offsets from before a recovery whose partitions were created after it.
    void onEpoch(int leaderEpoch) {
        MetadataImage now = image.get();
        if (skips.passesRecovery(leaderEpoch, now)) {
            for (var groupId : groupsWithOffsets()) {
                forEachOffset(groupId, (partition, offset) -> lost.checkEarlier(partition, offset, now));
            }
        }
    }

    private Set<String> groupsWithOffsets() {
        var groupIds = new LinkedHashSet<>(offsets.keySet());
        groupIds.addAll(pending.keySet());
        return groupIds;
    }

    /// @return whether to look again
    private boolean move(String groupId, TrashedOffsets trash, CoordinatorResult.Builder out) {
        var ofGroup = offsets.get(groupId);
        boolean again = ofGroup != null && trash.move(groupId, ofGroup.entries(), key -> isPending(groupId, key), out);
        for (var ofProducer : pendingOf(groupId).values()) {
            for (var entry : ofProducer.entries()) {
                again |= trash.isKeptAway(entry.getKey(), entry.getValue().offset());
            }
        }
        return again;
    }

    private void forEachOffset(String groupId, BiConsumer<TopicPartition, CommittedOffset> action) {
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            ofGroup.forEach(action);
        }
        for (var ofProducer : pendingOf(groupId).values()) {
            ofProducer.forEach((partition, it) -> action.accept(partition, it.offset()));
        }
    }

    // ---- replay ----

    /// @param offset null for a tombstone
    void replay(long producerId, String groupId, TopicPartition partition, @Nullable CommittedOffset offset) {
        if (offset == null) {
            remove(groupId, partition);
        } else if (producerId == NO_PRODUCER) {
            put(groupId, partition, offset, ++commits);
        } else {
            groupsOfProducers.computeIfAbsent(producerId, id -> new HashSet<>()).add(groupId);
            pending.computeIfAbsent(groupId, id -> new HashMap<>())
                    .computeIfAbsent(producerId, id -> new TimelineMap<>(timeline, weighPending))
                    .put(partition, new Pending(offset, ++commits, true));
        }
    }

    void replayEndTransaction(long producerId, boolean committed) {
        var groupIds = groupsOfProducers.get(producerId);
        if (groupIds == null) {
            return;
        }
        for (var groupId : List.copyOf(groupIds)) {
            var ofProducer = pendingOf(groupId).get(producerId);
            if (ofProducer == null) {
                continue;
            }
            for (var entry : ofProducer.entries()) {
                ofProducer.remove(entry.getKey());
                var it = entry.getValue();
                if (committed && it.current()) {
                    put(groupId, entry.getKey(), it.offset(), it.order());
                }
            }
        }
        forgetUnused(producerId);
    }

    /// What is pending is final as soon as nobody can take the change back.
    private void forgetUnused(long producerId) {
        var groupIds = groupsOfProducers.get(producerId);
        if (groupIds == null) {
            return;
        }
        groupIds.removeIf(groupId -> {
            var ofGroup = pendingOf(groupId);
            var ofProducer = ofGroup.get(producerId);
            if (ofProducer != null && !ofProducer.isUnused()) {
                return false;
            }
            if (ofProducer != null) {
                ofGroup.remove(producerId);
            }
            if (ofGroup.isEmpty()) {
                pending.remove(groupId);
            }
            return true;
        });
        if (groupIds.isEmpty()) {
            groupsOfProducers.remove(producerId);
        }
    }

    /// The last commit of a partition in the log is the one that counts, whenever its transaction ends.
    private void put(String groupId, TopicPartition partition, CommittedOffset offset, long order) {
        offsets.computeIfAbsent(groupId, id -> new TimelineMap<>(timeline, weighOffsets))
                .put(partition, offset);
        for (var ofProducer : pendingOf(groupId).values()) {
            var it = ofProducer.get(partition);
            if (it != null && it.current() && it.order() < order) {
                ofProducer.put(partition, new Pending(it.offset(), it.order(), false));
            }
        }
    }

    private Map<Long, TimelineMap<TopicPartition, Pending>> pendingOf(String groupId) {
        return pending.getOrDefault(groupId, Map.of());
    }

    private void remove(String groupId, TopicPartition partition) {
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            ofGroup.remove(partition);
            if (ofGroup.isUnused()) {
                offsets.remove(groupId);
            }
        }
        // A deleted offset must not come back when the transaction that was committing it ends.
        for (var ofProducer : pendingOf(groupId).values()) {
            ofProducer.remove(partition);
        }
    }

    // ---- lookups ----

    @Nullable
    CommittedOffset get(String groupId, TopicPartition partition) {
        var ofGroup = offsets.get(groupId);
        return ofGroup == null ? null : ofGroup.get(partition);
    }

    /// Every latest offset of the group.
    Map<TopicPartition, CommittedOffset> of(String groupId) {
        var all = new HashMap<TopicPartition, CommittedOffset>();
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            ofGroup.forEach(all::put);
        }
        return all;
    }

    /// The committed offsets of a group, by topic and partition.
    List<GroupCensus.Offset> committed(String groupId) {
        var ofGroup = offsets.get(groupId);
        if (ofGroup == null) {
            return List.of();
        }
        var found = new ArrayList<GroupCensus.Offset>();
        for (var entry : trash().visible(ofGroup.committedEntries()).entrySet()) {
            var partition = entry.getKey();
            var offset = entry.getValue();
            found.add(new GroupCensus.Offset(
                    partition.topic(),
                    partition.partition(),
                    offset.offset(),
                    offset.commitTimestampMs(),
                    offset.metadata()));
        }
        found.sort(Comparator.comparing(GroupCensus.Offset::topic).thenComparingInt(GroupCensus.Offset::partition));
        return found;
    }

    /// How many offsets the shard holds.
    int size() {
        int sum = 0;
        for (var ofGroup : offsets.values()) {
            sum += ofGroup.size();
        }
        return sum;
    }

    /// Forgets the maps that have emptied out.
    void compact() {
        offsets.values().removeIf(TimelineMap::isUnused);
        for (long producerId : List.copyOf(groupsOfProducers.keySet())) {
            forgetUnused(producerId);
        }
    }

    private boolean isKnown(String groupId, TopicPartition partition) {
        return get(groupId, partition) != null || isPending(groupId, partition);
    }

    private boolean isPending(String groupId, TopicPartition partition) {
        for (var ofProducer : pendingOf(groupId).values()) {
            if (ofProducer.containsKey(partition)) {
                return true;
            }
        }
        return false;
    }

    private boolean isAnythingPending(String groupId) {
        for (var ofProducer : pendingOf(groupId).values()) {
            if (ofProducer.size() > 0) {
                return true;
            }
        }
        return false;
    }

    /// How many producers have a transaction open here, or had one a moment ago.
    int openTransactions() {
        return groupsOfProducers.size();
    }
}
