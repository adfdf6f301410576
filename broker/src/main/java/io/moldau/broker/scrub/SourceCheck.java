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
    /// @param upTo the offset after the last one
    static boolean isCompatible(Replica log, Replica source, long from, long upTo) {
        boolean mayRestoreValues = from < log.expiredBelow() && source.compactedUpTo() < log.expiredBelow();
        boolean mayLoseTombstones =
                from < source.expiredBelow() && log.compactedUpTo() < Math.min(upTo, source.expiredBelow());
        return !mayRestoreValues && !mayLoseTombstones;
    }
}
