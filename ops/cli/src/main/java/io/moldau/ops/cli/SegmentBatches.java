package io.moldau.ops.cli;

import io.moldau.log.storage.LogFile;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads batches from a segment file that may be corrupt and have no index.
final class SegmentBatches {

    /// A batch is read as a whole to check it; one that says to be larger is not believed.
    private static final int LARGEST_BATCH = 48 << 20;

    private static final int CHUNK_BYTES = 64 << 10;

    private SegmentBatches() {}

    /// Null if no whole batch with a plausible header begins there.
    static @Nullable ByteBuffer at(LogFile file, long position, long end) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
        if (file.read(head, position) < RecordBatch.HEADER_SIZE) {
            return null;
        }
        int length = head.getInt(RecordBatch.LENGTH_OFFSET);
        if (head.get(RecordBatch.MAGIC_OFFSET) != RecordBatch.MAGIC_V2
                || length < RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD
                || length > LARGEST_BATCH
                || length > end - position - RecordBatch.LOG_OVERHEAD
                || head.getInt(RecordBatch.LAST_OFFSET_DELTA_OFFSET) < 0) {
            return null;
        }
        ByteBuffer whole = ByteBuffer.allocate(length + RecordBatch.LOG_OVERHEAD);
        return file.read(whole, position) < whole.capacity() ? null : whole.flip();
    }

    /// The first position in the range at which a batch with a valid checksum begins, else `to`. A record's value that
    /// holds a batch is found too.
    static long nextIntact(LogFile file, long from, long to) throws IOException {
        var chunk = ByteBuffer.allocate(CHUNK_BYTES + RecordBatch.HEADER_SIZE);
        for (long start = from; start < to; start += CHUNK_BYTES) {
            int headers = file.read(chunk.clear(), start) - RecordBatch.HEADER_SIZE + 1;
            for (int i = 0; i < headers && start + i < to; i++) {
                if (mayBeHeader(chunk, i)
                        && at(file, start + i, file.size()) instanceof ByteBuffer batch
                        && RecordBatch.at(batch).isCrcValid()) {
                    return start + i;
                }
            }
        }
        return to;
    }

    /// Spares most bytes a read of megabytes.
    private static boolean mayBeHeader(ByteBuffer chunk, int at) {
        int records = chunk.getInt(at + RecordBatch.RECORD_COUNT_OFFSET);
        return chunk.get(at + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                && chunk.getLong(at + RecordBatch.BASE_OFFSET_OFFSET) >= 0
                && chunk.get(at + RecordBatch.ATTRIBUTES_OFFSET) == 0
                && records >= 0
                && records - 1 <= chunk.getInt(at + RecordBatch.LAST_OFFSET_DELTA_OFFSET);
    }
}
