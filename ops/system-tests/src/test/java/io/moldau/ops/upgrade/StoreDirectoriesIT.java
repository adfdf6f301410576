package io.moldau.ops.upgrade;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Lets the previous release write the archives that [OldDirectoriesIT] opens. ops/docs/upgrade.md has the command.
@EnabledIfSystemProperty(named = StoreDirectoriesIT.RELEASE, matches = ".+")
@RunsIn(Part.MANUAL)
class StoreDirectoriesIT {

    static final String RELEASE = "moldau.upgrade.store";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void store(StoredNode stored) throws Exception {
        try (var cluster = stored.prepare(folder)) {
            var node = cluster.node(1);
            node.useLauncher(PreviousRelease.launcher());
            // The reserve is megabytes without content.
            node.reconfigure(settings -> settings.put("moldau.storage.reserve.bytes", "0"));
            node.start();
            cluster.await("the node to be ready", Duration.ofMinutes(1), () -> AdminPages.isReady(node));
            StoredContent.write(cluster);
            switch (stored) {
                case STOPPED -> node.stop();
                case KILLED -> node.kill();
            }
            Path data = node.plan().data();
            Archives.assertPortable(data, folder);
            Archives.pack(data, stored.archive(System.getProperty(RELEASE)));
        }
    }
}
