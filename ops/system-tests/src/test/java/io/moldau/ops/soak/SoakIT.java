package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.metrics.Scrape;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes as shipped, under a mixed load far past retention: nothing is lost, and nothing grows.
@RunsIn(Part.SOAK)
class SoakIT {
    private static final int MINUTES = Integer.getInteger("moldau.soak.minutes", 60);
    private static final Path TABLE = Path.of("target", "soak.tsv");
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /// Of load between two samples, where an overloaded machine has delayed the first.
    private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(30);

    /// For the clients to catch up after the nodes' full collections.
    private static final Duration RECOVERY = Duration.ofSeconds(1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void nothingIsLostAndNothingGrows() throws Exception {
        assertThat(MINUTES).as("moldau.soak.minutes, for retention to run").isGreaterThanOrEqualTo(3);
        Files.createDirectories(TABLE.toAbsolutePath().getParent());
        var table = new SoakTable();
        try (var cluster = ClusterProcesses.start(plan());
                var load = new MixedLoad(cluster.view())) {
            load.start();
            List<NodeSample> last = watch(cluster, load, table);
            System.out.println("SOAK " + load.verify());
            for (int i = 0; i < last.size(); i++) {
                verifyUpkeep(cluster.nodes().get(i), last.get(i));
            }
        }
        System.out.println("SOAK table: " + TABLE.toAbsolutePath());
        if (!table.isLongEnough()) {
            System.out.println("SOAK trends are not judged in a run of less than %d minutes"
                    .formatted(SoakTable.FIRST_JUDGED_MINUTE + SoakTable.FEWEST_JUDGED_MINUTES));
            return;
        }
        var findings = table.judge();
        findings.forEach(it -> System.out.println("SOAK " + (it.flat() ? "flat: " : "GROWS: ") + it.text()));
        assertThat(findings).allMatch(SoakTable.Finding::flat);
    }

    /// Whatever expires or is compacted does so within minutes, so that the tenth has a steady state.
    private ClusterPlan plan() {
        return ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .asShipped()
                .with("log.retention.check.interval.ms", "5000")
                .with("log.segment.delete.delay.ms", "5000")
                .with("log.roll.ms", "30000")
                .with("transaction.state.log.num.partitions", "10")
                .with("log.cleaner.delete.retention.ms", "60000")
                .with("producer.id.expiration.ms", "120000")
                .with("producer.id.expiration.check.interval.ms", "20000");
    }

    /// Returns the last samples.
    private static List<NodeSample> watch(ClusterProcesses cluster, MixedLoad load, SoakTable table)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        Duration cpuBefore = cpu(cluster);
        List<NodeSample> baseline = List.of();
        List<NodeSample> samples = List.of();
        for (int minute = 1; minute <= MINUTES; minute++) {
            Duration left = MINUTE.multipliedBy(minute).minusNanos(System.nanoTime() - start);
            var counts = count(cluster, Collections.max(List.of(left, SHORTEST_INTERVAL)));
            load.check();
            double produceP99Ms = load.produce().suspendAndTakeP99Ms();
            double endToEndP99Ms = load.endToEnd().suspendAndTakeP99Ms();
            samples = new ArrayList<>();
            for (NodeHandle node : cluster.nodes()) {
                samples.add(NodeSample.of(node, counts.getOrDefault(node.id(), List.of())));
            }
            Await.pass(RECOVERY);
            load.produce().resume();
            load.endToEnd().resume();

            Duration cpu = cpu(cluster);
            double cores = cpu.minus(cpuBefore).toMillis() / (double) MINUTE.toMillis();
            cpuBefore = cpu;
            double machine = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
            System.out.println(
                    "SOAK " + table.add(new SoakTable.Minute(samples, produceP99Ms, endToEndP99Ms, cores, machine)));
            Files.writeString(TABLE, table.tabSeparated());
            if (minute == 1 || minute == SoakTable.FIRST_JUDGED_MINUTE) {
                baseline = samples;
            }
        }
        for (int i = 0; i < samples.size(); i++) {
            System.out.printf(
                    "SOAK bytes by which classes grew most on node %d: %s%n",
                    i + 1, samples.get(i).heap().grownSince(baseline.get(i).heap(), 12));
        }
        return samples;
    }

    /// Counts the descriptors and threads of each node once a second.
    private static Map<Integer, List<NodeSample.Counts>> count(ClusterProcesses cluster, Duration time)
            throws IOException, InterruptedException {
        Map<Integer, List<NodeSample.Counts>> counts = new HashMap<>();
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            Await.pass(Duration.ofSeconds(1));
            assertThat(cluster.nodes()).as(cluster::words).allMatch(NodeHandle::alive);
            for (NodeHandle node : cluster.nodes()) {
                counts.computeIfAbsent(node.id(), _ -> new ArrayList<>())
                        .add(NodeSample.Counts.of(Scrape.of(node.plan().adminUrl())));
            }
        }
        return counts;
    }

    /// Of the nodes and of this process, which runs the clients.
    private static Duration cpu(ClusterProcesses cluster) {
        Duration sum = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        for (NodeHandle node : cluster.nodes()) {
            var process = ProcessHandle.of(node.pid()).orElseThrow();
            sum = sum.plus(process.info().totalCpuDuration().orElseThrow());
        }
        return sum;
    }

    private static void verifyUpkeep(NodeHandle node, NodeSample sample) {
        double deleted = sample.metric("moldau_log_segments_deleted_total");
        double compactions = sample.metric("moldau_log_cleanings_total");
        var lines = node.output().lines().toList();
        var warnings = lines.stream().filter(line -> line.contains(" WARN ")).toList();
        System.out.printf(
                "SOAK node %d: %.0f segments deleted, %.0f compactions, %.0f ISR shrinks, %d warnings%n",
                node.id(),
                deleted,
                compactions,
                sample.metric("kafka_server_replicamanager_isrshrinks_total"),
                warnings.size());
        warnings.stream().limit(5).forEach(System.out::println);
        assertThat(deleted).as("segments deleted on node %d", node.id()).isGreaterThan(MINUTES);
        assertThat(compactions).as("compactions on node %d", node.id()).isGreaterThan(MINUTES);
        assertThat(sample.metric("moldau_log_cleaning_failures_total")).isZero();
        assertThat(lines).as("the log of node %d", node.id()).noneMatch(line -> line.contains(" ERROR "));
    }
}
