package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.AppliedMetadata;
import java.util.concurrent.TimeUnit;

/// When a periodic snapshot is due. Pure.
///
/// @param intervalMs 0 if only the size counts
record SnapshotPolicy(long bytes, long intervalMs) {

    /// A snapshot at an election or a change of voters would not say where its last batch is. The next activation would
    /// then claim offsets at which the original of a restored quorum has batches, so this waits for a batch.
    ///
    /// @param lastIndex of the last snapshot, from which the bytes and the time count
    boolean isDue(AppliedMetadata.Position position, long lastIndex, long appliedBytes, long elapsedNanos) {
        boolean timeDue = intervalMs > 0
                && position.index() > lastIndex
                && elapsedNanos >= TimeUnit.MILLISECONDS.toNanos(intervalMs);
        return position.index() == position.image().offset() && (appliedBytes >= bytes || timeDue);
    }
}
