package io.moldau.broker.api.data;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.share.Acknowledgement;
import io.moldau.broker.share.SharePartition.Answer;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSession.PartitionId;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ShareAcknowledgeRequestData;
import io.moldau.wire.message.ShareAcknowledgeResponseData;
import io.moldau.wire.message.ShareAcknowledgeResponseData.LeaderIdAndEpoch;
import io.moldau.wire.message.ShareAcknowledgeResponseData.NodeEndpoint;
import io.moldau.wire.message.ShareAcknowledgeResponseData.PartitionData;
import io.moldau.wire.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// ShareAcknowledge, versions 1 and 2 (KIP-932): what a member of a share group has done with its records, without a
/// wish for more. The last one ends the member's session, and what it still holds goes to others.
public final class ShareAcknowledgeHandler implements RequestHandler<ShareAcknowledgeRequestData> {

    private final PendingShareFetch.Services services;

    ShareAcknowledgeHandler(PendingShareFetch.Services services) {
        this.services = services;
    }

    @Override
    public void handle(RequestContext context, ShareAcknowledgeRequestData request) {
        ShareRequests.requireEnabled(services.partitions().image());
        ShareSession.Key sender = ShareRequests.sender(context, request.groupId(), request.memberId());
        if (request.shareSessionEpoch() == ShareSession.INITIAL_EPOCH) {
            throw new ApiException(
                    Errors.INVALID_SHARE_SESSION_EPOCH,
                    "a share session must begin with ShareFetch, not ShareAcknowledge");
        }
        ShareSession session = services.sessions()
                .next(sender, request.shareSessionEpoch(), services.time().nanoseconds());
        boolean last = request.shareSessionEpoch() == ShareSession.FINAL_EPOCH;
        var results = new ShareAcknowledgements(acknowledgements(request), request.isRenewAck())
                .carryOut(context, services.partitions(), session);
        ShareRequests.whenDone(context, results, answers -> {
            ShareAcknowledgeResponseData response = response(context, session, answers);
            if (last) {
                ShareRequests.whenDone(
                        context, services.sessions().close(session), closed -> context.respond(response));
            } else {
                context.respond(response);
            }
        });
    }

    private static Map<PartitionId, List<Acknowledgement>> acknowledgements(ShareAcknowledgeRequestData request) {
        var all = new LinkedHashMap<PartitionId, List<Acknowledgement>>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                all.put(
                        new PartitionId(topic.topicId(), partition.partitionIndex()),
                        partition.acknowledgementBatches().stream()
                                .map(it ->
                                        new Acknowledgement(it.firstOffset(), it.lastOffset(), it.acknowledgeTypes()))
                                .toList());
            }
        }
        return all;
    }

    private ShareAcknowledgeResponseData response(
            RequestContext context, ShareSession session, Map<PartitionId, Answer> answers) {
        var hints = new LeaderHints(services.partitions().image(), context.listenerName());
        var topics = new LinkedHashMap<Uuid, ShareAcknowledgeTopicResponse>();
        answers.forEach((id, answer) -> {
            var data = new PartitionData()
                    .setPartitionIndex(id.partition())
                    .setErrorCode(answer.error().code())
                    .setErrorMessage(answer.message());
            PartitionRegistration registration = hints.leaderAfter(answer.error(), id.topicId(), id.partition());
            if (registration != null) {
                data.setCurrentLeader(new LeaderIdAndEpoch()
                        .setLeaderId(registration.leader())
                        .setLeaderEpoch(registration.leaderEpoch()));
            }
            topics.computeIfAbsent(id.topicId(), it -> new ShareAcknowledgeTopicResponse().setTopicId(it))
                    .partitions()
                    .add(data);
        });
        var response = new ShareAcknowledgeResponseData()
                .setAcquisitionLockTimeoutMs(
                        services.settings().recordLockDurationMs(session.key().groupId()))
                .setResponses(new ArrayList<>(topics.values()));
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
