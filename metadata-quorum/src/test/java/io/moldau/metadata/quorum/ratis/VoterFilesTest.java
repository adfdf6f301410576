package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The files in which Ratis stores the voters.
@RunsIn(Part.CI)
class VoterFilesTest {

    @TempDir
    private Path root;

    @Test
    void theListOfVotersCanBeCorrectedBeforeTheFirstElection() throws Exception {
        try (var quorum = new OperatedQuorum(root)) {
            quorum.start(1, List.of(1, 2, 4));
            quorum.stop(List.of(1));

            quorum.founded();

            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    @Test
    void aCorruptCopyOfTheFirstVotersIsIgnored() throws Exception {
        try (var quorum = new OperatedQuorum(root)) {
            quorum.start(List.of(1));
            Path copy = quorum.member(1).groupDirectory().resolve("current/raft-meta.bootstrap");
            quorum.stop(List.of(1));
            assertThat(copy).exists();
            Files.write(copy, new byte[0]);

            quorum.founded();

            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    /// A disk that runs full during the first election leaves these files.
    @Test
    void anEmptyFileOfVotersWithoutAMarkIsRebuiltFromTheLog() throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            Path voters = quorum.member(1).groupDirectory().resolve("current/raft-meta.conf");
            quorum.stop(List.of(1, 2));
            Files.write(voters, new byte[0]);
            Files.delete(quorum.directory(1).resolve("voters.mark"));

            quorum.start(List.of(1));

            quorum.write("needs its vote");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    /// A full disk leaves the same while a controller receives its first snapshot.
    @Test
    void anEmptyFileOfVotersDoesNotKeepAControllerFromJoining() throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            quorum.convertToDynamic();
            quorum.startDynamic(4);
            quorum.add(4);
            quorum.awaitEverywhere("founded");
            quorum.member(4).quorum.takeSnapshot().get();
            quorum.remove(4);
            quorum.await("the removal", quorum.member(4).quorum::isObserver);
            stopWithOnlyASnapshot(quorum, 4);
            quorum.open(4).markVoter(false);

            quorum.startDynamic(4);
            quorum.add(4);

            quorum.write("later");
            quorum.awaitEverywhere("later");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    /// It could take itself for the only voter.
    @Test
    void aVoterThatCannotKnowTheOthersIsRefused() throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            quorum.member(1).quorum.takeSnapshot().get();
            stopWithOnlyASnapshot(quorum, 1);

            assertThatThrownBy(() -> quorum.start(1, List.of(1))).hasMessageContaining("the voters are unknown");
        }
    }

    private static void stopWithOnlyASnapshot(OperatedQuorum quorum, int id) throws IOException {
        Path current = quorum.member(id).groupDirectory().resolve("current");
        quorum.stop(List.of(id));
        for (Path segment : RaftLogFiles.files(current)) {
            Files.delete(segment);
        }
        for (String mark : List.of("commit.mark", "log.mark", "voters.mark")) {
            Files.deleteIfExists(quorum.directory(id).resolve(mark));
        }
        Files.write(current.resolve("raft-meta.conf"), new byte[0]);
    }

    /// A start would not open its log by itself, so it must not become a voter that the others rely on.
    @Test
    @EnabledOnOs(OS.LINUX)
    void anAddedVoterPausesUntilItHasStoredThat() throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            quorum.convertToDynamic();
            quorum.startDynamic(4);
            quorum.add(4);
            quorum.await("its addition", () -> !quorum.member(4).quorum.isObserver());
            quorum.remove(4);
            Path properties = quorum.directory(4).resolve("quorum.properties");
            Await.whileTrue(() -> !Files.readString(properties).contains("voter=false"));
            Path full =
                    Files.createSymbolicLink(properties.resolveSibling("quorum.properties.tmp"), Path.of("/dev/full"));

            quorum.add(4);

            quorum.await("the pause", () -> isPaused(quorum.member(4)));
            Files.delete(full);
            quorum.write("later");
            quorum.awaitEverywhere("later");
            assertThat(properties).content().contains("voter=true");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aRemovedVoterStoresItsRemovalOnceThereIsSpace() throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            quorum.convertToDynamic();
            Member removed = quorum.member(quorum.awaitLeader().id % 3 + 1);
            Path properties = quorum.directory(removed.id).resolve("quorum.properties");
            Path full =
                    Files.createSymbolicLink(properties.resolveSibling("quorum.properties.tmp"), Path.of("/dev/full"));

            quorum.remove(removed.id);

            quorum.await("the removal", () -> removed.quorum.isObserver());
            assertThat(quorum.faults.faults()).isEmpty();
            assertThat(properties).content().contains("voter=true");
            Files.delete(full);
            Await.whileTrue(() -> !Files.readString(properties).contains("voter=false"));
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    /// Every election stores the voters again, on the new leader and on its follower.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EnabledOnOs(OS.LINUX)
    void aVoterWithoutSpaceForTheVotersPauses(boolean dynamic) throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            if (dynamic) {
                quorum.convertToDynamic();
            }
            int leader = quorum.awaitLeader().id;
            List<Member> others = quorum.running().stream()
                    .filter(member -> member.id != leader)
                    .toList();
            for (Member member : others) {
                Files.createSymbolicLink(temporary(member), Path.of("/dev/full"));
            }

            quorum.stop(List.of(leader));

            quorum.await("a pause", () -> others.stream().anyMatch(VoterFilesTest::isPaused) || hasFault(quorum));
            assertThat(quorum.faults.faults()).isEmpty();
            // Ratis deletes the link when its write fails. A file of that name may be the voter's own by now.
            quorum.write("needs both");
            quorum.awaitEverywhere("needs both");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    @Test
    void anotherFailureToStoreTheVotersIsAFault() throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            for (int id : IDS) {
                Files.createDirectories(temporary(quorum.member(id)).resolve("obstacle"));
            }

            quorum.stop(List.of(quorum.awaitLeader().id));

            quorum.await("a fault", () -> hasFault(quorum));
            assertThat(quorum.faults.faults())
                    .extracting(FaultHandler.Recording.Fault::where)
                    .first()
                    .isEqualTo("storing the voters");
        }
    }

    private static Path temporary(Member member) {
        return member.groupDirectory().resolve("current/raft-meta.conf.tmp");
    }

    private static boolean isPaused(Member member) {
        return member.reports(Hazard.METADATA_DISK_STALLED);
    }

    private static boolean hasFault(OperatedQuorum quorum) {
        return !quorum.faults.faults().isEmpty();
    }
}
