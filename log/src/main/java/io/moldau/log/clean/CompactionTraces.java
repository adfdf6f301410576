package io.moldau.log.clean;

import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Finds compacted records by their batch headers. A follower does not know how far its leader had compacted.
public final class CompactionTraces {

    private CompactionTraces() {}

    /// A replica that has copied a compacted log can have gaps there, or the marker of an aborted transaction without
    /// its records and so without an index entry. Reads the disk.
    public static boolean mayExistInActiveSegment(SegmentSet log) throws IOException {
        LogSegment active = log.segments().getLast();
        BatchHeader header = active.headers(ByteBuffer.allocate(4096));
        for (int at = 0; header.moveTo(at, log.activeSize()); at = header.nextPosition()) {
            if (header.isControl()) {
                return true;
            }
        }
        return existFrom(log, active.baseOffset());
    }

    /// Whether records are missing from that offset on. Reads the disk.
    public static boolean existFrom(SegmentSet log, long from) throws IOException {
        ByteBuffer scratch = ByteBuffer.allocate(4096);
        long next = from;
        for (int i = 0; i < log.segments().size(); i++) {
            if (log.endOf(i) <= from) {
                continue;
            }
            BatchHeader header = log.segments().get(i).headers(scratch);
            for (int at = 0; header.moveTo(at, log.sizeOf(i)); at = header.nextPosition()) {
                if (header.lastOffset() < from) {
                    continue;
                }
                if (header.baseOffset() > next || header.recordCount() <= header.lastOffset() - header.baseOffset()) {
                    return true;
                }
                next = header.lastOffset() + 1;
            }
        }
        return false;
    }
}
