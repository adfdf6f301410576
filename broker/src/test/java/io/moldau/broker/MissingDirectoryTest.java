package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of a single node's two log directories is missing for one run.
class MissingDirectoryTest {

    @TempDir
    private Path data;

    private Hazards hazards = new Hazards();

    @Test
    void bothTheEmptyRestartAndTheTwoLogsAfterwardsAreReported() throws Exception {
        Path first = data.resolve("first");
        Path second = data.resolve("second");
        try (Node node = start(first + "," + second);
                Admin admin = Admin.create(client(node))) {
            admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all().get();
            write(node, "original");
            await(() -> isAssigned(node, 0) && isAssigned(node, 1));
            assertThat(hazards.all()).isEmpty();
        }
        String missing = Files.exists(second.resolve("t-0")) ? "t-0" : "t-1";

        try (Node node = start(first.toString())) {
            write(node, "meanwhile");
            assertThat(hazards.all()).singleElement().satisfies(hazard -> {
                assertThat(hazard.kind()).isEqualTo(Hazard.LOST_LOG_DIRECTORY);
                assertThat(hazard.text()).contains("The only replica of " + missing + " was in");
            });
        }

        // The outdated log is found first.
        try (Node node = start(second + "," + first)) {
            await(() -> hazards.count(Hazard.STRAY_LOGS) == 1);
            assertThat(node.logDirs().strays().get(second))
                    .singleElement()
                    .satisfies(stray -> assertThat(second.resolve(stray).resolve("00000000000000000000.log"))
                            .content(ISO_8859_1)
                            .contains("original"));
        }
    }

    @Test
    void anEntryWithoutAFolderDoesNotReplaceALogInAnOfflineDirectory() throws Exception {
        Path first = data.resolve("first");
        Path second = data.resolve("second");
        TopicIdPartition moved;
        try (Node node = start(first + "," + second);
                Admin admin = Admin.create(client(node))) {
            admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all().get();
            write(node, "original");
            await(() -> isAssigned(node, 0) && isAssigned(node, 1));
            var name = new TopicPartition("t", Files.exists(second.resolve("t-0")) ? 0 : 1);
            moved = new TopicIdPartition(
                    Objects.requireNonNull(node.logDirs().get(name)).topicId(), name);
        }
        leaveEntry(first, moved);
        Files.delete(second.resolve("meta.properties"));
        Files.createDirectory(second.resolve("meta.properties"));

        try (Node node = start(first + "," + second)) {
            var partitions = Objects.requireNonNull(node.view().broker()).partitions();
            await(() -> !(partitions.get(moved.topicPartition()) instanceof HostedPartition.None));

            assertThat(node.logDirs().missingFolders()).containsExactly(moved);
            assertThat(partitions.get(moved.topicPartition())).isInstanceOf(HostedPartition.Offline.class);
        }
    }

    /// As a move off a full disk does, if the log was empty when it was last saved there.
    private static void leaveEntry(Path directory, TopicIdPartition partition) throws IOException {
        var storage = new NioLogStorage();
        var config = LogDirsConfig.defaults(new Random(1));
        try (var dirs = LogDirs.open(List.of(directory), storage, new MockTime(), config, LogMetrics.NONE)) {
            dirs.getOrCreate(partition, LogConfig.DEFAULTS).truncateFullyAndStartAt(0);
        }
        storage.deleteTree(directory.resolve(partition.topicPartition().toString()));
    }

    private Node start(String directories) throws InterruptedException {
        NodeServices services = NodeServices.real();
        hazards = services.hazards();
        Node node = Node.start(
                NodeConfig.fromProperties(Map.of(
                        "log.dirs",
                        directories,
                        "metadata.log.dir",
                        data.resolve("first").toString(),
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0")),
                services);
        node.awaitReady(Duration.ofSeconds(60));
        return node;
    }

    private static boolean isAssigned(Node node, int partition) {
        return !Objects.requireNonNull(node.metadata().image().topics().partition(new TopicPartition("t", partition)))
                .directories()
                .contains(Uuid.ZERO);
    }

    private static Map<String, Object> client(Node node) {
        int port = node.listeners().stream()
                .filter(it -> it.listenerName().equals("PLAINTEXT"))
                .findFirst()
                .orElseThrow()
                .port();
        return Map.of("bootstrap.servers", "127.0.0.1:" + port);
    }

    private static void write(Node node, String value) throws Exception {
        try (var producer = new KafkaProducer<>(client(node), new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>("t", partition, null, value)).get();
            }
        }
    }
}
