package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.TestNode;
import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A copy of node 1 is recovered in isolation, and then started where it reaches the cluster's controllers.
@Timeout(600)
@RunsIn({Part.CI, Part.SAFETY})
class RehearsedRecoveryIT {
    /// Longer than a claim can stay undecided.
    private static final Duration DECIDED = Duration.ofSeconds(13);

    private final String listeners =
            "PLAINTEXT://127.0.0.1:" + FreePorts.next() + ",CONTROLLER://127.0.0.1:" + FreePorts.next();

    @TempDir
    private Path folder;

    @Test
    void aRunningClusterIsNotFencedEvenIfTheCopiedNodeStopsLater() throws Exception {
        try (Drill drill = Drill.start(plan(3).dynamicQuorum().with("controller.quorum.auto.join.enable", "true"))) {
            drill.awaitVoters(3);
            Path copy = recoverCopy(drill, 1, 2, 3);
            drill.launch(1, 2, 3);
            drill.awaitReady(1, 2, 3);

            try (TestNode _ = rehearsal(copy)) {
                assertThat(Await.within(DECIDED, () -> isAnyFenced(drill, 1, 2, 3)))
                        .isFalse();
                drill.awaitHazard(2, "foreign_controller");
                drill.kill(1);
                assertThat(Await.within(DECIDED, () -> isAnyFenced(drill, 2, 3)))
                        .isFalse();
                drill.write("later", 2, 3);

                drill.launch(1);
                drill.awaitReady(1);
                drill.write("last", 1, 2, 3);
            }
        }
    }

    @Test
    void theFenceEndsWhenTheCopiedBrokerReturns() throws Exception {
        try (Drill drill = Drill.start(plan(3))) {
            Path copy = recoverCopy(drill, 1, 2, 3);
            try (TestNode _ = rehearsal(copy)) {
                drill.launch(2, 3);
                drill.awaitHazard(2, "controller_superseded");
                drill.awaitHazard(3, "controller_superseded");
                drill.kill(3);

                drill.launch(1, 3);

                drill.awaitReady(1, 2, 3);
                drill.write("later", 1, 2, 3);
                assertThat(isAnyFenced(drill, 1, 2, 3)).isFalse();
            }
        }
    }

    @Test
    void aSingleNodeStartsBesideItsRehearsal() throws Exception {
        try (Drill drill = Drill.start(plan(1))) {
            try (TestNode _ = rehearsal(recoverCopy(drill, 1))) {
                drill.launch(1);
                drill.awaitHazard(1, "foreign_controller");
                Await.pass(DECIDED);

                drill.awaitReady(1);
                drill.write("later", 1);
            }
        }
    }

    private ClusterPlan plan(int nodes) {
        return ClusterPlan.of(Subject.MOLDAU, folder).combined(nodes);
    }

    /// Stops the nodes, since the command refuses while it reaches them.
    private Path recoverCopy(Drill drill, Integer... nodes) throws Exception {
        drill.write("orders", nodes);
        IntStream.rangeClosed(1, nodes.length).forEach(drill::kill);
        Path copy = Files.createDirectory(folder.resolve("rehearsal"));
        Volumes.copy(drill.node(1).plan().data(), copy);
        Ran.moldau("quorum", "recover", "--data", copy.toString(), "--without-copies", "--confirm")
                .succeeded();
        return copy;
    }

    private TestNode rehearsal(Path copy) throws InterruptedException {
        return TestNode.start(copy, "listeners", listeners);
    }

    private static boolean isAnyFenced(Drill drill, int... ids) throws Exception {
        for (int id : ids) {
            if (AdminPages.hasHazard(drill.node(id), "controller_superseded")) {
                return true;
            }
        }
        return false;
    }
}
