package io.moldau.broker.api.security;

import io.moldau.broker.api.controller.Forwarder;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import io.moldau.wire.protocol.Message;
import java.util.LinkedHashSet;
import java.util.Set;

/// AlterUserScramCredentials (KIP-554), which the active controller answers.
public final class AlterUserScramCredentialsHandler implements RequestHandler<AlterUserScramCredentialsRequestData> {

    private static final long TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;

    public AlterUserScramCredentialsHandler(Forwarder forwarder) {
        this.forwarder = forwarder;
    }

    @Override
    public void handle(RequestContext context, AlterUserScramCredentialsRequestData request) {
        if (!context.rights().allow(AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
            throw new ApiException(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        forwarder.forward(
                context,
                request,
                TIMEOUT_MS,
                context::respond,
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    @Override
    public Message errorResponse(
            RequestContext context, AlterUserScramCredentialsRequestData request, ApiException failure) {
        Set<String> users = new LinkedHashSet<>();
        request.deletions().forEach(deletion -> users.add(deletion.name()));
        request.upsertions().forEach(upsertion -> users.add(upsertion.name()));
        return new AlterUserScramCredentialsResponseData()
                .setResults(users.stream()
                        .map(user -> new AlterUserScramCredentialsResult()
                                .setUser(user)
                                .setErrorCode(failure.error().code())
                                .setErrorMessage(failure.getMessage()))
                        .toList());
    }
}
