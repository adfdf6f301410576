package io.moldau.log.recovery;

import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.TransactionIndex;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies a log's transaction indexes, which have no checksum: by a digest from the journal, and where there is
/// none, as for an adopted log, by the batches that some entries name. Used by one thread.
final class AbortCheck {

    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    /// Each takes about five random reads, and a start waits for those of every log.
    private static final int MAX_ENTRIES = 16;

    private final LogStorage storage;
    private final List<LogSegment> segments;
    private final OpeningState known;
    private final long fromOffset;
    private final ByteBuffer scratch;

    /// @param segments at least one
    AbortCheck(LogStorage storage, List<LogSegment> segments, OpeningState known, ByteBuffer scratch) {
        this.storage = storage;
        this.segments = segments;
        this.known = known;
        this.fromOffset = Math.max(known.logStartOffset(), segments.getFirst().baseOffset());
        this.scratch = scratch;
    }

    /// @return false if they must be rebuilt from the records
    boolean indexesAreIntact() throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            LogSegment segment = segments.get(i);
            // An entry beyond the segment is from before a truncation.
            long endOffset = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : Long.MAX_VALUE;
            if (!Boolean.TRUE.equals(DerivedFiles.read(storage, () -> segment.transactionIndexIsSound(endOffset)))) {
                LOG.warn(
                        "Corrupt transaction index, rebuilding it file={}",
                        segment.transactionIndex().path());
                return false;
            }
        }
        LogDigest all = known.digest();
        AbortDigest digest = all == null
                ? known.flushedAborts()
                : new AbortDigest(all.logStartOffset(), known.soundUpTo(), all.aborted());
        boolean intact = digest == null
                ? entriesFit()
                : digest.matches(segments) && (digest.endOffset() == known.soundUpTo() || entriesFit());
        if (!intact) {
            LOG.warn(
                    "The transaction indexes have changed, rebuilding them directory={}",
                    segments.getFirst().path().getParent());
        }
        return intact;
    }

    /// Those of the newest segments first. Batches at and after the sound offset may be torn.
    private boolean entriesFit() throws IOException {
        int left = MAX_ENTRIES;
        for (LogSegment segment : segments.reversed()) {
            var entries = segment.transactionIndex().cursor(fromOffset);
            for (var entry = entries.next();
                    entry != null && entry.lastOffset() < known.soundUpTo() && left > 0;
                    entry = entries.next(), left--) {
                if (!fits(entry)) {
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
