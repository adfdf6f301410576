package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.TopicPartition;
import io.moldau.log.dir.RunMarks;
import io.moldau.log.dir.TruncatedCopies;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The controller is restored from a backup, and brokers that have seen later metadata accept it. The restored
/// metadata repeats the leader epochs and producer ids that their logs already hold.
class AcceptedMetadataTest {

    private static final int CONTROLLER = 9;
    private static final String SEGMENT = "00000000000000000000.log";
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    private Path data;

    private TestCluster cluster;

    @BeforeEach
    void writeAndBackUp() throws Exception {
        String address = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        String voters = CONTROLLER + "@" + address;
        cluster = new TestCluster(data)
                .add(CONTROLLER, "process.roles", "controller", "listeners", "CONTROLLER://" + address)
                .set(CONTROLLER, "controller.quorum.voters", voters);
        for (int id : List.of(1, 2)) {
            cluster.add(id, "process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:0")
                    .set(id, "controller.quorum.voters", voters);
        }
        cluster.start();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1, 2)))
                            .configs(Map.of("unclean.leader.election.enable", "true"))))
                    .all()
                    .get();
        }
        write("before-the-backup");
        stop(2, 1, CONTROLLER);
        copy(directory(CONTROLLER), data.resolve("backup"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void replicasThatAllAcceptKeepTheirRecordsAndReplicateNewOnes() throws Exception {
        start(CONTROLLER, 1, 2);
        stop(1, 2);
        start(2, 1);
        write("after-the-backup");
        awaitEqualReplicas();
        stop(1, 2, CONTROLLER);

        for (int restore = 1; restore <= 2; restore++) {
            restoreController();
            accept(1);
            accept(2);
            start(CONTROLLER, 1, 2);
            // A producer id that was used before would make this a duplicate.
            write("after-restore-" + restore);
            awaitEqualReplicas();
            stop(1, 2, CONTROLLER);
        }

        assertThat(segment(directory(1).resolve("t-0")))
                .contains("before-the-backup", "after-the-backup", "after-restore-1", "after-restore-2");
        assertThat(copies(1)).isEmpty();
        assertThat(copies(2)).isEmpty();
    }

    @Test
    void recordsAtTheSameOffsetAndEpochOfAnotherHistoryAreReplacedAndKeptInACopy() throws Exception {
        start(CONTROLLER, 2);
        write("abandoned");
        int abandonedEpoch = registration(2).leaderEpoch();
        stop(2, CONTROLLER);

        restoreController();
        start(CONTROLLER, 1);
        write("continued");
        assertThat(registration(1).leaderEpoch()).isEqualTo(abandonedEpoch);
        accept(2);
        start(2);
        awaitEqualReplicas();

        assertThat(segment(directory(2).resolve("t-0")))
                .contains("before-the-backup", "continued")
                .doesNotContain("abandoned");
        assertThat(copies(2))
                .singleElement()
                .satisfies(
                        copy -> assertThat(segment(copy)).contains("abandoned").doesNotContain("before-the-backup"));
        assertThat(copies(1)).isEmpty();
    }

    @Test
    void aLogThatCannotBeOpenedDoesNotPreventTheRegistrationAndItsEpochCounts() throws Exception {
        int abandonedEpoch = 1 << 24;
        Path refused = Files.createDirectory(directory(2).resolve("refused-0"));
        Files.writeString(refused.resolve("partition.metadata"), "corrupt");
        Files.writeString(refused.resolve("leader-epoch-checkpoint"), "0\n1\n" + abandonedEpoch + " 0\n");
        accept(2);

        start(CONTROLLER, 1, 2);

        assertThat(registration(2).leaderEpoch()).isGreaterThan(abandonedEpoch);
    }

    @Test
    void aSecondRestoreSkipsTheEpochOfALogWhoseRecordsAreAllDeleted() throws Exception {
        restoreController();
        accept(1);
        start(CONTROLLER, 1);
        write("after-the-first-restore");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.deleteRecords(Map.of(
                            new org.apache.kafka.common.TopicPartition("t", 0), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }
        int abandonedEpoch = registration(1).leaderEpoch();
        await(() -> Files.exists(directory(1).resolve("moldau-leader-epoch")));
        stop(1, CONTROLLER);

        restoreController();
        accept(1);
        // This start recovers the log, and cannot register.
        cluster.begin(1);
        stop(1);
        start(CONTROLLER, 1);

        assertThat(registration(1).leaderEpoch()).isGreaterThanOrEqualTo(EpochGenerations.next(abandonedEpoch));
    }

    @Test
    void aBrokerThatRefusedItsControllerStillCountsAsCleanlyStopped() throws Exception {
        start(CONTROLLER, 1);
        write("after-the-backup");
        stop(1, CONTROLLER);
        Path marker = directory(1).resolve(".kafka_cleanshutdown");
        String clean = Files.readString(marker);

        restoreController();
        start(CONTROLLER);
        cluster.begin(1);
        stop(1);

        assertThat(marker).hasContent(clean);
    }

    private void start(int... ids) throws InterruptedException {
        for (int id : ids) {
            cluster.begin(id).awaitReady(Duration.ofSeconds(60));
        }
    }

    private void stop(int... ids) {
        for (int id : ids) {
            cluster.stop(id);
        }
    }

    /// With a new idempotent producer.
    private void write(String value) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("t", value)).get();
        }
    }

    private void awaitEqualReplicas() throws Exception {
        await(() -> registration(1).isr().size() == 2 && logEnd(1) == logEnd(2));
        assertThat(segment(directory(2).resolve("t-0")))
                .isEqualTo(segment(directory(1).resolve("t-0")));
    }

    private long logEnd(int broker) {
        return Objects.requireNonNull(cluster.node(broker).logDirs().get(PARTITION))
                .logEndOffset();
    }

    private PartitionRegistration registration(int broker) {
        return Objects.requireNonNull(
                cluster.node(broker).metadata().image().topics().partition(PARTITION));
    }

    /// What `moldau metadata accept` does.
    private void accept(int broker) throws IOException {
        RunMarks.invalidate(new NioLogStorage(), directory(broker));
        Files.delete(directory(broker).resolve(PositionFile.NAME));
    }

    private void restoreController() throws IOException {
        Files.move(
                directory(CONTROLLER), Files.createTempDirectory(data, "lost").resolve("controller"));
        copy(data.resolve("backup"), directory(CONTROLLER));
    }

    private Path directory(int node) {
        return data.resolve("node-" + node);
    }

    private List<Path> copies(int broker) throws IOException {
        return new TruncatedCopies(new NioLogStorage()).list(directory(broker));
    }

    private static String segment(Path folder) throws IOException {
        return Files.readString(folder.resolve(SEGMENT), ISO_8859_1);
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
