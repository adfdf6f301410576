package io.moldau.ops.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.tls.TestAuthority;
import io.moldau.common.Endpoint;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.ThreeNodes;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with everything on TLS: clients, replication, controllers and the messages of their quorum. Everybody
/// shows a certificate.
@RunsIn(Part.CLIENTS)
class TlsClusterIT {

    private static final TestAuthority AUTHORITY = new TestAuthority("CN=authority");
    private static final int SWAPS = 2;
    private static final int IDLE_CONNECTIONS = 20;

    @TempDir
    private Path folder;

    /// Certificates are replaced while a producer with acks=all writes to all nodes: no connection ends, and new ones
    /// are shown the new certificate.
    @Test
    void certificatesAreSwappedUnderLoad() throws Exception {
        Path keys = node().store(folder.resolve("node.p12"));
        Path trusted = AUTHORITY.trustStore(folder.resolve("trust.p12"));
        Map<String, String> tls = Map.of(
                "ssl.keystore.location",
                keys.toString(),
                "ssl.keystore.password",
                TestAuthority.PASSWORD,
                "ssl.truststore.location",
                trusted.toString(),
                "ssl.truststore.password",
                TestAuthority.PASSWORD);
        Map<String, String> settings = new HashMap<>(tls);
        settings.putAll(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:SSL",
                "security.inter.broker.protocol", "SSL",
                "ssl.client.auth", "required",
                // All three stop in the end, and the last ones have nobody to ask.
                "controlled.shutdown.enable", "false"));
        try (ThreeNodes nodes = ThreeNodes.start(folder, settings)) {
            Map<String, Object> client = new HashMap<>(tls);
            client.put("bootstrap.servers", nodes.bootstrap());
            client.put("security.protocol", "SSL");
            try (Admin admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic("t", 3, (short) 3).configs(Map.of("min.insync.replicas", "3"))))
                        .all()
                        .get();
                swapUnderLoad(nodes, client, keys);
                assertThat(admin.describeTopics(List.of("t"))
                                .allTopicNames()
                                .get()
                                .values())
                        .singleElement()
                        .satisfies(topic -> assertThat(topic.partitions())
                                .allSatisfy(
                                        partition -> assertThat(partition.isr()).hasSize(3)));
            }
            // Every node finds itself where it tells clients to come.
            for (int id : nodes.ids()) {
                assertThat(nodes.node(id).dialItself().join()).isEmpty();
            }
        }
    }

    private static TestAuthority.Identity node() {
        return AUTHORITY.issue("CN=node", "localhost", "127.0.0.1");
    }

    private static void swapUnderLoad(ThreeNodes nodes, Map<String, Object> client, Path keys) throws Exception {
        TlsCaller caller = TlsCaller.withCertificate(AUTHORITY);
        List<Integer> ports = nodes.ids().stream()
                .flatMap(id -> nodes.node(id).node().listeners().stream())
                .map(Endpoint::port)
                .toList();
        assertThat(ports).hasSize(6);
        List<SSLSocket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < IDLE_CONNECTIONS; i++) {
                idle.add(caller.connect(ports.get(i % ports.size())));
            }
            new CertificateSwap(caller, ports, client, "t").underLoad(SWAPS, () -> {
                TestAuthority.Identity next = node();
                next.store(keys);
                return next.chain().getFirst();
            });
            for (SSLSocket socket : idle) {
                assertThat(TlsCaller.answersVersions(socket)).isTrue();
            }
        } finally {
            for (SSLSocket socket : idle) {
                socket.close();
            }
        }
        for (int id : nodes.ids()) {
            AdministeredNode node = nodes.node(id);
            assertThat(node.node().view().certificates().get())
                    .hasSize(2)
                    .allSatisfy(state -> assertThat(state.renewals()).isEqualTo(SWAPS));
        }
    }
}
