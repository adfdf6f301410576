package io.moldau.broker.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;

/// A certificate authority for the time of a test: certificates are made when they are needed, and none is ever
/// committed. Keys are of the curve P-256.
public final class TestAuthority {

    /// Of all stores made here.
    public static final String PASSWORD = "for-tests-only";

    private static final byte[] ECDSA_WITH_SHA256 = oid(0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02);
    private static final byte[] SUBJECT_ALTERNATIVE_NAME = oid(0x55, 0x1d, 0x11);
    private static final byte[] BASIC_CONSTRAINTS = oid(0x55, 0x1d, 0x13);
    private static final AtomicLong SERIALS = new AtomicLong(1);

    private final X500Principal name;
    private final KeyPair keys;
    private final X509Certificate certificate;

    /// @param name such as `CN=authority`
    public TestAuthority(String name) {
        this.name = new X500Principal(name);
        this.keys = keys();
        Instant now = Instant.now();
        this.certificate = certificate(
                this.name,
                keys.getPublic(),
                now.minus(1, ChronoUnit.DAYS),
                now.plus(365, ChronoUnit.DAYS),
                List.of(),
                true);
    }

    /// A key and the certificates that say whose it is.
    public record Identity(PrivateKey key, List<X509Certificate> chain) {

        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        public String chainPem() {
            return certificates(chain);
        }

        /// Key and certificates in one PEM file, put there at once.
        public Path pemFile(Path file) throws IOException {
            return write(file, (keyPem() + chainPem()).getBytes(StandardCharsets.US_ASCII));
        }

        /// A PKCS#12 store, which every reader of JKS takes as well.
        public Path store(Path file) throws IOException, GeneralSecurityException {
            return store(file, "PKCS12");
        }

        public Path store(Path file, String type) throws IOException, GeneralSecurityException {
            KeyStore store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setKeyEntry("own", key, PASSWORD.toCharArray(), chain.toArray(Certificate[]::new));
            return write(file, bytes(store));
        }
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /// The authority's certificate alone.
    public String pem() {
        return certificates(List.of(certificate));
    }

    public Path pemFile(Path file) throws IOException {
        return write(file, pem().getBytes(StandardCharsets.US_ASCII));
    }

    /// A store that trusts this authority.
    public Path trustStore(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", certificate);
        return write(file, bytes(store));
    }

    /// Valid from yesterday for thirty days.
    ///
    /// @param hosts names or addresses the certificate is for
    public Identity issue(String subject, String... hosts) {
        return issue(subject, Instant.now().plus(30, ChronoUnit.DAYS), hosts);
    }

    /// Valid for thirty days until then.
    public Identity issue(String subject, Instant until, String... hosts) {
        return issue(keys(), subject, until, hosts);
    }

    /// For a key of another type: `RSA`, `RSASSA-PSS`, `Ed25519`, `Ed448`, or a curve like `secp521r1`.
    public Identity issueWithKey(String type, String subject, String... hosts) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type.startsWith("secp") ? "EC" : type);
        if (type.startsWith("secp")) {
            generator.initialize(new ECGenParameterSpec(type));
        } else if (!type.startsWith("Ed")) {
            generator.initialize(2048);
        }
        return issue(generator.generateKeyPair(), subject, Instant.now().plus(30, ChronoUnit.DAYS), hosts);
    }

    private Identity issue(KeyPair own, String subject, Instant until, String... hosts) {
        X509Certificate issued = certificate(
                new X500Principal(subject),
                own.getPublic(),
                until.minus(31, ChronoUnit.DAYS),
                until,
                Arrays.asList(hosts),
                false);
        return new Identity(own.getPrivate(), List.of(issued, certificate));
    }

    private static KeyPair keys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private X509Certificate certificate(
            X500Principal subject, PublicKey key, Instant from, Instant until, List<String> hosts, boolean authority) {
        byte[] algorithm = der(0x30, ECDSA_WITH_SHA256);
        byte[] extensions = authority
                ? der(0x30, BASIC_CONSTRAINTS, der(0x01, new byte[] {-1}), der(0x04, der(0x30, der(0x01, new byte[] {-1
                }))))
                : new byte[0];
        if (!hosts.isEmpty()) {
            byte[] names = der(0x30, hosts.stream().map(TestAuthority::hostName).toArray(byte[][]::new));
            extensions = joined(extensions, der(0x30, SUBJECT_ALTERNATIVE_NAME, der(0x04, names)));
        }
        byte[] content = der(
                0x30,
                der(0xa0, der(0x02, new byte[] {2})),
                der(0x02, BigInteger.valueOf(SERIALS.getAndIncrement()).toByteArray()),
                algorithm,
                name.getEncoded(),
                der(0x30, time(from), time(until)),
                subject.getEncoded(),
                key.getEncoded(),
                extensions.length == 0 ? extensions : der(0xa3, der(0x30, extensions)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(content);
            byte[] signed = der(0x30, content, algorithm, der(0x03, joined(new byte[1], signature.sign())));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] hostName(String host) {
        if (!host.matches("[0-9.]+|.*:.*")) {
            return der(0x82, host.getBytes(StandardCharsets.US_ASCII));
        }
        try {
            return der(0x87, InetAddress.getByName(host).getAddress());
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static byte[] time(Instant instant) {
        String text = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'")
                .withZone(ZoneOffset.UTC)
                .format(instant);
        return der(0x17, text.substring(2).getBytes(StandardCharsets.US_ASCII));
    }

    static byte[] oid(int... bytes) {
        byte[] content = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            content[i] = (byte) bytes[i];
        }
        return der(0x06, content);
    }

    /// One element in DER: its tag, its length, what is in it.
    static byte[] der(int tag, byte[]... parts) {
        byte[] content = joined(parts);
        byte[] length = content.length < 128
                ? new byte[] {(byte) content.length}
                : content.length < 256
                        ? new byte[] {(byte) 0x81, (byte) content.length}
                        : new byte[] {(byte) 0x82, (byte) (content.length >> 8), (byte) content.length};
        return joined(new byte[] {(byte) tag}, length, content);
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    private static String certificates(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate each : certificates) {
            try {
                text.append(pem("CERTIFICATE", each.getEncoded()));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
        return text.toString();
    }

    static String pem(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes) + "\n-----END " + label
                + "-----\n";
    }

    private static byte[] bytes(KeyStore store) throws IOException, GeneralSecurityException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, PASSWORD.toCharArray());
        return bytes.toByteArray();
    }

    /// For its owner only, and whole from the first moment, as those who renew certificates do it.
    private static Path write(Path file, byte[] bytes) throws IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(beside);
        Files.createFile(beside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (OutputStream out = Files.newOutputStream(beside)) {
            out.write(bytes);
        }
        return Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
