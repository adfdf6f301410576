package io.moldau.log.recovery;

import io.moldau.common.Uuid;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerStates;
import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds a log's producer states again: the newest usable snapshot, and the batches behind it. Used by one
/// thread.
public final class ProducerRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(ProducerRecovery.class);

    private final LogStorage storage;
    private final Path directory;
    private final Uuid topicId;
    private final int partition;
    private final List<LogSegment> segments;
    private final NavigableSet<Long> snapshots;
    private final ProducerMemory memory;
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(4096);
    private final BatchScan scan = BatchScan.streaming();
    private BatchFinder finder = BatchFinder.NONE;

    /// Snapshots that are deleted only once the records have been read: a read error may have been transient.
    private final List<Long> unusable = new ArrayList<>();

    /// @param snapshots the offsets of the snapshot files there are; those that get deleted are removed from it
    public ProducerRecovery(
            LogStorage storage,
            Path directory,
            Uuid topicId,
            int partition,
            List<LogSegment> segments,
            NavigableSet<Long> snapshots) {
        this(storage, directory, topicId, partition, segments, snapshots, ProducerMemory.unlimited());
    }

    /// @param memory which the states have to fit into
    public ProducerRecovery(
            LogStorage storage,
            Path directory,
            Uuid topicId,
            int partition,
            List<LogSegment> segments,
            NavigableSet<Long> snapshots,
            ProducerMemory memory) {
        this.memory = memory;
        this.topicId = topicId;
        this.partition = partition;
        this.storage = storage;
        this.directory = directory;
        this.segments = segments;
        this.snapshots = snapshots;
    }

    /// Continues the replay after a corrupt range.
    public ProducerRecovery findingBatchesWith(BatchFinder batchFinder) {
        finder = batchFinder;
        return this;
    }

    /// States whose batches have been read.
    @FunctionalInterface
    public interface Replayed {
        /// Once the log ends with those batches. Deletes the snapshots that are of no use for it.
        ProducerStates finish() throws IOException;
    }

    /// For a log that is intact up to there, and whose transaction indexes are right. Changes no file.
    ///
    /// @param endInLast up to which byte the last segment counts
    public Replayed readUpTo(long logStartOffset, int endInLast, long endOffset, long nowMs, long expirationMs)
            throws IOException {
        var replay = begin(logStartOffset, endOffset, nowMs, expirationMs);
        if (!segments.isEmpty()) {
            replay.read(segments, endInLast, endOffset);
        }
        return () -> replay.finish(endOffset);
    }

    /// The snapshot at byte `end` of a segment. Changes no file.
    ///
    /// @param snapshot that at `fromOffset`, which is in the segment; no producers if it is not intact
    public static byte[] snapshotAfter(SegmentSet log, int index, int end, byte[] snapshot, long fromOffset)
            throws IOException {
        var recovery =
                new ProducerRecovery(log.storage(), log.directory(), Uuid.ZERO, 0, log.segments(), new TreeSet<>());
        var states = ProducerSnapshot.parse(snapshot, 0, Long.MAX_VALUE).orElseGet(ProducerStates::new);
        var replay = recovery.new Replay(states, 0, fromOffset, Long.MAX_VALUE, 0);
        // This snapshot has no times of appends, and the segment's file may have been replaced.
        replay.notBeforeMs = Long.MIN_VALUE;
        replay.read(log.segments().get(index), end, Long.MAX_VALUE);
        return ProducerSnapshot.withoutOwner(states);
    }

    /// For a log whose end is still to be found: who checks its batches hands them on, so that they are read once.
    ///
    /// @param rebuiltFrom aborted transactions that end at or behind this offset go into the transaction indexes
    ///     again, and no later snapshot is used unless it is at or below the log start
    Replay begin(long logStartOffset, long rebuiltFrom, long nowMs, long expirationMs) throws IOException {
        refuseOthersSnapshots();
        long latest = Math.max(rebuiltFrom, logStartOffset);
        for (var offset = snapshots.floor(latest); offset != null; offset = snapshots.lower(offset)) {
            var path = SegmentFiles.path(directory, offset, SegmentFiles.PRODUCER_SNAPSHOT);
            var content = DerivedFiles.readAll(storage, path);
            var parsed = ProducerSnapshot.parse(content, nowMs, expirationMs, memory);
            if (parsed.isPresent() && isOwn(content, offset)) {
                // A quiet log keeps its snapshot, whose latest writers would otherwise return at every start.
                long writtenMs = parsed.get().isEmpty() ? Long.MAX_VALUE : storage.lastModifiedMs(path);
                if (nowMs - writtenMs >= expirationMs) {
                    parsed.get().removeExpired(nowMs, expirationMs);
                }
                var replay = new Replay(parsed.get(), logStartOffset, offset, rebuiltFrom, nowMs);
                replay.notBeforeMs = writtenMs;
                return replay;
            }
            LOG.warn("Ignoring a producer snapshot that is corrupt or not that of this log file={}", path);
            unusable.add(offset);
        }
        return new Replay(new ProducerStates(), logStartOffset, logStartOffset, rebuiltFrom, nowMs);
    }

    /// States that follow the batches from an offset on, which have to be given in their order.
    final class Replay {

        private final ProducerStates states;
        private final long logStartOffset;
        private final long fromOffset;
        private final long rebuiltFrom;

        private final long nowMs;
        private boolean refuses;

        /// Names the first range whose batches are unknown; null if there is none.
        private @Nullable String skipped;

        /// No replayed batch was appended before this time; [Long#MAX_VALUE] if it is not known.
        private long notBeforeMs = Long.MAX_VALUE;

        private @Nullable LogSegment timedSegment;
        private long segmentModifiedMs;

        private long nextFit;
        private long nextOffset;

        /// Where the last range of offsets ends that the states have not seen.
        private long gapEnd;

        /// Segments from this offset on get their snapshot again if it is missing or corrupt.
        private long restoreFrom = Long.MAX_VALUE;

        private Replay(ProducerStates states, long logStartOffset, long fromOffset, long rebuiltFrom, long nowMs) {
            this.nowMs = nowMs;
            this.states = states;
            this.logStartOffset = logStartOffset;
            this.fromOffset = fromOffset;
            this.nextOffset = fromOffset;
            this.rebuiltFrom = rebuiltFrom;
        }

        /// Makes unknown batches fatal in a log with transactions. One of them may have begun or ended a transaction,
        /// so open or aborted records could be delivered.
        void refuseUnknownTransactions() {
            refuses = true;
        }

        /// A power loss can take the snapshots of the segments that begin at or after `offset`. Each is the only record
        /// of the earlier producers once the segments before it are deleted.
        void restoreSnapshotsFrom(long offset) {
            restoreFrom = Math.max(offset, fromOffset + 1);
        }

        /// Once the batches below `offset` have been replayed, and no other.
        private void restoreSnapshot(long offset) throws IOException {
            if (offset >= restoreFrom) {
                restoreFrom = offset + 1;
                if (skipped == null && !states.isEmpty() && !isOutdated(offset)) {
                    writeSnapshotUnlessIntact(offset, states);
                }
            }
        }

        /// Reads what it needs of the log's first segments.
        ///
        /// @param endInLast up to which byte the last of them counts
        /// @param endOffset the offset after that byte
        void read(List<LogSegment> first, int endInLast, long endOffset) throws IOException {
            for (int i = 0; i + 1 < first.size(); i++) {
                long next = first.get(i + 1).baseOffset();
                if (next > fromOffset) {
                    read(first.get(i), first.get(i).sizeInBytes(), next);
                }
            }
            read(first.getLast(), endInLast, endOffset);
        }

        /// Recovery may not have checked the batches below the log start. A torn one leaves a gap up to that start.
        ///
        /// @param endOffset the offset after byte `end`
        private void read(LogSegment segment, int end, long endOffset) throws IOException {
            var first = find(segment, fromOffset, end, endOffset);
            var firstLive = fromOffset < logStartOffset ? find(segment, logStartOffset, end, endOffset) : first;
            int position = first.position();
            int live = firstLive.position();
            BatchScan.Visitor visitor = (batch, at) -> {
                // The log start can lie within a batch.
                long expected = at == live ? Math.min(firstLive.offset(), nextOffset) : nextOffset;
                correctOffset(batch, expected, segment, at, end, endOffset);
                note(segment, batch);
                return true;
            };
            scan.scan(segment, position, live, true, visitor);
            int at = scan.scan(segment, live, end, true, visitor);
            while (at < end) {
                RecordBatch corrupt = CorruptBatch.reconstruct(segment.file(), at, end);
                int next;
                if (corrupt != null) {
                    visitor.visit(corrupt, at);
                    next = at + corrupt.sizeInBytes();
                } else {
                    skip(segment, at);
                    next = finder.find(segment, Math.max(nextOffset, logStartOffset), end, endOffset)
                            .intactPosition();
                    var header = new BatchHeader(segment.file(), scratch);
                    states.missed(nextOffset, next > at && header.moveTo(next, end) ? header.baseOffset() : endOffset);
                }
                at = next > at ? scan.scan(segment, next, end, true, visitor) : end;
            }
        }

        private Boundary find(LogSegment segment, long offset, int end, long endOffset) throws IOException {
            if (offset >= endOffset) {
                return new Boundary(end, endOffset);
            }
            if (offset <= segment.baseOffset()) {
                return new Boundary(0, segment.baseOffset());
            }
            if (offset >= logStartOffset && finder != BatchFinder.NONE) {
                // A corrupt offset could otherwise have a batch applied again that the snapshot already counts.
                var found = finder.find(segment, offset, end, endOffset);
                return new Boundary(found.position(), found.firstOffset());
            }
            int position = segment.positionOf(offset, end, scratch);
            return new Boundary(position >= 0 ? position : end, offset);
        }

        /// No checksum covers the offset. It is known where the batch exactly fills the range between its neighbours.
        private void correctOffset(
                RecordBatch batch, long expected, LogSegment segment, int position, int end, long endOffset)
                throws IOException {
            if (batch.baseOffset() != expected) {
                var header = new BatchHeader(segment.file(), scratch);
                int next = position + batch.sizeInBytes();
                long following = next == end ? endOffset : header.moveTo(next, end) ? header.baseOffset() : -1;
                if (following == expected + batch.lastOffsetDelta() + 1) {
                    batch.setBaseOffset(expected);
                }
            }
        }

        private void skip(LogSegment segment, int position) throws CorruptLogException {
            if (skipped == null) {
                skipped = "'" + segment.path() + "' is corrupt at byte " + position;
                LOG.warn("{}. The state of producers is built without the batches there", skipped);
                if (refuses && states.hasSeenTransactions()) {
                    throw unknownTransactions();
                }
            }
        }

        private CorruptLogException unknownTransactions() {
            return new CorruptLogException(skipped + ", so the state of its producers and transactions is unknown. "
                    + CorruptLogException.REMEDY);
        }

        void note(LogSegment segment, RecordBatch batch) throws IOException {
            // The log start may lie within a batch, and its producer has a transaction open.
            if (batch.lastOffset() < fromOffset) {
                return;
            }
            restoreSnapshot(segment.baseOffset());
            skipTo(batch.baseOffset());
            nextOffset = batch.lastOffset() + 1;
            if (!batch.hasProducerId()) {
                return;
            }
            if (refuses && skipped != null && batch.isTransactional()) {
                throw unknownTransactions();
            }
            try {
                var marker = ControlBatches.marker(batch);
                if (batch.isControl() && marker == null) {
                    return;
                }
                var completed = states.append(batch, marker, appendedMs(segment, batch), true);
                if (completed != null && completed.aborted() && completed.lastOffset() >= rebuiltFrom) {
                    segment.addAborted(completed, states.lastStableOffsetAfter(completed));
                }
                if (states.bytes() > nextFit) {
                    nextFit = memory.fitLoading(states, nowMs);
                }
            } catch (MalformedMessageException e) {
                throw new CorruptLogException("The control batch at offset " + batch.baseOffset() + " of '"
                        + segment.path() + "' cannot be read: " + e.getMessage());
            }
        }

        /// The batch's own time if it can be that of the append, and otherwise the latest possible one: a mirror that
        /// writes old timestamps is not idle.
        private long appendedMs(LogSegment segment, RecordBatch batch) throws IOException {
            if (batch.maxTimestamp() >= notBeforeMs) {
                return batch.maxTimestamp();
            }
            if (!segment.equals(timedSegment)) {
                segmentModifiedMs = segment.lastModifiedMs();
                timedSegment = segment;
            }
            return Math.max(batch.maxTimestamp(), segmentModifiedMs);
        }

        private void skipTo(long offset) {
            if (offset > nextOffset) {
                gapEnd = offset;
            }
        }

        /// A power loss can take the newer snapshots. The records after an older one may have been deleted since, or
        /// compacted with their markers, and a transaction that ended there would stay open for ever.
        private boolean isOutdated(long endOffset) {
            skipTo(endOffset);
            return !segments.isEmpty()
                    && !states.isEmpty()
                    && (fromOffset < segments.getFirst().baseOffset() || states.hasOpenTransactionBelow(gapEnd));
        }

        /// The records from the log start on are consistent: compaction removes a marker only after its transaction's
        /// records. Those below it may have lost a marker.
        private ProducerStates fromSegmentsAlone(long endOffset) throws IOException {
            var again = new Replay(new ProducerStates(), logStartOffset, logStartOffset, Long.MAX_VALUE, nowMs);
            again.read(segments, segments.getLast().sizeInBytes(), endOffset);
            return again.states;
        }

        /// The log ends here: snapshots that are of no use for it go.
        ProducerStates finish(long endOffset) throws IOException {
            for (long offset : unusable) {
                delete(offset);
            }
            deleteSnapshotsAfter(endOffset);
            // A roll at the end writes no snapshot if there is a file for it.
            if (snapshots.contains(endOffset)
                    || (!segments.isEmpty() && segments.getLast().baseOffset() == endOffset)) {
                restoreSnapshot(endOffset);
            }
            removeStray(logStartOffset);
            ProducerStates result = isOutdated(endOffset) ? fromSegmentsAlone(endOffset) : states;
            SkippedRangeFile.restore(storage, directory, result, logStartOffset, endOffset);
            memory.fitLoading(result, nowMs);
            result.loadedAt(nowMs, memory.coarseNowMs());
            return result;
        }
    }

    private void writeSnapshotUnlessIntact(long offset, ProducerStates states) throws IOException {
        var path = SegmentFiles.path(directory, offset, SegmentFiles.PRODUCER_SNAPSHOT);
        if (snapshots.contains(offset) && ProducerSnapshot.isIntact(DerivedFiles.readAll(storage, path))) {
            return;
        }
        try {
            var owner = new ProducerSnapshot.Owner(topicId, partition, offset);
            // The states have the wall clock's times until they are loaded.
            storage.replace(path, ProducerSnapshot.format(states, owner, 0), false);
            snapshots.add(offset);
            unusable.remove(offset);
        } catch (IOException e) {
            if (!DiskException.isFull(e)) {
                throw e;
            }
            // The log must open, so that retention can free space.
            LOG.warn("A lost producer snapshot was not restored file={} reason={}", path, e.getMessage());
        }
    }

    private boolean isOwn(byte[] content, long offset) {
        var own = new ProducerSnapshot.Owner(topicId, partition, offset);
        return ProducerSnapshot.owner(content)
                .map(owner -> owner.isSameLog(own) && owner.offset() == offset)
                .orElse(true);
    }

    /// One snapshot of another partition is a mistaken file; nothing but such are a mistaken
    /// directory.
    private void refuseOthersSnapshots() throws IOException {
        var own = new ProducerSnapshot.Owner(topicId, partition, 0);
        Path other = null;
        for (long offset : snapshots) {
            var path = SegmentFiles.path(directory, offset, SegmentFiles.PRODUCER_SNAPSHOT);
            byte[] content;
            try {
                content = DerivedFiles.readAll(storage, path);
            } catch (NoSuchFileException e) {
                LOG.debug("The snapshot went with its segment meanwhile file={}", path);
                continue;
            }
            if (!ProducerSnapshot.isIntact(content)) {
                continue;
            }
            var owner = ProducerSnapshot.owner(content);
            if (owner.isEmpty() || owner.get().isSameLog(own)) {
                return;
            }
            other = path;
        }
        if (other != null && snapshots.size() > 1) {
            throw new CorruptLogException(
                    "'" + other + "' is that of another partition, like each other snapshot beside it: the directory is"
                            + " that of another partition. Restore the original files");
        }
    }

    /// Only a snapshot at the beginning of a segment or of the log, or the newest one, is of any further use.
    private void removeStray(long logStartOffset) throws IOException {
        if (snapshots.isEmpty()) {
            return;
        }
        long newest = snapshots.last();
        for (long offset : List.copyOf(snapshots)) {
            boolean ofSegment = segments.stream().anyMatch(s -> s.baseOffset() == offset);
            if (!ofSegment && offset != newest && offset != logStartOffset) {
                delete(offset);
            }
        }
    }

    void deleteSnapshotsAfter(long offset) throws IOException {
        for (long later : List.copyOf(snapshots.tailSet(offset, false))) {
            empty(later);
            delete(later);
        }
    }

    /// A power loss can undo the deletion of a snapshot of truncated records. Once the log has grown past its offset,
    /// it would pass for the state of the new ones.
    private void empty(long offset) throws IOException {
        var path = SegmentFiles.path(directory, offset, SegmentFiles.PRODUCER_SNAPSHOT);
        try (var file = storage.open(path, LogStorage.Access.READ_WRITE)) {
            file.truncate(0);
            file.force();
        } catch (NoSuchFileException e) {
            LOG.debug("The snapshot went with its segment meanwhile file={}", path);
        }
    }

    private void delete(long offset) throws IOException {
        storage.delete(SegmentFiles.path(directory, offset, SegmentFiles.PRODUCER_SNAPSHOT));
        snapshots.remove(offset);
    }
}
