package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.NodePlan;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A second process on a copy of a running node's directories, with the same id and ports of its own.
final class ClonedNode {

    private ClonedNode() {}

    /// Runs the clone until one of the two has ended, which must say why. The clone is gone afterwards.
    ///
    /// @param sameMachine whether the clone sees the original's boot id
    static void run(ClusterProcesses cluster, NodeHandle original, boolean sameMachine, Duration atMost)
            throws IOException {
        NodePlan plan = planOfClone(original.plan(), sameMachine);
        Volumes.wipe(plan.folder());
        // A volume snapshot shows one moment.
        original.pause();
        try {
            Volumes.copy(original.plan().data(), plan.data());
            Volumes.copy(metadata(original.plan()), metadata(plan));
        } finally {
            original.resume();
        }
        var clone = new NodeHandle(cluster.subject(), plan);
        try {
            clone.start();
            Await.until(
                    "node " + original.id() + " or its clone to end",
                    atMost,
                    () -> !clone.alive() || !original.alive(),
                    () -> cluster.words() + "\n--- the clone\n" + String.join("\n", clone.lastWords(25)));
            assertThat(clone.alive() || original.alive())
                    .as("one of the two runs on:%n%s", cluster.words())
                    .isTrue();
            NodeHandle ended = clone.alive() ? original : clone;
            assertThat(String.join("\n", ended.lastWords(30)))
                    .containsPattern("Two processes run as (broker|controller) " + original.id());
        } finally {
            clone.kill();
        }
    }

    private static NodePlan planOfClone(NodePlan original, boolean sameMachine) {
        Path folder = original.folder().resolveSibling("clone");
        int clientPort = NodeProcess.freePort();
        int controllerPort = NodeProcess.freePort();
        String adminUrl = "http://127.0.0.1:" + NodeProcess.freePort();
        var settings = new TreeMap<>(original.settings());
        settings.put(
                "listeners",
                "PLAINTEXT://%s:%d,CONTROLLER://%s:%d"
                        .formatted(original.address(), clientPort, original.address(), controllerPort));
        settings.put("admin.listener", adminUrl);
        settings.put("metadata.log.dir", folder.resolve("data-metadata").toString());
        return new NodePlan(
                original.id(),
                original.broker(),
                original.controller(),
                original.address(),
                original.enter(),
                folder,
                clientPort,
                0,
                controllerPort,
                adminUrl,
                original.heap(),
                settings,
                sameMachine ? original.environment() : Map.of(),
                original.referenceFormat());
    }

    private static Path metadata(NodePlan plan) {
        return Path.of(Objects.requireNonNull(plan.settings().get("metadata.log.dir")));
    }
}
