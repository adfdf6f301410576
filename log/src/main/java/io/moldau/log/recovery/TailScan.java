package io.moldau.log.recovery;

import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scans the batches after the recovery point, up to the first that a crash has torn. Some of them may have been
/// fsynced and acknowledged, so one with a flipped bit does not end the scan if an intact one continues its offsets.
/// It stays in the file for a repair. Used by one thread.
final class TailScan {

    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final BatchScan scan;
    private final ByteBuffer scratch;

    TailScan(BatchScan scan, ByteBuffer scratch) {
        this.scan = scan;
        this.scratch = scratch;
    }

    /// Takes the batches in order.
    interface Reader {
        /// The offset after the last batch that it took.
        long nextOffset();

        int latestEpoch();

        /// @return false if the batch does not follow those before
        boolean visit(LogSegment segment, RecordBatch batch, int position) throws IOException;
    }

    /// @return where the batches end that the reader took
    int scan(LogSegment segment, int position, Reader reader) throws IOException {
        int size = segment.sizeInBytes();
        int at = position;
        while (true) {
            at = scan.scan(segment, at, size, true, (batch, start) -> {
                if (hasFlippedOffset(segment, batch, start, reader.nextOffset())) {
                    report(segment, start);
                    batch.setBaseOffset(reader.nextOffset());
                } else if (batch.partitionLeaderEpoch() > reader.latestEpoch()) {
                    correctEpoch(segment, batch, start, reader.latestEpoch());
                }
                return reader.visit(segment, batch, start);
            });
            RecordBatch corrupt = at < size ? CorruptBatch.reconstructFlipped(segment.file(), at, size) : null;
            if (corrupt == null
                    || !isIntactAt(segment, at + corrupt.sizeInBytes(), corrupt.nextOffset())
                    || !reader.visit(segment, corrupt, at)) {
                return at;
            }
            report(segment, at);
            at += corrupt.sizeInBytes();
        }
    }

    /// No checksum covers the offset. After a real gap, the next batch could not begin where this one would have ended.
    private boolean hasFlippedOffset(LogSegment segment, RecordBatch batch, int position, long expected)
            throws IOException {
        long wrongBits = batch.baseOffset() ^ expected;
        if (Long.bitCount(wrongBits) != 1) {
            return false;
        }
        var next = segment.headers(scratch);
        int wrongByte = Long.numberOfLeadingZeros(wrongBits) / Byte.SIZE;
        return next.moveTo(position + batch.sizeInBytes(), segment.sizeInBytes())
                && next.baseOffset() == expected + batch.lastOffsetDelta() + 1
                && !mayBeLowered(next, batch, segment.sizeInBytes())
                && !TornWrite.mayExplain(segment.file(), position, batch.sizeInBytes(), wrongByte);
    }

    /// Whether the next batch overlaps this one and would fit after it, so that it proves nothing. Moves the header.
    private static boolean mayBeLowered(BatchHeader next, RecordBatch batch, int size) throws IOException {
        long end = batch.nextOffset() + (next.lastOffset() - next.baseOffset() + 1);
        return next.baseOffset() < batch.nextOffset()
                && next.moveTo(next.nextPosition(), size)
                && next.baseOffset() >= end;
    }

    /// No checksum covers the epoch either. One that the next two batches do not reach must stay out of the history,
    /// or they would all count as corrupt.
    private void correctEpoch(LogSegment segment, RecordBatch batch, int position, int before) throws IOException {
        int epoch = batch.partitionLeaderEpoch();
        int size = segment.sizeInBytes();
        var next = segment.headers(scratch);
        if (!next.moveTo(position + batch.sizeInBytes(), size) || next.baseOffset() != batch.nextOffset()) {
            return;
        }
        int after = next.leaderEpoch();
        if (after < before
                || after >= epoch
                || (next.moveTo(next.nextPosition(), size) && next.leaderEpoch() >= epoch)) {
            return;
        }
        for (int candidate : new int[] {before, after}) {
            if (Integer.bitCount(candidate ^ epoch) == 1) {
                report(segment, position);
                batch.setPartitionLeaderEpoch(candidate);
                return;
            }
        }
    }

    private boolean isIntactAt(LogSegment segment, int position, long offset) throws IOException {
        return position
                < scan.scan(segment, position, segment.sizeInBytes(), true, (batch, at) -> {
                    return at == position && batch.baseOffset() == offset;
                });
    }

    private static void report(LogSegment segment, int position) {
        LOG.error(
                "A batch has a flipped bit; the batches after it are kept file={} position={}",
                segment.path(),
                position);
    }
}
