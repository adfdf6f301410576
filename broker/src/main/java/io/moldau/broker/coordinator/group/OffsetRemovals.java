package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.OffsetDeleteRequestData;
import io.moldau.wire.message.OffsetDeleteResponseData;
import io.moldau.wire.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import io.moldau.wire.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.function.Supplier;

/// Deletes the offsets of one shard on request, and when they expire. Owned by its [GroupShard]; pure.
final class OffsetRemovals {
    private static final long REBALANCE_GRACE_MS = 3_600_000;

    private final CommittedOffsets offsets;
    private final GroupTable groups;
    private final GroupCoordinatorConfig config;
    private final Supplier<MetadataImage> image;

    /// By group. Every departure begins an epoch, so for an empty group this is when it became empty.
    private final Map<String, Long> epochTimesMs = new HashMap<>();

    OffsetRemovals(
            CommittedOffsets offsets, GroupTable groups, GroupCoordinatorConfig config, Supplier<MetadataImage> image) {
        this.offsets = offsets;
        this.groups = groups;
        this.config = config;
        this.image = image;
    }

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
                if (!inUse && offsets.isKnown(request.groupId(), key)) {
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
        var ofGroup = offsets.ofGroup(groupId);
        if (ofGroup != null) {
            for (var partition : ofGroup.keys()) {
                out.write(GroupRecords.offsetTombstone(groupId, partition));
            }
        }
        var alsoPending = new LinkedHashSet<TopicPartition>();
        offsets.pendingOf(groupId).values().forEach(ofProducer -> alsoPending.addAll(ofProducer.keys()));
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
        var ofGroup = offsets.ofGroup(group.groupId());
        if (ofGroup == null || ofGroup.size() == 0) {
            return !offsets.isAnythingPending(group.groupId());
        }
        if (RedriveGroups.includes(group.groupId())) {
            return false;
        }
        boolean allExpired = !offsets.isAnythingPending(group.groupId());
        for (var entry : ofGroup.entries()) {
            if (isExpired(group, entry.getKey(), entry.getValue(), nowMs)
                    && !offsets.isPending(group.groupId(), entry.getKey())
                    && !TrashedOffsets.of(image.get()).isKeptAway(entry.getKey(), entry.getValue())) {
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
}
