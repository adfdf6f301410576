package io.moldau.broker.component.maintenance;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.share.QueueHolds;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.replica.StrayReport;
import io.moldau.broker.scrub.ReplicaRecords;
import io.moldau.broker.scrub.ScrubTask;
import io.moldau.log.dir.LogDirs;

/// The upkeep of a broker's logs: flushes, checkpoints, retention, compaction and scrub.
public record MaintenanceComponent(NodeContext node, LogDirs logs, QueueHolds holds) implements Component {
    private static final long INTERVAL_MS = 500;

    @Override
    public void start() {
        int timeoutMs = node.config().get(NetworkKeys.REQUEST_TIMEOUT_MS);
        var points = new CompactionPoints(
                node.nodeId(), logs, node::image, node.partitionClient("compaction", timeoutMs)::compactedUpTo);
        holds.start();
        logs.cleaner().waitForReplicas(points::ofOtherReplicas);
        var cleaners = node.closings()
                .opened(
                        "log cleaner",
                        new Cleaners(
                                logs.cleaner(),
                                points::refresh,
                                () -> node.settings()
                                        .cleaner(node.resolver(), node.image().configs()),
                                node.time(),
                                node.tasks()));
        var strays = new StrayReport(logs, node.hazards());
        node.tasks().every(INTERVAL_MS, "maintenance of the logs", () -> {
            logs.runMaintenance(node.time().milliseconds());
            holds.refresh();
            strays.refresh();
            if (node.config().get(LogKeys.LOG_CLEANER_ENABLE)) {
                cleaners.adjust();
            }
        });
        node.closings().add("log scrub", node.tasks().start("log-scrub", "scrubbing of the logs", scrub()));
    }

    private ScrubTask scrub() {
        NodeConfig config = node.config();
        int timeoutMs = config.get(NetworkKeys.REQUEST_TIMEOUT_MS);
        return new ScrubTask(
                logs.scrubber(),
                new ReplicaRecords(
                        node.nodeId(), node.partitionClient("damage-repair", timeoutMs), node::image, timeoutMs),
                new ScrubTask.Settings(
                        config.get(MoldauKeys.SCRUB_BYTES_PER_SECOND), config.get(MoldauKeys.SCRUB_INTERVAL_MS)),
                node.time());
    }
}
