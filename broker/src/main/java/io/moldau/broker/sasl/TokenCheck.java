package io.moldau.broker.sasl;

import io.moldau.broker.config.SaslLogins.TokenRules;
import io.moldau.broker.sasl.TokenKeys.Key;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Judges bearer tokens (JWT, RFC 7519) by the rules of a listener (KIP-768). Function of token, keys and time.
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

    /// The key a token names; null if it names none.
    static @Nullable String keyId(String token) throws BadTokenException {
        return part(token.split("\\.", -1)[0]).get("kid") instanceof String id ? id : null;
    }

    /// When a token ends, in milliseconds since 1970; whether it is good is not looked at.
    static long expiresMs(String token) throws BadTokenException {
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw new BadTokenException("what was given is no JWT");
        }
        return timeMs(part(parts[1]), "exp");
    }

    /// @param keys empty where tokens need no signature
    Token check(String token, List<Key> keys, long nowMs) throws BadTokenException {
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw new BadTokenException("it has not three parts");
        }
        if (rules.jwksUrl() != null) {
            checkSignature(parts, String.valueOf(part(parts[0]).get("alg")), keys);
        } else if (!"none".equals(part(parts[0]).get("alg")) || !parts[2].isEmpty()) {
            throw new BadTokenException("it is signed, where tokens without signature are expected");
        }
        return claims(part(parts[1]), nowMs);
    }

    private static Map<String, @Nullable Object> part(String text) throws BadTokenException {
        try {
            return JsonText.object(new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw new BadTokenException("a part of it cannot be read: " + e.getMessage());
        }
    }

    private static void checkSignature(String[] parts, String algorithm, List<Key> keys) throws BadTokenException {
        byte[] signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
        byte[] signature;
        try {
            signature = Base64.getUrlDecoder().decode(parts[2]);
        } catch (IllegalArgumentException e) {
            throw new BadTokenException("its signature cannot be read");
        }
        for (Key key : keys) {
            if (isGood(key.key(), algorithm, signed, signature)) {
                return;
            }
        }
        throw new BadTokenException(
                keys.isEmpty()
                        ? "it is signed with a key that is not known"
                        : "its signature by " + algorithm + " is wrong");
    }

    private static boolean isGood(PublicKey key, String algorithm, byte[] signed, byte[] signature) {
        try {
            Signature verifier = verifier(key, algorithm);
            if (verifier == null) {
                return false;
            }
            verifier.initVerify(key);
            verifier.update(signed);
            return verifier.verify(signature);
        } catch (GeneralSecurityException e) {
            return false; // of another length or form than this key's signatures
        }
    }

    /// Null for algorithms that are not for this kind of key, `none` and those with shared secrets among them.
    private static @Nullable Signature verifier(PublicKey key, String algorithm) throws GeneralSecurityException {
        if (!algorithm.matches("(RS|PS|ES)(256|384|512)")) {
            return null;
        }
        String bits = algorithm.substring(2);
        boolean elliptic = algorithm.startsWith("ES");
        if (elliptic ? !(key instanceof ECPublicKey) : !(key instanceof RSAPublicKey)) {
            return null;
        }
        if (algorithm.startsWith("PS")) {
            Signature pss = Signature.getInstance("RSASSA-PSS");
            String hash = "SHA-" + bits;
            pss.setParameter(new PSSParameterSpec(
                    hash, "MGF1", new MGF1ParameterSpec(hash), Integer.parseInt(bits) / Byte.SIZE, 1));
            return pss;
        }
        return Signature.getInstance("SHA" + bits + (elliptic ? "withECDSAinP1363Format" : "withRSA"));
    }

    private Token claims(Map<String, @Nullable Object> claims, long nowMs) throws BadTokenException {
        long skewMs = 1000L * rules.clockSkewSeconds();
        long expiresMs = timeMs(claims, "exp");
        if (expiresMs + skewMs <= nowMs) {
            throw new BadTokenException("it has expired");
        }
        if (timeMs(claims, "iat") > expiresMs) {
            throw new BadTokenException("it ended before it was issued");
        }
        if (claims.containsKey("nbf") && timeMs(claims, "nbf") - skewMs > nowMs) {
            throw new BadTokenException("it is not valid yet");
        }
        if (rules.issuer() != null && !rules.issuer().equals(claims.get("iss"))) {
            throw new BadTokenException("its issuer is not sasl.oauthbearer.expected.issuer");
        }
        if (!rules.audiences().isEmpty() && audiences(claims).stream().noneMatch(rules.audiences()::contains)) {
            throw new BadTokenException("it is for none of sasl.oauthbearer.expected.audience");
        }
        Object scope = claims.get(rules.scopeClaim());
        if (scope != null && !(scope instanceof String) && !(scope instanceof List<?>)) {
            throw new BadTokenException("its claim " + rules.scopeClaim() + " is neither a text nor a list");
        }
        if (!(claims.get(rules.subjectClaim()) instanceof String subject) || subject.isBlank()) {
            throw new BadTokenException("it names nobody in its claim " + rules.subjectClaim());
        }
        return new Token(subject.strip(), expiresMs);
    }

    private static List<?> audiences(Map<String, @Nullable Object> claims) {
        Object audience = claims.get("aud");
        return audience instanceof List<?> several ? several : audience == null ? List.of() : List.of(audience);
    }

    private static long timeMs(Map<String, @Nullable Object> claims, String claim) throws BadTokenException {
        if (!(claims.get(claim) instanceof Double seconds) || seconds < 0 || seconds > Integer.MAX_VALUE * 1000d) {
            throw new BadTokenException("it has no time in its claim " + claim);
        }
        return (long) (seconds * 1000);
    }
}
