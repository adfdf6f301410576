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
import io.moldau.broker.settings.CleanerSettings;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogMaintenance;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/// The upkeep of a broker's logs: flushes, checkpoints, retention, compaction and scrub.
public record MaintenanceComponent(NodeContext node, LogDirs logs, QueueHolds holds) implements Component {
    private static final long INTERVAL_MS = 500;
    private static final String WHAT = "maintenance of the logs";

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
                                logs.cleaner(), points::refresh, this::cleanerSettings, node.time(), node.tasks()));
        var strays = new StrayReport(logs, node.hazards());
        Runnable round = logs.directories().size() == 1
                ? () -> {
                    logs.runMaintenance(node.time().milliseconds());
                    strays.refresh();
                }
                : startDirectoryThreads(strays);
        node.tasks().every(INTERVAL_MS, WHAT, () -> {
            round.run();
            holds.refresh();
            if (node.config().get(LogKeys.LOG_CLEANER_ENABLE)) {
                cleaners.adjust();
            }
        });
        int index = 0;
        for (LogDirState directory : logs.directories()) {
            String name = index++ == 0 ? "log-scrub" : "log-scrub-" + index;
            node.closings()
                    .add("log scrub", node.tasks().start(name, "scrubbing of the logs", scrub(directory.path())));
        }
    }

    /// A disk that hangs must not stop the retention of the others, which would fill them.
    ///
    /// @return the work that is left for the node's maintenance thread
    private Runnable startDirectoryThreads(StrayReport strays) {
        LogMaintenance maintenance = logs.maintenance();
        node.tasks().everyOnOwnThread("run-marks", INTERVAL_MS, WHAT, () -> {
            maintenance.advanceRunMarks();
            strays.refresh();
        });
        int index = 0;
        for (LongConsumer round : maintenance.directoryRounds()) {
            node.tasks()
                    .everyOnOwnThread(
                            "log-maintenance-" + index++,
                            INTERVAL_MS,
                            WHAT,
                            () -> round.accept(node.time().milliseconds()));
        }
        return maintenance::runWithoutDisks;
    }

    /// All cleaners may be waiting for a stalled directory, so each of those adds one, with a quarter of the memory.
    private CleanerSettings cleanerSettings() {
        CleanerSettings set =
                node.settings().cleaner(node.resolver(), node.image().configs());
        int stalled = logs.stalled().size();
        if (stalled == 0 || set.threads() == 0) {
            return set;
        }
        CleanerConfig memory = set.config();
        return new CleanerSettings(
                set.threads() + stalled,
                set.backoffMs(),
                set.maxBytesPerSecond(),
                new CleanerConfig(memory.mapBytes() / 4, memory.mapLoadFactor(), memory.ioBytes()));
    }

    private ScrubTask scrub(Path directory) {
        NodeConfig config = node.config();
        int timeoutMs = config.get(NetworkKeys.REQUEST_TIMEOUT_MS);
        return new ScrubTask(
                logs.scrubber().of(directory),
                new ReplicaRecords(
                        node.nodeId(), node.partitionClient("damage-repair", timeoutMs), node::image, timeoutMs),
                new ScrubTask.Settings(
                        Math.ceilDiv(
                                config.get(MoldauKeys.SCRUB_BYTES_PER_SECOND),
                                logs.directories().size()),
                        config.get(MoldauKeys.SCRUB_INTERVAL_MS)),
                node.time());
    }
}
