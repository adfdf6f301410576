package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.ChaosRun;
import io.moldau.ops.chaos.Fault;
import io.moldau.ops.chaos.Report;
import io.moldau.ops.chaos.Rounds;
import io.moldau.ops.chaos.RunSettings;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes, brokers and controllers, that lose their power under load: records with three replicas and acks=all,
/// and the metadata. Whatever was not forced to the disk is gone, [PowerCut] says how.
///
/// One of three may lose its power where records are `replicated`; all at once where they are `flushed`. Nothing
/// acknowledged is lost, moved or doubled in either case.
///
/// `-Dmoldau.long=true` cuts a hundred times and fifty times, `-Dmoldau.chaos.rounds=N` as often as that says.
@RunsIn(Part.POWER_LOSS)
class ClusterPowerCutIT {

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shortForm() throws Exception {
        cuts("power cuts", 1, 1);
    }

    @Test
    @Timeout(value = 120, unit = TimeUnit.MINUTES)
    void oneOfThree() throws Exception {
        cuts("power cuts of one of three", Rounds.of(100), 0);
    }

    @Test
    @Timeout(value = 120, unit = TimeUnit.MINUTES)
    void allAtOnce() throws Exception {
        cuts("power cuts of all three", 0, Rounds.of(50));
    }

    private void cuts(String scenario, int ofOne, int ofAll) throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        long seed = Long.getLong("moldau.seed", System.nanoTime() & 0xffff);
        var random = new Random(seed);
        var disks = new WatchedCluster(folder);
        // Short segments and frequent snapshots: files get and lose names all the time.
        var plan = disks.plan().with("log.roll.ms", "5000").with("metadata.log.max.snapshot.interval.ms", "3000");
        try (var cluster = ClusterProcesses.start(plan);
                var run = new ChaosRun(cluster, new RunSettings(scenario, seed, 6, 2, 0, 300))) {
            long began = System.nanoTime();
            for (int round = 0; round < ofOne; round++) {
                run.round(one(disks, cluster.node(1 + random.nextInt(3)), random));
            }
            if (ofAll > 0) {
                flushed(cluster);
                run.awaitFresh(System.nanoTime());
            }
            for (int round = 0; round < ofAll; round++) {
                run.round(all(disks, cluster, random));
            }
            double seconds = (System.nanoTime() - began) / 1e9 / (ofOne + ofAll);
            var report = run.finish();
            System.out.printf(
                    "POWER CUTS of one %d, of all %d, seed %d: took %,d bytes and %,d names; %s; %.1f s a round%n",
                    ofOne, ofAll, seed, disks.taken().bytes(), disks.taken().names(), report.findings(), seconds);
            assertClean(report);
            assertThat(disks.taken().bytes()).as("bytes the cuts took").isPositive();
        }
    }

    private static void assertClean(Report report) {
        assertThat(report.clean()).as("%s%n%s", report, report.problems()).isTrue();
        assertThat(report.findings().acknowledged()).as("acknowledged records").isPositive();
    }

    /// One node goes, the others go on. Now and then it goes again while it comes back, or had just stopped in
    /// order, so that it is taken for one that has everything.
    private static Fault one(WatchedCluster disks, NodeHandle node, Random random) {
        boolean again = random.nextInt(4) == 0;
        boolean stopped = !again && random.nextInt(4) == 0;
        // Often it is back before anybody has noticed.
        boolean patient = random.nextBoolean();
        return new Fault(
                "power cut of node " + node.id() + (again ? ", twice" : "") + (stopped ? ", after its stop" : "")
                        + (patient ? "" : ", back at once"),
                patient,
                Duration.ZERO,
                () -> {
                    if (stopped) {
                        node.stop();
                    }
                    disks.cut(node, random);
                },
                () -> {
                    node.start();
                    if (again) {
                        Await.pass(Duration.ofMillis(random.nextInt(300, 3_000)));
                        disks.cut(node, random);
                        node.start();
                    }
                });
    }

    private static Fault all(WatchedCluster disks, ClusterProcesses cluster, Random random) {
        return new Fault(
                "power cut of all nodes",
                false,
                Duration.ZERO,
                () -> {
                    cluster.nodes().parallelStream().forEach(NodeHandle::kill);
                    for (var node : cluster.nodes()) {
                        disks.cut(node, random);
                    }
                },
                () -> cluster.nodes().forEach(NodeHandle::start));
    }

    /// From now on records and committed offsets are acknowledged when they are forced to the disk.
    private static void flushed(ClusterProcesses cluster) throws Exception {
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        for (var topic : List.of(ChaosRun.TOPIC, "__consumer_offsets")) {
            changes.put(
                    new ConfigResource(ConfigResource.Type.TOPIC, topic),
                    List.of(new AlterConfigOp(
                            new ConfigEntry("moldau.durability", "flushed"), AlterConfigOp.OpType.SET)));
        }
        cluster.view().admin().incrementalAlterConfigs(changes).all().get(30, TimeUnit.SECONDS);
    }
}
