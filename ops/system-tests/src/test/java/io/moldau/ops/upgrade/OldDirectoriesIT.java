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
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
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

    /// The folders of archives, named by the commit that wrote them, and their levels of `moldau.version`.
    private static final Map<String, Integer> RELEASES = new TreeMap<>(Map.ofEntries(
            Map.entry("0a734be9", 0),
            Map.entry("56009bb1", 1),
            Map.entry("1ed55fc0", 2),
            Map.entry("e1c42f86", 3),
            Map.entry("268a3c17", 4),
            Map.entry("62373bb4", 4),
            Map.entry("level-5", 5),
            Map.entry("level-6", 6),
            Map.entry("level-7", 7),
            Map.entry("level-8", 8),
            Map.entry("level-9", 9),
            Map.entry("level-10", 10),
            Map.entry("level-11", 11),
            Map.entry("level-12", 12),
            Map.entry("level-13", 13),
            Map.entry("level-14", 14),
            Map.entry("level-15", 15),
            Map.entry("level-16", 16)));

    @TempDir
    private Path folder;

    static Stream<Arguments> directories() {
        return RELEASES.entrySet().stream()
                .flatMap(release -> Stream.of(StoredNode.values())
                        .map(stored -> Arguments.of(release.getKey(), release.getValue(), stored)));
    }

    @Test
    void everyLevelHasDirectories() {
        assertThat(Set.copyOf(RELEASES.values()))
                .as("store those of the new level as ops/docs/upgrade.md says")
                .hasSize(MoldauVersion.values().length);
    }

    @ParameterizedTest(name = "{0}, level {1}, {2}")
    @MethodSource("directories")
    void opensWhole(String release, int level, StoredNode stored) throws Exception {
        try (var cluster = stored.prepare(folder)) {
            var node = cluster.node(1);
            Archives.unpack(stored.archive(release), node.plan().data());
            assertThat(stamp(node.plan().data())).isEqualTo(level);
            node.start();
            cluster.await("the node to be ready", Duration.ofSeconds(90), () -> AdminPages.isReady(node));

            StoredContent.verify(cluster);

            StoredNode.assertOpenedCleanly(node);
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
