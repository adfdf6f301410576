package io.moldau.metadata.controller;

import org.jspecify.annotations.Nullable;

/// What the controller goes by with delegation tokens (KIP-48), with Kafka's defaults in [#NONE].
///
/// @param secretKey `delegation.token.secret.key`; null where there are no tokens
/// @param maxLifetimeMs `delegation.token.max.lifetime.ms`
/// @param expiryTimeMs `delegation.token.expiry.time.ms`
/// @param expiryCheckIntervalMs `delegation.token.expiry.check.interval.ms`
public record TokenSettings(
        @Nullable String secretKey, long maxLifetimeMs, long expiryTimeMs, long expiryCheckIntervalMs) {

    public static final TokenSettings NONE = new TokenSettings(null, 604_800_000L, 86_400_000L, 3_600_000L);

    /// Without the secret.
    @Override
    public String toString() {
        return "TokenSettings[enabled=" + (secretKey != null) + "]";
    }
}
