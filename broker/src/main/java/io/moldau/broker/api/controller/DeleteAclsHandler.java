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
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import io.moldau.wire.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import io.moldau.wire.protocol.Message;
import java.util.HashSet;
import java.util.Set;

/// DeleteAcls, versions 1 to 3 (KIP-140, KIP-290). The answer waits until the ACLs do not hold any more on this node.
public final class DeleteAclsHandler implements RequestHandler<DeleteAclsRequestData> {

    private final Forwarder forwarder;
    private final MetadataCache cache;
    private final boolean hasAuthorizer;

    /// @param hasAuthorizer whether access is checked; without it there are no ACLs
    public DeleteAclsHandler(Forwarder forwarder, MetadataCache cache, boolean hasAuthorizer) {
        this.forwarder = forwarder;
        this.cache = cache;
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
                answer -> respond(context, answer),
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    private void respond(RequestContext context, Message answer) {
        Set<AclEntry> deleted = new HashSet<>();
        if (answer instanceof DeleteAclsResponseData data) {
            data.filterResults().forEach(result -> result.matchingAcls().forEach(acl -> deleted.add(entry(acl))));
        }
        cache.whenImage(
                image -> !image.security().acls().hasAny(deleted),
                Forwarder.deadline(context, ConfigForwarding.VISIBLE_WAIT_MS),
                image -> LateAnswer.give(context, () -> context.respond(answer)));
    }

    private static AclEntry entry(DeleteAclsMatchingAcl acl) {
        return new AclEntry(
                ResourceType.forCode(acl.resourceType()),
                acl.resourceName(),
                PatternType.forCode(acl.patternType()),
                acl.principal(),
                acl.host(),
                AclOperation.forCode(acl.operation()),
                AclPermission.forCode(acl.permissionType()));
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
