package io.moldau.log;

/// Limits what retention and compaction may remove, for readers that have not finished those records. It is consulted
/// by any thread, and must not block.
@FunctionalInterface
public interface RemovalGate {

    /// Permits everything.
    RemovalGate OPEN = (_, _, wantedEnd) -> wantedEnd;

    /// In place of an offset, where nothing is to be removed.
    long NOTHING = -1;

    enum Kind {
        RETENTION,
        TIER_RETENTION,
        COMPACTION
    }

    /// @param wantedEnd the topic's settings would remove records below this offset. It replaces the one of the
    ///     previous call
    /// @return the offset below which records may be removed now, at most `wantedEnd`
    long permittedEnd(PartitionLog log, Kind kind, long wantedEnd);
}
