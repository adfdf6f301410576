package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/// The single nodes whose data directories are kept as test resources.
enum StoredNode {
    /// Ran without `controller.quorum.voters`, and was stopped with SIGTERM.
    STOPPED,
    /// Ran with `controller.quorum.voters`, and was killed.
    KILLED;

    /// @param release the name of a folder of archives
    Path archive(String release) {
        return Path.of("src", "test", "resources", "upgrade", release, name().toLowerCase(Locale.ROOT) + ".zip");
    }

    /// Node 1 with its settings, not yet started.
    ClusterProcesses prepare(Path folder) throws IOException {
        var cluster = ClusterProcesses.prepare(ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(1)
                .with("default.replication.factor", "1")
                .with("min.insync.replicas", "1")
                .with("offsets.topic.replication.factor", "1")
                .with("offsets.topic.num.partitions", "1")
                .with("transaction.state.log.replication.factor", "1")
                .with("transaction.state.log.min.isr", "1")
                .with("transaction.state.log.num.partitions", "1")
                .with("log.cleaner.backoff.ms", "100")
                // The archives get older, and their offsets must not expire.
                .with("offsets.retention.minutes", "50000000"));
        if (this == STOPPED) {
            cluster.node(1).reconfigure(settings -> settings.remove("controller.quorum.voters"));
        }
        return cluster;
    }

    /// Nothing was set aside or reported. A slow machine may delay the first election, so `no_quorum` must only be
    /// over.
    static void assertOpenedCleanly(NodeHandle node) throws Exception {
        assertThat(node.plan().data()).isDirectoryNotContaining("glob:**-stray");
        assertThat(node.output()).doesNotContain(" ERROR ").doesNotContainPattern("hazard kind=(?!no_quorum )");
        assertThat(AdminPages.hasHazard(node, "no_quorum")).isFalse();
    }
}
