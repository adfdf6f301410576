package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.controller.TestImages;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 2 loses the controller, whose own broker takes over the partition. Clients still reach both.
@RunsIn(Part.CI)
class IsolatedLeaderTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /// The clients' own refresh of their metadata would take five minutes.
    private static final Duration SOON = Duration.ofSeconds(90);

    /// With acks=all the producer sends no further request while its earlier ones wait. Without a back-off it is
    /// connected to the old leader again before it requests metadata.
    @ParameterizedTest
    @CsvSource({"1, 50", "all, 50", "all, 0"})
    void itsClientsFindTheNewLeader(String acks, int reconnectMs, @TempDir Path data) throws Exception {
        int port = FreePorts.next();
        try (var firewall = new InboundFirewall(port);
                var cluster = new TestCluster(data)) {
            cluster.add(1, "listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.next() + ",CONTROLLER://127.0.0.1:" + port)
                    .set(1, "controller.quorum.voters", "1@127.0.0.1:" + firewall.port())
                    .addBroker(2);
            for (int node = 1; node <= 2; node++) {
                cluster.set(node, "broker.session.timeout.ms", "4000").set(node, "broker.heartbeat.interval.ms", "500");
            }
            cluster.start();
            Map<String, Object> client = Map.of(
                    "bootstrap.servers",
                    cluster.address(2, "PLAINTEXT"),
                    "acks",
                    acks,
                    "request.timeout.ms",
                    240_000,
                    "delivery.timeout.ms",
                    300_000);
            try (var admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic(ORDERS.topic(), Map.of(0, List.of(2, 1)))
                                .configs(Map.of("min.insync.replicas", "1"))))
                        .all()
                        .get();
            }
            var ofProducer = new HashMap<>(client);
            ofProducer.put("reconnect.backoff.ms", reconnectMs);
            try (var producer = new KafkaProducer<>(ofProducer, new StringSerializer(), new StringSerializer());
                    var consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
                consumer.assign(List.of(ORDERS));
                consumer.seek(ORDERS, 0);
                sendUntilConsumed(producer, consumer, "before");

                firewall.drop();
                Await.until("the hazard", SOON, () -> cluster.hazards(2).count(Hazard.BROKER_ISOLATED) == 1);

                // The old leader cannot commit it, so both clients must have moved.
                sendUntilConsumed(producer, consumer, "after");
            }
            assertThat(cluster.hazards(1).count(Hazard.BROKER_ISOLATED)).isZero();

            firewall.pass();

            Await.until("no hazard", SOON, () -> cluster.hazards(2).count(Hazard.BROKER_ISOLATED) == 0);
        }
    }

    /// Some clients exit when their last connection closes.
    @Test
    void aLeaderWhoseFollowerHasStoppedKeepsItsConnections(@TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).addBroker(2)) {
            for (int node = 1; node <= 2; node++) {
                cluster.set(node, "broker.session.timeout.ms", "4000")
                        .set(node, "broker.heartbeat.interval.ms", "500")
                        .set(node, "controlled.shutdown.enable", "false");
            }
            cluster.start();
            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(2, "PLAINTEXT")))) {
                admin.createTopics(List.of(new NewTopic(ORDERS.topic(), Map.of(0, List.of(2, 1)))))
                        .all()
                        .get();
            }
            Await.until(
                    "the topic",
                    () -> cluster.node(2).metadata().image().topics().topic(ORDERS.topic()) != null);

            cluster.stop(1);

            assertThat(Await.within(
                            Duration.ofSeconds(8), () -> cluster.hazards(2).count(Hazard.BROKER_ISOLATED) > 0))
                    .isFalse();
            assertThat(TestImages.partition(cluster.node(2).metadata().image(), ORDERS.topic(), 0)
                            .isr())
                    .containsExactlyInAnyOrder(1, 2);
        }
    }

    private static void sendUntilConsumed(
            KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer, String value)
            throws InterruptedException {
        List<String> consumed = new ArrayList<>();
        Await.until("the record '" + value + "'", SOON, () -> {
            var _ = producer.send(new ProducerRecord<>(ORDERS.topic(), ORDERS.partition(), null, value));
            consumer.poll(Duration.ofMillis(100)).forEach(record -> consumed.add(record.value()));
            return consumed.contains(value);
        });
    }
}
