package io.moldau.metadata.quorum.ratis;

import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/// Remembers that there is no snapshot. Ratis only remembers one that it has found, and otherwise lists the
/// directory for every heartbeat. A new snapshot is always registered or loaded explicitly. Thread-safe.
final class SnapshotStorage extends SimpleStateMachineStorage {
    private volatile boolean listed;
    private volatile boolean found;

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return listed && !found ? null : super.getLatestSnapshot();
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
