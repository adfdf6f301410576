package io.moldau.log.segment;

import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads a segment's batch headers as they were written, for state that is derived from them. Verifies a batch unless
/// the next one continues it, and corrects one wrong byte in memory, so that the corruption does not spread to indexes
/// or leader epochs. Changes no file. Used by one thread.
public final class HeaderWalk {

    private final LogSegment segment;
    private final int end;
    private final long endOffset;
    private final BatchHeader header;
    private final BaseOffsets offsets;
    private int verifyFrom = Integer.MAX_VALUE;
    private int position;
    private int nextPosition;
    private long baseOffset;
    private long count;
    private long nextOffset;
    private long maxTimestamp;
    private int leaderEpoch;
    private int crc;
    private boolean offsetsKnown = true;

    /// @param end up to which byte the segment counts
    /// @param endOffset the offset after that byte, or [BaseOffsets#OPEN_END]
    public HeaderWalk(LogSegment segment, int end, long endOffset, ByteBuffer scratch) {
        this(segment, end, endOffset, true, scratch);
    }

    /// @param mayHaveGaps false if each batch is known to adjoin the previous one
    public HeaderWalk(LogSegment segment, int end, long endOffset, boolean mayHaveGaps, ByteBuffer scratch) {
        this.segment = segment;
        this.end = end;
        this.endOffset = endOffset;
        this.header = segment.headers(scratch);
        this.offsets = new BaseOffsets(segment, end, endOffset, mayHaveGaps);
        this.nextOffset = segment.baseOffset();
    }

    /// Begins at the batch of an index entry, unless that batch contradicts the entry.
    public HeaderWalk from(LogSegment.IndexEntry entry) throws IOException {
        if (header.moveTo(entry.position(), end) && header.lastOffset() == entry.lastOffset()) {
            nextPosition = entry.position();
            nextOffset = header.baseOffset();
        }
        return this;
    }

    /// Verifies every batch from that byte on. Only the checksum shows a wrong timestamp.
    HeaderWalk verifyingFrom(int firstPosition) {
        verifyFrom = firstPosition;
        return this;
    }

    /// @return false at the end, and where no header can be found
    public boolean next() throws IOException {
        if (nextPosition >= end) {
            return false;
        }
        int start = nextPosition;
        boolean found = header.moveTo(start, end);
        if (found) {
            take(header.asBatch(), start);
        }
        try {
            if (!found || !isIntact()) {
                RecordBatch corrected = CorruptBatch.reconstructLastFlushed(segment.file(), start, end);
                if (corrected != null) {
                    take(corrected, start);
                    found = true;
                }
            }
        } catch (DiskException e) {
            // A bad sector among the records says nothing against the header. A fetch or the scrub reports it.
            e.throwUnlessReadError();
        }
        if (found) {
            long offset = offsets.correct(baseOffset, count, nextOffset, nextPosition);
            offsetsKnown &= offset != BaseOffsets.UNKNOWN;
            baseOffset = Math.max(offset, nextOffset);
            nextOffset = baseOffset + count;
        }
        return found;
    }

    private void take(RecordBatch batch, int start) {
        position = start;
        nextPosition = start + batch.sizeInBytes();
        baseOffset = batch.baseOffset();
        count = batch.lastOffsetDelta() + 1L;
        maxTimestamp = batch.maxTimestamp();
        leaderEpoch = batch.partitionLeaderEpoch();
        crc = (int) batch.crc();
    }

    private boolean isIntact() throws IOException {
        if (position >= verifyFrom || header.hasRecordsInMemory()) {
            return header.isCrcValid();
        }
        long following = nextPosition == end ? endOffset : header.moveTo(nextPosition, end) ? header.baseOffset() : -1;
        return following == baseOffset + count || (header.moveTo(position, end) && header.isCrcValid());
    }

    /// False from the first batch on whose offset could not be corrected. The offsets are then a lower bound.
    public boolean offsetsKnown() {
        return offsetsKnown;
    }

    public int position() {
        return position;
    }

    public int nextPosition() {
        return nextPosition;
    }

    public long baseOffset() {
        return baseOffset;
    }

    public long nextOffset() {
        return nextOffset;
    }

    public long maxTimestamp() {
        return maxTimestamp;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    int crc() {
        return crc;
    }
}
