package io.moldau.log.scrub;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.recovery.BatchFinder;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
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

    private static final class Header {
        int position;
        int size;
        long baseOffset;
        int epoch;
        int lastOffsetDelta;
        long maxTimestamp;
        long crc;
        boolean plausible;

        long nextOffset() {
            return baseOffset + lastOffsetDelta + 1;
        }

        int nextPosition() {
            return position + size;
        }
    }

    /// No epoch, not even a damaged one that could be one.
    private static final long NONE = Long.MIN_VALUE;

    private static final int PAGE_BYTES = 4096;

    /// A failing read can take seconds. After so many, the rest of the segment counts as unreadable.
    private static final int MAX_BAD_PAGES = 64;

    private final LogSegment segment;
    private final Bounds bounds;
    private final ByteBuffer buffer;

    /// A second view of the buffer, so that a batch costs no allocation.
    private final ByteBuffer checksummed;

    private final CRC32C crc = new CRC32C();
    private Header current = new Header();
    private Header behind = new Header();
    private long bufferStart;
    private int nextPosition;
    private long expectedOffset;
    private long otherEpochBefore = NONE;
    private @Nullable Damage damage;
    private LogSegment.@Nullable Entries entries;
    private boolean readErrorsAreCorruption;
    private Set<Integer> badPages = Set.of();
    private boolean indexUnreadable;
    private @Nullable DiskException readError;

    /// @param buffer scratch space, the larger the faster; at least a header long
    public SegmentCheck(LogSegment segment, Bounds bounds, ByteBuffer buffer) {
        this.segment = segment;
        this.bounds = bounds;
        this.buffer = buffer.clear().limit(0);
        this.checksummed = buffer.duplicate();
        this.expectedOffset = segment.baseOffset();
    }

    /// Treats a bad sector as corrupt records. Not for recovery, which would truncate them.
    SegmentCheck treatingReadErrorsAsCorruption() {
        readErrorsAreCorruption = true;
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

    /// Goes on at a batch that is known to begin there, with offsets at or behind `offset`.
    public void startAt(int position, long offset) {
        nextPosition = position;
        expectedOffset = offset;
        damage = null;
        otherEpochBefore = NONE;
    }

    /// Goes on where an entry of the offset index leads.
    ///
    /// @return false if no batch with that last offset is there; the walk then begins with the segment
    public boolean startAt(LogSegment.IndexEntry entry) throws IOException {
        read(current, entry.position());
        boolean found = current.plausible && current.nextOffset() == entry.lastOffset() + 1;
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
        read(current, nextPosition);
        int suspects = 1;
        String wrong = reason();
        if (wrong == null) {
            read(behind, current.nextPosition());
            boolean overlap = behind.plausible && behind.baseOffset < current.nextOffset();
            if (overlap && current.baseOffset > expectedOffset) {
                // One of the two has a wrong offset. A lowered one would have left a gap after its batch.
                // The index cannot confirm this batch: it may have been rebuilt with a raised offset.
                boolean nextIsConfirmed = behind.baseOffset > expectedOffset + current.lastOffsetDelta
                        && (behind.nextOffset() == offsetAfterNext() || isConfirmedByIndex(behind));
                suspects = nextIsConfirmed ? 1 : 2;
                wrong = "offset " + current.baseOffset + " does not fit between the previous and the next batch";
            } else if (hasMovedInGap()) {
                wrong = "offset " + current.baseOffset + ", and the offset index has another one for it";
            } else if (epochIsDamaged()) {
                wrong = "leader epoch " + current.epoch + ", the log's history says "
                        + bounds.epochs().epochForOffset(current.baseOffset);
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
        return readError;
    }

    /// Whether so many pages have failed that the rest of the segment counts as unreadable without an attempt.
    boolean hasGivenUp() {
        return badPages.size() >= MAX_BAD_PAGES;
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
        if (checksum(current) != current.crc) {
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
        read(third, behind.nextPosition());
        return third.plausible ? third.baseOffset : bounds.endOffset();
    }

    private boolean isConfirmedByIndex(Header header) throws IOException {
        return entryAfter(header.position - 1) instanceof LogSegment.IndexEntry entry
                && entry.position() == header.position
                && entry.lastOffset() == header.nextOffset() - 1;
    }

    private long endOfGap() {
        return behind.plausible ? behind.baseOffset : bounds.endOffset();
    }

    private boolean contradictsIndex() throws IOException {
        try {
            return !indexUnreadable && !isAsIndexed();
        } catch (DiskException e) {
            noteReadError(e);
            indexUnreadable = true;
            return false;
        }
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
        read(later, current.nextPosition());
        while (later.plausible && later.position < end && later.nextOffset() - 1 < entry.lastOffset()) {
            read(later, later.nextPosition());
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
        int known = bounds.epochs().epochForOffset(header.baseOffset);
        return known >= 0 && header.epoch != known;
    }

    /// Finds where the log goes on.
    private Damage describe(int suspects, String wrong) throws IOException {
        int from = nextPosition;
        int size = suspects == 2 ? behind.nextPosition() - from : sizeByChecksum();
        if (from + size == bounds.size()) {
            return damage(from, bounds.size(), bounds.endOffset(), wrong);
        }
        var found = goesOnAt(from + (long) size);
        if (found == null && suspects == 1) {
            found = afterFlippedLength(from, size - RecordBatch.LOG_OVERHEAD);
        }
        var entry = entryAfter(from);
        if (found == null && current.plausible) {
            found = afterCorruptBatches(from + size, entry == null ? bounds.size() : entry.position());
        }
        while (found == null && entry != null) {
            found = goesOnAt(entry.position());
            entry = entryAfter(entry.position());
        }
        return found == null
                ? damage(from, bounds.size(), bounds.endOffset(), wrong)
                : damage(from, found.position, found.baseOffset, wrong);
    }

    /// A length with a raised bit can end where a later batch begins, and so hide intact ones.
    private int sizeByChecksum() throws IOException {
        var shorter = new Header();
        int length = current.size - RecordBatch.LOG_OVERHEAD;
        for (int bits = length; current.plausible && readError == null && bits != 0; bits &= bits - 1) {
            int size = current.size - Integer.lowestOneBit(bits);
            if (size >= RecordBatch.HEADER_SIZE && goesOnAt((long) current.position + size) != null) {
                shorter.position = current.position;
                shorter.size = size;
                if (checksum(shorter) == current.crc) {
                    return size;
                }
            }
        }
        return current.size;
    }

    /// See [LogSegment#entryAtOrBefore].
    LogSegment.@Nullable IndexEntry entryAtOrBefore(long offset) throws IOException {
        return fromIndex(() -> segment.entryAtOrBefore(offset));
    }

    private LogSegment.@Nullable IndexEntry entryAfter(int position) throws IOException {
        return fromIndex(() -> segment.firstEntryBehind(position));
    }

    private interface IndexLookup {
        LogSegment.@Nullable IndexEntry run() throws IOException;
    }

    private LogSegment.@Nullable IndexEntry fromIndex(IndexLookup lookup) throws IOException {
        try {
            return indexUnreadable ? null : lookup.run();
        } catch (DiskException e) {
            noteReadError(e);
            indexUnreadable = true;
            return null;
        }
    }

    /// The nearest batch that follows if one bit of the length is wrong. Where sizes are equal, several can fit.
    private @Nullable Header afterFlippedLength(int position, int length) throws IOException {
        Header nearest = null;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            var found = goesOnAt((long) position + RecordBatch.LOG_OVERHEAD + (length ^ (1 << bit)));
            if (found != null && (nearest == null || found.position < nearest.position)) {
                nearest = found;
            }
        }
        return nearest;
    }

    /// Follows the lengths of corrupt batches to the first intact one before `end`.
    private @Nullable Header afterCorruptBatches(int position, int end) throws IOException {
        var corrupt = new Header();
        read(corrupt, position);
        while (corrupt.plausible && corrupt.nextPosition() < end) {
            var found = goesOnAt(corrupt.nextPosition());
            if (found != null) {
                return found;
            }
            read(corrupt, corrupt.nextPosition());
        }
        return null;
    }

    private @Nullable Header goesOnAt(long position) throws IOException {
        if (position <= nextPosition || position >= bounds.size()) {
            return null;
        }
        var found = new Header();
        read(found, (int) position);
        return found.plausible
                        && found.baseOffset >= expectedOffset
                        && found.nextOffset() <= bounds.endOffset()
                        && checksum(found) == found.crc
                ? found
                : null;
    }

    private Damage damage(int from, int to, long toOffset, String wrong) {
        return new Damage(
                segment.baseOffset(),
                from,
                to,
                expectedOffset,
                toOffset,
                "'" + segment.path() + "' at byte " + from + ": " + wrong
                        + (readError == null ? "" : "; " + readError.getMessage()),
                false);
    }

    // ---- reading

    private void read(Header header, int position) throws IOException {
        header.position = position;
        header.size = 0;
        header.plausible = false;
        if (bounds.size() - position < RecordBatch.HEADER_SIZE || !load(position, RecordBatch.HEADER_SIZE)) {
            return;
        }
        int at = (int) (position - bufferStart);
        int length = buffer.getInt(at + RecordBatch.LENGTH_OFFSET);
        header.baseOffset = buffer.getLong(at + RecordBatch.BASE_OFFSET_OFFSET);
        header.epoch = buffer.getInt(at + RecordBatch.PARTITION_LEADER_EPOCH_OFFSET);
        header.lastOffsetDelta = buffer.getInt(at + RecordBatch.LAST_OFFSET_DELTA_OFFSET);
        header.maxTimestamp = buffer.getLong(at + RecordBatch.MAX_TIMESTAMP_OFFSET);
        header.crc = buffer.getInt(at + RecordBatch.CRC_OFFSET) & 0xFFFF_FFFFL;
        header.plausible = buffer.get(at + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                && length >= RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD
                && length <= bounds.size() - position - RecordBatch.LOG_OVERHEAD
                && header.lastOffsetDelta >= 0
                && header.baseOffset >= 0;
        header.size = RecordBatch.LOG_OVERHEAD + length;
    }

    private long checksum(Header header) throws IOException {
        crc.reset();
        int at = header.position + RecordBatch.ATTRIBUTES_OFFSET;
        int end = header.nextPosition();
        while (at < end) {
            if (!load(at, 1)) {
                return -1;
            }
            int first = (int) (at - bufferStart);
            int count = Math.min(end - at, buffer.limit() - first);
            crc.update(checksummed.limit(first + count).position(first));
            at += count;
        }
        return crc.getValue();
    }

    /// Has so many bytes of the file in the buffer; false if the file has fewer.
    private boolean load(int position, int wanted) throws IOException {
        if (position >= bufferStart && position + (long) wanted <= bufferStart + buffer.limit()) {
            return true;
        }
        buffer.clear().limit(Math.min(buffer.capacity(), Math.max(wanted, bounds.size() - position)));
        DiskException failure = hasGivenUp() || tryRead(position) == null ? null : readUpToBadPage(position);
        buffer.flip();
        bufferStart = position;
        // A bad sector among the bytes that were only read ahead does not count.
        if (failure != null && buffer.limit() < wanted) {
            noteReadError(failure);
            badPages = badPages.isEmpty() ? new HashSet<>() : badPages;
            badPages.add((position + buffer.limit()) / PAGE_BYTES);
        }
        return buffer.limit() >= wanted;
    }

    private @Nullable DiskException readUpToBadPage(int position) throws IOException {
        int end = buffer.limit();
        for (int done = 0; done < end; done = buffer.position()) {
            int pageEnd = Math.min(end, done + PAGE_BYTES - (position + done) % PAGE_BYTES);
            buffer.limit(pageEnd).position(done);
            DiskException failure = tryRead(position + done);
            if (failure != null && readErrorsAreCorruption) {
                segment.markBadPage(position + done, failure);
            }
            if (failure != null || buffer.hasRemaining()) {
                buffer.position(done);
                return failure;
            }
        }
        return null;
    }

    /// @return the read error, null if there was none
    private @Nullable DiskException tryRead(int position) throws IOException {
        try {
            segment.file().read(buffer, position);
            return null;
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return e;
        }
    }

    private void noteReadError(DiskException e) throws DiskException {
        if (!readErrorsAreCorruption || !e.isReadError()) {
            throw e;
        }
        readError = e;
    }
}
