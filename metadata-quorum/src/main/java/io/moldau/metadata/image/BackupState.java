package io.moldau.metadata.image;

import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.RestoreRecord;
import java.util.function.Consumer;

/// What the metadata knows of backups, and of the restore that filled this cluster. The cuts themselves are only in the
/// backup store.
public record BackupState(BackupRecord backup, RestoreRecord restore) {
    public static final BackupState NONE =
            new BackupState(BackupRecord.getDefaultInstance(), RestoreRecord.getDefaultInstance());

    public static MetadataRecord recordOf(BackupRecord backup) {
        return MetadataRecord.newBuilder().setBackup(backup).build();
    }

    public static MetadataRecord recordOf(RestoreRecord restore) {
        return MetadataRecord.newBuilder().setRestore(restore).build();
    }

    /// The records that lead from [#NONE] to this.
    public void records(Consumer<MetadataRecord> to) {
        if (!backup.equals(NONE.backup)) {
            to.accept(recordOf(backup));
        }
        if (!restore.equals(NONE.restore)) {
            to.accept(recordOf(restore));
        }
    }

    BackupState with(MetadataRecord record) {
        return record.hasBackup()
                ? new BackupState(record.getBackup(), restore)
                : new BackupState(backup, record.getRestore());
    }

    /// Why the restore cannot go on; empty if it can.
    public String restoreProblem() {
        return restore.getLoadsList().stream()
                .filter(load -> !load.getProblem().isEmpty())
                .map(load -> "Broker " + load.getBrokerId() + ": " + load.getProblem())
                .findFirst()
                .orElse(restore.getProblem());
    }

    /// Whether partitions are incomplete, so that none may have a leader.
    public boolean isRestoring() {
        return switch (restore.getPhase()) {
            case REQUESTED, IMPORTING, LOADING -> true;
            default -> false;
        };
    }

    /// The broker that may upload to the partition's tier: the leader, or the first replica during a restore.
    public int tierUploader(PartitionRegistration partition) {
        return restore.getPhase() == RestoreRecord.Phase.LOADING && !partition.hasLeader()
                ? partition.replicas().getFirst()
                : partition.leader();
    }

    /// Whether old records and offsets must be kept whatever the settings say.
    public boolean isRestoreUnfinished() {
        return isRestoring() || restore.getPhase() == RestoreRecord.Phase.OPEN;
    }
}
