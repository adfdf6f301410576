package io.moldau.log.segment;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.producer.LastBatch;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The segments of a log at one moment, with their leader epochs and producer snapshots, for work that goes on
/// beside appends and without the log's lock.
///
/// The records stay readable until [#close], whatever happens to the log, and so do the
/// [indexes][LogSegment#indexes] of segments that compaction replaces. A truncation or retention can take
/// indexes and snapshots away: a caller checks with [SegmentedLog#hasChangedSince] and the log's start before
/// it keeps a result.
///
/// @param segments all of them, the active one last
/// @param activeSize how much of the active segment belongs to the set
/// @param localLogStartOffset the first offset of the segments that is not deleted
/// @param lastStableOffset nothing at or behind it may be compacted
/// @param cleanedUpTo where the last compaction ended, -1 if there was none
/// @param truncations tells the log whether it has been truncated or moved since
/// @param lastBatches of each producer that the log remembers, by its id; empty unless asked for
/// @param directory of the partition
public record SegmentSet(
        List<LogSegment> segments,
        int activeSize,
        long localLogStartOffset,
        long logEndOffset,
        long lastStableOffset,
        long cleanedUpTo,
        int truncations,
        LeaderEpochHistory leaderEpochs,
        Map<Long, LastBatch> lastBatches,
        LogStorage storage,
        Path directory)
        implements AutoCloseable {

    /// How many bytes of the segment at that index belong to the set.
    public int sizeOf(int index) {
        return index == segments.size() - 1 ? activeSize : segments.get(index).sizeInBytes();
    }

    /// Behind the last offset that the segment at that index can have.
    public long endOf(int index) {
        return index == segments.size() - 1
                ? logEndOffset
                : segments.get(index + 1).baseOffset();
    }

    /// The producer snapshot of the records before the segment at that index, read now; null if there is none.
    public byte @Nullable [] producerSnapshotBefore(int index) throws IOException {
        Path file = SegmentFiles.path(directory, segments.get(index).baseOffset(), SegmentFiles.PRODUCER_SNAPSHOT);
        try {
            return storage.exists(file) ? DerivedFiles.read(storage, () -> storage.readAll(file)) : null;
        } catch (NoSuchFileException e) {
            // It went with its segment just now.
            return null;
        }
    }

    @Override
    public void close() {
        segments.forEach(LogSegment::release);
    }
}
