package io.moldau.log.scrub;

import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Appends another replica's batches to a segment that is not part of the log yet. Used by one thread.
final class FetchedBatches {

    static final long NOT_FETCHED = -1;

    /// Sees each batch that is appended.
    interface Visitor {
        void visit(RecordBatch batch) throws IOException;
    }

    private final SegmentedLog log;
    private final SoundRecords source;
    private final long logStartOffset;
    private final int indexIntervalBytes;
    private final CleaningPace pace;

    FetchedBatches(
            SegmentedLog log, SoundRecords source, long logStartOffset, int indexIntervalBytes, CleaningPace pace) {
        this.log = log;
        this.source = source;
        this.logStartOffset = logStartOffset;
        this.indexIntervalBytes = indexIntervalBytes;
        this.pace = pace;
    }

    /// Appends the batches between two offsets, except those below the log start, which no replica serves.
    ///
    /// @return the offset after the last one, `from` if there is none, or [#NOT_FETCHED]
    long append(long from, long upTo, LogSegment target, Visitor visitor) throws IOException {
        long next = from;
        try {
            while (Math.max(next, logStartOffset) < upTo) {
                ByteBuffer fetched = source.fetch(log, Math.max(next, logStartOffset), upTo);
                if (fetched == null
                        || fetched.remaining() > Integer.MAX_VALUE - target.sizeInBytes()
                        || !pace.spent(fetched.remaining())) {
                    return NOT_FETCHED;
                }
                if (!fetched.hasRemaining()) {
                    // The source has compacted the rest away.
                    break;
                }
                int position = target.sizeInBytes();
                var batches = new RecordBatches(fetched.duplicate());
                while (batches.tryNext() == RecordBatches.Step.BATCH) {
                    RecordBatch batch = batches.batch();
                    if (batch.baseOffset() < next) {
                        return NOT_FETCHED;
                    }
                    target.index(batch, position, indexIntervalBytes);
                    visitor.visit(batch);
                    position += batch.sizeInBytes();
                    next = batch.nextOffset();
                }
                write(target, fetched);
                target.limitUnsavedEntries();
            }
            return next;
        } finally {
            source.release();
        }
    }

    static void write(LogSegment target, ByteBuffer bytes) throws IOException {
        int size = bytes.remaining();
        target.write(bytes);
        target.publish(target.sizeInBytes() + size);
    }
}
