package io.moldau.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.tls.TestAuthority;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands against a node with a listener of each security protocol.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredNodeTest {

    private static final String JAAS =
            "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final Map<String, String> FRAGMENTS = Map.of(
            "alice", JAAS + " username=\"alice\" password=\"planted-password\";",
            "wrong", JAAS + " username=\"alice\" password=\"planted-other\";",
            "unquoted", JAAS + " username=alice password=planted planted-rest;",
            "plain", "sasl.mechanism=PLAIN");

    private Path folder = Path.of("");
    private @Nullable AdministeredNode node;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        var authority = new TestAuthority("CN=cluster");
        authority.pemFile(folder.resolve("authority.pem"));
        var settings = new HashMap<>(Map.of(
                "listeners",
                        "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
                "log.dirs", folder.resolve("data").toString(),
                "admin.listener", "http://127.0.0.1:0",
                "admin.token", "planted-admin-token-0123",
                "delegation.token.secret.key", "planted-token-key",
                "sasl.enabled.mechanisms", "PLAIN",
                "ssl.keystore.location",
                        authority
                                .issue("CN=node", "127.0.0.1")
                                .store(folder.resolve("node.p12"))
                                .toString(),
                "ssl.keystore.password", TestAuthority.PASSWORD));
        for (String listener : List.of("sasl_plaintext", "sasl_ssl")) {
            settings.put(
                    "listener.name." + listener + ".plain.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"planted-password\";");
        }
        node = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(Duration.ofSeconds(60));
    }

    @AfterAll
    void stop() {
        Objects.requireNonNull(node).close();
    }

    /// @param settings client properties and names of [#FRAGMENTS], separated by blanks
    /// @return the exit status, then what was printed
    private String run(String command, String listener, String settings) throws IOException {
        Path file = Files.write(
                folder.resolve("client.properties"),
                Stream.of(settings.split(" ", -1))
                        .map(word -> word.equals("trust")
                                ? "ssl.truststore.type=PEM\nssl.truststore.location=" + folder.resolve("authority.pem")
                                : FRAGMENTS.getOrDefault(word, word))
                        .toList());
        int port = Objects.requireNonNull(node).node().listeners().stream()
                .filter(it -> it.listenerName().equals(listener))
                .findFirst()
                .orElseThrow()
                .port();
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        String line = command + " -b 127.0.0.1:" + port + " --command-config " + file;
        return Tool.run(new ByteArrayInputStream("planted-record\n".getBytes(UTF_8)), out, out, line.split(" ", -1))
                + " " + printed;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SASL_PLAINTEXT | security.protocol=PLAINTEXT | requires SASL authentication
            SASL_SSL | security.protocol=SSL trust | security.protocol=SASL_SSL, sasl.mechanism (PLAIN)
            SSL | security.protocol=PLAINTEXT | requires TLS
            SASL_SSL | security.protocol=SASL_PLAINTEXT plain alice | requires TLS
            PLAINTEXT | security.protocol=SSL trust | does not use TLS
            PLAINTEXT | security.protocol=SASL_PLAINTEXT plain alice | does not expect SASL
            SSL | security.protocol=SSL | TLS handshake failed
            SSL | security.protocol=SSL ssl.truststore.location=/no/such.jks | /no/such.jks
            SASL_PLAINTEXT | security.protocol=SASL_PLAINTEXT plain wrong | Authentication failed
            SASL_PLAINTEXT | security.protocol=SASL_PLAINTEXT plain unquoted | sasl.jaas.config is malformed
            SASL_PLAINTEXT | security.protocol=SASL_PLAINTEXT plain | sasl.jaas.config is not set
            SASL_PLAINTEXT | security.protocol=SASL_PLAINTEXT sasl.mechanism=plain alice | sasl.mechanism=PLAIN
            SASL_PLAINTEXT | security.protocol=sasl_plaintext sasl.username=alice sasl.password=planted | belongs to kcat
            """)
    void aFailureToConnectIsNamed(String listener, String settings, String cause) throws IOException {
        assertThat(run("topics list", listener, settings))
                .startsWith("1 ")
                .contains(cause)
                .doesNotContain("planted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"produce words", "consume words -e"})
    void producerAndConsumerNameAWrongPassword(String command) throws IOException {
        assertThat(run(command, "SASL_PLAINTEXT", "security.protocol=SASL_PLAINTEXT plain wrong"))
                .startsWith("1 ")
                .contains("Authentication failed");
    }

    @Test
    void aSupportBundleHasNeitherSecretsNorRecords() throws IOException {
        String client = "security.protocol=SASL_SSL plain alice trust";
        assertThat(run("produce words", "SASL_SSL", client)).startsWith("0 ");
        assertThat(run("users add bob", "SASL_SSL", client)).startsWith("0 ");
        Path bundle = folder.resolve("bundle.zip");
        String command = "support-bundle -o " + bundle + " --node "
                + Objects.requireNonNull(node).adminUrl();
        assertThat(run(command, "SASL_SSL", client)).startsWith("0 ").doesNotContain("errors.txt");

        var all = new StringBuilder();
        try (var zip = new ZipFile(bundle.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                all.append(entry.getName())
                        .append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        assertThat(all.toString())
                .contains(
                        "doctor.json",
                        "metrics.txt",
                        "cluster.json",
                        "\"words\"",
                        "\"ssl.keystore.password\": \"(hidden)\"")
                .doesNotContain("planted", TestAuthority.PASSWORD);
        assertThat(run(command, "SASL_SSL", client)).startsWith("1 ").contains("already exists");
    }
}
