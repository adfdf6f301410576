package io.moldau.log.recovery;

import io.moldau.log.segment.BaseOffsets;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    /// Only a failure of the machine leaves zeros in a batch.
    private final boolean mayBeTorn;

    /// @param endOffset where the next segment begins, or [BaseOffsets#OPEN_END]
    TailScan(BatchScan scan, LogSegment segment, long endOffset, OpeningState known, ByteBuffer scratch) {
        this.scan = scan;
        this.segment = segment;
        this.offsets = new BaseOffsets(segment, segment.sizeInBytes(), endOffset, known.mayHaveGaps(), scratch);
        this.logStartOffset = known.logStartOffset();
        this.mayBeTorn = !known.complete();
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
            RecordBatch corrupt =
                    at < size ? CorruptBatch.reconstructFlipped(segment.file(), at, size, mayBeTorn) : null;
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
            // Zeros at the start of a batch can hide any offset, so only the next batch shows which it was.
            int intactBytes = Long.numberOfTrailingZeros(offset ^ batch.baseOffset()) / Byte.SIZE;
            boolean beginsWithZeros = batch.baseOffset() >>> (intactBytes * Byte.SIZE) == 0;
            if (mayBeTorn && beginsWithZeros && !offsets.isAt(nextPosition, offset + count)) {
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
