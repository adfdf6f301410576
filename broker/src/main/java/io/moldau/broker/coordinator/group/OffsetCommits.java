package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.ShardMemory;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves OffsetCommit and TxnOffsetCommit for one shard. Owned by its [GroupShard]; pure.
final class OffsetCommits {

    /// From these versions on clients know GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH.
    private static final int PRECISE_ERRORS_VERSION = 9;

    private static final int TXN_PRECISE_ERRORS_VERSION = 6;

    private final CommittedOffsets offsets;
    private final GroupTable groups;
    private final ClassicGroups classic;
    private final GroupCoordinatorConfig config;
    private final ShardMemory memory;
    private final Supplier<MetadataImage> image;

    OffsetCommits(
            CommittedOffsets offsets,
            GroupTable groups,
            ClassicGroups classic,
            GroupCoordinatorConfig config,
            ShardMemory memory,
            Supplier<MetadataImage> image) {
        this.offsets = offsets;
        this.groups = groups;
        this.classic = classic;
        this.config = config;
        this.memory = memory;
        this.image = image;
    }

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
                    var key = new TopicPartition(topic.name(), partition.partitionIndex());
                    out.write(GroupRecords.offset(
                            request.groupId(),
                            key,
                            new CommittedOffset(
                                    partition.committedOffset(),
                                    partition.committedLeaderEpoch(),
                                    metadata,
                                    image.get().topics().history(key).commitTimestamp(nowMs),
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
        var replaced = offsets.get(groupId, key);
        if (replaced != null
                && !replaced.topicId().equals(topicId)
                && TrashedOffsets.of(image.get()).isKeptAway(key, replaced)) {
            TrashedOffsets.of(image.get()).hide(groupId, key, replaced, out);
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
        long net = growth(request, offsets.ofGroup(request.groupId()));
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
}
