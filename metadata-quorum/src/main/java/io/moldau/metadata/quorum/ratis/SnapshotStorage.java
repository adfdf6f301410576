package io.moldau.metadata.quorum.ratis;

import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/// Remembers that there is no snapshot. Ratis only remembers one that it has found, and otherwise lists the
/// directory for every heartbeat. A new snapshot is always registered or loaded explicitly. Thread-safe.
final class SnapshotStorage extends SimpleStateMachineStorage {
    private volatile boolean listed;
    private volatile boolean found;
    private volatile @Nullable SingleFileSnapshotInfo lastWritten;

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        SingleFileSnapshotInfo latest = listed && !found ? null : super.getLatestSnapshot();
        SingleFileSnapshotInfo written = lastWritten;
        return latest != null && written != null && written.getIndex() == latest.getIndex() ? written : latest;
    }

    /// Registers a snapshot. If it replaces one of the same index, Ratis would keep the old size and digest.
    void written(SingleFileSnapshotInfo info) {
        lastWritten = info;
        updateLatestSnapshot(info);
    }

    /// Ratis calls this after every listing that has succeeded, with null if it found nothing.
    @Override
    public @Nullable SingleFileSnapshotInfo updateLatestSnapshot(@Nullable SingleFileSnapshotInfo info) {
        if (info != null) {
            found = true;
        }
        listed = true;
        return super.updateLatestSnapshot(info);
    }
}
