package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.data.BreakableStorage;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker with two log directories, of which one fails and then the other (KIP-858), with real sockets.
class FailedDirectoryTest {

    private static final int PARTITIONS = 8;

    @TempDir
    private Path data;

    private final FaultHandler.Recording faults = new FaultHandler.Recording();

    private static NodeServices services(LogStorage storage, FaultHandler faults) {
        return NodeServices.real().withStorage(storage).withFaults(faults);
    }

    private static Node start(NodeServices services, String... keysAndValues) throws InterruptedException {
        Map<String, String> settings = new HashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        Node node = Node.start(NodeConfig.fromProperties(settings), services);
        node.awaitReady(Duration.ofSeconds(30));
        return node;
    }

    private static PartitionRegistration partition(Node node, int number) {
        return Objects.requireNonNull(node.metadata().image().topics().partition(new TopicPartition("t", number)));
    }

    private static void produce(KafkaProducer<String, String> producer) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            sent.add(producer.send(new ProducerRecord<>("t", i, null, "value")));
        }
        for (Future<RecordMetadata> it : sent) {
            it.get();
        }
    }

    @Test
    void othersLeadWhatWasInAFailedDirectory() throws Exception {
        int port = TestCluster.freePorts(1).getFirst();
        var storage = new BreakableStorage();
        Path good = data.resolve("good");
        Path bad = data.resolve("bad");
        try (Node controller = start(
                        services(new NioLogStorage(), faults),
                        "node.id",
                        "1",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + port,
                        "controller.quorum.voters",
                        "1@127.0.0.1:" + port,
                        "log.dirs",
                        data.resolve("one").toString());
                Node broker = start(
                        services(storage, faults),
                        "node.id",
                        "2",
                        "process.roles",
                        "broker",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "controller.quorum.voters",
                        "1@127.0.0.1:" + port,
                        "log.dirs",
                        good + "," + bad);
                Admin admin = Admin.create(Map.of("bootstrap.servers", address(controller)));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", address(controller), "acks", "all"),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 2)))
                    .all()
                    .get();
            produce(producer);

            // The broker tells the controller where it has put its replicas.
            await(() -> allAssigned(controller));
            var directories = new HashSet<Uuid>();
            for (int i = 0; i < PARTITIONS; i++) {
                directories.add(partition(controller, i).directory(2));
            }
            assertThat(directories).hasSize(2);

            List<Integer> lost = in(broker, bad);
            List<Integer> kept = in(broker, good);
            assertThat(lost).isNotEmpty();
            storage.breakDown(bad);
            produce(producer);
            await(() ->
                    lost.stream().allMatch(it -> partition(controller, it).isr().equals(List.of(1))));
            assertThat(lost)
                    .allSatisfy(
                            it -> assertThat(partition(controller, it).leader()).isEqualTo(1));
            assertThat(kept).allSatisfy(it -> {
                assertThat(partition(controller, it).isr()).containsExactlyInAnyOrder(1, 2);
                assertThat(partition(controller, it).leader())
                        .isEqualTo(partition(controller, it).preferredReplica());
            });
            assertThat(faults.faults()).isEmpty();

            int moved = lost.getFirst();
            reassign(admin, moved, List.of(1));
            await(() -> partition(broker, moved).replicas().equals(List.of(1)));
            reassign(admin, moved, List.of(1, 2));
            await(() -> partition(controller, moved).isr().contains(2));
            assertThat(in(broker, good)).contains(moved);

            // Without any directory the process ends, which is what its fault handler does.
            storage.breakDown(good);
            produce(producer);
            await(() -> !faults.faults().isEmpty());
            assertThat(faults.faults()).hasSize(1);
            assertThat(faults.faults().getFirst().cause()).hasMessageContaining("All log directories have failed");
        }
    }

    /// A directory that has turned read-only keeps the evidence of a complete log, so only the controller can know.
    @Test
    void aBrokerReportsItsOnlyDirectoryBeforeItExits() throws Exception {
        int port = TestCluster.freePorts(1).getFirst();
        String voters = "1@127.0.0.1:" + port;
        var storage = new BreakableStorage();
        var atExit = new CompletableFuture<PartitionRegistration>();
        try (Node controller = start(
                        services(new NioLogStorage(), faults),
                        "node.id",
                        "1",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + port,
                        "controller.quorum.voters",
                        voters,
                        "log.dirs",
                        data.resolve("one").toString());
                Node broker = start(
                        services(storage, (_, _) -> atExit.complete(partition(controller, 0))),
                        "node.id",
                        "2",
                        "process.roles",
                        "broker",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "controller.quorum.voters",
                        voters,
                        "log.dirs",
                        data.resolve("two").toString());
                Admin admin = Admin.create(Map.of("bootstrap.servers", address(controller)));
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", address(broker), "acks", "1"),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(
                            new NewTopic("t", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            await(() -> broker.logDirs().get(new TopicPartition("t", 0)) != null);

            storage.breakDown(data.resolve("two"));
            producer.send(new ProducerRecord<>("t", "value")).get();

            assertThat(atExit.get().isr()).containsExactly(1);
            assertThat(atExit.get().elr()).isEmpty();
        }
    }

    @Test
    void aDirectoryThatCannotBeReadAtTheStartIsOfflineAndTheOthersServe() throws Exception {
        int port = TestCluster.freePorts(1).getFirst();
        Path good = data.resolve("good");
        Path bad = data.resolve("bad");
        String[] broker = {
            "node.id",
            "2",
            "process.roles",
            "broker",
            "listeners",
            "PLAINTEXT://127.0.0.1:0",
            "controller.quorum.voters",
            "1@127.0.0.1:" + port,
            "log.dirs",
            bad + "," + good
        };
        try (Node controller = start(
                        services(new NioLogStorage(), faults),
                        "node.id",
                        "1",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + port,
                        "controller.quorum.voters",
                        "1@127.0.0.1:" + port,
                        "log.dirs",
                        data.resolve("one").toString());
                Admin admin = Admin.create(Map.of("bootstrap.servers", address(controller)));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", address(controller), "acks", "all"),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Integer> lost;
            List<Integer> kept;
            List<TopicPartition> lostAlone;
            try (Node whole = start(services(new NioLogStorage(), faults), broker)) {
                Map<Integer, List<Integer>> both = new HashMap<>();
                Map<Integer, List<Integer>> alone = new HashMap<>();
                for (int i = 0; i < PARTITIONS; i++) {
                    both.put(i, List.of(2, 1));
                    alone.put(i, List.of(2));
                }
                admin.createTopics(List.of(new NewTopic("t", both), new NewTopic("alone", alone)))
                        .all()
                        .get();
                produce(producer);
                for (int i = 0; i < PARTITIONS; i++) {
                    producer.send(new ProducerRecord<>("alone", i, null, "value"))
                            .get();
                }
                await(() -> allAssigned(controller) && allAssigned(controller, "alone"));
                lost = in(whole, bad);
                kept = in(whole, good);
                lostAlone = whole.logDirs().logs().stream()
                        .filter(log -> log.logDir().equals(bad.toAbsolutePath().normalize()))
                        .map(PartitionLog::topicPartition)
                        .filter(partition -> partition.topic().equals("alone"))
                        .toList();
                assertThat(lost).isNotEmpty();
                assertThat(lostAlone).isNotEmpty();
            }

            Path identity = bad.resolve("meta.properties");
            Path aside = data.resolve("aside");
            Files.move(identity, aside);
            Files.createDirectory(identity);
            try (Node half = start(services(new NioLogStorage(), faults), broker)) {
                await(() -> kept.stream()
                        .allMatch(it -> partition(controller, it).isr().contains(2)));
                assertThat(Objects.requireNonNull(
                                        controller.metadata().image().cluster().broker(2))
                                .logDirs())
                        .hasSize(1);
                produce(producer);
                assertThat(lost)
                        .allSatisfy(it ->
                                assertThat(partition(controller, it).isr()).containsExactly(1));
                // Above all no empty log in the other directory.
                assertThat(lostAlone)
                        .allSatisfy(it -> assertThat(half.logDirs().get(it)).isNull());
                var described = Objects.requireNonNull(admin.describeLogDirs(List.of(2))
                        .allDescriptions()
                        .get()
                        .get(2));
                assertThat(Objects.requireNonNull(described.get(bad.toString())).error())
                        .isInstanceOf(KafkaStorageException.class);
                assertThat(Objects.requireNonNull(described.get(good.toString()))
                                .error())
                        .isNull();
            }

            Files.delete(identity);
            Files.move(aside, identity);
            try (Node mended = start(services(new NioLogStorage(), faults), broker)) {
                await(() -> lost.stream()
                        .allMatch(it -> partition(controller, it).isr().contains(2)));
                assertThat(in(mended, bad)).containsExactlyInAnyOrderElementsOf(lost);
                for (TopicPartition it : lostAlone) {
                    long offset = producer.send(new ProducerRecord<>("alone", it.partition(), null, "value"))
                            .get()
                            .offset();
                    assertThat(offset).isEqualTo(1);
                }
            }
            assertThat(faults.faults()).isEmpty();
        }
    }

    private static void reassign(Admin admin, int partition, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new org.apache.kafka.common.TopicPartition("t", partition),
                        Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    private static boolean allAssigned(Node node) {
        return allAssigned(node, "t");
    }

    private static boolean allAssigned(Node node, String topic) {
        for (int i = 0; i < PARTITIONS; i++) {
            var partition = node.metadata().image().topics().partition(new TopicPartition(topic, i));
            if (Objects.requireNonNull(partition).directory(2).equals(Uuid.ZERO)) {
                return false;
            }
        }
        return true;
    }

    private static List<Integer> in(Node node, Path directory) {
        return node.logDirs().logs().stream()
                .filter(log -> log.topicPartition().topic().equals("t")
                        && log.logDir().equals(directory.toAbsolutePath().normalize()))
                .map(log -> log.topicPartition().partition())
                .toList();
    }

    private static String address(Node node) {
        var endpoint = node.listeners().stream()
                .filter(it -> it.listenerName().equals("PLAINTEXT"))
                .findFirst()
                .orElseThrow();
        return endpoint.host() + ":" + endpoint.port();
    }
}
