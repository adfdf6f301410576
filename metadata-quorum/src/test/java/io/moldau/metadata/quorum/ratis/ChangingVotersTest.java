package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.transport.InMemoryRaftNetwork;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Fixed voters that become dynamic, and voters that miss changes of the quorum, on real Ratis.
@RunsIn({Part.VERIFY, Part.RAFT})
class ChangingVotersTest {

    private static final int SHORT_SEEDS = 1;
    private static final int LONG_SEEDS = 40;

    @TempDir
    Path root;

    @SuppressWarnings("NullAway.Init")
    private OperatedQuorum quorum;

    @BeforeEach
    void create() {
        quorum = new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2);
    }

    @AfterEach
    void close() {
        quorum.close();
        assertThat(quorum.faults.faults()).isEmpty();
    }

    @Test
    void theVotersChangeOnceAllHaveDroppedTheSetting() throws Exception {
        quorum.founded().startDynamic(4);
        for (int id : IDS) {
            assertThatThrownBy(() -> quorum.add(4)).hasMessageContaining("fixed by controller.quorum.voters");
            quorum.stop(List.of(id));
            quorum.startDynamic(id);
            quorum.write("converted-" + id);
            quorum.await("the restarted voter", () -> quorum.member(id).has("converted-" + id));
        }

        quorum.add(4);
        quorum.remove(1);
        quorum.await("the notice", quorum.member(1).quorum::isDismissed);
        quorum.add(1);
        quorum.write("grown");
        quorum.awaitEverywhere("grown");

        assertThat(quorum.voters())
                .filteredOn(voter -> Voter.isFixed(voter.key()))
                .extracting(Voter::nodeId)
                .containsExactlyInAnyOrder(2, 3);
        quorum.stop(List.of(2));
        assertThatThrownBy(() -> quorum.start(2, IDS)).hasMessageContaining("This quorum is dynamic");
    }

    /// It commits the entries, and so refuses their repeat. No later write shows the leader that it has them.
    @Test
    void aVoterIsAddedThoughItsFirstResponseIsLost() throws Exception {
        quorum.founded().convertToDynamic();
        quorum.startDynamic(4);
        quorum.loseNextAppendResponse(4);

        quorum.add(4);

        assertThat(quorum.voters()).extracting(Voter::nodeId).contains(4);
    }

    @Test
    void aVoterBelowLevelTwoKeepsTheSetting() throws Exception {
        quorum.foundAt(MoldauVersion.LEVEL_1).founded().stop(List.of(3));

        assertThatThrownBy(() -> quorum.startDynamic(3))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Set controller.quorum.voters=1@")
                .hasMessageContaining("moldau upgrade finalize");

        quorum.start(IDS);
        quorum.write("later");
        quorum.awaitEverywhere("later");
    }

    /// It responds to heartbeats and status requests.
    @Test
    void aVoterWhoseDiskHangsDoesNotCountForARemoval() throws Exception {
        converted();
        int leader = quorum.awaitLeader().id;
        int stalled = leader % 3 + 1;
        var disk = SickDisk.under(quorum.member(stalled).log());
        disk.hang();
        try {
            quorum.write("without it");

            assertThatThrownBy(() -> quorum.awaitLeader()
                            .quorum
                            .removeVoter(stalled % 3 + 1, Uuid.ZERO, 20_000)
                            .join())
                    .hasMessageContaining("the voters [" + stalled + "] do not");
        } finally {
            disk.resume();
        }
        quorum.remove(stalled % 3 + 1);
        quorum.write("with two voters");
    }

    @Test
    void votersThatMissedChangesVoteForNewOnesOrStepAside() throws Exception {
        converted();
        quorum.stop(List.of(2));
        quorum.startDynamic(4);
        quorum.add(4);
        quorum.startDynamic(5);
        quorum.add(5);
        quorum.stop(List.of(3));
        assertThatThrownBy(() -> quorum.remove(5)).hasMessageContaining("[2, 3] do not respond");
        quorum.remove(3);
        quorum.stop(List.of(1));
        // A new voter would not stand for election in its first seconds.
        quorum.stop(List.of(4, 5));

        // Three of four, and the log of 2 names neither candidate.
        for (int id : List.of(2, 4, 5)) {
            quorum.startDynamic(id);
        }
        quorum.write("elected");
        quorum.awaitEverywhere("elected");

        quorum.startDynamic(3);
        quorum.await("the removed voter to notice", quorum.member(3).quorum::isObserver);
        assertThat(quorum.member(3).quorum.isDismissed()).isFalse();
    }

    /// What else happens to a voter whose addition the others commit without it.
    private enum Newcomer {
        RUNS,
        RESTARTS,
        WAS_A_VOTER_BEFORE
    }

    @ParameterizedTest
    @EnumSource(Newcomer.class)
    void aVoterThatMissedItsOwnAdditionVotes(Newcomer newcomer) throws Exception {
        converted();
        quorum.startDynamic(4);
        if (newcomer == Newcomer.WAS_A_VOTER_BEFORE) {
            quorum.add(4);
            quorum.remove(4);
            quorum.await("the removed voter to notice", quorum.member(4).quorum::isObserver);
        }
        addWithoutItsKnowledge(4);
        quorum.stop(List.of(quorum.awaitLeader().id));
        if (newcomer == Newcomer.RESTARTS) {
            quorum.stop(List.of(4));
            quorum.startDynamic(4);
        }
        quorum.network.heal();

        quorum.write("three-of-four");

        quorum.awaitEverywhere("three-of-four");
    }

    @Test
    void aVoterThatMissedItsOwnAdditionVotesForALaterOne() throws Exception {
        converted();
        quorum.startDynamic(4);
        addWithoutItsKnowledge(4);
        quorum.startDynamic(5);
        quorum.add(5);
        quorum.stop(List.of(3));
        quorum.write("not-on-3");
        quorum.stop(List.of(1, 2, 5));
        quorum.network.heal();
        quorum.startDynamic(3);
        quorum.startDynamic(5);

        quorum.awaitEverywhere("not-on-3");
    }

    /// It catches up, and receives nothing more from a leader that lists it as a voter.
    private void addWithoutItsKnowledge(int id) throws InterruptedException {
        quorum.network.fail(message -> message.to().equals(InMemoryRaftNetwork.host(id))
                && (message.kind() == RaftMessage.APPEND || message.kind() == RaftMessage.HEARTBEAT)
                && quorum.running().stream()
                        .filter(member -> message.from().equals(InMemoryRaftNetwork.host(member.id)))
                        .flatMap(member -> member.quorum.state().voters().stream())
                        .anyMatch(voter -> voter.nodeId() == id));
        quorum.add(id);
    }

    @Test
    void aVoterThatWasSlowAtTheFoundingVotes() throws Exception {
        quorum.network.fail(message -> message.from().equals(InMemoryRaftNetwork.host(3)));
        quorum.start(IDS);
        quorum.write("founded");
        quorum.stop(List.of(1));
        quorum.network.heal();

        quorum.write("two-of-three");

        quorum.awaitEverywhere("founded");
    }

    /// As after a crash between the leader's change and the note of it in `quorum.properties`.
    @Test
    void aVoterThatDoesNotKnowThatItIsOneOpensItsLog() throws Exception {
        converted();
        quorum.stop(List.of(3));
        quorum.open(3).markVoter(false);
        quorum.startDynamic(3);

        quorum.write("later");

        quorum.awaitEverywhere("later");
        quorum.await("the note", () -> isNotedAsVoter(3));
    }

    private boolean isNotedAsVoter(int id) {
        try {
            return Files.readString(quorum.directory(id).resolve("quorum.properties"))
                    .contains("voter=true");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @RunsIn(Part.RAFT)
    void aLostDiskDuringTheConversionIsRefilledBeforeItVotes() throws Exception {
        quorum.founded().stop(List.of(1, 3));
        quorum.wipe(List.of(3));
        quorum.start(3, IDS);
        assertThat(OperatedQuorum.within(OperatedQuorum.A_WHILE, quorum.member(3)::isReady))
                .isFalse();

        quorum.startDynamic(1);

        quorum.awaitEverywhere("founded");
    }

    /// All at once.
    private void converted() throws Exception {
        quorum.founded().stop(IDS);
        for (int id : IDS) {
            quorum.startDynamic(id);
        }
        quorum.write("converted");
        quorum.awaitEverywhere("converted");
    }

    static LongStream seeds() {
        Long one = Long.getLong("moldau.seed");
        return one != null
                ? LongStream.of(one)
                : LongStream.range(
                        0,
                        Integer.getInteger(
                                "moldau.operator.seeds", Boolean.getBoolean("moldau.long") ? LONG_SEEDS : SHORT_SEEDS));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noChangeOfTheVotersLosesMetadata(long seed) throws Exception {
        new MembershipDay(quorum, seed).run();
    }
}
