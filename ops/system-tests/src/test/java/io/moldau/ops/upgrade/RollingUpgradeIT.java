package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Three nodes of an earlier release are upgraded, rolled back, upgraded again and finalized, in the way that
/// ops/docs/upgrade.md describes. Meanwhile a producer writes with acks=all, and two groups copy its records in
/// transactions. Every mix of releases also creates and deletes a topic and commits an offset. A KIP-848 group gets
/// a member under the old release, under the new one before the rollback, and after finalizing.
@Timeout(1200)
@RunsIn(Part.UPGRADE)
class RollingUpgradeIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String TOPIC = "orders";
    private static final TopicPartition READ = new TopicPartition(TOPIC, 0);
    private static final int PARTITIONS = 3;
    private static final Pattern BLOCKS = Pattern.compile("(?m)^ *(\\d+) .* blocks *$");

    private static final String CLASSIC_COPY = "copy-classic";
    private static final String CONSUMER_COPY = "copy-consumer";

    private final List<String> topics = new ArrayList<>(List.of(TOPIC, CLASSIC_COPY, CONSUMER_COPY));

    @TempDir
    private Path folder;

    /// The highest level of the release that the cluster is founded with.
    private int previousLevel;

    @Test
    @RunsIn({Part.CI, Part.UPGRADE})
    void fromLevel4() throws Exception {
        upgradeFrom("62373bb4", 4, false);
    }

    @ParameterizedTest(name = "{0}, dynamic voters: {2}")
    @CsvSource({
        "0a734be9, 0, false",
        "0a734be9, 0, true",
        "62373bb4, 4, true",
        "a8578915, 12, false",
        "fb021f41, 13, true"
    })
    void fromEachRelease(String commit, int level, boolean dynamic) throws Exception {
        upgradeFrom(commit, level, dynamic);
    }

    private void upgradeFrom(String commit, int level, boolean dynamic) throws Exception {
        previousLevel = level;
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .with("offsets.topic.num.partitions", "3")
                .with("transaction.state.log.num.partitions", "3")
                .with("group.consumer.min.heartbeat.interval.ms", "200")
                .with("group.consumer.heartbeat.interval.ms", "200")
                // Each release must also read the other's snapshots.
                .with("metadata.log.max.record.bytes.between.snapshots", "2048");
        if (dynamic) {
            plan.dynamicQuorum().with("controller.quorum.auto.join.enable", "true");
        }
        Path previous = PreviousRelease.launcher(commit);
        try (var cluster = ClusterProcesses.prepare(plan)) {
            for (var node : cluster.nodes()) {
                node.useLauncher(previous);
                node.start();
            }
            cluster.await(
                    "three brokers and voters",
                    SOON,
                    () -> cluster.view().brokers().size() == 3
                            && cluster.view().quorum().voters().size() == 3);
            for (String topic : topics) {
                cluster.view().createTopic(topic, PARTITIONS, Map.of());
            }
            changeMetadata(cluster);
            try (var load = new PacedLoad(cluster.bootstrap(), TOPIC, PARTITIONS);
                    var classic = new CopyingLoad(cluster.bootstrap(), TOPIC, CLASSIC_COPY, "classic");
                    var consumer = new CopyingLoad(cluster.bootstrap(), TOPIC, CONSUMER_COPY, "consumer");
                    var group = new ConsumerProtocolGroup(cluster.bootstrap(), TOPIC)) {
                Runnable progress = () -> {
                    load.awaitProgress();
                    classic.awaitProgress();
                    consumer.awaitProgress();
                };
                group.addMember(cluster.view().admin());
                var old = new TreeSet<>(List.of(1, 2, 3));
                for (Path launcher : List.of(NodeProcess.launcher(), previous, NodeProcess.launcher())) {
                    if (launcher.equals(previous)) {
                        group.addMember(cluster.view().admin());
                    }
                    for (var node : cluster.nodes()) {
                        progress.run();
                        restart(cluster, node, launcher);
                        var _ = launcher.equals(previous) ? old.add(node.id()) : old.remove(node.id());
                        verifyBlockers(cluster, raisesLevel() ? old : Set.of());
                        verifyMetadata(cluster);
                        group.verify(cluster.view().admin());
                        changeMetadata(cluster);
                    }
                }
                if (raisesLevel()) {
                    finalizeUpgrade(cluster);
                }
                group.addMember(cluster.view().admin());
                progress.run();
                changeMetadata(cluster);
                if (raisesLevel()) {
                    verifyRollbackIsRefused(cluster, cluster.node(1), previous);
                }
                progress.run();
                group.verify(cluster.view().admin());
                load.verify();
                classic.verify(PARTITIONS);
                consumer.verify(PARTITIONS);
            }
            verifyMetadata(cluster);
            assertThat(cluster.view().quorum().voters()).hasSize(3);
            for (var node : cluster.nodes()) {
                assertThat(node.plan().data()).isDirectoryNotContaining("glob:**-stray");
                assertThat(AdminPages.get(node, "/ready").body()).doesNotContain("\"kind\"");
            }
        }
    }

    /// A release of the same level has nothing to finalize, and can always return.
    private boolean raisesLevel() {
        return previousLevel < MoldauVersion.LATEST.level();
    }

    private record Result(int status, String output) {}

    private static Result upgrade(ClusterProcesses cluster, String command) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        int status = Tool.run(InputStream.nullInputStream(), out, out, "upgrade", command, "-b", cluster.bootstrap());
        return new Result(status, text.toString());
    }

    /// The status names exactly these nodes, and while there is one, nothing is finalized.
    private void verifyBlockers(ClusterProcesses cluster, Set<Integer> expected) {
        var status = new AtomicReference<>("");
        Await.until(
                "nodes " + expected + " to block",
                SOON,
                () -> {
                    String text = upgrade(cluster, "status").output();
                    status.set(text);
                    return text.contains(MoldauVersion.FEATURE + ": " + previousLevel)
                            && BLOCKS.matcher(text)
                                    .results()
                                    .map(row -> Integer.parseInt(row.group(1)))
                                    .collect(Collectors.toSet())
                                    .equals(expected);
                },
                status::get);
        if (!expected.isEmpty()) {
            Result refused = upgrade(cluster, "finalize");
            assertThat(refused.status()).as(refused.output()).isEqualTo(1);
        }
    }

    private void finalizeUpgrade(ClusterProcesses cluster) {
        // Its registration has the new release, but nobody knows with which one it will come back.
        stop(cluster, cluster.node(3));
        verifyBlockers(cluster, Set.of(3));
        start(cluster, cluster.node(3), NodeProcess.launcher());
        verifyBlockers(cluster, Set.of());

        Result finalized = upgrade(cluster, "finalize");
        assertThat(finalized.status()).as(finalized.output()).isZero();
        for (var node : cluster.nodes()) {
            cluster.await(
                    "the level at node " + node.id(),
                    SOON,
                    () -> AdminPages.get(node, "/metrics")
                            .body()
                            .lines()
                            .anyMatch(line -> line.matches(
                                    "moldau_version_finalized_level\\S* " + MoldauVersion.LATEST.level() + "(\\.0)?")));
        }
    }

    private void verifyRollbackIsRefused(ClusterProcesses cluster, NodeHandle node, Path previous) throws IOException {
        stop(cluster, node);
        Map<Path, String> before = files(node.plan().data());
        node.useLauncher(previous);
        node.start();
        cluster.await("the previous release to refuse", SOON, () -> !node.alive());
        assertThat(node.exitStatus().orElseThrow()).isNotZero();
        assertThat(files(node.plan().data())).isEqualTo(before);
        start(cluster, node, NodeProcess.launcher());
    }

    /// The size and the time of the last change of each file.
    private static Map<Path, String> files(Path directory) throws IOException {
        var files = new TreeMap<Path, String>();
        try (var walk = Files.walk(directory)) {
            for (Path file : walk.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return files;
    }

    private void restart(ClusterProcesses cluster, NodeHandle node, Path launcher) {
        stop(cluster, node);
        start(cluster, node, launcher);
    }

    private static void stop(ClusterProcesses cluster, NodeHandle node) {
        cluster.await(
                "node " + node.id() + " to be safe to stop",
                SOON,
                () -> AdminPages.get(node, "/safe-to-stop").statusCode() == 200);
        node.stop();
    }

    private void start(ClusterProcesses cluster, NodeHandle node, Path launcher) {
        node.useLauncher(launcher);
        node.start();
        cluster.await("node " + node.id() + " to be ready", SOON, () -> AdminPages.isReady(node));
        cluster.await("all replicas to be in sync", SOON, () -> cluster.view().allInSync(topics));
    }

    private void changeMetadata(ClusterProcesses cluster) throws Exception {
        var view = cluster.view();
        String topic = "step-" + topics.size();
        view.createTopic(topic + "-deleted", 1, Map.of());
        view.admin().deleteTopics(List.of(topic + "-deleted")).all().get();
        view.createTopic(topic, 1, Map.of());
        topics.add(topic);
        view.admin()
                .alterConsumerGroupOffsets("readers", Map.of(READ, new OffsetAndMetadata(topics.size())))
                .all()
                .get();
    }

    private void verifyMetadata(ClusterProcesses cluster) throws Exception {
        var admin = cluster.view().admin();
        cluster.await("the last topic", SOON, () -> cluster.view().allInSync(topics));
        assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrderElementsOf(topics);
        assertThat(admin.listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsEntry(READ, new OffsetAndMetadata(topics.size()));
    }
}
