package io.moldau.log.scrub;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.recovery.SegmentGaps;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Writes a damaged segment anew: what is sound of it, and for the rest what another replica has. The new segment takes
/// the old one's place in one step, so that a crash at any time leaves one of them; indexes are made again with it.
///
/// Used once, by one thread, which must be the only one that replaces segments of the log. Appends and reads go on.
public final class Mending {

    /// How it ended.
    public enum Outcome {
        MENDED,
        /// No other replica could give the records.
        NOT_TO_BE_HAD,
        /// The transaction index has a read error, and the records do not give the same one.
        INDEX_UNREADABLE,
        /// The log was cut or deleted meanwhile, or the pace ended it: look at it again.
        LATER
    }

    /// Puts the repaired segment in the place of the corrupt one, as [SegmentedLog#replace] does.
    @FunctionalInterface
    public interface Swap {
        boolean replace(SegmentSet seen, LogSegment old, LogSegment repaired, LeaderEpochHistory restored);
    }

    private static final int CHUNK = 256 << 10;
    private static final long NOT_FETCHED = -1;

    private final SegmentedLog log;
    private final Swap swap;
    private final int indexIntervalBytes;
    private final SoundRecords source;
    private final CleaningPace pace;
    private final ByteBuffer checking = ByteBuffer.allocateDirect(CHUNK);
    private final ByteBuffer copy = ByteBuffer.allocateDirect(CHUNK);
    private LeaderEpochHistory restored = LeaderEpochHistory.EMPTY;
    private @Nullable DiskException readError;
    private boolean retriedBadPages;

    public Mending(SegmentedLog log, Swap swap, int indexIntervalBytes, SoundRecords source, CleaningPace pace) {
        this.log = log;
        this.swap = swap;
        this.indexIntervalBytes = indexIntervalBytes;
        this.source = source;
        this.pace = pace;
    }

    /// Mends the segment that the damage is in, which must not be the active one.
    ///
    /// @throws IOException if the disk fails
    public Outcome mend(Damage damage) throws IOException {
        try (var view = log.pinSegments()) {
            if (view == null) {
                return Outcome.LATER;
            }
            var segments = view.segments();
            for (int i = 0; i + 1 < segments.size(); i++) {
                if (segments.get(i).baseOffset() == damage.segment()) {
                    LogSegment segment = segments.get(i);
                    return view.storage().usableBytes(view.directory()) < segment.sizeInBytes()
                            ? withoutSpace(view, segment, damage)
                            : mend(view, segment, view.endOf(i));
                }
            }
            return Outcome.LATER;
        }
    }

    /// A copy that cannot fit would fill the disk for all other logs. Readers still learn whether to wait.
    private Outcome withoutSpace(SegmentSet view, LogSegment segment, Damage damage) throws IOException {
        long from = Math.max(damage.fromOffset(), view.localLogStartOffset());
        try {
            if (from < damage.toOffset()
                    && readError == null
                    && source.fetch(log, from, damage.toOffset()) == null
                    && correctedStart(segment, damage, view) == null) {
                return Outcome.NOT_TO_BE_HAD;
            }
        } finally {
            source.release();
        }
        throw new ApiException(
                Errors.KAFKA_STORAGE_ERROR,
                "the repair needs " + segment.sizeInBytes() + " free bytes in '" + view.directory()
                        + "'. Free disk space, or move leadership to another replica");
    }

    /// Reads a range of records again, since it may have been recorded during a transient read error.
    ///
    /// @return false if its first or last records are intact now
    public boolean isStillCorrupt(Damage damage) throws IOException {
        try (var view = log.pinSegments()) {
            for (int i = 0; view != null && i < view.segments().size(); i++) {
                if (view.segments().get(i).baseOffset() == damage.segment()) {
                    var check = checkOf(view, view.segments().get(i), view.sizeOf(i), view.endOf(i));
                    check.startAt(damage.fromPosition(), damage.fromOffset());
                    boolean corrupt = !check.next()
                            && check.damage() instanceof Damage found
                            && found.toPosition() >= damage.toPosition();
                    readError = check.readError();
                    return corrupt;
                }
            }
            return true;
        }
    }

    /// Each repair reads the bad pages once more, since their errors may have ended.
    private SegmentCheck checkOf(SegmentSet view, LogSegment segment, int size, long endOffset) {
        if (!retriedBadPages) {
            retriedBadPages = true;
            segment.retryBadPages();
        }
        return new SegmentCheck(segment, new SegmentCheck.Bounds(size, endOffset, view.leaderEpochs()), checking)
                .treatingReadErrorsAsCorruption();
    }

    /// Not null if the corrupt records or the transaction index had a read error, which may be transient.
    public @Nullable DiskException readError() {
        return readError;
    }

    private Outcome mend(SegmentSet view, LogSegment segment, long endOffset) throws IOException {
        var mended = log.createCleaned(segment.baseOffset());
        boolean used = false;
        try {
            // First, so that a retry that must fail here does not copy the records.
            var outcome = copyAborted(view, segment, mended);
            if (outcome == Outcome.MENDED) {
                outcome = write(view, segment, mended, endOffset);
            }
            if (outcome == Outcome.MENDED) {
                mended.becomeInactive();
                mended.force();
                used = swap.replace(view, segment, mended, restored);
                return used ? Outcome.MENDED : Outcome.LATER;
            }
            return outcome;
        } finally {
            if (!used) {
                mended.discardCleaned();
            }
        }
    }

    private Outcome copyAborted(SegmentSet view, LogSegment from, LogSegment to) throws IOException {
        long copiedUpTo = from.baseOffset();
        var aborted = from.transactionIndex().cursor(Long.MIN_VALUE);
        try {
            for (var entry = aborted.next(); entry != null; entry = aborted.next()) {
                to.addAborted(
                        new CompletedTransaction(entry.producerId(), entry.firstOffset(), entry.lastOffset(), true),
                        entry.lastStableOffset());
                copiedUpTo = entry.lastOffset() + 1;
            }
            return Outcome.MENDED;
        } catch (DiskException e) {
            e.throwUnlessReadError();
            readError = e;
            return replayAborted(view, from, to, copiedUpTo);
        } catch (CorruptLogException e) {
            Outcome outcome = replayAborted(view, from, to, copiedUpTo);
            if (outcome == Outcome.INDEX_UNREADABLE) {
                throw e;
            }
            return outcome;
        }
    }

    private Outcome replayAborted(SegmentSet view, LogSegment from, LogSegment to, long copiedUpTo) throws IOException {
        return switch (new AbortReplay(to, copiedUpTo, pace).run(view, from)) {
            case SAME_INDEX -> Outcome.MENDED;
            case STOPPED -> Outcome.LATER;
            case FAILED -> log.mayHaveGaps() ? new CompactedAborts(to, pace).run(view, from) : Outcome.INDEX_UNREADABLE;
        };
    }

    private Outcome write(SegmentSet view, LogSegment segment, LogSegment mended, long endOffset) throws IOException {
        var check = checkOf(view, segment, segment.sizeInBytes(), endOffset);
        int copyFrom = 0;
        while (true) {
            if (check.next()) {
                mended.limitUnsavedEntries();
                int position = mended.sizeInBytes() + check.position() - copyFrom;
                int size = check.nextPosition() - check.position();
                mended.index(
                        check.firstOffset(),
                        check.lastOffset(),
                        check.maxTimestamp(),
                        position,
                        size,
                        indexIntervalBytes);
                if (check.nextPosition() - copyFrom >= CHUNK) {
                    copy(segment, copyFrom, check.nextPosition(), mended);
                    copyFrom = check.nextPosition();
                    if (!pace.spent(CHUNK)) {
                        return Outcome.LATER;
                    }
                }
                continue;
            }
            copy(segment, copyFrom, check.nextPosition(), mended);
            var damage = check.damage();
            if (damage == null) {
                return Outcome.MENDED;
            }
            readError = readError == null ? check.readError() : readError;
            try {
                int sizeBefore = mended.sizeInBytes();
                long fetchedUpTo = fetch(damage, view, mended);
                if (fetchedUpTo == NOT_FETCHED && check.readError() == null && mended.sizeInBytes() == sizeBefore) {
                    fetchedUpTo = copyCorrected(damage, view, segment, mended);
                }
                if (fetchedUpTo == NOT_FETCHED && check.hasGivenUp()) {
                    // Readers would skip records that nobody has tried to read.
                    throw new ApiException(
                            Errors.KAFKA_STORAGE_ERROR, "the segment has too many bad sectors. Restore the file");
                }
                if (fetchedUpTo == NOT_FETCHED) {
                    return Outcome.NOT_TO_BE_HAD;
                }
                if (fetchedUpTo < endOffset && damage.toPosition() >= segment.sizeInBytes()) {
                    endWithBatch(view, mended, endOffset);
                }
            } finally {
                source.release();
            }
            check.skip();
            copyFrom = check.nextPosition();
        }
    }

    /// The first bytes of a range that needs no other replica, as they were written; null for any other range.
    private static @Nullable ByteBuffer correctedStart(LogSegment segment, Damage damage, SegmentSet view)
            throws IOException {
        ByteBuffer header = CorruptHeader.corrected(segment, damage, view.leaderEpochs());
        return header != null ? header : FlippedBit.corrected(segment, damage, view.leaderEpochs());
    }

    /// @return as [#fetch]
    private long copyCorrected(Damage damage, SegmentSet view, LogSegment segment, LogSegment repaired)
            throws IOException {
        ByteBuffer start = correctedStart(segment, damage, view);
        if (start == null) {
            return NOT_FETCHED;
        }
        RecordBatch batch = new RecordBatch().wrapHeader(start, 0);
        repaired.index(batch, repaired.sizeInBytes(), indexIntervalBytes);
        append(repaired, start.duplicate());
        copy(segment, damage.fromPosition() + start.remaining(), damage.toPosition(), repaired);
        return batch.nextOffset();
    }

    private void copy(LogSegment from, int position, int end, LogSegment to) throws IOException {
        int at = position;
        while (at < end) {
            copy.clear().limit(Math.min(copy.capacity(), end - at));
            int read = from.file().read(copy, at);
            if (read <= 0) {
                throw new IOException("'" + from.path() + "' ends at byte " + at + " of " + end);
            }
            append(to, copy.flip());
            at += read;
        }
    }

    private static void append(LogSegment to, ByteBuffer bytes) throws IOException {
        int size = bytes.remaining();
        to.write(bytes);
        to.publish(to.sizeInBytes() + size);
    }

    /// The source has compacted the segment's last batch away. As in compaction, a header stays in its place: recovery
    /// takes a gap between segments for a loss, unless Kafka left it.
    private void endWithBatch(SegmentSet view, LogSegment repaired, long endOffset) throws IOException {
        if (repaired.canHold(endOffset) && !SegmentGaps.allowsBefore(view.storage(), view.directory(), endOffset)) {
            ByteBuffer header = new BatchBuilder()
                    .baseOffset(endOffset - 1)
                    .partitionLeaderEpoch(view.leaderEpochs().epochForOffset(endOffset - 1))
                    .build();
            repaired.index(RecordBatch.at(header), repaired.sizeInBytes(), indexIntervalBytes);
            append(repaired, header);
        }
    }

    /// A log that has diverged must not get the leader's batches: their epoch would hide the divergence for good.
    private void requireSameHistory(SegmentSet view, Damage damage, RecordBatch batch) {
        int epoch = batch.partitionLeaderEpoch();
        int local = view.leaderEpochs().epochForOffset(batch.baseOffset());
        int next = view.leaderEpochs().epochForOffset(damage.toOffset());
        // A rebuilt history begins an epoch after its corrupt first batch. A batch of that epoch proves that all before
        // it matched its leader's.
        boolean provenByNext = epoch == next && damage.toOffset() < view.logEndOffset();
        // A follower misses an epoch, or records its start late, if compaction had removed its first batches.
        boolean wasCompacted =
                local < epoch && epoch <= next && log.mayHaveGaps() && batch.baseOffset() < view.lastStableOffset();
        if (local >= 0 && epoch != local && !provenByNext && !wasCompacted) {
            throw new ApiException(
                    Errors.KAFKA_STORAGE_ERROR,
                    "offset " + batch.baseOffset() + " has leader epoch " + local + " here and " + epoch
                            + " on the other replica");
        }
    }

    /// @return the offset after the last batch that the source has there
    private long fetch(Damage damage, SegmentSet view, LogSegment repaired) throws IOException {
        // No replica serves the records below it, and no reader needs them.
        long logStartOffset = view.localLogStartOffset();
        long next = damage.fromOffset();
        while (Math.max(next, logStartOffset) < damage.toOffset()) {
            var fetched = source.fetch(log, Math.max(next, logStartOffset), damage.toOffset());
            if (fetched == null) {
                return NOT_FETCHED;
            }
            if (!fetched.hasRemaining()) {
                // The source has compacted the rest away.
                break;
            }
            int position = repaired.sizeInBytes();
            var batches = new RecordBatches(fetched.duplicate());
            while (batches.tryNext() == RecordBatches.Step.BATCH) {
                RecordBatch batch = batches.batch();
                if (batch.baseOffset() < next) {
                    return NOT_FETCHED;
                }
                requireSameHistory(view, damage, batch);
                repaired.index(batch, position, indexIntervalBytes);
                if (batch.partitionLeaderEpoch() >= 0) {
                    restored = restored.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
                }
                position += batch.sizeInBytes();
                next = batch.nextOffset();
            }
            append(repaired, fetched);
        }
        return next;
    }
}
