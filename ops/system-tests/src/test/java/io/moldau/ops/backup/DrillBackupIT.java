package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Production has two cuts, and a drill has restored them from the same store. Each has a prune job.
@RunsIn({Part.CI, Part.BACKUP})
class DrillBackupIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final String SEGMENT = "orders-0/00000000000000000000.log";

    @TempDir
    private Path folder;

    private Site production;
    private Site drill;

    private record Site(AdministeredNode node, String servers, Path config) {
        String source() {
            return node.node().metadata().image().cluster().incarnation().toString();
        }

        void send(String value) throws Exception {
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", servers),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }

        String doctor() throws Exception {
            return Ran.command("doctor", "-b", servers, "--node", Objects.requireNonNull(node.adminUrl()))
                    .output();
        }

        void backup(String command) throws Exception {
            Ran.command("backup", command, "-b", servers).succeeded();
        }
    }

    @BeforeEach
    void restoreIntoADrill() throws Exception {
        production = start("production");
        Ran.command("topics", "create", "orders", "-b", production.servers()).succeeded();
        production.backup("create");
        production.backup("create");
        drill = start("drill");
        drill.backup("restore");
    }

    @AfterEach
    void stop() throws Exception {
        drill.node().close();
        production.node().close();
    }

    @Test
    void theJobOfASnapshotCopyKeepsProductionsCuts() throws Exception {
        snapshotProduction();
        production.send("only in production");
        production.backup("create");
        Path last;
        try (Stream<Path> cuts = Files.list(folder.resolve("store/cuts").resolve(production.source()))) {
            last = cuts.sorted().findFirst().orElseThrow();
        }
        drill = start("copy");
        drill.backup("create");

        Ran pruned = prune(0, "--config", drill.config().toString());

        assertThat(last).exists();
        assertThat(pruned.output()).contains("Deleted 0 cuts", "a copy of the cluster", "--source");
        assertThat(Ran.command("backup", "verify", "--all", "--url", url()).succeeded())
                .contains("Verified 4 cuts");

        prune(0, "--url", url(), "--source", production.source()).succeeded();
        assertThat(last).doesNotExist();
    }

    /// The store has no cut of the copy, so it looks like that of one cluster.
    @Test
    void theJobOfASnapshotCopyKeepsProductionsRetention() throws Exception {
        prune(30, "--config", production.config().toString()).succeeded();
        snapshotProduction();
        production.backup("create");
        drill = start("copy");

        assertThat(prune(0, "--config", drill.config().toString()).output())
                .contains("Deleted 0 cuts", "--keep-days 30", "--source");

        assertThat(prune(0, "--url", url(), "--source", production.source()).succeeded())
                .contains("Deleted 2 cuts");
        production.backup("create");
        assertThat(prune(0, "--config", production.config().toString()).output())
                .contains("Deleted 1 cut")
                .doesNotContain("warning");
    }

    /// Both clusters have restarted once, so they write different records in the same leader epoch.
    @Test
    void productionDoesNotContinueTheChainOfASnapshotCopy() throws Exception {
        snapshotProduction();
        drill = start("copy");
        drill.send("of the copy");
        drill.backup("create");
        production.send("of production");
        production.send("later");

        production.backup("create");

        assertThat(production.doctor()).contains("backup_stalled", "a copy of this cluster");
        drill.node().close();
        drill = start("restored");
        restore("--at", cutTimes().getFirst()).succeeded();
        assertThat(folder.resolve("restored").resolve(SEGMENT))
                .hasSameBinaryContentAs(folder.resolve("production").resolve(SEGMENT));
        production.backup("create");
        assertThat(production.doctor()).doesNotContain("backup_stalled");
    }

    @Test
    void aCopyBesideItsOriginalPrunesNothingAndARestoreMustChoose() throws Exception {
        snapshotProduction();
        drill = start("copy");
        for (int i = 0; i < 2; i++) {
            production.backup("create");
            drill.send("of the copy");
            drill.backup("create");
        }
        List<String> times = cutTimes();

        assertThat(prune(0, "--config", drill.config().toString()).output())
                .contains("Deleted 0 cuts", "side by side", "--source");
        assertThat(Ran.command("backup", "list", "--url", url()).succeeded())
                .contains("diverged histories", "complete, activation ");
        drill.node().close();
        drill = start("restored");
        assertThat(restore().output()).contains("--at " + times.get(0), "--at " + times.get(1), "Nothing was changed");
        assertThat(restore("--at", times.get(1)).succeeded()).contains("the cluster is open");
    }

    @Test
    void aRestoreMustChooseIfTheOriginalStoppedBeforeItsCopysFirstCut() throws Exception {
        snapshotProduction();
        production.send("only in production");
        production.backup("create");
        drill = start("copy");
        drill.backup("create");
        drill.backup("create");
        drill.node().close();
        drill = start("restored");

        assertThat(restore().output())
                .contains("--at " + cutTimes().get(0), "--at " + cutTimes().get(2), "Nothing was changed");
    }

    /// No partition ends earlier in the copy's cut, or has other records.
    @Test
    void aRestoreMustChooseIfOnlyTheOriginalHasATopic() throws Exception {
        snapshotProduction();
        Ran.command("topics", "create", "payments", "-b", production.servers()).succeeded();
        production.backup("create");
        drill = start("copy");
        drill.backup("create");
        drill.node().close();
        drill = start("restored");

        assertThat(restore().output())
                .contains("--at " + cutTimes().get(0), "--at " + cutTimes().get(1), "Nothing was changed");

        prune(0, "--url", url(), "--source", production.source()).succeeded();
        assertThat(restore().succeeded()).contains("the cluster is open");
    }

    @Test
    void restartsAreOneHistory() throws Exception {
        for (int i = 0; i < 3; i++) {
            production.node().close();
            production = start("production");
            production.send("after a restart");
            production.backup("create");
        }
        drill.node().close();
        drill = start("restored");

        restore().succeeded();
        assertThat(prune(0, "--config", production.config().toString()).output())
                .contains("Deleted 4 cuts")
                .doesNotContain("warning");
    }

    private Ran restore(String... options) throws Exception {
        return Ran.command(Stream.concat(
                        Stream.of("backup", "restore", "--source", production.source(), "-b", drill.servers()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    /// Of production's source, newest first.
    private List<String> cutTimes() throws Exception {
        try (Stream<Path> cuts = Files.list(folder.resolve("store/cuts").resolve(production.source()))) {
            return cuts.sorted()
                    .map(cut -> Objects.requireNonNull(CutName.parse("source/" + cut.getFileName())))
                    .map(cut -> Instant.ofEpochMilli(cut.timeMs()).toString())
                    .toList();
        }
    }

    private void snapshotProduction() throws Exception {
        drill.node().close();
        production.node().close();
        try (Stream<Path> files = Files.walk(folder.resolve("production"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        folder.resolve("copy")
                                .resolve(folder.resolve("production").relativize(file)));
            }
        }
        production = start("production");
    }

    private static Ran prune(int days, String... options) throws Exception {
        return Ran.command(Stream.concat(Stream.of("backup", "prune", "--keep-days", "" + days), Stream.of(options))
                .toArray(String[]::new));
    }

    private long cuts(Site site) throws Exception {
        try (Stream<Path> cuts = Files.list(folder.resolve("store/cuts").resolve(site.source()))) {
            return cuts.count();
        }
    }

    private String url() {
        return "file:" + folder.resolve("store");
    }

    private Site start(String name) throws Exception {
        String servers = "127.0.0.1:" + NodeProcess.freePort();
        var settings = Map.of(
                "listeners",
                "PLAINTEXT://" + servers,
                "admin.listener",
                "http://127.0.0.1:0",
                "log.dirs",
                folder.resolve(name).toString(),
                "moldau.backup.url",
                url());
        Path config = Files.write(
                folder.resolve(name + ".properties"),
                settings.entrySet().stream().map(Object::toString).toList());
        var node = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(WAIT);
        return new Site(node, servers, config);
    }
}
