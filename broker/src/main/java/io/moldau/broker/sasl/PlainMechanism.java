package io.moldau.broker.sasl;

import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.metadata.security.ScramHash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/// SASL/PLAIN (RFC 4616) with the users of the listener's settings.
///
/// Passwords are kept as keyed digests, so that comparing takes the same time whatever is compared, and whether the
/// user exists or not.
public final class PlainMechanism implements SaslMechanism {

    public static final String NAME = "PLAIN";

    private static final int KEY_BYTES = 32;
    private static final byte[] NOTHING = {};

    private final byte[] key;
    private final Map<String, byte[]> digests = new HashMap<>();
    private final byte[] nobodys;

    /// @param passwords by user
    public PlainMechanism(Map<String, String> passwords, RandomGenerator random) {
        this.key = new byte[KEY_BYTES];
        random.nextBytes(key);
        passwords.forEach((user, password) -> digests.put(user, digest(password)));
        this.nobodys = new byte[KEY_BYTES];
        random.nextBytes(nobodys);
    }

    private byte[] digest(String password) {
        return ScramHash.SHA_256.hmac(key, password.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public SaslExchange begin() {
        return this::judge;
    }

    private Step judge(byte[] message) {
        String[] tokens = new String(message, StandardCharsets.UTF_8).split("\0", -1);
        if (tokens.length != 3) {
            return refusal("Authentication failed: PLAIN takes authorization id, user and password, with a"
                    + " NUL between them.");
        }
        String actsAs = tokens[0];
        String user = tokens[1];
        String password = tokens[2];
        if (user.isEmpty()) {
            return refusal("Authentication failed: the user's name is empty.");
        }
        if (password.isEmpty()) {
            return refusal("Authentication failed: the password is empty.");
        }
        return new Judgement(user, () -> {
            byte[] known = digests.getOrDefault(user, nobodys);
            if (!MessageDigest.isEqual(known, digest(password))) {
                return refusal("Authentication failed: wrong user or password.");
            }
            if (!actsAs.isEmpty() && !actsAs.equals(user)) {
                return refusal("Authentication failed: acting as another user is not supported. Leave the"
                        + " authorization id empty.");
            }
            return new Success(Identity.user(user), NOTHING);
        });
    }

    private static Refusal refusal(String message) {
        return new Refusal(message, message);
    }
}
