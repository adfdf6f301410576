package io.moldau.broker.api.controller;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsRequestData.AclCreation;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateAclsResponseData.AclCreationResult;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;

/// CreateAcls, versions 1 to 3 (KIP-140, KIP-290). The answer waits until the ACLs are in force on this node.
public final class CreateAclsHandler implements RequestHandler<CreateAclsRequestData> {

    /// The request carries no time-out of its own.
    static final long TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;
    private final MetadataCache cache;
    private final boolean hasAuthorizer;

    /// @param hasAuthorizer whether access is checked; without it there are no ACLs
    public CreateAclsHandler(Forwarder forwarder, MetadataCache cache, boolean hasAuthorizer) {
        this.forwarder = forwarder;
        this.cache = cache;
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
                answer -> respond(context, request, answer),
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    private void respond(RequestContext context, CreateAclsRequestData request, Message answer) {
        List<AclEntry> created = new ArrayList<>();
        if (answer instanceof CreateAclsResponseData data) {
            for (int i = 0; i < data.results().size(); i++) {
                if (data.results().get(i).errorCode() == 0) {
                    created.add(entry(request.creations().get(i)));
                }
            }
        }
        cache.whenImage(
                image -> image.security().acls().hasAll(created),
                Forwarder.deadline(context, ConfigForwarding.VISIBLE_WAIT_MS),
                image -> LateAnswer.give(context, () -> context.respond(answer)));
    }

    private static AclEntry entry(AclCreation creation) {
        return new AclEntry(
                ResourceType.forCode(creation.resourceType()),
                creation.resourceName(),
                PatternType.forCode(creation.resourcePatternType()),
                creation.principal(),
                creation.host(),
                AclOperation.forCode(creation.operation()),
                AclPermission.forCode(creation.permissionType()));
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
