package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A quorum that began with its first controller and that the others joined by themselves, as in docker/kubernetes.
@Timeout(600)
@RunsIn(Part.VOTERS)
class DynamicVotersIT {

    private static final int BROKER = 1;
    private static final String SILENCE = "moldau_quorum_voter_silence_seconds";

    @TempDir
    private Path folder;

    private Drill drill;

    @BeforeEach
    void start() throws Exception {
        drill = Drill.start(Drill.unreplicated(folder)
                .controllers(7, 8, 9)
                .brokers(BROKER)
                .dynamicQuorum()
                .with("controller.quorum.auto.join.enable", "true"));
        drill.awaitVoters(3);
        drill.write("orders", BROKER);
    }

    @AfterEach
    void stop() {
        drill.close();
    }

    @Test
    void aFirstControllerThatListsAllRejoinsWithANewDisk() throws Exception {
        var lost = directoryOfVoter(7);
        drill.wipe(7);
        drill.node(7)
                .reconfigure(settings -> settings.put(
                        "controller.quorum.bootstrap.servers", drill.cluster().controllerBootstrap()));

        drill.launch(7);
        drill.restartBroker(BROKER);

        drill.assertKept("orders");
        drill.await("the new directory to vote", () -> !directoryOfVoter(7).equals(lost));
        drill.awaitVoters(3);
    }

    @Test
    void aFirstControllerThatListsOnlyItselfStopsNoBrokerWithANewDisk() throws Exception {
        drill.wipe(7);

        drill.launch(7);
        Await.pass(Drill.WATCH);
        drill.restartBroker(BROKER);

        drill.assertKept("orders");
        drill.write("later", BROKER);
    }

    @Test
    void oneForeignControllerAmongRightOnesStopsNoBroker() throws Exception {
        drill.kill(BROKER, 8, 9);
        drill.wipe(7);
        drill.launch(7);
        assertThat(drill.awaitActiveController()).isEqualTo(7);

        // The broker meets the foreign controller before any other.
        drill.node(BROKER).start();
        Await.pass(Drill.WATCH);
        drill.launch(8, 9);

        drill.awaitReady(BROKER);
        drill.assertKept("orders");
        drill.write("later", BROKER);
        drill.await(
                "a report of the foreign controller",
                () -> drill.doctor(BROKER, 8, 9).output().contains("foreign_controller"));
    }

    @Test
    void aNewLeaderReportsTheSilenceOfTheOneThatDied() throws Exception {
        int dead = drill.awaitActiveController();
        drill.kill(dead);
        int leader = drill.awaitActiveController();

        drill.await(
                "the silence of voter " + dead + " to grow",
                () -> drill.metrics(leader).sum(SILENCE, "voter", Integer.toString(dead)) > 2);
        assertThat(drill.metrics(leader).sum(SILENCE, "voter", Integer.toString(dead)))
                .isLessThan(Drill.SOON.toSeconds() * 2.0);
    }

    @Test
    void aVoterWithANewDiskIsReplacedByItsId() throws Exception {
        int id = drill.awaitActiveController() == 9 ? 8 : 9;
        var lost = directoryOfVoter(id);
        drill.wipe(id);
        drill.node(id).reconfigure(settings -> settings.remove("controller.quorum.auto.join.enable"));
        drill.launch(id);
        drill.await(
                "the new directory to follow",
                () -> drill.cluster().view().quorum().observers().stream().anyMatch(it -> it.replicaId() == id));

        var tooEarly = quorum("add", id);
        quorum("replace", id).succeeded();

        drill.awaitVoters(3);
        assertThat(directoryOfVoter(id)).isNotEqualTo(lost);
        assertThat(tooEarly.status()).isEqualTo(1);
        assertThat(tooEarly.output()).contains("its disk was replaced", "moldau quorum replace " + id);
    }

    private Ran quorum(String command, int id) throws Exception {
        return Ran.moldau(
                "quorum", command, Integer.toString(id), "-b", drill.cluster().bootstrap());
    }

    private Uuid directoryOfVoter(int id) throws Exception {
        return drill.cluster().view().quorum().voters().stream()
                .filter(voter -> voter.replicaId() == id)
                .findFirst()
                .orElseThrow()
                .replicaDirectoryId();
    }
}
