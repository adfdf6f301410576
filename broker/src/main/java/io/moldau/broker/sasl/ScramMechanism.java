package io.moldau.broker.sasl;

import io.moldau.metadata.security.ScramHash;
import java.util.random.RandomGenerator;

/// SCRAM-SHA-256 and SCRAM-SHA-512 with the users and delegation tokens of the metadata.
public final class ScramMechanism implements SaslMechanism {

    private final ScramHash hash;
    private final ScramServer.Credentials credentials;
    private final RandomGenerator random;

    /// @param random for nonces; must bear being used by several threads
    public ScramMechanism(ScramHash hash, KnownUsers users, RandomGenerator random) {
        this(hash, users.by(hash), random);
    }

    ScramMechanism(ScramHash hash, ScramServer.Credentials credentials, RandomGenerator random) {
        this.hash = hash;
        this.credentials = credentials;
        this.random = random;
    }

    @Override
    public String name() {
        return hash.mechanism();
    }

    @Override
    public SaslExchange begin() {
        return new ScramServer(hash, credentials, () -> ScramMessages.nonce(random));
    }
}
