package io.moldau.broker.api.controller;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import io.moldau.wire.protocol.Message;

/// DeleteAcls, versions 1 to 3 (KIP-140, KIP-290). The answer waits until the ACLs do not hold any more on this node.
public final class DeleteAclsHandler implements RequestHandler<DeleteAclsRequestData> {

    private final Forwarder forwarder;
    private final boolean hasAuthorizer;

    /// @param hasAuthorizer whether access is checked; without it there are no ACLs
    public DeleteAclsHandler(Forwarder forwarder, boolean hasAuthorizer) {
        this.forwarder = forwarder;
        this.hasAuthorizer = hasAuthorizer;
    }

    @Override
    public void handle(RequestContext context, DeleteAclsRequestData request) {
        context.rights().demandCluster(AclOperation.ALTER);
        if (!hasAuthorizer) {
            throw new ApiException(
                    Errors.SECURITY_DISABLED,
                    "No authorizer is configured, so ACLs cannot be deleted. Set authorizer.class.name on"
                            + " every node.");
        }
        forwarder.forward(
                context,
                request,
                CreateAclsHandler.TIMEOUT_MS,
                context::respond,
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    @Override
    public Message errorResponse(RequestContext context, DeleteAclsRequestData request, ApiException failure) {
        return new DeleteAclsResponseData()
                .setFilterResults(request.filters().stream()
                        .map(filter -> new DeleteAclsFilterResult()
                                .setErrorCode(failure.error().code())
                                .setErrorMessage(failure.getMessage()))
                        .toList());
    }
}
