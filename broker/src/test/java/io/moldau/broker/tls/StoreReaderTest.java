package io.moldau.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.config.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.util.HashMap;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreReaderTest {

    private static final String PASSWORD = TestAuthority.PASSWORD;
    private static final TestAuthority AUTHORITY = new TestAuthority("CN=authority");
    private static final TestAuthority.Identity NODE = AUTHORITY.issue("CN=node", "localhost");

    @TempDir
    private Path directory;

    private static ListenerSettings settings(Object... keysAndValues) {
        Map<String, String> settings = new HashMap<>();
        settings.put("listeners", "SSL://localhost:0,CONTROLLER://localhost:0");
        settings.put("inter.broker.listener.name", "SSL");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i].toString(), keysAndValues[i + 1].toString());
        }
        return NodeConfig.fromProperties(settings).listener("SSL");
    }

    private static TlsMaterial read(Object... keysAndValues) {
        return StoreReader.read(settings(keysAndValues), true);
    }

    private static void assertRefused(String said, Object... keysAndValues) {
        assertThatThrownBy(() -> read(keysAndValues))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(said)
                .hasMessageContaining("SSL")
                .hasMessageNotContaining(PASSWORD)
                .satisfies(refusal -> assertThat(refusal.getMessage()).doesNotContain("\n"));
    }

    private void assertIsNode(TlsMaterial read) {
        assertThat(read.key()).isEqualTo(NODE.key());
        assertThat(read.chain()).isEqualTo(NODE.chain());
        assertThat(read.trusted()).containsExactly(AUTHORITY.certificate());
    }

    @Test
    void storesOfEveryTypeAreRead() throws Exception {
        Path trusted = AUTHORITY.trustStore(directory.resolve("trust.p12"));
        for (String type : new String[] {"JKS", "PKCS12"}) {
            assertIsNode(read(
                    "ssl.keystore.type", type,
                    "ssl.keystore.location", NODE.store(directory.resolve(type), type),
                    "ssl.keystore.password", PASSWORD,
                    "ssl.truststore.location", trusted,
                    "ssl.truststore.password", PASSWORD));
        }
        assertIsNode(read(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                NODE.pemFile(directory.resolve("node.pem")),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                AUTHORITY.pemFile(directory.resolve("trust.pem"))));
        assertIsNode(read(
                "listener.name.ssl.ssl.keystore.type", "PEM",
                "listener.name.ssl.ssl.keystore.key", NODE.keyPem(),
                "listener.name.ssl.ssl.keystore.certificate.chain", NODE.chainPem(),
                "ssl.truststore.type", "PEM",
                "ssl.truststore.certificates", AUTHORITY.pem()));
    }

    @Test
    void anEncryptedKeyNeedsItsPassword() throws Exception {
        String encrypted = encrypted(NODE.key());
        Object[] settings = {
            "ssl.keystore.type",
            "PEM",
            "ssl.keystore.key",
            encrypted,
            "ssl.keystore.certificate.chain",
            NODE.chainPem(),
            "ssl.key.password",
            PASSWORD
        };
        assertThat(read(settings).key()).isEqualTo(NODE.key());
        settings[7] = "wrong";
        assertRefused("the password does not decrypt the private key", settings);
        settings[7] = "";
        assertRefused("the private key is encrypted and has no password", settings);
    }

    private static String encrypted(PrivateKey key) throws Exception {
        String algorithm = "PBEWithHmacSHA256AndAES_256";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(PASSWORD.toCharArray())));
        // PBES2, whose parameters say which cipher it is: the form that openssl writes.
        byte[] scheme = TestAuthority.oid(0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x05, 0x0d);
        return TestAuthority.pem(
                "ENCRYPTED PRIVATE KEY",
                TestAuthority.der(
                        0x30,
                        TestAuthority.der(0x30, scheme, cipher.getParameters().getEncoded()),
                        TestAuthority.der(0x04, cipher.doFinal(key.getEncoded()))));
    }

    @Test
    void whatIsMissingOrContradictsIsRefusedByName() throws Exception {
        Path store = NODE.store(directory.resolve("node.p12"));
        Path trusted = AUTHORITY.trustStore(directory.resolve("trust.p12"));
        assertRefused("Set ssl.keystore.location, or listener.name.ssl.ssl.keystore.location");
        assertRefused("Set ssl.keystore.password", "ssl.keystore.location", store);
        assertRefused("Set ssl.keystore.location", "ssl.keystore.password", PASSWORD);
        assertRefused("there is no file /nowhere", "ssl.keystore.location", "/nowhere", "ssl.keystore.password", "x");
        assertRefused("Check ssl.keystore.password", "ssl.keystore.location", store, "ssl.keystore.password", "wrong");
        assertRefused("has no private key", "ssl.keystore.location", trusted, "ssl.keystore.password", PASSWORD);
        assertRefused(
                "Set it to PEM", "ssl.keystore.key", NODE.keyPem(), "ssl.keystore.certificate.chain", NODE.chainPem());
        assertRefused("ssl.keystore.certificate.chain", "ssl.keystore.type", "PEM", "ssl.keystore.key", NODE.keyPem());
        assertRefused("Set ssl.key.password instead", "ssl.keystore.type", "PEM", "ssl.keystore.password", PASSWORD);
        assertRefused(
                "does not belong to the first certificate",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.key",
                AUTHORITY.issue("CN=other").keyPem(),
                "ssl.keystore.certificate.chain",
                NODE.chainPem());
        assertRefused(
                "is not a store of type JKS",
                "ssl.keystore.location",
                NODE.pemFile(directory.resolve("node.pem")),
                "ssl.keystore.password",
                PASSWORD);
        assertRefused(
                "Check ssl.truststore.password",
                "ssl.keystore.location",
                store,
                "ssl.keystore.password",
                PASSWORD,
                "ssl.truststore.location",
                trusted,
                "ssl.truststore.password",
                "wrong");
    }

    @Test
    void aKeyThatEverybodyCanReadIsRefused() throws Exception {
        Path file = NODE.pemFile(directory.resolve("node.pem"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertRefused("chmod o-r " + file, "ssl.keystore.type", "PEM", "ssl.keystore.location", file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(read("ssl.keystore.type", "PEM", "ssl.keystore.location", file)
                        .key())
                .isEqualTo(NODE.key());
    }
}
