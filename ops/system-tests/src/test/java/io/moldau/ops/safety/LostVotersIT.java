package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Fixed voters lose their disks. An empty voter helps no stale one to win and founds no second cluster.
@Timeout(600)
@RunsIn(Part.VOTERS)
class LostVotersIT {

    private static final int BROKER = 1;
    private static final int[] VOTERS = {7, 8, 9};

    @TempDir
    private Path folder;

    private Drill drill;

    @BeforeEach
    void start() throws Exception {
        drill = Drill.start(Drill.unreplicated(folder).controllers(VOTERS).brokers(BROKER));
        drill.awaitReady(VOTERS);
        drill.write("orders", BROKER);
    }

    @AfterEach
    void stop() {
        drill.close();
    }

    @Test
    @RunsIn({Part.CI, Part.VOTERS})
    void anEmptyVoterDoesNotElectAStaleOne() throws Exception {
        drill.node(9).stop();
        drill.write("young", BROKER);
        drill.kill(7, 8);
        drill.wipe(8);

        drill.launch(8, 9);
        var activeWithoutTheTopic = drill.watchActiveControllers();
        String emptyVoter = AdminPages.get(drill.node(8), "/ready").body();
        drill.launch(7);
        drill.awaitReady(VOTERS);
        drill.restartBroker(BROKER);

        drill.assertKept("young");
        assertThat(activeWithoutTheTopic).isEmpty();
        assertThat(emptyVoter).contains("voter_recovering");
    }

    @Test
    @RunsIn({Part.CI, Part.VOTERS})
    void twoEmptyVotersDoNotOutvoteARunningSurvivor() throws Exception {
        // A leader would bring them up to date if they were quick enough.
        int survivor = drill.awaitActiveController() == 9 ? 8 : 9;
        int[] lost = IntStream.of(VOTERS).filter(id -> id != survivor).toArray();
        drill.wipe(lost);

        drill.launch(lost);

        assertThat(drill.watchActiveControllers()).as("active controllers").doesNotContain(lost[0], lost[1]);
        drill.awaitHazard(lost[0], "voter_recovering");
        drill.awaitHazard(survivor, "no_quorum");
        assertThat(AdminPages.isReady(drill.node(lost[0]))).isFalse();
        drill.assertDoctorIsPrompt(List.of("voter_recovering", "no_quorum", "moldau quorum resume"), VOTERS);

        var onTheSurvivor = drill.order("resume", survivor);
        assertThat(onTheSurvivor.status()).isEqualTo(1);
        assertThat(onTheSurvivor.output()).contains("holds a metadata log");
        resume(lost[0]);
    }

    @Test
    void twoEmptyVotersWaitForASurvivorThatStartsLater() throws Exception {
        drill.kill(BROKER);
        drill.kill(VOTERS);
        drill.wipe(7, 8);

        drill.launch(7, 8);

        assertThat(drill.watchActiveControllers()).as("active controllers").isEmpty();
        drill.awaitHazard(7, "quorum_not_founded");
        drill.launch(9);
        drill.awaitHazard(7, "voter_recovering");
        resume(7);
    }

    private void resume(int emptyVoter) throws Exception {
        drill.order("resume", emptyVoter).succeeded();
        drill.awaitReady(VOTERS);
        drill.restartBroker(BROKER);
        drill.assertKept("orders");
    }

    @Test
    void everyDiskCanBeReplacedOnceTheLastVoterIsReady() throws Exception {
        for (int voter : VOTERS) {
            drill.wipe(voter);
            drill.node(voter).start();
            drill.awaitReady(voter);
        }
        drill.restartBroker(BROKER);

        drill.assertKept("orders");
    }

    @Test
    void emptyVotersFoundNoClusterUnderARunningBrokerUnlessOrderedTo() throws Exception {
        byte[] records = Files.readAllBytes(drill.segment(BROKER, "orders"));
        drill.wipe(VOTERS);

        drill.launch(VOTERS);

        assertThat(drill.watchActiveControllers()).as("active controllers").isEmpty();
        drill.awaitHazard(7, "quorum_not_founded");
        assertThat(AdminPages.get(drill.node(7), "/ready").body()).contains("moldau quorum found");

        drill.order("found", 7).succeeded();
        drill.awaitReady(VOTERS);
        drill.awaitHazard(BROKER, "foreign_metadata");
        assertThat(drill.segment(BROKER, "orders")).hasBinaryContent(records);
    }
}
