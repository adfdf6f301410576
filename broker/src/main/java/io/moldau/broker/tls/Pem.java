package io.moldau.broker.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// Certificates and keys out of PEM text (RFC 7468). Functions.
final class Pem {

    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

    private Pem() {}

    private record Block(String label, byte[] bytes) {}

    private static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            blocks.add(new Block(matcher.group(1), Base64.getMimeDecoder().decode(matcher.group(2))));
        }
        return blocks;
    }

    /// In the order of the text.
    static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(text)) {
            if (block.label().equals("CERTIFICATE")) {
                certificates.add(
                        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
            }
        }
        return certificates;
    }

    /// The first private key; null if there is none.
    ///
    /// @throws InvalidKeyException with a message for the operator: the key is in a form that is not read, or the
    ///     password is missing or wrong
    static @Nullable PrivateKey privateKey(String text, @Nullable String password) throws GeneralSecurityException {
        for (Block block : blocks(text)) {
            if (block.label().equals("PRIVATE KEY")) {
                return key(new PKCS8EncodedKeySpec(block.bytes()));
            }
            if (block.label().equals("ENCRYPTED PRIVATE KEY")) {
                if (password == null) {
                    throw new InvalidKeyException("the private key is encrypted and has no password");
                }
                return key(decrypted(block.bytes(), password));
            }
            if (block.label().endsWith("PRIVATE KEY")) {
                throw new InvalidKeyException(
                        "the private key is not in PKCS#8; 'openssl pkcs8 -topk8' turns it into that");
            }
        }
        return null;
    }

    private static PrivateKey key(PKCS8EncodedKeySpec spec) throws GeneralSecurityException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException e) {
                // Only the key's own factory takes it.
                continue;
            }
        }
        throw new InvalidKeyException("the private key is none of " + String.join(", ", ALGORITHMS));
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] bytes, String password) throws GeneralSecurityException {
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
            // Of the newer scheme (PBES2) only the parameters tell which one it is.
            String algorithm = info.getAlgParameters() != null
                            && info.getAlgName().matches("PBES2|1\\.2\\.840\\.113549\\.1\\.5\\.13")
                    ? info.getAlgParameters().toString()
                    : info.getAlgName();
            PBEKeySpec secret = new PBEKeySpec(password.toCharArray());
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(secret),
                    info.getAlgParameters());
            return info.getKeySpec(cipher);
        } catch (IOException | InvalidKeySpecException | InvalidKeyException e) {
            throw new InvalidKeyException("the password does not decrypt the private key", e);
        }
    }
}
