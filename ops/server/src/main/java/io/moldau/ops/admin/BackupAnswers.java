package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.record.BackupRecord;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `/api/v1/backup`: backups and a restore, as this node's metadata has them.
record BackupAnswers(NodeView node) {
    /// @param lastCutMs null before the first backup
    /// @param copiedBytes of the running backup, or else of the last
    record Backup(
            boolean running,
            @Nullable Long lastCutMs,
            long copiedBytes,
            long remainingOffsets,
            long missedOffsets,
            String problem,
            String restorePhase,
            String restoreProblem) {}

    Backup status() {
        BackupState state = node.image().get().backups();
        BackupRecord backup = state.backup();
        return new Backup(
                backup.hasRun(),
                backup.hasLast() ? backup.getLast().getCutMs() : null,
                backup.hasRun()
                        ? backup.getRun().getCopiedBytes()
                        : backup.getLast().getCopiedBytes(),
                backup.getRun().getRemainingOffsets(),
                backup.getLast().getMissedOffsets(),
                backup.getProblem(),
                state.restore().getPhase().name().toLowerCase(Locale.ROOT),
                state.restoreProblem());
    }
}
