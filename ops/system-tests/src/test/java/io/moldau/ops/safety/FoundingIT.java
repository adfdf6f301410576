package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Which controllers may found a cluster, and what a start with other voters than the founding ones does.
@Timeout(600)
@RunsIn(Part.VOTERS)
class FoundingIT {

    private static final String VOTERS = "controller.quorum.voters";

    @TempDir
    private Path folder;

    @Test
    void aSingleNodeIsNotReplacedByThreeNewVoters() throws Exception {
        try (var drill = Drill.prepare(Drill.unreplicated(folder).combined(3))) {
            growFromOne(drill, settings -> settings.remove(VOTERS), () -> drill.launch(1, 2, 3));
            assertThat(drill.node(1).output()).contains("moldau quorum add");
        }
    }

    @Test
    void aSingleVoterIsNotOverwrittenByTwoThatStartFirst() throws Exception {
        var plan = Drill.unreplicated(folder).combined(3).with("moldau.cluster.id", "cmV2aWV3LWNsdXN0ZXItMQ");
        try (var drill = Drill.prepare(plan)) {
            String alone = "1@127.0.0.1:" + drill.node(1).plan().controllerPort();
            growFromOne(drill, settings -> settings.put(VOTERS, alone), () -> {
                drill.launch(2, 3);
                drill.launch(1);
            });
            assertThat(drill.node(1).output()).contains("Set " + VOTERS + "=" + alone);
        }
    }

    private static void growFromOne(Drill drill, Consumer<Map<String, String>> alone, Runnable startThree)
            throws Exception {
        var first = drill.node(1);
        var ofThree = first.plan().settings();
        first.reconfigure(alone);
        drill.restartBroker(1);
        drill.write("orders", 1);
        first.stop();

        first.reconfigure(settings -> settings.putAll(ofThree));
        startThree.run();

        assertThat(drill.watchActiveControllers()).as("active controllers").doesNotContain(2, 3);
        drill.await("node 1 to refuse its start", () -> !first.alive());
        assertThat(first.exitStatus().orElseThrow()).isNotZero();
        assertThat(first.output()).contains("The voters in the metadata log are [1]", "names [1, 2, 3]");
        drill.awaitHazard(2, "quorum_not_founded");

        drill.kill(2, 3);
        first.reconfigure(alone);
        drill.restartBroker(1);
        drill.assertKept("orders");
    }

    @Test
    void twoOfThreeFoundAClusterOnlyWhenOrderedTo() throws Exception {
        try (var drill = Drill.prepare(Drill.unreplicated(folder).combined(3))) {
            drill.launch(1, 2);
            assertThat(drill.watchActiveControllers()).as("active controllers").isEmpty();
            drill.awaitHazard(1, "quorum_not_founded");
            drill.assertDoctorIsPrompt(List.of("quorum_not_founded", "moldau quorum found"), 1, 2);

            drill.order("found", 1).succeeded();
            drill.awaitReady(1, 2);
            drill.write("orders", 1, 2);
            drill.restartBroker(3);

            drill.assertKept("orders");
            var again = drill.order("found", 1);
            assertThat(again.status()).isEqualTo(1);
            assertThat(again.output()).contains("holds a metadata log");
        }
    }
}
