package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.log.piece.Pieces;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records that are deleted before a backup has copied them. The tests act while the backup waits for its store.
@RunsIn({Part.CI, Part.BACKUP})
class DeletionsBackupIT {
    private static final List<String> PURGED = List.of("left", "right");

    private interface Hook {
        void run() throws Exception;
    }

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();
    private volatile Hook onPiece = () -> {};
    private volatile Hook onCut = () -> {};
    private AdministeredNode node;

    @BeforeEach
    void createTopics() throws Exception {
        node = start("original");
        for (String topic : List.of("kept", "left", "right")) {
            Ran.command("topics", "create", topic, "-b", servers).succeeded();
            produce(topic, 3);
        }
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    @Test
    void missedOffsetsCountFromThePreviousCutOrFromZero() throws Exception {
        purge("left", 0);
        assertThat(cluster("create").succeeded()).contains(" 3 offsets had been deleted");
        assertThat(cluster("create").succeeded()).doesNotContain("deleted");
        produce("left", 2);
        purge("left", 0);
        assertThat(cluster("create", "--full").succeeded()).contains(" 2 offsets had been deleted");
        assertThat(offline("list").succeeded()).containsPattern(" 3 +complete");
    }

    @Test
    void oneDeletionDuringTheCopyStillGivesACompleteCut() throws Exception {
        onPiece = () -> {
            onPiece = () -> {};
            for (String topic : PURGED) {
                purge(topic, 0);
            }
        };
        assertThat(cluster("create").succeeded())
                .contains(" 6 offsets had been deleted")
                .doesNotContain("incomplete", "Last error");
    }

    /// Whichever of the purged topics is copied first, the other loses records meanwhile.
    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void constantDeletionsGiveAnIncompleteCut(int keptOfCut) throws Exception {
        cluster("create").succeeded();
        for (String topic : List.of("kept", "left", "right")) {
            produce(topic, 3);
        }
        onPiece = () -> {
            for (String topic : PURGED) {
                produce(topic, 3);
                purge(topic, 3 + keptOfCut);
            }
        };
        assertThat(cluster("create").succeeded()).contains("is incomplete", "had been deleted");
        assertThat(offline("prune", "--keep-days", "0").succeeded()).contains("kept 2 cuts");
        assertThat(offline("verify", "--all").succeeded())
                .contains("is incomplete")
                .doesNotContain("kept-0");
        String time = offline("list")
                .succeeded()
                .lines()
                .filter(line -> line.contains("incomplete"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(" .*", "");
        onPiece = () -> {};
        cluster("create").succeeded();
        assertThat(cluster("status").succeeded()).doesNotContain("incomplete");
        offline("verify", "--all").succeeded();

        node.close();
        node = start("restored");
        String refusal = cluster(
                        "restore", "--at", Instant.parse(time).plusMillis(1).toString())
                .output();
        assertThat(refusal).contains("is incomplete", "--at " + time, "last complete cut", "Nothing was changed");
        assertThat(cluster("restore", "--at", time).succeeded()).contains("Restored the incomplete cut");
        String segment = "kept-0/00000000000000000000.log";
        assertThat(folder.resolve("restored/" + segment)).hasSameBinaryContentAs(folder.resolve("original/" + segment));
        String overtaken = refusal.contains("left-0") ? "left" : "right";
        long end = offset(overtaken, OffsetSpec.latest());
        assertThat(end).isEqualTo(offset("left", OffsetSpec.latest())).isEqualTo(offset("right", OffsetSpec.latest()));
        assertThat(end - offset(overtaken, OffsetSpec.earliest())).isEqualTo(Math.max(0, keptOfCut));
    }

    @Test
    void anUploadDoesNotClearTheFailureOfAnAttempt() throws Exception {
        var failed = new AtomicBoolean();
        var statuses = new CopyOnWriteArrayList<String>();
        onCut = () -> {
            if (!failed.getAndSet(true)) {
                produce("kept", 1);
                // Long enough for the backup to report its progress after the upload.
                onPiece = () -> Await.pass(Duration.ofMillis(2_100));
                throw new IOException("planted failure");
            }
            statuses.add(cluster("status").succeeded());
        };
        cluster("create").succeeded();
        assertThat(statuses).singleElement().asString().contains("planted failure");
        assertThat(cluster("status").succeeded()).doesNotContain("Last error");
    }

    @Test
    void aNewRunDoesNotClearTheFailureOfTheLast() throws Exception {
        cluster("create").succeeded();
        Path away = Files.move(store(), folder.resolve("away"));
        assertThat(cluster("create").output()).contains("does not find the cut");
        Files.move(away, store());
        var statuses = new CopyOnWriteArrayList<String>();
        onCut = () -> statuses.add(cluster("status").succeeded());
        cluster("create").succeeded();
        assertThat(statuses).singleElement().asString().contains("does not find the cut");
    }

    /// As one batch, so that a purge can leave the log start inside it.
    private void produce(String topic, int records) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "enable.idempotence", false, "linger.ms", 10_000),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, "value"));
            }
        }
    }

    private void purge(String topic, int kept) throws Exception {
        var before = RecordsToDelete.beforeOffset(offset(topic, OffsetSpec.latest()) - kept);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), before))
                    .all()
                    .get();
        }
    }

    private long offset(String topic, OffsetSpec which) throws Exception {
        var partition = new TopicPartition(topic, 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            return admin.listOffsets(Map.of(partition, which))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    private Path store() {
        return folder.resolve("backups");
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

    private LogStorage hookedStorage() {
        var real = new NioLogStorage();
        return (LogStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (method.getName().equals("rename") && Objects.requireNonNull(arguments)[1] instanceof Path to) {
                        if (to.startsWith(store().resolve("cuts"))) {
                            onCut.run();
                        } else if (to.startsWith(store().resolve("data"))
                                && to.toString().endsWith(Pieces.indexKey(""))) {
                            onPiece.run();
                        }
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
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
                NodeServices.real().withStorage(hookedStorage()).withFaults(new FaultHandler.Recording()),
                "test");
        started.node().awaitReady(Duration.ofSeconds(60));
        return started;
    }
}
