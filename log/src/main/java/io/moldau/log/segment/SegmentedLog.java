package io.moldau.log.segment;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log as background work sees it: segments to pin, and to replace with rewritten ones. Thread-safe.
public interface SegmentedLog {

    TopicPartition topicPartition();

    Uuid topicId();

    /// The segments as they are now. Opens the files; null if there are none. To be closed.
    @Nullable
    SegmentSet pinSegments();

    /// Whether offsets may be missing between the log's batches.
    default boolean mayHaveGaps() {
        return true;
    }

    /// A segment to write to. It is no part of the log until [#replace].
    LogSegment createCleaned(long baseOffset) throws IOException;

    /// Puts a rewritten segment, complete and fsynced, in the place of those it was made from. After a crash at
    /// any point the log has either them or it.
    ///
    /// @return false if the log has been truncated, shortened or deleted since, so that the result is worthless
    boolean replace(SegmentSet seen, List<LogSegment> old, LogSegment cleaned);

    /// Whether the log has been truncated, moved or deleted since.
    boolean hasChangedSince(SegmentSet seen);
}
