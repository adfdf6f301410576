package io.moldau.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.PositionFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdmissionSetupTest {

    @TempDir
    private Path root;

    /// A link to itself stands in for a corrupt inode.
    @ParameterizedTest
    @ValueSource(strings = {"logs", "logs/orders-0", "logs/" + PositionFile.NAME})
    void aFileWhoseStatFailsPreventsAFounding(String name) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.createSymbolicLink(file, file);

        assertThat(evidence("logs")).contains(root.resolve("logs") + " cannot be read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty", "missing", "file", "file/logs"})
    void aDirectoryThatIsEmptyOrDoesNotExistIsNoEvidence(String name) throws IOException {
        Files.createDirectory(root.resolve("empty"));
        Files.createFile(root.resolve("file"));

        assertThat(evidence(name)).isEmpty();
    }

    private String evidence(String logDir) throws IOException {
        var config = NodeConfig.fromProperties(
                Map.of("log.dirs", root.resolve(logDir).toString()));
        return AdmissionSetup.of(
                        config, new ControllerSeeds(config), root.resolve("__cluster_metadata"), null, List.of())
                .evidence();
    }
}
