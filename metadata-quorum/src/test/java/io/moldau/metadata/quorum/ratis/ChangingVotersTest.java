package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.quorum.Voter;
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
