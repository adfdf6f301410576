package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.common.time.SystemTime;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Voters that respond and have the whole log of an idle quorum, but could not store more. The fault takes the place
/// of the probe's file.
@EnabledOnOs(OS.LINUX)
@RunsIn(Part.CI)
class UnhealthyVoterDiskTest {

    @TempDir
    private Path root;

    @Test
    void aFollowerWhoseDiskHangsCountsNeitherForARemovalNorForAStop() throws Exception {
        try (var quorum = dynamicQuorum()) {
            int leader = quorum.awaitLeader().id;
            int hanging = leader % 3 + 1;
            int healthy = hanging % 3 + 1;

            try (var _ = hang(quorum.directory(hanging))) {
                assertThatThrownBy(() -> quorum.remove(healthy)).hasMessageContaining("the voters [" + hanging + "]");
                awaitCountedForAStop(quorum, Set.of(leader, healthy));
                quorum.write("it still votes");
                quorum.awaitEverywhere("it still votes");
            }

            awaitCountedForAStop(quorum, Set.of(1, 2, 3));
            quorum.remove(healthy);
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    @Test
    void aLeaderWhoseDiskIsFullDoesNotCountAndNobodyJoinsItAlone() throws Exception {
        try (var quorum = dynamicQuorum()) {
            int leader = quorum.awaitLeader().id;
            int second = leader % 3 + 1;
            quorum.remove(second % 3 + 1);

            try (var _ = fill(quorum.directory(leader))) {
                awaitCountedForAStop(quorum, Set.of(second));
                assertThatThrownBy(() -> quorum.remove(leader))
                        .as("the present voters must commit a removal too")
                        .hasMessageContaining("the voters [" + leader + "]");
            }
            quorum.remove(second);
            quorum.startDynamic(4);
            try (var _ = fill(quorum.directory(leader))) {
                assertThatThrownBy(() -> quorum.add(4)).hasMessageContaining("the voters [" + leader + "]");
                quorum.write("it still leads");
            }

            quorum.add(4);
            assertThat(quorum.voters()).extracting(Voter::nodeId).containsOnly(leader, 4);
            awaitCountedForAStop(quorum, Set.of(leader, 4));
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    private OperatedQuorum dynamicQuorum() throws Exception {
        var quorum = new OperatedQuorum(root, Map.ofEntries(OperatedQuorum.IGNORE_PAUSES));
        quorum.foundAt(MoldauVersion.LEVEL_2).founded().convertToDynamic();
        return quorum;
    }

    private static void awaitCountedForAStop(OperatedQuorum quorum, Set<Integer> ids) throws InterruptedException {
        quorum.await(
                "exactly " + ids + " to count",
                () -> quorum.leader()
                        .map(UnhealthyVoterDiskTest::counted)
                        .filter(ids::equals)
                        .isPresent());
    }

    private static Set<Integer> counted(Member leader) {
        return leader.quorum.describe().keepingUp(new SystemTime().milliseconds(), leader.quorum.electionTimeoutMs());
    }

    private static Closeable fill(Path directory) throws IOException {
        Path file = replaceProbeFile(Files.createSymbolicLink(directory.resolve("full"), Path.of("/dev/full")));
        return () -> Files.delete(file);
    }

    /// Opening a pipe for writing blocks until it has a reader.
    private static Closeable hang(Path directory) throws IOException, InterruptedException {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Path file = replaceProbeFile(pipe);
        return () -> {
            try (var _ = new RandomAccessFile(file.toFile(), "rw")) {
                Files.delete(file);
            }
        };
    }

    private static Path replaceProbeFile(Path with) throws IOException {
        return Files.move(with, with.resolveSibling(VoterDiskProbe.FILE), StandardCopyOption.ATOMIC_MOVE);
    }
}
