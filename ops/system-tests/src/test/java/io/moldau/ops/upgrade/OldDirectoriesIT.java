package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Data directories that earlier releases wrote open with all their content.
@Timeout(300)
class OldDirectoriesIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"0a734be9, STOPPED", "0a734be9, KILLED"})
    void opensWhole(String release, StoredNode stored) throws Exception {
        try (var cluster = stored.prepare(folder)) {
            var node = cluster.node(1);
            Archives.unpack(stored.archive(release), node.plan().data());
            node.start();
            cluster.await("the node to be ready", Duration.ofSeconds(90), () -> AdminPages.isReady(node));

            StoredContent.verify(cluster);

            assertThat(node.plan().data()).isDirectoryNotContaining("glob:**-stray");
            assertThat(node.output()).doesNotContain("hazard kind=", " ERROR ");
        }
    }
}
