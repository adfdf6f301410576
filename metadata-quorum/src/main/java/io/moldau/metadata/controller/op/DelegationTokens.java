package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.TokenSettings;
import io.moldau.metadata.image.DelegationTokensImage.Token;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveDelegationTokenRecord;
import io.moldau.metadata.security.TokenHmac;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.ExpireDelegationTokenRequestData;
import io.moldau.wire.message.ExpireDelegationTokenResponseData;
import io.moldau.wire.message.RenewDelegationTokenRequestData;
import io.moldau.wire.message.RenewDelegationTokenResponseData;
import java.util.List;
import java.util.random.RandomGenerator;

/// Makes, renews and ends delegation tokens (KIP-48): short-lived credentials that speak for somebody who logged in
/// properly. Times are in milliseconds since 1970.
public final class DelegationTokens {

    private static final String USER = "User";

    private final TokenSettings settings;
    private final RandomGenerator random;

    public DelegationTokens(TokenSettings settings, RandomGenerator random) {
        this.settings = settings;
        this.random = random;
    }

    private String secret() {
        String secret = settings.secretKey();
        if (secret == null) {
            throw new ApiException(
                    Errors.DELEGATION_TOKEN_AUTH_DISABLED,
                    "delegation.token.secret.key is not set on the controllers.");
        }
        return secret;
    }

    /// @param requester who asks, as `User:alice`
    /// @param version of the answer: before 3 it does not say who asked
    public ControllerResult<CreateDelegationTokenResponseData> create(
            CreateDelegationTokenRequestData request, String requester, short version, long nowMs) {
        String secret = secret();
        String ownerName = request.ownerPrincipalName();
        String owner =
                ownerName == null || ownerName.isEmpty() ? requester : request.ownerPrincipalType() + ":" + ownerName;
        String ownerType = request.ownerPrincipalType();
        if (ownerType != null && ownerType.contains(":")) {
            // The rest of the type would become part of the name, which might then fit into no response.
            throw new ApiException(
                    Errors.INVALID_PRINCIPAL_TYPE,
                    "The type of the owner has a colon. Give only the type, such as User.");
        }
        for (var renewer : request.renewers()) {
            if (!renewer.principalType().equals(USER)) {
                throw new ApiException(
                        Errors.INVALID_PRINCIPAL_TYPE, "Only principals of type User can renew delegation tokens.");
            }
        }
        long life = request.maxLifetimeMs() > 0
                ? Math.min(settings.maxLifetimeMs(), request.maxLifetimeMs())
                : settings.maxLifetimeMs();
        long max = after(nowMs, life);
        Token token = new Token(
                Uuid.random(random).toString(),
                owner,
                requester,
                request.renewers().stream()
                        .map(renewer -> renewer.principalType() + ":" + renewer.principalName())
                        .toList(),
                nowMs,
                max,
                Math.min(max, after(nowMs, settings.expiryTimeMs())));
        return ControllerResult.atomic(
                List.of(MetadataRecords.of(token.toRecord())),
                new CreateDelegationTokenResponseData()
                        .setPrincipalType(type(owner))
                        .setPrincipalName(name(owner))
                        .setTokenRequesterPrincipalType(version < 3 ? "" : type(requester))
                        .setTokenRequesterPrincipalName(version < 3 ? "" : name(requester))
                        .setIssueTimestampMs(nowMs)
                        .setExpiryTimestampMs(token.expirationTimestampMs())
                        .setMaxTimestampMs(max)
                        .setTokenId(token.id())
                        .setHmac(TokenHmac.of(secret, token.id())));
    }

    private static long after(long nowMs, long periodMs) {
        return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
    }

    private static String type(String principal) {
        return principal.substring(0, principal.indexOf(':'));
    }

    private static String name(String principal) {
        return principal.substring(principal.indexOf(':') + 1);
    }

    public ControllerResult<RenewDelegationTokenResponseData> renew(
            MetadataImage image, RenewDelegationTokenRequestData request, String renewer, long nowMs) {
        Token token = tokenOf(image, request.hmac(), renewer, nowMs);
        long period = request.renewPeriodMs() > 0
                ? Math.min(settings.expiryTimeMs(), request.renewPeriodMs())
                : settings.expiryTimeMs();
        long expires = Math.min(token.maxTimestampMs(), after(nowMs, period));
        return ControllerResult.atomic(
                List.of(until(token, expires)), new RenewDelegationTokenResponseData().setExpiryTimestampMs(expires));
    }

    public ControllerResult<ExpireDelegationTokenResponseData> expire(
            MetadataImage image, ExpireDelegationTokenRequestData request, String renewer, long nowMs) {
        Token token = tokenOf(image, request.hmac(), renewer, nowMs);
        if (request.expiryTimePeriodMs() < 0) {
            return ControllerResult.atomic(
                    List.of(removal(token)), new ExpireDelegationTokenResponseData().setExpiryTimestampMs(nowMs));
        }
        long expires = Math.min(token.maxTimestampMs(), after(nowMs, request.expiryTimePeriodMs()));
        return ControllerResult.atomic(
                List.of(until(token, expires)), new ExpireDelegationTokenResponseData().setExpiryTimestampMs(expires));
    }

    /// The token that somebody shows, if he may change it.
    private Token tokenOf(MetadataImage image, byte[] hmac, String renewer, long nowMs) {
        String secret = secret();
        Token shown = null;
        for (Token token : image.security().delegationTokens().tokens().values()) {
            if (TokenHmac.matches(secret, token.id(), hmac)) {
                shown = token;
            }
        }
        if (shown == null) {
            throw new ApiException(Errors.DELEGATION_TOKEN_NOT_FOUND);
        }
        if (shown.expirationTimestampMs() < nowMs) {
            throw new ApiException(Errors.DELEGATION_TOKEN_EXPIRED);
        }
        if (!shown.owner().equals(renewer) && !shown.renewers().contains(renewer)) {
            throw new ApiException(Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
        }
        return shown;
    }

    private static MetadataRecord until(Token token, long expiresMs) {
        return MetadataRecords.of(
                token.toRecord().toBuilder().setExpirationTimestampMs(expiresMs).build());
    }

    private static MetadataRecord removal(Token token) {
        return MetadataRecords.of(
                RemoveDelegationTokenRecord.newBuilder().setTokenId(token.id()).build());
    }

    /// Removes what has expired. The answer is how many that were.
    public ControllerResult<Integer> sweep(MetadataImage image, long nowMs) {
        List<MetadataRecord> removals = image.security().delegationTokens().tokens().values().stream()
                .filter(token -> token.expirationTimestampMs() < nowMs)
                .map(DelegationTokens::removal)
                .toList();
        return ControllerResult.of(removals, removals.size());
    }
}
