package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How a broker loads its replicas. Each test begins with a cut of about 6 MB.
@RunsIn({Part.CI, Part.BACKUP})
class LoadingBackupIT {
    private static final int PARTITIONS = 12;
    private static final int MIB = 1 << 20;

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();
    private volatile long usableBytes = 1024L * MIB;

    @BeforeEach
    void backUp() throws Exception {
        try (Node _ = start("original", NodeServices.real());
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", servers),
                        new StringSerializer(),
                        new StringSerializer())) {
            moldau("topics create orders --partitions " + PARTITIONS).succeeded();
            for (int i = 0; i < PARTITIONS; i++) {
                producer.send(new ProducerRecord<>("orders", i, "key", "x".repeat(500_000 + i)))
                        .get();
            }
            moldau("backup create").succeeded();
        }
    }

    @Test
    void aRestoreThatDoesNotFitLoadsNothingUntilThereIsSpace() throws Exception {
        long needed = 0;
        for (int i = 0; i < PARTITIONS; i++) {
            needed += Files.size(segment("original", i));
        }
        usableBytes = 6 * MIB;
        var services = NodeServices.real();
        try (Node _ = start("restored", services)) {
            assertThat(moldau("backup restore").output())
                    .contains("at least " + needed + " more bytes, and " + 5 * MIB + " are available");
            assertThat(segment("restored", 0)).doesNotExist();
            Await.until("the hazard", () -> services.hazards().count(Hazard.BACKUP_STALLED) == 1);

            usableBytes = 1024L * MIB;
            awaitRestore();
        }
    }

    @Test
    void withoutAFullMarkTheSpaceIsNotChecked() throws Exception {
        usableBytes = 6 * MIB;
        try (Node _ = start("restored", NodeServices.real())) {
            assertThat(moldau("backup restore").output()).contains("moldau.storage.full.bytes=0");

            moldau("configs set broker default moldau.storage.full.bytes=0").succeeded();
            awaitRestore();
        }
    }

    @Test
    void aMissingPieceIsRefusedAndACorruptOneLeavesNoMemoryReserved() throws Exception {
        Path piece;
        try (Stream<Path> files = Files.walk(folder.resolve("backups"))) {
            piece = files.min(Comparator.comparingLong(
                            file -> Math.abs(file.toFile().length() - 500_000)))
                    .orElseThrow();
        }
        Path away = Files.move(piece, folder.resolve("away"));
        // The backup's share then holds fewer chunks than there are lanes.
        var memory = new MemoryBudget(64 * MIB, 256 * MIB);
        try (Node _ = start("restored", NodeServices.real().withMemory(memory))) {
            String name = piece.getFileName().toString();
            assertThat(moldau("backup restore").output())
                    .contains(name.replace(".log", ""), "lack pieces: orders.", "Nothing was changed");

            byte[] corrupt = Files.readAllBytes(away);
            corrupt[corrupt.length / 2] ^= 1;
            Files.write(piece, corrupt);
            assertThat(moldau("backup restore").output()).contains(name);

            Await.until(
                    "the status names the way out",
                    Duration.ofSeconds(60),
                    () -> moldau("backup status").output().contains("empty data directories"));
            Files.move(away, piece, StandardCopyOption.ATOMIC_MOVE);
            awaitRestore();
            assertThat(memory.share(MemoryUse.BACKUP).used()).isZero();
        }
    }

    /// With 20,000 partitions, a chain lists 13 pieces.
    @Test
    @RunsIn(Part.BACKUP)
    void theChainsOfAClusterThatHasGrownMoveTheirPiecesToPages() throws Exception {
        try (Node _ = start("original", NodeServices.real());
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", servers),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < 13; i++) {
                producer.send(new ProducerRecord<>("orders", 0, "key", "value")).get();
                moldau("backup create").succeeded();
            }
            for (int i = 0; i < 4; i++) {
                moldau("topics create wide-" + i + " --partitions 5000").succeeded();
            }
            moldau("backup create").succeeded();
        }

        try (Stream<Path> files = Files.walk(folder.resolve("backups"))) {
            assertThat(files.filter(it -> it.toString().endsWith(".page"))).hasSize(1);
        }
        Ran.command("backup", "prune", "--keep-days", "0", "--url", "file:" + folder.resolve("backups"))
                .succeeded();
        try (Node _ = start("restored", NodeServices.real())) {
            moldau("backup restore --exclude wide-0 --exclude wide-1 --exclude wide-2 --exclude wide-3");
            awaitRestore();
        }
    }

    private void awaitRestore() throws Exception {
        Await.until(
                "the restore is open",
                Duration.ofSeconds(60),
                () -> moldau("backup status").succeeded().contains("is open"));
        for (int i = 0; i < PARTITIONS; i++) {
            assertThat(segment("restored", i)).hasSameBinaryContentAs(segment("original", i));
        }
    }

    private Path segment(String node, int partition) {
        return folder.resolve(node).resolve("orders-" + partition + "/00000000000000000000.log");
    }

    private Ran moldau(String command) throws Exception {
        return Ran.command((command + " -b " + servers).split(" "));
    }

    private Node start(String name, NodeServices services) throws Exception {
        var settings = Map.of(
                "listeners",
                "PLAINTEXT://" + servers + ",CONTROLLER://127.0.0.1:" + NodeProcess.freePort(),
                "log.dirs",
                folder.resolve(name).toString(),
                "moldau.storage.short.bytes",
                "0",
                "moldau.storage.full.bytes",
                Integer.toString(4 * MIB),
                "moldau.storage.reserve.bytes",
                "0",
                "moldau.backup.url",
                "file:" + folder.resolve("backups"));
        Node node = Node.start(
                NodeConfig.fromProperties(settings),
                services.withStorage(ReportedSpace.of(() -> usableBytes)).withFaults(new FaultHandler.Recording()));
        node.awaitReady(Duration.ofSeconds(60));
        return node;
    }
}
