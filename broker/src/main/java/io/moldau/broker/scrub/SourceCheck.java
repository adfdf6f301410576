package io.moldau.broker.scrub;

import io.moldau.broker.peer.PartitionClient.CompactionState;
import io.moldau.common.Errors;

/// Whether a compacted log can be repaired from another replica without bringing a deleted key back. No replica
/// drops a tombstone until all have compacted past it, but a restored one is behind again. Pure.
enum SourceCheck {
    USABLE,
    /// The request for its state failed.
    UNKNOWN,
    /// It may have values whose tombstones this log has dropped.
    SOURCE_IS_BEHIND,
    /// This log may have values whose tombstones are corrupt here and dropped there.
    LOG_IS_BEHIND;

    /// @param from the first corrupt offset
    /// @param upTo the offset after the last one
    static SourceCheck of(CompactionState log, CompactionState source, long from, long upTo) {
        // An earlier release, or an offset that no compaction can reach.
        if (source.error() == Errors.UNSUPPORTED_VERSION || source.error() == Errors.OFFSET_OUT_OF_RANGE) {
            return USABLE;
        }
        if (source.error() != Errors.NONE) {
            return UNKNOWN;
        }
        if (from < log.expiredBelow() && source.compactedUpTo() < log.expiredBelow()) {
            return SOURCE_IS_BEHIND;
        }
        return from < source.expiredBelow() && log.compactedUpTo() < Math.min(upTo, source.expiredBelow())
                ? LOG_IS_BEHIND
                : USABLE;
    }
}
