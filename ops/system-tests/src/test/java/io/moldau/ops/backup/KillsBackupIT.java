package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node is killed during a backup, and another during the restore. Each goes on by itself after its restart.
@RunsIn(Part.BACKUP)
class KillsBackupIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int TRANSACTIONS = 30;
    private static final String VALUE = "x".repeat(900_000);

    @TempDir
    private Path folder;

    @Test
    void bothResume() throws Exception {
        List<String> committed = backUp();
        assertThat(Ran.command("backup", "prune", "--keep-days", "0", "--url", url())
                        .succeeded())
                .contains("kept 1 cut");
        restore(committed);
    }

    /// @return the keys of the committed records
    private List<String> backUp() throws Exception {
        try (var node = start("original")) {
            List<String> committed = fill(node.bootstrap());
            // The quota lets the first piece through at once, and holds the last one back.
            setQuota(node, 1e6);
            killDuring(node, "create", () -> !largePieces().isEmpty());
            assertThat(store().resolve("cuts")).doesNotExist();
            try (var again = node.startAgain()) {
                setQuota(again, null);
                Await.until(
                        "the backup goes on",
                        Duration.ofSeconds(90),
                        () -> status(again).contains("The newest cut"),
                        again::output);
            }
            return committed;
        }
    }

    private void restore(List<String> committed) throws Exception {
        // While the last piece is corrupt the restore cannot end before the kill.
        Path last = largePieces().getLast();
        Path away = Files.move(last, folder.resolve("away"));
        Files.write(last, new byte[(int) Files.size(away)]);
        try (var node = start("restored")) {
            killDuring(node, "restore", () -> segment("restored").toFile().length() > 0);
            Files.move(away, last, StandardCopyOption.REPLACE_EXISTING);
            try (var again = node.startAgain()) {
                Await.until(
                        "the restore goes on",
                        Duration.ofSeconds(90),
                        () -> status(again).contains("is open"),
                        again::output);
                assertThat(Files.mismatch(segment("restored"), segment("original")))
                        .isEqualTo(-1);
                assertThat(TextClients.read(
                                again.bootstrap(), PARTITION, 0, Map.of("isolation.level", "read_committed")))
                        .map(record -> record.substring(0, record.indexOf('=')))
                        .isEqualTo(committed);
                assertThat(again.output()).doesNotContain(" ERROR ", "transaction indexes have changed");
            }
        }
    }

    /// The command is killed too: the work must go on without it.
    private static void killDuring(NodeProcess node, String command, BooleanSupplier isUnderWay) throws IOException {
        Process tool = new ProcessBuilder(NodeProcess.launcher().toString(), "backup", command, "-b", node.bootstrap())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Await.until(command + " is under way", Duration.ofSeconds(60), isUnderWay::getAsBoolean, node::output);
            node.kill();
        } finally {
            tool.destroyForcibly();
        }
    }

    private static List<String> fill(String servers) throws Exception {
        var committed = new ArrayList<String>();
        try (var producer =
                TextClients.producer(servers, Map.of("transactional.id", "writer", "retry.backoff.ms", 5))) {
            producer.initTransactions();
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(PARTITION.topic(), "" + i, VALUE))
                        .get();
                if (i % 3 == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.add("" + i);
                }
            }
        }
        return committed;
    }

    private static void setQuota(NodeProcess node, @Nullable Double bytesPerSecond) throws Exception {
        var everyClient = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null));
        var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(everyClient, List.of(rate))))
                    .all()
                    .get();
        }
    }

    /// Those of the topic, by their offsets. `File` tolerates that uploads are renamed during the listing.
    private List<Path> largePieces() {
        return below(store().toFile())
                .filter(file -> file.getName().matches("\\d.*\\.log") && file.length() > VALUE.length())
                .sorted(Comparator.comparingLong(
                        file -> Long.parseLong(file.getName().replaceFirst("-.*", ""))))
                .map(File::toPath)
                .toList();
    }

    private static Stream<File> below(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(KillsBackupIT::below);
    }

    private static String status(NodeProcess node) throws Exception {
        return Ran.command("backup", "status", "-b", node.bootstrap()).output();
    }

    private NodeProcess start(String name) {
        return NodeProcess.start(
                folder.resolve(name),
                "moldau.backup.url=" + url(),
                "admin.listener=http://127.0.0.1:0",
                "transaction.state.log.num.partitions=1");
    }

    private Path segment(String name) {
        return folder.resolve(name).resolve(PARTITION + "/00000000000000000000.log");
    }

    private Path store() {
        return folder.resolve("backups");
    }

    private String url() {
        return "file:" + store();
    }
}
