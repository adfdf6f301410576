package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.tls.TestAuthority;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A whole node with everything on TLS, and the reference's clients.
class TlsNodeTest {

    private final TestAuthority authority = new TestAuthority("CN=authority");

    @TempDir
    private Path directory;

    private Path keys;
    private Path trusted;

    @BeforeEach
    void certificates() throws Exception {
        keys = identity().store(directory.resolve("node.p12"));
        trusted = authority.trustStore(directory.resolve("trust.p12"));
    }

    private TestAuthority.Identity identity() {
        return authority.issue("CN=node", "localhost", "127.0.0.1");
    }

    private TestNode node() throws InterruptedException {
        return node("SSL");
    }

    /// @param protocol of the listener for clients
    private TestNode node(String protocol, String... more) throws InterruptedException {
        List<String> settings = new ArrayList<>(List.of(
                "listeners",
                "SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "SSL:" + protocol + ",CONTROLLER:SSL",
                "inter.broker.listener.name",
                "SSL",
                "ssl.keystore.location",
                keys.toString(),
                "ssl.keystore.password",
                TestAuthority.PASSWORD,
                "ssl.truststore.location",
                trusted.toString(),
                "ssl.truststore.password",
                TestAuthority.PASSWORD,
                "ssl.client.auth",
                "required"));
        settings.addAll(List.of(more));
        return TestNode.start(directory.resolve("data"), settings.toArray(String[]::new));
    }

    private Map<String, Object> client(TestNode node) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                node.address("SSL"),
                "security.protocol",
                "SSL",
                "ssl.keystore.location",
                keys.toString(),
                "ssl.keystore.password",
                TestAuthority.PASSWORD,
                "ssl.truststore.location",
                trusted.toString(),
                "ssl.truststore.password",
                TestAuthority.PASSWORD,
                "auto.offset.reset",
                "earliest",
                "max.partition.fetch.bytes",
                20_000_000));
    }

    /// The certificate that a new connection is shown, whoever has issued it.
    private static Certificate shown(TestNode node) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new Credulous()}, null);
        String address = node.address("SSL");
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private static final class Credulous implements X509TrustManager {
        @Override
        public void checkClientTrusted(java.security.cert.X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(java.security.cert.X509Certificate[] chain, String type) {}

        @Override
        public java.security.cert.X509Certificate[] getAcceptedIssuers() {
            return new java.security.cert.X509Certificate[0];
        }
    }

    /// Old records are more than what is sent at a time, and come out of files.
    @Test
    void clientsProduceAndFetch() throws Exception {
        try (TestNode node = node();
                var producer = new KafkaProducer<>(client(node), new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(client(node), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                byte[] value = new byte[50_000];
                value[i] = 1;
                sent.add(producer.send(new ProducerRecord<>("t", 0, null, value)));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
            consumer.assign(List.of(new org.apache.kafka.common.TopicPartition("t", 0)));
            int read = 0;
            while (read < 300) {
                for (var polled : consumer.poll(Duration.ofSeconds(10))) {
                    assertThat(polled.value()).hasSize(50_000);
                    assertThat(polled.value()[read]).isEqualTo((byte) 1);
                    read++;
                }
            }
        }
    }

    /// Who logs in needs no certificate, though the listeners without a login ask for one.
    @Test
    void clientsLogInOverTls() throws Exception {
        String login = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
        try (TestNode node = node(
                "SASL_SSL",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN",
                "listener.name.ssl.plain.sasl.jaas.config",
                login + "username=\"node\" password=\"n\" user_node=\"n\" user_ann=\"a\";")) {
            Map<String, Object> client = client(node);
            client.keySet().removeIf(key -> key.startsWith("ssl.keystore."));
            client.put("security.protocol", "SASL_SSL");
            client.put("sasl.mechanism", "PLAIN");
            client.put("sasl.jaas.config", login + "username=\"ann\" password=\"a\";");
            try (Admin admin = Admin.create(client)) {
                assertThat(admin.describeCluster().nodes().get()).hasSize(1);
            }
        }
    }

    @Test
    @RunsIn(Part.CI)
    void newFilesAndSettingsAreUsedWithoutARestart() throws Exception {
        try (TestNode node = node();
                Admin admin = Admin.create(client(node))) {
            admin.describeCluster().nodes().get();
            TestAuthority.Identity second = identity();
            second.store(keys);
            awaitShown(node, second);
            TestAuthority.Identity third = identity();
            Path elsewhere = third.store(directory.resolve("third.p12"));
            var change = new AlterConfigOp(
                    new ConfigEntry("listener.name.ssl.ssl.keystore.location", elsewhere.toString()),
                    AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(change)))
                    .all()
                    .get();
            awaitShown(node, third);
            assertThat(node.node().connectionCount()).isPositive();
            var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            var broken = new AlterConfigOp(
                    new ConfigEntry("listener.name.ssl.ssl.keystore.location", "/nowhere"), AlterConfigOp.OpType.SET);
            assertThatThrownBy(() -> admin.incrementalAlterConfigs(Map.of(broker, List.of(broken)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("there is no file /nowhere");
            Config described = Objects.requireNonNull(
                    admin.describeConfigs(List.of(broker)).all().get().get(broker));
            assertThat(described.get("listener.name.ssl.ssl.keystore.location").value())
                    .isEqualTo(elsewhere.toString());
            admin.describeCluster().nodes().get();

            // A controller cannot look and takes it, as in Kafka. The broker keeps what it has.
            Map<String, Object> toControllers = client(node);
            toControllers.put("bootstrap.controllers", node.address("CONTROLLER"));
            toControllers.remove("bootstrap.servers");
            try (Admin atController = Admin.create(toControllers)) {
                atController
                        .incrementalAlterConfigs(Map.of(broker, List.of(broken)))
                        .all()
                        .get();
            }
            awaitSetting(admin, broker, "/nowhere");
            awaitShown(node, third);
            admin.describeCluster().nodes().get();
        }
    }

    private static void awaitSetting(Admin admin, ConfigResource broker, String location) throws Exception {
        Await.whileTrue(() -> !location.equals(Objects.requireNonNull(
                        admin.describeConfigs(List.of(broker)).all().get().get(broker))
                .get("listener.name.ssl.ssl.keystore.location")
                .value()));
    }

    private static void awaitShown(TestNode node, TestAuthority.Identity identity) throws Exception {
        Await.whileTrue(() -> !shown(node).equals(identity.chain().getFirst()));
    }
}
