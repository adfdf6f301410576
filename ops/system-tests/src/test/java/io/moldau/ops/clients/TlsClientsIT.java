package io.moldau.ops.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.tls.TestAuthority;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Client libraries and our own commands, over TLS, to a node that wants to see everybody's certificate.
@RunsIn({Part.CI, Part.CLIENTS})
class TlsClientsIT {

    private static final TestAuthority AUTHORITY = new TestAuthority("CN=authority");

    @TempDir
    private static Path folder;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        Path keys = AUTHORITY.issue("CN=node", "localhost", "127.0.0.1").store(folder.resolve("node.p12"));
        AUTHORITY.pemFile(folder.resolve("authority.pem"));
        TestAuthority.Identity client = AUTHORITY.issue("CN=client");
        Files.writeString(folder.resolve("client.key"), client.keyPem());
        Files.writeString(folder.resolve("client.pem"), client.chainPem());
        client.pemFile(folder.resolve("client-both.pem"));
        node = NodeProcess.start(
                folder.resolve("data"),
                "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL",
                "security.inter.broker.protocol=SSL",
                "ssl.keystore.type=PKCS12",
                "ssl.keystore.location=" + keys,
                "ssl.keystore.password=" + TestAuthority.PASSWORD,
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + folder.resolve("authority.pem"),
                "ssl.client.auth=required");
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void librariesOfPython() {
        assertAllHold(ClientScript.python("confluent_kafka, kafka", "tls_checks.py"), 4);
    }

    @Test
    void librariesOfNode() {
        assertAllHold(ClientScript.node("tls_checks.cjs"), 4);
    }

    private static void assertAllHold(ClientScript script, int checks) {
        assertThat(script.run(node.bootstrap(), "tls", folder.toString()))
                .hasSize(checks)
                .allSatisfy(line -> assertThat(line).startsWith("ok "));
    }

    @Test
    void kcat() throws Exception {
        String[] tls = {
            "-X", "security.protocol=SSL",
            "-X", "ssl.ca.location=" + folder.resolve("authority.pem"),
            "-X", "ssl.certificate.location=" + folder.resolve("client.pem"),
            "-X", "ssl.key.location=" + folder.resolve("client.key")
        };
        String program = ClientTools.kcat();
        assertThat(said("over TLS\n", tls, program, "-q", "-b", node.bootstrap(), "-P", "-t", "kcat"))
                .isEmpty();
        assertThat(said("", tls, program, "-q", "-b", node.bootstrap(), "-C", "-t", "kcat", "-o", "beginning", "-e"))
                .isEqualTo("over TLS\n");
    }

    /// They take the properties that Kafka's own tools take.
    @Test
    void commandsOfOurOwn() throws Exception {
        Path properties = Files.write(
                folder.resolve("client.properties"),
                List.of(
                        "security.protocol=SSL",
                        "ssl.truststore.type=PEM",
                        "ssl.truststore.location=" + folder.resolve("authority.pem"),
                        "ssl.keystore.type=PEM",
                        "ssl.keystore.location=" + folder.resolve("client-both.pem")));
        String launcher = NodeProcess.launcher().toString();
        String[] to = {"--bootstrap-server", node.bootstrap(), "--command-config", properties.toString()};
        assertThat(said("", to, launcher, "topics", "create", "ours")).contains("ours");
        assertThat(said("", to, launcher, "topics", "list")).contains("ours");
    }

    private static String said(String input, String[] more, String... command) throws Exception {
        var words = new ArrayList<>(List.of(command));
        words.addAll(List.of(more));
        return Ran.of(new ProcessBuilder(words), input).succeeded();
    }
}
