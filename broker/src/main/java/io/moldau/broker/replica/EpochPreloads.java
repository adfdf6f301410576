package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the leader epochs of logs that are not loaded, for their reports to the controller. Thread-safe.
final class EpochPreloads {

    private static final Logger LOG = LoggerFactory.getLogger(EpochPreloads.class);

    private static final long MAX_WAIT_MS = 2_000;

    private final Executor background;
    private final Executor awaited;
    private final Runnable sendHeartbeat;

    /// The log directories that are being read. Each takes one thread, so a hung one does not delay the others.
    private final Set<Path> reading = ConcurrentHashMap.newKeySet();

    /// @param background may wait for the disk
    /// @param awaited likewise, for work that its submitter waits for
    EpochPreloads(Executor background, Executor awaited, Runnable sendHeartbeat) {
        this.background = background;
        this.awaited = awaited;
        this.sendHeartbeat = sendHeartbeat;
    }

    /// Waits for a short time, so that the first report is not late for an unclean election.
    void readNow(List<PartitionLog> logs) {
        try {
            if (!start(logs, awaited).await(MAX_WAIT_MS, TimeUnit.MILLISECONDS)) {
                LOG.info("Reading leader epochs continues in the background logs={}", logs.size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void readLater(List<PartitionLog> logs) {
        start(logs, background);
    }

    /// Skips the directories that an earlier call is still reading.
    private CountDownLatch start(List<PartitionLog> logs, Executor executor) {
        Map<Path, List<PartitionLog>> byDirectory =
                logs.stream().collect(Collectors.groupingBy(PartitionLog::logDir, TreeMap::new, Collectors.toList()));
        byDirectory.keySet().removeIf(directory -> !reading.add(directory));
        var done = new CountDownLatch(byDirectory.size());
        byDirectory.forEach((directory, ofDirectory) -> {
            Runnable finish = () -> {
                reading.remove(directory);
                done.countDown();
            };
            try {
                executor.execute(() -> readAll(ofDirectory, finish));
            } catch (RejectedExecutionException e) {
                finish.run();
                LOG.debug("Reading leader epochs is postponed reason={}", e.toString());
            }
        });
        return done;
    }

    private void readAll(List<PartitionLog> logs, Runnable finish) {
        boolean progress = false;
        try {
            for (PartitionLog log : logs) {
                progress |= read(log) && log.knowsRecordEpochs();
            }
        } finally {
            finish.run();
        }
        if (progress) {
            sendHeartbeat.run();
        }
    }

    private static boolean read(PartitionLog log) {
        try {
            log.preloadEpochs();
            return true;
        } catch (ApiException | StorageException e) {
            LOG.warn(
                    "The leader epochs cannot be read, and will be retried partition={} reason={}",
                    log.topicPartition(),
                    e.getMessage());
            return false;
        }
    }
}
