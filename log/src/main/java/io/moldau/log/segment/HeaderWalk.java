package io.moldau.log.segment;

import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads a segment's batch headers as they were written, for state that is derived from them. Verifies each batch and
/// corrects one wrong byte in memory, so that the corruption does not spread to indexes or leader epochs. Changes no
/// file. Used by one thread.
public final class HeaderWalk {

    private final LogSegment segment;
    private final int end;
    private final BatchHeader header;
    private final BaseOffsets offsets;
    private int position;
    private int nextPosition;
    private long baseOffset;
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
        this.header = segment.headers(scratch);
        this.offsets =
                new BaseOffsets(segment, end, endOffset, mayHaveGaps, ByteBuffer.allocate(RecordBatch.HEADER_SIZE));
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

    /// @return false at the end, and where no header can be found
    public boolean next() throws IOException {
        if (nextPosition >= end) {
            return false;
        }
        boolean plausible = header.moveTo(nextPosition, end);
        RecordBatch batch = plausible ? header.asBatch() : null;
        try {
            if (!plausible || !header.isCrcValid()) {
                RecordBatch corrected = CorruptBatch.reconstructLastFlushed(segment.file(), nextPosition, end);
                batch = corrected == null ? batch : corrected;
            }
        } catch (DiskException e) {
            // A bad sector among the records says nothing against the header. A fetch or the scrub reports it.
            e.throwUnlessReadError();
        }
        if (batch == null) {
            return false;
        }
        long count = batch.lastOffsetDelta() + 1L;
        position = nextPosition;
        nextPosition += batch.sizeInBytes();
        maxTimestamp = batch.maxTimestamp();
        leaderEpoch = batch.partitionLeaderEpoch();
        crc = (int) batch.crc();
        long corrected = offsets.correct(batch.baseOffset(), count, nextOffset, nextPosition);
        offsetsKnown &= corrected != BaseOffsets.UNKNOWN;
        baseOffset = Math.max(corrected, nextOffset);
        nextOffset = baseOffset + count;
        return true;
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
