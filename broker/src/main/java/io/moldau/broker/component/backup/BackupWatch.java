package io.moldau.broker.component.backup;

import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.record.BackupRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Decides whether the cluster lacks a backup that it should have. Not thread-safe.
final class BackupWatch {
    /// The time that a backup may take. MoldauBackupOld allows the same.
    private static final long GRACE_MS = TimeUnit.HOURS.toMillis(1);

    private final boolean hasStore;
    private OptionalLong dataSinceMs = OptionalLong.empty();

    /// Set when a run ends with a problem, and kept through later runs. A run's first retries are routine.
    private boolean failed;

    BackupWatch(boolean hasStore) {
        this.hasStore = hasStore;
    }

    /// The cause and the remedy. They have no age in them, because each new text is logged.
    ///
    /// @param hasData whether the cluster has topics, and is not loading them from a backup
    Optional<String> hazard(BackupRecord backup, boolean hasData, long intervalMs, long nowMs) {
        if (!hasStore) {
            return intervalMs == 0
                    ? Optional.empty()
                    : Optional.of("Backups are scheduled, but this broker has no moldau.backup.url. Set it on all"
                            + " brokers and restart them, or set moldau.backup.interval.ms to 0.");
        }
        failed = !backup.getProblem().isEmpty() && (failed || !backup.hasRun());
        dataSinceMs = hasData ? OptionalLong.of(dataSinceMs.orElse(nowMs)) : OptionalLong.empty();
        if (failed) {
            // Without the cause: `/ready` needs no login, and a store's own error text can name accounts.
            int stale = backup.getLast().getStalePartitions();
            return Optional.of(newest(backup) + (stale == 0 ? "" : " Partitions that it could not copy: " + stale + ".")
                    + " The last backup failed or is incomplete. 'moldau backup status' has the"
                    + " cause and the remedy.");
        }
        if (!hasData || !isOverdue(backup, intervalMs, nowMs)) {
            return Optional.empty();
        }
        return Optional.of(newest(backup) + " " + delay(backup, intervalMs));
    }

    /// @param absentBrokers those that the restore waits for, and that are not running
    static Optional<String> restoreHazard(BackupState state, List<Integer> absentBrokers) {
        if (!state.isRestoring() || (state.restoreProblem().isEmpty() && absentBrokers.isEmpty())) {
            return Optional.empty();
        }
        String cause = state.restoreProblem().isEmpty()
                ? "It waits until these brokers run again: " + absentBrokers + "."
                : "'moldau backup status' has the cause and the remedy.";
        return Optional.of("A restore cannot go on, and its partitions have no leader until it does. " + cause
                + " To give it up, stop all nodes, empty their log.dirs and metadata.log.dir, start them, and restore"
                + " again, with another --at or with --exclude TOPIC. This cluster has no records of its own yet.");
    }

    private boolean isOverdue(BackupRecord backup, long intervalMs, long nowMs) {
        if (!backup.hasLast()) {
            return nowMs - dataSinceMs.orElse(nowMs) > GRACE_MS;
        }
        // Divided, because twice the interval can overflow.
        return intervalMs > 0 && (nowMs - backup.getLast().getCutMs() - GRACE_MS) / 2 > intervalMs;
    }

    private static String newest(BackupRecord backup) {
        return backup.hasLast()
                ? "The newest backup is of "
                        + Instant.ofEpochMilli(backup.getLast().getCutMs()) + "."
                : "The cluster has no backup.";
    }

    private static String delay(BackupRecord backup, long intervalMs) {
        if (backup.hasRun()) {
            return "Broker " + backup.getRun().getBrokerId() + " is still copying. 'moldau backup status' shows its"
                    + " progress and last error. If it is slow, check the store and the default consumer quota.";
        }
        return intervalMs == 0
                ? "None is scheduled. Set moldau.backup.interval.ms, or run 'moldau backup create'. If this cluster"
                        + " needs no backup, remove moldau.backup.url."
                : "Scheduled backups do not start. They need level 3 ('moldau upgrade status'), and"
                        + " moldau.backup.url and moldau.backup.interval.ms on the running broker with the lowest id.";
    }
}
