package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData.PartitionData;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Tells how far share groups have read, and how much is left (KIP-932, KIP-1226): out of what the share coordinators
/// keep and where the partitions end. Thread-safe; replies come on any thread.
public final class ShareGroupLags {

    private static final long UNKNOWN = -1L;

    private final GroupCoordinator groups;
    private final ShareGroupState state;
    private final EndOffsets ends;
    private final Executor executor;

    /// @param executor where the share coordinators are asked and heard: no shard calls another
    public ShareGroupLags(GroupCoordinator groups, ShareGroupState state, EndOffsets ends, Executor executor) {
        this.groups = groups;
        this.state = state;
        this.ends = ends;
        this.executor = executor;
    }

    /// @param request with null topics for all that the group has read
    public void describe(
            DescribeShareGroupOffsetsRequestGroup request, Reply<DescribeShareGroupOffsetsResponseGroup> reply) {
        var topics = request.topics();
        if (topics == null) {
            groups.submit(
                    request.groupId(),
                    shard -> shard.shares()
                            .partitions(
                                    request.groupId(),
                                    partitions -> read(request.groupId(), partitions, List.of(), reply)),
                    error -> reply.complete(refused(request.groupId(), error)));
            return;
        }
        var known = new TreeMap<Uuid, Collection<Integer>>();
        var unknown = new ArrayList<DescribeShareGroupOffsetsResponseTopic>();
        for (var topic : topics) {
            var found = groups.image().topics().topic(topic.topicName());
            if (found != null) {
                known.put(found.id(), topic.partitions());
            } else {
                // No error: nothing has been read of what is not there.
                unknown.add(new DescribeShareGroupOffsetsResponseTopic()
                        .setTopicName(topic.topicName())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new DescribeShareGroupOffsetsResponsePartition()
                                        .setPartitionIndex(partition)
                                        .setStartOffset(UNKNOWN))
                                .toList()));
            }
        }
        read(request.groupId(), known, unknown, reply);
    }

    public static DescribeShareGroupOffsetsResponseGroup refused(String groupId, Errors error) {
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(error.defaultMessage());
    }

    private void read(
            String groupId,
            Map<Uuid, ? extends Collection<Integer>> partitions,
            List<DescribeShareGroupOffsetsResponseTopic> unknown,
            Reply<DescribeShareGroupOffsetsResponseGroup> reply) {
        if (partitions.isEmpty()) {
            reply.complete(new DescribeShareGroupOffsetsResponseGroup()
                    .setGroupId(groupId)
                    .setTopics(unknown));
            return;
        }
        executor.execute(() -> state.summary(summaryRequest(groupId, partitions))
                .thenAcceptAsync(summary -> withEnds(groupId, summary, unknown, reply), executor));
    }

    static ReadShareGroupStateSummaryRequestData summaryRequest(
            String groupId, Map<Uuid, ? extends Collection<Integer>> partitions) {
        return new ReadShareGroupStateSummaryRequestData()
                .setGroupId(groupId)
                .setTopics(partitions.entrySet().stream()
                        .map(topic -> new ReadStateSummaryData()
                                .setTopicId(topic.getKey())
                                .setPartitions(topic.getValue().stream()
                                        .map(partition -> new PartitionData().setPartition(partition))
                                        .toList()))
                        .toList());
    }

    private void withEnds(
            String groupId,
            ReadShareGroupStateSummaryResponseData summary,
            List<DescribeShareGroupOffsetsResponseTopic> unknown,
            Reply<DescribeShareGroupOffsetsResponseGroup> reply) {
        var image = groups.image().topics();
        var names = new TreeMap<Uuid, String>();
        var begun = new HashSet<TopicPartition>();
        for (var topic : summary.results()) {
            var found = image.topic(topic.topicId());
            if (found != null) {
                names.put(topic.topicId(), found.name());
                topic.partitions().stream()
                        .filter(ShareGroupLags::hasLag)
                        .forEach(partition -> begun.add(new TopicPartition(found.name(), partition.partition())));
            }
        }
        ends.ask(begun, offsets -> {
            var topics = new ArrayList<DescribeShareGroupOffsetsResponseTopic>();
            for (var topic : summary.results()) {
                var name = names.get(topic.topicId());
                if (name != null) {
                    topics.add(new DescribeShareGroupOffsetsResponseTopic()
                            .setTopicId(topic.topicId())
                            .setTopicName(name)
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> answer(
                                            partition, offsets.get(new TopicPartition(name, partition.partition()))))
                                    .toList()));
                }
            }
            topics.addAll(unknown);
            reply.complete(new DescribeShareGroupOffsetsResponseGroup()
                    .setGroupId(groupId)
                    .setTopics(topics));
        });
    }

    /// Whether the group has begun to read the partition, and its coordinator counts what is done.
    private static boolean hasLag(PartitionResult partition) {
        return partition.errorCode() == Errors.NONE.code()
                && partition.startOffset() != UNKNOWN
                && partition.deliveryCompleteCount() != UNKNOWN;
    }

    private static DescribeShareGroupOffsetsResponsePartition answer(
            PartitionResult partition, EndOffsets.@Nullable End asked) {
        var answer = new DescribeShareGroupOffsetsResponsePartition()
                .setPartitionIndex(partition.partition())
                .setLag(UNKNOWN);
        if (!hasLag(partition)) {
            // As in OffsetFetch, what is not known is no error.
            boolean known = partition.errorCode() == Errors.NONE.code();
            return answer.setStartOffset(known ? partition.startOffset() : UNKNOWN)
                    .setLeaderEpoch(known ? partition.leaderEpoch() : 0);
        }
        var end = Objects.requireNonNull(asked);
        if (end.error() != Errors.NONE) {
            return answer.setErrorCode(end.error().code())
                    .setErrorMessage(end.error().defaultMessage());
        }
        return answer.setStartOffset(partition.startOffset())
                .setLeaderEpoch(partition.leaderEpoch())
                .setLag(end.offset() - partition.startOffset() - partition.deliveryCompleteCount());
    }
}
