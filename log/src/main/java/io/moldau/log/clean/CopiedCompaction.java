package io.moldau.log.clean;

import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Finds out whether a follower has copied records that its leader had compacted. Nothing stores that.
public final class CopiedCompaction {

    private CopiedCompaction() {}

    /// Whether records are missing where this replica has not compacted. Reads the batch headers there.
    public static boolean isIn(SegmentSet log, ByteBuffer scratch) throws IOException {
        long from = Math.max(log.cleanedUpTo(), log.localLogStartOffset());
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
