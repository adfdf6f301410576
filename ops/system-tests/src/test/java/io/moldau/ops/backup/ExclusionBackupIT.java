package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Topics with `moldau.backup.exclude`.
@RunsIn({Part.CI, Part.BACKUP})
class ExclusionBackupIT {
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final TopicPartition BROKEN = new TopicPartition("broken", 0);

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();

    @Test
    void theOtherTopicsAreRestoredWithTheirGroupsAndTransactions() throws Exception {
        var offsets = Map.of(KEPT, new OffsetAndMetadata(1), BROKEN, new OffsetAndMetadata(1));
        try (Node _ = start("original");
                Admin admin = admin();
                var producer = producer(Map.of("transactional.id", "open"))) {
            createTopics();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("kept", "a")).get();
            producer.send(new ProducerRecord<>("broken", "b")).get();
            admin.alterConsumerGroupOffsets("readers", offsets).all().get();

            assertThat(moldau("configs set topic __consumer_offsets moldau.backup.exclude=true")
                            .output())
                    .contains("cannot be excluded");
            moldau("configs set topic broken moldau.backup.exclude=true").succeeded();
            assertThat(moldau("backup create").succeeded()).contains("Excluded by moldau.backup.exclude: broken.");
            assertThat(moldau("backup status --json").succeeded()).contains("excludedTopics", "broken");
            assertThat(Ran.command("backup", "list", "--url", store()).succeeded())
                    .contains("lacks broken.");
        }
        try (Node _ = start("restored");
                Admin admin = admin()) {
            assertThat(moldau("backup restore").succeeded()).contains("moldau.backup.exclude", "lacks broken.");
            assertThat(admin.listTopics().names().get()).containsExactly("kept");
            Await.until(
                    "the transaction is aborted",
                    Duration.ofSeconds(60),
                    () -> admin.describeTransactions(List.of("open"))
                                    .description("open")
                                    .get()
                                    .state()
                            == TransactionState.COMPLETE_ABORT);
            moldau("topics create broken").succeeded();
            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsOnlyKeys(KEPT);
        }
    }

    @Test
    @RunsIn(Part.BACKUP)
    void excludingATopicWithACorruptBatchMakesCutsCompleteAgain() throws Exception {
        try (Node _ = start("original");
                var producer = producer(Map.of())) {
            createTopics();
            producer.send(new ProducerRecord<>("broken", "a")).get();
            producer.send(new ProducerRecord<>("broken", "b".repeat(1000))).get();
            try (var file = new RandomAccessFile(segment("original").toFile(), "rw")) {
                file.seek(500);
                file.writeLong(-1);
            }
            assertThat(moldau("backup create").endedWith(1)).contains("incomplete", "Cannot copy broken-0 at offset 1");
            assertThat(Ran.command("backup", "list", "--url", store()).succeeded())
                    .contains("broken-0 ends at offset 1");

            moldau("configs set topic broken moldau.backup.exclude=true").succeeded();
            assertThat(moldau("backup create").succeeded()).doesNotContain("Last error");
        }
    }

    @Test
    void aTopicThatIsIncludedAgainNeedsNoPrunedObject() throws Exception {
        try (Node _ = start("original");
                var producer = producer(Map.of())) {
            createTopics();
            for (boolean excluded : List.of(false, true, false)) {
                producer.send(new ProducerRecord<>("broken", "b")).get();
                moldau("configs set topic broken moldau.backup.exclude=" + excluded)
                        .succeeded();
                assertThat(moldau("backup create").succeeded().contains("added 0 B"))
                        .isEqualTo(excluded);
                Ran.command("backup", "prune", "--keep-days", "0", "--url", store())
                        .succeeded();
            }
        }
        try (Node _ = start("restored")) {
            moldau("backup restore").succeeded();
            assertThat(segment("restored")).hasSameBinaryContentAs(segment("original"));
        }
    }

    private void createTopics() throws Exception {
        moldau("topics create kept").succeeded();
        moldau("topics create broken").succeeded();
    }

    private Path segment(String node) {
        return folder.resolve(node).resolve(BROKEN + "/00000000000000000000.log");
    }

    private String store() {
        return "file:" + folder.resolve("backups");
    }

    private Ran moldau(String command) throws Exception {
        return Ran.command((command + " -b " + servers).split(" "));
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", servers));
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", servers);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private Node start(String name) throws Exception {
        var settings = Map.of(
                "listeners", "PLAINTEXT://" + servers + ",CONTROLLER://127.0.0.1:" + NodeProcess.freePort(),
                "log.dirs", folder.resolve(name).toString(),
                "moldau.backup.url", store());
        Node node = Node.start(
                NodeConfig.fromProperties(settings), NodeServices.real().withFaults(new FaultHandler.Recording()));
        node.awaitReady(Duration.ofSeconds(60));
        return node;
    }
}
