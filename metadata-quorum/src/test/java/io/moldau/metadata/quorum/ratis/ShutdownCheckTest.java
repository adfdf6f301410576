package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A voter stops, and its open segment is corrupt.
class ShutdownCheckTest {

    private RaftFiles files;
    private ShutdownCheck check;
    private CommitMark.Mark applied;
    private Path segment;

    @BeforeEach
    void stopAndCorrupt(@TempDir Path root) throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            Member member = quorum.member(1);
            quorum.stop(OperatedQuorum.IDS);
            QuorumDirectory directory = quorum.open(1);
            files = new RaftFiles(
                    quorum.directory(1),
                    directory.groupDirectory(),
                    directory.clusterId(),
                    directory.directoryId(),
                    directory.commitMark(),
                    directory.voteMark());
            check = new ShutdownCheck(files, (RatisSnapshots) member.quorum.snapshots(), member.quorum.applied());
            applied = Objects.requireNonNull(directory.commitMark().read());
            segment = RaftLogFiles.files(directory.groupDirectory().resolve("current"))
                    .getLast();
        }
        Files.writeString(segment, "corrupt");
    }

    @Test
    void aSnapshotReplacesALogWhoseEntriesAreAllApplied() throws IOException {
        var mark = acknowledgedUpTo(applied.index());
        assertThat(check.sealIfIntact(mark)).isFalse();

        check.repair(mark);

        assertThat(segment).doesNotExist();
        assertThat(Objects.requireNonNull(files.check()).index()).isEqualTo(applied.index());
    }

    @Test
    void aLogWithAnAcknowledgedEntryThatIsNotAppliedIsKeptAndRefused() throws IOException {
        var mark = acknowledgedUpTo(applied.index() + 1);
        assertThat(check.sealIfIntact(mark)).isFalse();

        assertThatThrownBy(() -> check.repair(mark)).isInstanceOf(IOException.class);

        assertThatThrownBy(files::check).hasMessageContaining(segment.toString());
        assertThat(segment).hasContent("corrupt");
    }

    private CommitMark.Mark acknowledgedUpTo(long index) {
        return new CommitMark.Mark(applied.term(), applied.index(), index, applied.machineRun());
    }
}
