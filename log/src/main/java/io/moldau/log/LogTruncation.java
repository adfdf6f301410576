package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.recovery.BatchFinder;
import io.moldau.log.scrub.ReadGuard;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DescriptorReserve;
import io.moldau.log.storage.DiskException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Takes records from the ends of a log: cuts what a follower's leader does not have, begins anew elsewhere, and lets
/// the log begin behind records that are to be deleted.
///
/// Takes the log's lock, except in [#beginBeforeLogStart].
final class LogTruncation {

    private static final byte[] NO_SNAPSHOT = {};

    private final LogHome home;
    private final LogContent content;
    private final LogEpochs epochs;
    private final LogProducers producers;
    private final LogFlush flush;
    private final ReadGuard guard;
    private final DoomedSegments doomed;
    private final LogEnvironment environment;

    LogTruncation(
            LogHome home,
            LogContent content,
            LogEpochs epochs,
            LogProducers producers,
            LogFlush flush,
            ReadGuard guard,
            DoomedSegments doomed,
            LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.epochs = epochs;
        this.producers = producers;
        this.flush = flush;
        this.guard = guard;
        this.doomed = doomed;
        this.environment = environment;
    }

    // ---- from the end

    /// Cuts the log so that it ends at `offset`, or before the batch that holds it, or where the last batch before it
    /// ends. Leader epochs that begin there or behind are forgotten, also where the log itself is short enough.
    void truncateTo(long offset) {
        synchronized (content.startLock) {
            truncate(offset);
        }
    }

    private void truncate(long offset) {
        content.lock();
        try {
            var view = content.opened().view();
            if (offset >= view.logEndOffset()) {
                // An epoch that began at the end and never got a record says something the leader's log denies.
                content.forgetEpochsFrom(offset);
                return;
            }
            long end = endAfterTruncation(offset, view.localLogStartOffset());
            beforeCut(end);
            if (end <= view.localLogStartOffset()) {
                DescriptorReserve.runWith(() -> startAgain(end, snapshotAtStart(end)));
            } else {
                DescriptorReserve.runWith(() -> cut(end));
            }
        } catch (IOException e) {
            throw home.failed(e);
        } finally {
            content.unlock();
        }
    }

    private long endAfterTruncation(long offset, long logStartOffset) {
        try {
            long end = offset < logStartOffset ? offset : batchBaseAt(offset);
            return end > logStartOffset && home.mayHaveGaps() ? Math.max(logStartOffset, endBelow(end)) : end;
        } catch (IOException e) {
            throw home.truncationCannotRead(e);
        }
    }

    /// A tiered log continues records that are not here, so it keeps what it knew of their producers.
    private byte[] snapshotAtStart(long offset) throws IOException {
        var storage = environment.storage();
        boolean kept = offset > 0
                && offset == content.state().view().localLogStartOffset()
                && storage.existsOrThrow(home.snapshot(offset));
        return kept ? home.readDerived(home.snapshot(offset)) : NO_SNAPSHOT;
    }

    /// Where the batch begins that holds the offset: a batch is kept or cut as a whole. So is a corrupt range.
    private long batchBaseAt(long offset) throws IOException {
        var state = content.state();
        int index = Math.max(state.floor(offset), 0);
        var found = find(state.segments()[index], offset, state.endOf(index));
        long base = Math.min(offset, found.firstOffset());
        // A corrupt range can begin among deleted records, which do not come back.
        return found.position() == found.intactPosition()
                ? base
                : Math.max(base, state.view().localLogStartOffset());
    }

    /// Verifies what it reads: a corrupt header would lead to the wrong byte, and leave a gap or divergent records.
    private static BatchFinder.Found find(LogSegment segment, long offset, long endOffset) throws IOException {
        return SegmentCheck.find(segment, offset, segment.sizeInBytes(), endOffset);
    }

    /// Where the last intact batch below `end` ends, -1 if there is none. A log must not end in a compaction gap: the
    /// next start could not tell it from a loss. A corrupt range may hide one, so the follower fetches it again.
    private long endBelow(long end) throws IOException {
        var state = content.state();
        long found = -1;
        for (int i = state.floor(end - 1); i >= 0 && found < 0; i--) {
            found = SegmentCheck.endOfIntactBelow(state.segments()[i], end, state.endOf(i));
        }
        return found;
    }

    private void beforeCut(long end) {
        home.prepare(() -> {
            home.requireDescriptor();
            home.beforeChange();
            home.beforeTruncation(end);
            home.lowerExpiredBelow(end);
        });
    }

    private void cut(long end) throws IOException {
        var state = content.state();
        var kept = new ArrayList<>(List.of(state.segments()));
        var dropped = new ArrayList<LogSegment>();
        while (kept.size() > 1 && kept.getLast().baseOffset() >= end) {
            dropped.add(kept.removeLast());
        }
        int position;
        LogProducers.Reload reload;
        // The reads come first, because a read error halfway would take the log directory offline.
        try {
            kept.getLast().checkIndexesAreReadable();
            position = find(kept.getLast(), end, state.endOf(kept.size() - 1)).position();
            reload = producers.prepareReload(kept, state.view(), position, end);
            kept.getLast().prepareTruncation(position, end);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            // The old states stay in use.
            producers.noteCount();
            throw home.truncationCannotRead(e);
        } catch (CorruptLogException e) {
            producers.noteCount();
            throw home.truncationFindsCorruption(e);
        }
        try {
            truncateFiles(kept, dropped, position, end, reload);
        } catch (CorruptLogException e) {
            // The log's state no longer describes its files, so it must not stay in use.
            throw home.failedAt(home.place(), e);
        }
    }

    private void truncateFiles(
            List<LogSegment> kept, List<LogSegment> dropped, int position, long end, LogProducers.Reload reload)
            throws IOException {
        var view = content.state().view();
        // From the end, so that a crash leaves a prefix. In an adopted log, a hole would pass for a compaction gap.
        for (var segment : dropped) {
            doomed.add(segment);
        }
        if (!dropped.isEmpty()) {
            home.sync();
        }
        kept.getLast().truncateAt(position, end, environment.scratch().get());
        content.countTruncation();
        flush.cut(end);
        epochs.truncated(end);
        content.resetHighWatermark(Math.min(content.highWatermark(), end));
        reload.finish(content.highWatermark());
        guard.gone(dropped);
        guard.cut(end);
        content.publish(
                kept.toArray(LogSegment[]::new), view.logStartOffset(), end, Math.min(view.recoveryPoint(), end));
    }

    // ---- anew

    /// Throws everything away; the log is empty and begins at `offset`.
    void truncateFullyAndStartAt(long offset) {
        synchronized (content.startLock) {
            truncateFully(offset, NO_SNAPSHOT);
        }
    }

    void truncateFullyAndStartAt(long offset, byte[] producerSnapshot) {
        synchronized (content.startLock) {
            truncateFully(offset, producerSnapshot);
        }
    }

    private void truncateFully(long offset, byte[] producerSnapshot) {
        content.lock();
        try {
            content.opened();
            beforeCut(offset);
            if (producerSnapshot.length > 0) {
                // Durable first: after a crash the empty log must not lack its open transactions.
                home.prepare(() -> {
                    environment.storage().replace(home.snapshot(offset), producerSnapshot, true);
                    // The folder of a new replica has no durable name yet.
                    environment.storage().syncDirectory(home.place().logDir());
                });
            }
            DescriptorReserve.runWith(() -> startAgain(offset, producerSnapshot));
        } catch (IOException e) {
            throw home.failed(e);
        } finally {
            content.unlock();
        }
    }

    private void startAgain(long offset, byte[] producerSnapshot) throws IOException {
        // The journal must never say that the log starts below its first segment, nor expect records of segments that
        // are gone. So a start that moves up is noted before the segments go, and one that moves down after.
        // On a disk that is short of space the note comes first in either case, while its failure still changes
        // nothing.
        boolean noteAfter = offset < content.state().view().localLogStartOffset()
                && home.space().level() == SpaceLevel.AMPLE;
        if (!noteAfter) {
            home.prepare(() -> home.logStartAdvanced(offset));
        }
        content.countTruncation();
        flush.cut(offset);
        flush.beginAt(offset);
        var old = content.state().segments();
        if (producerSnapshot.length > 0) {
            producers.keepSnapshot(offset);
        }
        doomAll(old);
        if (noteAfter) {
            home.sync();
            home.logStartAdvanced(offset);
        }
        guard.gone(List.of(old));
        producers.startAgain(offset, producerSnapshot);
        producers.noteTransactions(offset);
        epochs.clear();
        content.resetHighWatermark(offset);
        var segment = home.createSegment(offset, environment.time().milliseconds());
        home.sync();
        content.publish(new LogSegment[] {segment}, offset, offset, offset);
    }

    private void doomAll(LogSegment[] segments) throws IOException {
        // The new segment may get the name of one that retention has let go of.
        doomed.renameAll();
        // Newest first, so that a crash leaves a prefix of the log and not a log whose first segment is missing.
        for (var segment : List.of(segments).reversed()) {
            doomed.add(segment);
        }
    }

    /// A log without records gets a file that can hold offsets below its start. A crash before they are written leaves
    /// an end below the start, with which loading begins again at the start. Under the log's lock.
    void beginBeforeLogStart(long baseOffset, long nowMs) throws IOException {
        // The journal's digest names the segment that is replaced here.
        home.beforeTruncation(baseOffset);
        DescriptorReserve.runWith(() -> {
            doomAll(content.state().segments());
            var segment = home.createSegment(baseOffset, nowMs);
            home.sync();
            content.publishSegments(new LogSegment[] {segment});
        });
    }

    // ---- from the start

    /// Makes everything below `offset` unreadable. Durable on return, and before readers see it; appends go on
    /// meanwhile.
    ///
    /// @throws ApiException `OFFSET_OUT_OF_RANGE` behind the high watermark
    void advanceLogStart(long offset) {
        synchronized (content.startLock) {
            try {
                if (prepareToAdvance(offset)) {
                    home.logStartAdvanced(offset);
                    publishLogStart(offset);
                }
            } catch (IOException e) {
                throw home.unlessFull(e);
            }
        }
    }

    /// @return false if the log begins there already
    private boolean prepareToAdvance(long offset) throws IOException {
        content.lock();
        try {
            content.ensureOpen();
            if (offset > content.highWatermark()) {
                throw new ApiException(
                        Errors.OFFSET_OUT_OF_RANGE,
                        "Records of " + home.topicPartition() + " can be deleted up to the high watermark, "
                                + content.highWatermark() + ", not up to " + offset);
            }
            if (offset <= content.state().view().logStartOffset()) {
                return false;
            }
            home.beforeChange();
            return true;
        } finally {
            content.unlock();
        }
    }

    private void publishLogStart(long offset) {
        content.lock();
        try {
            guard.started(offset);
            content.beginAt(offset, content.state().segments());
        } finally {
            content.unlock();
        }
    }
}
