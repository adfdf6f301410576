package io.moldau.metadata.controller.op;

import io.moldau.common.Errors;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.StoreDeletionsRequest;
import io.moldau.metadata.message.StoreDeletionsResponse;
import io.moldau.metadata.partition.DeletedPrefix;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.Comparator;

/// Stores the [DeletedPrefix] of partitions for their leader. Its epoch must be the current one, since a later leader
/// would not apply the deletion any more.
public final class StoreDeletions {
    public static final NodeCall<StoreDeletionsRequest, StoreDeletionsResponse> CALL = new NodeCall<>(
            "storeDeletions",
            20_016,
            NodeCall.Lane.PARTITIONS,
            StoreDeletionsRequest.getDefaultInstance(),
            StoreDeletionsResponse.getDefaultInstance(),
            StoreDeletionsRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    private static final Comparator<DeletedPrefix> AGE =
            Comparator.comparingInt(DeletedPrefix::leaderEpoch).thenComparingLong(DeletedPrefix::offset);

    private StoreDeletions() {}

    public static ControllerResult<StoreDeletionsResponse> plan(MetadataImage image, StoreDeletionsRequest request) {
        var records = new ArrayList<MetadataRecord>();
        var response = StoreDeletionsResponse.newBuilder();
        for (StoreDeletionsRequest.Partition it : request.getPartitionsList()) {
            PartitionRegistration partition =
                    image.topics().partition(MetadataRecords.uuid(it.getTopicId()), it.getPartitionId());
            if (partition == null || partition.leaderEpoch() != it.getDeleted().getLeaderEpoch()) {
                response.addPartitionErrors(Errors.NOT_LEADER_OR_FOLLOWER.code());
                continue;
            }
            response.addPartitionErrors(Errors.NONE.code());
            if (AGE.compare(DeletedPrefix.from(it.getDeleted()), partition.deleted()) > 0) {
                records.add(MetadataRecords.of(PartitionChangeRecord.newBuilder()
                        .setTopicId(it.getTopicId())
                        .setPartitionId(it.getPartitionId())
                        .setDeleted(it.getDeleted().toBuilder().setUncleanEpoch(partition.uncleanEpoch()))
                        .build()));
            }
        }
        return ControllerResult.of(records, response.build());
    }
}
