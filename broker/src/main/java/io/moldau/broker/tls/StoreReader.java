package io.moldau.broker.tls;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.TlsKeys;
import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads what a listener's settings name: the node's key and certificates, and those it trusts. Reads files, so it
/// belongs to a thread that may wait. Every refusal is one sentence or two with the setting, what is wrong and what to
/// do.
public final class StoreReader {

    private final ListenerSettings settings;
    private final List<Path> files = new ArrayList<>();

    private StoreReader(ListenerSettings settings) {
        this.settings = settings;
    }

    /// @param needsKey whether the node accepts connections there, and so must have a certificate
    /// @throws ConfigException if settings contradict each other, or something cannot be read or used
    public static TlsMaterial read(ListenerSettings settings, boolean needsKey) {
        StoreReader reader = new StoreReader(settings);
        KeyEntry own = reader.own();
        if (own == null && needsKey) {
            throw new ConfigException("Listener " + settings.name()
                    + " uses TLS and has no certificate. Set ssl.keystore.location, or listener.name."
                    + settings.name().toLowerCase(Locale.ROOT) + ".ssl.keystore.location, to a key store.");
        }
        List<X509Certificate> trusted = reader.trusted();
        return new TlsMaterial(
                own == null ? null : own.key(), own == null ? List.of() : own.chain(), trusted, reader.files);
    }

    /// The files that the settings name, whether they are there or not.
    static List<Path> files(ListenerSettings settings) {
        List<Path> files = new ArrayList<>();
        for (ConfigKey<String> key : List.of(TlsKeys.KEYSTORE_LOCATION, TlsKeys.TRUSTSTORE_LOCATION)) {
            String location = settings.find(key);
            if (location != null && !location.isEmpty()) {
                try {
                    files.add(Path.of(location));
                } catch (InvalidPathException e) {
                    // No file has such a name. Reading the store says so.
                    continue;
                }
            }
        }
        return files;
    }

    private record KeyEntry(PrivateKey key, List<X509Certificate> chain) {

        long notAfter() {
            return chain.getFirst().getNotAfter().getTime();
        }
    }

    private @Nullable String text(ConfigKey<String> key) {
        String value = settings.find(key);
        return value == null || value.isEmpty() ? null : value;
    }

    private boolean isPem(ConfigKey<String> type) {
        return settings.get(type).equalsIgnoreCase("PEM");
    }

    private ConfigException refused(ConfigKey<?> key, String reason) {
        return new ConfigException(
                "Configuration " + settings.nameOf(key) + " of listener " + settings.name() + ": " + reason);
    }

    // --- the node's own

    private @Nullable KeyEntry own() {
        String key = text(TlsKeys.KEYSTORE_KEY);
        String chain = text(TlsKeys.KEYSTORE_CERTIFICATE_CHAIN);
        String location = text(TlsKeys.KEYSTORE_LOCATION);
        String password = text(TlsKeys.KEYSTORE_PASSWORD);
        boolean pem = isPem(TlsKeys.KEYSTORE_TYPE);
        if (key != null || chain != null) {
            if (!pem) {
                throw refused(
                        TlsKeys.KEYSTORE_TYPE,
                        "a key or certificate given as text is PEM. Set it to PEM, or name a file by"
                                + " ssl.keystore.location instead.");
            }
            if (location != null) {
                throw refused(
                        TlsKeys.KEYSTORE_LOCATION,
                        "ssl.keystore.key or ssl.keystore.certificate.chain is set too. Keep the file or the text.");
            }
            if (key == null || chain == null) {
                throw refused(
                        key == null ? TlsKeys.KEYSTORE_KEY : TlsKeys.KEYSTORE_CERTIFICATE_CHAIN,
                        "it is missing; ssl.keystore.key and ssl.keystore.certificate.chain need each other.");
            }
        }
        if (pem && password != null) {
            throw refused(TlsKeys.KEYSTORE_PASSWORD, "a PEM key store has no password. Set ssl.key.password instead.");
        }
        if (key != null) {
            return pemEntry(TlsKeys.KEYSTORE_KEY, key, Objects.requireNonNull(chain));
        }
        if (location == null) {
            if (password != null) {
                throw refused(TlsKeys.KEYSTORE_PASSWORD, "there is no key store for it. Set ssl.keystore.location.");
            }
            return null;
        }
        if (!pem && password == null) {
            throw refused(TlsKeys.KEYSTORE_LOCATION, "the key store has no password. Set ssl.keystore.password.");
        }
        byte[] bytes = read(TlsKeys.KEYSTORE_LOCATION, location, true);
        if (pem) {
            String text = new String(bytes, StandardCharsets.UTF_8);
            return pemEntry(TlsKeys.KEYSTORE_LOCATION, text, text);
        }
        return storeEntry(bytes, location, Objects.requireNonNull(password));
    }

    private KeyEntry pemEntry(ConfigKey<?> from, String keyText, String chainText) {
        try {
            PrivateKey key = Pem.privateKey(keyText, text(TlsKeys.KEY_PASSWORD));
            if (key == null) {
                throw refused(from, "there is no private key in it. It must have a PEM block 'PRIVATE KEY'.");
            }
            List<X509Certificate> chain = Pem.certificates(chainText);
            if (chain.isEmpty()) {
                throw refused(from, "there is no certificate in it. It must have a PEM block 'CERTIFICATE'.");
            }
            return checked(from, new KeyEntry(key, chain));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw refused(from, e.getMessage() + ". Check the text and at ssl.key.password.");
        }
    }

    private KeyEntry storeEntry(byte[] bytes, String location, String password) {
        KeyStore store = open(TlsKeys.KEYSTORE_LOCATION, TlsKeys.KEYSTORE_TYPE, bytes, location, password);
        String keyPassword = Objects.requireNonNullElse(text(TlsKeys.KEY_PASSWORD), password);
        KeyEntry best = null;
        try {
            for (String alias : Collections.list(store.aliases())) {
                Key key = store.isKeyEntry(alias) ? store.getKey(alias, keyPassword.toCharArray()) : null;
                if (key instanceof PrivateKey own) {
                    KeyEntry entry = new KeyEntry(own, x509(store.getCertificateChain(alias)));
                    // During a renewal a store may hold the old one beside the new.
                    best = best == null || entry.notAfter() > best.notAfter() ? entry : best;
                }
            }
        } catch (UnrecoverableKeyException e) {
            throw refused(
                    TlsKeys.KEY_PASSWORD,
                    "it does not open the private key in " + location + ". Set the key's password.");
        } catch (GeneralSecurityException e) {
            throw refused(TlsKeys.KEYSTORE_LOCATION, location + " cannot be used: " + e.getMessage() + ".");
        }
        if (best == null) {
            throw refused(
                    TlsKeys.KEYSTORE_LOCATION, location + " has no private key. Import key and certificate together.");
        }
        return checked(TlsKeys.KEYSTORE_LOCATION, best);
    }

    private static List<X509Certificate> x509(Certificate[] certificates) {
        return Arrays.stream(certificates)
                .filter(X509Certificate.class::isInstance)
                .map(X509Certificate.class::cast)
                .toList();
    }

    /// A key and a certificate that do not belong together would only show when the first client comes.
    private KeyEntry checked(ConfigKey<?> from, KeyEntry entry) {
        String algorithm = switch (entry.key().getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
            default -> null;
        };
        if (algorithm == null) {
            return entry;
        }
        try {
            byte[] text = "moldau".getBytes(StandardCharsets.US_ASCII);
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(entry.key());
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(entry.chain().getFirst().getPublicKey());
            signature.update(text);
            if (signature.verify(signed)) {
                return entry;
            }
        } catch (GeneralSecurityException e) {
            throw refused(from, "the private key does not belong to the certificate (" + e.getMessage() + ").");
        }
        throw refused(from, "the private key does not belong to the first certificate. Put that one first.");
    }

    // --- those it trusts

    private @Nullable List<X509Certificate> trusted() {
        String text = text(TlsKeys.TRUSTSTORE_CERTIFICATES);
        String location = text(TlsKeys.TRUSTSTORE_LOCATION);
        String password = text(TlsKeys.TRUSTSTORE_PASSWORD);
        boolean pem = isPem(TlsKeys.TRUSTSTORE_TYPE);
        if (text != null && !pem) {
            throw refused(
                    TlsKeys.TRUSTSTORE_TYPE,
                    "certificates given as text are PEM. Set it to PEM, or name a file by ssl.truststore.location"
                            + " instead.");
        }
        if (text != null && location != null) {
            throw refused(
                    TlsKeys.TRUSTSTORE_LOCATION, "ssl.truststore.certificates is set too. Keep the file or the text.");
        }
        if (pem && password != null) {
            throw refused(TlsKeys.TRUSTSTORE_PASSWORD, "PEM certificates have no password. Remove it.");
        }
        if (text == null && location == null) {
            if (password != null) {
                throw refused(
                        TlsKeys.TRUSTSTORE_PASSWORD, "there is no trust store for it. Set ssl.truststore.location.");
            }
            return null;
        }
        ConfigKey<?> from = text != null ? TlsKeys.TRUSTSTORE_CERTIFICATES : TlsKeys.TRUSTSTORE_LOCATION;
        List<X509Certificate> trusted = new ArrayList<>();
        try {
            if (text != null) {
                trusted.addAll(Pem.certificates(text));
            } else {
                byte[] bytes = read(TlsKeys.TRUSTSTORE_LOCATION, Objects.requireNonNull(location), false);
                if (pem) {
                    trusted.addAll(Pem.certificates(new String(bytes, StandardCharsets.UTF_8)));
                } else {
                    KeyStore store = open(from, TlsKeys.TRUSTSTORE_TYPE, bytes, location, password);
                    for (String alias : Collections.list(store.aliases())) {
                        // As in the JDK, the certificate of a key entry is trusted too.
                        if (store.getCertificate(alias) instanceof X509Certificate authority) {
                            trusted.add(authority);
                        }
                    }
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw refused(from, "the certificates cannot be read: " + e.getMessage() + ".");
        }
        if (trusted.isEmpty()) {
            throw refused(
                    from,
                    "there is no trusted certificate in it. Import the certificate authority's"
                            + (pem ? "." : ", and check ssl.truststore.password."));
        }
        return trusted;
    }

    // --- files

    private KeyStore open(
            ConfigKey<?> from, ConfigKey<String> type, byte[] bytes, String location, @Nullable String password) {
        try {
            KeyStore store = KeyStore.getInstance(settings.get(type).toUpperCase(Locale.ROOT));
            store.load(new ByteArrayInputStream(bytes), password == null ? null : password.toCharArray());
            return store;
        } catch (IOException e) {
            boolean wrongPassword = e.getCause() instanceof UnrecoverableKeyException;
            throw refused(
                    from,
                    wrongPassword
                            ? "the password does not open " + location + ". Check "
                                    + type.name().replace(".type", ".password") + "."
                            : location + " is not a store of type " + settings.get(type) + " (" + e.getMessage()
                                    + "). Check " + type.name() + ".");
        } catch (GeneralSecurityException e) {
            throw refused(from, location + " cannot be used: " + e.getMessage() + ".");
        }
    }

    private byte[] read(ConfigKey<?> key, String location, boolean secret) {
        try {
            Path file = Path.of(location);
            files.add(file);
            byte[] bytes = Files.readAllBytes(file);
            if (secret && isReadByOthers(file)) {
                throw refused(
                        key,
                        "every user of this machine can read " + location
                                + ", which holds a private key. Run 'chmod o-r " + location + "'.");
            }
            return bytes;
        } catch (NoSuchFileException | InvalidPathException e) {
            throw refused(key, "there is no file " + location + ". Name an existing one.");
        } catch (IOException e) {
            throw refused(
                    key,
                    location + " cannot be read (" + e.getClass().getSimpleName()
                            + "). Make it readable for the user that runs this node.");
        }
    }

    private static boolean isReadByOthers(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }
}
