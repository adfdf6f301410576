package io.moldau.log.recovery;

import io.moldau.common.Uuid;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.producer.ProducerStates;
import io.moldau.log.segment.BaseOffsets;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a partition's directory. After a crash the log is cut at the last sound batch, indexes, epoch history
/// and producer states are built again from where they can no longer be trusted, and leftovers are removed.
///
/// Used once, by one thread.
public final class LogLoader {

    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);
    static final String REMEDY = CorruptLogException.REMEDY
            + ". If the volume has failed or was disconnected or restored, stop the broker and delete moldau-run-witness* in the log"
            + " directory. If another program wrote these files, stop the broker and move moldau-log-checkpoint and"
            + " moldau-log-journal-* out of the log directory";

    /// Exists while the transaction indexes are rebuilt, since empty ones look intact. Releases that do not know it
    /// delete it as a temporary file.
    private static final String REBUILD_MARKER = "transaction-index-rebuild.tmp";

    private final LogStorage storage;
    private final Path directory;
    private final Uuid topicId;
    private final int partition;
    private final OpeningState known;
    private final int indexIntervalBytes;
    private final long producerIdExpirationMs;
    private final long nowMs;

    private final BatchScan scan = BatchScan.streaming();
    private final ByteBuffer scratch = ByteBuffer.allocate(8 << 10);
    private final List<LogSegment> segments = new ArrayList<>();
    private final TreeSet<Long> snapshots = new TreeSet<>();
    private final EpochRecovery epochRecovery;
    private long bytesScanned;
    private long bytesCut;
    private boolean namesChanged;
    private boolean abortedAreKnown;
    private BatchFinder finder = BatchFinder.NONE;
    private DiscardedTail.Keeper keeper = _ -> {};
    private ProducerMemory producerMemory = ProducerMemory.unlimited();
    private long recoveryPoint = Long.MAX_VALUE;
    private long rewriteFrom = Long.MAX_VALUE;

    public LogLoader(
            LogStorage storage,
            Path directory,
            Uuid topicId,
            int partition,
            OpeningState known,
            int indexIntervalBytes,
            long producerIdExpirationMs,
            long nowMs) {
        this.storage = storage;
        this.directory = directory;
        this.topicId = topicId;
        this.partition = partition;
        this.known = known;
        this.indexIntervalBytes = indexIntervalBytes;
        this.producerIdExpirationMs = producerIdExpirationMs;
        this.nowMs = nowMs;
        this.epochRecovery = new EpochRecovery(storage, directory, known, segments, scratch);
    }

    /// Keeps no more producers than fit.
    public LogLoader within(ProducerMemory memory) {
        producerMemory = memory;
        return this;
    }

    /// Replays producer state also where a corrupt batch lies before the first one that it needs.
    public LogLoader findingBatchesWith(BatchFinder batchFinder) {
        finder = batchFinder;
        return this;
    }

    public LogLoader keepingTailsWith(DiscardedTail.Keeper tailKeeper) {
        keeper = tailKeeper;
        return this;
    }

    /// Indexes at or after that offset need not be on disk; see [LogSegment#markUnflushed].
    public LogLoader withRecoveryPoint(long offset) {
        recoveryPoint = offset;
        return this;
    }

    /// For a flushed topic, its high watermark; see [LostWriteBacks#afterLoad].
    public LogLoader rewritingFrom(long offset) {
        rewriteFrom = offset;
        return this;
    }

    /// About how much [#load] is going to read of a log that is not clean, by the sizes of its
    /// files.
    ///
    /// @param soundBytes how much of the segment with the last sound offset holds sound batches, 0
    ///     if not known
    public static long bytesToCheck(LogStorage storage, Path directory, OpeningState known, int soundBytes)
            throws IOException {
        long bytes = 0;
        long inFirst = 0;
        for (var name : storage.list(directory)) {
            long base = SegmentFiles.offsetOf(name, SegmentFiles.LOG);
            if (base >= 0) {
                long size = storage.size(directory.resolve(name));
                if (base <= checkFrom(known)) {
                    inFirst = Math.max(0, size - soundBytes);
                } else {
                    bytes += size;
                }
            }
        }
        return bytes + inFirst;
    }

    /// @throws CorruptLogException if files are missing or damaged, or are not those of this log,
    ///     in a way that no crash explains; nothing has been changed then that cannot be built
    ///     again
    /// @throws IOException if the disk fails
    public LoadedLog load() throws IOException {
        try {
            return loadFiles();
        } catch (IOException | RuntimeException e) {
            for (var segment : segments) {
                segment.release();
            }
            throw e;
        }
    }

    private LoadedLog loadFiles() throws IOException {
        var lostWriteBacks = new LostWriteBacks(storage, directory, known, recoveryPoint);
        lostWriteBacks.beforeLoad();
        var loaded = settle();
        lostWriteBacks.afterLoad(loaded, rewriteFrom);
        if (namesChanged) {
            // Else a later power cut could bring back segments that are not a part of the log any more.
            storage.syncDirectory(directory);
        }
        return loaded;
    }

    private LoadedLog settle() throws IOException {
        PartitionMetadataFile.check(storage, directory, topicId, known.gapsAreLosses());
        openSegments();
        restoreEmptyActiveSegment();
        for (int i = 0; i < segments.size(); i++) {
            segments.get(i).expectEnd(endOf(i));
        }
        if (!segments.isEmpty() && recoveryPoint <= segments.getLast().baseOffset()) {
            segments.getLast().markUnflushed();
        }
        var gaps = new GapCheck(storage, directory, known, segments, scratch, finder);
        new MissingFilesCheck(directory, known, segments, scratch).refuseIfFilesAreMissing(gaps);
        if (segments.isEmpty()) {
            var producers = producersWithoutSegments(known.logStartOffset());
            return new LoadedLog(
                    List.of(),
                    known.logStartOffset(),
                    known.logStartOffset(),
                    LeaderEpochHistory.EMPTY,
                    -1,
                    false,
                    producers,
                    snapshots.isEmpty() ? -1 : snapshots.last(),
                    0,
                    0);
        }
        if (!known.clean()) {
            // Before the first look-up, which would index the batches in doubt too.
            loadSoundIndexes(LogDigest.from(segments, checkFrom()).getFirst());
        }
        var epochsInFile = epochRecovery.readEpochs();
        rebuildIfSkippedTransactionIsRepaired();
        abortedAreKnown = !storage.existsOrThrow(directory.resolve(REBUILD_MARKER))
                && new AbortCheck(storage, segments, known, scratch).indexesAreIntact();
        if (!abortedAreKnown) {
            storage.replace(directory.resolve(REBUILD_MARKER), new byte[0], true);
        }
        var knownEpochs = epochsInFile.isPresent() && epochRecovery.epochsAreRight(epochsInFile.get(), finder)
                ? epochsInFile.get()
                : null;
        long endOffset = known.clean() ? verifiedEndOf(segments.getLast()).ofCleanLog() : -1;
        var walk = endOffset < 0
                ? recover(knownEpochs, gaps)
                : walkFrom(segments, segments.getLast().sizeInBytes(), endOffset, knownEpochs);
        endOffset = walk.nextOffset;
        refuseIfShort(endOffset, segments.getLast(), segments.getLast().sizeInBytes());
        if (!abortedAreKnown) {
            finishRebuild();
        }
        if (!known.clean() && known.digest() == null) {
            // The process may have been killed between a truncation and its fsync.
            segments.getLast().file().force();
            namesChanged = true;
        }
        long logStartOffset = logStartOffset();
        if (logStartOffset > endOffset) {
            if (!known.gapsAreLosses()) {
                throw new CorruptLogException("The log-start-offset-checkpoint of '" + directory.getParent()
                        + "' says that '" + directory + "' begins at offset " + logStartOffset
                        + ", but its records end at offset " + endOffset
                        + ": one of them is corrupt. Remove the partition's line from the checkpoint if the records"
                        + " are right, else restore the records from a backup. " + CorruptLogException.KEEP_FILES);
            }
            // DeleteRecords reached further than what survived; the records that are left are gone by its word.
            endOffset = logStartOffset;
            startAgainAt(logStartOffset);
        }
        if (!known.gapsAreLosses()) {
            gaps.rememberAdopted();
        }
        // In this order an empty log has no epoch, even if the file is from before the log restarted at a later offset.
        var epochs = (knownEpochs == null ? epochRecovery.rebuilt(walk.epochs, epochsInFile) : walk.epochs.inOrder())
                .truncateFromStart(logStartOffset)
                .truncateFromEnd(endOffset);
        int ledEpoch = EpochRecovery.ledEpoch(
                epochsInFile.orElse(LeaderEpochHistory.EMPTY), epochs, logStartOffset, endOffset);
        var producers = walk.producers.finish(endOffset);
        saveSkippedRange(producers);
        long newestSnapshot = snapshots.isEmpty() ? -1 : snapshots.last();
        return new LoadedLog(
                List.copyOf(segments),
                logStartOffset,
                endOffset,
                epochs,
                ledEpoch,
                ledEpoch < 0 && (epochsInFile.isEmpty() || !epochs.equals(epochsInFile.get())),
                producers,
                newestSnapshot,
                bytesScanned,
                bytesCut);
    }

    /// For a log that was being emptied when the process ended. A tiered one continues the producers of its snapshot.
    /// Any other snapshot is of the removed records, and must not pass for that of the next ones.
    private ProducerStates producersWithoutSegments(long start) throws IOException {
        if (snapshots.isEmpty()) {
            return new ProducerStates();
        }
        var recovery =
                new ProducerRecovery(storage, directory, topicId, partition, segments, snapshots, producerMemory);
        if (!snapshots.contains(start)) {
            recovery.deleteSnapshotsAfter(-1);
        }
        return recovery.readUpTo(start, 0, start, nowMs, producerIdExpirationMs).finish();
    }

    /// Before any append: the abort of a skipped transaction is not indexed, and only this file has a later start
    /// rebuild the index.
    private void saveSkippedRange(ProducerStates producers) throws IOException {
        try {
            SkippedRangeFile.save(storage, directory, producers);
        } catch (IOException e) {
            if (!DiskException.isFull(e)) {
                throw e;
            }
            // The log must open, so that retention can free space. The next snapshot or repair writes the file.
            LOG.warn("A skipped range was not stored directory={} reason={}", directory, e.getMessage());
        }
    }

    /// The snapshots after such a transaction lack it, and so may the transaction indexes.
    private void rebuildIfSkippedTransactionIsRepaired() throws IOException {
        var range = SkippedRangeFile.read(storage, directory, logStartOffset(), Long.MAX_VALUE);
        if (range == null) {
            return;
        }
        for (var segment : LogDigest.from(segments, range.from())) {
            if (range.hasTransactionIn(segment, scratch)) {
                LOG.warn("Rebuilding the state of transactions after a repair directory={}", directory);
                storage.replace(directory.resolve(REBUILD_MARKER), new byte[0], true);
                new ProducerRecovery(storage, directory, topicId, partition, segments, snapshots)
                        .deleteSnapshotsAfter(range.from());
                SkippedRangeFile.delete(storage, directory);
                return;
            }
        }
    }

    /// No later flush covers the indexes below the recovery point.
    private void finishRebuild() throws IOException {
        for (var segment : segments) {
            segment.transactionIndex().force();
        }
        storage.syncDirectory(directory);
        storage.delete(directory.resolve(REBUILD_MARKER));
    }

    private long logStartOffset() {
        return Math.max(known.logStartOffset(), segments.getFirst().baseOffset());
    }

    /// @param segment the file whose end or damage makes the log so short
    private void refuseIfShort(long endOffset, LogSegment segment, int position) throws CorruptLogException {
        // Records below the log start are deleted, whether or not they ever reached the disk.
        if (Math.max(endOffset, known.logStartOffset()) < known.durableUpTo()) {
            throw new CorruptLogException("The log in '" + directory + "' ends at offset " + endOffset + ", at byte "
                    + position + " of '" + segment.path() + "', but records up to offset " + known.durableUpTo()
                    + " were there: that file or the next one is corrupt or missing. " + REMEDY);
        }
    }

    // ---- files

    private void openSegments() throws IOException {
        namesChanged |= new SwapRecovery(storage, directory, scan).completeSwaps();
        var names = storage.list(directory);
        for (var name : names) {
            if (name.equals(REBUILD_MARKER) || name.equals(SkippedRangeFile.NAME)) {
                continue;
            }
            if (name.endsWith(SegmentFiles.DELETED) || name.endsWith(SegmentFiles.CLEANED) || name.endsWith(".tmp")) {
                storage.delete(directory.resolve(name));
                // A kill may have come between the rename of a truncated segment and the fsync of the directory.
                namesChanged |= name.endsWith(SegmentFiles.DELETED);
                continue;
            }
            long snapshot = SegmentFiles.offsetOf(name, SegmentFiles.PRODUCER_SNAPSHOT);
            if (snapshot >= 0) {
                snapshots.add(snapshot);
            }
            long base = SegmentFiles.offsetOf(name, SegmentFiles.LOG);
            if (base >= 0) {
                segments.add(LogSegment.open(storage, directory, base, nowMs));
            }
        }
        for (var name : names) {
            for (var kind : SegmentFiles.INDEXES) {
                long base = SegmentFiles.offsetOf(name, kind);
                if (base >= 0 && !names.contains(SegmentFiles.name(base, SegmentFiles.LOG))) {
                    LOG.warn("Removing index without a segment file={}", directory.resolve(name));
                    storage.delete(directory.resolve(name));
                    // A killed recovery may have removed the segment, which a power loss must not bring back.
                    namesChanged = true;
                }
            }
        }
    }

    /// A log without unflushed records is closed without an fsync if its files were never opened. A power loss can
    /// then take an empty segment that the process before had created.
    private void restoreEmptyActiveSegment() throws IOException {
        var digest = known.digest();
        if (known.clean()
                && digest != null
                && digest.lastBatchPosition() < 0
                && digest.activeBaseOffset() == known.soundUpTo()
                && !segments.isEmpty()
                && segments.getLast().baseOffset() < digest.activeBaseOffset()
                && segments.getLast().endOffsetIfWhole(scratch) == digest.activeBaseOffset()) {
            segments.add(LogSegment.create(storage, directory, digest.activeBaseOffset(), nowMs));
            namesChanged = true;
        }
    }

    // ---- the end of the log

    /// No record of the segment is at or after this offset.
    private long endOf(int index) {
        if (index + 1 < segments.size()) {
            return segments.get(index + 1).baseOffset();
        }
        return known.clean() && known.gapsAreLosses() ? known.soundUpTo() : BaseOffsets.OPEN_END;
    }

    private VerifiedEnd verifiedEndOf(LogSegment segment) {
        return new VerifiedEnd(segment, segment == segments.getLast(), known, finder, scratch);
    }

    /// Records before the log start may be torn or corrupt, which must not cost those after it.
    private long checkFrom() {
        return checkFrom(known);
    }

    static long checkFrom(OpeningState known) {
        return Math.max(known.soundUpTo(), known.logStartOffset());
    }

    /// Checks the batches that are in doubt, and cuts the log behind the last sound one.
    ///
    /// @param knownEpochs null if the file is not to be believed
    /// @return a walk that stands at the log's end
    private Walk recover(@Nullable LeaderEpochHistory knownEpochs, GapCheck gaps) throws IOException {
        int first = segments.size() - LogDigest.from(segments, checkFrom()).size();
        var segment = segments.get(first);
        var start = new Boundary(0, segment.baseOffset());
        if (!abortedAreKnown) {
            // The walk builds it again, also for the part that is not checked.
            segment.resetTransactionIndex();
        }
        if (loadSoundIndexes(segment)) {
            start = verifiedEndOf(segment).before(checkFrom());
            if (known.soundUpTo() < checkFrom() && !hasLiveBatchAt(segment, start.position())) {
                // Nothing is lost by checking the deleted records too, and no torn one stays before later appends.
                start = verifiedEndOf(segment).before(known.soundUpTo());
            }
        }
        forgetFrom(segment, start.position(), start.offset());
        var walk = walkFrom(segments.subList(0, first + 1), start.position(), start.offset(), knownEpochs);
        check(first, start.position(), walk);
        for (int i = first + 1; i < segments.size(); i++) {
            var before = segments.get(i - 1);
            segment = segments.get(i);
            if (known.gapsAreLosses()
                    && segment.baseOffset() != walk.nextOffset
                    && (!gaps.isKnownBefore(segment) || segment.baseOffset() < walk.nextOffset)
                    && before.canHold(segment.baseOffset())) {
                refuseIfShort(walk.nextOffset, before, before.sizeInBytes());
                LOG.warn("Records are missing before a segment file={} end={}", segment.path(), walk.nextOffset);
                keepTail(i - 1, before.sizeInBytes(), walk);
                dropSegmentsBehind(i - 1);
                break;
            }
            forgetFrom(segment, 0, segment.baseOffset());
            walk.nextOffset = segment.baseOffset();
            check(i, 0, walk);
        }
        return walk;
    }

    /// @return false if the segment has no batch before those in doubt
    private boolean loadSoundIndexes(LogSegment segment) throws IOException {
        if (checkFrom() <= segment.baseOffset() || segment.sizeInBytes() == 0) {
            return false;
        }
        segment.loadIndexesUpTo(checkFrom(), scratch);
        return true;
    }

    /// Has the segment's indexes forget the batch that begins at this byte and offset, and all behind it.
    private void forgetFrom(LogSegment segment, int position, long offset) throws IOException {
        if (position == 0) {
            segment.beginRebuild();
            segment.resetTransactionIndex();
        } else {
            segment.rewindIndexes(position, offset, scratch);
        }
    }

    private void check(int index, int position, Walk walk) throws IOException {
        var segment = segments.get(index);
        int size = segment.sizeInBytes();
        int soundEnd = new TailScan(scan, segment, endOf(index), known).scan(position, walk);
        bytesScanned += soundEnd - position;
        if (soundEnd < size) {
            refuseIfShort(walk.nextOffset, segment, soundEnd);
            keepTail(index, soundEnd, walk);
            bytesCut += size - soundEnd;
            LOG.warn(
                    "Truncating the log after its last valid batch file={} position={} bytes={} offset={}",
                    segment.path(),
                    soundEnd,
                    size - soundEnd,
                    walk.nextOffset);
            segment.cutAt(soundEnd);
            dropSegmentsBehind(index);
        }
        if (index < segments.size() - 1) {
            segment.becomeInactive();
        } else {
            segment.trimIndexes();
        }
    }

    /// A walk that knows what the sound part of the log says of epochs and producers.
    ///
    /// @param sound the log's first segments
    /// @param position the byte in the last of them at which the sound part ends
    /// @param offset the offset at which it ends
    private Walk walkFrom(List<LogSegment> sound, int position, long offset, @Nullable LeaderEpochHistory knownEpochs)
            throws IOException {
        // What the file says of the part that is checked may be older than a truncation.
        var epochs = knownEpochs == null
                ? epochRecovery.readRuns(sound, position, offset)
                : new EpochRuns(knownEpochs.truncateFromEnd(offset));
        long rebuiltFrom = abortedAreKnown ? offset : segments.getFirst().baseOffset();
        var producers = new ProducerRecovery(
                        storage, directory, topicId, partition, segments, snapshots, producerMemory)
                .findingBatchesWith(finder)
                .begin(logStartOffset(), rebuiltFrom, nowMs, producerIdExpirationMs);
        if (!abortedAreKnown) {
            for (var segment : segments) {
                segment.resetTransactionIndex();
            }
        }
        producers.refuseUnknownTransactions();
        if (!known.clean() && known.gapsAreLosses()) {
            producers.restoreSnapshotsFrom(checkFrom());
        }
        producers.read(sound, position, offset);
        return new Walk(offset, epochs, producers);
    }

    /// Builds indexes, epochs and producer states in one pass over the batches.
    private final class Walk implements TailScan.Reader {
        private final ProducerRecovery.Replay producers;
        private final EpochRuns epochs;
        private long nextOffset;

        Walk(long nextOffset, EpochRuns epochs, ProducerRecovery.Replay producers) {
            this.nextOffset = nextOffset;
            this.epochs = epochs;
            this.producers = producers;
        }

        @Override
        public long nextOffset() {
            return nextOffset;
        }

        @Override
        public void visit(LogSegment segment, RecordBatch batch, int position) throws IOException {
            segment.index(batch, position, indexIntervalBytes);
            segment.limitUnsavedEntries();
            epochs.add(batch.partitionLeaderEpoch(), batch.baseOffset());
            producers.note(segment, batch);
            nextOffset = batch.lastOffset() + 1;
        }
    }

    /// Whether an intact batch that reaches the log start begins at this byte.
    private boolean hasLiveBatchAt(LogSegment segment, int position) throws IOException {
        int end = scan.scan(segment, position, segment.sizeInBytes(), true, (batch, at) -> {
            return at == position && batch.lastOffset() >= known.logStartOffset();
        });
        return end > position;
    }

    private void keepTail(int index, int position, Walk walk) throws IOException {
        keeper.keep(new DiscardedTail(
                segments.get(index),
                position,
                walk.nextOffset,
                List.copyOf(segments.subList(index + 1, segments.size()))));
    }

    private void dropSegmentsBehind(int index) throws IOException {
        while (segments.size() > index + 1) {
            var dropped = segments.removeLast();
            LOG.warn("Removing a segment that follows a corrupt one file={}", dropped.path());
            bytesCut += dropped.sizeInBytes();
            dropped.deleteFiles();
            namesChanged = true;
        }
    }

    private void startAgainAt(long offset) throws IOException {
        while (!segments.isEmpty()) {
            segments.removeLast().deleteFiles();
        }
        segments.add(LogSegment.create(storage, directory, offset, nowMs));
        namesChanged = true;
    }
}
