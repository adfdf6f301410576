package io.moldau.broker.sasl;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;

/// An identity provider for tests: keys, and tokens signed with them.
public final class TestTokens {

    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final KeyPair rsa;
    private final KeyPair elliptic;

    public TestTokens() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
        KeyPairGenerator curves = KeyPairGenerator.getInstance("EC");
        curves.initialize(256);
        elliptic = curves.generateKeyPair();
    }

    /// The public keys, as the provider publishes them.
    public String keys() {
        RSAPublicKey first = (RSAPublicKey) rsa.getPublic();
        ECPublicKey second = (ECPublicKey) elliptic.getPublic();
        return """
            {"keys": [
              {"kty": "RSA", "kid": "rsa", "use": "sig", "n": "%s", "e": "%s"},
              {"kty": "EC", "kid": "ec", "crv": "P-256", "x": "%s", "y": "%s"},
              {"kty": "oct", "kid": "shared", "k": "c2VjcmV0"}
            ]}\
            """.formatted(
                        number(first.getModulus()),
                        number(first.getPublicExponent()),
                        number(second.getW().getAffineX()),
                        number(second.getW().getAffineY()));
    }

    private static String number(BigInteger value) {
        byte[] bytes = value.toByteArray();
        return BASE64.encodeToString(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    /// A token with these claims, in JSON.
    public String signed(String algorithm, String keyId, String claims) {
        String text = part("{\"alg\":\"" + algorithm + "\",\"kid\":\"" + keyId + "\"}") + "." + part(claims);
        boolean isElliptic = algorithm.startsWith("ES");
        try {
            Signature signature = Signature.getInstance(isElliptic ? "SHA256withECDSAinP1363Format" : "SHA256withRSA");
            signature.initSign(isElliptic ? elliptic.getPrivate() : rsa.getPrivate());
            signature.update(text.getBytes(StandardCharsets.US_ASCII));
            return text + "." + BASE64.encodeToString(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// A token without signature.
    static String unsigned(String claims) {
        return part("{\"alg\":\"none\"}") + "." + part(claims) + ".";
    }

    private static String part(String json) {
        return BASE64.encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }
}
