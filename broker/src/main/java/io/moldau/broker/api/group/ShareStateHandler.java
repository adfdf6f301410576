package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.ShareStateApi;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.protocol.Message;

/// InitializeShareGroupState, ReadShareGroupState, DeleteShareGroupState, versions 0, WriteShareGroupState and
/// ReadShareGroupStateSummary, versions 0 and 1: brokers ask for what a share group remembers of partitions,
/// and have it taken down (KIP-932). Version 1 counts the records that are dealt with (KIP-1226).
public final class ShareStateHandler<Q extends Message> implements RequestHandler<Q> {

    private final ShareStateApi<Q, ?, ?, ?> api;
    private final ShareCoordinator coordinator;

    public ShareStateHandler(ShareStateApi<Q, ?, ?, ?> api, ShareCoordinator coordinator) {
        this.api = api;
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, Q request) {
        context.rights().demandCluster(AclOperation.CLUSTER_ACTION);
        coordinator.serve(api, request, context::respond);
    }

    @Override
    public Message errorResponse(RequestContext context, Q request, ApiException failure) {
        return api.refused(request, failure.toApiError());
    }
}
