package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups while broker 2 is down, which has the only replica of `lost`. `kept` is on broker 1.
@RunsIn({Part.CI, Part.BACKUP})
@SuppressWarnings("NullAway.Init") // Set before each test.
class StaleBackupIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final TopicPartition LOST = new TopicPartition("lost", 0);
    private static final TopicPartition NEW = new TopicPartition("new", 0);

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();
    private final String controller = "127.0.0.1:" + NodeProcess.freePort();
    private final Map<Integer, AdministeredNode> nodes = new HashMap<>();
    private Admin admin;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void start() throws Exception {
        start("original", 1);
        connect();
        createTopic(KEPT, 1);
        commit(KEPT, 0);
        start("original", 2);
        createTopic(LOST, 2);
    }

    @AfterEach
    void stop() throws Exception {
        producer.close(Duration.ZERO);
        admin.close();
        stop(3);
        stop(2);
        stop(1);
    }

    @Test
    void aPartitionWithoutALeaderKeepsItsLastCopyAndIsRestoredConsistently() throws Exception {
        write("first", KEPT, LOST);
        begin("torn", KEPT, LOST);
        moldau("backup create").succeeded();
        String complete = newestCutTime();
        producer.commitTransaction();
        start("original", 3);
        createTopic(NEW, 2, 3);
        write("last", KEPT, LOST, NEW);
        commit(KEPT, 5);
        commit(LOST, 5);
        commit(NEW, 1);
        read(LOST, 6);
        read(NEW, 2);
        stop(3);
        stop(2);

        assertThat(moldau("backup create").endedWith(1)).contains("incomplete", "Broker 2 does not report");
        assertThat(moldau("backup create --full --json").endedWith(1)).containsPattern("\"stalePartitions\" ?: ?2");
        assertThat(offline("prune --keep-days 0")).contains("kept 2 cuts");
        assertThat(offline("list"))
                .contains("lost-0 ends at offset 3, and was last complete at " + complete, "new-0 is missing");
        assertThat(offline("verify")).contains("Verified", "new-0 has no leader", "committed transaction");
        String doctor = "doctor --node " + Objects.requireNonNull(nodes.get(1)).adminUrl();
        Await.until("doctor reports it", WAIT, () -> moldau(doctor).output().contains("could not copy: 2"));

        replaceCluster(2);
        assertThat(moldau("backup restore").output())
                .contains("lost-0, new-0", "--at " + complete, "Nothing was changed");
        assertThat(moldau("backup restore --replicas 2 --at " + newestCutTime()).succeeded())
                .contains("lost-0, new-0", "committed transaction may lack");
        connect();

        assertThat(offsets()).isEqualTo(Map.of(KEPT, 5L, LOST, 3L, NEW, 0L));
        assertThat(segment("restored-1")).hasSameBinaryContentAs(segment("restored-2"));
        write("restored", LOST, NEW);
        assertThat(read(KEPT, 6)).containsExactly("first", "torn", "last");
        assertThat(read(LOST, 6)).containsExactly("first", "restored");
        assertThat(read(NEW, 2)).containsExactly("restored");
    }

    @Test
    void coordinatorsWithoutALeaderLeaveNoTransactionOpen() throws Exception {
        for (String topic : List.of("__consumer_offsets", "__transaction_state")) {
            admin.alterPartitionReassignments(
                            Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(List.of(2)))))
                    .all()
                    .get();
        }
        Await.until(
                "they have moved",
                WAIT,
                () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
        write("first", KEPT);
        commit(KEPT, 1);
        moldau("backup create").succeeded();
        write("second", KEPT);
        commit(KEPT, 3);
        begin("open", KEPT);
        var topics = admin.describeTopics(List.of("__transaction_state"))
                .allTopicNames()
                .get();
        String transactions = topics.values().iterator().next().topicId().toString();
        stop(2);

        moldau("backup create").endedWith(1);
        // That log is restored empty, so the restore must not demand its pieces.
        try (Stream<Path> files = Files.walk(folder)) {
            Files.delete(files.filter(it -> it.toString().contains("/" + transactions + "/0/"))
                    .findFirst()
                    .orElseThrow());
        }
        replaceCluster(1);
        assertThat(moldau("backup restore --at " + newestCutTime()).succeeded())
                .contains("older offsets", "may be aborted");
        connect();

        assertThat(offsets()).isEqualTo(Map.of(KEPT, 1L));
        write("restored", KEPT);
        assertThat(read(KEPT, 8)).containsExactly("first", "second", "restored");
    }

    @Test
    @RunsIn(Part.BACKUP)
    void theLastCopySurvivesACorruptCutAndIsContinuedWhenThePartitionReturns() throws Exception {
        write("first", LOST);
        read(LOST, 2);
        moldau("backup create").succeeded();
        stop(2);
        moldau("backup create").endedWith(1);
        Files.write(newestCut(), new byte[20]);
        moldau("backup create").endedWith(1);
        assertThat(offline("list")).contains("lost-0 ends at offset 2");

        start("original", 2);
        write("second", LOST);
        assertThat(moldau("backup create").succeeded()).doesNotContain("incomplete", "Last error");
        assertThat(offline("prune --keep-days 0")).contains("kept 1 cut");

        replaceCluster(1);
        moldau("backup restore").succeeded();
        connect();
        assertThat(read(LOST, 4)).containsExactly("first", "second");
    }

    @Test
    void aStalePartitionGetsNoRecordsOfASnapshotCopyIfTheLastCutIsCorrupt() throws Exception {
        backUpAndLetASnapshotCopyContinue();
        start("original", 1);
        moldau("backup create").endedWith(1);
        Files.write(newestCut(), new byte[20]);

        moldau("backup create").endedWith(1);

        assertThat(offline("list")).contains("lost-0 ends at offset 2");
    }

    @Test
    void aStalePartitionKeepsItsCopyIfTheLastCutIsPrunedAfterARollback() throws Exception {
        backUpAndLetASnapshotCopyContinue();
        assertThat(offline("prune --keep-days 0")).contains("kept 1 cut");
        start("original", 1);

        moldau("backup create").endedWith(1);

        assertThat(offline("list")).contains("lost-0 ends at offset 2");
        replaceCluster(1);
        moldau("backup restore --at " + newestCutTime()).succeeded();
        connect();
        assertThat(read(LOST, 2)).containsExactly("first");
    }

    /// Leaves all nodes stopped.
    private void backUpAndLetASnapshotCopyContinue() throws Exception {
        write("first", LOST);
        read(LOST, 2);
        moldau("backup create").succeeded();
        stop();
        for (int id = 1; id <= 2; id++) {
            Path original = folder.resolve("original-" + id);
            for (Path file : LiveFiles.walk(original).toList()) {
                Files.copy(file, folder.resolve("copy-" + id).resolve(original.relativize(file)));
            }
            start("copy", id);
        }
        connect();
        write("of the copy", LOST);
        read(LOST, 4);
        moldau("backup create").succeeded();
        stop();
    }

    private void createTopic(TopicPartition partition, Integer... brokers) throws Exception {
        admin.createTopics(List.of(new NewTopic(partition.topic(), Map.of(0, List.of(brokers)))))
                .all()
                .get();
    }

    private void begin(String value, TopicPartition... partitions) throws Exception {
        producer.beginTransaction();
        for (TopicPartition partition : partitions) {
            producer.send(new ProducerRecord<>(partition.topic(), value)).get();
        }
    }

    private void write(String value, TopicPartition... partitions) throws Exception {
        begin(value, partitions);
        producer.commitTransaction();
    }

    /// The committed values, once the last stable offset has reached `end`.
    private List<String> read(TopicPartition partition, long end) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "isolation.level", "read_committed");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            var values = new ArrayList<String>();
            Await.until(partition + " is read up to " + end, WAIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return consumer.position(partition) >= end;
            });
            return values;
        }
    }

    private void commit(TopicPartition partition, long offset) throws Exception {
        admin.alterConsumerGroupOffsets("readers", Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private Map<TopicPartition, Long> offsets() throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets("readers")
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, committed) -> offsets.put(partition, committed.offset()));
        return offsets;
    }

    private Path segment(String node) {
        return folder.resolve(node).resolve(LOST + "/00000000000000000000.log");
    }

    private Path newestCut() throws Exception {
        return LiveFiles.walk(folder.resolve("backups/cuts"))
                .filter(Files::isRegularFile)
                .sorted()
                .findFirst()
                .orElseThrow();
    }

    private String newestCutTime() throws Exception {
        String path = folder.resolve("backups/cuts").relativize(newestCut()).toString();
        return Instant.ofEpochMilli(Objects.requireNonNull(CutName.parse(path)).timeMs())
                .toString();
    }

    private Ran moldau(String command) throws Exception {
        return Ran.command((command + " -b " + servers).split(" "));
    }

    private String offline(String command) throws Exception {
        return Ran.command(("backup " + command + " --url file:" + folder.resolve("backups")).split(" "))
                .succeeded();
    }

    private void connect() {
        admin = Admin.create(Map.of("bootstrap.servers", servers));
        producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", servers, "transactional.id", "writer", "transaction.timeout.ms", 600_000),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
    }

    private void replaceCluster(int brokers) throws Exception {
        stop();
        for (int id = 1; id <= brokers; id++) {
            start("restored", id);
        }
    }

    private void start(String cluster, int id) throws Exception {
        var settings = Map.of(
                "node.id",
                Integer.toString(id),
                "process.roles",
                id == 1 ? "broker,controller" : "broker",
                "listeners",
                id == 1
                        ? "PLAINTEXT://" + servers + ",CONTROLLER://" + controller
                        : "PLAINTEXT://127.0.0.1:" + NodeProcess.freePort(),
                "controller.quorum.voters",
                "1@" + controller,
                "admin.listener",
                "http://127.0.0.1:0",
                "log.dirs",
                folder.resolve(cluster + "-" + id).toString(),
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "moldau.backup.url",
                "file:" + folder.resolve("backups"));
        var node = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        nodes.put(id, node);
        node.node().awaitReady(WAIT);
    }

    private void stop(int id) throws Exception {
        if (nodes.remove(id) instanceof AdministeredNode node) {
            node.close();
        }
    }
}
