package io.moldau.ops.safety;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Controllers are restarted on other ports, with settings that name these.
@Timeout(600)
@RunsIn(Part.VOTERS)
class MovedControllersIT {

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "dynamic voters: {0}, nodes {1} to 3 move")
    @CsvSource({"false, 1", "false, 3", "true, 1", "true, 3"})
    void theNewAddressesAreUsed(boolean dynamic, int firstMoved) throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder).combined(3);
        if (dynamic) {
            plan.dynamicQuorum().with("controller.quorum.auto.join.enable", "true");
        }
        try (var drill = Drill.start(plan)) {
            drill.awaitVoters(3);
            drill.write("orders", 1, 2, 3);
            drill.cluster().nodes().parallelStream().forEach(NodeHandle::stop);

            move(drill, dynamic, firstMoved);
            drill.launch(1, 2, 3);

            drill.awaitReady(1, 2, 3);
            drill.assertKept("orders");
            // Each majority in turn needs the moved voter, whichever of them leads.
            for (int absent = 1; absent <= 2; absent++) {
                drill.kill(absent);
                drill.awaitActiveController();
                drill.write("without-" + absent, 3, 3 - absent);
                drill.restartBroker(absent);
            }
        }
    }

    private static void move(Drill drill, boolean dynamic, int firstMoved) {
        var list = new ArrayList<String>();
        for (var node : drill.cluster().nodes()) {
            int port = node.id() < firstMoved ? node.plan().controllerPort() : NodeProcess.freePort();
            list.add((dynamic ? "" : node.id() + "@") + "127.0.0.1:" + port);
            node.reconfigure(settings -> settings.put(
                    "listeners",
                    "PLAINTEXT://127.0.0.1:" + node.plan().clientPort() + ",CONTROLLER://127.0.0.1:" + port));
        }
        String key = dynamic ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters";
        drill.cluster()
                .nodes()
                .forEach(node -> node.reconfigure(settings -> settings.put(key, String.join(",", list))));
    }
}
