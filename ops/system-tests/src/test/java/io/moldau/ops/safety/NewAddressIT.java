package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A controller returns under its name on another address, as a pod does. Only Linux has all of 127.0.0.0/8.
@RunsIn(Part.VOTERS)
@EnabledOnOs(OS.LINUX)
class NewAddressIT {
    private static final Duration START = Duration.ofMinutes(2);

    /// A third of the time for which the JVM caches a name by default.
    private static final Duration GOAL = Duration.ofSeconds(10);

    @TempDir
    private Path folder;

    @Test
    void aBrokerFindsItWithoutWaitingForTheNameCache() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(100)
                .brokers(1)
                .environment(_ -> Map.of("MOLDAU_JVM_OPTS", "-Djdk.net.hosts.file=" + folder.resolve("hosts")));
        try (var cluster = ClusterProcesses.prepare(plan)) {
            NodeHandle controller = cluster.node(100);
            String voters = "100@controller.test:" + controller.plan().controllerPort();
            cluster.nodes().forEach(node -> node.reconfigure(it -> it.put("controller.quorum.voters", voters)));
            startAt(controller, "127.0.0.2");
            cluster.node(1).start();
            cluster.await("the broker", START, () -> cluster.view().brokers().size() == 1);

            controller.stop();
            int before = controller.output().length();
            startAt(controller, "127.0.0.3");
            cluster.await(
                    "the controller", START, () -> controller.output().indexOf("controller is active", before) > 0);

            long activeNanos = System.nanoTime();
            cluster.await("a forwarded request", START, () -> cluster.view().activeController() == 100);
            assertThat(Duration.ofNanos(System.nanoTime() - activeNanos)).isLessThan(GOAL);
        }
    }

    private void startAt(NodeHandle controller, String address) throws IOException {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n" + address + " controller.test\n");
        int port = controller.plan().controllerPort();
        controller.reconfigure(it -> {
            it.put("listeners", "CONTROLLER://" + address + ":" + port);
            it.put("advertised.listeners", "CONTROLLER://controller.test:" + port);
        });
        controller.start();
    }
}
