package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullDiskPauseTest {

    @TempDir
    private Path root;

    @Test
    void theLogIsOpenedAgainAfterADelayAndOnlyWithSpace() {
        var usable = new AtomicLong(FullDiskPause.RETRY_BYTES);
        var pause = new FullDiskPause(new Hazards(), root, usable::get);
        pause.writeFailed(0);

        assertThat(pause.isRetryDue(FullDiskPause.RETRY_NANOS - 1)).isFalse();
        assertThat(pause.isRetryDue(FullDiskPause.RETRY_NANOS)).isTrue();
        usable.decrementAndGet();
        assertThat(pause.isRetryDue(FullDiskPause.RETRY_NANOS)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aPauseKeepsABrokerInService(boolean hasBroker, boolean blocksReadiness) {
        var hazards = new Hazards();
        hazards.nodeHasBroker(hasBroker);
        new FullDiskPause(hazards, root, () -> 0).writeFailed(0);

        assertThat(hazards.count(Hazard.METADATA_DISK_STALLED)).isOne();
        assertThat(hazards.blocksReadiness()).isEqualTo(blocksReadiness);
    }

    /// The file that is opened after the pause has space.
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    @RunsIn(Part.CI)
    void aVoterWhoseDiskIsFullPausesAndTheOthersContinue(boolean leads, boolean dynamic) throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            if (dynamic) {
                quorum.convertToDynamic();
            }
            quorum.write("before");
            Member leader = quorum.awaitLeader();
            Member full = leads ? leader : quorum.member(leader.id % 3 + 1);
            RaftServer server = full.quorum.server();
            SickDisk.under(server.getDivision(server.getGroupIds().iterator().next())
                            .getRaftLog())
                    .runFull();

            quorum.tryWrite(leader, "meets the full disk", Duration.ofSeconds(1));
            quorum.await(
                    "the pause", () -> isPaused(full) || !quorum.faults.faults().isEmpty());
            assertThat(quorum.faults.faults()).isEmpty();
            // So that the broker in its process turns to another controller.
            assertThat(full.quorum.state().leaderId()).isEqualTo(-1);
            assertThat(full.quorum.isObserver()).isFalse();
            quorum.write("without");

            quorum.awaitEverywhere("without");
            quorum.await("the end of the pause", () -> !isPaused(full));
            quorum.stop(List.of(full.id % 3 + 1));
            quorum.write("needs its vote");
            quorum.stop(List.of(full.id));
            if (dynamic) {
                quorum.startDynamic(full.id);
            } else {
                quorum.start(List.of(full.id));
            }
            quorum.write("after a restart");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    /// The check of the files writes `log.mark`.
    @ParameterizedTest
    @CsvSource({"true", "false"})
    @EnabledOnOs(OS.LINUX)
    @RunsIn(Part.CI)
    void aVoterThatStartsWithoutSpacePauses(boolean dynamic) throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            if (dynamic) {
                quorum.convertToDynamic();
            }
            quorum.stop(List.of(1));
            Files.delete(quorum.directory(1).resolve("log.mark"));
            Path full = Files.createSymbolicLink(quorum.directory(1).resolve("log.mark.tmp"), Path.of("/dev/full"));
            if (dynamic) {
                quorum.startDynamic(1);
            } else {
                quorum.start(List.of(1));
            }
            Member paused = quorum.member(1);

            assertThat(isPaused(paused)).isTrue();
            assertThat(paused.hazards.awaitsOperator()).isTrue();
            assertThat(paused.quorum.state().leaderId()).isEqualTo(-1);
            assertThat(paused.quorum.isObserver()).isFalse();
            assertThat(paused.quorum.hasStartEnded()).isTrue();
            quorum.write("without");

            Files.deleteIfExists(full);
            quorum.awaitEverywhere("without");
            quorum.stop(List.of(2));
            quorum.write("needs its vote");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @RunsIn(Part.CI)
    void aPausedVoterDoesNotCountForTheMajorityThatARemovalNeeds() throws Exception {
        try (var quorum =
                new OperatedQuorum(root).foundAt(MoldauVersion.LEVEL_2).founded()) {
            quorum.convertToDynamic();
            quorum.stop(List.of(1));
            Files.delete(quorum.directory(1).resolve("log.mark"));
            Files.createSymbolicLink(quorum.directory(1).resolve("log.mark.tmp"), Path.of("/dev/full"));
            quorum.startDynamic(1);
            quorum.write("without");
            int follower = quorum.awaitLeader().id == 2 ? 3 : 2;

            assertThatThrownBy(() -> quorum.remove(follower)).hasMessageContaining("the voters [1] do not");

            quorum.remove(1);
            quorum.write("with two voters");
        }
    }

    private static boolean isPaused(Member member) {
        return member.hazards.count(Hazard.METADATA_DISK_STALLED) > 0;
    }
}
