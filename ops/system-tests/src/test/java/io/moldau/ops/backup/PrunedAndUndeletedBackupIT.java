package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restore beside the original cluster's prune, and after its undelete.
@RunsIn({Part.CI, Part.BACKUP})
class PrunedAndUndeletedBackupIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();

    @Test
    void aTransactionEndsInATopicThatWasUndeletedUnderAnotherName() throws Exception {
        try (var _ = start("original");
                Admin admin = admin();
                var producer = producer(Map.of("transactional.id", "writer", "transaction.timeout.ms", 900_000))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "open")).get();
            admin.deleteTopics(List.of("orders")).all().get();
            run("topics", "undelete", "orders", "--as", "orders-old", "-b", servers);
            run("backup", "create", "-b", servers);
            producer.close(Duration.ZERO);
        }
        try (var restored = start("restored")) {
            run("backup", "restore", "-b", servers);

            Await.until("the abort marker follows the record", WAIT, () -> stableOffset("orders-old") == 2);
            var topics = restored.node().metadata().image().topics();
            assertThat(topics.history(new io.moldau.common.TopicPartition("orders-old", 0))
                            .renamedEpoch())
                    .isPositive();
        }
    }

    @Test
    void aRestoreOutlivesThePruneOfItsCut() throws Exception {
        Path piece;
        Instant at;
        String source;
        try (var node = start("original");
                Admin admin = admin();
                var producer = producer(Map.of())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("orders", "first")).get();
            run("backup", "create", "-b", servers);
            at = Instant.ofEpochMilli(
                    node.node().metadata().image().backups().backup().getLast().getCutMs());
            source = node.node().metadata().image().cluster().incarnation().toString();
            piece = files("data").stream()
                    .filter(it -> it.toString().endsWith(".log"))
                    .findAny()
                    .orElseThrow();
            producer.send(new ProducerRecord<>("orders", "second")).get();
            run("backup", "create", "--full", "-b", servers);
        }
        try (var _ = start("restored")) {
            // The restore waits for this piece.
            byte[] records = Files.readAllBytes(piece);
            Files.write(piece, new byte[records.length]);
            assertThat(Ran.command("backup", "restore", "--at", at.toString(), "-b", servers)
                            .output())
                    .contains("wrong checksum");

            assertThat(run("backup", "prune", "--url", url(), "--source", source, "--keep-days", "0"))
                    .contains("Deleted 1 cut", "If it was abandoned, delete 'restoring/" + source);
            Files.write(piece, records);

            Await.until(
                    "the restore is open",
                    WAIT,
                    () -> run("backup", "status", "-b", servers).contains("is open"));
            assertThat(stableOffset("orders")).isEqualTo(1);
            Await.until("the pin is deleted", WAIT, () -> {
                run("backup", "prune", "--url", url(), "--source", source, "--keep-days", "0");
                return !Files.exists(piece);
            });
        }
    }

    private static String run(String... command) throws Exception {
        return Ran.command(command).succeeded();
    }

    private String url() {
        return "file:" + folder.resolve("store");
    }

    private List<Path> files(String area) throws Exception {
        try (var files = Files.walk(folder.resolve("store").resolve(area))) {
            return files.toList();
        }
    }

    private long stableOffset(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        try (Admin admin = admin()) {
            return admin.listOffsets(
                            Map.of(partition, OffsetSpec.latest()),
                            new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                    .partitionResult(partition)
                    .get(WAIT.toSeconds(), TimeUnit.SECONDS)
                    .offset();
        }
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", servers));
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", servers);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private AdministeredNode start(String name) throws Exception {
        var node = AdministeredNode.start(
                NodeConfig.fromProperties(Map.of(
                        "listeners",
                        "PLAINTEXT://" + servers,
                        "admin.listener",
                        "http://127.0.0.1:0",
                        "log.dirs",
                        folder.resolve(name).toString(),
                        "transaction.state.log.num.partitions",
                        "1",
                        "moldau.backup.url",
                        url())),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(WAIT);
        return node;
    }
}
