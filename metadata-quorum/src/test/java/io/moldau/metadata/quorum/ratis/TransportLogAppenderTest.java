package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RunsIn(Part.CI)
class TransportLogAppenderTest {

    @TempDir
    private Path root;

    /// Each term begins a segment, so the first segment has one entry, and is the only one that is purged.
    @Test
    void aFollowerWithOnlyTheFirstEntryGetsASnapshotOnceThatEntryIsPurged() throws Exception {
        var settings = Map.ofEntries(
                OperatedQuorum.IGNORE_PAUSES,
                Map.entry("raft.server.log.purge.preservation.log.num", "0"),
                Map.entry("raft.server.log.purge.gap", "1"));
        try (var quorum = new OperatedQuorum(root, settings)) {
            quorum.start(IDS);
            quorum.awaitLeader();
            RaftLog behind = quorum.member(3).log();
            quorum.await("the first entry", () -> behind.getFlushIndex() >= 0);
            quorum.stop(IDS);
            quorum.start(List.of(1, 2));
            quorum.write("later");
            quorum.awaitEverywhere("later");
            for (Member member : quorum.running()) {
                RaftLog log = member.log();
                member.quorum.takeSnapshot().get();
                quorum.await("the purge", () -> log.getStartIndex() > 0);
            }

            quorum.start(List.of(3));

            quorum.awaitEverywhere("later");
            assertThat(quorum.faults.faults()).isEmpty();
        }
    }
}
