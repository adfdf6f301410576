package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.ProducerIdsRecord;
import java.util.ArrayList;
import java.util.List;

/// Admits logs that were written under metadata which this quorum does not have (`moldau metadata accept`). They hold
/// leader epochs and producer ids that this quorum would hand out a second time, so both counters skip ahead.
final class AbandonedHistory {

    /// Four million blocks, which no cluster allocates between a backup and its restore. A repeated producer id would
    /// make a leader drop new records as duplicates.
    private static final long MIN_PRODUCER_ID_GAP = 1L << 32;

    /// The gap has a random part, because the same backup may be restored more than once.
    private static final long RANDOM_GAP_MASK = (1L << 42) - 1;

    private AbandonedHistory() {}

    /// The records go before all other changes of the registration, which then apply to the new epochs. They are of
    /// types that every release replays.
    ///
    /// @param request with the highest leader epoch that the broker knows of the abandoned metadata
    static List<MetadataRecord> skip(MetadataImage image, RegisterBrokerRequest request, long brokerEpoch) {
        int brokerId = request.getBrokerId();
        var records = new ArrayList<MetadataRecord>();
        var topics = new ArrayList<>(image.topics().topics());
        image.trash().oldestFirst().stream().map(TrashedTopic::topic).forEach(topics::add);
        for (TopicImage topic : topics) {
            topic.partitions().forEach((id, partition) -> {
                if (!partition.replicas().contains(brokerId)) {
                    return;
                }
                int highest = Math.max(request.getAbandonedLeaderEpoch(), partition.leaderEpoch());
                if (highest >= EpochGenerations.LAST) {
                    throw new ApiException(
                            Errors.INVALID_REGISTRATION,
                            "Broker " + brokerId + " cannot accept this metadata: no leader epoch is left above "
                                    + highest + " for " + topic.name() + "-" + id
                                    + ". Start the controllers with the metadata that the broker has seen.");
                }
                records.add(MetadataRecords.of(partition.toRecord(MetadataRecords.id(topic.id()), id).toBuilder()
                        // They may have returned in the other history.
                        .clearAbsent()
                        // The other history may have other records there, in the same epochs.
                        .clearDeleted()
                        .setLeaderEpoch(EpochGenerations.next(highest))
                        .setPartitionEpoch(partition.partitionEpoch() + 1)
                        .build()));
            });
        }
        // Each process draws its incarnation id.
        long random = MetadataRecords.uuid(request.getIncarnationId()).leastSignificantBits() & RANDOM_GAP_MASK;
        records.add(MetadataRecords.of(ProducerIdsRecord.newBuilder()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch)
                .setNextProducerId(image.producerIds().nextProducerId() + MIN_PRODUCER_ID_GAP + random)
                .build()));
        return records;
    }
}
