package io.moldau.broker.api.data;

import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.RecordParts;
import io.moldau.broker.share.AcquiredRecords;
import io.moldau.broker.share.SharePartition.Answer;
import io.moldau.broker.share.ShareSession.PartitionId;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ShareFetchResponseData;
import io.moldau.wire.message.ShareFetchResponseData.LeaderIdAndEpoch;
import io.moldau.wire.message.ShareFetchResponseData.NodeEndpoint;
import io.moldau.wire.message.ShareFetchResponseData.PartitionData;
import io.moldau.wire.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import io.moldau.wire.protocol.RecordBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The answer to a share fetch as it comes together. It names the partitions there is something to say about.
final class ShareAnswer {

    private final LeaderHints hints;
    private final Map<PartitionId, PartitionData> partitions = new LinkedHashMap<>();
    private int throttleMs;

    /// Whether the client is to have it at once.
    private boolean decisive;

    ShareAnswer(LeaderHints hints) {
        this.hints = hints;
    }

    private PartitionData of(PartitionId id) {
        return partitions.computeIfAbsent(
                id, it -> new PartitionData().setPartitionIndex(it.partition()).setRecords(RecordParts.EMPTY));
    }

    /// Names the partition though there may be nothing to say about it.
    void include(PartitionId id) {
        of(id);
    }

    void acknowledged(PartitionId id, Answer result) {
        PartitionData data =
                of(id).setAcknowledgeErrorCode(result.error().code()).setAcknowledgeErrorMessage(result.message());
        nameLeader(id, result.error(), data);
    }

    void failed(PartitionId id, Errors error, @Nullable String message) {
        PartitionData data = of(id).setErrorCode(error.code()).setErrorMessage(message);
        nameLeader(id, error, data);
        decisive = true;
    }

    private void nameLeader(PartitionId id, Errors error, PartitionData data) {
        PartitionRegistration registration = hints.leaderAfter(error, id.topicId(), id.partition());
        if (registration != null) {
            data.setCurrentLeader(new LeaderIdAndEpoch()
                    .setLeaderId(registration.leader())
                    .setLeaderEpoch(registration.leaderEpoch()));
        }
    }

    boolean hasError(PartitionId id) {
        PartitionData data = partitions.get(id);
        return data != null && data.errorCode() != Errors.NONE.code();
    }

    void acquired(PartitionId id, RecordBytes records, List<AcquiredRecords> acquired) {
        var locked = new ArrayList<ShareFetchResponseData.AcquiredRecords>(acquired.size());
        for (AcquiredRecords it : acquired) {
            locked.add(new ShareFetchResponseData.AcquiredRecords()
                    .setFirstOffset(it.first())
                    .setLastOffset(it.last())
                    .setDeliveryCount((short) it.deliveryCount()));
        }
        of(id).setRecords(records).setAcquiredRecords(locked);
        decisive = true;
    }

    /// Records whose delivery could not be written down stay here, until their locks run out.
    void counted(PartitionId id, Answer result) {
        if (result.error() != Errors.NONE) {
            FileReads.release(Objects.requireNonNull(of(id).records()));
            of(id).setRecords(RecordParts.EMPTY).setAcquiredRecords(List.of());
            failed(id, result.error(), result.message());
        }
    }

    /// The client has used up its quota, and gets no records now.
    void throttled(int ms) {
        throttleMs = ms;
        decisive = true;
    }

    boolean isDecisive() {
        return decisive;
    }

    /// @param lockMs for how long the records are the member's
    ShareFetchResponseData build(int lockMs) {
        var response =
                new ShareFetchResponseData().setThrottleTimeMs(throttleMs).setAcquisitionLockTimeoutMs(lockMs);
        var topics = new LinkedHashMap<Uuid, ShareFetchableTopicResponse>();
        partitions.forEach((id, data) -> topics.computeIfAbsent(
                        id.topicId(), it -> new ShareFetchableTopicResponse().setTopicId(it))
                .partitions()
                .add(data));
        response.responses().addAll(topics.values());
        for (LeaderHints.Node node : hints.nodes()) {
            response.nodeEndpoints()
                    .add(new NodeEndpoint()
                            .setNodeId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
        }
        return response;
    }
}
