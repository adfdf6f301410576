package io.moldau.metadata.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The two SCRAM mechanisms of Kafka and the formulas of RFC 5802, section 3, under their hash functions.
public enum ScramHash {
    SHA_256("SCRAM-SHA-256", 1, "SHA-256", "HmacSHA256"),
    SHA_512("SCRAM-SHA-512", 2, "SHA-512", "HmacSHA512");

    /// What Kafka asks for at least, and allows at most.
    public static final int MIN_ITERATIONS = 4096;

    public static final int MAX_ITERATIONS = 16_384;

    private static final byte[] CLIENT_KEY = "Client Key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SERVER_KEY = "Server Key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FIRST_BLOCK = {0, 0, 0, 1};

    private final String mechanism;
    private final int code;
    private final String hash;
    private final String mac;

    ScramHash(String mechanism, int code, String hash, String mac) {
        this.mechanism = mechanism;
        this.code = code;
        this.hash = hash;
        this.mac = mac;
    }

    /// Null for any other mechanism.
    public static @Nullable ScramHash of(String mechanism) {
        for (ScramHash one : values()) {
            if (one.mechanism.equals(mechanism)) {
                return one;
            }
        }
        return null;
    }

    public String mechanism() {
        return mechanism;
    }

    /// Kafka's code, also in the metadata.
    public int code() {
        return code;
    }

    public byte[] hash(byte[] text) {
        try {
            return MessageDigest.getInstance(hash).digest(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + hash, e);
        }
    }

    public byte[] hmac(byte[] key, byte[] text) {
        return mac(key).doFinal(text);
    }

    private Mac mac(byte[] key) {
        try {
            Mac made = Mac.getInstance(mac);
            made.init(new SecretKeySpec(key, mac));
            return made;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + mac, e);
        }
    }

    /// `Hi(password, salt, iterations)`: some milliseconds, on purpose.
    public byte[] salted(byte[] password, byte[] salt, int iterations) {
        Mac keyed = mac(password);
        keyed.update(salt);
        byte[] last = keyed.doFinal(FIRST_BLOCK);
        byte[] result = last.clone();
        for (int i = 1; i < iterations; i++) {
            last = keyed.doFinal(last);
            for (int j = 0; j < result.length; j++) {
                result[j] ^= last[j];
            }
        }
        return result;
    }

    public byte[] clientKey(byte[] salted) {
        return hmac(salted, CLIENT_KEY);
    }

    public byte[] storedKey(byte[] clientKey) {
        return hash(clientKey);
    }

    public byte[] serverKey(byte[] salted) {
        return hmac(salted, SERVER_KEY);
    }

    /// Of two arrays of one length.
    public static byte[] xor(byte[] a, byte[] b) {
        byte[] result = Arrays.copyOf(a, a.length);
        for (int i = 0; i < result.length; i++) {
            result[i] ^= b[i];
        }
        return result;
    }
}
