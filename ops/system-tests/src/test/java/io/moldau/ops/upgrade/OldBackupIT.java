package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A backup that an earlier release wrote is verified and restored with all its content.
@Timeout(300)
@RunsIn({Part.VERIFY, Part.UPGRADE})
class OldBackupIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"faa2dde1", "62373bb4"})
    void restoresWhole(String release) throws Exception {
        Archives.unpack(archive(release), store());
        assertThat(Ran.command("backup", "verify", "--all", "--url", "file:" + store())
                        .succeeded())
                .contains("Verified 1 cut");
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            start(cluster);
            assertThat(Ran.command("backup", "restore", "-b", cluster.bootstrap())
                            .succeeded())
                    .contains("is open")
                    .doesNotContain("does not accept");
            StoredContent.verify(cluster);
            assertThat(cluster.node(1).output()).doesNotContain(" ERROR ");
        }
    }

    /// At level 4 the cluster can be rolled back to a release that cannot load the group members of level 5.
    @Test
    @RunsIn({Part.CI, Part.UPGRADE})
    void aBackupOfLevelFiveIsRestoredOnlyAtLevelFive() throws Exception {
        try (var source = StoredNode.KILLED.prepare(folder.resolve("source"))) {
            start(source);
            StoredContent.write(source);
            Ran.command("backup", "create", "-b", source.bootstrap()).succeeded();
        }
        try (var target = StoredNode.KILLED.prepare(folder.resolve("target"))) {
            var node = target.node(1);
            node.useLauncher(PreviousRelease.launcher("62373bb4"));
            start(target);
            assertThat(Ran.command("backup", "restore", "-b", target.bootstrap())
                            .output())
                    .contains("format version 2", "Nothing was changed");

            node.stop();
            node.useLauncher(NodeProcess.launcher());
            start(target);
            assertThat(Ran.command("backup", "restore", "-b", target.bootstrap())
                            .output())
                    .contains("needs level 5", "moldau upgrade finalize", "Nothing was changed");

            Ran.command("upgrade", "finalize", "-b", target.bootstrap()).succeeded();
            Ran.command("backup", "restore", "-b", target.bootstrap()).succeeded();
            StoredContent.verify(target);
        }
    }

    /// Lets the previous release write an archive. ops/docs/upgrade.md has the command.
    @Test
    @EnabledIfSystemProperty(named = StoreDirectoriesIT.RELEASE, matches = ".+")
    @RunsIn(Part.MANUAL)
    void writeArchive() throws Exception {
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            cluster.node(1).useLauncher(PreviousRelease.launcher());
            start(cluster);
            StoredContent.write(cluster);
            Ran.command("backup", "create", "-b", cluster.bootstrap()).succeeded();
        }
        Archives.assertPortable(store(), folder);
        Archives.pack(store(), archive(System.getProperty(StoreDirectoriesIT.RELEASE)));
    }

    private void start(ClusterProcesses cluster) throws Exception {
        var node = cluster.node(1);
        node.reconfigure(settings -> settings.put("moldau.backup.url", "file:" + store()));
        node.start();
        cluster.await("the node to be ready", Duration.ofSeconds(90), () -> AdminPages.isReady(node));
    }

    private Path store() {
        return folder.resolve("backups");
    }

    private static Path archive(String release) {
        return Path.of("src", "test", "resources", "upgrade", release, "backup.zip");
    }
}
