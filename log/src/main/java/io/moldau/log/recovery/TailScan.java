package io.moldau.log.recovery;

import io.moldau.log.segment.BaseOffsets;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scans a segment's batches after the recovery point, up to the first that a crash has torn. Some of them may have
/// been fsynced and acknowledged, so one with a flipped bit does not end the scan. It stays in the file for a repair.
/// Used by one thread.
final class TailScan {

    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final BatchScan scan;
    private final LogSegment segment;
    private final BaseOffsets offsets;
    private final long logStartOffset;
    private final boolean mayHaveGaps;

    /// @param endOffset where the next segment begins, or [BaseOffsets#OPEN_END]
    TailScan(BatchScan scan, LogSegment segment, long endOffset, OpeningState known) {
        this.scan = scan;
        this.segment = segment;
        this.offsets = new BaseOffsets(segment, segment.sizeInBytes(), endOffset, known.mayHaveGaps());
        this.logStartOffset = known.logStartOffset();
        this.mayHaveGaps = known.mayHaveGaps();
    }

    /// Takes the batches in order.
    interface Reader {
        /// The offset after the last batch that it took.
        long nextOffset();

        void visit(LogSegment segment, RecordBatch batch, int position) throws IOException;
    }

    /// @return where the batches end that the reader took
    int scan(int position, Reader reader) throws IOException {
        int size = segment.sizeInBytes();
        int at = position;
        while (true) {
            at = scan.scan(segment, at, size, true, (batch, start) -> visit(batch, start, reader));
            RecordBatch corrupt = at < size ? CorruptBatch.reconstructFlipped(segment.file(), at, size) : null;
            if (corrupt == null || isDeletedEnd(corrupt, at) || !visit(corrupt, at, reader)) {
                return at;
            }
            report(at);
            at += corrupt.sizeInBytes();
        }
    }

    /// No record is lost with it, and it would stay in front of later appends.
    private boolean isDeletedEnd(RecordBatch batch, int position) {
        return batch.nextOffset() <= logStartOffset && position + batch.sizeInBytes() == segment.sizeInBytes();
    }

    /// @return false if the batch does not follow those before
    private boolean visit(RecordBatch batch, int position, Reader reader) throws IOException {
        long count = batch.lastOffsetDelta() + 1L;
        int nextPosition = position + batch.sizeInBytes();
        long offset = offsets.correct(batch.baseOffset(), count, reader.nextOffset(), nextPosition);
        if (offset == BaseOffsets.UNKNOWN || !segment.canHold(offset + batch.lastOffsetDelta())) {
            return false;
        }
        if (offset != batch.baseOffset()) {
            // A power loss can zero the start of a batch, which hides its offset. Any log may have gaps after one.
            int intactBytes = Long.numberOfTrailingZeros(offset ^ batch.baseOffset()) / Byte.SIZE;
            boolean beginsWithZeros = batch.baseOffset() >>> (intactBytes * Byte.SIZE) == 0;
            if (mayHaveGaps && beginsWithZeros) {
                return false;
            }
            report(position);
            batch.setBaseOffset(offset);
        }
        reader.visit(segment, batch, position);
        return true;
    }

    private void report(int position) {
        LOG.error("A batch has a flipped bit, and is kept for a repair file={} position={}", segment.path(), position);
    }
}
