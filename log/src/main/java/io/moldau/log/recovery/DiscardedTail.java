package io.moldau.log.recovery;

import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// What a recovery is about to remove from a log. A torn write cannot always be told from corrupt records that were
/// fsynced and acknowledged, so these bytes may be the only copy of such records.
///
/// @param position where they begin in `segment`
/// @param offset the one after the last valid batch
/// @param later the segments after it, which are removed whole
public record DiscardedTail(LogSegment segment, int position, long offset, List<LogSegment> later) {

    private static final int BUFFER_BYTES = 64 << 10;

    /// Bounds the search among values that look like batches.
    private static final int MAX_CANDIDATES = 64;

    /// Receives a tail before it is removed.
    @FunctionalInterface
    public interface Keeper {
        void keep(DiscardedTail tail) throws IOException;
    }

    /// Also true for an incomplete batch, as no checksum covers the length that makes it look so.
    public boolean mayHaveRecords() throws IOException {
        if (later.stream().anyMatch(it -> it.sizeInBytes() > 0)) {
            return true;
        }
        return bytesToCopy() >= RecordBatch.HEADER_SIZE && !isZeros();
    }

    /// Whether the first batch was written whole and became corrupt later. False in doubt.
    public boolean isCorrupt() throws IOException {
        try {
            return CorruptBatch.cannotBeTorn(segment.file(), position, segment.sizeInBytes())
                    || CorruptBatch.hasCorruptOffset(segment.file(), position, segment.sizeInBytes(), offset);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return false;
        }
    }

    /// Whether a batch with a valid checksum follows the torn one, which an unfinished append rarely leaves. True in
    /// doubt.
    public boolean hasIntactBatch() throws IOException {
        var scan = BatchScan.streaming(BUFFER_BYTES);
        try {
            for (LogSegment next : later) {
                if (hasIntactBatch(next, 0, scan)) {
                    return true;
                }
            }
            return hasIntactBatch(segment, position, scan);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return true;
        }
    }

    /// Tries every byte, because the torn batch may have lost its length.
    private boolean hasIntactBatch(LogSegment searched, int from, BatchScan scan) throws IOException {
        var buffer = ByteBuffer.allocate(BUFFER_BYTES + RecordBatch.HEADER_SIZE - 1);
        int size = searched.sizeInBytes();
        int candidates = 0;
        for (long start = from; start < size; start += BUFFER_BYTES) {
            int read = searched.file().read(buffer.clear(), start);
            for (int i = 0; i + RecordBatch.HEADER_SIZE <= read; i++) {
                int at = (int) start + i;
                if (isHeader(buffer, i, searched, size - at)
                        && (++candidates > MAX_CANDIDATES
                                || scan.scan(searched, at, size, true, (_, next) -> next == at) > at)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Strict enough to reject arrays of small integers in a value.
    private boolean isHeader(ByteBuffer buffer, int at, LogSegment searched, int bytesLeft) {
        if (buffer.get(at + RecordBatch.MAGIC_OFFSET) != RecordBatch.MAGIC_V2) {
            return false;
        }
        long size = (long) buffer.getInt(at + RecordBatch.LENGTH_OFFSET) + RecordBatch.LOG_OVERHEAD;
        int records = buffer.getInt(at + RecordBatch.RECORD_COUNT_OFFSET);
        return buffer.getLong(at) >= offset
                && searched.canHold(buffer.getLong(at))
                && size > RecordBatch.HEADER_SIZE
                && size <= bytesLeft
                && buffer.get(at + RecordBatch.ATTRIBUTES_OFFSET) == 0
                && records > 0
                && records <= buffer.getInt(at + RecordBatch.LAST_OFFSET_DELTA_OFFSET) + 1L;
    }

    private boolean isZeros() throws IOException {
        var buffer = ByteBuffer.allocate(BUFFER_BYTES);
        var zeros = ByteBuffer.allocate(BUFFER_BYTES);
        for (long at = position; at < segment.sizeInBytes(); at += BUFFER_BYTES) {
            int read = segment.file().read(buffer.clear(), at);
            if (!buffer.flip().equals(zeros.limit(read))) {
                return false;
            }
        }
        return true;
    }

    /// Of the first segment. The others can be renamed.
    public int bytesToCopy() {
        return segment.sizeInBytes() - position;
    }
}
