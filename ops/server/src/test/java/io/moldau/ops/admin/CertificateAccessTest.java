package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.tls.TestAuthority;
import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.testing.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The admin listener of a node whose clients authenticate with certificates, which the console cannot check.
class CertificateAccessTest {
    private static final String RECORDS = "/api/v1/topics/payroll/records";

    @AutoClose
    private final HttpClient http = HttpClient.newHttpClient();

    private final Map<String, String> tls = new HashMap<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void issueCertificates() throws Exception {
        var authority = new TestAuthority("CN=authority");
        Path identity = authority.issue("CN=node", "127.0.0.1").pemFile(folder.resolve("node.pem"));
        tls.put("ssl.keystore.type", "PEM");
        tls.put("ssl.keystore.location", identity.toString());
        tls.put("ssl.truststore.type", "PEM");
        tls.put(
                "ssl.truststore.location",
                authority.pemFile(folder.resolve("ca.pem")).toString());
    }

    @Test
    void withoutATokenOnlyHealthAndWhatCommandsReadAreServed() throws Exception {
        try (var node = start(Map.of("ssl.client.auth", "required"))) {
            for (String path : List.of(
                    "/",
                    RECORDS,
                    "/api/v1/topics/payroll/find?key=a",
                    "/api/v1/topics/payroll/partitions/0/records",
                    "/api/v1/topics/payroll%2Fpartitions%2F0%2Freplica%2Fwhy",
                    "/api/v1/brokers/1/configs",
                    "/api/v1/groups")) {
                HttpResponse<String> response = get(node, path);
                assertThat(response.statusCode()).as(path).isEqualTo(403);
                assertThat(response.body()).contains("set admin.token");
            }
            for (String path : List.of(
                    "/live",
                    "/ready",
                    "/metrics",
                    "/api/v1/cluster",
                    "/api/v1/topics/payroll/partitions/0/replica/why")) {
                Await.until(path, () -> get(node, path).statusCode() == 200);
            }
        }
    }

    @Test
    void theTokenOpensTheConsole() throws Exception {
        String token = "a-token-of-20-letters";
        try (var node = start(Map.of("ssl.client.auth", "required", "admin.token", token))) {
            assertThat(get(node, RECORDS).statusCode()).isEqualTo(401);
            var request = request(node, RECORDS).header("Authorization", "Bearer " + token);
            Await.until(
                    "the records",
                    () -> http.send(request.build(), BodyHandlers.discarding()).statusCode() == 200);
        }
    }

    @Test
    void aListenerWithoutAuthenticationKeepsItOpen() throws Exception {
        try (var node = start(
                Map.of("ssl.client.auth", "required", "listeners", "SSL://127.0.0.1:0,PLAINTEXT://127.0.0.1:0"))) {
            Await.until("the records", () -> get(node, RECORDS).statusCode() == 200);
        }
    }

    @Test
    void itClosesWhenCertificatesBecomeRequired() throws Exception {
        try (var node = start(Map.of("ssl.client.auth", "requested"));
                var admin = admin(node)) {
            Await.until("the records", () -> get(node, RECORDS).statusCode() == 200);

            var required = new ConfigEntry("listener.name.ssl.ssl.client.auth", "required");
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                            List.of(new AlterConfigOp(required, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();

            Await.until("the refusal", () -> get(node, RECORDS).statusCode() == 403);
        }
    }

    private AdministeredNode start(Map<String, String> others) throws Exception {
        var settings = new HashMap<>(tls);
        settings.put("log.dirs", folder.resolve("data").toString());
        settings.put("listeners", "SSL://127.0.0.1:0");
        settings.put("inter.broker.listener.name", "SSL");
        settings.put("admin.listener", "http://127.0.0.1:0");
        settings.putAll(others);
        var node = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(Duration.ofSeconds(60));
        try (var admin = admin(node)) {
            admin.createTopics(List.of(new NewTopic("payroll", 1, (short) 1)))
                    .all()
                    .get();
        }
        return node;
    }

    private Admin admin(AdministeredNode node) {
        Endpoint listener = node.node().listeners().stream()
                .filter(it -> it.listenerName().equals("SSL"))
                .findFirst()
                .orElseThrow();
        var settings = new HashMap<String, Object>(tls);
        settings.put("security.protocol", "SSL");
        settings.put("bootstrap.servers", listener.host() + ":" + listener.port());
        return Admin.create(settings);
    }

    private HttpResponse<String> get(AdministeredNode node, String path) throws Exception {
        return http.send(request(node, path).build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(AdministeredNode node, String path) {
        return HttpRequest.newBuilder(URI.create(node.adminUrl() + path));
    }
}
