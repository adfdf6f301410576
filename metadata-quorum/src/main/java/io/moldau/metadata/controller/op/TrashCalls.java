package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.message.ListTrashRequest;
import io.moldau.metadata.message.ListTrashResponse;
import io.moldau.metadata.message.PurgeTopicsRequest;
import io.moldau.metadata.message.PurgeTopicsResponse;
import io.moldau.metadata.message.ReclaimTrashRequest;
import io.moldau.metadata.message.TrashEntry;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.message.UndeleteTopicResponse;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.UndeleteTopicRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists, undeletes and purges the topics in the trash.
public final class TrashCalls {
    public static final NodeCall<ListTrashRequest, ListTrashResponse> LIST = OperatorCalls.call(
            "listTrash", 20_080, ListTrashRequest.getDefaultInstance(), ListTrashResponse.getDefaultInstance());
    public static final NodeCall<UndeleteTopicRequest, UndeleteTopicResponse> UNDELETE = OperatorCalls.call(
            "undeleteTopic",
            20_081,
            UndeleteTopicRequest.getDefaultInstance(),
            UndeleteTopicResponse.getDefaultInstance());
    public static final NodeCall<PurgeTopicsRequest, PurgeTopicsResponse> PURGE = OperatorCalls.call(
            "purgeTopics", 20_082, PurgeTopicsRequest.getDefaultInstance(), PurgeTopicsResponse.getDefaultInstance());
    public static final NodeCall<ReclaimTrashRequest, PurgeTopicsResponse> RECLAIM = new NodeCall<>(
            "reclaimTrash",
            20_083,
            NodeCall.Lane.FORWARDING,
            ReclaimTrashRequest.getDefaultInstance(),
            PurgeTopicsResponse.getDefaultInstance(),
            ReclaimTrashRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    private final ControllerSettings settings;

    public TrashCalls(ControllerSettings settings) {
        this.settings = settings;
    }

    public ControllerResult<ListTrashResponse> list(MetadataImage image, ListTrashRequest request) {
        var response = ListTrashResponse.newBuilder().setKeepMs(TrashPolicy.keepMs(image, settings.trashMs()));
        for (TrashedTopic trashed : image.trash().oldestFirst()) {
            response.addTopics(TrashEntry.newBuilder()
                    .setTopicId(MetadataRecords.id(trashed.id()))
                    .setName(trashed.name())
                    .setPartitions(trashed.topic().partitions().size())
                    .setDeletedMs(trashed.deletedMs()));
        }
        return ControllerResult.answer(response.build());
    }

    /// Brokers that are away leave the ISRs first, as they would have if the topic had been live.
    public ControllerResult<UndeleteTopicResponse> undelete(MetadataImage image, UndeleteTopicRequest request) {
        Uuid id = MetadataRecords.uuid(request.getTopicId());
        TrashedTopic trashed = image.trash().topic(id);
        if (trashed == null) {
            return repeated(image.topics().topic(id), id, request.getName());
        }
        String name = request.getName();
        if (TrashPolicy.isInternal(name)) {
            throw new ApiException(
                    Errors.INVALID_TOPIC_EXCEPTION, "'" + name + "' is the name of an internal topic. Choose another.");
        }
        if (image.topics().topic(name) != null) {
            throw new ApiException(
                    Errors.TOPIC_ALREADY_EXISTS,
                    "A topic called '" + name + "' exists. Delete it first, or choose another name with --as.");
        }
        CreateTopics.checkName(image, name);

        PartitionRules rules = new TopicRules(image, settings).of(trashed.settings());
        var records = new ArrayList<MetadataRecord>();
        var response = UndeleteTopicResponse.newBuilder();
        trashed.topic().partitions().forEach((index, partition) -> {
            var change = new PartitionChange(partition, id, index, image.cluster()::isActive, rules)
                    .isr(partition.isr().stream()
                            .filter(image.cluster()::isActive)
                            .toList())
                    .build();
            change.ifPresent(records::add);
            if (!change.map(it -> partition.merge(it.getPartitionChange()))
                    .orElse(partition)
                    .hasLeader()) {
                response.setLeaderlessPartitions(response.getLeaderlessPartitions() + 1);
            }
            if (partition.replicas().stream().anyMatch(broker -> isGone(image, broker, partition))) {
                response.setShrunkPartitions(response.getShrunkPartitions() + 1);
            }
        });
        // Clients count sequences by name, so they have gone on counting in a topic that had it meanwhile.
        boolean otherSequences =
                !name.equals(trashed.name()) || image.trash().formerNames().wasReusedAfter(id, name);
        records.add(MetadataRecord.newBuilder()
                .setUndeleteTopic(UndeleteTopicRecord.newBuilder()
                        .setTopicId(request.getTopicId())
                        .setName(name)
                        .setRenamed(otherSequences
                                && image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_14)))
                .build());
        return ControllerResult.of(records, response.build());
    }

    private static ControllerResult<UndeleteTopicResponse> repeated(@Nullable TopicImage live, Uuid id, String name) {
        if (live == null) {
            throw new ApiException(
                    Errors.UNKNOWN_TOPIC_ID,
                    "No topic with the id " + id + " is in the trash. It may have been purged.");
        }
        if (!live.name().equals(name)) {
            throw new ApiException(
                    Errors.TOPIC_ALREADY_EXISTS, "That topic is not in the trash. It exists as '" + live.name() + "'.");
        }
        return ControllerResult.answer(UndeleteTopicResponse.getDefaultInstance());
    }

    /// Whether the replica's broker or disk has left the cluster.
    private static boolean isGone(MetadataImage image, int brokerId, PartitionRegistration partition) {
        BrokerRegistration broker = image.cluster().broker(brokerId);
        return broker == null || !image.cluster().hasOnlineDirectory(brokerId, partition.directory(brokerId));
    }

    public static ControllerResult<PurgeTopicsResponse> purge(MetadataImage image, PurgeTopicsRequest request) {
        return purge(image, request.getTopicIdsList());
    }

    public static ControllerResult<PurgeTopicsResponse> reclaim(MetadataImage image, ReclaimTrashRequest request) {
        return purge(image, request.getTopicIdsList());
    }

    private static ControllerResult<PurgeTopicsResponse> purge(MetadataImage image, List<Id> wanted) {
        if (image.isRecoveryUnfinished()) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "Nothing is purged while a quorum recovery is unfinished. Run 'moldau quorum recover --finish' first.");
        }
        List<Uuid> ids = MetadataRecords.uuids(wanted).stream()
                .distinct()
                .filter(image.trash()::contains)
                .toList();
        return ControllerResult.of(
                ids.stream().map(TrashPolicy::removal).toList(),
                PurgeTopicsResponse.newBuilder()
                        .addAllPurged(MetadataRecords.ids(ids))
                        .build());
    }
}
