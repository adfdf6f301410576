package io.moldau.log.segment;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One segment: a file of record batches that begins at a base offset, with its offset, time and transaction
/// index.
///
/// Appending, truncating and writing indexes happen under the log's append lock. Looking up and reading happen
/// on any thread, without a lock, below an end the caller knows from the log's published state. The file stays
/// readable as long as somebody [#retain]s it, also after retention has deleted the segment.
public final class LogSegment {

    private static final Logger LOG = LoggerFactory.getLogger(LogSegment.class);
    private static final int SAVE_AT_ENTRIES = 1024;
    // While entries cannot be written, the index gets sparser beyond this many.
    private static final int MAX_UNSAVED_ENTRIES = 4096;
    private static final int LARGEST_HEAP_WRITE = 1 << 20;
    private static final int LOOKUP_CHUNK = 4096;
    // For an index that is built again long after the setting it was made with.
    private static final int DEFAULT_INTERVAL = 4096;
    private static final int REBUILD_ABOVE = 1 << 20;
    private static final long NOT_PEEKED = Long.MIN_VALUE;

    /// What an entry of the offset index says: a batch with that last offset begins at that byte.
    public record IndexEntry(int position, long lastOffset) {}

    private final long baseOffset;
    private final LogStorage storage;
    private final LogFile file;
    private final SparseIndex offsetIndex;
    private final SparseIndex timeIndex;
    private final TransactionIndex transactionIndex;
    private final CheckedRegions checkedRegions;
    private final long createdMs;
    private volatile Path directory;
    private volatile String suffix;

    private volatile int size;
    private volatile long maxTimestamp = -1;
    private volatile long offsetOfMaxTimestamp;
    private volatile boolean indexesLoaded;
    private long firstBatchTimestamp = -1;
    private int bytesSinceIndexEntry;
    // Calls of limitUnsavedEntries until it tries again; 0 unless its last write failed.
    private int saveBackoff;
    private int lastBatchPosition = -1;
    // The checksum of the batch that was appended last, and where that begins; -1 if it is not known.
    private int appendedCrc;
    private int appendedPosition = -1;
    // Behind the last batch that is in the indexes.
    private long nextOffset;
    // What the files say of the greatest timestamp before the indexes are loaded, once that was checked.
    private volatile long peekedMaxTimestamp = NOT_PEEKED;

    // One reference is the log's own.
    private final AtomicInteger references = new AtomicInteger(1);

    private LogSegment(
            LogStorage storage,
            Path directory,
            long baseOffset,
            String suffix,
            LogFile file,
            int size,
            boolean fresh,
            long nowMs) {
        this.storage = storage;
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.suffix = suffix;
        this.file = file;
        this.size = size;
        this.createdMs = nowMs;
        this.offsetOfMaxTimestamp = baseOffset;
        this.nextOffset = baseOffset;
        this.offsetIndex = SparseIndex.ofOffsets(
                storage, SegmentFiles.path(directory, baseOffset, SegmentFiles.OFFSET_INDEX + suffix));
        this.timeIndex = SparseIndex.ofTimes(
                storage, SegmentFiles.path(directory, baseOffset, SegmentFiles.TIME_INDEX + suffix));
        this.transactionIndex = new TransactionIndex(
                storage, SegmentFiles.path(directory, baseOffset, SegmentFiles.TRANSACTION_INDEX + suffix));
        this.checkedRegions = new CheckedRegions(size);
        this.indexesLoaded = fresh;
    }

    /// Makes a new, empty segment.
    public static LogSegment create(LogStorage storage, Path directory, long baseOffset, long nowMs)
            throws IOException {
        return create(storage, directory, baseOffset, "", nowMs);
    }

    /// Makes a new, empty segment whose files are no part of the log yet.
    public static LogSegment createCleaned(LogStorage storage, Path directory, long baseOffset, long nowMs)
            throws IOException {
        return create(storage, directory, baseOffset, SegmentFiles.CLEANED, nowMs);
    }

    private static LogSegment create(LogStorage storage, Path directory, long baseOffset, String suffix, long nowMs)
            throws IOException {
        var path = SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG + suffix);
        var file = storage.openLongLived(path, LogStorage.Access.CREATE);
        if (file.size() > 0) {
            file.truncate(0);
        }
        // Left by an earlier segment of this name that a crash kept from being deleted.
        for (var kind : SegmentFiles.INDEXES) {
            storage.delete(SegmentFiles.path(directory, baseOffset, kind + suffix));
        }
        return new LogSegment(storage, directory, baseOffset, suffix, file, 0, true, nowMs);
    }

    /// Opens an existing segment. Its indexes are loaded on first use.
    public static LogSegment open(LogStorage storage, Path directory, long baseOffset, long nowMs) throws IOException {
        var path = SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG);
        var file = storage.openLongLived(path, LogStorage.Access.READ_WRITE);
        long size = file.size();
        if (size > Integer.MAX_VALUE) {
            file.close();
            throw new CorruptLogException("'" + path + "' has " + size + " bytes; a segment has at most 2^31 - 1");
        }
        return new LogSegment(storage, directory, baseOffset, "", file, (int) size, false, nowMs);
    }

    public long baseOffset() {
        return baseOffset;
    }

    public LogFile file() {
        return file;
    }

    public int sizeInBytes() {
        return size;
    }

    public Path path() {
        return SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG + suffix);
    }

    public TransactionIndex transactionIndex() {
        return transactionIndex;
    }

    /// Which bytes readers may have without another check.
    public CheckedRegions checkedRegions() {
        return checkedRegions;
    }

    public long createdMs() {
        return createdMs;
    }

    // ---- life of the file

    /// Keeps the file open until [#release].
    ///
    /// @return false if it has been closed already
    public boolean tryRetain() {
        int count = references.get();
        while (count > 0) {
            if (references.compareAndSet(count, count + 1)) {
                return true;
            }
            count = references.get();
        }
        return false;
    }

    public void retain() {
        if (!tryRetain()) {
            throw new IllegalStateException("Segment " + path() + " has been closed");
        }
    }

    /// Gives back one reference; the last one closes the file.
    public void release() {
        if (references.decrementAndGet() == 0) {
            try {
                offsetIndex.close();
                timeIndex.close();
                transactionIndex.close();
                file.close();
            } catch (IOException e) {
                // Nothing was written through these since the last force that counted, so nothing is lost by it.
                throw new java.io.UncheckedIOException("Closing " + path(), e);
            }
        }
    }

    /// Renames the files so that no start takes them for a part of the log any more.
    public void markDeleted() throws IOException {
        // The records first: should a crash come in between, none is left without its indexes.
        renameFile(SegmentFiles.LOG, SegmentFiles.DELETED);
        renameTo(SegmentFiles.DELETED);
    }

    /// Gives the files another suffix, that of the records last. So as long as the records have the old one, whoever
    /// finishes this after a crash knows which indexes belong to them.
    public void renameTo(String newSuffix) throws IOException {
        for (var kind : SegmentFiles.INDEXES) {
            renameFile(kind, newSuffix);
        }
        renameFile(SegmentFiles.LOG, newSuffix);
        suffix = newSuffix;
        movedTo(directory);
    }

    private void renameFile(String kind, String newSuffix) throws IOException {
        var from = SegmentFiles.path(directory, baseOffset, kind + suffix);
        if (storage.exists(from)) {
            storage.rename(from, SegmentFiles.path(directory, baseOffset, kind + newSuffix));
        }
    }

    /// Deletes the files, under whatever name they have now, and gives back the log's reference.
    public void deleteFiles() throws IOException {
        storage.delete(SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG + suffix));
        for (var kind : SegmentFiles.INDEXES) {
            storage.delete(SegmentFiles.path(directory, baseOffset, kind + suffix));
        }
        release();
    }

    /// The directory was renamed.
    public void movedTo(Path newDirectory) {
        directory = newDirectory;
        offsetIndex.movedTo(SegmentFiles.path(newDirectory, baseOffset, SegmentFiles.OFFSET_INDEX + suffix));
        timeIndex.movedTo(SegmentFiles.path(newDirectory, baseOffset, SegmentFiles.TIME_INDEX + suffix));
        transactionIndex.movedTo(SegmentFiles.path(newDirectory, baseOffset, SegmentFiles.TRANSACTION_INDEX + suffix));
    }

    // ---- writing

    /// Writes batches at the end. They become visible to readers with [#publish].
    public void write(ByteBuffer batches) throws IOException {
        file.admitWrite();
        try {
            writeInPieces(batches);
        } catch (IOException e) {
            if (DiskException.isFull(e)) {
                // What fitted is of no use, and others can use the room.
                file.truncate(size);
            }
            throw e;
        }
    }

    /// The JDK writes a heap buffer through a native one of the same size, which the thread then keeps.
    private void writeInPieces(ByteBuffer batches) throws IOException {
        long position = size;
        while (!batches.isDirect() && batches.remaining() > LARGEST_HEAP_WRITE) {
            file.write(batches.slice(batches.position(), LARGEST_HEAP_WRITE), position);
            batches.position(batches.position() + LARGEST_HEAP_WRITE);
            position += LARGEST_HEAP_WRITE;
        }
        file.write(batches, position);
    }

    /// Forgets batches that were written and entered but never published.
    ///
    /// @param endOffset where the log ends without them
    public void rewind(long endOffset, ByteBuffer scratch) throws IOException {
        truncateToPosition(size, endOffset, scratch);
    }

    /// Enters one batch, in order, into the indexes.
    ///
    /// @param position where in the file it begins
    public void index(RecordBatch batch, int position, int indexIntervalBytes) {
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
    public void index(
            long firstOffset, long lastOffset, long timestamp, int position, int sizeInBytes, int indexIntervalBytes) {
        if (position == 0) {
            firstBatchTimestamp = timestamp;
        }
        lastBatchPosition = position;
        appendedPosition = -1;
        if (timestamp > maxTimestamp) {
            offsetOfMaxTimestamp = lastOffset;
            maxTimestamp = timestamp;
        }
        boolean due = bytesSinceIndexEntry > indexIntervalBytes
                && (saveBackoff == 0 || offsetIndex.unsaved() < MAX_UNSAVED_ENTRIES);
        if (due || firstOffset > nextOffset) {
            // No checksum covers a batch's offset. Behind others their end vouches for it; behind a hole these entries.
            offsetIndex.append(relative(lastOffset), position);
            appendTimeEntry();
        }
        nextOffset = lastOffset + 1;
        if (due) {
            bytesSinceIndexEntry = 0;
        }
        bytesSinceIndexEntry += sizeInBytes;
    }

    private void appendTimeEntry() {
        if (maxTimestamp > timeIndex.lastKey()) {
            timeIndex.append(maxTimestamp, relative(offsetOfMaxTimestamp));
        }
    }

    private int relative(long offset) {
        return (int) (offset - baseOffset);
    }

    /// Makes what was written visible.
    public void publish(int newSize) {
        size = newSize;
    }

    public void addAborted(CompletedTransaction aborted, long lastStableOffset) throws IOException {
        transactionIndex.append(aborted, lastStableOffset);
    }

    /// Whether an offset can still be written relative to the base offset.
    public boolean canHold(long offset) {
        return offset - baseOffset <= Integer.MAX_VALUE && offset >= baseOffset;
    }

    public int offsetIndexSizeInBytes() {
        return offsetIndex.sizeInBytes();
    }

    public int timeIndexSizeInBytes() {
        return timeIndex.sizeInBytes();
    }

    /// The maximum timestamp of the first batch, -1 if there is none.
    public long firstBatchTimestamp() {
        return firstBatchTimestamp;
    }

    /// Opens the index files, so that who still reads this segment does not open those of another one under their
    /// names.
    public void holdIndexes() throws IOException {
        ensureIndexes();
        transactionIndex.load();
        offsetIndex.hold();
        timeIndex.hold();
    }

    /// Makes the indexes in the files complete. The last time entry says what the maximum is.
    public void writeIndexes() throws IOException {
        ensureIndexes();
        offsetIndex.write();
        timeIndex.write();
    }

    /// Writes the index entries, without fsync, once many are unsaved. A full disk or a lack of descriptors only
    /// postpones that. To be called after [#index].
    public void limitUnsavedEntries() throws IOException {
        if (saveBackoff > 0) {
            saveBackoff--;
        }
        if (saveBackoff > 0 || offsetIndex.unsaved() < SAVE_AT_ENTRIES) {
            return;
        }
        try {
            // Times first: loading trusts the time index up to the last entry of the offset index.
            timeIndex.write();
            offsetIndex.write();
        } catch (IOException e) {
            if (!DiskException.isFull(e) && !OutOfDescriptorsException.isCauseOf(e)) {
                throw e;
            }
            saveBackoff = SAVE_AT_ENTRIES;
            LOG.debug("Index entries stay in memory for now file={} reason={}", path(), e.toString());
        }
    }

    /// Whether the indexes hold memory that [#writeIndexes] would give back.
    public boolean hasLargeIndexes() {
        return offsetIndex.isLarge();
    }

    /// The segment will not be written to any more.
    public void becomeInactive() throws IOException {
        appendTimeEntry();
        writeIndexes();
        offsetIndex.releaseMemory();
        timeIndex.releaseMemory();
        transactionIndex.releaseMemory();
    }

    /// Completes the index files, for a segment that another start will open to write to it again.
    public void finish() throws IOException {
        ensureIndexes();
        appendTimeEntry();
        writeIndexes();
        force();
    }

    /// Makes everything written so far durable. Called without the append lock; appends may go on meanwhile.
    public void force() throws IOException {
        file.force();
        offsetIndex.force();
        timeIndex.force();
        transactionIndex.force();
    }

    /// Cuts the segment before the batch that holds `offset`.
    ///
    /// @return how many bytes were cut
    public int truncateTo(long offset, ByteBuffer scratch) throws IOException {
        ensureIndexes();
        int position = positionOf(offset, size, scratch);
        if (position < 0) {
            return 0;
        }
        int cut = size - position;
        truncateToPosition(position, offset, scratch);
        return cut;
    }

    private void truncateToPosition(int position, long endOffset, ByteBuffer scratch) throws IOException {
        offsetIndex.truncateToValuesBelow(position);
        timeIndex.truncateToValuesBelow(relative(endOffset));
        transactionIndex.truncateTo(endOffset);
        cutAt(position);
        restoreAppendState(size, scratch);
    }

    // ---- indexes of a segment that was there before

    private void ensureIndexes() throws IOException {
        if (!indexesLoaded) {
            loadIndexes(ByteBuffer.allocate(LOOKUP_CHUNK));
        }
    }

    /// Loads the index files; missing or damaged ones are built again from the data.
    ///
    /// @return whether they had to be built
    public synchronized boolean loadIndexes(ByteBuffer scratch) throws IOException {
        if (indexesLoaded) {
            return false;
        }
        boolean rebuilt = readOrRebuildIndexes(Long.MAX_VALUE, scratch);
        if (!rebuilt) {
            restoreAppendState(size, scratch);
        }
        indexesLoaded = true;
        return rebuilt;
    }

    /// Loads them for look-ups up to this offset, and leaves the batches behind it unread. [#rewindIndexes] or
    /// [#beginRebuild] must follow before anything is entered.
    public synchronized void loadIndexesUpTo(long offset, ByteBuffer scratch) throws IOException {
        if (!indexesLoaded) {
            readOrRebuildIndexes(offset, scratch);
            indexesLoaded = true;
        }
    }

    /// @return whether they were built, of the batches that begin before the offset
    private boolean readOrRebuildIndexes(long offset, ByteBuffer scratch) throws IOException {
        boolean readable = readIndexes();
        boolean rebuild = !readable;
        if (!rebuild && offsetIndex.count() > 0) {
            // The last entry must lead to the batch it speaks of, else the file belongs to another one.
            var header = new BatchHeader(file, scratch);
            rebuild = !header.moveTo(offsetIndex.lastValue(), size)
                    || !isWithin(header, baseOffset + offsetIndex.lastKey())
                            && (!isOneBitOff(header)
                                    || followsOn(header.position(), header.baseOffset())
                                    || isTimed(header.lastOffset(), header.maxTimestamp()));
        }
        if (!rebuild && timeIndex.count() > 0) {
            rebuild = fitOf(new SparseIndex.Entry(timeIndex.lastKey(), timeIndex.lastValue()), scratch) == Fit.OTHER;
        }
        if (!rebuild && offsetIndex.count() == 0 && size > REBUILD_ABOVE) {
            // Right, and slow for as long as the segment lives.
            rebuild = true;
        }
        if (rebuild && !rebuildIndexes(offset, scratch) && readable) {
            // It is the records that are damaged: what the files say of them is the better word.
            rebuild = !readIndexes();
        }
        if (rebuild) {
            offsetIndex.write();
            timeIndex.write();
        }
        return rebuild;
    }

    private static boolean isWithin(BatchHeader header, long offset) {
        return header.baseOffset() <= offset && offset <= header.lastOffset();
    }

    /// Whether the time index speaks of a batch with this last offset and greatest timestamp. It bears witness where
    /// the batch and the offset index contradict each other.
    public boolean isInTimeIndex(long lastOffset, long timestamp) throws IOException {
        ensureIndexes();
        return isTimed(lastOffset, timestamp);
    }

    private boolean isTimed(long lastOffset, long timestamp) throws IOException {
        var entry = timeIndex.floorEntry(timestamp);
        return entry != null && entry.key() == timestamp && entry.value() == lastOffset - baseOffset;
    }

    /// Whether one flipped bit makes the difference between the last entry and its batch. It may be in either, so
    /// both stay for a reader's check to find.
    private boolean isOneBitOff(BatchHeader header) {
        long span = header.lastOffset() - header.baseOffset();
        return Long.bitCount(header.baseOffset() ^ (baseOffset + offsetIndex.lastKey() - span)) == 1
                || Long.bitCount((header.lastOffset() - baseOffset) ^ offsetIndex.lastKey()) == 1;
    }

    /// Whether the batches before that position end where the offset begins, and so vouch for it.
    private boolean followsOn(int position, long offset) throws IOException {
        var header = new BatchHeader(file, ByteBuffer.allocate(LOOKUP_CHUNK));
        long next = baseOffset;
        int at = 0;
        while (at < position && header.moveTo(at, size)) {
            next = header.lastOffset() + 1;
            at = header.nextPosition();
        }
        return at == position && next == offset;
    }

    private boolean readIndexes() throws IOException {
        return offsetIndex.load(Math.max(size - 1, 0)) && timeIndex.load(Integer.MAX_VALUE);
    }

    /// What became of a batch that an index speaks of.
    private enum Fit {
        SAME,
        /// The entry is damaged, or belongs to another segment.
        OTHER,
        /// The batch is damaged.
        DAMAGED
    }

    /// Whether the batch that a time entry leads to has that timestamp. Whoever believed one that is wrong would delete
    /// records too early or pass over some.
    private Fit fitOf(SparseIndex.Entry entry, ByteBuffer scratch) throws IOException {
        long offset = baseOffset + entry.value();
        var header = new BatchHeader(file, scratch);
        int position;
        if (indexesLoaded) {
            position = offsetIndex.floor(entry.value(), 0);
        } else {
            var near = offsetIndex.peekFloor(entry.value());
            position = near == null ? 0 : near.value();
        }
        if (!header.moveTo(position, size) || header.baseOffset() < baseOffset || header.baseOffset() > offset) {
            position = 0;
        }
        while (header.moveTo(position, size)) {
            if (header.lastOffset() >= offset) {
                if (header.baseOffset() <= offset && header.maxTimestamp() == entry.key()) {
                    return Fit.SAME;
                }
                return isCrcValid(header) ? Fit.OTHER : Fit.DAMAGED;
            }
            position = header.nextPosition();
        }
        return position == size ? Fit.OTHER : Fit.DAMAGED;
    }

    private boolean isCrcValid(BatchHeader header) throws IOException {
        try {
            var payload = new FilePayload(file::read, header.position(), header.sizeInBytes());
            var batch = FilePayload.header(file::read, header.position());
            return batch.crc() == batch.computeCrc(payload);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// @return whether that came to the offset or the end of the segment, with offsets that follow on each other
    private boolean rebuildIndexes(long offset, ByteBuffer scratch) throws IOException {
        clearIndexes();
        var header = new BatchHeader(file, scratch);
        int position = 0;
        long next = baseOffset;
        while (next != offset
                && header.moveTo(position, size)
                && header.baseOffset() >= next
                && canHold(header.lastOffset())) {
            index(
                    header.baseOffset(),
                    header.lastOffset(),
                    header.maxTimestamp(),
                    position,
                    header.sizeInBytes(),
                    DEFAULT_INTERVAL);
            position = header.nextPosition();
            next = header.lastOffset() + 1;
        }
        appendTimeEntry();
        return next == offset || position == size;
    }

    /// Empties the indexes before [#index] is called for every batch again.
    public void beginRebuild() {
        clearIndexes();
        indexesLoaded = true;
    }

    private void clearIndexes() {
        offsetIndex.reset();
        timeIndex.reset();
        maxTimestamp = -1;
        offsetOfMaxTimestamp = baseOffset;
        firstBatchTimestamp = -1;
        bytesSinceIndexEntry = 0;
        lastBatchPosition = -1;
        nextOffset = baseOffset;
    }

    /// Forgets the aborted transactions, which will be added again.
    public void resetTransactionIndex() throws IOException {
        transactionIndex.reset();
    }

    // Takes the maximum timestamp from the time index, and what the index does not cover from the batches.
    private void restoreAppendState(int end, ByteBuffer scratch) throws IOException {
        maxTimestamp = timeIndex.lastKey();
        offsetOfMaxTimestamp = timeIndex.count() == 0 ? baseOffset : baseOffset + timeIndex.lastValue();
        firstBatchTimestamp = -1;
        var header = new BatchHeader(file, scratch);
        if (header.moveTo(0, end)) {
            firstBatchTimestamp = header.maxTimestamp();
        }
        int indexed = offsetIndex.count() == 0 ? 0 : offsetIndex.lastValue();
        // Without a time entry either no record has a time or the entries were lost: look at all batches.
        int position = timeIndex.count() == 0 ? 0 : indexed;
        bytesSinceIndexEntry = 0;
        lastBatchPosition = -1;
        nextOffset = baseOffset;
        while (header.moveTo(position, end)) {
            lastBatchPosition = position;
            nextOffset = header.lastOffset() + 1;
            if (header.maxTimestamp() > maxTimestamp) {
                maxTimestamp = header.maxTimestamp();
                offsetOfMaxTimestamp = header.lastOffset();
            }
            bytesSinceIndexEntry += position >= indexed ? header.sizeInBytes() : 0;
            position = header.nextPosition();
        }
    }

    // ---- recovery

    /// Cuts the file at `position`, whatever stands there. Durable on return: nothing may ever be written to
    /// this file again, so no later force would keep the bytes from coming back.
    public void cutAt(int position) throws IOException {
        file.truncate(position);
        size = position;
        checkedRegions.cut(position);
        file.force();
    }

    /// Where the batches begin that the index on disk does not lead to: recovery need not look at headers before
    /// it.
    public int lastIndexedPosition() throws IOException {
        ensureIndexes();
        return offsetIndex.count() == 0 ? 0 : offsetIndex.lastValue();
    }

    /// Forgets what the indexes say of batches at or behind `position`, which will be entered again with
    /// [#index].
    ///
    /// @param offset where the batch at that position begins
    public void rewindIndexes(int position, long offset, ByteBuffer scratch) throws IOException {
        ensureIndexes();
        offsetIndex.truncateToValuesBelow(position);
        timeIndex.truncateToValuesBelow((int) Math.min(offset - baseOffset, Integer.MAX_VALUE));
        transactionIndex.truncateTo(offset);
        restoreAppendState(position, scratch);
    }

    // ---- looking up

    /// Where the first batch begins whose last offset is at or behind `offset`.
    ///
    /// @param end up to where the file may be read
    /// @return -1 if there is none, or damage is in the way
    public int positionOf(long offset, int end, ByteBuffer scratch) throws IOException {
        return positionOf(offset, end, headers(scratch));
    }

    /// The same for who goes on to look at that batch: the header stands there afterwards.
    public int positionOf(long offset, int end, BatchHeader header) throws IOException {
        ensureIndexes();
        int from = offset < baseOffset ? 0 : offsetIndex.floor(offset - baseOffset, 0);
        int position = from;
        if (from > 0
                && (!header.moveTo(from, end) || header.baseOffset() > offset || header.baseOffset() < baseOffset)) {
            // The entry is wrong, or lies behind an end that was read before it was written: do without the
            // index.
            position = 0;
        }
        while (header.moveTo(position, end)) {
            if (header.lastOffset() >= offset) {
                return position;
            }
            position = header.nextPosition();
        }
        return -1;
    }

    /// Whether that byte of the records is known to be in the page cache.
    public boolean isCached(long position) {
        try {
            return storage.isCached(path(), position);
        } catch (IOException e) {
            // The file was renamed or cut just now. To take it for cold costs no more than a read.
            return false;
        }
    }

    /// For looking at batches of this segment.
    public BatchHeader headers(ByteBuffer scratch) {
        return new BatchHeader(file, scratch);
    }

    /// Where the segment's batches end, found from what the index knows of the last ones; -1 if the
    /// file does not end with a whole batch.
    public long endOffsetIfWhole(ByteBuffer scratch) throws IOException {
        var header = new BatchHeader(file, scratch);
        var last = offsetIndex.peekLast();
        int position = 0;
        if (last != null
                && header.moveTo(last.value(), size)
                && header.baseOffset() >= baseOffset
                && header.lastOffset() == baseOffset + last.key()) {
            position = last.value();
        }
        long end = baseOffset;
        while (header.moveTo(position, size)) {
            if (header.baseOffset() < end) {
                return -1;
            }
            end = header.lastOffset() + 1;
            position = header.nextPosition();
        }
        return position == size ? end : -1;
    }

    /// Where the last batch begins, -1 if there is none. Of the segment that is written to.
    public int lastBatchPosition() {
        return lastBatchPosition;
    }

    /// The checksum of the batch at [#lastBatchPosition], 0 if there is none.
    public int lastBatchCrc(ByteBuffer scratch) throws IOException {
        if (lastBatchPosition < 0) {
            return 0;
        }
        return lastBatchPosition == appendedPosition ? appendedCrc : crcAt(lastBatchPosition, scratch);
    }

    /// The checksum in the header of the batch at `position`, 0 if none begins there.
    public int crcAt(int position, ByteBuffer scratch) throws IOException {
        var header = new BatchHeader(file, scratch);
        return header.moveTo(position, size) ? header.crc() : 0;
    }

    /// The last entry of the offset index whose batch does not end behind `offset`, null if there is none.
    public @Nullable IndexEntry entryAtOrBefore(long offset) throws IOException {
        ensureIndexes();
        return offset < baseOffset ? null : entry(offsetIndex.floorEntry(offset - baseOffset));
    }

    /// The first entry of the offset index that leads behind `position`, null if there is none.
    public @Nullable IndexEntry firstEntryBehind(int position) throws IOException {
        ensureIndexes();
        return entry(offsetIndex.firstEntryWithValueAbove(position));
    }

    /// An offset above those of all batches that begin before `position`, and not much above; -1 if the index knows
    /// none.
    public long offsetBehind(int position, ByteBuffer scratch) throws IOException {
        var entry = firstEntryBehind(position - 1);
        var header = headers(scratch);
        // No checksum covers either, so each has to bear out the other.
        return entry != null
                        && entry.position() >= position
                        && header.moveTo(entry.position(), size)
                        && header.lastOffset() == entry.lastOffset()
                ? header.baseOffset()
                : -1;
    }

    /// What the offset index says of single batches. For one thread that goes through a segment forwards.
    public final class Entries {
        private final SparseIndex.ByValue byPosition = offsetIndex.byValue();

        private Entries() {}

        /// The entry that leads to this very position, null if there is none.
        public @Nullable IndexEntry at(int position) throws IOException {
            return entry(byPosition.find(position));
        }

        /// The entry behind the one found last, null if there is none.
        public @Nullable IndexEntry next() throws IOException {
            return entry(byPosition.next());
        }
    }

    public Entries entries() throws IOException {
        ensureIndexes();
        return new Entries();
    }

    private @Nullable IndexEntry entry(SparseIndex.@Nullable Entry entry) {
        return entry == null ? null : new IndexEntry(entry.value(), baseOffset + entry.key());
    }

    /// The greatest timestamp of any batch, -1 if there is none.
    public long maxTimestamp() throws IOException {
        ensureIndexes();
        return maxTimestamp;
    }

    /// [#maxTimestamp] without loading the indexes, where the files allow that.
    public long peekMaxTimestamp() throws IOException {
        if (indexesLoaded) {
            return maxTimestamp;
        }
        long peeked = peekedMaxTimestamp;
        if (peeked == NOT_PEEKED) {
            var last = timeIndex.peekLast();
            peeked = last != null && fitOf(last, ByteBuffer.allocate(LOOKUP_CHUNK)) == Fit.SAME
                    ? last.key()
                    : maxTimestamp();
            peekedMaxTimestamp = peeked;
        }
        return peeked;
    }

    /// The last offset of the first batch with the greatest timestamp.
    public long offsetOfMaxTimestamp() throws IOException {
        ensureIndexes();
        return offsetOfMaxTimestamp;
    }

    /// An offset such that no batch that ends before it has a record at or after `timestamp`.
    public long offsetBelowTimestamp(long timestamp) throws IOException {
        ensureIndexes();
        var entry = timeIndex.floorEntry(timestamp);
        return entry != null && fitOf(entry, ByteBuffer.allocate(LOOKUP_CHUNK)) == Fit.SAME
                ? baseOffset + entry.value()
                : baseOffset;
    }

    /// What retention by time goes by: the greatest timestamp, or the file's own age if no record has one.
    public long retentionTimestamp() throws IOException {
        long timestamp = peekMaxTimestamp();
        return timestamp >= 0 ? timestamp : lastModifiedMs();
    }

    /// When the file of records was written to last.
    public long lastModifiedMs() throws IOException {
        return storage.lastModifiedMs(path());
    }

    /// For who goes through all batches.
    public IndexCheck checkIndexes() throws IOException {
        ensureIndexes();
        return new IndexCheck(this, offsetIndex, timeIndex);
    }

    Path indexPath(String kind) {
        return SegmentFiles.path(directory, baseOffset, kind + suffix);
    }

    /// A file that was removed or changed behind the back of this process, which goes on with what it has open.
    @Nullable
    String missingOrChangedFile() throws IOException {
        if (!storage.exists(path()) || storage.size(path()) < size) {
            return "'" + path() + "' is missing or was cut";
        }
        for (var index : List.of(offsetIndex, timeIndex)) {
            if (!index.isThere()) {
                return "'" + index.path() + "' is missing or was cut";
            }
        }
        return transactionIndex.isUnchanged() ? null : "'" + transactionIndex.path() + "' has changed";
    }

    /// Whether the transaction index is missing or sound.
    public boolean transactionIndexIsSound(long endOffset) throws IOException {
        return transactionIndex.isSound(baseOffset, endOffset);
    }

    @Override
    public String toString() {
        return "LogSegment(" + path() + ", size=" + size + ")";
    }
}
