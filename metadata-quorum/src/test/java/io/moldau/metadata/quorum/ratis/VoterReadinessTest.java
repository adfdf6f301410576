package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.quorum.admission.CatchUp;
import io.moldau.metadata.quorum.admission.LogPosition;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.metadata.quorum.transport.InMemoryRaftNetwork;
import io.moldau.metadata.quorum.transport.RaftMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VoterReadinessTest {

    @Test
    void aVoterThatKnowsTheLeaderIsReadyOnlyWithTheCommittedLog(@TempDir Path root) throws Exception {
        try (var quorum = new OperatedQuorum(root, Map.ofEntries(OperatedQuorum.IGNORE_PAUSES))
                .foundAt(MoldauVersion.LEVEL_2)
                .founded()) {
            int id = quorum.awaitLeader().id % 3 + 1;
            quorum.stop(List.of(id));
            quorum.write("missed");
            withholdEntries(quorum, id);
            quorum.start(List.of(id));
            Member behind = quorum.member(id);

            quorum.await("a heartbeat", () -> behind.quorum.hasJoined() && behind.has("founded"));
            assertThat(behind.quorum.pendingVote()).get().asString().contains("has not applied");

            quorum.network.heal();
            quorum.await("its readiness", behind::isReady);
            assertThat(behind.has("missed")).isTrue();
            assertThat(behind.quorum.hasStartEnded()).isTrue();
        }
    }

    /// Its last entry has the leader's term, and Ratis tells it no commit index beyond that entry.
    @Test
    void aRestoredVoterWithTheMarkVotesOnlyWithTheCommittedLog(@TempDir Path root) throws Exception {
        try (var quorum = new OperatedQuorum(root, Map.ofEntries(OperatedQuorum.IGNORE_PAUSES)).founded()) {
            int id = quorum.awaitLeader().id % 3 + 1;
            quorum.await(
                    "the end of the founding",
                    () -> Stream.of("founder.mark", "recovering.mark")
                            .noneMatch(mark -> Files.exists(quorum.directory(id).resolve(mark))));
            quorum.stop(List.of(id));
            quorum.write("missed");
            Files.createFile(quorum.directory(id).resolve("recovering.mark"));
            withholdEntries(quorum, id);
            quorum.start(List.of(id));
            Member restored = quorum.member(id);

            quorum.await("its own entries", () -> restored.has("founded"));
            assertThat(OperatedQuorum.within(OperatedQuorum.A_WHILE, restored.quorum::hasJoined))
                    .isFalse();

            quorum.network.heal();
            quorum.await("its vote", restored.quorum::hasJoined);
            assertThat(restored.has("missed")).isTrue();
        }
    }

    private static void withholdEntries(OperatedQuorum quorum, int id) {
        quorum.network.fail(
                message -> message.kind() == RaftMessage.APPEND && message.to().equals(InMemoryRaftNetwork.host(id)));
    }

    @Test
    void aFollowerNeedsAnEntryOfTheLeadersTermAndItsFirstCommitIndex() {
        var catchUp = new CatchUp();
        assertThat(catchUp.isReached(new LogPosition(3, 9), false, 3, true)).isFalse();

        catchUp.heardFromLeader(4, 7);
        assertThat(catchUp.isReached(new LogPosition(3, 9), false, 4, true)).isFalse();

        catchUp.heardFromLeader(5, 20);
        catchUp.heardFromLeader(5, 30);
        assertThat(catchUp.isReached(new LogPosition(5, 19), false, 5, true)).isFalse();
        assertThat(catchUp.isReached(new LogPosition(5, 20), false, 5, false)).isFalse();
        assertThat(catchUp.isReached(new LogPosition(5, 20), false, 5, true)).isTrue();

        catchUp.heardFromLeader(6, 40);
        assertThat(catchUp.isReached(new LogPosition(5, 20), false, 6, false)).isTrue();
    }

    @Test
    void aLeaderNeedsAnEntryOfItsOwnTerm() {
        var catchUp = new CatchUp();

        assertThat(catchUp.isReached(new LogPosition(3, 9), true, 4, true)).isFalse();
        assertThat(catchUp.isReached(new LogPosition(4, 10), true, 4, true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOverdueJoinIsReportedAndKeepsOnlyABrokerInService(boolean hasBroker) {
        var hazards = new Hazards();
        hazards.nodeHasBroker(hasBroker);
        var watch = new JoinWatch(hazards);
        Optional<String> pending = Optional.of("Refused.");
        long elected = 2 * JoinWatch.OVERDUE_NANOS;

        watch.observe(false, pending, 0);
        watch.observe(true, pending, elected);
        watch.observe(true, pending, elected + JoinWatch.OVERDUE_NANOS - 1);
        assertThat(hazards.all()).isEmpty();
        assertThat(watch.hasStartEnded(false)).isFalse();

        watch.observe(true, pending, elected + JoinWatch.OVERDUE_NANOS);
        assertThat(hazards.count(Hazard.VOTER_NOT_JOINED)).isOne();
        assertThat(hazards.blocksReadiness()).isNotEqualTo(hasBroker);
        assertThat(watch.hasStartEnded(false)).isTrue();

        watch.observe(true, Optional.empty(), elected + JoinWatch.OVERDUE_NANOS + 1);
        assertThat(hazards.all()).isEmpty();
    }
}
