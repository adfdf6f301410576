package io.moldau.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Corrects a base offset with one flipped bit from the batches around it, since no checksum covers that field. An
/// offset that fits between its neighbors is never changed: it may follow a compaction gap. Used by one thread.
public final class BaseOffsets {

    /// The batch does not fit, and no single flipped bit explains that better than all others.
    public static final long UNKNOWN = -1;

    /// As an end offset: nothing is known about what follows.
    public static final long OPEN_END = Long.MAX_VALUE;

    private static final int NO_FIT = -1;
    private static final int NO_GAPS = 2;

    /// Small batches with many gaps share a read.
    private static final int CHUNK_BYTES = 2 << 10;

    private record Span(long offset, long count) {
        long end() {
            return offset + count;
        }
    }

    private final LogSegment segment;
    private final int end;
    private final long endOffset;
    private final boolean mayHaveGaps;
    private final BatchHeader header;

    /// @param end up to which byte the segment counts
    /// @param endOffset the offset after that byte, or [#OPEN_END]
    public BaseOffsets(LogSegment segment, int end, long endOffset, boolean mayHaveGaps) {
        this.segment = segment;
        this.end = end;
        this.endOffset = endOffset;
        this.mayHaveGaps = mayHaveGaps;
        this.header = segment.headers(ByteBuffer.allocate(CHUNK_BYTES));
    }

    /// The offset with which a batch was written, or [#UNKNOWN].
    ///
    /// @param stated the one in its header
    /// @param count how many offsets it spans
    /// @param previousEnd where the previous batch ends
    /// @param nextPosition the byte after the batch
    public long correct(long stated, long count, long previousEnd, int nextPosition) throws IOException {
        if (stated == previousEnd) {
            return stated;
        }
        var batch = new Span(stated, count);
        boolean hasNext = header.moveTo(nextPosition, end);
        Span next = hasNext
                ? new Span(header.baseOffset(), header.lastOffset() - header.baseOffset() + 1)
                : new Span(nextPosition == end ? endOffset : OPEN_END, 0);
        if (next.offset() < previousEnd + count) {
            // It is wrong wherever this batch belongs.
            next = new Span(OPEN_END, 0);
        }
        if (fit(previousEnd, batch, next.offset()) != NO_FIT) {
            return stated;
        }
        long third = next.count() > 0 ? offsetAt(header.nextPosition()) : OPEN_END;
        return likeliest(previousEnd, batch, next, third);
    }

    private long offsetAt(int position) throws IOException {
        return header.moveTo(position, end) ? header.baseOffset() : position == end ? endOffset : OPEN_END;
    }

    /// Of two batches that overlap, either can be wrong. Among several offsets, the one with the fewest gaps wins.
    private long likeliest(long previousEnd, Span batch, Span next, long third) {
        long corrected = UNKNOWN;
        int candidates = 0;
        int ifBatchFlipped = NO_FIT;
        int ifNextFlipped = NO_FIT;
        boolean nextMayBeFlipped = next.count() > 0 && fit(previousEnd, batch, OPEN_END) != NO_FIT;
        for (int bit = 0; bit < Long.SIZE; bit++) {
            var moved = new Span(batch.offset() ^ (1L << bit), batch.count());
            int fit = fit(previousEnd, moved, next.offset());
            candidates += fit == NO_FIT ? 0 : 1;
            if (fit > ifBatchFlipped) {
                ifBatchFlipped = fit;
                corrected = moved.offset();
            }
            if (nextMayBeFlipped) {
                var movedNext = new Span(next.offset() ^ (1L << bit), next.count());
                ifNextFlipped = Math.max(ifNextFlipped, fit(batch.end(), movedNext, third));
            }
        }
        // A guess between two batches is repaired later. One at the end would move the log's end.
        if (candidates == 0 || (candidates > 1 && ifBatchFlipped == 0 && next.offset() == OPEN_END)) {
            return nextMayBeFlipped ? batch.offset() : UNKNOWN;
        }
        // A torn write can have zeroed the first bytes of the next offset.
        if (nextMayBeFlipped
                && ifBatchFlipped < NO_GAPS
                && leadingZeroBytes(next.offset()) > leadingZeroBytes(batch.end())) {
            return batch.offset();
        }
        // Before a third batch, both stay suspects. A guess for this one could have the index confirm the other.
        if (ifNextFlipped > ifBatchFlipped || (ifNextFlipped != NO_FIT && third != OPEN_END)) {
            return batch.offset();
        }
        return ifNextFlipped == ifBatchFlipped ? UNKNOWN : corrected;
    }

    private static int leadingZeroBytes(long offset) {
        return Long.numberOfLeadingZeros(offset) / Byte.SIZE;
    }

    /// On how many sides the batch has no gap, or [#NO_FIT].
    private int fit(long from, Span batch, long to) {
        boolean fits = (mayHaveGaps ? batch.offset() >= from : batch.offset() == from)
                && segment.canHold(batch.offset())
                && segment.canHold(batch.end() - 1)
                && batch.end() <= to;
        return fits ? (batch.offset() == from ? 1 : 0) + (batch.end() == to ? 1 : 0) : NO_FIT;
    }
}
