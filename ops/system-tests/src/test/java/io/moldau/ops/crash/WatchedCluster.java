package io.moldau.ops.crash;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The disks of three nodes that are brokers and controllers, each with a [WatchedDisk]. One thread.
final class WatchedCluster {

    private static final int NODES = 3;

    private final Map<Integer, WatchedDisk> disks = new TreeMap<>();
    private final ClusterPlan plan;
    private PowerCut.Taken taken = new PowerCut.Taken(0, 0);

    WatchedCluster(Path folder) throws IOException, InterruptedException {
        var library = WatchedDisk.library(folder);
        for (int id = 1; id <= NODES; id++) {
            disks.put(
                    id,
                    WatchedDisk.of(
                            library, folder.resolve("node-" + id).resolve("data"), folder.resolve("disk-" + id)));
        }
        plan = ClusterPlan.of(Subject.MOLDAU, folder).combined(NODES).environment(id -> disk(id).environment());
    }

    ClusterPlan plan() {
        return plan;
    }

    WatchedDisk disk(int id) {
        return Objects.requireNonNull(disks.get(id));
    }

    /// Ends the node and takes from its disk what was not durable.
    void cut(NodeHandle node, RandomGenerator random) throws IOException {
        node.kill();
        taken = taken.plus(PowerCut.strike(disk(node.id()), random));
    }

    /// What all cuts took.
    PowerCut.Taken taken() {
        return taken;
    }
}
