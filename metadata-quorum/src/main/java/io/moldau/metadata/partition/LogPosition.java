package io.moldau.metadata.partition;

/// Where a replica's log ends, as its broker reported while the partition had no leader.
///
/// @param lastEpoch the latest leader epoch in the log, or a later one whose leader began with the same
///     records; -1 if it has none
/// @param endOffset the next offset to be written
/// @param highWatermark up to where the replica knows that records are committed; may be out of date
/// @param recordEpoch of the last record; `lastEpoch` if that is unknown
public record LogPosition(int lastEpoch, long endOffset, long highWatermark, int recordEpoch) {

    /// A replica that has never had a record, or has lost all of them.
    public static final LogPosition EMPTY = new LogPosition(-1, 0, 0);

    public LogPosition(int lastEpoch, long endOffset, long highWatermark) {
        this(lastEpoch, endOffset, highWatermark, lastEpoch);
    }

    /// Whether this log has more records than one whose last epoch has none, and has all that it can have committed.
    boolean extendsPastEmptyEpochOf(LogPosition other) {
        return other.recordEpoch < other.lastEpoch
                && endOffset > other.endOffset
                && (recordEpoch == other.recordEpoch
                        || (recordEpoch > other.recordEpoch && highWatermark >= other.endOffset));
    }

    LogPosition withEpochOf(LogPosition other) {
        return new LogPosition(Math.max(lastEpoch, other.lastEpoch), endOffset, highWatermark, recordEpoch);
    }

    /// A later leader epoch wins, then the higher end offset. A log that retention has emptied may have no epoch; all
    /// below its end was committed, so the end offset alone decides.
    public boolean isLongerThan(LogPosition other) {
        return (lastEpoch < 0 || other.lastEpoch < 0 || lastEpoch == other.lastEpoch)
                ? endOffset > other.endOffset
                : lastEpoch > other.lastEpoch;
    }
}
