package io.moldau.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Broker 2 has the only copy of a record, and the partition moves to broker 1 without it.
class ReturningVolumeTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final org.apache.kafka.common.TopicPartition OF_CLIENT =
            new org.apache.kafka.common.TopicPartition("t", 0);

    @TempDir
    private Path data;

    private TestCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.combined(data, 1)
                .addBroker(2)
                .set(1, "replica.fetch.max.bytes", "1")
                .start();
        try (var admin = Admin.create(client())) {
            admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(2)))))
                    .all()
                    .get();
        }
        write("original");
        Await.until("the directory", () -> !registration().directory(2).equals(Uuid.ZERO));
        cluster.stop(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theLogIsKeptIfItsEmptyReplacementWasMoved() throws Exception {
        Files.move(data.resolve("node-2"), data.resolve("volume"));
        cluster.start();
        Await.until(
                "the mode",
                () -> cluster.node(1).metadata().image().cluster().mode(2).hasLostDirectory());
        write("meanwhile");
        moveTo(1);
        cluster.stop(2);
        Files.move(data.resolve("node-2"), data.resolve("mount-point"));
        Files.move(data.resolve("volume"), data.resolve("node-2"));

        cluster.start();

        assertOriginalIsSetAside();
    }

    @Test
    void theLogIsKeptIfAnUncleanElectionEndedTheMove() throws Exception {
        cluster.addBroker(3).begin(3).awaitReady(Duration.ofSeconds(90));
        reassign(1, 3);
        try (var admin = Admin.create(client())) {
            admin.electLeaders(ElectionType.UNCLEAN, Set.of(OF_CLIENT)).all().get();
        }
        Await.until("the move", () -> !registration().replicas().contains(2));

        cluster.start();

        assertOriginalIsSetAside();
    }

    private void startWithoutAndThenWithTheVolume() throws Exception {
        Files.move(data.resolve("node-2"), data.resolve("volume"));
        cluster.start().stop(2);
        Files.move(data.resolve("node-2"), data.resolve("mount-point"));
        Files.move(data.resolve("volume"), data.resolve("node-2"));
        cluster.start();
    }

    @Test
    void aPartialCopyOfTheCurrentLeaderIsDeleted() throws Exception {
        startWithoutAndThenWithTheVolume();
        write("later");
        throttleBroker1();
        reassign(1);
        Await.until(
                "the first batch",
                () -> cluster.node(1).logDirs().get(PARTITION) instanceof PartitionLog log && log.logEndOffset() > 0);

        reassign(2);

        Await.until("the removal", () -> !Files.exists(data.resolve("node-1/t-0")));
        assertThat(cluster.node(1).logDirs().strays().values()).allMatch(List::isEmpty);
    }

    @Test
    void aReplicaThatWasInSyncSinceIsDeletedThoughThePartitionIsIdle() throws Exception {
        startWithoutAndThenWithTheVolume();

        moveTo(1);

        Await.until("the removal", () -> !Files.exists(data.resolve("node-2/t-0")));
        assertThat(strays()).isEmpty();
        assertThat(data.resolve("node-1/t-0/00000000000000000000.log"))
                .content(ISO_8859_1)
                .contains("original");
    }

    /// The first fetch passes, and no further one.
    private void throttleBroker1() throws Exception {
        var rate = new ConfigEntry("follower.replication.throttled.rate", "1");
        var replicas = new ConfigEntry("follower.replication.throttled.replicas", "*");
        try (var admin = Admin.create(client())) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                                    List.of(new AlterConfigOp(rate, AlterConfigOp.OpType.SET)),
                            new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                                    List.of(new AlterConfigOp(replicas, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }

    private void assertOriginalIsSetAside() throws IOException {
        Await.until("the removal", () -> !Files.exists(data.resolve("node-2/t-0")));
        assertThat(strays())
                .singleElement()
                .satisfies(stray -> assertThat(stray.resolve("00000000000000000000.log"))
                        .content(ISO_8859_1)
                        .contains("original"));
        Await.until("the hazard", () -> cluster.hazards(2).count(Hazard.STRAY_LOGS) == 1);
    }

    private List<Path> strays() throws IOException {
        try (var files = Files.list(data.resolve("node-2"))) {
            return files.filter(it -> it.toString().endsWith("-stray")).toList();
        }
    }

    private void moveTo(int broker) throws Exception {
        reassign(broker);
        Await.until("the move", () -> registration().replicas().equals(List.of(broker)));
    }

    private void reassign(Integer... brokers) throws Exception {
        try (var admin = Admin.create(client())) {
            admin.alterPartitionReassignments(
                            Map.of(OF_CLIENT, Optional.of(new NewPartitionReassignment(List.of(brokers)))))
                    .all()
                    .get();
        }
    }

    private void write(String value) throws Exception {
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("t", value)).get();
        }
    }

    private Map<String, Object> client() {
        return Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT"));
    }

    private PartitionRegistration registration() {
        return Objects.requireNonNull(
                cluster.node(1).metadata().image().topics().partition(PARTITION));
    }
}
