package io.moldau.broker.sasl;

import org.jspecify.annotations.Nullable;

/// Who logged in, and what that rests on.
///
/// @param principal in Kafka's form, `User:alice`
/// @param expiresMs when the credentials end, in milliseconds since 1970; null if they do not
public record Identity(
        String principal, Basis basis, @Nullable Long expiresMs) {

    /// What can be taken away while the connection lasts.
    public sealed interface Basis {

        /// Settings, or somebody else's word: nothing that this cluster could take back.
        record Settled() implements Basis {}

        /// @param mechanism Kafka's code: 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
        record ScramUser(String name, int mechanism) implements Basis {}

        record DelegationToken(String id) implements Basis {}
    }

    public static Identity user(String name) {
        return new Identity("User:" + name, new Basis.Settled(), null);
    }

    /// Who comes with a token may not ask for further ones (KIP-48).
    public boolean byToken() {
        return basis instanceof Basis.DelegationToken;
    }
}
