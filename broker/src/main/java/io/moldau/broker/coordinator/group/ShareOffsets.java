package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.share.ShareGroupRecords;
import io.moldau.broker.coordinator.group.share.SharePartitions;
import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.DeleteShareGroupStateRequestData.DeleteStateData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.InitializeStateData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.PartitionData;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Where the share groups of one shard have state with the share coordinators: what administrators do to it, and what
/// becomes of that. Owned by its [GroupShard]; pure.
///
/// Each change is noted in the group's records before the share coordinators are asked, and again when they have
/// answered.
final class ShareOffsets {

    /// What is to be asked, and the answer to the client as far as it is known by then.
    ///
    /// @param question null if there is nothing to ask
    record Plan<R, Q>(R response, @Nullable Q question) {}

    private final GroupTable groups;
    private final GroupSurroundings surroundings;

    ShareOffsets(GroupTable groups, GroupSurroundings surroundings) {
        this.groups = groups;
        this.surroundings = surroundings;
    }

    // ---- state is founded ----

    /// @param offsets where each partition begins; -1 for what the group's settings say
    static InitializeShareGroupStateRequestData founding(ShareGroup group, Map<Uuid, Map<Integer, Long>> offsets) {
        return new InitializeShareGroupStateRequestData()
                .setGroupId(group.groupId())
                .setTopics(offsets.entrySet().stream()
                        .map(topic -> new InitializeStateData()
                                .setTopicId(topic.getKey())
                                .setPartitions(topic.getValue().entrySet().stream()
                                        .map(partition -> new PartitionData()
                                                .setPartition(partition.getKey())
                                                .setStateEpoch(group.epoch())
                                                .setStartOffset(partition.getValue()))
                                        .toList()))
                        .toList());
    }

    /// What the share coordinators have done.
    ///
    /// @param founded partitions that have state now
    /// @param refused the others that were asked for
    /// @param done told when the group knows
    void onFounded(
            String groupId,
            Map<Uuid, Set<Integer>> founded,
            Map<Uuid, Set<Integer>> refused,
            Reply<Errors> done,
            CoordinatorResult.Builder out) {
        if (groups.find(groupId) instanceof ShareGroup group) {
            update(group, group.partitions().founded(founded).notFounded(refused), out);
        }
        out.then(Completion.answer(done, Errors.NONE, ClassicGroups::storeError));
    }

    private static void update(ShareGroup group, SharePartitions partitions, CoordinatorResult.Builder out) {
        if (!partitions.equals(group.partitions())) {
            out.write(ShareGroupRecords.partitions(group.groupId(), partitions));
        }
    }

    // ---- AlterShareGroupOffsets ----

    /// @throws ApiException GROUP_ID_NOT_FOUND if the id is one of another kind of group, or NON_EMPTY_GROUP
    void alter(
            AlterShareGroupOffsetsRequestData request,
            Reply<Plan<AlterShareGroupOffsetsResponseData, InitializeShareGroupStateRequestData>> reply,
            CoordinatorResult.Builder out) {
        var group = groups.find(request.groupId()) == null
                ? ShareGroup.empty(request.groupId())
                : emptyGroup(request.groupId());
        var topics = surroundings.image().get().topics();
        var response = new AlterShareGroupOffsetsResponseData();
        var begun = new TreeMap<Uuid, SharePartitions.Topic>();
        var offsets = new TreeMap<Uuid, Map<Integer, Long>>();
        for (var asked : request.topics()) {
            var topic = topics.topic(asked.topicName());
            var answer = new AlterShareGroupOffsetsResponseTopic()
                    .setTopicName(asked.topicName())
                    .setTopicId(topic == null ? Uuid.ZERO : topic.id());
            response.responses().add(answer);
            var ofTopic = new TreeMap<Integer, Long>();
            for (var partition : asked.partitions()) {
                int index = partition.partitionIndex();
                boolean exists = topic != null && topic.partition(index) != null;
                if (exists) {
                    ofTopic.put(index, partition.startOffset());
                }
                answer.partitions().add(answer(index, exists ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION, null));
            }
            if (topic != null && !ofTopic.isEmpty()) {
                offsets.put(topic.id(), ofTopic);
                begun.put(topic.id(), new SharePartitions.Topic(topic.name(), new TreeSet<>(ofTopic.keySet())));
            }
        }
        if (begun.isEmpty()) {
            out.answer(reply, new Plan<>(response, null));
            return;
        }
        update(group, group.partitions().founding(begun), out);
        out.then(Completion.answer(
                reply,
                new Plan<>(response, founding(group, offsets)),
                error -> new Plan<>(alterError(ClassicGroups.storeError(error), null), null)));
    }

    static AlterShareGroupOffsetsResponsePartition answer(int partition, Errors error, @Nullable String message) {
        return new AlterShareGroupOffsetsResponsePartition()
                .setPartitionIndex(partition)
                .setErrorCode(error.code())
                .setErrorMessage(error == Errors.NONE || message != null ? message : error.defaultMessage());
    }

    static AlterShareGroupOffsetsResponseData alterError(Errors error, @Nullable String message) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message == null ? error.defaultMessage() : message);
    }

    /// @throws ApiException GROUP_ID_NOT_FOUND or NON_EMPTY_GROUP
    private ShareGroup emptyGroup(String groupId) {
        if (!(groups.find(groupId) instanceof ShareGroup group)) {
            throw new ApiException(Errors.GROUP_ID_NOT_FOUND, "There is no share group " + groupId + ".");
        }
        if (!group.members().isEmpty()) {
            throw new ApiException(
                    Errors.NON_EMPTY_GROUP,
                    "Group " + groupId + " has " + group.size() + " members. Stop them before changing its offsets.");
        }
        return group;
    }

    // ---- DeleteShareGroupOffsets ----

    /// @throws ApiException GROUP_ID_NOT_FOUND or NON_EMPTY_GROUP
    void delete(
            DeleteShareGroupOffsetsRequestData request,
            Reply<Plan<DeleteShareGroupOffsetsResponseData, DeleteShareGroupStateRequestData>> reply,
            CoordinatorResult.Builder out) {
        var group = emptyGroup(request.groupId());
        var topics = surroundings.image().get().topics();
        var response = new DeleteShareGroupOffsetsResponseData();
        var deleted = new TreeSet<Uuid>();
        for (var asked : request.topics()) {
            var topic = topics.topic(asked.topicName());
            boolean hasState = topic != null
                    && (group.partitions().initialized().containsKey(topic.id())
                            || group.partitions().deleting().containsKey(topic.id()));
            if (topic != null && hasState) {
                deleted.add(topic.id());
            } else {
                response.responses()
                        .add(new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(asked.topicName())
                                .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                                .setErrorMessage(
                                        topic == null
                                                ? Errors.UNKNOWN_TOPIC_OR_PARTITION.defaultMessage()
                                                : "The group has no offsets in topic " + topic.name() + "."));
            }
        }
        if (deleted.isEmpty()) {
            out.answer(reply, new Plan<>(response, null));
            return;
        }
        var question = deleting(group, deleted);
        update(group, group.partitions().deleting(deleted), out);
        out.then(Completion.answer(
                reply,
                new Plan<>(response, question),
                error -> new Plan<>(deleteError(ClassicGroups.storeError(error), null), null)));
    }

    static DeleteShareGroupOffsetsResponseData deleteError(Errors error, @Nullable String message) {
        return new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message == null ? error.defaultMessage() : message);
    }

    /// Of topics whose deletion was begun before, all partitions are named: nobody knows which are left.
    private DeleteShareGroupStateRequestData deleting(ShareGroup group, Collection<Uuid> deleted) {
        var topics = surroundings.image().get().topics();
        return new DeleteShareGroupStateRequestData()
                .setGroupId(group.groupId())
                .setTopics(deleted.stream()
                        .map(id -> new DeleteStateData()
                                .setTopicId(id)
                                .setPartitions(partitions(group.partitions(), id, topics.topic(id)).stream()
                                        .map(partition -> new DeleteShareGroupStateRequestData.PartitionData()
                                                .setPartition(partition))
                                        .toList()))
                        .filter(topic -> !topic.partitions().isEmpty())
                        .toList());
    }

    private static Set<Integer> partitions(SharePartitions known, Uuid id, @Nullable TopicImage topic) {
        var partitions = new TreeSet<Integer>();
        for (var some : List.of(known.initialized(), known.initializing())) {
            var ofTopic = some.get(id);
            if (ofTopic != null) {
                partitions.addAll(ofTopic.partitions());
            }
        }
        if (topic != null && known.deleting().containsKey(id)) {
            IntStream.range(0, topic.partitions().size()).forEach(partitions::add);
        }
        return partitions;
    }

    /// The share coordinators have deleted what they had of these topics.
    ///
    /// @param done told when the group knows
    void onDeleted(String groupId, Collection<Uuid> deleted, Reply<Errors> done, CoordinatorResult.Builder out) {
        if (groups.find(groupId) instanceof ShareGroup group) {
            // Somebody may have begun anew meanwhile; that stays.
            var gone = new TreeSet<>(deleted);
            gone.retainAll(group.partitions().deleting().keySet());
            update(group, group.partitions().without(gone), out);
        }
        out.then(Completion.answer(done, Errors.NONE, ClassicGroups::storeError));
    }

    // ---- DeleteGroups ----

    /// Begins to delete a group: its state goes before it, so that none is left that nobody knows of.
    ///
    /// @param reply told what to delete first; null where there is nothing, as for groups of other kinds
    void deleteAll(
            String groupId,
            Reply<Plan<Errors, DeleteShareGroupStateRequestData>> reply,
            CoordinatorResult.Builder out) {
        if (!(groups.find(groupId) instanceof ShareGroup group)
                || group.partitions().topics().isEmpty()) {
            out.answer(reply, new Plan<>(Errors.NONE, null));
            return;
        }
        if (!group.members().isEmpty()) {
            out.answer(reply, new Plan<>(Errors.NON_EMPTY_GROUP, null));
            return;
        }
        var all = group.partitions().topics();
        var question = deleting(group, all);
        update(group, group.partitions().deleting(all), out);
        out.then(Completion.answer(
                reply,
                new Plan<>(Errors.NONE, question.topics().isEmpty() ? null : question),
                error -> new Plan<>(ClassicGroups.storeError(error), null)));
    }
}
