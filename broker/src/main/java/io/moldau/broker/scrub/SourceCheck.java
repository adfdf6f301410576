package io.moldau.broker.scrub;

/// Whether a compacted log can be repaired from another replica without bringing a deleted key back. No replica
/// drops a tombstone until all have compacted past it, but a restored one is behind again. Pure.
final class SourceCheck {

    /// @param cleanedUpTo where the replica's last compaction ended
    /// @param expiredBelow see [io.moldau.log.PartitionLog#expiredBelow]
    record Replica(long cleanedUpTo, long expiredBelow) {

        /// No tombstone below it still has its values. A log that was copied later lacks them without a compaction.
        long compactedUpTo() {
            return Math.max(cleanedUpTo, expiredBelow);
        }
    }

    private SourceCheck() {}

    /// @param from the first corrupt offset
    static boolean isCompatible(Replica log, Replica source, long from) {
        return hasCompactedFor(source, log, from) && hasCompactedFor(log, source, from);
    }

    /// Past the corrupt range is not enough: a marker is needed until later records have replaced its transaction's.
    private static boolean hasCompactedFor(Replica replica, Replica other, long from) {
        return from >= other.expiredBelow() || replica.compactedUpTo() >= other.expiredBelow();
    }
}
