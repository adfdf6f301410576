package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.A_WHILE;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.holds;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.quorum.admission.OperatorOrder;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Voters whose disks hang, are replaced or are restored from copies.
@RunsIn(Part.CI)
class LostDisksTest {

    private OperatedQuorum quorum;

    @BeforeEach
    void found(@TempDir Path root) throws Exception {
        quorum = new OperatedQuorum(root).founded();
    }

    @AfterEach
    void close() {
        quorum.close();
        assertThat(quorum.faults.faults()).isEmpty();
    }

    private void assertNobodyLeads() throws InterruptedException {
        assertThat(within(A_WHILE, () -> quorum.leader().isPresent()))
                .as("a leader in %s", quorum)
                .isFalse();
    }

    private void awaitHazard(int id, Hazard kind) throws InterruptedException {
        quorum.await(kind + " on " + id, () -> quorum.member(id).reports(kind));
        assertThat(quorum.member(id).isReady()).isFalse();
    }

    @Test
    void aFollowerWhoseDiskHangsConfirmsNothingAndSaysSo() throws Exception {
        Member leader = quorum.awaitLeader();
        List<Integer> followers = IDS.stream().filter(id -> id != leader.id).toList();
        quorum.stop(followers.subList(1, 2));
        SickDisk disk = SickDisk.under(quorum.member(followers.getFirst()).log());
        disk.hang();
        try {
            assertThat(quorum.tryWrite(leader, "unwritten", A_WHILE)).isFalse();
            awaitHazard(followers.getFirst(), Hazard.METADATA_DISK_STALLED);
            assertThat(leader.has("unwritten")).isFalse();
        } finally {
            disk.resume();
        }
        quorum.write("after");
        quorum.awaitEverywhere("after");
    }

    @Test
    @RunsIn(Part.VERIFY)
    void anEmptyVoterDoesNotHelpAStaleOneWin() throws Exception {
        quorum.stop(List.of(3));
        quorum.write("young");
        quorum.stop(IDS);
        quorum.wipe(List.of(2));
        quorum.start(List.of(2, 3));
        assertNobodyLeads();
        quorum.stop(List.of(2));
        quorum.start(List.of(2));
        assertNobodyLeads();
        assertThat(quorum.member(2).isReady()).isFalse();

        quorum.start(IDS);

        quorum.awaitEverywhere("young");
    }

    @Test
    void twoEmptyVotersWaitBesideASurvivorUntilAnOperatorResumes() throws Exception {
        quorum.stop(IDS);
        quorum.wipe(List.of(1, 2));
        quorum.start(IDS);
        awaitHazard(1, Hazard.VOTER_RECOVERING);
        awaitHazard(2, Hazard.VOTER_RECOVERING);
        // Ignored, as the survivor responds.
        OperatorOrder.FOUND.leaveIn(quorum.directory(1));
        awaitHazard(3, Hazard.NO_QUORUM);
        assertThat(quorum.leader()).isEmpty();

        OperatorOrder.RESUME.leaveIn(quorum.directory(2));

        quorum.awaitEverywhere("founded");
    }

    @Test
    void aClusterFoundedByOrderNeverOverwritesTheSurvivor() throws Exception {
        quorum.write("old");
        quorum.awaitEverywhere("old");
        quorum.stop(IDS);
        quorum.wipe(List.of(1, 2));
        quorum.start(List.of(1, 2));
        assertNobodyLeads();
        OperatorOrder.FOUND.leaveIn(quorum.directory(1));
        quorum.write("other");

        quorum.start(IDS);

        awaitHazard(3, Hazard.FOREIGN_METADATA);
        assertThat(holds(quorum.directory(3), "other")).isFalse();
        // As its message says.
        quorum.stop(List.of(1, 2));
        quorum.wipe(List.of(1, 2));
        quorum.start(IDS);
        OperatorOrder.RESUME.leaveIn(quorum.directory(1));
        quorum.awaitEverywhere("old");
    }

    private void restoreTwoAfter(String key) throws Exception {
        quorum.stop(IDS);
        quorum.backUp(1);
        quorum.backUp(2);
        quorum.start(IDS);
        quorum.write(key);
        quorum.awaitEverywhere(key);
        quorum.stop(List.of(1, 2));
        quorum.restore(1);
        quorum.restore(2);
    }

    @Test
    void restoredVotersElectTheOneThatKnowsMore() throws Exception {
        restoreTwoAfter("young");

        quorum.start(IDS);

        quorum.awaitEverywhere("young");
    }

    @Test
    void aVoterKeepsWhatRestoredOnesHaveForgottenInItsAbsence() throws Exception {
        restoreTwoAfter("young");
        quorum.stop(IDS);
        quorum.start(List.of(1, 2));
        quorum.write("other");

        quorum.start(IDS);

        quorum.await(
                "a side to refuse the other",
                () -> quorum.running().stream().anyMatch(member -> member.reports(Hazard.STALE_METADATA)));
        assertThat(holds(quorum.directory(3).resolve("raft"), "young")).isTrue();
        assertThat(holds(quorum.directory(3), "other")).isFalse();
    }

    /// The manual's step for a restored directory. Without it, the two would elect a log that lacks the entry.
    @Test
    void aRestoredVoterThatIsMarkedAsRecoveringDoesNotHelpAStaleOneWin() throws Exception {
        // A founder is ready a moment before it removes its own marks.
        Path founderMark = quorum.directory(2).resolve("founder.mark");
        Path recoveringMark = quorum.directory(2).resolve("recovering.mark");
        quorum.await("the end of the founding", () -> !Files.exists(recoveringMark) && !Files.exists(founderMark));
        quorum.stop(List.of(2, 3));
        quorum.backUp(2);
        quorum.start(List.of(2));
        quorum.write("young");
        quorum.stop(IDS);
        quorum.restore(2);
        Files.createFile(recoveringMark);

        quorum.start(List.of(2, 3));
        awaitHazard(2, Hazard.VOTER_RECOVERING);
        assertNobodyLeads();

        quorum.start(IDS);
        quorum.awaitEverywhere("young");
    }

    @Test
    void addressesMayChangeAndIdsMayNot() throws Exception {
        quorum.stop(IDS);
        quorum.move(IDS);
        assertThatThrownBy(() -> quorum.start(1, List.of(1, 2, 3, 4)))
                .hasMessageContainingAll("[1, 2, 3]", "[1, 2, 3, 4]", "unchanged");

        quorum.start(IDS);

        quorum.write("moved");
        quorum.awaitEverywhere("moved");
    }
}
