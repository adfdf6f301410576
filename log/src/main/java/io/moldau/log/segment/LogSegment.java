package io.moldau.log.segment;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// One segment: a file of record batches that begins at a base offset, with its [SegmentIndexes], which a
/// [SegmentIndexer] keeps true to the file.
///
/// Appending, truncating and writing indexes happen under the log's append lock. Looking up and reading happen
/// on any thread, without a lock, below an end the caller knows from the log's published state. The file stays
/// readable as long as somebody [#retain]s it, also after retention has deleted the segment.
public final class LogSegment {

    private static final int LARGEST_HEAP_WRITE = 1 << 20;

    /// What an entry of the offset index says: a batch with that last offset begins at that byte.
    public record IndexEntry(int position, long lastOffset) {}

    private final long baseOffset;
    private final LogStorage storage;
    private final LogFile file;
    private volatile @Nullable BadPageFile withBadPages;
    private final SegmentIndexes indexes;
    private final SegmentIndexer indexer;
    private final CheckedRegions checkedRegions;
    private final long createdMs;
    private volatile Path directory;
    private volatile String suffix;

    private volatile int size;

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
        this.indexes = new SegmentIndexes(storage, directory, baseOffset, suffix);
        this.indexer = new SegmentIndexer(this, indexes, baseOffset, fresh);
        this.checkedRegions = new CheckedRegions(size);
    }

    /// Makes a new, empty segment.
    public static LogSegment create(LogStorage storage, Path directory, long baseOffset, long nowMs)
            throws IOException {
        return create(storage, directory, baseOffset, "", nowMs);
    }

    /// As [#create] in a directory that has never had a segment, so that nothing has to be removed.
    public static LogSegment createFirst(LogStorage storage, Path directory, long baseOffset, long nowMs)
            throws IOException {
        var path = SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG);
        var file = storage.openLongLived(path, LogStorage.Access.CREATE);
        return new LogSegment(storage, directory, baseOffset, "", file, 0, true, nowMs);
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
        // By its name: the idle file may be closed by now, and a roll that gets no descriptor must not leave it behind.
        if (storage.size(path) > 0) {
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
        LogFile guarded = withBadPages;
        return guarded == null ? file : guarded;
    }

    /// Reads of the page with that byte fail without reaching the disk, until [#retryBadPages]. A race between two
    /// callers only costs another read.
    public void markBadPage(int position, DiskException failure) {
        var guarded = withBadPages instanceof BadPageFile known ? known : new BadPageFile(file);
        guarded.add(position, failure);
        withBadPages = guarded;
    }

    public void retryBadPages() {
        withBadPages = null;
    }

    public int sizeInBytes() {
        return size;
    }

    public Path path() {
        return SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG + suffix);
    }

    /// For a copy that is about to replace its source: somebody may have deleted or emptied its file to free space.
    public boolean hasWholeFile() throws IOException {
        return storage.existsOrThrow(path()) && storage.size(path()) >= size;
    }

    /// As [#hasWholeFile], and the file was not emptied between two writes either, which leaves zeros at its start.
    public boolean hasAllWrites() throws IOException {
        if (!hasWholeFile()) {
            return false;
        }
        var start = ByteBuffer.allocate(RecordBatch.LOG_OVERHEAD);
        return size == 0 || (file.read(start, 0) > 0 && start.getInt(RecordBatch.LENGTH_OFFSET) != 0);
    }

    /// The indexes, loaded.
    public SegmentIndexes indexes() throws IOException {
        indexer.ensureIndexes();
        return indexes;
    }

    public TransactionIndex transactionIndex() {
        return indexes.transactions;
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

    /// For a holder of a reference: whether the log and all readers have released theirs.
    public boolean hasOneReference() {
        return references.get() == 1;
    }

    /// Gives back one reference; the last one closes the file.
    public void release() {
        if (references.decrementAndGet() == 0) {
            try {
                indexes.close();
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
        if (storage.existsOrThrow(from)) {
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

    /// Gives up a segment from [#createCleaned] whose replacement of others has failed or was not tried. Once its
    /// files have been renamed they stay: the segments it was made from may be gone, and the next start finishes
    /// the replacement.
    public void discardCleaned() throws IOException {
        if (suffix.equals(SegmentFiles.CLEANED)) {
            deleteFiles();
        } else if (suffix.equals(SegmentFiles.SWAP)) {
            release();
        }
        // Without a suffix it is part of the log, which holds its reference.
    }

    /// The directory was renamed.
    public void movedTo(Path newDirectory) {
        directory = newDirectory;
        indexes.movedTo(newDirectory, suffix);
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
        indexer.index(batch, position, indexIntervalBytes);
    }

    /// The same with what is needed of the batch.
    public void index(
            long firstOffset, long lastOffset, long timestamp, int position, int sizeInBytes, int indexIntervalBytes) {
        indexer.index(firstOffset, lastOffset, timestamp, position, sizeInBytes, indexIntervalBytes);
    }

    /// Makes what was written visible.
    public void publish(int newSize) {
        size = newSize;
    }

    public void addAborted(CompletedTransaction aborted, long lastStableOffset) throws IOException {
        indexes.transactions.append(aborted, lastStableOffset);
    }

    /// Whether an offset can still be written relative to the base offset.
    public boolean canHold(long offset) {
        return offset - baseOffset <= Integer.MAX_VALUE && offset >= baseOffset;
    }

    public int offsetIndexSizeInBytes() {
        return indexes.offsets.sizeInBytes();
    }

    public int timeIndexSizeInBytes() {
        return indexes.times.sizeInBytes();
    }

    /// The maximum timestamp of the first batch that has one, -1 if there is none.
    public long firstBatchTimestamp() {
        return indexer.firstBatchTimestamp();
    }

    /// Opens the index files, so that who still reads this segment does not open those of another one under their
    /// names.
    public void holdIndexes() throws IOException {
        indexer.holdIndexes();
    }

    /// Makes the indexes in the files complete. The last time entry says what the maximum is.
    public void writeIndexes() throws IOException {
        indexes().write();
    }

    /// Writes the index entries, without fsync, once many are unsaved. A full disk or a lack of descriptors only
    /// postpones that. To be called after [#index].
    public void limitUnsavedEntries() throws IOException {
        indexer.limitUnsavedEntries();
    }

    /// Whether the indexes hold memory that [#writeIndexes] would give back.
    public boolean hasLargeIndexes() {
        return indexes.offsets.isLarge();
    }

    /// The segment will not be written to any more.
    public void becomeInactive() throws IOException {
        indexer.appendTimeEntry();
        writeIndexes();
        indexes.releaseMemory();
    }

    /// Completes the index files, for a segment that another start will open to write to it again.
    public void finish() throws IOException {
        indexer.ensureIndexes();
        indexer.appendTimeEntry();
        writeIndexes();
        force();
    }

    /// Makes everything written so far durable. Called without the append lock; appends may go on meanwhile.
    public void force() throws IOException {
        file.force();
        indexes.force();
    }

    /// Cuts the segment before the batch that holds `offset`.
    ///
    /// @return how many bytes were cut
    /// @deprecated a corrupt header misleads it; use [#truncateAt]
    @Deprecated
    public int truncateTo(long offset, ByteBuffer scratch) throws IOException {
        indexer.ensureIndexes();
        int position = positionOf(offset, size, scratch);
        if (position < 0) {
            return 0;
        }
        int cut = size - position;
        truncateToPosition(position, offset, scratch);
        return cut;
    }

    /// Truncates the segment before the batch at that byte.
    ///
    /// @param endOffset where the log ends then
    public void truncateAt(int position, long endOffset, ByteBuffer scratch) throws IOException {
        prepareTruncation(position, endOffset);
        if (position < size) {
            truncateToPosition(position, endOffset, scratch);
        }
        indexer.recoverMaxTimestamp(size);
    }

    /// Throws if the offset or time index has a read error, which a truncation would meet halfway.
    public void checkIndexesAreReadable() throws IOException {
        indexer.ensureIndexes();
        indexes.offsets.checkReadable();
        indexes.times.checkReadable();
    }

    /// The first part of [#truncateAt]. If it finds an index corrupt, the segment is unchanged.
    public void prepareTruncation(int position, long endOffset) throws IOException {
        indexer.ensureIndexes();
        if (position < size && indexes.transactions.truncateTo(endOffset)) {
            // If the log rolls at this offset, no later flush covers the file.
            indexes.transactions.force();
        }
    }

    private void truncateToPosition(int position, long endOffset, ByteBuffer scratch) throws IOException {
        indexes.truncate(position, endOffset);
        cutAt(position);
        indexer.restoreAppendState(size, endOffset, true, scratch);
    }

    // ---- indexes of a segment that was there before

    /// No batch of the opened file ends after this offset, so a corrupt one that does stays out of the indexes.
    public void expectEnd(long offset) {
        indexer.expectEnd(offset);
    }

    /// This is the active segment, and the recovery point has not entered it. Small indexes that are rebuilt then stay
    /// in memory until the next flush, so that the segment can be read on a full disk.
    public void markUnflushed() {
        indexer.markUnflushed();
    }

    /// Removes the entries that recovery has discarded from the index files, and leaves the new ones in memory.
    public void trimIndexes() throws IOException {
        indexes().trim();
    }

    /// Loads the index files; missing or damaged ones are built again from the data.
    ///
    /// @return whether they had to be built
    public boolean loadIndexes(ByteBuffer scratch) throws IOException {
        return indexer.loadIndexes(scratch);
    }

    /// [#loadIndexes] for the active segment. Also checks whether the time index has lost its end.
    public void loadIndexesForAppends(ByteBuffer scratch) throws IOException {
        indexer.loadIndexes(scratch);
        indexer.recoverMaxTimestamp(size);
    }

    /// Loads them for look-ups up to this offset, and leaves the batches behind it unread. [#rewindIndexes] or
    /// [#beginRebuild] must follow before anything is entered.
    public void loadIndexesUpTo(long offset, ByteBuffer scratch) throws IOException {
        indexer.loadIndexesUpTo(offset, scratch);
    }

    /// Whether the time index speaks of a batch with this last offset and greatest timestamp. It bears witness where
    /// the batch and the offset index contradict each other.
    public boolean isInTimeIndex(long lastOffset, long timestamp) throws IOException {
        return indexes().isTimed(lastOffset, timestamp);
    }

    /// Empties the indexes before [#index] is called for every batch again.
    public void beginRebuild() {
        indexer.beginRebuild();
    }

    /// Forgets the aborted transactions, which will be added again.
    public void resetTransactionIndex() throws IOException {
        indexes.transactions.reset();
    }

    // ---- recovery

    /// Cuts the file at `position`, whatever stands there. Durable on return: nothing may ever be written to
    /// this file again, so no later force would keep the bytes from coming back.
    public void cutAt(int position) throws IOException {
        file.truncate(position);
        retryBadPages();
        size = position;
        checkedRegions.cut(position);
        file.force();
    }

    /// Where the batches begin that the index on disk does not lead to: recovery need not look at headers before
    /// it.
    public int lastIndexedPosition() throws IOException {
        indexer.ensureIndexes();
        return indexes.offsets.count() == 0 ? 0 : indexes.offsets.lastValue();
    }

    /// Forgets what the indexes say of batches at or behind `position`, which will be entered again with
    /// [#index].
    ///
    /// @param offset where the batch at that position begins
    public void rewindIndexes(int position, long offset, ByteBuffer scratch) throws IOException {
        indexes().truncate(position, offset);
        indexer.restoreAppendState(position, offset, true, scratch);
        indexer.recoverMaxTimestamp(position);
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
        return positionOf(offset, 0, end, header);
    }

    /// The same among the batches from byte `start` on, whose result no corrupt header before that byte can change.
    public int positionOf(long offset, int start, int end, BatchHeader header) throws IOException {
        return header.find(offset, Math.max(start, indexedPositionAtOrBefore(offset, end, header)), end);
    }

    /// As [#positionOf], but -1 unless that batch adjoins the previous one. A corrupt base offset looks like a gap,
    /// which a reader would skip for good.
    public int positionUnlessAfterGap(long offset, int end, BatchHeader header) throws IOException {
        long expected = baseOffset;
        int from = indexedPositionAtOrBefore(offset - 1, end, header);
        for (int position = from; header.moveTo(position, end); position = header.nextPosition()) {
            if (header.lastOffset() >= offset) {
                return header.baseOffset() == expected ? position : -1;
            }
            expected = header.lastOffset() + 1;
        }
        return -1;
    }

    /// Where a scan for the offset begins: at a batch that starts at or before it, or at 0.
    public int indexedPositionAtOrBefore(long offset, int end, BatchHeader header) throws IOException {
        int from = indexes().positionAtOrBefore(offset);
        if (from > 0
                && (!header.moveTo(from, end) || header.baseOffset() > offset || header.baseOffset() < baseOffset)) {
            // The entry is wrong, or lies behind an end that was read before it was written: do without the
            // index.
            return 0;
        }
        return from;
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
        return new BatchHeader(file(), scratch);
    }

    /// Where the segment's batches end, found from what the index knows of the last ones; -1 if the
    /// file does not end with a whole batch.
    public long endOffsetIfWhole(ByteBuffer scratch) throws IOException {
        var header = new BatchHeader(file(), scratch);
        var last = indexes.offsets.peekLast();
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
        return indexer.lastBatchPosition();
    }

    /// The checksum of the batch at [#lastBatchPosition], 0 if there is none.
    public int lastBatchCrc(ByteBuffer scratch) throws IOException {
        return indexer.lastBatchCrc(scratch);
    }

    /// The checksum in the header of the batch at `position`, 0 if none begins there.
    public int crcAt(int position, ByteBuffer scratch) throws IOException {
        var header = new BatchHeader(file(), scratch);
        return header.moveTo(position, size) ? header.crc() : 0;
    }

    /// The last entry of the offset index whose batch does not end behind `offset`, null if there is none.
    public @Nullable IndexEntry entryAtOrBefore(long offset) throws IOException {
        return indexes().entryAtOrBefore(offset);
    }

    /// The first entry of the offset index that leads behind `position`, null if there is none.
    public @Nullable IndexEntry firstEntryBehind(int position) throws IOException {
        return indexes().firstEntryBehind(position);
    }

    /// An offset above those of all batches that begin before `position`, and not much above; -1 if the index knows
    /// none.
    public long offsetBehind(int position, ByteBuffer scratch) throws IOException {
        try {
            var entry = firstEntryBehind(position - 1);
            var header = headers(scratch);
            // No checksum covers either, so each has to bear out the other.
            return entry != null
                            && entry.position() >= position
                            && header.moveTo(entry.position(), size)
                            && header.lastOffset() == entry.lastOffset()
                    ? header.baseOffset()
                    : -1;
        } catch (DiskException e) {
            // A bad sector after the position must not keep the records before it from being read.
            e.throwUnlessReadError();
            return -1;
        }
    }

    /// What the offset index says of single batches. For one thread that goes through a segment forwards.
    public final class Entries {
        private final SparseIndex.ByValue byPosition = indexes.offsets.byValue();

        private Entries() {}

        /// The entry that leads to this very position, null if there is none.
        public @Nullable IndexEntry at(int position) throws IOException {
            return indexes.entry(byPosition.find(position));
        }

        /// The entry behind the one found last, null if there is none.
        public @Nullable IndexEntry next() throws IOException {
            return indexes.entry(byPosition.next());
        }
    }

    public Entries entries() throws IOException {
        indexer.ensureIndexes();
        return new Entries();
    }

    /// The greatest timestamp of any batch, -1 if there is none.
    public long maxTimestamp() throws IOException {
        return indexer.maxTimestamp();
    }

    /// [#maxTimestamp] without loading the indexes, where the files allow that.
    public long peekMaxTimestamp() throws IOException {
        return indexer.peekMaxTimestamp();
    }

    /// [#peekMaxTimestamp] for a caller that skips the segment by it. Checks once whether the time index lost its end.
    public long maxTimestampForLookUp() throws IOException {
        return indexer.maxTimestampForLookUp();
    }

    /// Whether the batches confirm [#peekMaxTimestamp]. May read the headers of the whole segment, once.
    public boolean confirmsMaxTimestamp() throws IOException {
        return indexer.confirmsMaxTimestamp();
    }

    /// [#peekMaxTimestamp] for a caller that deletes by it. A time index has no checksum, so where it could not be
    /// verified, the segment is no older than its file.
    public long maxTimestampForDeletion() throws IOException {
        long timestamp = peekMaxTimestamp();
        return indexer.hasUnverifiedTime() ? Math.max(timestamp, lastModifiedMs()) : timestamp;
    }

    /// The last offset of the first batch with the greatest timestamp.
    public long offsetOfMaxTimestamp() throws IOException {
        return indexer.offsetOfMaxTimestamp();
    }

    /// An offset such that no batch that ends before it has a record at or after `timestamp`.
    public long offsetBelowTimestamp(long timestamp) throws IOException {
        return indexer.offsetBelowTimestamp(timestamp);
    }

    /// What retention by time goes by: the greatest timestamp, or the file's own age if no record has one.
    public long retentionTimestamp() throws IOException {
        long timestamp = maxTimestampForDeletion();
        return timestamp >= 0 ? timestamp : lastModifiedMs();
    }

    /// When the file of records was written to last.
    public long lastModifiedMs() throws IOException {
        return storage.lastModifiedMs(path());
    }

    /// For who goes through all batches.
    public IndexCheck checkIndexes() throws IOException {
        indexer.ensureIndexes();
        return new IndexCheck(this, indexes.offsets, indexes.times);
    }

    Path indexPath(String kind) {
        return SegmentFiles.path(directory, baseOffset, kind + suffix);
    }

    /// A file that was removed or changed behind the back of this process, which goes on with what it has open.
    @Nullable
    String missingOrChangedFile() throws IOException {
        // Before and after the file's size, so that an append or a truncation in between does not count.
        int before = size;
        if (!storage.exists(path()) || storage.size(path()) < Math.min(before, size)) {
            return "'" + path() + "' is missing or truncated";
        }
        return indexes.missingOrChangedFile();
    }

    /// Whether the transaction index is missing or sound.
    public boolean transactionIndexIsSound(long endOffset) throws IOException {
        return indexes.transactions.isSound(baseOffset, endOffset);
    }

    @Override
    public String toString() {
        return "LogSegment(" + path() + ", size=" + size + ")";
    }
}
