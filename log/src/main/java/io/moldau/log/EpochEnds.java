package io.moldau.log;

import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.LogSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/// Finds how far the batches of a log prove that a leader epoch reached.
///
/// A follower derives its epochs from the batches that it copies. Where compaction or DeleteRecords removed the first
/// ones of an epoch, it records a late start. The previous epoch then ended somewhere in the gap before that start.
final class EpochEnds {

    private static final long NO_BATCH = -1;

    private EpochEnds() {}

    /// The offset after the last batch below `end`, but at least the local log start; `end` if a header is corrupt.
    ///
    /// @param end where the history says that the epoch ends
    /// @throws ClosedChannelException if a segment is no longer in the log
    static long proven(LogState log, int epoch, long end, ByteBuffer scratch) throws IOException {
        long found = NO_BATCH;
        for (int i = log.floor(end - 1); i >= 0 && found == NO_BATCH; i--) {
            LogSegment segment = log.segments()[i];
            if (!segment.tryRetain()) {
                throw new ClosedChannelException();
            }
            try {
                found = inSegment(log, i, epoch, end, segment.headers(scratch));
            } finally {
                segment.release();
            }
        }
        return Math.min(end, Math.max(found, log.view().localLogStartOffset()));
    }

    private static long inSegment(LogState log, int index, int epoch, long end, BatchHeader header) throws IOException {
        LogSegment segment = log.segments()[index];
        int size = log.sizeOf(index);
        long found = NO_BATCH;
        int position = segment.indexedPositionAtOrBefore(end - 1, size, header);
        while (header.moveTo(position, size)
                && header.baseOffset() >= Math.max(found, segment.baseOffset())
                && header.baseOffset() < end) {
            found = header.lastOffset() + 1;
            position = header.nextPosition();
        }
        // Corruption must not look like a gap: a follower may have the only intact copy.
        boolean intact = position == size
                || (header.moveTo(position, size)
                        && header.leaderEpoch() > epoch
                        && header.baseOffset() >= end
                        && header.lastOffset() < log.endOf(index));
        if (intact && found != NO_BATCH && found < end) {
            // The walk may have begun at a batch whose offset was lowered.
            var next = SegmentCheck.find(segment, found, size, log.endOf(index));
            intact = next.position() == position;
        }
        return intact ? found : end;
    }
}
