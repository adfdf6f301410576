package io.moldau.log.recovery;

import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Decides for one load of a log whether a gap between two segments is Kafka's ([SegmentGaps]) or a loss.
final class GapCheck {

    private final LogStorage storage;
    private final Path directory;
    private final OpeningState known;
    private final List<LogSegment> segments;
    private final ByteBuffer scratch;
    private final BatchFinder finder;
    private long gapsUpTo;

    /// @param segments the loader's list, which recovery may shorten
    GapCheck(
            LogStorage storage,
            Path directory,
            OpeningState known,
            List<LogSegment> segments,
            ByteBuffer scratch,
            BatchFinder finder)
            throws IOException {
        this.storage = storage;
        this.directory = directory;
        this.known = known;
        this.segments = segments;
        this.scratch = scratch;
        this.finder = finder;
        this.gapsUpTo = segments.size() > 1 ? SegmentGaps.read(storage, directory) : 0;
    }

    boolean isKnownBefore(LogSegment segment) {
        return segment.baseOffset() <= gapsUpTo;
    }

    /// @param checkFrom from where recovery checks every batch of a log that is not clean
    /// @return the base offset of the last segment after a gap that is no loss, 0 if there is none
    long refuseLosses(long checkFrom) throws IOException {
        long lastGap = 0;
        for (int i = 0; i + 1 < segments.size(); i++) {
            var segment = segments.get(i);
            var next = segments.get(i + 1);
            if (!known.clean() && next.baseOffset() > checkFrom) {
                // What was lost there, recovery finds out.
                break;
            }
            if (!mustMeet(segment, next)) {
                continue;
            }
            long end = segment.endOffsetIfWhole(scratch);
            if (end >= 0 && end < next.baseOffset() && isHarmlessGapBefore(next)) {
                lastGap = next.baseOffset();
            } else if (end != next.baseOffset() && !endsIntactAt(segment, next.baseOffset())) {
                throw gapBetween(segment, next);
            }
        }
        return lastGap;
    }

    /// A corrupt header hides the end of the segment, but no file is missing then.
    private boolean endsIntactAt(LogSegment segment, long endOffset) throws IOException {
        int size = segment.sizeInBytes();
        var found = finder.find(segment, endOffset - 1, size, endOffset);
        var header = new BatchHeader(segment.file(), scratch);
        boolean plausible = header.moveTo(found.position(), size);
        if (found.isIntact(size)) {
            return plausible && header.nextPosition() == size;
        }
        // Of two batches that overlap, both are in the range.
        return isLastBatch(segment, found.position(), endOffset)
                || (plausible
                        && found.intactPosition() == size
                        && isLastBatch(segment, header.nextPosition(), endOffset));
    }

    /// Whether it ends the file, and at that offset. One wrong bit of its offset must be its only fault.
    private static boolean isLastBatch(LogSegment segment, int position, long endOffset) throws IOException {
        return CorruptBatch.reconstruct(segment.file(), position, segment.sizeInBytes()) instanceof RecordBatch last
                && position + last.sizeInBytes() == segment.sizeInBytes()
                && (last.nextOffset() == endOffset
                        || (Long.bitCount(last.baseOffset() ^ (endOffset - 1 - last.lastOffsetDelta())) == 1
                                && FilePayload.isCrcValid(segment.file()::read, position, last.sizeInBytes())));
    }

    /// Earlier releases did not note Kafka's gaps. The digest then shows whether these are still the adopted files.
    private boolean isHarmlessGapBefore(LogSegment next) throws IOException {
        var digest = known.digest();
        return next.baseOffset() <= gapsUpTo
                || (known.mayHaveGaps()
                        && digest != null
                        && digest.sealed() != LogDigest.SEALED_UNKNOWN
                        && next.baseOffset() <= digest.activeBaseOffset()
                        && wasRolledByKafka(next));
    }

    private boolean wasRolledByKafka(LogSegment segment) throws IOException {
        byte[] snapshot = snapshotBefore(segment);
        return ProducerSnapshot.isIntact(snapshot)
                && ProducerSnapshot.owner(snapshot).isEmpty();
    }

    private byte[] snapshotBefore(LogSegment segment) throws IOException {
        Path file = SegmentFiles.path(directory, segment.baseOffset(), SegmentFiles.PRODUCER_SNAPSHOT);
        return storage.exists(file) ? storage.readAll(file) : new byte[0];
    }

    /// Once an adopted log has been fsynced, gaps count as losses.
    void rememberAdopted() throws IOException {
        long lastGap = 0;
        for (int i = 0; i + 1 < segments.size(); i++) {
            var segment = segments.get(i);
            var next = segments.get(i + 1);
            if (next.baseOffset() > gapsUpTo
                    && mustMeet(segment, next)
                    && segment.endOffsetIfWhole(scratch) != next.baseOffset()) {
                // A log whose journal was lost looks adopted too, but Kafka's snapshots have no owner.
                if (ProducerSnapshot.owner(snapshotBefore(next)).isPresent()) {
                    throw gapBetween(segment, next);
                }
                lastGap = next.baseOffset();
            }
        }
        rememberUpTo(lastGap);
    }

    private boolean mustMeet(LogSegment segment, LogSegment next) {
        return segment.canHold(next.baseOffset()) && next.baseOffset() > known.logStartOffset();
    }

    private static CorruptLogException gapBetween(LogSegment segment, LogSegment next) {
        return new CorruptLogException("'" + segment.path() + "' does not end with offset "
                + (next.baseOffset() - 1) + ", where '" + next.path()
                + "' continues: it is corrupt, or a file between them is missing. " + LogLoader.REMEDY);
    }

    void rememberUpTo(long baseOffset) throws IOException {
        if (baseOffset > gapsUpTo) {
            SegmentGaps.allowUpTo(storage, directory, baseOffset);
            gapsUpTo = baseOffset;
        }
    }
}
