package io.moldau.ops.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.tls.TestAuthority;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Passwords that can be recognised go into a node by every way there is, and come out by none: not by its log at the
/// finest level, its metrics, its HTTP interface, its descriptions of settings or its errors.
@RunsIn({Part.CI, Part.CLIENTS})
class SecretsIT {

    /// What all of them have in them.
    private static final String MARK = "Planted7";

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String ADMIN_TOKEN = MARK + "-admin-token-of-this-node";

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    private final List<String> seen = new ArrayList<>();
    private String bootstrap = "";

    private Map<String, Object> client(String mechanism, String module, String user, String password) {
        return Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                module + "username=\"" + user + "\" password=\"" + password + "\";");
    }

    private Path settings(int adminPort) throws Exception {
        Path keys = new TestAuthority("CN=authority")
                .issue("CN=node", "localhost", "127.0.0.1")
                .store(folder.resolve("node.p12"));
        String tls = "127.0.0.1:" + NodeProcess.freePort();
        return Files.write(
                folder.resolve("node.properties"),
                List.of(
                        "node.id=1",
                        "log.dirs=" + folder.resolve("data"),
                        "listeners=SASL://" + bootstrap + ",TLS://" + tls + ",CONTROLLER://127.0.0.1:0",
                        "listener.security.protocol.map=SASL:SASL_PLAINTEXT,TLS:SSL,CONTROLLER:PLAINTEXT",
                        "inter.broker.listener.name=SASL",
                        "sasl.mechanism.inter.broker.protocol=PLAIN",
                        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
                        "listener.name.sasl.plain.sasl.jaas.config=" + PLAIN + "username=\"broker\" password=\"" + MARK
                                + "-broker\" user_broker=\"" + MARK + "-broker\" user_alice=\"" + MARK + "-alice\";",
                        "moldau.initial.scram.users=SCRAM-SHA-256=[name=carol,password=" + MARK + "-carol]",
                        "delegation.token.secret.key=" + MARK + "-of-the-cluster",
                        "ssl.keystore.type=PKCS12",
                        "ssl.keystore.location=" + keys,
                        "ssl.keystore.password=" + TestAuthority.PASSWORD,
                        "admin.listener=http://127.0.0.1:" + adminPort,
                        "admin.token=" + ADMIN_TOKEN,
                        // With one there is an audit trail of changes.
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS;User:broker;User:alice"));
    }

    @Test
    void nothingTellsAPassword() throws Exception {
        bootstrap = "127.0.0.1:" + NodeProcess.freePort();
        int adminPort = NodeProcess.freePort();
        try (var node = NodeProcess.startWithFile(settings(adminPort))) {
            try (var admin = Admin.create(client("PLAIN", PLAIN, "alice", MARK + "-alice"))) {
                makeTalkative(admin);
                administer(admin);
            }
            try (var carol = Admin.create(client("SCRAM-SHA-256", SCRAM, "carol", MARK + "-carol"))) {
                assertThat(carol.describeCluster().nodes().get()).hasSize(1);
            }
            isRefused(client("PLAIN", PLAIN, "alice", MARK + "-wrong"));
            isRefused(client("SCRAM-SHA-256", SCRAM, "carol", MARK + "-wrong"));
            askEverything("http://127.0.0.1:" + adminPort);
            node.stop();
            // It did talk, or this shows nothing.
            assertThat(node.output()).contains("DEBUG", "alice", "\"what\":\"changed\"");
            seen.add(node.output());
        }
        assertThat(seen).allSatisfy(SecretsIT::hasNoSecret);
    }

    /// Neither as text nor as the bytes of a message, however those are shown.
    private static void hasNoSecret(String text) {
        byte[] mark = MARK.getBytes(StandardCharsets.UTF_8);
        String login = Base64.getEncoder().encodeToString(("\0alice\0" + MARK).getBytes(StandardCharsets.UTF_8));
        String numbers = Arrays.toString(mark);
        for (String secret : List.of(
                MARK,
                TestAuthority.PASSWORD,
                HexFormat.of().formatHex(mark),
                numbers.substring(1, numbers.length() - 1),
                login.substring(0, 16))) {
            int at = text.indexOf(secret);
            assertThat(at < 0 ? "" : text.substring(Math.max(0, at - 300), Math.min(text.length(), at + 60)))
                    .as("what has a secret in it")
                    .isEmpty();
        }
    }

    private static void makeTalkative(Admin admin) throws Exception {
        var root = new AlterConfigOp(new ConfigEntry("root", "TRACE"), OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"), List.of(root)))
                .all()
                .get();
    }

    private void administer(Admin admin) throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "dave", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), MARK + "-dave")))
                .all()
                .get();
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        // One that is good, and some that are not.
        alter(admin, broker, "listener.name.tls.ssl.keystore.password", TestAuthority.PASSWORD);
        assertThat(seen).containsExactly("listener.name.tls.ssl.keystore.password was taken");
        alter(admin, broker, "listener.name.tls.ssl.keystore.password", MARK + "-of-no-store");
        alter(admin, broker, "listener.name.tls.ssl.keystore.key", MARK + "-no-key");
        alter(admin, broker, "listener.name.sasl.plain.sasl.jaas.config", PLAIN + "user_x=\"" + MARK);
        alter(admin, broker, "admin.token", MARK + "-other");
        var described = admin.describeConfigs(
                        List.of(broker, new ConfigResource(ConfigResource.Type.BROKER, "")),
                        new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true))
                .all()
                .get();
        assertThat(Objects.requireNonNull(described.get(broker)).get("admin.token"))
                .satisfies(entry -> assertThat(entry.isSensitive()).isTrue())
                .satisfies(entry -> assertThat(entry.value()).isNull());
        seen.add(described.toString());
    }

    private void alter(Admin admin, ConfigResource resource, String key, String value) throws InterruptedException {
        var change = new AlterConfigOp(new ConfigEntry(key, value), OpType.SET);
        try {
            admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                    .all()
                    .get();
            seen.add(key + " was taken");
        } catch (ExecutionException e) {
            seen.add(String.valueOf(e.getCause()));
        }
    }

    private void isRefused(Map<String, Object> settings) {
        try (var admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get(20, TimeUnit.SECONDS))
                    .satisfies(refusal -> seen.add(String.valueOf(refusal.getCause())))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    /// Everything the HTTP interface describes, with the token, without it, and with a wrong one.
    private void askEverything(String url) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            JsonNode description = JSON.readTree(
                    get(http, url + "/api/openapi.json", ADMIN_TOKEN).body());
            var paths = new ArrayList<>(List.of("/", "/console/app.js"));
            description.get("paths").propertyNames().forEach(paths::add);
            assertThat(paths).contains("/metrics", "/api/v1/brokers/{broker}/configs");
            var values = new HashMap<>(Map.of("{broker}", "1", "{partition}", "0", "{group}", "g"));
            values.put("{topic}", "__consumer_offsets");
            for (String path : paths) {
                String asked = path;
                for (var value : values.entrySet()) {
                    asked = asked.replace(value.getKey(), value.getValue());
                }
                for (String token : List.of(ADMIN_TOKEN, MARK + "-wrong")) {
                    HttpResponse<String> answer = get(http, url + asked, token);
                    seen.add(answer.headers().map() + answer.body());
                }
            }
        }
    }

    private static HttpResponse<String> get(HttpClient http, String url, String token)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Authorization", "Bearer " + token)
                        .build(),
                BodyHandlers.ofString());
    }
}
