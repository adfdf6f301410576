package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.time.Durations;
import io.moldau.common.time.Time;
import io.moldau.log.PartitionLog;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.StorageException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The flushes, checkpoints, retention and deletions of one log directory. Uses no other disk, and takes no lock of
/// another directory's logs. One caller of [#runOnce] at a time.
final class DirectoryMaintenance {

    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

    /// How often retention looks while a directory is short of space.
    private static final long PRESSED_RETENTION_MS = 1_000;

    /// How long deletions may take in one round, beside the one that is under way then.
    private static final long DELETING_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final long LATE_DELETING_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);
    private static final long RECOVERY_POINTS_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long LATE_MS = 10_000;
    private static final long ANY_TIME = Long.MAX_VALUE - 1;

    /// What the last pass of retention found.
    record Retained(int heldByFuture, long doomedBytes) {}

    private final Time time;
    private final LogDirs dirs;
    private final LogDirectory directory;
    private final LogDirsConfig config;
    private final RecoveryPoints recoveryPoints;
    private final Runnable afterRetention;
    /// Guarded by itself.
    private final Set<PartitionLog> requested = new LinkedHashSet<>();
    private volatile Retained retained = new Retained(0, 0);
    private long lastRoundMs;
    /// The wall clock without its steps back, each of which would postpone retention and checkpoints for as long.
    private long scheduleMs;
    private long nextSaveMs;
    private long nextOffsetCheckpointMs;
    private long nextRetentionMs;
    private long nextPressedRetentionMs = Long.MIN_VALUE;
    private long nextProducerExpiryMs;

    /// Retention has run during a shortage of space, and its segments may not all be deleted yet.
    private boolean cleaningUp;

    DirectoryMaintenance(
            LogDirs dirs, LogDirectory directory, LogDirsConfig config, Time time, Runnable afterRetention) {
        long nowMs = time.milliseconds();
        this.time = time;
        this.dirs = dirs;
        this.directory = directory;
        this.afterRetention = afterRetention;
        this.recoveryPoints = new RecoveryPoints(this::isOnlineHere);
        this.config = config;
        this.lastRoundMs = nowMs;
        this.scheduleMs = nowMs;
        this.nextSaveMs = Durations.afterMs(nowMs, config.checkpointIntervalMs());
        this.nextOffsetCheckpointMs = Durations.afterMs(nowMs, config.recoveryPointCheckpointIntervalMs());
        this.nextRetentionMs = nowMs + Math.min(30_000, config.retentionCheckIntervalMs());
        this.nextProducerExpiryMs = Durations.afterMs(nowMs, config.producerIdCheckIntervalMs());
    }

    /// Does what is due.
    void runOnce(long nowMs) {
        dirs.scheduleDeletions(directory);
        attempt(this::flushRolled);
        for (var log : here(dirs.watchedLogs())) {
            if (log.flushIsDue(nowMs)) {
                attempt(log::flush);
            }
        }
        scheduleMs = Durations.afterMs(scheduleMs, Math.max(0, nowMs - lastRoundMs));
        lastRoundMs = nowMs;
        if (scheduleMs >= nextSaveMs) {
            nextSaveMs = Durations.afterMs(scheduleMs, config.checkpointIntervalMs());
            attempt(() -> dirs.trash().retryDisplaced(directory.path()));
            attempt(this::saveChanged);
        }
        if (scheduleMs >= nextOffsetCheckpointMs) {
            nextOffsetCheckpointMs = Durations.afterMs(scheduleMs, config.recoveryPointCheckpointIntervalMs());
            recoveryPoints.beginRound(here(dirs.logs()));
            attempt(() -> directory.writeOffsetCheckpoints(dirs.withTrashIn(directory)));
        }
        if (scheduleMs >= nextRetentionMs || scheduleMs >= nextPressedRetentionMs && dirs.isShortOfSpace()) {
            nextRetentionMs = Durations.afterMs(scheduleMs, config.retentionCheckIntervalMs());
            nextPressedRetentionMs = scheduleMs + PRESSED_RETENTION_MS;
            cleaningUp = directory.space().level() != SpaceLevel.AMPLE;
            runRetention(nowMs);
            saveBeforeDeletions();
        }
        runRequestedRetention(nowMs);
        if (scheduleMs >= nextProducerExpiryMs) {
            nextProducerExpiryMs = Durations.afterMs(scheduleMs, config.producerIdCheckIntervalMs());
            here(dirs.logs()).forEach(log -> log.expireProducers(nowMs));
        }
        advanceRecoveryPoints();
        deleteDoomed(nowMs);
        if (cleaningUp && here(dirs.watchedLogs()).stream().noneMatch(log -> log.hasDoomedFiles(ANY_TIME))) {
            cleaningUp = false;
            directory.space().noteCleanup();
        }
    }

    private List<PartitionLog> here(Collection<PartitionLog> logs) {
        return logs.stream().filter(this::isHere).toList();
    }

    private boolean isHere(PartitionLog log) {
        return log.logDir().equals(directory.path());
    }

    private boolean isOnlineHere(PartitionLog log) {
        return directory.isOnline() && isHere(log);
    }

    private void flushRolled() {
        for (var log = directory.pollRolled(); log != null; log = directory.pollRolled()) {
            try {
                log.flushInactive();
            } catch (ApiException e) {
                // A full disk, which may have space for this the next time.
                directory.rolled(log);
                LOG.debug("Flushing is postponed partition={} reason={}", log.topicPartition(), e.getMessage());
                break;
            }
        }
    }

    private void saveChanged() {
        directory.save(here(dirs.logs()));
    }

    Retained retained() {
        return retained;
    }

    void runRetention(long nowMs) {
        int heldByFuture = 0;
        long doomedBytes = 0;
        for (var log : dirs.logs()) {
            if (isOnlineHere(log)) {
                runRetention(log, nowMs);
                heldByFuture += log.heldRetention() == null ? 0 : 1;
                doomedBytes += log.doomedBytes();
            }
        }
        retained = new Retained(heldByFuture, doomedBytes);
        afterRetention.run();
    }

    private void runRetention(PartitionLog log, long nowMs) {
        try {
            log.deleteOldSegments(nowMs, dirs.removalGate());
        } catch (ApiException | StorageException e) {
            LOG.warn("Retention skips a log partition={} reason={}", log.topicPartition(), e.getMessage());
        }
    }

    /// Any thread. Ignores a log of another directory.
    void requestRetention(PartitionLog log) {
        if (isHere(log)) {
            synchronized (requested) {
                requested.add(log);
            }
        }
    }

    private void runRequestedRetention(long nowMs) {
        List<PartitionLog> due;
        synchronized (requested) {
            if (requested.isEmpty()) {
                return;
            }
            due = List.copyOf(requested);
            requested.clear();
        }
        due.stream().filter(this::isOnlineHere).forEach(log -> runRetention(log, nowMs));
        saveBeforeDeletions();
    }

    /// With digests that still count the aborts of deleted files, a start would read the whole log.
    private void saveBeforeDeletions() {
        if (here(dirs.watchedLogs()).stream().anyMatch(log -> log.hasDoomedFiles(Long.MIN_VALUE))) {
            attempt(this::saveChanged);
        }
    }

    /// Each flushed log takes fsyncs, so the rest wait for the next round.
    private void advanceRecoveryPoints() {
        long until = time.nanoseconds() + RECOVERY_POINTS_NANOS;
        while (recoveryPoints.hasNext() && time.nanoseconds() - until < 0) {
            attempt(recoveryPoints::advanceNext);
        }
    }

    /// Deletions make the disk busy, and whoever else wants something of it slow; and they keep
    /// this thread from what else is due. So they get a share of the time.
    private void deleteDoomed(long nowMs) {
        var doomed = here(dirs.watchedLogs()).stream()
                .filter(log -> log.hasDoomedFiles(ANY_TIME))
                .toList();
        // More is let go of than is deleted: what else is due can wait a little, a full disk cannot.
        boolean late = doomed.stream().anyMatch(log -> log.hasOverdueFiles(nowMs - LATE_MS));
        long until = time.nanoseconds() + (late ? LATE_DELETING_NANOS : DELETING_NANOS);
        BooleanSupplier mayGoOn = () -> time.nanoseconds() - until < 0;
        for (PartitionLog log : doomed) {
            // Where space is short nobody waits for file.delete.delay.ms.
            long dueMs = log.space().level() == SpaceLevel.AMPLE ? nowMs : ANY_TIME;
            if (log.hasDoomedFiles(dueMs) && mayGoOn.getAsBoolean()) {
                attempt(() -> log.deleteDoomedFiles(dueMs, mayGoOn));
            }
        }
        attempt(() -> dirs.doomed().deleteDue(directory, nowMs, mayGoOn));
    }

    // A directory that fails has said so and is offline.
    private static void attempt(Runnable task) {
        try {
            task.run();
        } catch (StorageException e) {
            LOG.warn(
                    "Log maintenance stopped at a failing log directory path={} cause={}",
                    e.directory(),
                    e.getMessage());
        } catch (ApiException e) {
            // A full disk. What was not done is still to be done, and the next round tries it again.
            LOG.debug("Log maintenance is postponed reason={}", e.getMessage());
        }
    }
}
