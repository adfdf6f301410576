package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.holds;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restored leader reports intact voters as removed.
@RunsIn(Part.CI)
class UnconfirmedRemovalTest {

    private static final List<Integer> FOUNDER = List.of(1);
    private static final List<Integer> OTHERS = List.of(2, 3);

    private OperatedQuorum quorum;

    @BeforeEach
    void found(@TempDir Path root) throws Exception {
        quorum = new OperatedQuorum(
                        root,
                        Map.of("raft.server.log.purge.gap", "1", "raft.server.log.purge.preservation.log.num", "0"))
                .foundAt(MoldauVersion.LEVEL_2);
        quorum.founded().convertToDynamic();
    }

    private void backUpFounderAndGrow() throws Exception {
        for (int id : OTHERS) {
            quorum.remove(id);
            quorum.await("the removal", quorum.member(id).quorum::isObserver);
        }
        quorum.stop(FOUNDER);
        quorum.backUp(1);
        quorum.startDynamic(1);
        quorum.write("alone");
        for (int id : OTHERS) {
            quorum.add(id);
        }
        quorum.write("young");
        quorum.awaitEverywhere("young");
    }

    @AfterEach
    void close() {
        quorum.close();
        assertThat(quorum.faults.faults()).isEmpty();
    }

    @Test
    void theMajorityElectsALeaderOnceTheRestoredVoterStops() throws Exception {
        backUpFounderAndGrow();
        restoreWithLaterTerm(FOUNDER);
        // Otherwise they could elect each other before they hear of voter 1.
        quorum.network.fail(message -> message.kind() == RaftMessage.VOTE);
        for (int id : OTHERS) {
            startUntilItClosesItsLog(id);
        }

        quorum.stop(FOUNDER);
        quorum.network.heal();

        quorum.write("elected");
        quorum.awaitEverywhere("elected");
        assertThat(quorum.running()).allMatch(member -> member.has("young") && !member.has("restored"));
    }

    @Test
    void aVoterThatHasPurgedItsLastBatchKeepsAnIndependentCopy() throws Exception {
        Path snapshot = purgeSecondAndRestoreFounder();
        startUntilItClosesItsLog(2);

        Files.write(snapshot, new byte[1]);

        assertThat(holds(quorum.directory(2).resolve(TruncatedEntries.FOLDER), "young"))
                .isTrue();
    }

    @Test
    void aCorruptSnapshotIsRepairedBeforeTheVoterIsNeededAgain() throws Exception {
        Path snapshot = purgeSecondAndRestoreFounder();
        quorum.network.isolate(2);
        quorum.startDynamic(2);
        Files.write(snapshot, new byte[1]);
        quorum.network.heal();
        quorum.await("its log to close", quorum.member(2).quorum.whenRetired()::isDone);

        quorum.stop(FOUNDER);
        quorum.startDynamic(3);

        quorum.write("elected");
        quorum.awaitEverywhere("elected");
        assertThat(quorum.running()).allMatch(member -> member.has("young"));
    }

    /// @return the snapshot, which is voter 2's only file with the latest batch
    private Path purgeSecondAndRestoreFounder() throws Exception {
        backUpFounderAndGrow();
        long young = quorum.member(2).quorum.applied().image().offset();
        // A new term closes the segment, and only closed ones are purged.
        quorum.stop(IDS);
        start(IDS);
        long term = quorum.awaitLeader().quorum.state().epoch();
        var second = quorum.member(2);
        quorum.await("the new term", () -> second.quorum.applied().position().term() >= term);
        second.quorum.takeSnapshot().get();
        var log = second.log();
        quorum.await("the log to be purged", () -> log.getStartIndex() > young);
        var server = second.quorum.server();
        var machine = server.getDivision(server.getGroupIds().iterator().next()).getStateMachine();
        restoreWithLaterTerm(FOUNDER);
        return machine.getLatestSnapshot().getFiles().getFirst().getPath();
    }

    @Test
    void aRemovalByALeaderThatTheVoterRefusesIsNotStored() throws Exception {
        var third = startVoterThatRefusesTheOthers();
        Path copies = Files.createDirectories(quorum.directory(3).resolve(TruncatedEntries.FOLDER));
        Path partial = Files.createFile(copies.resolve("term-0000000001-snapshot-1.tmp"));

        sendToThird(RaftMessage.REMOVED, third.key()).join();

        quorum.await("its log to close", third.quorum.whenRetired()::isDone);
        assertThat(third.quorum.committedAsVoter().isNone()).isFalse();
        assertThat(partial).doesNotExist();
        assertThat(holds(copies, "latest")).isTrue();
    }

    @Test
    void aVoterThatCannotCopyItsLogKeepsItOpen() throws Exception {
        var third = startVoterThatRefusesTheOthers();
        Path copies = quorum.directory(3).resolve(TruncatedEntries.FOLDER);
        FileUtils.deleteFully(copies);
        Files.createFile(copies);

        var response =
                sendToThird(RaftMessage.PREPARE_TO_JOIN, quorum.asNewVoter(3).key());

        assertThat(response.join().get()).isZero();
        assertThat(third.quorum.whenRetired()).isNotDone();
        Files.delete(copies);
        assertThat(sendToThird(RaftMessage.PREPARE_TO_JOIN, quorum.asNewVoter(3).key())
                        .join()
                        .get())
                .isOne();
    }

    /// In the leader's name, which sends nothing if it steps down during the change.
    private CompletableFuture<ByteBuffer> sendToThird(RaftMessage kind, String key) throws Exception {
        var leader = quorum.awaitLeader();
        var voter = quorum.asNewVoter(3);
        var note = new PeerNote(0, leader.key(), key, 0, -1).encode();
        return quorum.network
                .from(leader.id)
                .send(voter.host(), voter.port(), kind, note, OperatedQuorum.PATIENCE.toMillis());
    }

    private OperatedQuorum.Member startVoterThatRefusesTheOthers() throws Exception {
        List<Integer> restored = List.of(1, 2);
        quorum.stop(IDS);
        for (int id : restored) {
            quorum.backUp(id);
        }
        start(IDS);
        quorum.write("latest");
        quorum.awaitEverywhere("latest");
        restoreWithLaterTerm(restored);
        quorum.startDynamic(3);
        var third = quorum.member(3);
        quorum.await("the refusal", () -> third.reports(Hazard.STALE_METADATA));
        return third;
    }

    private void start(List<Integer> ids) throws Exception {
        for (int id : ids) {
            quorum.startDynamic(id);
        }
    }

    private void restoreWithLaterTerm(List<Integer> ids) throws Exception {
        int term = quorum.awaitLeader().quorum.state().epoch();
        // No election may raise the term while they stop.
        quorum.network.fail(message -> message.kind() == RaftMessage.VOTE);
        quorum.stop(IDS);
        quorum.network.heal();
        for (int id : ids) {
            quorum.restore(id);
        }
        do {
            quorum.stop(ids);
            start(ids);
            quorum.write("restored");
        } while (quorum.awaitLeader().quorum.state().epoch() <= term + 1);
    }

    private void startUntilItClosesItsLog(int id) throws Exception {
        quorum.startDynamic(id);
        quorum.await(
                "voter " + id + " to close its log", quorum.member(id).quorum.whenRetired()::isDone);
    }
}
