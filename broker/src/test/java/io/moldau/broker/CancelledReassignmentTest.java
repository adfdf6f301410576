package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CancelledReassignmentTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    private Path data;

    @Test
    void aReplicaThatIsRemovedWhileTheFormerOneIsDownKeepsItsRecords() throws Exception {
        String address = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        try (var cluster = new TestCluster(data)) {
            cluster.add(9, "process.roles", "controller", "listeners", "CONTROLLER://" + address)
                    .set(9, "controller.quorum.voters", "9@" + address);
            for (int id = 1; id <= 3; id++) {
                cluster.add(id, "process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:0")
                        .set(id, "controller.quorum.voters", "9@" + address);
            }
            cluster.start().stop(3);
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrapServers());
            try (var admin = Admin.create(client);
                    var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1)))))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>("t", "acknowledged")).get();
            }
            reassign(cluster, Optional.of(new NewPartitionReassignment(List.of(2, 3))));
            await(() -> registration(cluster).isr().contains(2));
            cluster.stop(2);
            cluster.stop(1);
            cluster.begin(2).awaitReady(Duration.ofSeconds(60));
            assertThat(registration(cluster).hasLeader()).isFalse();

            reassign(cluster, Optional.empty());
            await(() -> cluster.node(2).logDirs().get(PARTITION) == null);
            cluster.stop(2);
        }
        try (var files = Files.list(data.resolve("node-2"))) {
            assertThat(files.filter(it -> it.toString().endsWith("-stray")))
                    .singleElement()
                    .satisfies(stray -> assertThat(stray.resolve("00000000000000000000.log"))
                            .content(ISO_8859_1)
                            .contains("acknowledged"));
        }
    }

    private static void reassign(TestCluster cluster, Optional<NewPartitionReassignment> target) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.alterPartitionReassignments(Map.of(new org.apache.kafka.common.TopicPartition("t", 0), target))
                    .all()
                    .get();
        }
    }

    private static PartitionRegistration registration(TestCluster cluster) {
        return Objects.requireNonNull(
                cluster.node(2).metadata().image().topics().partition(PARTITION));
    }
}
