package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ReattachedVoterTest {

    @Test
    void aHoleAfterTheCommittedEntriesIsATornWriteOnlyOnAnotherMount(@TempDir Path root) throws Exception {
        try (var quorum = new OperatedQuorum(root).founded()) {
            quorum.stop(OperatedQuorum.IDS);
            QuorumDirectory directory = quorum.open(1);
            CommitMark.Mark applied =
                    Objects.requireNonNull(directory.commitMark().read());
            directory.mountedAs("21415");
            directory
                    .commitMark()
                    .write(new CommitMark.Mark(applied.term(), applied.index(), -1, applied.machineRun()));
            Path segment = RaftLogFiles.files(directory.groupDirectory().resolve("current"))
                    .getLast();
            // Of two pages that were not fsynced, only the second reached the disk.
            Files.write(segment, new byte[4096], StandardOpenOption.APPEND);
            Files.writeString(segment, "the end of an entry", StandardOpenOption.APPEND);

            if (OS.LINUX.isCurrentOs()) {
                assertThatThrownBy(() -> check(directory)).hasMessageContaining(segment.toString());
            }
            directory.mountedAs("21543");
            assertThatCode(() -> check(directory)).doesNotThrowAnyException();
        }
    }

    private static void check(QuorumDirectory directory) throws IOException {
        new RaftFiles(
                        directory.path(),
                        directory.groupDirectory(),
                        directory.clusterId(),
                        directory.directoryId(),
                        directory.commitMark(),
                        directory.voteMark())
                .check();
    }
}
