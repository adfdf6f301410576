package io.moldau.broker.api.controller;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateAclsResponseData.AclCreationResult;
import io.moldau.wire.protocol.Message;

/// CreateAcls, versions 1 to 3 (KIP-140, KIP-290). The answer waits until the ACLs are in force on this node.
public final class CreateAclsHandler implements RequestHandler<CreateAclsRequestData> {

    /// The request carries no time-out of its own.
    static final long TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;
    private final boolean hasAuthorizer;

    /// @param hasAuthorizer whether access is checked; without it there are no ACLs
    public CreateAclsHandler(Forwarder forwarder, boolean hasAuthorizer) {
        this.forwarder = forwarder;
        this.hasAuthorizer = hasAuthorizer;
    }

    @Override
    public void handle(RequestContext context, CreateAclsRequestData request) {
        context.rights().demandCluster(AclOperation.ALTER);
        if (!hasAuthorizer) {
            throw new ApiException(
                    Errors.SECURITY_DISABLED,
                    "No authorizer is configured, so ACLs cannot be created. Set authorizer.class.name on"
                            + " every node.");
        }
        forwarder.forward(
                context,
                request,
                TIMEOUT_MS,
                context::respond,
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    @Override
    public Message errorResponse(RequestContext context, CreateAclsRequestData request, ApiException failure) {
        return new CreateAclsResponseData()
                .setResults(request.creations().stream()
                        .map(creation -> new AclCreationResult()
                                .setErrorCode(failure.error().code())
                                .setErrorMessage(failure.getMessage()))
                        .toList());
    }
}
