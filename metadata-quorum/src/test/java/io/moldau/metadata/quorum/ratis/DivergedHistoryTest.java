package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Terms and indexes do not show a follower that its leader has another history.
@RunsIn(Part.CI)
class DivergedHistoryTest {

    private static final List<Integer> OTHERS = List.of(1, 2);

    private OperatedQuorum quorum;

    @BeforeEach
    void found(@TempDir Path root) throws Exception {
        quorum = new OperatedQuorum(
                        root,
                        Map.of(
                                "raft.server.log.purge.gap", "1",
                                "raft.server.log.purge.preservation.log.num", "0",
                                "raft.server.log.segment.size.max", "2KB"))
                .founded();
        // One voter may begin an election during the stop. The others could then elect a leader in that term, but no
        // restored pair that includes this voter could.
        stopInTerm(IDS, leaderTerm() + 10);
        for (int id : IDS) {
            quorum.backUp(id);
        }
    }

    @AfterEach
    void close() {
        quorum.close();
        assertThat(quorum.faults.faults()).isEmpty();
    }

    /// @param active whether the leader has a majority without that voter, and so has applied its log
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aVoterWithOnlyASnapshotAppendsNothingOfAReusedTerm(boolean active) throws Exception {
        installSnapshotOn(3, OTHERS, "young");
        long term = quorum.member(3).quorum.applied().position().term();
        quorum.stop(IDS);
        restoreOthersAndReach(term);
        write("other", 40);
        quorum.awaitEverywhere("other-39");
        if (!active) {
            quorum.stop(OTHERS);
        }

        quorum.start(List.of(1, 3));

        assertThatHistoriesStayApart();
    }

    /// The leader's first append starts where the logs still agree, and includes all entries that differ.
    @Test
    void aVoterWithItsWholeLogAppendsNothingOfAReusedTerm() throws Exception {
        quorum.start(IDS);
        write("young", 10);
        quorum.awaitEverywhere("young-9");
        long term = quorum.member(3).quorum.applied().position().term();
        quorum.stop(IDS);
        restoreOthersAndReach(term);
        write("other", 40);

        quorum.start(IDS);

        assertThatHistoriesStayApart();
    }

    /// Both histories reach the same term and index under the same activation, unless an extra election interferes.
    /// The voter must report the conflict then too.
    @Test
    void aVoterReportsAnElectionInPlaceOfAPurgedBatch() throws Exception {
        writeOneBatchAfterBackup();
        long term = leaderTerm() + 10;
        restartInTerm(List.of(1, 3), term);
        Member third = quorum.member(3);
        quorum.await(
                "the election's entry", () -> third.quorum.applied().position().term() >= term);
        purge(third, third.quorum.applied().image().offset());
        quorum.stop(IDS);
        for (int id : OTHERS) {
            quorum.restore(id);
        }
        quorum.start(OTHERS);
        quorum.awaitLeader();
        restartInTerm(OTHERS, third.quorum.applied().position().term());
        write("other", 40);

        quorum.start(IDS);

        assertThatHistoriesStayApart();
    }

    /// The restored voters start from a snapshot beyond the batch that they lack, so no offset shows the conflict.
    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aSnapshotDestroysNoBatchThatItsLeaderMayLack(boolean inOwnSnapshot, boolean beforeActivation)
            throws Exception {
        writeOneBatchAfterBackup();
        if (inOwnSnapshot) {
            purge(quorum.member(3), 0);
        }
        quorum.stop(IDS);
        quorum.restore(1);
        for (int election = 0; election < 2; election++) {
            quorum.start(OTHERS);
            long term = leaderTerm();
            for (Member member : quorum.running()) {
                quorum.await(
                        "the election's entry",
                        () -> member.quorum.applied().position().term() >= term);
                purge(member, 0);
            }
            quorum.stop(OTHERS);
        }
        if (beforeActivation) {
            // Voter 2 needs this voter to commit its election.
            quorum.start(List.of(2, 3));
            quorum.await(
                    "a leader or a refusal",
                    () -> quorum.leader().isPresent() || quorum.member(3).reports(Hazard.STALE_METADATA));
            quorum.stop(List.of(3));
        }
        quorum.start(OTHERS);
        write("other", 40);
        quorum.awaitEverywhere("other-39");
        for (Member member : quorum.running()) {
            purge(member, 10);
        }

        quorum.start(IDS);

        awaitRefusalOrFollowing();
        Path directory = quorum.directory(3);
        Path kept = quorum.member(3).has("other-39") ? directory.resolve(TruncatedEntries.FOLDER) : directory;
        assertThat(OperatedQuorum.holds(kept, "young")).isTrue();
    }

    @Test
    void aVoterReportsAShorterLogOfAReusedTerm() throws Exception {
        quorum.start(IDS);
        write("young", 100);
        quorum.awaitEverywhere("young-99");
        purge(quorum.member(3), 50);
        long term = quorum.member(3).quorum.applied().position().term();
        quorum.stop(IDS);
        restoreOthersAndReach(term);

        quorum.start(IDS);

        assertThatHistoriesStayApart();
    }

    /// After a start Ratis knows of no commit, and would install it.
    @Test
    void aShorterSnapshotOfAReusedTermIsRefused() throws Exception {
        quorum.start(IDS);
        write("young", 100);
        quorum.awaitEverywhere("young-99");
        long term = quorum.member(3).quorum.applied().position().term();
        quorum.stop(IDS);
        restoreOthersAndReach(term);
        write("other", 40);
        quorum.awaitEverywhere("other-39");
        for (Member member : quorum.running()) {
            purge(member, 10);
        }

        quorum.start(IDS);

        assertThatHistoriesStayApart();
        assertThat(OperatedQuorum.holds(quorum.directory(3).resolve("raft"), "other-39"))
                .isFalse();
    }

    @Test
    void aVoterWithOnlyASnapshotReportsALeaderWithAnEarlierTermAtThatIndex(@TempDir Path aside) throws Exception {
        List<Integer> young = List.of(1, 3);
        quorum.start(young);
        write("young", 100);
        quorum.awaitEverywhere("young-99");
        long youngTerm = leaderTerm();
        quorum.stop(young);
        for (int id : young) {
            Files.move(quorum.directory(id), aside.resolve("n" + id));
            quorum.restore(id);
        }
        restartUntilTerm(young, youngTerm + 1);
        installSnapshotOn(2, young, "other");
        long otherTerm = leaderTerm();
        quorum.stop(IDS);
        quorum.wipe(young);
        for (int id : young) {
            Files.move(aside.resolve("n" + id), quorum.directory(id));
        }
        restartUntilTerm(young, otherTerm + 1);
        quorum.stop(young);

        quorum.start(List.of(2, 3));

        quorum.await("voter 2 to refuse", () -> quorum.member(2).reports(Hazard.STALE_METADATA));
    }

    /// After a start Ratis has applied only the snapshot.
    @Test
    void aStartWithoutALeaderKeepsTheCommitAndAllowsATruncation() throws Exception {
        quorum.start(IDS);
        quorum.write("before");
        quorum.awaitEverywhere("before");
        quorum.member(3).quorum.takeSnapshot().get(OperatedQuorum.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        quorum.write("after");
        quorum.awaitEverywhere("after");
        quorum.stop(IDS);
        var marks = new CommitMark(quorum.directory(3).resolve("commit.mark"));
        CommitMark.Mark stopped = Objects.requireNonNull(marks.read());

        quorum.start(List.of(3));

        Await.until(
                "the mark has no end",
                () -> Objects.requireNonNull(marks.read()).end() < 0);
        assertThat(marks.read()).isEqualTo(stopped.withEnd(-1));
        // The stop also repairs a snapshot that is older than the mark.
        try (var files =
                Files.newDirectoryStream(quorum.member(3).groupDirectory().resolve("sm"), "snapshot.*")) {
            for (Path snapshot : files) {
                if (!snapshot.toString().endsWith(".md5")) {
                    Files.writeString(snapshot, "corrupt");
                }
            }
        }
        quorum.stop(IDS);
        assertThat(marks.read()).isEqualTo(stopped);
        assertThat(OperatedQuorum.holds(quorum.directory(3).resolve("raft"), "corrupt"))
                .isFalse();
    }

    @Test
    void aLeaderWithTheRightLogIsFollowedInARefusedTerm(@TempDir Path aside) throws Exception {
        quorum.start(IDS);
        write("young", 10);
        quorum.awaitEverywhere("young-9");
        // So that voter 3 cannot lead in the end.
        quorum.stop(List.of(3));
        quorum.write("latest");
        quorum.awaitEverywhere("latest");
        long refusedTerm = leaderTerm() + 2;
        quorum.stop(IDS);
        for (int id : OTHERS) {
            Files.move(quorum.directory(id), aside.resolve("n" + id));
        }
        restoreOthersAndReach(refusedTerm);
        quorum.start(IDS);
        assertThatHistoriesStayApart();

        quorum.stop(OTHERS);
        quorum.wipe(OTHERS);
        for (int id : OTHERS) {
            Files.move(aside.resolve("n" + id), quorum.directory(id));
        }
        restartInTerm(OTHERS, refusedTerm);

        quorum.write("later");
        quorum.awaitEverywhere("later");
    }

    /// The logs differ only in what was never committed, so nothing may be refused.
    @Test
    void aSnapshotReplacesUncommittedEntriesThatReachBeyondIt() throws Exception {
        Member deposed = stopWithUncommittedEntries();

        installSnapshotOn(deposed.id, allBut(deposed.id), "other");
        quorum.write("later");

        quorum.awaitEverywhere("later");
        var log = quorum.member(deposed.id).log();
        assertThat(log.getStartIndex()).isEqualTo(log.getSnapshotIndex() + 1);
        assertThat(OperatedQuorum.holds(quorum.directory(deposed.id).resolve(TruncatedEntries.FOLDER), "abandoned"))
                .isTrue();
    }

    @Test
    void uncommittedEntriesAreCopiedBeforeAnAppendReplacesThem() throws Exception {
        Member deposed = stopWithUncommittedEntries();
        // A new leader appends, and has purged nothing that would make it send a snapshot.
        quorum.start(allBut(deposed.id));
        quorum.write("other");

        quorum.start(IDS);

        quorum.awaitEverywhere("other");
        assertThat(OperatedQuorum.holds(quorum.directory(deposed.id).resolve(TruncatedEntries.FOLDER), "abandoned"))
                .isTrue();
    }

    /// @return the last leader, which alone has the entries with the key "abandoned"
    private Member stopWithUncommittedEntries() throws Exception {
        Member deposed;
        long uncommitted;
        // A leader without followers soon steps down, perhaps before it has appended enough.
        do {
            quorum.start(IDS);
            // The tail then begins with an activation, of which the next leader knows nothing.
            deposed = quorum.awaitLeader();
            long elected = deposed.log().getLastCommittedIndex();
            quorum.await(
                    "the election's entry",
                    () -> quorum.running().stream()
                            .allMatch(one -> one.quorum.applied().position().index() >= elected));
            quorum.stop(allBut(deposed.id));
            for (int i = 0; i < 40; i++) {
                quorum.tryWrite(deposed, "abandoned", Duration.ofMillis(2));
            }
            uncommitted = deposed.log().getFlushIndex() - deposed.log().getLastCommittedIndex();
            quorum.stop(IDS);
        } while (uncommitted < 20);
        return deposed;
    }

    private static List<Integer> allBut(int id) {
        return IDS.stream().filter(other -> other != id).toList();
    }

    private void assertThatHistoriesStayApart() throws InterruptedException {
        awaitRefusalOrFollowing();
        assertThat(quorum.member(3).has("other-39"))
                .as("the histories are merged")
                .isFalse();
    }

    /// If an election lets voter 3 lead with a longer log, it is the others that refuse.
    private void awaitRefusalOrFollowing() throws InterruptedException {
        Member third = quorum.member(3);
        quorum.await(
                "a voter to refuse, or voter 3 to follow",
                () -> third.has("other-39")
                        || quorum.running().stream().anyMatch(member -> member.reports(Hazard.STALE_METADATA)));
    }

    /// Afterwards that voter has no entry after its snapshot.
    private void installSnapshotOn(int id, List<Integer> others, String prefix) throws Exception {
        quorum.start(others);
        write(prefix, 10);
        // A new term closes the segment, and only closed ones are purged.
        restartUntilTerm(others, leaderTerm() + 1);
        for (Member member : quorum.running()) {
            purge(member, 10);
        }
        quorum.start(List.of(id));
        quorum.awaitEverywhere(prefix + "-9");
    }

    private void purge(Member member, long index) throws Exception {
        member.quorum.takeSnapshot().get(OperatedQuorum.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        var log = member.log();
        quorum.await("the log to be purged", () -> log.getStartIndex() > index);
    }

    /// Split votes can skip that term, and then it takes another restore.
    private void restoreOthersAndReach(long term) throws Exception {
        do {
            quorum.stop(OTHERS);
            for (int id : OTHERS) {
                quorum.restore(id);
            }
            restartUntilTerm(OTHERS, term);
        } while (leaderTerm() != term);
    }

    private void restartUntilTerm(List<Integer> ids, long leastTerm) throws Exception {
        do {
            quorum.stop(ids);
            quorum.start(ids);
        } while (leaderTerm() < leastTerm);
        String key = "term-" + leaderTerm();
        quorum.write(key);
        quorum.awaitEverywhere(key);
    }

    /// Voter 2 stops for its backup. It started last, so it does not lead, and the activation continues.
    private void writeOneBatchAfterBackup() throws Exception {
        quorum.start(List.of(1, 3));
        quorum.write("shared");
        quorum.start(IDS);
        quorum.awaitEverywhere("shared");
        quorum.stop(List.of(2));
        quorum.backUp(2);
        quorum.write("young");
        quorum.awaitEverywhere("young");
    }

    /// As after split votes, so that the next election is for that term.
    private void restartInTerm(List<Integer> ids, long term) throws IOException {
        stopInTerm(ids, term - 1);
        quorum.start(ids);
    }

    private void stopInTerm(List<Integer> ids, long term) throws IOException {
        quorum.stop(ids);
        for (int id : ids) {
            quorum.open(id).voteMark().write(new VoteMark.Vote(term, ""));
        }
    }

    private long leaderTerm() throws Exception {
        return quorum.awaitLeader().log().getLastEntryTermIndex().getTerm();
    }

    private void write(String prefix, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            quorum.write(prefix + "-" + i);
        }
    }
}
