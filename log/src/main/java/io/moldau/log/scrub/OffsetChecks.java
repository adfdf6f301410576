package io.moldau.log.scrub;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.recovery.BatchScan;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import java.nio.ByteBuffer;

/// Verifies base offsets for a compaction, whose new indexes would confirm a corrupt one. A corrupt leader epoch stays
/// detectable, so it does not stop compaction. For one scan at a time.
public final class OffsetChecks {

    private final SegmentSet view;
    private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);

    public OffsetChecks(SegmentSet view) {
        this.view = view;
    }

    /// Advances with the scan, so that it reads from the page cache and at the scan's pace.
    public BatchScan.Visitor of(LogSegment segment) {
        int index = view.segments().indexOf(segment);
        var bounds = new SegmentCheck.Bounds(view.sizeOf(index), view.endOf(index), LeaderEpochHistory.EMPTY);
        var check = new SegmentCheck(segment, bounds, buffer);
        return (_, position) -> {
            while (check.nextPosition() <= position) {
                if (!check.next()) {
                    return false;
                }
            }
            return true;
        };
    }
}
