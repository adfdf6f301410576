package io.moldau.log.clean;

import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The segments that a compaction still needs. An open file keeps its disk space after it is deleted, so pinning all
/// of them to the end would need free space for a second copy of the log. For one thread.
public final class PinnedSegments implements AutoCloseable {
    private final SegmentSet view;
    private final List<LogSegment> remaining;

    /// @param view closed through this object only
    public PinnedSegments(SegmentSet view) {
        this.view = view;
        this.remaining = new ArrayList<>(view.segments());
    }

    SegmentSet view() {
        return view;
    }

    /// A live view.
    List<LogSegment> remaining() {
        return Collections.unmodifiableList(remaining);
    }

    void releaseFirst(int count) {
        List<LogSegment> first = remaining.subList(0, count);
        List<LogSegment> released = List.copyOf(first);
        first.clear();
        released.forEach(LogSegment::release);
    }

    @Override
    public void close() {
        releaseFirst(remaining.size());
    }
}
