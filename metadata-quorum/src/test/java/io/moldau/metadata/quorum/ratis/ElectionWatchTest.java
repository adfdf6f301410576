package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RunsIn(Part.CI)
class ElectionWatchTest {

    @TempDir
    private Path root;

    @Test
    void aCandidateThatCannotWriteItsVoteStops() throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            for (Member member : quorum.running()) {
                Files.createDirectories(member.groupDirectory().resolve("current/raft-meta.tmp/obstacle"));
            }

            quorum.stop(List.of(quorum.awaitLeader().id));

            quorum.await("a fault", () -> !quorum.faults.faults().isEmpty());
            assertThat(quorum.faults.faults())
                    .extracting(FaultHandler.Recording.Fault::where)
                    .containsOnly("electing a metadata quorum leader");
        }
    }

    @Test
    void aCandidateWithoutAMajorityKeepsTrying() throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            quorum.stop(List.of(2, 3));

            assertThat(OperatedQuorum.within(
                            Duration.ofSeconds(8), () -> !quorum.faults.faults().isEmpty()))
                    .isFalse();

            quorum.start(IDS);
            quorum.write("again");
        }
    }
}
