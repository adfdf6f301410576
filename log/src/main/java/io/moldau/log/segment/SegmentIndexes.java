package io.moldau.log.segment;

import io.moldau.log.segment.LogSegment.IndexEntry;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.LogStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The offset, time and transaction index of one segment. They can be searched without the segment's records.
///
/// No checksum covers an entry of the offset or time index, so a reader must check the batch that an entry
/// leads to. Any thread may search. Those of a [LogSegment] are changed by its [SegmentIndexer], under the
/// log's append lock.
public final class SegmentIndexes implements Closeable {

    private final long baseOffset;

    final SparseIndex offsets;
    final SparseIndex times;
    final TransactionIndex transactions;

    /// Reads nothing.
    SegmentIndexes(LogStorage storage, Path directory, long baseOffset, String suffix) {
        this.baseOffset = baseOffset;
        this.offsets = SparseIndex.ofOffsets(
                storage, SegmentFiles.path(directory, baseOffset, SegmentFiles.OFFSET_INDEX + suffix));
        this.times = SparseIndex.ofTimes(
                storage, SegmentFiles.path(directory, baseOffset, SegmentFiles.TIME_INDEX + suffix));
        this.transactions = new TransactionIndex(
                storage, SegmentFiles.path(directory, baseOffset, SegmentFiles.TRANSACTION_INDEX + suffix));
    }

    /// Opens the index files of a closed segment whose records may be elsewhere. Changes nothing. To be closed.
    ///
    /// @param sizeInBytes of the segment's records
    /// @throws CorruptLogException if the offset or time index is missing, or an index is corrupt
    public static SegmentIndexes open(LogStorage storage, Path directory, long baseOffset, int sizeInBytes)
            throws IOException {
        var indexes = new SegmentIndexes(storage, directory, baseOffset, "");
        if (!indexes.read(sizeInBytes)) {
            throw new CorruptLogException("'" + indexes.offsets.path() + "' or '" + indexes.times.path()
                    + "' is missing, corrupt or of another segment. Restore both.");
        }
        indexes.transactions.load();
        return indexes;
    }

    /// Takes over what the files of the offset and time index hold.
    ///
    /// @return false if one is missing or corrupt
    boolean read(int sizeInBytes) throws IOException {
        return offsets.load(Math.max(sizeInBytes - 1, 0)) && times.load(Integer.MAX_VALUE);
    }

    // ---- searching

    /// A position at or before the batch that holds `offset`; 0 if the index knows none.
    public int positionAtOrBefore(long offset) throws IOException {
        return offset < baseOffset ? 0 : offsets.floor(offset - baseOffset, 0);
    }

    /// The last entry of the offset index whose batch does not end behind `offset`, null if there is none.
    public @Nullable IndexEntry entryAtOrBefore(long offset) throws IOException {
        return offset < baseOffset ? null : entry(offsets.floorEntry(offset - baseOffset));
    }

    /// The first entry of the offset index that leads behind `position`, null if there is none.
    public @Nullable IndexEntry firstEntryBehind(int position) throws IOException {
        return entry(offsets.firstEntryWithValueAbove(position));
    }

    @Nullable
    IndexEntry entry(SparseIndex.@Nullable Entry entry) {
        return entry == null ? null : new IndexEntry(entry.value(), baseOffset + entry.key());
    }

    /// The batch with this last offset has this greatest timestamp, and no earlier batch reaches it.
    public record TimeEntry(long timestamp, long lastOffset) {}

    /// The last entry of the time index that is not after `timestamp`, null if there is none.
    public @Nullable TimeEntry timeEntryAtOrBefore(long timestamp) throws IOException {
        var entry = times.floorEntry(timestamp);
        return entry == null ? null : new TimeEntry(entry.key(), baseOffset + entry.value());
    }

    /// Whether the time index has an entry for a batch with this last offset and greatest timestamp.
    boolean isTimed(long lastOffset, long timestamp) throws IOException {
        return new TimeEntry(timestamp, lastOffset).equals(timeEntryAtOrBefore(timestamp));
    }

    /// The aborted transactions whose markers are in the segment.
    public TransactionIndex transactions() {
        return transactions;
    }

    // ---- files

    void movedTo(Path directory, String suffix) {
        offsets.movedTo(SegmentFiles.path(directory, baseOffset, SegmentFiles.OFFSET_INDEX + suffix));
        times.movedTo(SegmentFiles.path(directory, baseOffset, SegmentFiles.TIME_INDEX + suffix));
        transactions.movedTo(SegmentFiles.path(directory, baseOffset, SegmentFiles.TRANSACTION_INDEX + suffix));
    }

    /// Keeps the files open, whatever happens to their names.
    void hold() throws IOException {
        transactions.load();
        offsets.hold();
        times.hold();
    }

    /// Times first: loading trusts the time index up to the last entry of the offset index.
    void write() throws IOException {
        times.write();
        offsets.write();
    }

    /// No recovery checks a closed segment again, and retention takes the last time entry for its greatest timestamp.
    void writeRebuilt() throws IOException {
        times.writeAtomically();
        offsets.write();
    }

    /// Offsets first, for the same reason as in [#write].
    void trim() throws IOException {
        offsets.trim();
        times.trim();
    }

    void force() throws IOException {
        offsets.force();
        times.force();
        transactions.force();
    }

    void releaseMemory() {
        offsets.releaseMemory();
        times.releaseMemory();
        transactions.releaseMemory();
    }

    /// Forgets the batches from `position` on.
    ///
    /// @param offset where the batch at that position begins
    void truncate(int position, long offset) throws IOException {
        offsets.truncateToValuesBelow(position);
        times.truncateToValuesBelow((int) Math.min(offset - baseOffset, Integer.MAX_VALUE));
        transactions.truncateTo(offset);
    }

    /// A file that was removed or changed by another program, null if there is none.
    @Nullable
    String missingOrChangedFile() throws IOException {
        for (var index : List.of(offsets, times)) {
            if (!index.isThere()) {
                return "'" + index.path() + "' is missing or truncated";
            }
        }
        return transactions.isUnchanged() ? null : "'" + transactions.path() + "' has changed";
    }

    /// Only for what [#open] returned: a [LogSegment] closes its own.
    @Override
    public void close() throws IOException {
        offsets.close();
        times.close();
        transactions.close();
    }
}
