package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.sasl.TestTokens;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes that log in at each other by tokens: at brokers by those of an identity provider, which last a few
/// seconds, at controllers by one in a file.
@RunsIn(Part.CI)
class BearerClusterTest {

    private static final String CREDENTIALS =
            "Basic " + Base64.getEncoder().encodeToString("moldau:of the nodes".getBytes(StandardCharsets.UTF_8));
    private static final int LIFE_SECONDS = 4;

    @TempDir
    private Path folder;

    private final AtomicInteger given = new AtomicInteger();
    private TestTokens keys;
    private HttpServer provider;

    @BeforeEach
    void provider() throws Exception {
        keys = new TestTokens();
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/token", this::give);
        provider.start();
    }

    @AfterEach
    void close() {
        provider.stop(0);
    }

    private String token(int lifeSeconds) {
        long now = System.currentTimeMillis() / 1000;
        return keys.signed(
                "RS256",
                "rsa",
                "{\"sub\":\"node\",\"iss\":\"provider\",\"aud\":\"moldau\",\"iat\":" + now + ",\"exp\":"
                        + (now + lifeSeconds) + "}");
    }

    private void give(HttpExchange exchange) throws IOException {
        try (exchange) {
            String asked = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean known = CREDENTIALS.equals(exchange.getRequestHeaders().getFirst("Authorization"))
                    && asked.equals("grant_type=client_credentials&scope=cluster+nodes")
                    && exchange.getRequestMethod().equals("POST");
            byte[] answer = (known ? "{\"access_token\":\"" + token(LIFE_SECONDS) + "\"}" : "{}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(known ? 200 : 401, answer.length);
            exchange.getResponseBody().write(answer);
            given.incrementAndGet();
        }
    }

    @Test
    void nodesLogInByTokensAndRenewThem() throws Exception {
        Path known = Files.writeString(folder.resolve("keys.json"), keys.keys());
        Path token = Files.writeString(folder.resolve("token"), token(3600) + "\n");
        List<Integer> ports = TestCluster.freePorts(9);
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(id - 1));
        }
        try (TestCluster cluster = new TestCluster(folder.resolve("data"))) {
            for (int id = 1; id <= 3; id++) {
                cluster.add(
                        id,
                        "controller.quorum.voters",
                        String.join(",", voters),
                        "listeners",
                        "BROKER://127.0.0.1:" + ports.get(id + 2) + ",CLIENTS://127.0.0.1:" + ports.get(id + 5)
                                + ",CONTROLLER://127.0.0.1:" + ports.get(id - 1),
                        "listener.security.protocol.map",
                        "BROKER:SASL_PLAINTEXT,CLIENTS:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                        "inter.broker.listener.name",
                        "BROKER",
                        "sasl.enabled.mechanisms",
                        "OAUTHBEARER",
                        "sasl.mechanism.inter.broker.protocol",
                        "OAUTHBEARER",
                        "sasl.mechanism.controller.protocol",
                        "OAUTHBEARER",
                        "sasl.oauthbearer.jwks.endpoint.url",
                        known.toUri().toString(),
                        "sasl.oauthbearer.expected.issuer",
                        "provider",
                        "sasl.oauthbearer.expected.audience",
                        "moldau",
                        "sasl.oauthbearer.client.credentials.client.id",
                        "moldau",
                        "sasl.oauthbearer.client.credentials.client.secret",
                        "of the nodes",
                        "sasl.oauthbearer.scope",
                        "cluster nodes",
                        "listener.name.broker.sasl.oauthbearer.token.endpoint.url",
                        "http://127.0.0.1:" + provider.getAddress().getPort() + "/token",
                        "listener.name.controller.sasl.oauthbearer.token.endpoint.url",
                        token.toUri().toString());
            }
            cluster.start();
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.address(1, "CLIENTS"), "acks", "all");
            try (Admin admin = Admin.create(client);
                    var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                Await.whileTrue(() -> admin.describeCluster().nodes().get().size() < 3);
                admin.createTopics(Set.of(new NewTopic("t", 3, (short) 3).configs(Map.of("min.insync.replicas", "3"))))
                        .all()
                        .get();
                // Each node outlives some of its tokens.
                long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(3L * LIFE_SECONDS);
                while (System.nanoTime() < end) {
                    producer.send(new ProducerRecord<>("t", "x")).get();
                }
                assertThat(given.get()).isGreaterThanOrEqualTo(6);
                assertThat(Objects.requireNonNull(admin.describeTopics(List.of("t"))
                                        .allTopicNames()
                                        .get()
                                        .get("t"))
                                .partitions())
                        .allSatisfy(partition -> assertThat(partition.isr()).hasSize(3));
            }
        }
    }
}
