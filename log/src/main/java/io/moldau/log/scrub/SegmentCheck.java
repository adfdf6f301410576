package io.moldau.log.scrub;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.recovery.BatchFinder;
import io.moldau.log.scrub.SegmentProbe.Header;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.DiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Walks over the batches of a segment and believes nothing it reads: neither the checksummed part of a batch nor its
/// offset, length and leader epoch, which no checksum covers.
///
/// An offset is held against the batch before, the batch behind and the offsets the segment may have; an epoch against
/// the log's history of epochs. Where batches are missing between two (compaction), an offset could have been changed
/// into the gap: there the offset index has an entry for the batch. That one may be damaged instead. It is if it does
/// not fit into the gap, if the time index has the batch where the batch says it is, or if one flipped bit explains the
/// entry and not the batch. Else nobody can tell, as with some batches that have no entry in the time index.
///
/// Reads a piece of the file at a time into one buffer, however large a batch is. Used by one thread.
public final class SegmentCheck {

    /// What the log says of the segment's records.
    ///
    /// @param size up to where the file counts
    /// @param endOffset no record in it may be at or behind this
    public record Bounds(int size, long endOffset, LeaderEpochHistory epochs) {}

    /// No epoch, not even a damaged one that could be one.
    private static final long NONE = Long.MIN_VALUE;

    private final LogSegment segment;
    private final Bounds bounds;
    private final SegmentProbe probe;
    private Header current = new Header();
    private Header behind = new Header();
    private int nextPosition;
    private long expectedOffset;
    private long otherEpochBefore = NONE;
    private @Nullable Damage damage;
    private LogSegment.@Nullable Entries entries;

    /// @param buffer scratch space, the larger the faster; at least a header long
    public SegmentCheck(LogSegment segment, Bounds bounds, ByteBuffer buffer) {
        this.segment = segment;
        this.bounds = bounds;
        this.probe = new SegmentProbe(segment, bounds.size(), buffer);
        this.expectedOffset = segment.baseOffset();
    }

    /// Treats a bad sector as corrupt records. Not for recovery, which would truncate them.
    SegmentCheck treatingReadErrorsAsCorruption() {
        probe.treatReadErrorsAsCorruption();
        return this;
    }

    /// A [BatchFinder].
    public static BatchFinder.Found find(LogSegment segment, long offset, int size, long endOffset) throws IOException {
        var bounds = new Bounds(size, endOffset, LeaderEpochHistory.EMPTY);
        var check = new SegmentCheck(segment, bounds, ByteBuffer.allocate(64 << 10));
        var entry = segment.entryAtOrBefore(offset);
        if (entry != null && entry.position() < size) {
            check.startAt(entry);
        }
        while (true) {
            if (check.next()) {
                if (check.lastOffset() >= offset) {
                    return new BatchFinder.Found(check.position(), check.firstOffset(), check.position());
                }
                continue;
            }
            var damage = check.damage();
            if (damage == null) {
                return new BatchFinder.Found(size, offset, size);
            }
            if (damage.toOffset() > offset) {
                return new BatchFinder.Found(damage.fromPosition(), damage.fromOffset(), damage.toPosition());
            }
            check.skip();
        }
    }

    /// The offset after the last intact batch that ends at or before `offset`; -1 if the segment has none.
    public static long endOfIntactBelow(LogSegment segment, long offset, long endOffset) throws IOException {
        var bounds = new Bounds(segment.sizeInBytes(), endOffset, LeaderEpochHistory.EMPTY);
        var check = new SegmentCheck(segment, bounds, ByteBuffer.allocate(64 << 10));
        boolean fromStart = !(segment.entryAtOrBefore(offset - 1) instanceof LogSegment.IndexEntry entry
                && entry.position() < bounds.size()
                && check.startAt(entry));
        long startOffset = check.nextOffset();
        long end = -1;
        while (check.nextOffset() < offset && check.nextPosition() < bounds.size()) {
            if (!check.next()) {
                check.skip();
            } else if (check.nextOffset() <= offset) {
                end = check.nextOffset();
            }
        }
        return end >= 0 || fromStart ? end : endOfIntactBelow(segment, startOffset, endOffset);
    }

    /// Goes on at a batch that is known to begin there, with offsets at or behind `offset`.
    public void startAt(int position, long offset) {
        nextPosition = position;
        expectedOffset = offset;
        damage = null;
        otherEpochBefore = NONE;
    }

    /// Goes on where an entry of the offset index leads.
    ///
    /// @return false unless a batch with that last offset fits there; the walk then begins with the segment
    public boolean startAt(LogSegment.IndexEntry entry) throws IOException {
        probe.read(current, entry.position());
        boolean found = current.plausible && current.nextOffset() == entry.lastOffset() + 1;
        if (found) {
            // The index may have been rebuilt from a raised offset, which only the previous batch would show.
            probe.read(behind, current.nextPosition());
            found = !behind.plausible || behind.baseOffset >= current.nextOffset();
        }
        startAt(found ? entry.position() : 0, found ? current.baseOffset : segment.baseOffset());
        return found;
    }

    /// Moves to the next batch that is sound.
    ///
    /// @return false at the end, and before damage
    public boolean next() throws IOException {
        damage = null;
        if (nextPosition >= bounds.size()) {
            return false;
        }
        probe.read(current, nextPosition);
        int suspects = 1;
        String wrong = reason();
        if (wrong == null) {
            probe.read(behind, current.nextPosition());
            boolean overlap = behind.plausible && behind.baseOffset < current.nextOffset();
            // If this batch cannot fit before the next at any offset, the next is wrong.
            if (overlap && behind.baseOffset > expectedOffset + current.lastOffsetDelta) {
                // One of the two has a wrong offset. A lowered one would have left a gap after its batch.
                // The index cannot confirm this batch: it may have been rebuilt with a raised offset.
                boolean nextIsConfirmed = behind.nextOffset() == offsetAfterNext() || isConfirmedByIndex(behind);
                suspects = nextIsConfirmed ? 1 : 2;
                wrong = "offset " + current.baseOffset + " does not fit between the previous and the next batch";
            } else if (hasMovedInGap()) {
                wrong = "offset " + current.baseOffset + ", and the offset index has another one for it";
            } else if (epochIsDamaged()) {
                wrong = "leader epoch " + current.epoch + ", the log's history says "
                        + bounds.epochs().epochForOffset(current.nextOffset() - 1);
            }
        }
        if (wrong != null) {
            damage = describe(suspects, wrong);
            return false;
        }
        nextPosition = current.nextPosition();
        expectedOffset = current.nextOffset();
        return true;
    }

    /// What [#next] stopped at; null if it was the end.
    public @Nullable Damage damage() {
        return damage;
    }

    /// The last one that was treated as corruption, null if there was none.
    @Nullable
    DiskException readError() {
        return probe.readError();
    }

    /// Whether so many pages have failed that the rest of the segment counts as unreadable without an attempt.
    boolean hasGivenUp() {
        return probe.hasGivenUp();
    }

    /// Goes on behind the damage.
    public void skip() {
        var skipped = damage;
        if (skipped != null) {
            startAt(skipped.toPosition(), skipped.toOffset());
        }
    }

    public int position() {
        return current.position;
    }

    /// Behind the batch.
    public int nextPosition() {
        return nextPosition;
    }

    public long lastOffset() {
        return expectedOffset - 1;
    }

    public long firstOffset() {
        return current.baseOffset;
    }

    public long maxTimestamp() {
        return current.maxTimestamp;
    }

    /// Behind the batch.
    public long nextOffset() {
        return expectedOffset;
    }

    // ---- what is wrong with a batch

    private @Nullable String reason() throws IOException {
        if (!current.plausible) {
            return "no complete batch begins there";
        }
        if (probe.checksum(current) != current.crc) {
            return "wrong checksum";
        }
        if (current.baseOffset < expectedOffset) {
            return "offset " + current.baseOffset + ", though the records before end at " + expectedOffset;
        }
        if (current.nextOffset() > bounds.endOffset() || !segment.canHold(current.nextOffset() - 1)) {
            return "offset " + current.baseOffset + ", though all of the segment's records are below "
                    + bounds.endOffset();
        }
        return null;
    }

    /// A batch that moved to the start of a gap has the whole gap after it. So does one whose successor's offset was
    /// raised, which then overlaps the third batch.
    private boolean hasMovedInGap() throws IOException {
        if (current.baseOffset > expectedOffset) {
            return contradictsIndex();
        }
        if (current.nextOffset() >= endOfGap() || !contradictsIndex()) {
            return false;
        }
        if (!behind.plausible) {
            return current.nextPosition() == bounds.size();
        }
        return behind.nextOffset() <= offsetAfterNext();
    }

    /// The base offset of the batch after the next one, or the segment's end.
    private long offsetAfterNext() throws IOException {
        var third = new Header();
        probe.read(third, behind.nextPosition());
        return third.plausible ? third.baseOffset : bounds.endOffset();
    }

    private boolean isConfirmedByIndex(Header header) throws IOException {
        return probe.entryAfter(header.position - 1) instanceof LogSegment.IndexEntry entry
                && entry.position() == header.position
                && entry.lastOffset() == header.nextOffset() - 1;
    }

    private long endOfGap() {
        return behind.plausible ? behind.baseOffset : bounds.endOffset();
    }

    private boolean contradictsIndex() throws IOException {
        return Boolean.FALSE.equals(probe.fromIndex(this::isAsIndexed));
    }

    /// Whether the offset index, if it speaks of the batch, says that it ends there. Where Kafka wrote several batches
    /// at once, it may mean the last of them.
    private boolean isAsIndexed() throws IOException {
        if (entries == null) {
            entries = segment.entries();
        }
        var entry = entries.at(current.position);
        if (entry == null || entry.lastOffset() == current.nextOffset() - 1) {
            return true;
        }
        var next = entries.next();
        int end = next == null ? bounds.size() : next.position();
        var later = new Header();
        probe.read(later, current.nextPosition());
        while (later.plausible && later.position < end && later.nextOffset() - 1 < entry.lastOffset()) {
            probe.read(later, later.nextPosition());
        }
        return later.plausible && later.position < end && later.nextOffset() - 1 == entry.lastOffset()
                || !fitsIntoGap(entry.lastOffset())
                || segment.isInTimeIndex(current.nextOffset() - 1, current.maxTimestamp)
                || isEntryFlipped(entry.lastOffset());
    }

    private boolean isEntryFlipped(long lastOffset) {
        long here = current.nextOffset() - 1;
        boolean entryExplainsIt = Long.bitCount(lastOffset - segment.baseOffset() ^ here - segment.baseOffset()) == 1;
        boolean batchExplainsIt = Long.bitCount(lastOffset - current.lastOffsetDelta ^ current.baseOffset) == 1;
        return entryExplainsIt && !batchExplainsIt;
    }

    /// Whether the batch could end with this offset, as far as the batches around it say.
    private boolean fitsIntoGap(long lastOffset) {
        return lastOffset - current.lastOffsetDelta >= expectedOffset && lastOffset < endOfGap();
    }

    // A history that is wrong itself contradicts neighbours of one epoch; two that are damaged differ.
    private boolean epochIsDamaged() {
        long before = otherEpochBefore;
        otherEpochBefore = isOtherEpoch(current) ? current.epoch : NONE;
        return otherEpochBefore != NONE
                && otherEpochBefore != before
                && !(behind.plausible && behind.epoch == current.epoch && isOtherEpoch(behind));
    }

    private boolean isOtherEpoch(Header header) {
        // By the last offset, since the history begins at the log start, which can lie within the batch.
        int known = bounds.epochs().epochForOffset(header.nextOffset() - 1);
        return known >= 0 && header.epoch != known;
    }

    private Damage describe(int suspects, String wrong) throws IOException {
        var search = new ResumeSearch(probe, bounds, current, expectedOffset);
        Header found = suspects == 2 ? search.afterPair(behind) : search.afterBatch();
        DiskException readError = probe.readError();
        return new Damage(
                segment.baseOffset(),
                nextPosition,
                found == null ? bounds.size() : found.position,
                expectedOffset,
                found == null ? bounds.endOffset() : found.baseOffset,
                "'" + segment.path() + "' at byte " + nextPosition + ": " + wrong
                        + (readError == null ? "" : "; " + readError.getMessage()),
                false);
    }

    /// See [LogSegment#entryAtOrBefore].
    LogSegment.@Nullable IndexEntry entryAtOrBefore(long offset) throws IOException {
        return probe.fromIndex(() -> segment.entryAtOrBefore(offset));
    }
}
