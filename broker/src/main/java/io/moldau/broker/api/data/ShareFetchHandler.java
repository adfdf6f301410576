package io.moldau.broker.api.data;

import io.moldau.broker.quota.Allowance;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.share.Acknowledgement;
import io.moldau.broker.share.SharePartition;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSession.PartitionId;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.ShareFetchRequestData;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// ShareFetch, versions 1 and 2 (KIP-932): records for a member of a share group, and what it says of earlier ones.
/// From version 2 on a member may ask for no more than so many records (KIP-1206) and renew its locks (KIP-1222).
///
/// Acknowledgements come first; [PendingShareFetch] does the rest.
public final class ShareFetchHandler implements RequestHandler<ShareFetchRequestData> {

    private static final byte RECORD_LIMIT = 1;

    private final PendingShareFetch.Services services;
    private final int maxBytes;

    /// @param maxBytes `fetch.max.bytes`
    ShareFetchHandler(PendingShareFetch.Services services, int maxBytes) {
        this.services = services;
        this.maxBytes = maxBytes;
    }

    @Override
    public void handle(RequestContext context, ShareFetchRequestData request) {
        ShareRequests.requireEnabled(services.partitions().image());
        ShareSession.Key sender = ShareRequests.sender(context, request.groupId(), request.memberId());
        if (request.isRenewAck()
                && (request.maxWaitMs() != 0
                        || request.minBytes() != 0
                        || request.maxBytes() != 0
                        || request.maxRecords() != 0)) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "a request that renews locks fetches nothing: MaxWaitMs, MinBytes, MaxBytes and MaxRecords must be 0");
        }
        Map<PartitionId, List<Acknowledgement>> acknowledged = acknowledgements(request);
        ShareSession session = session(context, sender, request, !acknowledged.isEmpty());
        boolean last = request.shareSessionEpoch() == ShareSession.FINAL_EPOCH;
        var results = new ShareAcknowledgements(acknowledged, request.isRenewAck())
                .carryOut(context, services.partitions(), session);
        ShareRequests.whenDone(context, results, answers -> {
            var fetch = new PendingShareFetch(services, context, session, terms(context, request), answers);
            if (request.shareSessionEpoch() == ShareSession.INITIAL_EPOCH) {
                fetch.includeAllPartitions();
            }
            if (last) {
                ShareRequests.whenDone(
                        context, services.sessions().close(session), closed -> fetch.answerWithoutRecords());
            } else if (request.isRenewAck()) {
                fetch.answerWithoutRecords();
            } else {
                fetch.start();
            }
        });
    }

    private ShareSession session(
            RequestContext context, ShareSession.Key sender, ShareFetchRequestData request, boolean acknowledges) {
        long now = services.time().nanoseconds();
        if (request.shareSessionEpoch() == ShareSession.INITIAL_EPOCH) {
            if (acknowledges) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "nothing can be acknowledged by the first request of a session");
            }
            ShareSession opened = services.sessions().open(sender, now);
            opened.whenOver(
                    context.whenConnectionCloses(() -> services.sessions().close(opened)));
            update(opened, request);
            return opened;
        }
        ShareSession session = services.sessions().next(sender, request.shareSessionEpoch(), now);
        if (request.shareSessionEpoch() != ShareSession.FINAL_EPOCH) {
            update(session, request);
        }
        return session;
    }

    private void update(ShareSession session, ShareFetchRequestData request) {
        if (!session.update(request)) {
            services.sessions().close(session);
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "the session names more than " + ShareSession.MOST_UNSERVED
                            + " partitions that this broker has not served it; fetch each from its leader");
        }
        services.sessions().resized(session);
    }

    private static Map<PartitionId, List<Acknowledgement>> acknowledgements(ShareFetchRequestData request) {
        var all = new LinkedHashMap<PartitionId, List<Acknowledgement>>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (!partition.acknowledgementBatches().isEmpty()) {
                    all.put(
                            new PartitionId(topic.topicId(), partition.partitionIndex()),
                            partition.acknowledgementBatches().stream()
                                    .map(it -> new Acknowledgement(
                                            it.firstOffset(), it.lastOffset(), it.acknowledgeTypes()))
                                    .toList());
                }
            }
        }
        return all;
    }

    private PendingShareFetch.Terms terms(RequestContext context, ShareFetchRequestData request) {
        // An answer that is larger than all the quota has room for would be held back for ever.
        Allowance quota = context.allowances().fetch();
        int most = Math.min(request.maxBytes(), maxBytes);
        if (quota != null) {
            most = (int) Math.min(most, quota.mostAtOnce());
        }
        return new PendingShareFetch.Terms(
                request.maxWaitMs(),
                Math.min(request.minBytes(), most),
                most,
                new SharePartition.Demand(
                        String.valueOf(request.memberId()),
                        request.maxRecords(),
                        request.batchSize(),
                        request.shareAcquireMode() == RECORD_LIMIT));
    }
}
