package io.moldau.log.scrub;

import io.moldau.log.clean.CleaningPace;
import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.recovery.SegmentGaps;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.segment.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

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
        /// The log was cut or deleted meanwhile, or the pace ended it: look at it again.
        LATER,
        /// The other replica has other batches at these offsets, because one of the two was compacted further.
        /// Mixing them could lose a tombstone or a marker, or restore a record that one has deleted.
        COMPACTED_DIFFERENTLY
    }

    private static final int CHUNK = 256 << 10;

    private final SegmentedLog log;
    private final int indexIntervalBytes;
    private final SoundRecords source;
    private final CleaningPace pace;
    private final ByteBuffer checking = ByteBuffer.allocateDirect(CHUNK);
    private final ByteBuffer copy = ByteBuffer.allocateDirect(CHUNK);

    public Mending(SegmentedLog log, int indexIntervalBytes, SoundRecords source, CleaningPace pace) {
        this.log = log;
        this.indexIntervalBytes = indexIntervalBytes;
        this.source = source;
        this.pace = pace;
    }

    /// Mends the segment that the damage is in, which must not be the active one.
    ///
    /// @throws IOException if the disk fails
    public Outcome mend(Damage damage) throws IOException {
        return repair(damage, true);
    }

    /// [#mend], for a caller that knows whether any replica may have `compacted` the log.
    public Outcome repair(Damage damage, boolean compacted) throws IOException {
        try (var view = log.pinSegments()) {
            if (view == null) {
                return Outcome.LATER;
            }
            var segments = view.segments();
            for (int i = 0; i + 1 < segments.size(); i++) {
                if (segments.get(i).baseOffset() == damage.segment()) {
                    return mend(view, segments.get(i), view.endOf(i), compacted);
                }
            }
            return Outcome.LATER;
        }
    }

    private Outcome mend(SegmentSet view, LogSegment segment, long endOffset, boolean compacted) throws IOException {
        var mended = log.createCleaned(segment.baseOffset());
        boolean used = false;
        try {
            var outcome = write(view, segment, mended, endOffset, compacted);
            if (outcome == Outcome.MENDED) {
                var aborted = segment.transactionIndex().cursor(Long.MIN_VALUE);
                for (var entry = aborted.next(); entry != null; entry = aborted.next()) {
                    mended.addAborted(
                            new CompletedTransaction(entry.producerId(), entry.firstOffset(), entry.lastOffset(), true),
                            entry.lastStableOffset());
                }
                mended.becomeInactive();
                mended.force();
                used = log.replace(view, List.of(segment), mended);
                return used ? Outcome.MENDED : Outcome.LATER;
            }
            return outcome;
        } finally {
            if (!used) {
                mended.discardCleaned();
            }
        }
    }

    private Outcome write(SegmentSet view, LogSegment segment, LogSegment mended, long endOffset, boolean compacted)
            throws IOException {
        var batches = new FetchedBatches(log, source, view.localLogStartOffset(), indexIntervalBytes, pace);
        var check = new SegmentCheck(
                segment, new SegmentCheck.Bounds(segment.sizeInBytes(), endOffset, view.leaderEpochs()), checking);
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
            int before = mended.sizeInBytes();
            long fetchedUpTo = batches.append(damage.fromOffset(), damage.toOffset(), mended, _ -> {});
            if (fetchedUpTo == FetchedBatches.NOT_FETCHED) {
                return Outcome.NOT_TO_BE_HAD;
            }
            if (!fills(damage, mended.sizeInBytes() - before, view.localLogStartOffset(), compacted)
                    || (damage.toPosition() >= segment.sizeInBytes() && leavesGap(view, fetchedUpTo, endOffset))) {
                return Outcome.COMPACTED_DIFFERENTLY;
            }
            check.skip();
            copyFrom = check.nextPosition();
        }
    }

    private void copy(LogSegment from, int position, int end, LogSegment to) throws IOException {
        int at = position;
        while (at < end) {
            copy.clear().limit(Math.min(copy.capacity(), end - at));
            int read = from.file().read(copy, at);
            if (read <= 0) {
                throw new IOException("'" + from.path() + "' ends at byte " + at + " of " + end);
            }
            FetchedBatches.write(to, copy.flip());
            at += read;
        }
    }

    /// The size is all that is known of the corrupt batches. It proves nothing if some of them are below the log start.
    private static boolean fills(Damage damage, int fetchedBytes, long logStartOffset, boolean compacted) {
        boolean hasRecords = Math.max(damage.fromOffset(), logStartOffset) < damage.toOffset();
        return !hasRecords
                || fetchedBytes == damage.toPosition() - damage.fromPosition()
                || (damage.fromOffset() < logStartOffset && !compacted);
    }

    /// Recovery takes a gap between segments for a loss, unless Kafka left it.
    private static boolean leavesGap(SegmentSet view, long fetchedUpTo, long endOffset) throws IOException {
        return fetchedUpTo < endOffset && !SegmentGaps.allowsBefore(view.storage(), view.directory(), endOffset);
    }
}
