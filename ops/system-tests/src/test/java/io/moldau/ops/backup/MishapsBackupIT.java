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
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A store that is unmounted or corrupt, and a clock that was wrong. Each test begins with one node and one cut.
@RunsIn({Part.CI, Part.BACKUP})
class MishapsBackupIT {
    private static final int LARGE = 900_000;

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();
    private AdministeredNode node;

    @BeforeEach
    void backUp() throws Exception {
        node = start("original");
        for (String topic : List.of("large", "small")) {
            Ran.command("topics", "create", topic, "-b", servers).succeeded();
        }
        produce("large", LARGE);
        produce("small", 10);
        cluster("create").succeeded();
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void anUnmountedStoreIsRefusedAndAFullBackupNeedsNoEarlierObject() throws Exception {
        Path away = Files.move(store(), folder.resolve("away"));
        assertThat(cluster("create").output()).contains("does not find the cut", "mounted", "--full");
        assertThat(store()).doesNotExist();
        Files.move(away, store());

        corruptLargestPiece();
        assertThat(cluster("create").succeeded()).contains("added 0 B");
        assertThat(offline("verify").output()).contains("large-0", "create --full");
        cluster("create", "--full").succeeded();
        assertThat(cluster("create").succeeded()).contains("added 0 B");
        offline("prune", "--keep-days", "0").succeeded();
        offline("verify", "--all").succeeded();

        Files.move(store(), away);
        cluster("create", "--full").succeeded();
        offline("verify").succeeded();
    }

    @Test
    void doctorNamesAFailedBackupUntilOneSucceeds() throws Exception {
        Path away = Files.move(store(), folder.resolve("away"));
        cluster("create");
        Await.until("doctor reports it", Duration.ofSeconds(60), () -> doctor().contains("moldau backup status"));
        assertThat(cluster("status").output()).contains("does not find the cut", "moldau backup create");
        assertThat(node.hazards().blocksReadiness()).isFalse();

        Files.move(away, store());
        cluster("create").succeeded();
        Await.until("doctor is silent", Duration.ofSeconds(60), () -> !doctor().contains("moldau backup"));
    }

    private String doctor() throws Exception {
        return Ran.command("doctor", "-b", servers, "--node", Objects.requireNonNull(node.adminUrl()))
                .output();
    }

    @Test
    @RunsIn(Part.BACKUP)
    void aBackupThatFindsACorruptBatchMakesTheLeaderVerifyIt() throws Exception {
        for (int i = 1; i <= 4; i++) {
            produce("large", LARGE + i);
        }
        try (var file = new RandomAccessFile(segment("original", "large").toFile(), "rw")) {
            file.seek(3L * LARGE + LARGE / 2);
            file.writeLong(-1);
        }

        // No other replica exists, so the leader ends up refusing the batch.
        assertThat(cluster("create").output()).contains("large-0", "at offset 3", "CORRUPT_MESSAGE");
    }

    @Test
    @RunsIn(Part.BACKUP)
    void aCorruptLeaderEpochIsNotCopied() throws Exception {
        for (int i = 1; i <= 4; i++) {
            produce("large", LARGE + i);
        }
        byte[] intact = Files.readAllBytes(segment("original", "large"));
        try (var file = new RandomAccessFile(segment("original", "large").toFile(), "rw")) {
            file.seek(RecordBatch.LENGTH_OFFSET);
            long second = RecordBatch.LOG_OVERHEAD + file.readInt();
            file.seek(second + RecordBatch.PARTITION_LEADER_EPOCH_OFFSET);
            file.writeInt(256);
        }

        // The backup waits until the leader has restored the epoch from its checkpoint.
        cluster("create").succeeded();

        replaceNode();
        cluster("restore").succeeded();
        assertThat(Files.readAllBytes(segment("restored", "large"))).isEqualTo(intact);
    }

    @Test
    @RunsIn(Part.BACKUP)
    void aCorruptTopicCanBeLeftOut() throws Exception {
        corruptLargestPiece();
        replaceNode();
        assertThat(cluster("restore", "--exclude", "lrage").output()).contains("[lrage]", "Nothing was changed");
        assertThat(cluster("restore", "--exclude", "__transaction_state").output())
                .contains("never end");
        cluster("restore", "--exclude", "large").succeeded();
        assertThat(Ran.command("topics", "list", "-b", servers).succeeded()).doesNotContain("large");
        assertThat(segment("restored", "small")).hasSameBinaryContentAs(segment("original", "small"));
    }

    @Test
    @RunsIn(Part.BACKUP)
    void aCutFromAClockThatWasAheadNeitherHidesLaterCutsNorStopsTheSchedule() throws Exception {
        Path cuts = store().resolve("cuts");
        Path file = largest(cuts);
        CutName cut = Objects.requireNonNull(CutName.parse(cuts.relativize(file).toString()));
        long aheadMs = cut.timeMs() + Duration.ofDays(365).toMillis();
        Files.move(file, cuts.resolve(new CutName(cut.source(), aheadMs, cut.run()).path()));
        cluster("create").succeeded();
        produce("small", 20);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            var interval =
                    new AlterConfigOp(new ConfigEntry("moldau.backup.interval.ms", "100"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(interval)))
                    .all()
                    .get();
        }
        Await.until(
                "the schedule takes a cut",
                Duration.ofSeconds(30),
                () -> !offline("list").succeeded().contains("2 of 2"));
        replaceNode();
        cluster("restore").succeeded();
        for (String topic : List.of("large", "small")) {
            assertThat(segment("restored", topic)).hasSameBinaryContentAs(segment("original", topic));
        }
    }

    @Test
    @RunsIn(Part.BACKUP)
    void aRestoreThatStoppedHalfwayGoesOnAfterARestart() throws Exception {
        for (int i = 1; i <= 3; i++) {
            produce("small", LARGE + i);
            cluster("create").succeeded();
        }
        Path last = largest(store());
        byte[] sound = Files.readAllBytes(last);
        corruptLargestPiece();
        replaceNode();
        assertThat(cluster("restore").output()).contains(last.getFileName().toString());
        assertThat(Files.size(segment("restored", "small"))).isGreaterThan(2L * LARGE);
        node.close();
        Files.write(last, sound);
        node = start("restored");
        Await.until(
                "the restore goes on",
                Duration.ofSeconds(60),
                () -> cluster("status").succeeded().contains("is open"));
        assertThat(segment("restored", "small")).hasSameBinaryContentAs(segment("original", "small"));
    }

    @Test
    @RunsIn(Part.BACKUP)
    void aDefaultQuotaSlowsABackupWithoutFailingIt() throws Exception {
        Ran.command("topics", "create", "table", "--config", "cleanup.policy=compact", "-b", servers)
                .succeeded();
        for (int i = 0; i < 8; i++) {
            produce("table", LARGE + i);
        }
        Ran.command("quotas", "set", "--default-client-id", "consumer_byte_rate=400000", "-b", servers)
                .succeeded();
        assertThat(cluster("create").succeeded()).doesNotContain("Last error");
    }

    @Test
    @RunsIn(Part.BACKUP)
    void pruningContinuesAfterARestoredClusterHasTakenABackup() throws Exception {
        cluster("create").succeeded();
        replaceNode();
        cluster("restore").succeeded();
        cluster("create").succeeded();
        cluster("create").succeeded();

        assertThat(offline("prune", "--keep-days", "0", "--node", Objects.requireNonNull(node.adminUrl()))
                        .succeeded())
                .contains("Deleted 1 cut", "kept 1 cut", "prune it with --source");
        assertThat(offline("list").succeeded()).contains("3 of 3 cuts");
    }

    @Test
    @RunsIn(Part.BACKUP)
    void ofTwoClustersInOneStoreTheNamedOneIsRestored() throws Exception {
        Path cuts = store().resolve("cuts");
        String first = cuts.relativize(largest(cuts)).getName(0).toString();
        node.close();
        node = start("second");
        Ran.command("topics", "create", "other", "-b", servers).succeeded();
        produce("other", 30);
        cluster("create").succeeded();

        replaceNode();
        assertThat(cluster("restore").output()).contains("several clusters", first, "Nothing was changed");
        assertThat(cluster("restore", "--source", "unknown").output()).contains("no backup of unknown");
        assertThat(offline("prune", "--source", first, "--keep-days", "0").succeeded())
                .contains("kept 1 cut");
        cluster("restore", "--source", first).succeeded();
        assertThat(Ran.command("topics", "list", "-b", servers).succeeded()).doesNotContain("other");
        assertThat(segment("restored", "large")).hasSameBinaryContentAs(segment("original", "large"));

        node.close();
        node = start("second-restored");
        try (Stream<Path> sources = Files.list(cuts)) {
            String second = sources.map(it -> it.toFile().getName())
                    .filter(it -> !it.equals(first))
                    .findFirst()
                    .orElseThrow();
            cluster("restore", "--source", second).succeeded();
        }
        assertThat(segment("second-restored", "other")).hasSameBinaryContentAs(segment("second", "other"));
    }

    @Test
    @RunsIn(Part.BACKUP)
    void theMetricsOfTheStoreAgreeWithItsFiles() throws Exception {
        List<Long> sizes;
        try (Stream<Path> files = Files.walk(store())) {
            sizes = files.filter(Files::isRegularFile)
                    .map(it -> it.toFile().length())
                    .toList();
        }
        double bytes = sizes.stream().mapToDouble(Long::doubleValue).sum();
        // The checkpoint was also written, and is deleted.
        assertThat(metric("operations_total", "put")).isEqualTo(sizes.size() + 1.0);
        assertThat(metric("bytes_total", "put")).isStrictlyBetween(bytes, bytes + 100);
        assertThat(metric("operations_total", "delete")).isEqualTo(2);
        assertThat(metric("operation_seconds_total", "put")).isPositive();
        assertThat(metric("bytes_total", "get")).isZero();
        assertThat(metric("errors_total", "corrupt")).isZero();

        // A piece that is truncated beforehand is refused, so a corrupt index holds the restore until then.
        Path piece = largest(store());
        Path index = Path.of(piece.toString().replace(".log", ".index"));
        byte[] sound = Files.readAllBytes(piece);
        byte[] soundIndex = Files.readAllBytes(index);
        Files.write(index, new byte[soundIndex.length]);
        replaceNode();
        assertThat(cluster("restore").output()).contains(index.getFileName().toString());
        Files.write(piece, Arrays.copyOf(sound, sound.length - 1));
        Files.write(index, soundIndex);
        Await.until("a corrupt read", () -> metric("errors_total", "corrupt") > 0);
        assertThat(metric("bytes_total", "get")).isLessThan(LARGE);

        Files.write(piece, sound);
        Await.until(
                "the restore goes on",
                Duration.ofSeconds(60),
                () -> cluster("status").succeeded().contains("is open"));
        assertThat(metric("bytes_total", "get")).isBetween(bytes, bytes + LARGE / 2.0);
        // A restore writes only its lineage and the pin of its cut.
        assertThat(metric("operations_total", "put")).isEqualTo(2);
        assertThat(metric("errors_total", "unavailable")).isZero();
    }

    private double metric(String name, String label) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create(node.adminUrl() + "/metrics"))
                    .build();
            List<String> lines = client.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .filter(line -> line.startsWith("moldau_store_" + name + "{") && line.contains('"' + label + '"'))
                    .toList();
            assertThat(lines).singleElement().asString().contains("store=\"backup\"");
            return Double.parseDouble(lines.getFirst().replaceFirst(".* ", ""));
        }
    }

    private Path store() {
        return folder.resolve("backups");
    }

    private Path segment(String name, String topic) {
        return folder.resolve(name).resolve(topic + "-0/00000000000000000000.log");
    }

    private void corruptLargestPiece() throws IOException {
        Path piece = largest(store());
        byte[] bytes = Files.readAllBytes(piece);
        bytes[LARGE / 2] ^= 1;
        Files.write(piece, bytes);
    }

    private static Path largest(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    private void produce(String topic, int bytes) throws Exception {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "enable.idempotence", false),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(topic, new byte[] {(byte) bytes}, value))
                    .get();
        }
    }

    private Ran cluster(String... words) throws Exception {
        return backup(words, "-b", servers);
    }

    private Ran offline(String... words) throws Exception {
        return backup(words, "--url", "file:" + store());
    }

    private static Ran backup(String[] words, String option, String value) throws Exception {
        var command = new ArrayList<>(List.of("backup"));
        command.addAll(List.of(words));
        command.addAll(List.of(option, value));
        return Ran.command(command.toArray(String[]::new));
    }

    private void replaceNode() throws Exception {
        node.close();
        node = start("restored");
    }

    private AdministeredNode start(String name) throws Exception {
        var settings = Map.of(
                "listeners",
                "PLAINTEXT://" + servers,
                "admin.listener",
                "http://127.0.0.1:0",
                "log.dirs",
                folder.resolve(name).toString(),
                "moldau.backup.url",
                "file:" + store());
        var started = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        started.node().awaitReady(Duration.ofSeconds(60));
        return started;
    }
}
