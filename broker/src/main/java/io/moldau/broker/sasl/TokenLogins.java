package io.moldau.broker.sasl;

import com.nimbusds.jose.Payload;
import com.nimbusds.jose.PlainObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.sasl.TokenCheck.BadTokenException;
import io.moldau.common.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// This node's logins at others by SASL/OAUTHBEARER, with a token that is got when a login needs one and kept for the
/// larger part of its life. Thread-safe.
public final class TokenLogins implements PeerMechanism {

    /// Gives out tokens; may wait for a disk or a network.
    @FunctionalInterface
    public interface Source {

        /// @return a JWT
        /// @throws IOException with a message for people, and no secret in it
        String token() throws IOException;
    }

    private record Held(String token, long renewMs, long endMs) {}

    private final PeerCredentials.Bearer credentials;
    private final Source source;
    private final Time time;
    private @Nullable Held held;

    public TokenLogins(PeerCredentials.Bearer credentials, Source source, Time time) {
        this.credentials = credentials;
        this.source = source;
        this.time = time;
    }

    @Override
    public String name() {
        return credentials.mechanism();
    }

    @Override
    public String user() {
        return credentials.user();
    }

    /// Those who need a token while it is being got wait for the same one.
    private synchronized String current() throws PeerExchange.PeerLoginException {
        long nowMs = time.milliseconds();
        Held last = held;
        if (last != null && nowMs < last.renewMs()) {
            return last.token();
        }
        try {
            String token = source.token();
            long endMs = TokenCheck.expiresMs(token);
            held = new Held(token, nowMs + (long) ((endMs - nowMs) * credentials.renewAfter()), endMs);
            return token;
        } catch (IOException | BadTokenException e) {
            if (last != null && nowMs < last.endMs()) {
                // Whoever gives out tokens may be back before this one ends.
                return last.token();
            }
            throw new PeerExchange.PeerLoginException("no token for this node: " + e.getMessage());
        }
    }

    @Override
    public PeerExchange begin(String host) {
        return new PeerExchange() {
            @Override
            public byte[] next(byte[] challenge) throws PeerLoginException {
                return ("n,,\u0001auth=Bearer " + current() + "\u0001\u0001").getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public boolean isLast() {
                return true;
            }

            @Override
            public void finish(byte[] answer) throws PeerLoginException {
                if (answer.length > 0) {
                    throw new PeerLoginException("it rejected the token of " + credentials.user() + " with the message "
                            + new String(answer, StandardCharsets.UTF_8));
                }
            }
        };
    }

    /// A token without a signature, for listeners that expect none.
    public static String unsignedToken(Map<String, String> claims, long nowSeconds, long lifeSeconds) {
        Map<String, Object> all = new LinkedHashMap<>(claims);
        all.put("iat", nowSeconds);
        all.put("exp", nowSeconds + lifeSeconds);
        return new PlainObject(new Payload(all)).serialize();
    }

    /// What an identity provider's answer has for a token (RFC 6749, section 5.1).
    ///
    /// @throws IOException if it has none
    public static String tokenIn(String answer) throws IOException {
        try {
            Map<String, Object> members = JSONObjectUtils.parse(answer);
            if (members != null && members.get("access_token") instanceof String token && !token.isBlank()) {
                return token.strip();
            }
        } catch (ParseException e) {
            throw new IOException("the response is not JSON: " + e.getMessage(), e);
        }
        throw new IOException("the response has no access_token");
    }
}
