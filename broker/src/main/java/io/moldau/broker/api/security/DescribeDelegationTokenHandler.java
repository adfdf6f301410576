package io.moldau.broker.api.security;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.DelegationTokensImage.Token;
import io.moldau.metadata.security.TokenHmac;
import io.moldau.wire.message.DescribeDelegationTokenRequestData;
import io.moldau.wire.message.DescribeDelegationTokenResponseData;
import io.moldau.wire.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import io.moldau.wire.message.DescribeDelegationTokenResponseData.DescribedDelegationTokenRenewer;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// DescribeDelegationToken (KIP-48): the tokens somebody owns or may renew, and those he has the right to see.
public final class DescribeDelegationTokenHandler implements RequestHandler<DescribeDelegationTokenRequestData> {

    private final MetadataCache cache;
    private final @Nullable String secretKey;

    /// @param secretKey `delegation.token.secret.key`; null where there are no tokens
    public DescribeDelegationTokenHandler(MetadataCache cache, @Nullable String secretKey) {
        this.cache = cache;
        this.secretKey = secretKey;
    }

    @Override
    public void handle(RequestContext context, DescribeDelegationTokenRequestData request) {
        DelegationTokenHandler.check(context);
        String secret = secretKey;
        if (secret == null) {
            throw new ApiException(Errors.DELEGATION_TOKEN_AUTH_DISABLED);
        }
        var owners = request.owners();
        Set<String> wanted = owners == null
                ? null
                : owners.stream()
                        .map(owner -> owner.principalType() + ":" + owner.principalName())
                        .collect(Collectors.toSet());
        List<DescribedDelegationToken> tokens = cache.image().security().delegationTokens().tokens().values().stream()
                .filter(token -> wanted == null
                        || wanted.contains(token.owner())
                        || token.renewers().stream().anyMatch(wanted::contains))
                .filter(token -> maySee(context, token))
                .sorted(Comparator.comparingLong(Token::issueTimestampMs).thenComparing(Token::id))
                .map(token -> described(token, secret, context.apiVersion() >= 3))
                .toList();
        context.respond(new DescribeDelegationTokenResponseData().setTokens(tokens));
    }

    private static boolean maySee(RequestContext context, Token token) {
        String who = context.principal();
        return token.owner().equals(who)
                || token.renewers().contains(who)
                || context.rights().allow(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.id())
                || context.rights().allow(AclOperation.DESCRIBE_TOKENS, ResourceType.USER, token.owner());
    }

    private static DescribedDelegationToken described(Token token, String secret, boolean withRequester) {
        return new DescribedDelegationToken()
                .setPrincipalType(type(token.owner()))
                .setPrincipalName(name(token.owner()))
                .setTokenRequesterPrincipalType(withRequester ? type(token.requester()) : "")
                .setTokenRequesterPrincipalName(withRequester ? name(token.requester()) : "")
                .setIssueTimestamp(token.issueTimestampMs())
                .setExpiryTimestamp(token.expirationTimestampMs())
                .setMaxTimestamp(token.maxTimestampMs())
                .setTokenId(token.id())
                .setHmac(TokenHmac.of(secret, token.id()))
                .setRenewers(token.renewers().stream()
                        .map(renewer -> new DescribedDelegationTokenRenewer()
                                .setPrincipalType(type(renewer))
                                .setPrincipalName(name(renewer)))
                        .toList());
    }

    private static String type(String principal) {
        return principal.substring(0, principal.indexOf(':'));
    }

    private static String name(String principal) {
        return principal.substring(principal.indexOf(':') + 1);
    }
}
