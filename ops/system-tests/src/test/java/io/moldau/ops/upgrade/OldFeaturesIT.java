package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// The directory of a killed node with [StoredFeatures], its tier and its backup, as a release wrote them.
@Timeout(300)
@RunsIn({Part.CI, Part.UPGRADE})
class OldFeaturesIT {

    static final List<String> RELEASES = List.of("62373bb4", "fb021f41");
    private static final String DATA = "data";
    private static final String TIER = "tier";
    private static final String BACKUP = "backup";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @FieldSource("RELEASES")
    void theNodeOpensWhole(String release) throws Exception {
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            var node = cluster.node(1);
            Archives.unpack(archive(release, DATA), node.plan().data());
            Archives.unpack(archive(release, TIER), folder.resolve(TIER));
            Archives.unpack(archive(release, BACKUP), folder.resolve(BACKUP));
            start(cluster);

            var features = new StoredFeatures(cluster);
            features.verifyMember();
            assertThat(features.isOnlyInTheTier()).isTrue();
            features.verifyTieredRecords();
            features.verifyQueue();
            features.verifyTrash();
            Ran.command("backup", "create", "-b", cluster.bootstrap()).succeeded();
            assertThat(Ran.command("backup", "verify", "--all", "--url", url(BACKUP))
                            .succeeded())
                    .contains("Verified 2 cuts");

            StoredNode.assertOpenedCleanly(node);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void itsBackupIsRestored(String release) throws Exception {
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            Archives.unpack(archive(release, BACKUP), folder.resolve(BACKUP));
            start(cluster);

            assertThat(Ran.command("backup", "restore", "-b", cluster.bootstrap())
                            .succeeded())
                    .contains("is open");

            var features = new StoredFeatures(cluster);
            features.verifyMember();
            features.verifyTieredRecords();
            features.verifyQueue();
            assertThat(cluster.node(1).output()).doesNotContain(" ERROR ");
        }
    }

    /// Lets a release write the archives. ops/docs/upgrade.md has the command.
    @Test
    @EnabledIfSystemProperty(named = StoreDirectoriesIT.RELEASE, matches = ".+")
    @RunsIn(Part.MANUAL)
    void writeArchives() throws Exception {
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            var node = cluster.node(1);
            node.useLauncher(PreviousRelease.launcher());
            node.reconfigure(settings -> settings.put("moldau.storage.reserve.bytes", "0"));
            start(cluster);
            new StoredFeatures(cluster).write();
            Ran.command("backup", "create", "-b", cluster.bootstrap()).succeeded();
            node.kill();
            // The data directory names the backup's store, but a node only compares that name with its own setting.
            Archives.assertPortable(folder.resolve(TIER), folder);
            Archives.assertPortable(folder.resolve(BACKUP), folder);
            pack(node.plan().data(), DATA);
            pack(folder.resolve(TIER), TIER);
            pack(folder.resolve(BACKUP), BACKUP);
        }
    }

    private void pack(Path directory, String part) throws Exception {
        Archives.pack(directory, archive(System.getProperty(StoreDirectoriesIT.RELEASE), part));
    }

    private void start(ClusterProcesses cluster) throws Exception {
        var node = cluster.node(1);
        node.reconfigure(settings -> {
            settings.putAll(StoredFeatures.SETTINGS);
            settings.put("moldau.store.url", url(TIER));
            settings.put("moldau.backup.url", url(BACKUP));
        });
        node.start();
        cluster.await("the node to be ready", Duration.ofSeconds(90), () -> AdminPages.isReady(node));
    }

    private String url(String store) {
        return "file:" + folder.resolve(store);
    }

    private static Path archive(String release, String part) {
        return Path.of("src", "test", "resources", "upgrade", release, "features-" + part + ".zip");
    }
}
