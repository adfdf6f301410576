package io.moldau.log.recovery;

import io.moldau.log.segment.BaseOffsets;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.HeaderWalk;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Finds the byte of a segment at which the records end that need no check. A corrupt header before that byte must
/// neither move the log's end nor have later batches truncated. Used by one thread.
final class VerifiedEnd {

    private final LogSegment segment;
    private final boolean isLast;
    private final OpeningState known;
    private final BatchFinder finder;
    private final ByteBuffer scratch;
    private final int size;

    /// @param isLast whether it is the log's last segment
    VerifiedEnd(LogSegment segment, boolean isLast, OpeningState known, BatchFinder finder, ByteBuffer scratch) {
        this.segment = segment;
        this.isLast = isLast;
        this.known = known;
        this.finder = finder;
        this.scratch = scratch;
        this.size = segment.sizeInBytes();
    }

    /// The end offset of a log that was closed cleanly, -1 if its last segment does not end with a whole batch.
    long ofCleanLog() throws IOException {
        segment.loadIndexesForAppends(scratch);
        var header = segment.headers(scratch);
        int position = segment.lastIndexedPosition();
        long end = segment.baseOffset();
        while (header.moveTo(position, size)) {
            end = header.lastOffset() + 1;
            position = header.nextPosition();
        }
        if (end != known.soundUpTo() && known.logStartOffset() <= known.soundUpTo() && endOfKnownBatch() == size) {
            // Readers find the corruption, and have it repaired.
            return known.soundUpTo();
        }
        if (known.gapsAreLosses() && end > known.soundUpTo() && position == size) {
            throw new CorruptLogException("'" + segment.path() + "' ends with offset " + (end - 1)
                    + ", but the log ended at "
                    + known.soundUpTo()
                    + " and was not written since: the offset of its last batch is corrupt, or the file belongs"
                    + " to another partition. " + LogLoader.REMEDY);
        }
        // A raised length can end with the file, and hide later batches that recovery finds.
        boolean isShort = Math.max(end, known.logStartOffset()) < known.durableUpTo();
        return position == size && !isShort ? end : -1;
    }

    /// Where checking must begin: at the batch that holds the first offset not known to be sound.
    ///
    /// It is found from the last sound offset, because headers and index entries after that one may be torn.
    Boundary before(long firstInDoubt) throws IOException {
        if (firstInDoubt <= segment.baseOffset()) {
            return new Boundary(0, segment.baseOffset());
        }
        var found = finder.find(segment, firstInDoubt - 1, size, BaseOffsets.OPEN_END);
        var header = segment.headers(scratch);
        boolean hasIntact = header.moveTo(found.intactPosition(), size);
        long intactFrom = hasIntact ? header.baseOffset() : -1;
        if (found.isIntact(size) && hasIntact && header.lastOffset() + 1 == firstInDoubt) {
            return new Boundary(header.nextPosition(), firstInDoubt);
        }
        int knownEnd = firstInDoubt == known.soundUpTo() ? endOfKnownBatch() : -1;
        if (knownEnd >= 0) {
            return new Boundary(knownEnd, firstInDoubt);
        }
        if (!found.isIntact(size) && intactFrom == firstInDoubt) {
            return new Boundary(found.intactPosition(), firstInDoubt);
        }
        // The batch that holds the log start may be torn, and its header then says that it ends too early.
        boolean mayBeTorn = !found.isIntact(size) && firstInDoubt == known.logStartOffset();
        if (!mayBeTorn && byCorrectedHeaders(firstInDoubt) instanceof Boundary boundary) {
            return boundary;
        }
        return found.isIntact(size) && intactFrom < firstInDoubt
                ? new Boundary(found.position(), intactFrom)
                : new Boundary(0, segment.baseOffset());
    }

    /// Null if corruption of several bytes, or the end of the file, comes first.
    private @Nullable Boundary byCorrectedHeaders(long firstInDoubt) throws IOException {
        var walk = new HeaderWalk(segment, size, BaseOffsets.OPEN_END, known.mayHaveGaps(), scratch);
        var entry = segment.entryAtOrBefore(firstInDoubt - 1);
        if (entry != null) {
            walk.from(entry);
        }
        long previousEnd = walk.nextOffset();
        while (walk.next()) {
            if (walk.nextOffset() == firstInDoubt || hasMovedFrom(firstInDoubt, walk, previousEnd, entry)) {
                return new Boundary(walk.nextPosition(), firstInDoubt);
            }
            if (walk.nextOffset() > firstInDoubt) {
                return new Boundary(
                        walk.position(), walk.baseOffset() < firstInDoubt ? walk.baseOffset() : previousEnd);
            }
            previousEnd = walk.nextOffset();
        }
        return null;
    }

    /// Whether the batch ended at that offset before its base offset was corrupted, which only a later batch could
    /// have shown.
    private boolean hasMovedFrom(long end, HeaderWalk batch, long previousEnd, LogSegment.@Nullable IndexEntry entry)
            throws IOException {
        long baseOffset = end - (batch.nextOffset() - batch.baseOffset());
        if (!endedAt(end)
                || baseOffset < previousEnd
                || (baseOffset > previousEnd && Long.bitCount(baseOffset ^ batch.baseOffset()) != 1)) {
            return false;
        }
        // Compaction may have removed the batch that ended there. It then indexed the one after the gap.
        return new LogSegment.IndexEntry(batch.position(), end - 1).equals(entry)
                || (batch.nextOffset() > end && (isLast || !known.mayHaveGaps()) && !isIndexed(batch));
    }

    private boolean isIndexed(HeaderWalk batch) throws IOException {
        return new LogSegment.IndexEntry(batch.position(), batch.nextOffset() - 1)
                .equals(segment.entries().at(batch.position()));
    }

    /// Whether a batch once ended at that offset. The log start can lie within one.
    private boolean endedAt(long offset) {
        return known.gapsAreLosses() && offset == known.soundUpTo() && offset > known.logStartOffset();
    }

    /// The byte after the batch with which the journal saw the log end; -1 if the segment does not have it.
    private int endOfKnownBatch() throws IOException {
        var digest = known.digest();
        if (!known.gapsAreLosses() || digest == null || digest.activeBaseOffset() != segment.baseOffset()) {
            return -1;
        }
        int position = digest.lastBatchPosition();
        RecordBatch batch = position < 0 ? null : lastBatchOf(segment, digest);
        if (batch == null) {
            return -1;
        }
        long baseOffset = known.soundUpTo() - batch.lastOffsetDelta() - 1;
        boolean isTheSame = Long.bitCount(batch.baseOffset() ^ baseOffset) <= 1
                || !FilePayload.isCrcValid(segment.file()::read, position, batch.sizeInBytes());
        // Compaction can have moved a later batch with the same content to that byte.
        boolean isLater = !isLast
                && batch.baseOffset() != baseOffset
                && segment.entries().at(position) instanceof LogSegment.IndexEntry entry
                && entry.lastOffset() == batch.lastOffset();
        return isTheSame && !isLater ? position + batch.sizeInBytes() : -1;
    }

    /// The header of the batch that the digest names, with one wrong byte corrected; null if another one is there.
    static @Nullable RecordBatch lastBatchOf(LogSegment segment, LogDigest digest) throws IOException {
        RecordBatch batch =
                CorruptBatch.reconstructLastFlushed(segment.file(), digest.lastBatchPosition(), segment.sizeInBytes());
        return batch != null && Integer.bitCount((int) batch.crc() ^ digest.lastBatchCrc()) <= 1 ? batch : null;
    }
}
