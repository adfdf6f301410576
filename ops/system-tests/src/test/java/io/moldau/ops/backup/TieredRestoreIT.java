package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.storage.LogStorage;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test begins with a cut of two tiered partitions of 30 MB, in which every third transaction is aborted.
@RunsIn({Part.CI, Part.BACKUP})
class TieredRestoreIT {
    private static final int PARTITIONS = 2;
    private static final int RECORDS = 300;
    private static final int TRANSACTION_RECORDS = 15;
    private static final String VALUE = "x".repeat(100_000);

    /// A piece of the backup, and the segments that may wait for their upload.
    private static final long MAX_LOCAL_BYTES = 13 << 20;

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();
    private final List<Node> nodes = new ArrayList<>();
    private NodeServices services = NodeServices.real();
    private volatile long capacityBytes = 1L << 40;

    @BeforeEach
    void backUp() throws Exception {
        start("original", 1, Map.of());
        moldau("topics create archive --partitions " + PARTITIONS + " --config remote.storage.enable=true"
                        + " --config segment.bytes=1048576 --config local.retention.bytes=1")
                .succeeded();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "transactional.id", "writer"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int first = 0; first < RECORDS; first += TRANSACTION_RECORDS) {
                producer.beginTransaction();
                for (int i = 0; i < TRANSACTION_RECORDS * PARTITIONS; i++) {
                    String key = Integer.toString(first + i / PARTITIONS);
                    var _ = producer.send(new ProducerRecord<>("archive", i % PARTITIONS, key, VALUE));
                }
                producer.flush();
                if (isCommitted(first)) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        assertAllCommittedRecordsAreRead();
        moldau("backup create").succeeded();
        stop();
    }

    @AfterEach
    void stop() {
        nodes.reversed().forEach(Node::close);
        nodes.clear();
    }

    @Test
    void noReplicaHoldsTheWholeHistory() throws Exception {
        start("restored", 2, Map.of("remote.log.manager.copy.max.bytes.per.second", "1"));

        moldau("backup restore --replicas 2").succeeded();

        for (int id = 1; id <= 2; id++) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(localBytes(id, partition)).isLessThan(MAX_LOCAL_BYTES);
            }
        }
        assertAllCommittedRecordsAreRead();
        // The partitions have different uploaders, so one of them fails over to a replica that uploaded nothing.
        nodes.removeLast().close();
        assertAllCommittedRecordsAreRead();
    }

    @Test
    void partitionsThatAreSmallerThanASegmentAreUploadedToo() throws Exception {
        start("original", 1, Map.of());
        moldau("configs set topic archive segment.bytes=1073741824 local.retention.ms=1")
                .succeeded();
        moldau("backup create").succeeded();
        stop();
        capacityBytes = 30 << 20;
        startWithMarks(1, 15 << 20);

        moldau("backup restore").succeeded();

        assertAllCommittedRecordsAreRead();
        // The reported space does not limit writes, so a fast restore succeeds even with segments that do not fit.
        try (Stream<Path> files =
                Stream.concat(LiveFiles.walk(folder.resolve("restored-1")), LiveFiles.walk(folder.resolve("tier")))) {
            assertThat(files.filter(it -> it.toString().endsWith(".log")))
                    .isNotEmpty()
                    .allMatch(it -> it.toFile().length() < capacityBytes / PARTITIONS / 2);
        }
    }

    @Test
    void aDiskThatFillsFasterThanUploadsFreeItIsNoFailure() throws Exception {
        capacityBytes = 9 << 20;
        startWithMarks(1, 6 << 20);

        moldau("backup restore").succeeded();

        assertAllCommittedRecordsAreRead();
    }

    @Test
    void aDiskThatStaysShortForAnotherReasonOnlySlowsTheRestore() throws Exception {
        capacityBytes = 200 << 20;
        startWithMarks(2, 300 << 20);

        moldau("backup restore --replicas 2").succeeded();

        assertAllCommittedRecordsAreRead();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"local.retention.bytes=1000000000", "local.retention.bytes=-2 remote.log.copy.disable=true"})
    void whatMustStayLocalIsCheckedFirstAndTheRemedyWorks(String settings) throws Exception {
        start("original", 1, Map.of());
        moldau("configs set topic archive " + settings).succeeded();
        moldau("backup create").succeeded();
        stop();
        capacityBytes = 35 << 20;
        startWithMarks(1, 15 << 20);
        String remedy = "configs set topic archive remote.log.copy.disable=false local.retention.bytes=";

        assertThat(moldau("backup restore").endedWith(1)).contains("Not enough disk space", remedy);
        assertThat(localBytes(1, 0) + localBytes(1, 1)).isZero();

        moldau(remedy + 1).succeeded();
        Await.until(
                "the restore is open",
                Duration.ofSeconds(50),
                () -> moldau("backup status").succeeded().contains("is open"));
        assertAllCommittedRecordsAreRead();
    }

    @Test
    void aRestoreThatCannotFinishIsAHazardWhoseRemedyWorks() throws Exception {
        try (Stream<Path> files = Files.walk(folder.resolve("backups/data"))) {
            // Corrupt, since a missing piece is refused before the restore begins.
            Path piece = files.max(Comparator.comparingLong(it -> it.toFile().length()))
                    .orElseThrow();
            Files.write(piece, new byte[(int) Files.size(piece)]);
        }
        start("abandoned", 2, Map.of());
        moldau("backup restore --replicas 2").endedWith(1);
        Await.until(
                "the hazard names the way out",
                () -> services.hazards().all().stream().anyMatch(it -> it.text().contains("empty their log.dirs")));
        stop();

        start("restored", 1, Map.of());

        assertThat(moldau("backup restore --exclude archive").succeeded()).contains("is open");
    }

    private void startWithMarks(int count, int shortBytes) throws Exception {
        start(
                "restored",
                count,
                Map.of(
                        "moldau.storage.short.bytes", Integer.toString(shortBytes),
                        "moldau.storage.full.bytes", Integer.toString(4 << 20),
                        "moldau.storage.reserve.bytes", "0"));
    }

    @Test
    void aRestoreDoesNotNeedTheTiersStore() throws Exception {
        Path file = Files.createFile(folder.resolve("no-directory"));
        start("restored", 1, Map.of("moldau.store.url", "file:" + file));

        moldau("backup restore").succeeded();

        assertThat(localBytes(1, 0)).isGreaterThan((long) RECORDS * VALUE.length());
        assertThat(services.hazards().count(Hazard.TIER_STORE_UNUSABLE)).isOne();
        assertAllCommittedRecordsAreRead();
    }

    private static boolean isCommitted(int key) {
        return key / TRANSACTION_RECORDS % 3 != 0;
    }

    private void assertAllCommittedRecordsAreRead() {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "isolation.level", "read_committed");
        List<Integer> committed = IntStream.range(0, RECORDS)
                .filter(TieredRestoreIT::isCommitted)
                .boxed()
                .toList();
        for (int index = 0; index < PARTITIONS; index++) {
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.assign(List.of(new TopicPartition("archive", index)));
                consumer.seekToBeginning(List.of());
                var keys = new ArrayList<Integer>();
                while (!keys.contains(RECORDS - 1)) {
                    consumer.poll(Duration.ofMillis(50)).forEach(record -> keys.add(Integer.valueOf(record.key())));
                }
                assertThat(keys).isEqualTo(committed);
            }
        }
    }

    private long localBytes(int nodeId, int partition) {
        return Objects.requireNonNull(
                        nodes.get(nodeId - 1).logDirs().get(new io.moldau.common.TopicPartition("archive", partition)))
                .view()
                .sizeInBytes();
    }

    private static long usedBytes(String logDir) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new File(logDir, "archive-" + partition).listFiles())
                .filter(Objects::nonNull)
                .flatMap(Stream::of)
                .filter(file -> file.getName().contains(".log"))
                .mapToLong(File::length)
                .sum();
    }

    private Ran moldau(String command) throws Exception {
        return Ran.command((command + " -b " + servers).split(" "));
    }

    /// The first node is the controller too.
    private void start(String name, int count, Map<String, String> more) throws Exception {
        String controller = "127.0.0.1:" + NodeProcess.freePort();
        for (int id = 1; id <= count; id++) {
            String logDir = folder.resolve(name + "-" + id).toString();
            var settings = new HashMap<>(Map.of(
                    "node.id",
                    Integer.toString(id),
                    "process.roles",
                    id == 1 ? "broker,controller" : "broker",
                    "controller.quorum.voters",
                    "1@" + controller,
                    "log.dirs",
                    logDir,
                    "transaction.state.log.num.partitions",
                    "1",
                    "remote.log.storage.system.enable",
                    "true",
                    "moldau.store.url",
                    "file:" + folder.resolve("tier"),
                    "moldau.backup.url",
                    "file:" + folder.resolve("backups")));
            settings.put(
                    "listeners",
                    id == 1
                            ? "PLAINTEXT://" + servers + ",CONTROLLER://" + controller
                            : "PLAINTEXT://127.0.0.1:" + NodeProcess.freePort());
            settings.putAll(more);
            LogStorage disk = ReportedSpace.of(() -> capacityBytes - usedBytes(logDir));
            services = NodeServices.real().withStorage(disk).withFaults(new FaultHandler.Recording());
            nodes.add(Node.start(NodeConfig.fromProperties(settings), services));
            nodes.getLast().awaitReady(Duration.ofSeconds(60));
        }
    }
}
