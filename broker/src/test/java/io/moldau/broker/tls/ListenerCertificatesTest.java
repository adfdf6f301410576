package io.moldau.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.config.ConfigException;
import io.moldau.testing.MockTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListenerCertificatesTest {

    private final TestAuthority authority = new TestAuthority("CN=authority");
    private final TestAuthority.Identity first = authority.issue("CN=node", "localhost", "127.0.0.1");
    private final List<TlsMaterial> used = new ArrayList<>();
    private final MockTime time = new MockTime(Instant.now().toEpochMilli(), 0);

    @TempDir
    private Path directory;

    private Path file;
    private boolean libraryRefuses;
    private ListenerCertificates certificates;

    @BeforeEach
    void begin() throws Exception {
        file = first.pemFile(directory.resolve("node.pem"));
        certificates = certificates(Map.of());
    }

    private ListenerCertificates certificates(Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("listeners", "SSL://localhost:0,CONTROLLER://localhost:0");
        settings.put("inter.broker.listener.name", "SSL");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", file.toString());
        ListenerSettings listener = NodeConfig.fromProperties(settings).listener("SSL");
        return new ListenerCertificates(listener, true, new Library(), time);
    }

    private final class Library implements ListenerCertificates.User {

        @Override
        public void use(ListenerSettings settings, TlsMaterial material) {
            check(settings, material);
            used.add(material);
        }

        @Override
        public void check(ListenerSettings settings, TlsMaterial material) {
            if (libraryRefuses) {
                throw new ConfigException("the library refuses it");
            }
        }
    }

    private void lookTwice() {
        certificates.look();
        certificates.look();
    }

    private void assertInUse(TestAuthority.Identity identity) {
        assertThat(used.getLast().chain()).isEqualTo(identity.chain());
        assertThat(certificates.state().certificate())
                .isEqualTo(identity.chain().getFirst());
        assertThat(certificates.state().expiresMs())
                .isEqualTo(identity.chain().getFirst().getNotAfter().getTime());
    }

    private void assertKept(String reason) {
        assertInUse(first);
        assertThat(certificates.state().refusal()).contains(reason);
        assertThat(certificates.state().renewals()).isZero();
    }

    @Test
    void aNewFileIsUsedAtTheSecondLook() throws Exception {
        lookTwice();
        assertThat(used).hasSize(1);
        TestAuthority.Identity second = authority.issue("CN=node", "localhost", "127.0.0.1");
        second.pemFile(file);
        certificates.look();
        assertInUse(first);
        certificates.look();
        assertInUse(second);
        assertThat(certificates.state().renewals()).isEqualTo(1);
        // Written anew with the same content: nothing to do.
        second.pemFile(file);
        lookTwice();
        assertThat(used).hasSize(2);
    }

    @Test
    void whatCannotBeUsedLeavesTheOldOne() throws Exception {
        Files.writeString(file, "half of a fi");
        lookTwice();
        assertKept("no private key");

        Files.delete(file);
        lookTwice();
        assertKept("there is no file");

        authority
                .issue("CN=node", Instant.now().minusSeconds(60), "localhost", "127.0.0.1")
                .pemFile(file);
        lookTwice();
        assertKept("has expired");

        authority.issue("CN=other", "localhost", "127.0.0.1").pemFile(file);
        lookTwice();
        assertKept("ssl.allow.dn.changes");

        authority.issue("CN=node", "localhost").pemFile(file);
        lookTwice();
        assertKept("lacks the alternative names 127.0.0.1");

        TestAuthority.Identity good = authority.issue("CN=node", "localhost", "127.0.0.1");
        good.pemFile(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        lookTwice();
        assertKept("chmod");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        libraryRefuses = true;
        lookTwice();
        assertKept("the library refuses it");
        libraryRefuses = false;
        first.pemFile(file);
        lookTwice();
        assertInUse(first);
        assertThat(certificates.state().refusal()).isNull();
        good.pemFile(file);
        lookTwice();
        assertInUse(good);
    }

    @Test
    void otherNamesAreTakenWhereThatIsAllowed() throws Exception {
        certificates = certificates(Map.of("ssl.allow.dn.changes", "true", "ssl.allow.san.changes", "true"));
        TestAuthority.Identity other = authority.issue("CN=other", "elsewhere");
        other.pemFile(file);
        lookTwice();
        assertInUse(other);
    }

    @Test
    void settingsOfARunningNodeCount() throws Exception {
        TestAuthority.Identity second = authority.issue("CN=node", "localhost", "127.0.0.1");
        Path elsewhere = second.pemFile(directory.resolve("second.pem"));
        String key = "listener.name.ssl.ssl.keystore.location";
        certificates.change(Map.of(key, elsewhere + ".not"));
        assertKept("there is no file");
        // The file comes later than the setting.
        second.pemFile(Path.of(elsewhere + ".not"));
        lookTwice();
        assertInUse(second);
        certificates.change(Map.of("listener.name.other.ssl.keystore.location", "/nowhere"));
        assertInUse(first);
        assertThat(certificates.state().refusal()).isNull();
    }

    @Test
    void newSettingsCanBeJudgedBeforeTheyCount() throws Exception {
        String key = "listener.name.ssl.ssl.keystore.location";
        assertThat(certificates.reasonAgainst(Map.of(key, "/nowhere"))).contains(key, "there is no file /nowhere");
        assertThat(certificates.reasonAgainst(Map.of(key, "/no\0where"))).contains("there is no file");
        Path other = authority.issue("CN=other", "localhost", "127.0.0.1").pemFile(directory.resolve("other.pem"));
        assertThat(certificates.reasonAgainst(Map.of(key, other.toString()))).contains("ssl.allow.dn.changes");
        Path second = authority.issue("CN=node", "localhost", "127.0.0.1").pemFile(directory.resolve("second.pem"));
        assertThat(certificates.reasonAgainst(Map.of(key, second.toString()))).isNull();
        assertThat(certificates.reasonAgainst(Map.of("listener.name.other.ssl.keystore.location", "/nowhere")))
                .isNull();
        libraryRefuses = true;
        assertThat(certificates.reasonAgainst(Map.of(key, second.toString()))).contains("the library refuses it");
        // All that was only talk.
        assertInUse(first);
        assertThat(certificates.state().refusal()).isNull();
    }

    @Test
    void aPathThatNoFileCanHaveIsRefusedLikeOneThatIsNotThere() {
        certificates.change(Map.of("listener.name.ssl.ssl.keystore.location", "/no\0where"));
        assertKept("there is no file");
        lookTwice();
        assertInUse(first);
    }

    @Test
    void aNodeStartsWithAnExpiredCertificate() throws Exception {
        time.advance(Duration.ofDays(40));
        assertThat(certificates(Map.of()).state().certificate())
                .isEqualTo(first.chain().getFirst());
    }
}
