package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.holds;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A voter returns to a leader that has purged its log, so that no entries can be compared.
class DivergedSnapshotTest {

    private static final List<Integer> OTHERS = List.of(1, 2);

    private OperatedQuorum quorum;
    private long youngTerm;

    @BeforeEach
    void found(@TempDir Path root) throws Exception {
        quorum = new OperatedQuorum(
                        root,
                        Map.of("raft.server.log.purge.gap", "1", "raft.server.log.purge.preservation.log.num", "0"))
                .founded();
        quorum.stop(IDS);
        for (int id : OTHERS) {
            quorum.backUp(id);
        }
        quorum.start(IDS);
        quorum.write("young");
        quorum.awaitEverywhere("young");
        youngTerm = leaderTerm();
        quorum.stop(IDS);
    }

    @AfterEach
    void close() {
        quorum.close();
        assertThat(quorum.faults.faults()).isEmpty();
    }

    private long leaderTerm() throws Exception {
        return quorum.awaitLeader().log().getLastEntryTermIndex().getTerm();
    }

    private void continueWithoutVoterThreeAndPurge() throws Exception {
        quorum.start(OTHERS);
        for (int i = 0; i < 10; i++) {
            quorum.write("other-" + i);
        }
        // A new term closes the segment, and only closed ones are purged. Split votes can have raised voter 3's term,
        // and the later term would lead.
        do {
            quorum.stop(OTHERS);
            quorum.start(OTHERS);
        } while (leaderTerm() <= youngTerm);
        quorum.write("last");
        quorum.awaitEverywhere("last");
        for (Member member : quorum.running()) {
            member.quorum.takeSnapshot().get(OperatedQuorum.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            var log = member.log();
            quorum.await("the log to be purged", () -> log.getStartIndex() > 10);
        }
    }

    @Test
    void aSnapshotThatLacksCommittedEntriesIsRefused() throws Exception {
        for (int id : OTHERS) {
            quorum.restore(id);
        }
        continueWithoutVoterThreeAndPurge();

        quorum.start(IDS);

        Member third = quorum.member(3);
        quorum.await("voter 3 to refuse or follow", () -> third.reports(Hazard.STALE_METADATA) || third.has("last"));
        assertThat(third.has("last")).as("the snapshot is installed").isFalse();
        assertThat(holds(quorum.directory(3).resolve("raft"), "young")).isTrue();
    }

    /// The later term wins the election, and the others have purged the entries that would show the conflict.
    @Test
    void aLeaderThatLacksPurgedEntriesIsRefused() throws Exception {
        for (int term = 0; term < 4; term++) {
            quorum.start(IDS);
            quorum.write("young-" + term);
            quorum.awaitEverywhere("young-" + term);
            quorum.stop(IDS);
        }
        for (int id : OTHERS) {
            quorum.restore(id);
        }
        continueWithoutVoterThreeAndPurge();
        quorum.stop(OTHERS);

        quorum.start(List.of(1, 3));

        quorum.await(
                "one to refuse the other",
                () -> quorum.running().stream().anyMatch(member -> member.reports(Hazard.STALE_METADATA)));
        assertThat(holds(quorum.directory(3).resolve("raft"), "young")).isTrue();
    }

    @Test
    void aSnapshotOfTheSameHistoryIsInstalled() throws Exception {
        continueWithoutVoterThreeAndPurge();

        quorum.start(IDS);

        quorum.awaitEverywhere("last");
        assertThat(quorum.member(3).has("young")).isTrue();
        assertThat(quorum.directory(3).resolve(TruncatedEntries.FOLDER)).doesNotExist();
    }
}
