package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.StorageException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the leader epochs of logs that are not loaded, for their reports to the controller. Thread-safe.
final class EpochPreloads {

    private static final Logger LOG = LoggerFactory.getLogger(EpochPreloads.class);

    private final Executor background;
    private final Runnable sendHeartbeat;
    private final AtomicBoolean reading = new AtomicBoolean();

    /// @param background may wait for the disk
    EpochPreloads(Executor background, Runnable sendHeartbeat) {
        this.background = background;
        this.sendHeartbeat = sendHeartbeat;
    }

    /// On the calling thread, so that the first report is not late for an unclean election. It stops at the first
    /// failure, because each read may wait long for a file descriptor.
    void readNow(List<PartitionLog> logs) {
        for (PartitionLog log : logs) {
            if (!read(log)) {
                return;
            }
        }
    }

    /// Does nothing while an earlier call is still reading.
    void readLater(List<PartitionLog> logs) {
        if (logs.isEmpty() || !reading.compareAndSet(false, true)) {
            return;
        }
        try {
            background.execute(() -> readAll(logs));
        } catch (RejectedExecutionException e) {
            reading.set(false);
            LOG.debug("Reading leader epochs is postponed reason={}", e.toString());
        }
    }

    private void readAll(List<PartitionLog> logs) {
        boolean progress = false;
        try {
            for (PartitionLog log : logs) {
                progress |= read(log) && log.knowsRecordEpochs();
            }
        } finally {
            reading.set(false);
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
