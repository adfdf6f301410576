package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Broker 3 is down while records are deleted, and is then elected.
@RunsIn(Part.CI)
class MissedDeletionTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @TempDir
    private Path data;

    @Test
    void anEligibleLeaderDeletesTheRecordsBeforeItLeads() throws Exception {
        try (var cluster = withFiveRecords(Map.of("min.insync.replicas", "2"))) {
            cluster.stop(3);
            delete(cluster, 3);
            cluster.stop(2);

            cluster.begin(3);

            assertThat(startAtBroker3(cluster)).isEqualTo(3);
            assertThat(partition(cluster).uncleanEpoch()).isZero();
        }
    }

    @Test
    void soDoesAReplicaThatIsElectedByItsLog() throws Exception {
        try (var cluster = withFiveRecords(Map.of())) {
            cluster.stop(3);
            delete(cluster, 3);
            cluster.stop(2);
            Path directory = data.resolve("node-2");
            Files.delete(directory.resolve(".kafka_cleanshutdown"));
            Files.delete(directory.resolve("moldau-run-witness"));
            Files.move(directory.resolve("orders-0"), data.resolve("lost"));

            cluster.start();

            assertThat(startAtBroker3(cluster)).isEqualTo(3);
        }
    }

    @Test
    void anUncleanLeaderKeepsNewRecordsAtDeletedOffsets() throws Exception {
        try (var cluster = withFiveRecords(Map.of("unclean.leader.election.enable", "true"))) {
            cluster.stop(3);
            send(cluster, 5);
            delete(cluster, 9);
            cluster.stop(2);

            cluster.begin(3);
            assertThat(startAtBroker3(cluster)).isEqualTo(5);
            send(cluster, 5);
            cluster.stop(3);
            cluster.begin(3);

            assertThat(startAtBroker3(cluster)).isEqualTo(5);
        }
    }

    @Test
    void recordsThatTheDeletingLeaderNeverHadStay() throws Exception {
        try (var cluster = withFiveRecords(Map.of("unclean.leader.election.enable", "true"))) {
            cluster.stop(3);
            send(cluster, 5);
            cluster.stop(2);
            cluster.begin(3);
            assertThat(startAtBroker3(cluster)).isZero();
            send(cluster, 3);
            cluster.stop(3);
            cluster.begin(2);
            Await.until("the second unclean election", () -> partition(cluster).leader() == 2);
            delete(cluster, 10);
            cluster.stop(2);

            cluster.begin(3);

            assertThat(startAtBroker3(cluster)).isLessThanOrEqualTo(5);
        }
    }

    @Test
    void aDeletionThatAllReplicasConfirmIsNotStored() throws Exception {
        try (var cluster = withFiveRecords(Map.of())) {
            PartitionRegistration before = partition(cluster);

            delete(cluster, 3);

            assertThat(partition(cluster)).isEqualTo(before);
        }
    }

    private TestCluster withFiveRecords(Map<String, String> settings) throws Exception {
        var cluster = TestCluster.combined(data, 1).addBroker(2).addBroker(3).start();
        try (var admin = admin(cluster)) {
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(2, 3))).configs(settings)))
                    .all()
                    .get();
        }
        send(cluster, 5);
        return cluster;
    }

    private static Admin admin(TestCluster cluster) {
        return Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
    }

    private static void send(TestCluster cluster, int count) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(PARTITION.topic(), "record")).get();
            }
        }
    }

    private static void delete(TestCluster cluster, long offset) throws Exception {
        try (var admin = admin(cluster)) {
            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }

    private static long startAtBroker3(TestCluster cluster) throws Exception {
        Await.until("the election", () -> partition(cluster).leader() == 3);
        try (var admin = admin(cluster)) {
            return admin.listOffsets(Map.of(PARTITION, OffsetSpec.earliest()))
                    .partitionResult(PARTITION)
                    .get()
                    .offset();
        }
    }

    private static PartitionRegistration partition(TestCluster cluster) {
        return Objects.requireNonNull(cluster.node(1)
                .metadata()
                .image()
                .topics()
                .partition(new io.moldau.common.TopicPartition(PARTITION.topic(), 0)));
    }
}
