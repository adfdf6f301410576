package io.moldau.metadata.controller.op;

import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.Placed;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PlacedRecord;
import io.moldau.metadata.record.PlacedRecord.Cause;
import io.moldau.metadata.record.ReplicaList;
import io.moldau.wire.message.AlterPartitionReassignmentsResponseData;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Marks the partitions whose replicas a person chose, so that the balancer leaves them alone. Below level 2
/// nothing is marked.
public final class ManualPlacements {

    private ManualPlacements() {}

    public static <T> ControllerResult<T> mark(
            MetadataImage image, CreateTopicsRequestData request, ControllerResult<T> result, long nowMs) {
        Set<String> assigned = request.topics().stream()
                .filter(topic -> !topic.assignments().isEmpty())
                .map(CreatableTopic::name)
                .collect(Collectors.toSet());
        Set<Id> ids = result.records().stream()
                .filter(record ->
                        record.hasTopic() && assigned.contains(record.getTopic().getName()))
                .map(record -> record.getTopic().getTopicId())
                .collect(Collectors.toSet());
        return markNew(image, ids, result, nowMs);
    }

    public static <T> ControllerResult<T> mark(
            MetadataImage image, CreatePartitionsRequestData request, ControllerResult<T> result, long nowMs) {
        var ids = new HashSet<Id>();
        for (CreatePartitionsTopic wanted : request.topics()) {
            TopicImage topic = image.topics().topic(wanted.name());
            if (topic != null && wanted.assignments() != null) {
                ids.add(MetadataRecords.id(topic.id()));
            }
        }
        return markNew(image, ids, result, nowMs);
    }

    private static <T> ControllerResult<T> markNew(
            MetadataImage image, Set<Id> topics, ControllerResult<T> result, long nowMs) {
        PlacedRecord placed = new Placed(Cause.MANUAL, nowMs).toRecord();
        return topics.isEmpty()
                ? result
                : map(
                        image,
                        result,
                        record -> record.hasPartition()
                                        && topics.contains(record.getPartition().getTopicId())
                                ? MetadataRecords.of(record.getPartition().toBuilder()
                                        .setPlaced(placed)
                                        .build())
                                : record);
    }

    /// For the result of [AlterPartitionReassignments]. A change of the replication factor that only adds or only
    /// drops replicas is the person's while it runs, and pins nothing afterwards.
    public static ControllerResult<AlterPartitionReassignmentsResponseData> markReassigned(
            MetadataImage image, ControllerResult<AlterPartitionReassignmentsResponseData> result, long nowMs) {
        if (!isMarking(image)) {
            return result;
        }
        var records = new ArrayList<>(result.records());
        records.addAll(unchanged(image, result));
        return map(image, ControllerResult.of(records, result.response()), record -> {
            PartitionChangeRecord change = record.getPartitionChange();
            PartitionRegistration before = Objects.requireNonNull(
                    image.topics().partition(MetadataRecords.uuid(change.getTopicId()), change.getPartitionId()));
            List<Integer> from = before.originalReplicas();
            PartitionRegistration after = before.merge(change);
            List<Integer> to = after.targetReplicas();
            boolean onlyFactor = from.size() != to.size() && (to.containsAll(from) || from.containsAll(to));
            long earlierMs =
                    before.placed().cause() == Cause.MANUAL ? before.placed().timeMs() : 0;
            var placed = new Placed(Cause.MANUAL, onlyFactor ? earlierMs : nowMs);
            PartitionChangeRecord.Builder marked = change.toBuilder().setPlaced(placed.toRecord());
            // The mark can lower the minimum ISR, and then the leader commits records that eligible leaders lack.
            if (!after.elr().isEmpty()
                    && after.isr().size() >= placed.countedReplicas(after.replicas(), after.addingReplicas())) {
                marked.setEligibleLeaderReplicas(ReplicaList.getDefaultInstance());
            }
            return MetadataRecords.of(marked.build());
        });
    }

    /// A person who names the replicas that a partition has, or is being moved to, has chosen them too.
    private static List<MetadataRecord> unchanged(
            MetadataImage image, ControllerResult<AlterPartitionReassignmentsResponseData> result) {
        var seen = new HashSet<PartitionKey>();
        for (MetadataRecord record : result.records()) {
            PartitionChangeRecord change = record.getPartitionChange();
            seen.add(new PartitionKey(MetadataRecords.uuid(change.getTopicId()), change.getPartitionId()));
        }
        var records = new ArrayList<MetadataRecord>();
        for (var response : result.response().responses()) {
            TopicImage topic = image.topics().topic(response.name());
            for (var partition : response.partitions()) {
                if (topic != null
                        && partition.errorCode() == Errors.NONE.code()
                        && seen.add(new PartitionKey(topic.id(), partition.partitionIndex()))) {
                    records.add(MetadataRecords.of(PartitionChangeRecord.newBuilder()
                            .setTopicId(MetadataRecords.id(topic.id()))
                            .setPartitionId(partition.partitionIndex())
                            .build()));
                }
            }
        }
        return records;
    }

    private static boolean isMarking(MetadataImage image) {
        return image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2);
    }

    private static <T> ControllerResult<T> map(
            MetadataImage image, ControllerResult<T> result, UnaryOperator<MetadataRecord> mark) {
        return isMarking(image)
                ? new ControllerResult<>(
                        result.records().stream().map(mark).toList(), result.response(), result.atomic())
                : result;
    }
}
