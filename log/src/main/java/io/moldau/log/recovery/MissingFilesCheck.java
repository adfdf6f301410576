package io.moldau.log.recovery;

import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Refuses a log whose segment files are not those that the directory remembers. Used by one thread.
final class MissingFilesCheck {

    private final Path directory;
    private final OpeningState known;
    private final List<LogSegment> segments;
    private final ByteBuffer scratch;

    MissingFilesCheck(Path directory, OpeningState known, List<LogSegment> segments, ByteBuffer scratch) {
        this.directory = directory;
        this.known = known;
        this.segments = segments;
        this.scratch = scratch;
    }

    /// Compares the files that are there with what is known of them, before any is changed.
    void refuseIfFilesAreMissing(GapCheck gaps) throws IOException {
        long expectedEnd = Math.max(known.soundUpTo(), known.durableUpTo());
        if (segments.isEmpty()) {
            if (expectedEnd > known.logStartOffset()) {
                throw new CorruptLogException("'" + directory + "' holds no segment file, but records from offset "
                        + known.logStartOffset() + " to " + expectedEnd + " were there. " + LogLoader.REMEDY);
            }
            return;
        }
        var first = segments.getFirst();
        if (known.complete() && first.baseOffset() > known.logStartOffset()) {
            throw new CorruptLogException("The log in '" + directory + "' begins with '" + first.path()
                    + "', but it had records from offset " + known.logStartOffset()
                    + " on: a segment file before it is missing. " + LogLoader.REMEDY);
        }
        long lastGap = known.gapsAreLosses() ? gaps.refuseLosses(LogLoader.checkFrom(known)) : 0;
        if (known.clean() && known.sizeInBytes() >= 0) {
            long size = 0;
            for (var segment : segments) {
                size += segment.sizeInBytes();
            }
            if (size < known.sizeInBytes() && !lacksOnlyDeletedRecords()) {
                throw new CorruptLogException("The segment files in '" + directory + "' have " + size
                        + " bytes together, but they had " + known.sizeInBytes() + ": one of them, probably '"
                        + segments.getLast().path() + "', is corrupt or belongs to another partition. "
                        + LogLoader.REMEDY);
            }
        }
        refuseOtherSegments();
        gaps.rememberUpTo(lastGap);
    }

    /// A segment below the log start may have been closed without an fsync. The digest covers all the others.
    private boolean lacksOnlyDeletedRecords() throws IOException {
        var digest = known.digest();
        return digest != null
                && digest.sealed()
                        == LogDigest.sealed(
                                LogDigest.from(segments, digest.logStartOffset()), digest.activeBaseOffset())
                && segments.getLast().endOffsetIfWhole(scratch) == known.soundUpTo();
    }

    /// A flipped bit in its header does not make it another batch.
    private boolean hasLastBatch(LogSegment active, LogDigest digest) throws IOException {
        return active.crcAt(digest.lastBatchPosition(), scratch) == digest.lastBatchCrc()
                || VerifiedEnd.lastBatchOf(active, digest) != null;
    }

    /// The segments are those that were there when the log was last written down, whatever came
    /// behind them.
    private void refuseOtherSegments() throws IOException {
        var digest = known.digest();
        if (digest == null || digest.activeBaseOffset() < 0) {
            return;
        }
        var active = segments.stream()
                .filter(segment -> segment.baseOffset() == digest.activeBaseOffset())
                .findFirst();
        boolean mayHaveChanged = digest.sealed() == LogDigest.SEALED_UNKNOWN;
        boolean activeMayHaveChanged = mayHaveChanged
                && (active.isEmpty()
                        ? known.mayHaveGaps() || known.logStartOffset() > digest.activeBaseOffset()
                        : known.mayHaveGaps() && active.get() != segments.getLast());
        if (activeMayHaveChanged) {
            // It was rolled, and may have been deleted or compacted since.
            return;
        }
        if (active.isEmpty()
                || !mayHaveChanged
                        && digest.sealed()
                                != LogDigest.sealed(
                                        LogDigest.from(segments, digest.logStartOffset()), digest.activeBaseOffset())) {
            throw new CorruptLogException("The segment files in '" + directory + "' are not those that were there when"
                    + " the log ended at offset " + known.soundUpTo()
                    + ": one of them is missing, corrupt or belongs to another partition. " + LogLoader.REMEDY);
        }
        // Earlier releases counted a deleted batch as flushed, although it may never have reached the disk.
        if (digest.lastBatchPosition() >= 0
                && known.logStartOffset() < known.soundUpTo()
                && !hasLastBatch(active.get(), digest)) {
            throw new CorruptLogException("'" + active.get().path() + "' does not have the batch at byte "
                    + digest.lastBatchPosition() + " that ended the log at offset " + known.soundUpTo()
                    + ": it is corrupt, or belongs to another partition. " + LogLoader.REMEDY);
        }
    }
}
