package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;

/// Called before a follower truncates records that may have been acknowledged.
@FunctionalInterface
public interface TruncationGuard {

    /// Keeps nothing.
    TruncationGuard NONE = (log, offset, term) -> {};

    /// Keeps the records from `offset` on, which the leader of that term lacks. Waits for the disk.
    ///
    /// @throws ApiException if it cannot; the log must not be truncated then
    void keep(PartitionLog log, long offset, FollowerTerm term);

    /// The same for records that the tier has lost. Those from `endOffset` on need not be kept.
    default void keep(PartitionLog log, long offset, long endOffset, FollowerTerm term) {
        keep(log, offset, term);
    }

    /// Whether the previous process ended without storing its high watermarks.
    default boolean startedAfterCrash() {
        return false;
    }

    /// Keeps records for a limited time that were probably not committed. Failures are logged. Waits for the disk.
    default void keepIfPossible(PartitionLog log, long offset) {}
}
