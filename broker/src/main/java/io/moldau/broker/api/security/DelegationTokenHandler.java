package io.moldau.broker.api.security;

import io.moldau.broker.api.controller.Forwarder;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.sasl.Identity;
import io.moldau.broker.sasl.LoginState;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.ExpireDelegationTokenResponseData;
import io.moldau.wire.message.RenewDelegationTokenResponseData;
import io.moldau.wire.protocol.Message;
import java.util.Objects;

/// CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken (KIP-48, KIP-373), which the active controller
/// answers. They must come from somebody who logged in, and not by a token.
public final class DelegationTokenHandler<Q extends Message> implements RequestHandler<Q> {

    private static final long TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;

    public DelegationTokenHandler(Forwarder forwarder) {
        this.forwarder = forwarder;
    }

    /// Whether tokens can be handled over this connection.
    static void check(RequestContext context) {
        Identity identity = context.login().identity();
        if (context.principal().equals(LoginState.ANONYMOUS) || (identity != null && identity.byToken())) {
            throw new ApiException(
                    Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
                    "Delegation token requests need an authenticated connection that does not itself use"
                            + " a delegation token.");
        }
    }

    @Override
    public void handle(RequestContext context, Q request) {
        check(context);
        if (request instanceof CreateDelegationTokenRequestData create) {
            String owner = owner(context, create);
            if (!owner.equals(context.principal())
                    && !context.rights().allow(AclOperation.CREATE_TOKENS, ResourceType.USER, owner)) {
                throw new ApiException(Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
            }
        }
        forwarder.forward(
                context,
                request,
                TIMEOUT_MS,
                context::respond,
                failure -> context.respond(Objects.requireNonNull(errorResponse(context, request, failure))));
    }

    private static String owner(RequestContext context, CreateDelegationTokenRequestData create) {
        String name = create.ownerPrincipalName();
        return name == null || name.isEmpty() ? context.principal() : create.ownerPrincipalType() + ":" + name;
    }

    @Override
    public Message errorResponse(RequestContext context, Q request, ApiException failure) {
        Message response = Objects.requireNonNull(RequestHandler.super.errorResponse(context, request, failure));
        // As in Kafka, whose controller leaves the field at 0 in its own refusals.
        long noExpiry = failure.error() == Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ? -1 : 0;
        if (response instanceof RenewDelegationTokenResponseData refused) {
            refused.setExpiryTimestampMs(noExpiry);
        } else if (response instanceof ExpireDelegationTokenResponseData refused) {
            refused.setExpiryTimestampMs(noExpiry);
        } else if (response instanceof CreateDelegationTokenResponseData refused
                && request instanceof CreateDelegationTokenRequestData create) {
            String owner = owner(context, create);
            String requester = context.principal();
            refused.setPrincipalType(owner.substring(0, Math.max(0, owner.indexOf(':'))))
                    .setPrincipalName(owner.substring(owner.indexOf(':') + 1))
                    .setIssueTimestampMs(-1)
                    .setExpiryTimestampMs(-1)
                    .setMaxTimestampMs(-1);
            if (context.apiVersion() >= 3) {
                refused.setTokenRequesterPrincipalType(requester.substring(0, requester.indexOf(':')))
                        .setTokenRequesterPrincipalName(requester.substring(requester.indexOf(':') + 1));
            }
        }
        return response;
    }
}
