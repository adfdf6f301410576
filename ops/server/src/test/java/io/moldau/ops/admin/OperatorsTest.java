package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.testing.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The admin listener of a node with users and ACLs: `root` is a super user, `alice` (PLAIN) may read a topic, `carol`
/// (SCRAM) may see the cluster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatorsTest {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String CLUSTER = "kafka-cluster";

    private final HttpClient http = HttpClient.newHttpClient();
    private AdministeredNode node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = AdministeredNode.start(
                NodeConfig.fromProperties(settings(folder)),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(Duration.ofSeconds(60));
        try (var admin = admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("salaries", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(
                            allow("alice", ResourceType.TOPIC, "orders", AclOperation.READ),
                            allow("alice", ResourceType.GROUP, "billing", AclOperation.DESCRIBE),
                            allow("alice", ResourceType.GROUP, "pay", AclOperation.DESCRIBE),
                            allow("carol", ResourceType.CLUSTER, CLUSTER, AclOperation.DESCRIBE)))
                    .all()
                    .get();
        }
    }

    private static Map<String, String> settings(Path folder) {
        return Map.of(
                "log.dirs",
                folder.toString(),
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "inter.broker.listener.name",
                "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                PLAIN + "username=\"root\" password=\"of-root\" user_root=\"of-root\" user_alice=\"of-alice\";",
                "moldau.initial.scram.users",
                "SCRAM-SHA-256=[name=carol,password=of-carol];SCRAM-SHA-256=[name=dave,password=of-dave]",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:root;User:ANONYMOUS",
                // Beyond loopback, which users are enough for.
                "admin.listener",
                "http://0.0.0.0:0");
    }

    private static AclBinding allow(String user, ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private Admin admin() {
        Endpoint listener = node.node().listeners().stream()
                .filter(one -> one.listenerName().equals("SASL_PLAINTEXT"))
                .findFirst()
                .orElseThrow();
        return Admin.create(Map.of(
                "bootstrap.servers",
                listener.host() + ":" + listener.port(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + "username=\"root\" password=\"of-root\";"));
    }

    @AfterAll
    void stop() {
        http.close();
        node.close();
    }

    /// @param login `user:password`, or empty for none
    private HttpResponse<String> get(String login, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(Objects.requireNonNull(node.adminUrl()) + path));
        if (!login.isEmpty()) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    /// Another test may just have guessed from this address; then a password has to wait for its turn.
    private HttpResponse<String> getInTurn(String login, String path) {
        List<HttpResponse<String>> answers = new ArrayList<>();
        Await.until(
                "a password to be looked at",
                Duration.ofSeconds(30),
                () -> {
                    answers.add(get(login, path));
                    return answers.getLast().statusCode() != 429;
                },
                () -> login);
        return answers.getLast();
    }

    @ParameterizedTest
    @CsvSource({
        "'', /live, 200",
        "'', /ready, 200",
        "'', /metrics, 200",
        "'', /, 401",
        // Nobody may do everything at the listener for clients; here somebody has to be named.
        "'', /api/v1/cluster, 401",
        "root:of-root, /api/v1/cluster, 200",
        "root:of-root, /api/v1/brokers/1/configs, 200",
        "root:of-root, /api/v1/topics/salaries/partitions/0/records, 200",
        "root:of-alice, /api/v1/cluster, 401",
        "alice:of-alice, /, 200",
        "alice:of-alice, /api/v1/cluster, 403",
        "alice:of-alice, /api/v1/findings, 403",
        "alice:of-alice, /api/v1/topics/orders, 200",
        "alice:of-alice, /api/v1/topics/orders/partitions/0/records, 200",
        "alice:of-alice, /api/v1/topics/orders/configs, 403",
        "alice:of-alice, /api/v1/topics/salaries, 403",
        "alice:of-alice, /api/v1/topics/salaries/partitions/0/records, 403",
        // Whether it exists is nobody's business who may not see it.
        "alice:of-alice, /api/v1/topics/nothing, 403",
        "alice:of-alice, /api/v1/groups/readers, 403",
        "carol:of-carol, /api/v1/cluster, 200",
        "carol:of-carol, /api/v1/brokers/1/configs, 403",
        "carol:of-carol, /api/v1/topics/orders, 403",
        "nobody:of-carol, /api/v1/cluster, 401",
        "carol:, /api/v1/cluster, 401"
    })
    void whoMaySeeWhat(String login, String path, int status) throws Exception {
        HttpResponse<String> answer = getInTurn(login, path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        if (status == 401) {
            assertThat(answer.headers().firstValue("WWW-Authenticate")).isPresent();
        }
    }

    @Test
    void listsHaveWhatOneMaySee() throws Exception {
        assertThat(getInTurn("alice:of-alice", "/api/v1/topics").body())
                .contains("\"orders\"")
                .doesNotContain("salaries");
        assertThat(getInTurn("root:of-root", "/api/v1/topics").body()).contains("\"orders\"", "\"salaries\"");
    }

    @Test
    void aGroupShowsOnlyWhatOneMayDescribe() throws Exception {
        // Past the end, so that the explanation names both topics.
        var offset = new OffsetAndMetadata(7);
        var offsets = Map.of(new TopicPartition("orders", 0), offset, new TopicPartition("salaries", 0), offset);
        try (var admin = admin()) {
            admin.alterConsumerGroupOffsets("payroll", offsets).all().get();
            admin.alterConsumerGroupOffsets("billing", offsets).all().get();
        }

        for (String path : List.of("/api/v1/groups/billing", "/api/v1/groups/billing/why")) {
            Await.until(path, () -> getInTurn("root:of-root", path).body().contains("salaries"));
            assertThat(getInTurn("alice:of-alice", path).body())
                    .contains("orders")
                    .doesNotContain("salaries");
        }
        String missing = "/api/v1/groups/pay/why";
        Await.until(missing, () -> getInTurn("root:of-root", missing).body().contains("payroll"));
        assertThat(getInTurn("alice:of-alice", missing).body()).doesNotContain("payroll");
    }

    @Test
    void refusalsAreCountedAsAtOtherListeners() throws Exception {
        double before = metric("moldau_access_denied_total{resource=\"topic\",operation=\"read\"}");
        assertThat(getInTurn("carol:of-carol", "/api/v1/topics/salaries/find?key=me")
                        .statusCode())
                .isEqualTo(403);
        assertThat(metric("moldau_access_denied_total{resource=\"topic\",operation=\"read\"}"))
                .isEqualTo(before + 1);
    }

    private double metric(String name) throws Exception {
        return get("", "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElse(0);
    }

    @Test
    void whoIsDeletedIsOutAtOnce() throws Exception {
        assertThat(getInTurn("dave:of-dave", "/").statusCode()).isEqualTo(200);
        try (var admin = admin()) {
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion("dave", ScramMechanism.SCRAM_SHA_256)))
                    .all()
                    .get();
        }
        assertThat(get("dave:of-dave", "/").statusCode()).isIn(401, 429);
    }

    @Test
    void guessesAreSlowedAndOthersAreNot() throws Exception {
        assertThat(getInTurn("alice:of-alice", "/").statusCode()).isEqualTo(200);
        Map<Integer, Integer> answers = new HashMap<>();
        long begin = System.nanoTime();
        for (int i = 0; i < 200; i++) {
            answers.merge(get("alice:wrong" + i, "/").statusCode(), 1, Integer::sum);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        assertThat(answers).containsOnlyKeys(401, 429);
        assertThat(answers.get(401)).isLessThanOrEqualTo((int) (seconds * 10) + 2);
        assertThat(get("alice:of-alice", "/").statusCode()).isEqualTo(200);
    }
}
