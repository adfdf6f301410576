package io.moldau.ops.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SurvivorsTest {

    @TempDir
    private Path data;

    /// A link to itself stands in for a corrupt inode.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "__cluster_metadata",
                "__cluster_metadata/raft",
                "__cluster_metadata.before-recovery.1/raft",
                "__cluster_metadata/raft/group",
                "__cluster_metadata/raft/group/current",
                "moldau-metadata-copy"
            })
    void aLogWhoseStatFailsIsReportedAsUnreadable(String name) throws IOException {
        Path file = data.resolve(name);
        Files.createDirectories(file.getParent());
        Files.createSymbolicLink(file, file);

        assertThat(Survivors.read(List.of(data)).unreadable())
                .singleElement()
                .asString()
                .startsWith(data.resolve(Path.of(name).getName(0)) + " cannot be read");
    }

    @Test
    void aControllerThatNeverHadALogIsNotReported() throws IOException {
        Files.createDirectory(data.resolve("__cluster_metadata"));

        assertThat(Survivors.read(List.of(data)).unreadable()).isEmpty();
    }
}
