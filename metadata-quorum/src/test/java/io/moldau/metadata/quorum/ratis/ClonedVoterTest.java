package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.A_WHILE;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A second process on a copy of a running voter's directory.
class ClonedVoterTest {

    /// Followers grant a pre-vote to any process with their leader's name, so this clone would win.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCloneOfTheLeaderEndsWithoutStanding(boolean listsItself, @TempDir Path root) throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            Member leader = quorum.awaitLeader();
            backUpRunning(quorum, leader.id);
            var ended = new FaultHandler.Recording();

            Member clone = quorum.startClone(leader.id, listsItself, ended);

            try {
                quorum.await("the clone to end or lead", () -> !ended.faults().isEmpty() || clone.leads());
                assertThat(within(A_WHILE, clone::leads)).as("the clone leads").isFalse();
                assertThat(ended.faults())
                        .singleElement()
                        .satisfies(fault -> assertThat(fault.cause())
                                .hasMessageContaining("Two processes run as controller " + leader.id));
                quorum.await("the original to report it", () -> leader.reports(Hazard.DUPLICATE_BROKER));
                quorum.write("after");
                quorum.awaitEverywhere("after");
                assertThat(quorum.faults.faults()).isEmpty();
            } finally {
                clone.quorum.close();
            }
        }
    }

    @Test
    void aCloneThatStartedWhileTheOriginalWasDownEndsWhenItIsBack(@TempDir Path root) throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            int id = quorum.awaitLeader().id;
            backUpRunning(quorum, id);
            quorum.stop(List.of(id));
            var ended = new FaultHandler.Recording();
            Member clone = quorum.startClone(id, false, ended);
            try {
                quorum.write("meanwhile");
                quorum.start(List.of(id));

                quorum.await("the clone to end", () -> !ended.faults().isEmpty());
                assertThat(quorum.faults.faults()).as("faults of the original").isEmpty();
            } finally {
                clone.quorum.close();
            }
        }
    }

    /// A running voter removes its marks and renames temporary files, so a copy can miss a file that it has listed.
    private static void backUpRunning(OperatedQuorum quorum, int id) throws Exception {
        quorum.write("before");
        quorum.awaitEverywhere("before");
        for (int attemptsLeft = 5; ; attemptsLeft--) {
            try {
                quorum.backUp(id);
                return;
            } catch (NoSuchFileException | UncheckedIOException e) {
                if (attemptsLeft == 0) {
                    throw e;
                }
            }
        }
    }
}
