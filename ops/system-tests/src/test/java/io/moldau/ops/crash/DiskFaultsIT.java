package io.moldau.ops.crash;

import static io.moldau.ops.crash.DiskFaults.EIO;
import static io.moldau.ops.crash.DiskFaults.ENOSPC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.ChaosRun;
import io.moldau.ops.chaos.Fault;
import io.moldau.ops.chaos.Rounds;
import io.moldau.ops.chaos.RunSettings;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.crash.DiskFaults.Call;
import io.moldau.ops.crash.DiskFaults.Outcome;
import io.moldau.ops.crash.DiskFaults.Rule;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with two log directories each, under load, and calls of one node's disk that fail: once or from then on,
/// with EIO or ENOSPC, or after a part was written. Nothing is acknowledged that is not kept: afterwards the node loses
/// its power too, and what a failed force was for is gone whatever forces came later.
///
/// A directory that fails takes its own partitions with it, names the file, and the others lead. A node whose last
/// directory fails, or whose metadata gets an I/O error, ends. A controller whose log finds the disk full pauses.
///
/// `-Dmoldau.long=true` draws fifty faults.
@RunsIn({Part.CI, Part.DISK_FAULTS})
class DiskFaultsIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String METADATA = "__cluster_metadata";
    private static final String METADATA_LOG = "current/log_inprogress_";
    private static final String DIRECTORY = "data-2/";
    private static final String ALL = "/data-";

    /// What must come of a fault.
    private enum Expected {
        /// The directory is offline, the node goes on.
        OFFLINE,
        /// The process ends.
        ENDS,
        /// The controller pauses and the process stays. It continues if the fault has passed.
        PAUSES,
        /// A full disk may pass: whatever happens, the clients are served.
        SERVED
    }

    private record Case(Expected expected, List<Rule> rules) {
        @Override
        public String toString() {
            return expected + " " + rules;
        }
    }

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shortForm() throws Exception {
        run(List.of(
                // Only a log's fsync: the metadata position is in the directory too, and its failure is a warning.
                new Case(Expected.OFFLINE, List.of(new Rule(Call.FORCE, EIO, 0, 1, DIRECTORY + ChaosRun.TOPIC))),
                new Case(Expected.ENDS, List.of(new Rule(Call.FORCE, EIO, 0, 1, METADATA)))));
    }

    @Test
    @Timeout(value = 120, unit = TimeUnit.MINUTES)
    @RunsIn(Part.DISK_FAULTS)
    void drawn() throws Exception {
        long seed = seed();
        System.out.println("disk faults: seed " + seed);
        var random = new Random(seed);
        run(random.ints(Rounds.of(50), 0, Integer.MAX_VALUE)
                .mapToObj(it -> draw(new Random(it)))
                .toList());
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    @RunsIn(Part.DISK_FAULTS)
    void aMetadataLogWithoutSpacePausesItsController() throws Exception {
        run(Stream.of(Call.WRITE, Call.FORCE)
                .flatMap(call -> Stream.of(1, 0).map(count -> new Rule(call, ENOSPC, 0, count, METADATA_LOG)))
                .map(rule -> new Case(Expected.PAUSES, List.of(rule)))
                .toList());
    }

    private static long seed() {
        return Long.getLong("moldau.seed", System.nanoTime() & 0xffff);
    }

    private static Case draw(Random random) {
        var call = List.of(Call.WRITE, Call.WRITE, Call.FORCE, Call.FORCE, Call.OPEN, Call.RENAME)
                .get(random.nextInt(6));
        Outcome outcome = random.nextBoolean() ? EIO : ENOSPC;
        int skip = random.nextInt(20);
        int count = random.nextInt(2);
        int kind = random.nextInt(6);
        // A single fault may hit only the metadata position, whose failure is a warning.
        boolean hitsALog = count == 0 || random.nextBoolean();
        String path = count == 1 && hitsALog ? DIRECTORY + ChaosRun.TOPIC : DIRECTORY;
        return switch (kind) {
            case 0 -> new Case(Expected.ENDS, List.of(new Rule(Call.FORCE, EIO, skip, 0, ALL)));
            case 1 -> metadataFault(random, outcome, count);
            case 2 ->
                new Case(
                        hitsALog && outcome == EIO ? Expected.OFFLINE : Expected.SERVED,
                        List.of(
                                new Rule(Call.WRITE, new Outcome.Short(1 + random.nextInt(60)), skip, 1, path),
                                new Rule(Call.WRITE, outcome, skip, count, path)));
            default ->
                new Case(
                        hitsALog && (call == Call.FORCE || (call == Call.WRITE && outcome == EIO))
                                ? Expected.OFFLINE
                                : Expected.SERVED,
                        List.of(new Rule(call, outcome, skip % 3, count, call == Call.RENAME ? DIRECTORY : path)));
        };
    }

    /// A full disk pauses the controller only if it hits the log: the commit mark and snapshots are tried again.
    private static Case metadataFault(Random random, Outcome outcome, int count) {
        var call = random.nextBoolean() ? Call.WRITE : Call.FORCE;
        String path = outcome == EIO || random.nextBoolean() ? METADATA : METADATA_LOG;
        Expected whenFull = path.equals(METADATA_LOG) ? Expected.PAUSES : Expected.SERVED;
        return new Case(outcome == EIO ? Expected.ENDS : whenFull, List.of(new Rule(call, outcome, 0, count, path)));
    }

    private void run(List<Case> cases) throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        long seed = seed();
        var random = new Random(seed);
        var disks = new WatchedCluster(folder);
        var plan = disks.plan()
                // Its disk probe would use up faults that are meant for the logs.
                .with("moldau.balance.mode", "off")
                .directories(2)
                .with("moldau.durability", "flushed")
                // So that files are opened and renamed all the time.
                .with("log.roll.ms", "3000")
                .with("log.flush.offset.checkpoint.interval.ms", "1000");
        try (var cluster = ClusterProcesses.start(plan);
                var run = new ChaosRun(cluster, new RunSettings("disk faults", seed, 6, 2, 0, 300))) {
            for (var each : cases) {
                run.round(fault(disks, cluster, cluster.node(1 + random.nextInt(3)), each, random));
            }
            var report = run.finish();
            assertThat(report.clean()).as("%s%n%s", report, report.problems()).isTrue();
            assertThat(report.findings().acknowledged())
                    .as("acknowledged records")
                    .isPositive();
        }
    }

    private static Fault fault(
            WatchedCluster disks, ClusterProcesses cluster, NodeHandle node, Case each, Random random) {
        return new Fault(
                "node " + node.id() + ": " + each,
                true,
                Duration.ZERO,
                () -> {
                    long said = Files.size(log(node));
                    var faults = disks.disk(node.id()).faults();
                    faults.set(each.rules().toArray(Rule[]::new));
                    cluster.await("the fault to be met: " + each, SOON, () -> {
                        changeMetadata(cluster);
                        return faults.hits(0) > 0;
                    });
                    switch (each.expected()) {
                        case OFFLINE -> offline(cluster, node, said);
                        case ENDS -> cluster.await("the node to end after " + each, SOON, () -> !node.alive());
                        case PAUSES -> pauses(cluster, node, said, each.rules().getFirst());
                        case SERVED -> {
                            // The round waits for that.
                        }
                    }
                },
                () -> {
                    disks.cut(node, random);
                    disks.disk(node.id()).faults().clear();
                    node.start();
                });
    }

    /// The metadata log is written when something changes, and only then.
    private static void changeMetadata(ClusterProcesses cluster) {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, ChaosRun.TOPIC);
        var value = new ConfigEntry("retention.ms", Long.toString(1_000_000_000L + System.nanoTime() % 1_000_000));
        var _ = cluster.view()
                .admin()
                .incrementalAlterConfigs(Map.of(topic, List.of(new AlterConfigOp(value, AlterConfigOp.OpType.SET))));
    }

    private static Path log(NodeHandle node) {
        return node.plan().folder().resolve("log");
    }

    /// One directory is offline, the other serves, and the file that failed was named.
    private static void offline(ClusterProcesses cluster, NodeHandle node, long said) throws Exception {
        cluster.await("the directory to be offline", SOON, () -> failed(cluster, node, 2));
        assertThat(failed(cluster, node, 1))
                .as("the other directory is offline")
                .isFalse();
        assertThat(saidSince(node, said))
                .as("what the node said")
                .containsPattern("Log directory is offline.*path=" + node.plan().directory(2))
                .containsPattern("'" + node.plan().directory(2) + "/?[^']*': \\w+ failed: ");
        cluster.await(
                "its other partitions to be in sync",
                SOON,
                () -> cluster.view().partitions(ChaosRun.TOPIC).stream()
                        .anyMatch(partition -> partition.isr().stream().anyMatch(it -> it.id() == node.id())));
    }

    private static void pauses(ClusterProcesses cluster, NodeHandle node, long said, Rule rule) throws Exception {
        String hazard = "kind=metadata_disk_stalled subject=\"space in";
        cluster.await(
                "the controller to pause", SOON, () -> saidSince(node, said).contains("hazard " + hazard));
        if (rule.count() == 1) {
            cluster.await(
                    "the controller to continue",
                    SOON,
                    () -> saidSince(node, said).contains("cleared " + hazard));
        }
        assertThat(node.alive()).as("the node runs").isTrue();
    }

    private static String saidSince(NodeHandle node, long position) throws IOException {
        var all = Files.readAllBytes(log(node));
        return new String(all, (int) position, all.length - (int) position, java.nio.charset.StandardCharsets.UTF_8);
    }

    private static boolean failed(ClusterProcesses cluster, NodeHandle node, int directory) throws Exception {
        var described = cluster.view()
                .admin()
                .describeLogDirs(List.of(node.id()))
                .allDescriptions()
                .get(30, TimeUnit.SECONDS);
        var one = Objects.requireNonNull(described.get(node.id()))
                .get(node.plan().directory(directory).toString());
        return Objects.requireNonNull(one).error() instanceof KafkaStorageException;
    }
}
