package io.moldau.metadata.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// What a delegation token's holder shows (KIP-48): it follows from the token's id and `delegation.token.secret.key`,
/// and is written nowhere.
public final class TokenHmac {

    private static final String ALGORITHM = "HmacSHA512";

    private TokenHmac() {}

    public static byte[] of(String secretKey, String tokenId) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return mac.doFinal(tokenId.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }

    /// Whether this is what the holder of the token shows. Takes the same time for every wrong one.
    public static boolean matches(String secretKey, String tokenId, byte[] shown) {
        return MessageDigest.isEqual(of(secretKey, tokenId), shown);
    }
}
