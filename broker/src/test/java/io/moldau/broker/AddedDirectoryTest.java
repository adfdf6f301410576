package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.partition.PartitionRegistration;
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

/// A broker restarts with one more log directory while the other replica of its partition is down.
class AddedDirectoryTest {

    @TempDir
    private Path data;

    private final List<Integer> ports = TestCluster.freePorts(2);

    @Test
    void theLastInSyncReplicaLeadsAgain() throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(1));
        String first = data.resolve("first").toString();
        try (Node controller = start(
                1,
                "broker,controller",
                "PLAINTEXT://127.0.0.1:" + ports.get(1) + ",CONTROLLER://127.0.0.1:" + ports.getFirst(),
                data.resolve("controller").toString())) {
            try (Node _ = startBroker(2, first)) {
                try (Node _ = startBroker(3, data.resolve("other").toString());
                        Admin admin = Admin.create(client)) {
                    admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(2, 3)))))
                            .all()
                            .get();
                }
                await(() -> partition(controller).isr().equals(List.of(2)));
                assertThat(write(client)).isZero();
            }

            try (Node _ = startBroker(2, data.resolve("added") + "," + first)) {
                await(() -> partition(controller).leader() == 2);
                assertThat(write(client)).isOne();
            }
        }
    }

    private Node startBroker(int id, String directories) throws InterruptedException {
        return start(id, "broker", "PLAINTEXT://127.0.0.1:0", directories);
    }

    private Node start(int id, String roles, String listeners, String directories) throws InterruptedException {
        Node node = Node.start(
                NodeConfig.fromProperties(Map.of(
                        "node.id", String.valueOf(id),
                        "process.roles", roles,
                        "listeners", listeners,
                        "controller.quorum.voters", "1@127.0.0.1:" + ports.getFirst(),
                        "log.dirs", directories)),
                NodeServices.real());
        node.awaitReady(Duration.ofSeconds(60));
        return node;
    }

    private static PartitionRegistration partition(Node node) {
        return Objects.requireNonNull(node.metadata().image().topics().partition(new TopicPartition("t", 0)));
    }

    private static long write(Map<String, Object> client) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("t", "value")).get().offset();
        }
    }
}
