package io.moldau.broker.sasl;

import com.nimbusds.jose.Algorithm;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.moldau.broker.config.SaslLogins.TokenRules;
import io.moldau.broker.sasl.TokenKeys.Key;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Judges bearer tokens (JWT, RFC 7519) by the rules of a listener (KIP-768). Function of token, keys and time;
/// nimbus-jose-jwt parses them and verifies their signatures.
final class TokenCheck {

    /// Why a token is not good, for the log.
    static final class BadTokenException extends Exception {
        private static final long serialVersionUID = 1;

        BadTokenException(String message) {
            super(message);
        }
    }

    /// @param expiresMs in milliseconds since 1970
    record Token(String subject, long expiresMs) {}

    private final TokenRules rules;

    TokenCheck(TokenRules rules) {
        this.rules = rules;
    }

    /// Checks the form only.
    static JWT parse(String token) throws BadTokenException {
        try {
            return JWTParser.parse(token);
        } catch (ParseException | RuntimeException e) {
            // The library reports some malformed headers with unchecked exceptions.
            throw new BadTokenException("it cannot be read as a JWT: " + e.getMessage());
        }
    }

    /// The key a token names; null if it names none.
    static @Nullable String keyId(JWT token) {
        return token instanceof SignedJWT signed ? signed.getHeader().getKeyID() : null;
    }

    /// When a token ends, in milliseconds since 1970; whether it is good is not looked at.
    static long expiresMs(String token) throws BadTokenException {
        return timeMs(payload(parse(token)), "exp");
    }

    /// @param keys empty where tokens need no signature
    Token check(JWT token, List<Key> keys, long nowMs) throws BadTokenException {
        if (rules.jwksUrl() != null) {
            checkSignature(token, keys);
        } else if (!(token instanceof PlainJWT)) {
            throw new BadTokenException("it is signed, but unsigned tokens are expected");
        }
        return claims(payload(token), nowMs);
    }

    /// Not as a `JWTClaimsSet`, which turns a numeric subject into text and lets times overflow.
    private static Map<String, Object> payload(JWT token) throws BadTokenException {
        Payload payload = ((JOSEObject) token).getPayload();
        Map<String, Object> claims = payload == null ? null : payload.toJSONObject();
        if (claims == null) {
            throw new BadTokenException("its claims cannot be read");
        }
        return claims;
    }

    private static void checkSignature(JWT token, List<Key> keys) throws BadTokenException {
        if (keys.isEmpty()) {
            throw new BadTokenException("it is signed with a key that is not known");
        }
        Algorithm algorithm = token.getHeader().getAlgorithm();
        try {
            for (Key key : keys) {
                // No key supports `none` or an algorithm with a shared secret.
                if (token instanceof SignedJWT signed
                        && key.verifier()
                                .supportedJWSAlgorithms()
                                .contains(signed.getHeader().getAlgorithm())
                        && signed.verify(key.verifier())) {
                    return;
                }
            }
        } catch (JOSEException e) {
            throw new BadTokenException("its signature cannot be verified: " + e.getMessage());
        }
        throw new BadTokenException("its signature by " + algorithm + " is wrong");
    }

    private Token claims(Map<String, Object> claims, long nowMs) throws BadTokenException {
        long skewMs = 1000L * rules.clockSkewSeconds();
        long expiresMs = timeMs(claims, "exp");
        if (expiresMs + skewMs <= nowMs) {
            throw new BadTokenException("it has expired");
        }
        if (timeMs(claims, "iat") > expiresMs) {
            throw new BadTokenException("it expired before it was issued");
        }
        if (claims.containsKey("nbf") && timeMs(claims, "nbf") - skewMs > nowMs) {
            throw new BadTokenException("it is not valid yet");
        }
        if (rules.issuer() != null && !rules.issuer().equals(claims.get("iss"))) {
            throw new BadTokenException("its issuer is not sasl.oauthbearer.expected.issuer");
        }
        if (!rules.audiences().isEmpty() && rules.audiences().stream().noneMatch(audiences(claims)::contains)) {
            throw new BadTokenException("its audience is not in sasl.oauthbearer.expected.audience");
        }
        Object scope = claims.get(rules.scopeClaim());
        if (scope != null && !(scope instanceof String) && !(scope instanceof List<?>)) {
            throw new BadTokenException("its claim " + rules.scopeClaim() + " is neither a string nor a list");
        }
        if (!(claims.get(rules.subjectClaim()) instanceof String subject) || subject.isBlank()) {
            throw new BadTokenException("it has no subject in its claim " + rules.subjectClaim());
        }
        return new Token(subject.strip(), expiresMs);
    }

    private static List<?> audiences(Map<String, Object> claims) {
        Object audience = claims.get("aud");
        return audience instanceof List<?> several ? several : audience == null ? List.of() : List.of(audience);
    }

    private static long timeMs(Map<String, Object> claims, String claim) throws BadTokenException {
        if (!(claims.get(claim) instanceof Number seconds)
                || seconds.doubleValue() < 0
                || seconds.doubleValue() > Integer.MAX_VALUE * 1000d) {
            throw new BadTokenException("it has no time in its claim " + claim);
        }
        return (long) (seconds.doubleValue() * 1000);
    }
}
