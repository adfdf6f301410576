package io.moldau.log.recovery;

import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.TransactionIndex;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares transaction indexes with the batches that they name. For a log without a digest, as after a power loss,
/// since those files have no checksum. Used by one thread.
final class AbortCheck {

    /// Each takes about five random reads, and a start waits for those of every log.
    private static final int MAX_ENTRIES = 16;

    private final List<LogSegment> segments;
    private final long fromOffset;
    private final long toOffset;
    private final ByteBuffer scratch;

    /// @param toOffset exclusive; batches outside the range may be torn
    AbortCheck(List<LogSegment> segments, long fromOffset, long toOffset, ByteBuffer scratch) {
        this.segments = segments;
        this.fromOffset = fromOffset;
        this.toOffset = toOffset;
        this.scratch = scratch;
    }

    /// Whether the entries fit, those of the newest segments first.
    boolean entriesFit() throws IOException {
        int left = MAX_ENTRIES;
        for (LogSegment segment : segments.reversed()) {
            var entries = segment.transactionIndex().cursor(fromOffset);
            for (var entry = entries.next(); entry != null && left > 0; entry = entries.next(), left--) {
                if (entry.lastOffset() < toOffset && !fits(entry)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Not its last stable offset: a Kafka follower writes that of the end of the fetch.
    private boolean fits(TransactionIndex.Entry entry) throws IOException {
        RecordBatch marker = batchWith(entry.lastOffset());
        RecordBatch first = batchWith(entry.firstOffset());
        return (marker == null || (marker.isControl() && marker.producerId() == entry.producerId()))
                && (first == null
                        || (first.baseOffset() == entry.firstOffset()
                                && !first.isControl()
                                && first.producerId() == entry.producerId()));
    }

    /// Its header; null if that offset was deleted or compacted.
    private @Nullable RecordBatch batchWith(long offset) throws IOException {
        if (offset < fromOffset) {
            return null;
        }
        LogSegment segment = LogDigest.from(segments, offset).getFirst();
        int position = segment.positionOf(offset, segment.sizeInBytes(), scratch);
        RecordBatch batch = position < 0 ? null : FilePayload.header(segment.file()::read, position);
        return batch != null && batch.baseOffset() <= offset ? batch : null;
    }
}
