package io.moldau.metadata.partition;

import java.util.List;

/// Where a replica's log ends, as its broker reported while the partition had no leader.
///
/// @param lastEpoch the latest leader epoch in the log, or a later one whose leader began with the same
///     records; -1 if it has none
/// @param endOffset the next offset to be written
/// @param highWatermark up to where the replica knows that records are committed; may be out of date
/// @param recordEpochs the last epochs that have records, oldest first and never empty. -1 stands in for them
///     if the log has no readable records, and `lastEpoch` if they are unknown
public record LogPosition(int lastEpoch, long endOffset, long highWatermark, List<EpochEnd> recordEpochs) {

    /// A replica that has never had a record, or has lost all of them.
    public static final LogPosition EMPTY = new LogPosition(-1, 0, 0);

    /// How many epochs with records a report has at most.
    public static final int MAX_RECORD_EPOCHS = 16;

    /// @param endOffset the offset after the epoch's last record in this log
    public record EpochEnd(int epoch, long endOffset) {}

    public LogPosition {
        recordEpochs = recordEpochs.isEmpty() ? List.of(new EpochEnd(lastEpoch, endOffset)) : List.copyOf(recordEpochs);
    }

    public LogPosition(int lastEpoch, long endOffset, long highWatermark) {
        this(lastEpoch, endOffset, highWatermark, List.of());
    }

    /// The epoch of the last record.
    int recordEpoch() {
        return recordEpochs.getLast().epoch();
    }

    /// Whether this log has every record of the other. Two logs with a record of the same epoch at the same offset
    /// are equal up to there.
    boolean includes(LogPosition other) {
        int epoch = other.recordEpoch();
        if (equals(other)
                || other.endOffset == 0
                || recordEpochs.stream().anyMatch(it -> reaches(it, epoch, other.endOffset))) {
            return true;
        }
        if (epoch < 0) {
            // The other's records are deleted or unreadable. An uncommitted tail is not worth bringing them back.
            return highWatermark > other.endOffset || (highWatermark == other.endOffset && endOffset == highWatermark);
        }
        if (recordEpoch() < 0) {
            // All of this log was committed and has been deleted, in that epoch or after it.
            return lastEpoch >= epoch && endOffset > other.endOffset;
        }
        // Epochs that end in the committed part are not reported, and a later leader began with all of that part.
        return recordEpochs.getFirst().epoch() > epoch
                && highWatermark >= other.endOffset
                && endOffset > other.endOffset;
    }

    private static boolean reaches(EpochEnd end, int epoch, long offset) {
        return end.epoch() == epoch && end.endOffset() >= offset;
    }

    /// A later leader epoch wins, then the higher end offset. A log that retention has emptied may have no epoch; all
    /// below its end was committed, so the end offset alone decides. That makes it no order of more than two logs.
    public boolean isLongerThan(LogPosition other) {
        return (lastEpoch < 0 || other.lastEpoch < 0 || lastEpoch == other.lastEpoch)
                ? endOffset > other.endOffset
                : lastEpoch > other.lastEpoch;
    }
}
