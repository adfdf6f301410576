package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.net.EventLoops;
import io.moldau.broker.net.NettyPeers;
import io.moldau.broker.net.PeerLimits;
import io.moldau.broker.peer.NodeApi;
import io.moldau.broker.peer.PeerClient;
import io.moldau.common.time.SystemTime;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes that log in at each other everywhere: by PLAIN at controllers, Raft's messages too, by SCRAM at brokers.
@RunsIn(Part.CI)
class SaslClusterTest {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String NODE = "username=\"node\" password=\"of all nodes\"";

    @TempDir
    private Path data;

    @Test
    void noListenerOfTheClusterAcceptsStrangers() throws Exception {
        List<Integer> ports = TestCluster.freePorts(6);
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(id - 1));
        }
        try (TestCluster cluster = new TestCluster(data)) {
            for (int id = 1; id <= 3; id++) {
                cluster.add(
                        id,
                        "controller.quorum.voters",
                        String.join(",", voters),
                        "listeners",
                        "BROKER://127.0.0.1:" + ports.get(id + 2) + ",CONTROLLER://127.0.0.1:" + ports.get(id - 1),
                        "listener.security.protocol.map",
                        "BROKER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                        "inter.broker.listener.name",
                        "BROKER",
                        "sasl.mechanism.inter.broker.protocol",
                        "SCRAM-SHA-512",
                        "sasl.mechanism.controller.protocol",
                        "PLAIN",
                        "listener.name.broker.sasl.enabled.mechanisms",
                        "SCRAM-SHA-512",
                        "listener.name.broker.scram-sha-512.sasl.jaas.config",
                        SCRAM + NODE + ";",
                        "listener.name.controller.sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.controller.plain.sasl.jaas.config",
                        PLAIN + NODE + " user_node=\"of all nodes\";",
                        // Nodes have to log in again several times while the test runs.
                        "connections.max.reauth.ms",
                        "2000",
                        "moldau.initial.scram.users",
                        "SCRAM-SHA-512=[name=node,password=of all nodes]");
            }
            cluster.start();
            Map<String, Object> client = new HashMap<>(Map.of(
                    "bootstrap.servers",
                    cluster.address(1, "BROKER"),
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "SCRAM-SHA-512",
                    "sasl.jaas.config",
                    SCRAM + NODE + ";"));
            try (Admin admin = Admin.create(client)) {
                Await.whileTrue(() -> admin.describeCluster().nodes().get().size() < 3);
                admin.createTopics(Set.of(new NewTopic("t", 3, (short) 3).configs(Map.of("min.insync.replicas", "3"))))
                        .all()
                        .get();
                client.put("acks", "all");
                try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
                    while (System.nanoTime() < end) {
                        producer.send(new ProducerRecord<>("t", "x")).get();
                    }
                }
                assertThat(Objects.requireNonNull(admin.describeTopics(List.of("t"))
                                        .allTopicNames()
                                        .get()
                                        .get("t"))
                                .partitions())
                        .allSatisfy(partition -> assertThat(partition.isr()).hasSize(3));
            }
            for (String listener : List.of("BROKER", "CONTROLLER")) {
                strangerIsKeptOut(cluster.address(1, listener));
            }
        }
    }

    private static void strangerIsKeptOut(String address) {
        int colon = address.lastIndexOf(':');
        try (EventLoops loops = new EventLoops(1, new SystemTime());
                PeerClient stranger = new NettyPeers(loops, Runnable::run, "stranger", PeerLimits.DEFAULTS)
                        .connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)), "test")) {
            assertThatThrownBy(() -> stranger.call(NodeApi.CLUSTER_IDENTITY.key(), ByteBuffer.allocate(0), 5_000)
                            .join())
                    .hasMessageContaining("closed the connection");
        }
    }
}
