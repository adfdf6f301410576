package io.moldau.log.recovery;

import io.moldau.log.segment.LogSegment;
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
