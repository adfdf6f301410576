package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.TimelineMap;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The committed offsets of one shard as clients and metrics see them. Owned by its [GroupShard]; pure.
final class OffsetFetches {
    private static final long INVALID_OFFSET = -1L;
    private static final int NO_EPOCH = -1;

    private final CommittedOffsets offsets;
    private final OrphanedOffsets orphans;
    private final GroupTable groups;
    private final Supplier<MetadataImage> image;

    OffsetFetches(CommittedOffsets offsets, OrphanedOffsets orphans, GroupTable groups, Supplier<MetadataImage> image) {
        this.offsets = offsets;
        this.orphans = orphans;
        this.groups = groups;
        this.image = image;
    }

    /// @param committedOnly whether to show the committed state; else the latest, of which the caller then waits
    ///     until it is committed
    /// @param requireStable whether partitions with an open transaction get UNSTABLE_OFFSET_COMMIT
    OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, boolean committedOnly, boolean requireStable) {
        var response = new OffsetFetchResponseGroup().setGroupId(request.groupId());
        var group = committedOnly ? groups.map().committed(request.groupId()) : groups.find(request.groupId());
        var ofGroup = group == null || group.isDead() ? null : offsets.ofGroup(request.groupId());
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
        var trash = TrashedOffsets.of(image.get());
        Map<TopicPartition, CommittedOffset> visible = null;
        for (var topic : request.topics()) {
            var topicResponse =
                    new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
            for (int index : topic.partitionIndexes()) {
                var partition = new TopicPartition(topic.name(), index);
                var offset =
                        ofGroup == null ? null : committedOnly ? ofGroup.committed(partition) : ofGroup.get(partition);
                if (ofGroup != null && (offset == null || !partition.equals(trash.home(partition, offset)))) {
                    if (visible == null) {
                        visible = trash.visible(committedOnly ? ofGroup.committedEntries() : ofGroup.entries());
                    }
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
        for (var entry : TrashedOffsets.of(image.get()).visible(entries).entrySet()) {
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
        if (offset == null || orphans.isHidden(offset)) {
            return row;
        }
        CommittedOffset served = served(partition, offset);
        return row.setCommittedOffset(served.offset())
                .setCommittedLeaderEpoch(served.leaderEpoch())
                .setMetadata(served.metadata());
    }

    /// The offset of a lost partition reads as 0 in the one that was added again. Without any, the default of
    /// auto.offset.reset would skip the new records too.
    private CommittedOffset served(TopicPartition partition, CommittedOffset offset) {
        var history = image.get().topics().history(partition);
        return history.isOffsetOfLostPartition(offset.leaderEpoch(), offset.commitTimestampMs())
                ? new CommittedOffset(
                        0, NO_EPOCH, "", offset.commitTimestampMs(), offset.expireTimestampMs(), offset.topicId())
                : offset;
    }

    /// As [CommittedOffsets#isPending], for the topic that has the name now.
    private boolean isUnstable(String groupId, TopicPartition partition) {
        var trash = TrashedOffsets.of(image.get());
        for (var ofProducer : offsets.pendingOf(groupId).values()) {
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

    /// The committed offsets of a group, by topic and partition.
    List<GroupCensus.Offset> committed(String groupId) {
        var ofGroup = offsets.ofGroup(groupId);
        if (ofGroup == null) {
            return List.of();
        }
        var found = new ArrayList<GroupCensus.Offset>();
        for (var entry : TrashedOffsets.of(image.get())
                .visible(ofGroup.committedEntries())
                .entrySet()) {
            var partition = entry.getKey();
            var offset = served(partition, entry.getValue());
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
}
