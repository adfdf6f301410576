package io.moldau.log.recovery;

import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;

/// The file `moldau-gaps` of a partition: up to which offset a gap between two segments is no loss.
///
/// Apache Kafka's compaction leaves such gaps, and ours does not. Only adopted logs that have one get the file.
public final class SegmentGaps {

    private SegmentGaps() {}

    /// The base offset of the last segment that follows such a gap; 0 if there is none or the file is corrupt.
    static long read(LogStorage storage, Path directory) throws IOException {
        return OffsetFile.GAPS.read(storage, directory);
    }

    /// Whether a gap before the segment with that base offset is no loss.
    public static boolean allowsBefore(LogStorage storage, Path directory, long baseOffset) throws IOException {
        return baseOffset <= read(storage, directory);
    }

    /// From now on only gaps up to the segment with that base offset are no loss. All earlier segments must be fsynced,
    /// because recovery no longer notices that one has lost its end. Durable on return.
    public static void allowUpTo(LogStorage storage, Path directory, long baseOffset) throws IOException {
        OffsetFile.GAPS.write(storage, directory, baseOffset);
    }
}
