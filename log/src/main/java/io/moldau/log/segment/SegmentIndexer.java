package io.moldau.log.segment;

import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [SegmentIndexes] of a [LogSegment] true to its records: enters new batches, loads and checks the
/// index files on first use, and rebuilds them where they are missing or wrong.
///
/// Batches are entered under the log's append lock. Any thread may cause the loading, which happens once.
final class SegmentIndexer {

    private static final Logger LOG = LoggerFactory.getLogger(LogSegment.class);
    private static final int SAVE_AT_ENTRIES = 1024;
    // While entries cannot be written, the index gets sparser beyond this many.
    private static final int MAX_UNSAVED_ENTRIES = 4096;

    private static final int LOOKUP_CHUNK = 4096;
    // For an index that is built again long after the setting it was made with.
    private static final int DEFAULT_INTERVAL = 4096;
    private static final int REBUILD_ABOVE = 1 << 20;
    private static final int STEP_BACK_BYTES = 32 << 10;
    private static final int LOST_ENTRY_SEARCH_BYTES = 1 << 20;
    // Less, because a start can open thousands of logs.
    private static final int OPENING_SEARCH_BYTES = 64 << 10;
    private static final long NOT_PEEKED = Long.MIN_VALUE;

    private final LogSegment segment;
    private final SegmentIndexes indexes;
    private final long baseOffset;

    private volatile long maxTimestamp = -1;
    private volatile long offsetOfMaxTimestamp;
    private volatile boolean indexesLoaded;
    // Of the first batch that has one; a batch that compaction emptied may not.
    private long firstBatchTimestamp = -1;
    private int bytesSinceIndexEntry;
    // Calls of limitUnsavedEntries until it tries again; 0 unless its last write failed.
    private int saveBackoff;
    private int lastBatchPosition = -1;
    // The checksum of the last batch, and where that begins; -1 if it is not known.
    private int appendedCrc;
    private int appendedPosition = -1;
    // Behind the last batch that is in the indexes.
    private long nextOffset;
    // What the files say of the greatest timestamp before the indexes are loaded, once that was checked.
    private volatile long peekedMaxTimestamp = NOT_PEEKED;
    private volatile boolean unverifiedTime;
    // The size up to which no batch is known to be newer than the greatest timestamp.
    private volatile int confirmedBytes;
    // A timestamp above the greatest that the time index knows, -1 if none was found.
    private volatile long unindexedTimestamp;
    private volatile long expectedEnd = BaseOffsets.OPEN_END;
    private volatile boolean unflushed;

    /// @param fresh whether the segment is new, so that there is nothing to load
    SegmentIndexer(LogSegment segment, SegmentIndexes indexes, long baseOffset, boolean fresh) {
        this.segment = segment;
        this.indexes = indexes;
        this.baseOffset = baseOffset;
        this.offsetOfMaxTimestamp = baseOffset;
        this.nextOffset = baseOffset;
        this.indexesLoaded = fresh;
        this.confirmedBytes = fresh ? Integer.MAX_VALUE : 0;
        this.unindexedTimestamp = fresh ? -1 : NOT_PEEKED;
    }

    void index(RecordBatch batch, int position, int indexIntervalBytes) {
        index(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.maxTimestamp(),
                position,
                batch.sizeInBytes(),
                indexIntervalBytes);
        appendedCrc = (int) batch.crc();
        appendedPosition = position;
    }

    /// The same with what is needed of the batch.
    void index(
            long firstOffset, long lastOffset, long timestamp, int position, int sizeInBytes, int indexIntervalBytes) {
        if (position == 0 || firstBatchTimestamp < 0) {
            firstBatchTimestamp = timestamp;
        }
        if (position > 0 && firstOffset > nextOffset) {
            indexBatchBeforeGap();
        }
        lastBatchPosition = position;
        appendedPosition = -1;
        if (timestamp > maxTimestamp) {
            offsetOfMaxTimestamp = lastOffset;
            maxTimestamp = timestamp;
        }
        boolean due = bytesSinceIndexEntry > indexIntervalBytes
                && (saveBackoff == 0 || indexes.offsets.unsaved() < MAX_UNSAVED_ENTRIES);
        if (due || firstOffset > nextOffset) {
            // No checksum covers a batch's offset. Behind others their end vouches for it; behind a hole these entries.
            indexes.offsets.append(relative(lastOffset), position);
            appendTimeEntry();
        }
        nextOffset = lastOffset + 1;
        if (due) {
            bytesSinceIndexEntry = 0;
        }
        bytesSinceIndexEntry += sizeInBytes;
    }

    /// A flipped bit could move this batch into the gap without overlapping the next one.
    private void indexBatchBeforeGap() {
        int lastOffset = relative(nextOffset - 1);
        int indexedPosition = indexes.offsets.count() == 0 ? -1 : indexes.offsets.lastValue();
        if (lastBatchPosition > indexedPosition && lastOffset > indexes.offsets.lastKey()) {
            indexes.offsets.append(lastOffset, lastBatchPosition);
            appendTimeEntry();
        }
    }

    void appendTimeEntry() {
        if (maxTimestamp > indexes.times.lastKey()) {
            indexes.times.append(maxTimestamp, relative(offsetOfMaxTimestamp));
        }
    }

    private int relative(long offset) {
        return (int) (offset - baseOffset);
    }

    void limitUnsavedEntries() throws IOException {
        if (saveBackoff > 0) {
            saveBackoff--;
        }
        if (saveBackoff > 0 || indexes.offsets.unsaved() < SAVE_AT_ENTRIES) {
            return;
        }
        try {
            indexes.write();
        } catch (IOException e) {
            if (!DiskException.isFull(e) && !OutOfDescriptorsException.isCauseOf(e)) {
                throw e;
            }
            saveBackoff = SAVE_AT_ENTRIES;
            LOG.debug(
                    "Could not write index entries; they stay in memory file={} reason={}",
                    segment.path(),
                    e.toString());
        }
    }

    void expectEnd(long offset) {
        expectedEnd = offset;
    }

    void markUnflushed() {
        unflushed = true;
    }

    void ensureIndexes() throws IOException {
        if (!indexesLoaded) {
            loadIndexes(ByteBuffer.allocate(LOOKUP_CHUNK));
        }
    }

    void holdIndexes() throws IOException {
        try {
            ensureIndexes();
        } catch (DiskException e) {
            // A bad sector must not stop the repair that replaces this segment.
            LOG.warn("The indexes of a segment that is replaced cannot be loaded: {}", e.getMessage());
        }
        indexes.hold();
    }

    synchronized boolean loadIndexes(ByteBuffer scratch) throws IOException {
        if (indexesLoaded) {
            return false;
        }
        boolean rebuilt = readOrRebuildIndexes(Long.MAX_VALUE, scratch);
        if (!rebuilt) {
            restoreAppendState(segment.sizeInBytes(), expectedEnd, false, scratch);
        }
        indexesLoaded = true;
        return rebuilt;
    }

    synchronized void loadIndexesUpTo(long offset, ByteBuffer scratch) throws IOException {
        if (!indexesLoaded) {
            readOrRebuildIndexes(offset, scratch);
            indexesLoaded = true;
        }
    }

    /// @return whether they were built, of the batches that end before the offset
    private boolean readOrRebuildIndexes(long offset, ByteBuffer scratch) throws IOException {
        boolean readable = indexes.read(segment.sizeInBytes());
        boolean rebuild = !readable;
        if (!rebuild && indexes.offsets.count() > 0) {
            // The last entry must lead to the batch it speaks of, else the file belongs to another one.
            var header = segment.headers(scratch);
            rebuild = !header.moveTo(indexes.offsets.lastValue(), segment.sizeInBytes())
                    || (!isWithin(header, baseOffset + indexes.offsets.lastKey())
                            && !(isOneBitOff(header)
                                    && indexes.isTimed(baseOffset + indexes.offsets.lastKey(), header.maxTimestamp()))
                            && (!isOneBitOff(header)
                                    || hasNoGapBeside(header.position(), header.baseOffset())
                                    || indexes.isTimed(header.lastOffset(), header.maxTimestamp())));
        }
        if (!rebuild && indexes.times.count() > 0) {
            rebuild = fitOf(new SparseIndex.Entry(indexes.times.lastKey(), indexes.times.lastValue()), scratch)
                            == Fit.OTHER
                    && !isLastTimeEntryInOffsetIndex(scratch);
        }
        // A torn write or a failed fsync leaves zeros, which pass for a first entry. After a failed fsync they appear
        // only once the page cache is gone, so possibly in a segment that needs no recovery.
        if (!rebuild && indexes.times.keyOfZeroValue() >= 0) {
            rebuild = isTornFirstTime(indexes.times.keyOfZeroValue(), scratch);
        }
        if (!rebuild && indexes.offsets.keyOfZeroValue() == 0) {
            var header = segment.headers(scratch);
            rebuild = header.moveTo(0, segment.sizeInBytes())
                    && header.lastOffset() != baseOffset
                    && !mayHaveMovedFromStart(header);
        }
        if (!rebuild && indexes.offsets.count() == 0 && segment.sizeInBytes() > REBUILD_ABOVE) {
            // Right, and slow for as long as the segment lives.
            rebuild = true;
        }
        if (rebuild && !rebuildIndexes(offset, scratch) && readable) {
            // It is the records that are damaged: what the files say of them is the better word.
            rebuild = !indexes.read(segment.sizeInBytes());
        }
        if (rebuild && unflushed && !indexes.offsets.isLarge()) {
            indexes.trim();
        } else if (rebuild) {
            indexes.writeRebuilt();
        }
        return rebuild;
    }

    /// Not if the first batch has that timestamp: then its offset may be wrong, and the entry is the evidence.
    private boolean isTornFirstTime(long timestamp, ByteBuffer scratch) throws IOException {
        if (fitOf(new SparseIndex.Entry(timestamp, 0), scratch) != Fit.OTHER) {
            return false;
        }
        var first = segment.headers(scratch);
        return !first.moveTo(0, segment.sizeInBytes()) || first.maxTimestamp() != timestamp;
    }

    /// If both indexes agree, the batch's offset is wrong, and a rebuild would destroy the evidence.
    private boolean isLastTimeEntryInOffsetIndex(ByteBuffer scratch) throws IOException {
        var entry = indexes.offsets.floorEntry(indexes.times.lastValue());
        var header = segment.headers(scratch);
        return entry != null
                && entry.key() == indexes.times.lastValue()
                && header.moveTo(entry.value(), segment.sizeInBytes())
                && header.maxTimestamp() == indexes.times.lastKey();
    }

    /// A first batch of one record before a gap has an entry of zeros too, and the batch after the gap has the next.
    private boolean mayHaveMovedFromStart(BatchHeader first) {
        return indexes.offsets.count() > 1
                && first.lastOffset() == first.baseOffset()
                && Long.bitCount(first.baseOffset() ^ baseOffset) == 1;
    }

    private static boolean isWithin(BatchHeader header, long offset) {
        return header.baseOffset() <= offset && offset <= header.lastOffset();
    }

    /// Whether one flipped bit makes the difference between the last entry and its batch. It may be in either, so
    /// both stay for a reader's check to find.
    private boolean isOneBitOff(BatchHeader header) {
        long span = header.lastOffset() - header.baseOffset();
        return Long.bitCount(header.baseOffset() ^ (baseOffset + indexes.offsets.lastKey() - span)) == 1
                || Long.bitCount((header.lastOffset() - baseOffset) ^ indexes.offsets.lastKey()) == 1;
    }

    /// Whether the neighbors of the batch at that position confirm its base offset.
    private boolean hasNoGapBeside(int position, long offset) throws IOException {
        var header = segment.headers(ByteBuffer.allocate(LOOKUP_CHUNK));
        long next = baseOffset;
        int at = 0;
        while (at < position && header.moveTo(at, segment.sizeInBytes())) {
            next = header.lastOffset() + 1;
            at = header.nextPosition();
        }
        if (at != position || next != offset || !header.moveTo(position, segment.sizeInBytes())) {
            return false;
        }
        long end = header.lastOffset() + 1;
        return !header.moveTo(header.nextPosition(), segment.sizeInBytes()) || header.baseOffset() <= end;
    }

    /// What became of a batch that an index speaks of.
    private enum Fit {
        SAME,
        /// The entry is damaged, or belongs to another segment.
        OTHER,
        /// The batch is damaged.
        DAMAGED,
        /// The batch, or one on the way to it, is in a bad sector.
        UNREADABLE
    }

    /// Whether the batch that a time entry leads to has that timestamp. Whoever believed one that is wrong would delete
    /// records too early or pass over some.
    private Fit fitOf(SparseIndex.Entry entry, ByteBuffer scratch) throws IOException {
        try {
            return compareWithBatch(entry, scratch);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            // At debug level, since any client can repeat a look-up. A fetch or the scrub reports it.
            LOG.debug("An entry of a time index cannot be verified: {}", e.getMessage());
            unverifiedTime = true;
            return Fit.UNREADABLE;
        }
    }

    private Fit compareWithBatch(SparseIndex.Entry entry, ByteBuffer scratch) throws IOException {
        long offset = baseOffset + entry.value();
        var header = segment.headers(scratch);
        int position;
        if (indexesLoaded) {
            position = indexes.offsets.floor(entry.value(), 0);
        } else {
            var near = indexes.offsets.peekFloor(entry.value());
            position = near == null ? 0 : near.value();
        }
        if (!header.moveTo(position, segment.sizeInBytes())
                || header.baseOffset() < baseOffset
                || header.baseOffset() > offset) {
            position = 0;
        }
        while (header.moveTo(position, segment.sizeInBytes())) {
            if (header.lastOffset() >= offset) {
                if (header.baseOffset() <= offset && header.maxTimestamp() == entry.key()) {
                    // The entry may have been built from a raised offset, and a search would then begin too late.
                    long lastOffset = header.lastOffset();
                    boolean overlaps = header.moveTo(header.nextPosition(), segment.sizeInBytes())
                            && header.baseOffset() <= lastOffset;
                    return overlaps ? Fit.DAMAGED : Fit.SAME;
                }
                return FilePayload.isCrcValid(segment.file()::read, position, header.sizeInBytes())
                        ? Fit.OTHER
                        : Fit.DAMAGED;
            }
            position = header.nextPosition();
        }
        return position == segment.sizeInBytes() ? Fit.OTHER : Fit.DAMAGED;
    }

    /// @return whether that came to the offset or the end of the segment, with no offset in doubt
    private boolean rebuildIndexes(long offset, ByteBuffer scratch) throws IOException {
        clearIndexes();
        int size = segment.sizeInBytes();
        // After a crash, missing index files are usual, and the part without them is small.
        var walk =
                new HeaderWalk(segment, size, expectedEnd, scratch).verifyingFrom(offset == Long.MAX_VALUE ? size : 0);
        int position = 0;
        while (nextOffset < offset && walk.next() && walk.offsetsKnown() && walk.nextOffset() <= offset) {
            position = walk.nextPosition();
            index(
                    walk.baseOffset(),
                    walk.nextOffset() - 1,
                    walk.maxTimestamp(),
                    walk.position(),
                    position - walk.position(),
                    DEFAULT_INTERVAL);
            appendedPosition = lastBatchPosition;
            appendedCrc = walk.crc();
        }
        appendTimeEntry();
        if (offset == Long.MAX_VALUE && position < size) {
            // The batches after a wrong offset get no entries, but retention must know their timestamps.
            restoreAppendState(size, expectedEnd, false, scratch);
            appendTimeEntry();
        }
        return walk.offsetsKnown() && (walk.nextOffset() >= offset || position == size);
    }

    void beginRebuild() {
        clearIndexes();
        indexesLoaded = true;
    }

    private void clearIndexes() {
        indexes.offsets.reset();
        indexes.times.reset();
        maxTimestamp = -1;
        offsetOfMaxTimestamp = baseOffset;
        firstBatchTimestamp = -1;
        bytesSinceIndexEntry = 0;
        lastBatchPosition = -1;
        nextOffset = baseOffset;
    }

    /// Takes the maximum timestamp from the time index, and what the index does not cover from the batches.
    ///
    /// @param endOffset the offset after byte `end`, or [BaseOffsets#OPEN_END]
    /// @param verify whether the time index may lack the last batches, and so cannot confirm their timestamps
    void restoreAppendState(int end, long endOffset, boolean verify, ByteBuffer scratch) throws IOException {
        confirmedBytes = 0;
        unindexedTimestamp = NOT_PEEKED;
        maxTimestamp = indexes.times.lastKey();
        offsetOfMaxTimestamp = indexes.times.count() == 0 ? baseOffset : baseOffset + indexes.times.lastValue();
        firstBatchTimestamp = readFirstTimestamp(segment.headers(scratch), end);
        int indexed = indexes.offsets.count() == 0 ? 0 : indexes.offsets.lastValue();
        var walk = new HeaderWalk(segment, end, endOffset, scratch).verifyingFrom(verify ? indexed : end);
        // Without a time entry either no record has a time or the entries were lost: look at all batches.
        if (indexed > 0 && indexes.times.count() > 0) {
            walk.from(new LogSegment.IndexEntry(indexed, baseOffset + indexes.offsets.lastKey()));
        }
        bytesSinceIndexEntry = 0;
        lastBatchPosition = -1;
        nextOffset = baseOffset;
        while (walk.next()) {
            lastBatchPosition = walk.position();
            appendedPosition = lastBatchPosition;
            appendedCrc = walk.crc();
            nextOffset = walk.nextOffset();
            if (walk.maxTimestamp() > maxTimestamp) {
                maxTimestamp = walk.maxTimestamp();
                offsetOfMaxTimestamp = nextOffset - 1;
            }
            bytesSinceIndexEntry += walk.position() >= indexed ? walk.nextPosition() - walk.position() : 0;
        }
    }

    /// It only decides when the segment is rolled or compacted, so a bad sector here need not make the rest unusable.
    private long readFirstTimestamp(BatchHeader header, int end) throws IOException {
        try {
            for (int at = 0; header.moveTo(at, end); at = header.nextPosition()) {
                if (header.maxTimestamp() >= 0) {
                    return header.maxTimestamp();
                }
            }
        } catch (DiskException e) {
            e.throwUnlessReadError();
            LOG.warn("The first batch of a segment cannot be read: {}", e.getMessage());
        }
        return -1;
    }

    int lastBatchCrc(ByteBuffer scratch) throws IOException {
        if (lastBatchPosition < 0) {
            return 0;
        }
        return lastBatchPosition == appendedPosition ? appendedCrc : segment.crcAt(lastBatchPosition, scratch);
    }

    long peekMaxTimestamp() throws IOException {
        if (indexesLoaded) {
            return maxTimestamp;
        }
        long peeked = peekedMaxTimestamp;
        if (peeked == NOT_PEEKED) {
            var last = indexes.times.peekLast();
            Fit fit = last == null ? Fit.OTHER : fitOf(last, ByteBuffer.allocate(LOOKUP_CHUNK));
            // A bad sector may keep the indexes from loading, and must not stop retention.
            peeked = last != null && (fit == Fit.UNREADABLE || (fit == Fit.SAME && !hasNewerTail(last.key())))
                    ? last.key()
                    : maxTimestamp();
            peekedMaxTimestamp = peeked;
        }
        return peeked;
    }

    long maxTimestampForLookUp() throws IOException {
        // Read first, so that the indexed timestamp covers all appends up to it.
        int size = segment.sizeInBytes();
        long indexed = peekMaxTimestamp();
        long unindexed = unindexedTimestamp;
        if (unindexed == NOT_PEEKED) {
            var newest = findUnindexed(indexed, size, expectedEnd, LOST_ENTRY_SEARCH_BYTES);
            unindexed = newest == null || newest.key() == indexed ? -1 : newest.key();
            unindexedTimestamp = unindexed;
        }
        return Math.max(indexed, unindexed);
    }

    /// Precedes appends to the first `end` bytes. If the time index has lost its end, new entries could be too low, and
    /// nothing but a scrub would notice that.
    void recoverMaxTimestamp(int end) throws IOException {
        // Otherwise restoreAppendState has read all batches after the last time entry.
        if (indexes.times.count() > 0 && indexes.times.lastValue() < indexes.offsets.lastKey()) {
            var newest = findUnindexed(maxTimestamp, end, nextOffset, OPENING_SEARCH_BYTES);
            if (newest != null) {
                offsetOfMaxTimestamp = baseOffset + newest.value();
                maxTimestamp = newest.key();
            }
        }
    }

    /// The last entry of an intact index can be anywhere if timestamps are unordered, and a look-up must not read whole
    /// segments for that. So the search ends early unless a batch is newer than that entry, and leaves the rest
    /// to the scrub.
    ///
    /// @param known the greatest timestamp that is known so far
    /// @return the time entry that is missing at the end of the index, null if none was found
    private SparseIndex.@Nullable Entry findUnindexed(long known, int size, long endOffset, int searchBytes)
            throws IOException {
        SparseIndex.Entry found = null;
        try {
            long lastKey = indexesLoaded ? indexes.times.lastKey() : known;
            var walk = walkFrom(entryBeforeLastTime(), size, endOffset);
            int start = walk.nextPosition();
            long exceeds = Math.max(lastKey, known - 1);
            while ((found != null || known > lastKey || walk.nextPosition() - start < searchBytes) && walk.next()) {
                if (walk.maxTimestamp() > exceeds
                        && FilePayload.isCrcValid(
                                segment.file()::read, walk.position(), walk.nextPosition() - walk.position())) {
                    exceeds = walk.maxTimestamp();
                    found = new SparseIndex.Entry(exceeds, relative(walk.nextOffset() - 1));
                }
            }
        } catch (DiskException e) {
            // A bad sector says nothing against the index. A fetch or the scrub reports it.
            e.throwUnlessReadError();
        }
        return found;
    }

    /// A roll writes the entry for the last batches, and a power loss can take it although the records were flushed.
    private boolean hasNewerTail(long timestamp) throws IOException {
        try {
            return !hasNoNewerBatch(timestamp, indexes.offsets.peekLast(), segment.sizeInBytes());
        } catch (DiskException e) {
            e.throwUnlessReadError();
            unverifiedTime = true;
            return false;
        }
    }

    /// A time index that has lost its end still passes every check of its entries. Reads the batches after the last
    /// entry, which are few if timestamps rise.
    boolean confirmsMaxTimestamp() throws IOException {
        int size = segment.sizeInBytes();
        if (size <= confirmedBytes || unverifiedTime) {
            return !unverifiedTime;
        }
        if (isMaxTimestampRight(size)) {
            confirmedBytes = size;
            return true;
        }
        // Otherwise an append or a truncation has interfered, and the next round looks again.
        if (segment.sizeInBytes() == size) {
            LOG.warn("A time index cannot be verified, so retention uses the file's age file={}", segment.path());
            unverifiedTime = true;
        }
        return false;
    }

    private boolean isMaxTimestampRight(int size) throws IOException {
        try {
            return hasNoNewerBatch(peekMaxTimestamp(), entryBeforeLastTime(), size);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return false;
        }
    }

    /// Also false if a header cannot be read.
    ///
    /// @param from an entry of the offset index, null for the first batch
    private boolean hasNoNewerBatch(long timestamp, SparseIndex.@Nullable Entry from, int size) throws IOException {
        var walk = walkFrom(from, size, expectedEnd);
        while (walk.next()) {
            if (walk.maxTimestamp() > timestamp) {
                return false;
            }
        }
        return walk.nextPosition() == size;
    }

    private SparseIndex.@Nullable Entry entryBeforeLastTime() throws IOException {
        var last = indexes.times.peekLast();
        return last == null ? null : indexes.offsets.peekFloor(last.value());
    }

    private HeaderWalk walkFrom(SparseIndex.@Nullable Entry entry, int size, long endOffset) throws IOException {
        var walk = new HeaderWalk(segment, size, endOffset, ByteBuffer.allocate(LOOKUP_CHUNK));
        return entry == null ? walk : walk.from(new LogSegment.IndexEntry(entry.value(), baseOffset + entry.key()));
    }

    boolean hasUnverifiedTime() {
        return unverifiedTime;
    }

    long offsetBelowTimestamp(long timestamp) throws IOException {
        ensureIndexes();
        var entry = indexes.timeEntryAtOrBefore(timestamp);
        // Entries that were appended to an index that had lost its end are too low.
        if (entry == null
                || timestamp <= unindexedTimestamp
                || fitOf(
                                new SparseIndex.Entry(entry.timestamp(), relative(entry.lastOffset())),
                                ByteBuffer.allocate(LOOKUP_CHUNK))
                        != Fit.SAME) {
            return baseOffset;
        }
        if (entry.timestamp() < timestamp) {
            // A flipped offset can pass a newer batch, but not the next offset entry, where that batch is indexed.
            var indexed = indexes.entryAtOrBefore(entry.lastOffset());
            return indexed == null ? baseOffset : indexed.lastOffset();
        }
        // With a flipped offset, the entry could name a later batch of the same timestamp.
        int from = indexes.positionAtOrBefore(entry.lastOffset()) - STEP_BACK_BYTES;
        var earlier = from < 0 ? null : indexes.firstEntryBehind(from);
        return earlier == null ? baseOffset : Math.min(earlier.lastOffset(), entry.lastOffset());
    }

    long firstBatchTimestamp() {
        return firstBatchTimestamp;
    }

    int lastBatchPosition() {
        return lastBatchPosition;
    }

    long maxTimestamp() throws IOException {
        ensureIndexes();
        return maxTimestamp;
    }

    long offsetOfMaxTimestamp() throws IOException {
        ensureIndexes();
        return offsetOfMaxTimestamp;
    }
}
