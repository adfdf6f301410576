package io.moldau.broker.sasl;

import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.metadata.security.ScramHash;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/// This node's logins at others by PLAIN or SCRAM.
///
/// @param random for nonces; must bear being used by several threads
public record PasswordLogins(PeerCredentials.Password credentials, RandomGenerator random) implements PeerMechanism {

    @Override
    public String name() {
        return credentials.mechanism();
    }

    @Override
    public String user() {
        return credentials.user();
    }

    @Override
    public PeerExchange begin(String host) {
        ScramHash hash = ScramHash.of(credentials.mechanism());
        return hash == null
                ? new Plain(credentials)
                : new ScramClient(hash, credentials.user(), credentials.password(), ScramMessages.nonce(random));
    }

    /// SASL/PLAIN: one message says all.
    private record Plain(PeerCredentials.Password credentials) implements PeerExchange {

        @Override
        public byte[] next(byte[] challenge) {
            return ("\0" + credentials.user() + "\0" + credentials.password()).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public boolean isLast() {
            return true;
        }

        @Override
        public void finish(byte[] answer) {}
    }
}
