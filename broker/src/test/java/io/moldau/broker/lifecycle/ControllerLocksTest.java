package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.TestNode;
import io.moldau.log.dir.LogDirState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControllerLocksTest {

    @TempDir
    private Path root;

    @Test
    void aControllerWithoutABrokerLocksItsDirectoryUntilItStops() throws Exception {
        String[] settings = {"process.roles", "controller", "listeners", "CONTROLLER://127.0.0.1:0"};
        try (var _ = TestNode.start(root, settings)) {
            assertThatThrownBy(() -> TestNode.start(root, settings))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(root + " is in use by another node", "log.dirs");
        }
        TestNode.start(root, settings).close();
    }

    @Test
    void aSeparateMetadataDirectoryIsLocked() throws Exception {
        String metadata = root.resolve("metadata").toString();
        try (var _ = TestNode.start(root.resolve("first"), "metadata.log.dir", metadata)) {
            assertThatThrownBy(() -> TestNode.start(root.resolve("second"), "metadata.log.dir", metadata))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(metadata, "is in use by another node", "metadata.log.dir");
        }
    }

    /// As while the first process starts or stops, when its logs are not open.
    @Test
    void theQuorumOfACombinedNodeHasItsOwnLock() throws Exception {
        TestNode.start(root).close();
        try (var first = new ControllerLocks()) {
            first.acquire(root.resolve("__cluster_metadata"), List.of());

            assertThatThrownBy(() -> TestNode.start(root).close()).hasMessageContaining("is in use by another node");
        }
    }

    @Test
    void theMetadataDirectoryMayBeALinkToALogDirectory() throws Exception {
        Path logs = Files.createDirectory(root.resolve("logs"));
        Path link = Files.createSymbolicLink(root.resolve("link"), logs);

        try (var node = TestNode.start(logs, "metadata.log.dir", link.toString())) {
            assertThat(node.node().logDirs().directories()).singleElement().isInstanceOf(LogDirState.Online.class);
        }
    }
}
