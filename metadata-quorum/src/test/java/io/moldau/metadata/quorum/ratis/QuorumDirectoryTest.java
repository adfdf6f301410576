package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumDirectoryTest {

    @TempDir
    private Path path;

    private QuorumDirectory open() throws IOException {
        return QuorumDirectory.open(path, 1, new Uuid(1, 2), new Random(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"current/raft-meta", "current/log_inprogress_0", "sm/snapshot.3_70"})
    void anIncompleteRestoreIsNeitherDeletedNorTakenForANewDirectory(String name) throws IOException {
        Path restored = open().groupDirectory().resolve(name);
        Files.createDirectories(restored.getParent());
        Files.writeString(restored, "metadata");

        open();
        assertThat(restored).hasContent("metadata");

        Files.delete(path.resolve("quorum.properties"));
        assertThatIOException().isThrownBy(this::open).withMessageContaining("there is a metadata log");
    }

    /// A link to itself stands in for a corrupt inode.
    @ParameterizedTest
    @ValueSource(strings = {"quorum.properties", "raft"})
    void aFileWhoseStatFailsDoesNotMakeTheDirectoryNew(String name) throws IOException {
        Path file = Files.createSymbolicLink(path.resolve(name), path.resolve(name));

        assertThatIOException().isThrownBy(this::open).withMessageContainingAll(file.toString(), "its disk must work");
        assertThat(file).isSymbolicLink();
    }

    @ParameterizedTest
    @ValueSource(strings = {"current", "current/raft-meta", "../../vote.mark"})
    void aFileWhoseStatFailsDoesNotResetTheVote(String name) throws IOException {
        QuorumDirectory directory = open();
        Path file = directory.groupDirectory().resolve(name).normalize();
        Files.createDirectories(file.getParent());
        Files.createSymbolicLink(file, file);
        var files = new RaftFiles(
                path,
                directory.groupDirectory(),
                directory.clusterId(),
                directory.directoryId(),
                directory.commitMark(),
                directory.voteMark());

        assertThatIOException()
                .isThrownBy(files::check)
                .withMessageContainingAll(file.toString(), "its disk must work");
        assertThat(file).isSymbolicLink();
        assertThat(Files.isRegularFile(path.resolve("vote.mark"))).isFalse();
    }

    @Test
    void theStampIsAVersionThatOlderReleasesRefuseAndNeverGoesDown() throws IOException {
        Path file = path.resolve("quorum.properties");
        open().raiseStamp(MoldauVersion.LEVEL_0);
        assertThat(file).content().startsWith("version=1\n");

        open().raiseStamp(MoldauVersion.LEVEL_1);
        QuorumDirectory reopened = open();
        reopened.raiseStamp(MoldauVersion.LEVEL_0);
        reopened.markVoter(true);
        assertThat(file).content().startsWith("version=2\n").contains("voter=true");
    }
}
