package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Brokers 2 and 3 follow each other, and a firewall drops what is sent to the listener of broker 2.
@RunsIn(Part.CI)
class UnreachableLeaderTest {

    @Test
    void itsLeadershipMovesAndReturns(@TempDir Path data) throws Exception {
        int port = FreePorts.next();
        try (var firewall = new InboundFirewall(port);
                var cluster = TestCluster.combined(data, 1).addBroker(2).addBroker(3)) {
            cluster.set(1, "leader.imbalance.check.interval.seconds", "1")
                    .set(2, "listeners", "PLAINTEXT://127.0.0.1:" + port)
                    .set(2, "advertised.listeners", "PLAINTEXT://127.0.0.1:" + firewall.port())
                    .start();
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT"));
            try (var admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(2, 3), 1, List.of(3, 2)))
                                .configs(Map.of("min.insync.replicas", "2"))))
                        .all()
                        .get();
            }
            send(client);

            firewall.drop();

            Await.until(
                    "the new leader",
                    Duration.ofSeconds(40),
                    () -> first(cluster).leader() == 3);
            send(client);
            assertThat(first(cluster).isr()).containsExactlyInAnyOrder(2, 3);
            assertThat(image(cluster).cluster().mode(2).flags()).containsExactly("unreachable");
            Await.until("the hazard", () -> cluster.hazards(1).count(Hazard.BROKER_LISTENER_UNREACHABLE) == 1);
            Await.until("its own hazard", () -> cluster.hazards(2).count(Hazard.BROKER_LISTENER_UNREACHABLE) == 1);
            assertThat(Await.within(Duration.ofSeconds(3), () -> first(cluster).leader() == 2))
                    .isFalse();

            firewall.pass();

            Await.until("the preferred leader", () -> first(cluster).leader() == 2);
            Await.until("no hazard", () -> cluster.hazards(1).count(Hazard.BROKER_LISTENER_UNREACHABLE) == 0);
        }
    }

    /// No broker replicates with broker 2, so only the coordinator's markers can show that it is unreachable.
    @Test
    void aCoordinatorNamesTheBrokerThatItCannotReach(@TempDir Path data) throws Exception {
        int port = FreePorts.next();
        try (var firewall = new InboundFirewall(port);
                var cluster = TestCluster.combined(data, 1).addBroker(2)) {
            cluster.set(1, "request.timeout.ms", "2000")
                    .set(2, "listeners", "PLAINTEXT://127.0.0.1:" + port)
                    .set(2, "advertised.listeners", "PLAINTEXT://127.0.0.1:" + firewall.port())
                    .start();
            String address = cluster.address(1, "PLAINTEXT");
            try (var admin = Admin.create(Map.of("bootstrap.servers", address))) {
                admin.createTopics(List.of(
                                new NewTopic("orders", Map.of(0, List.of(2))),
                                new NewTopic("__transaction_state", Map.of(0, List.of(1)))))
                        .all()
                        .get();
            }
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", address, "transactional.id", "writer"),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", 0, "key", "value")).get();
                firewall.drop();
                producer.commitTransaction();

                Await.until("the hazard", () -> namesTheLink(cluster));
                assertThat(image(cluster).cluster().mode(2).flags()).containsExactly("unreachable");
                firewall.pass();
                Await.whileTrue(() -> namesTheLink(cluster));
            }
        }
    }

    private static boolean namesTheLink(TestCluster cluster) {
        return cluster.hazards(1).all().stream().anyMatch(it -> it.subject().equals("link to broker 2"));
    }

    private static void send(Map<String, Object> client) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", 0, "key", "value")).get();
        }
    }

    private static MetadataImage image(TestCluster cluster) {
        return cluster.node(1).metadata().image();
    }

    private static PartitionRegistration first(TestCluster cluster) {
        return Objects.requireNonNull(image(cluster).topics().partition(new TopicPartition("orders", 0)));
    }
}
