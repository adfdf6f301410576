package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.message.CommitTierRequest;
import io.moldau.metadata.message.CommitTierResponse;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionTierRecord;
import io.moldau.metadata.record.RemovedTierRecord;
import java.util.List;

/// Changes the metadata of tiered storage. This is the fence: a deposed leader can upload, but never commit.
public final class CommitTier {
    /// With any leader epoch above them, a generation still has the 18 digits that an object's name allows.
    private static final int GENERATION_BITS = 24;

    /// In place of a log start: reset the pointer of a tier that is switched off. Earlier releases change nothing.
    public static final long RESET = -1;

    public static final NodeCall<CommitTierRequest, CommitTierResponse> CALL = new NodeCall<>(
            "commitTier",
            20_050,
            NodeCall.Lane.PARTITIONS,
            CommitTierRequest.getDefaultInstance(),
            CommitTierResponse.getDefaultInstance(),
            CommitTierRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    private CommitTier() {}

    public static ControllerResult<CommitTierResponse> plan(MetadataImage image, CommitTierRequest request) {
        BrokerEpochs.check(image, request.getBrokerId(), request.getBrokerEpoch());
        var record = MetadataRecord.newBuilder();
        switch (request.getChangeCase()) {
            case STORE -> {
                if (!image.tiers().storeId().equals(Uuid.ZERO)) {
                    return ControllerResult.answer(CommitTierResponse.getDefaultInstance());
                }
                record.setTierStore(request.getStore());
            }
            case POINTER -> {
                PartitionTierRecord next = request.getPointer();
                TierPointer current = ledBySender(image, request, next);
                if (next.getGeneration() != current.generation() + 1) {
                    throw new ApiException(
                            Errors.INVALID_UPDATE_VERSION,
                            "The tier has generation " + current.generation() + ", which " + next.getGeneration()
                                    + " does not follow.");
                }
                record.setPartitionTier(
                        next.toBuilder().setStartOffset(Math.max(current.startOffset(), next.getStartOffset())));
            }
            case START -> {
                PartitionTierRecord start = request.getStart();
                Uuid topicId = MetadataRecords.uuid(start.getTopicId());
                TierPointer current = ledBySender(image, request, start);
                boolean isFirst = !image.tiers().pointers(topicId).containsKey(start.getPartitionId());
                TierPointer known = isFirst ? first(request.getLeaderEpoch()) : current;
                TierPointer next = start.getStartOffset() == RESET
                        ? TierSwitch.resetWhileOff(image, topicId, known)
                        : known.startingAt(start.getStartOffset());
                record.setPartitionTier(next.toRecord(topicId, start.getPartitionId()));
            }
            case PURGED_TOPIC ->
                record.setRemovedTier(RemovedTierRecord.newBuilder()
                        .setTopicId(request.getPurgedTopic())
                        .setPurged(true));
            case CHANGE_NOT_SET -> throw new ApiException(Errors.INVALID_REQUEST, "The request names no change.");
        }
        return ControllerResult.atomic(List.of(record.build()), CommitTierResponse.getDefaultInstance());
    }

    /// After older metadata was brought back, the store may have manifests of a partition of this number that was
    /// lost. They must not look like later ones of this tier, so its generations skip with the epochs.
    private static TierPointer first(int leaderEpoch) {
        return leaderEpoch < EpochGenerations.MIN_SKIP
                ? TierPointer.NONE
                : new TierPointer((long) leaderEpoch << GENERATION_BITS, 0, 0, -1, 0, "");
    }

    /// The leader epoch of the partition's first pointer, if its epochs had skipped before that; otherwise 0.
    public static int firstEpochOf(TierPointer tier) {
        return (int) (tier.generation() >> GENERATION_BITS);
    }

    private static TierPointer ledBySender(MetadataImage image, CommitTierRequest request, PartitionTierRecord of) {
        Uuid topicId = MetadataRecords.uuid(of.getTopicId());
        PartitionRegistration partition = image.topics().partition(topicId, of.getPartitionId());
        if (partition == null) {
            throw new ApiException(Errors.UNKNOWN_TOPIC_ID);
        }
        if (image.backups().tierUploader(partition) != request.getBrokerId()
                || partition.leaderEpoch() != request.getLeaderEpoch()) {
            throw new ApiException(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "Broker " + request.getBrokerId() + " does not lead in epoch " + partition.leaderEpoch() + ".");
        }
        return image.tiers().pointers(topicId).getOrDefault(of.getPartitionId(), TierPointer.NONE);
    }
}
