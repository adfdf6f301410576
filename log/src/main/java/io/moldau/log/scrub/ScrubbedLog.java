package io.moldau.log.scrub;

import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.segment.SegmentedLog;
import java.util.List;

/// A log that takes the findings of a scrub.
public interface ScrubbedLog extends SegmentedLog {

    /// Takes note of what a check of a segment found, unless the log was truncated or the segment replaced
    /// since.
    void damaged(SegmentSet seen, LogSegment segment, List<Damage> found);
}
