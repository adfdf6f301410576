package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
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

class BalancedClusterTest {
    private static final int PARTITIONS = 4;

    @Test
    void aNewBrokerGetsHalfOfThePartitionsWithTheirRecords(@TempDir Path data) throws Exception {
        String controller = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        try (var cluster = new TestCluster(data)) {
            cluster.add(
                    1,
                    "process.roles",
                    "broker,controller",
                    "listeners",
                    "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + controller);
            start(cluster, 1, controller);
            Map<String, Object> client =
                    Map.of("bootstrap.servers", cluster.bootstrapServers(), "auto.offset.reset", "earliest");
            try (var admin = Admin.create(client);
                    var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                        .all()
                        .get();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>("t", partition, "k", "v" + partition))
                            .get();
                }

                cluster.add(2, "process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:0");
                start(cluster, 2, controller);

                Await.until("two replicas on each broker", () -> replicas(admin).equals(List.of(1, 1, 2, 2)));
            }
            assertThat(read(client)).containsExactlyInAnyOrder("v0", "v1", "v2", "v3");
        }
    }

    private static void start(TestCluster cluster, int id, String controller) throws Exception {
        cluster.set(id, "controller.quorum.voters", "1@" + controller)
                .set(id, "moldau.balance.mode", "on")
                .set(id, "moldau.balance.min.difference.bytes", "0")
                .set(id, "moldau.balance.settle.ms", "0")
                .set(id, "moldau.balance.report.interval.ms", "500")
                .start();
    }

    private static List<Integer> replicas(Admin admin) throws Exception {
        return admin.describeTopics(List.of("t")).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream())
                .map(replica -> replica.id())
                .sorted()
                .toList();
    }

    private static List<String> read(Map<String, Object> client) {
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition("t", partition))
                    .toList());
            Await.until("all records", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= PARTITIONS;
            });
        }
        return values;
    }
}
