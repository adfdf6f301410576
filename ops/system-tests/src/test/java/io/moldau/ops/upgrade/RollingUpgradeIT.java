package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three nodes of the previous release are upgraded, rolled back and upgraded again under load, in the way that
/// ops/docs/upgrade.md describes. Every mix of releases also creates and deletes a topic and commits an offset.
@EnabledIfSystemProperty(named = PreviousRelease.LAUNCHER, matches = ".+")
@Timeout(900)
class RollingUpgradeIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String TOPIC = "orders";
    private static final TopicPartition READ = new TopicPartition(TOPIC, 0);
    private static final int PARTITIONS = 3;

    private final List<String> topics = new ArrayList<>(List.of(TOPIC));

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "dynamic voters: {0}")
    @ValueSource(booleans = {false, true})
    void nothingIsLost(boolean dynamic) throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .with("offsets.topic.num.partitions", "1")
                // Each release must also read the other's snapshots.
                .with("metadata.log.max.record.bytes.between.snapshots", "2048");
        if (dynamic) {
            plan.dynamicQuorum().with("controller.quorum.auto.join.enable", "true");
        }
        Path previous = PreviousRelease.launcher();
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
            cluster.view().createTopic(TOPIC, PARTITIONS, Map.of());
            changeMetadata(cluster);
            try (var load = new PacedLoad(cluster.bootstrap(), TOPIC, PARTITIONS)) {
                for (Path launcher : List.of(NodeProcess.launcher(), previous, NodeProcess.launcher())) {
                    for (var node : cluster.nodes()) {
                        load.awaitProgress();
                        restart(cluster, node, launcher);
                        verifyMetadata(cluster);
                        changeMetadata(cluster);
                    }
                }
                load.awaitProgress();
                load.verify();
            }
            verifyMetadata(cluster);
            assertThat(cluster.view().quorum().voters()).hasSize(3);
            for (var node : cluster.nodes()) {
                assertThat(node.plan().data()).isDirectoryNotContaining("glob:**-stray");
                assertThat(AdminPages.get(node, "/ready").body()).doesNotContain("\"kind\"");
            }
        }
    }

    private void restart(ClusterProcesses cluster, NodeHandle node, Path launcher) {
        cluster.await(
                "node " + node.id() + " to be safe to stop",
                SOON,
                () -> AdminPages.get(node, "/safe-to-stop").statusCode() == 200);
        node.stop();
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
