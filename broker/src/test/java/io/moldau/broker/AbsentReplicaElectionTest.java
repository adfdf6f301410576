package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Broker 3 is down, and then broker 2 returns without evidence that it is complete.
@RunsIn(Part.CI)
class AbsentReplicaElectionTest {
    private static final List<String> TOPICS = List.of("kept", "lost");

    /// With a minimum of two, broker 3 is an eligible leader.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theElectionWaitsOnlyWhereTheAbsentReplicaCanBeBetter(int minIsr, @TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).addBroker(2).addBroker(3)) {
            // A broker that stops in order is listed only after a minute.
            cluster.set(3, "controlled.shutdown.enable", "false").start();
            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")))) {
                admin.createTopics(TOPICS.stream()
                                .map(name -> new NewTopic(name, Map.of(0, List.of(2, 3)))
                                        .configs(Map.of("min.insync.replicas", Integer.toString(minIsr))))
                                .toList())
                        .all()
                        .get();
            }
            send(cluster, "all");
            cluster.stop(3);
            Await.until(
                    "the list",
                    () -> TOPICS.stream()
                            .noneMatch(
                                    topic -> partition(cluster, topic).absent().isEmpty()));
            assertThat(partition(cluster, "kept").elr()).hasSize(minIsr - 1);
            send(cluster, minIsr == 1 ? "all" : "1");
            cluster.stop(2);
            Await.until("the resignation", () -> !partition(cluster, "kept").hasLeader());
            Path directory = data.resolve("node-2");
            Files.delete(directory.resolve(".kafka_cleanshutdown"));
            Files.delete(directory.resolve("moldau-run-witness"));
            try (var files = Files.list(directory.resolve("lost-0"))) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory.resolve("lost-0"));

            cluster.begin(2);

            Await.until("the election", () -> partition(cluster, "kept").leader() == 2);
            assertThat(partition(cluster, "kept").elr()).isEqualTo(minIsr == 1 ? List.of() : List.of(3));
            assertThat(partition(cluster, "kept").uncleanEpoch() > 0).isEqualTo(minIsr == 1);
            if (minIsr == 1) {
                Await.until("the hazard", () -> cluster.hazards(2).count(Hazard.NO_COMPLETE_REPLICA) > 0);
            }
            assertThat(partition(cluster, "lost").elr()).hasSize(minIsr - 1);
            assertThat(partition(cluster, "lost").hasLeader()).isFalse();

            cluster.start();

            for (String topic : TOPICS) {
                Await.until(
                        "the ISR of " + topic,
                        () -> partition(cluster, topic).isr().size() == 2);
                assertThat(partition(cluster, topic).absent()).isEmpty();
            }
            assertThat(end(cluster, 3, "kept")).isEqualTo(2);
            assertThat(end(cluster, 2, "lost")).isOne();
        }
    }

    private static void send(TestCluster cluster, String acks) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers(), "acks", acks);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String topic : TOPICS) {
                producer.send(new ProducerRecord<>(topic, "record")).get();
            }
        }
    }

    private static PartitionRegistration partition(TestCluster cluster, String topic) {
        return Objects.requireNonNull(
                cluster.node(1).metadata().image().topics().partition(new TopicPartition(topic, 0)));
    }

    private static long end(TestCluster cluster, int id, String topic) {
        return Objects.requireNonNull(cluster.node(id).logDirs().get(new TopicPartition(topic, 0)))
                .logEndOffset();
    }
}
