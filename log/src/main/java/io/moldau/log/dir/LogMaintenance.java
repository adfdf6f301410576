package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.time.Durations;
import io.moldau.common.time.Time;
import io.moldau.log.PartitionLog;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.StorageException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The upkeep of all logs: flushes that are due, checkpoints, retention, deletions. Has no thread
/// of its own; whoever runs it calls [#runOnce] about twice a second, one caller at a time.
public final class LogMaintenance {

    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

    /// How often retention looks while a directory is short of space.
    private static final long PRESSED_RETENTION_MS = 1_000;

    /// How long deletions may take in one round, beside the one that is under way then.
    private static final long DELETING_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final long LATE_DELETING_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);
    private static final long RECOVERY_POINTS_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long LATE_MS = 10_000;
    private static final long ANY_TIME = Long.MAX_VALUE - 1;

    private final Time time;
    /// Where the time of [ProducerMemory] is 0. Only a difference of readings survives an overflow of the clock.
    private final long originNanos;
    private final LogDirs dirs;
    private final LogDirsConfig config;
    private final ProducerEviction producerEviction;
    private final RecoveryPoints recoveryPoints;
    private final Queue<PartitionLog> requested = new ConcurrentLinkedQueue<>();
    private long lastRoundMs;
    /// The wall clock without its steps back, each of which would postpone retention and checkpoints for as long.
    private long scheduleMs;
    private long nextSaveMs;
    private long nextOffsetCheckpointMs;
    private long nextRetentionMs;
    private long nextPressedRetentionMs = Long.MIN_VALUE;
    private long nextProducerExpiryMs;

    LogMaintenance(LogDirs dirs, LogDirsConfig config, Time time, ProducerMemory producerMemory) {
        long nowMs = time.milliseconds();
        this.time = time;
        this.originNanos = time.nanoseconds();
        this.dirs = dirs;
        this.producerEviction = new ProducerEviction(producerMemory, dirs::logs);
        this.recoveryPoints = new RecoveryPoints(dirs::isOnline);
        this.config = config;
        this.lastRoundMs = nowMs;
        this.scheduleMs = nowMs;
        this.nextSaveMs = Durations.afterMs(nowMs, config.checkpointIntervalMs());
        this.nextOffsetCheckpointMs = Durations.afterMs(nowMs, config.recoveryPointCheckpointIntervalMs());
        this.nextRetentionMs = nowMs + Math.min(30_000, config.retentionCheckIntervalMs());
        this.nextProducerExpiryMs = Durations.afterMs(nowMs, config.producerIdCheckIntervalMs());
    }

    /// Does what is due.
    public void runOnce(long nowMs) {
        dirs.recovery().report();
        producerEviction.runOnce(TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - originNanos));
        attempt(dirs::flushRolled);
        for (var log : dirs.watchedLogs()) {
            if (log.flushIsDue(nowMs)) {
                attempt(log::flush);
            }
        }
        scheduleMs = Durations.afterMs(scheduleMs, Math.max(0, nowMs - lastRoundMs));
        lastRoundMs = nowMs;
        if (scheduleMs >= nextSaveMs) {
            nextSaveMs = Durations.afterMs(scheduleMs, config.checkpointIntervalMs());
            attempt(dirs.trash()::retryDisplaced);
            attempt(dirs::saveChanged);
        }
        if (scheduleMs >= nextOffsetCheckpointMs) {
            nextOffsetCheckpointMs = Durations.afterMs(scheduleMs, config.recoveryPointCheckpointIntervalMs());
            recoveryPoints.beginRound(dirs.logs());
            attempt(dirs::writeOffsetCheckpoints);
        }
        if (scheduleMs >= nextRetentionMs || scheduleMs >= nextPressedRetentionMs && dirs.isShortOfSpace()) {
            nextRetentionMs = Durations.afterMs(scheduleMs, config.retentionCheckIntervalMs());
            nextPressedRetentionMs = scheduleMs + PRESSED_RETENTION_MS;
            attempt(() -> dirs.runRetention(nowMs));
            saveBeforeDeletions();
        }
        runRequestedRetention(nowMs);
        if (scheduleMs >= nextProducerExpiryMs) {
            nextProducerExpiryMs = Durations.afterMs(scheduleMs, config.producerIdCheckIntervalMs());
            dirs.logs().forEach(log -> log.expireProducers(nowMs));
        }
        advanceRecoveryPoints();
        deleteDoomed(nowMs);
    }

    /// Has retention check the log in the next round, ahead of its interval. Any thread.
    public void requestRetention(PartitionLog log) {
        requested.add(log);
    }

    private void runRequestedRetention(long nowMs) {
        if (requested.isEmpty()) {
            return;
        }
        for (var log = requested.poll(); log != null; log = requested.poll()) {
            if (dirs.isOnline(log)) {
                dirs.runRetention(log, nowMs);
            }
        }
        saveBeforeDeletions();
    }

    /// With digests that still count the aborts of deleted files, a start would read the whole log.
    private void saveBeforeDeletions() {
        if (dirs.watchedLogs().stream().anyMatch(log -> log.hasDoomedFiles(Long.MIN_VALUE))) {
            attempt(dirs::saveChanged);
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
        var doomed = dirs.watchedLogs().stream()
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
        attempt(() -> dirs.doomed().deleteDue(nowMs, mayGoOn));
    }

    // A directory that fails has said so and is offline; the others still want their upkeep.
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
