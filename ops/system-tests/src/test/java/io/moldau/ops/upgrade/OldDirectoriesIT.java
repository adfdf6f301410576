package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Data directories that earlier releases wrote open with all their content.
@Timeout(300)
@RunsIn({Part.CI, Part.UPGRADE})
class OldDirectoriesIT {

    /// The commit that wrote the directories of each level of `moldau.version`, from level 0 on.
    private static final List<String> RELEASES = List.of("0a734be9", "56009bb1", "1ed55fc0", "e1c42f86", "268a3c17");

    @TempDir
    private Path folder;

    static Stream<Arguments> directories() {
        return IntStream.range(0, RELEASES.size())
                .boxed()
                .flatMap(level -> Stream.of(StoredNode.values()).map(stored -> Arguments.of(level, stored)));
    }

    @Test
    void everyLevelHasDirectories() {
        assertThat(RELEASES)
                .as("store those of the new level as ops/docs/upgrade.md says")
                .hasSize(MoldauVersion.values().length);
    }

    @ParameterizedTest(name = "level {0}, {1}")
    @MethodSource("directories")
    void opensWhole(int level, StoredNode stored) throws Exception {
        try (var cluster = stored.prepare(folder)) {
            var node = cluster.node(1);
            Archives.unpack(stored.archive(RELEASES.get(level)), node.plan().data());
            assertThat(stamp(node.plan().data())).isEqualTo(level);
            node.start();
            cluster.await("the node to be ready", Duration.ofSeconds(90), () -> AdminPages.isReady(node));

            StoredContent.verify(cluster);

            assertThat(node.plan().data()).isDirectoryNotContaining("glob:**-stray");
            assertThat(node.output()).doesNotContain("hazard kind=", " ERROR ");
            node.stop();
            assertThat(stamp(node.plan().data()))
                    .as("the level after a run of this release")
                    .isEqualTo(level);
        }
    }

    private static int stamp(Path data) throws IOException {
        var properties = new Properties();
        try (var in = Files.newBufferedReader(data.resolve("meta.properties"))) {
            properties.load(in);
        }
        return Integer.parseInt(properties.getProperty(MoldauVersion.FEATURE, "0"));
    }
}
