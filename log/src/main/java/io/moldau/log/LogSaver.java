package io.moldau.log;

import io.moldau.log.PartitionLog.SummarySink;
import io.moldau.log.recovery.AbortDigest;
import io.moldau.log.recovery.LogDigest;
import io.moldau.log.recovery.OpeningState;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a log durable, and tells the log directory what to remember of it.
///
/// Takes the log's lock itself, except where a method says that the caller has it. Waits for the disk without it, so
/// that appends go on.
final class LogSaver {

    private static final Logger LOG = LoggerFactory.getLogger(LogSaver.class);

    private final LogHome home;
    private final LogContent content;
    private final LogSettings settings;
    private final LogEpochs epochs;
    private final LogProducers producers;
    private final LogFlush flush;
    private final LogEnvironment environment;

    LogSaver(
            LogHome home,
            LogContent content,
            LogSettings settings,
            LogEpochs epochs,
            LogProducers producers,
            LogFlush flush,
            LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.settings = settings;
        this.epochs = epochs;
        this.producers = producers;
        this.flush = flush;
        this.environment = environment;
    }

    // ---- flushing

    /// Whether `flush.ms` has passed since the last flush, with something to flush.
    boolean isDue(long nowMs) {
        long flushMs = settings.config().flushMs();
        if (flushMs == Long.MAX_VALUE) {
            return false;
        }
        var view = content.state().view();
        return view.recoveryPoint() < view.logEndOffset() && nowMs - flush.forcedUpToMs() >= flushMs;
    }

    /// Makes everything that is in the log now durable, and moves the recovery point.
    void flush() {
        openUnflushed(content.state().view().recoveryPoint());
        flushUpTo(LogFlush.Extent.ALL, Long.MAX_VALUE);
    }

    /// Makes the records that are in the log now durable; what can be built again from them is left for later.
    void flushRecords() {
        openUnflushed(flush.flushedUpTo());
        flushUpTo(LogFlush.Extent.RECORDS, Long.MAX_VALUE);
    }

    /// As [#flushRecords] for an open log, up to that offset and with the producer snapshot there. Writes nothing, so
    /// it works on a full disk.
    void flushRecordsBelow(long offset) {
        if (flush.flushedUpTo() <= offset) {
            flushUpTo(LogFlush.Extent.RECORDS, offset);
        }
    }

    /// The process before this one may have written something and not have come to flushing it.
    private void openUnflushed(long flushedUpTo) {
        var current = content.state();
        if (!current.open()
                && !home.isRetired()
                && (!content.isKnown() || flushedUpTo < current.view().logEndOffset())) {
            content.opened();
        }
    }

    /// Moves the recovery point up to the flushed records. Above it, recovery takes a corrupt batch for a torn one and
    /// truncates the log there.
    void advanceRecoveryPoint() {
        long flushedUpTo = flush.flushedUpTo();
        if (content.state().view().recoveryPoint() < flushedUpTo) {
            flushUpTo(LogFlush.Extent.ALL, flushedUpTo);
        }
    }

    /// Makes what lies before the active segment durable.
    void flushInactive() {
        var current = content.state();
        if (current.open() && current.view().recoveryPoint() < current.view().activeSegmentBaseOffset()) {
            flushUpTo(LogFlush.Extent.ALL, current.view().activeSegmentBaseOffset());
        }
    }

    private void flushUpTo(LogFlush.Extent extent, long offset) {
        LogFlush.Plan plan;
        LogHome.Place place;
        content.lock();
        try {
            plan = plan(extent, offset);
            place = home.place();
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            content.unlock();
        }
        if (plan == null) {
            return;
        }
        try {
            flush.force(plan, place.directory(), place.logDir());
            content.lock();
            try {
                done(plan);
            } finally {
                content.unlock();
            }
        } catch (OutOfDescriptorsException e) {
            throw e.asApiException();
        } catch (IOException e) {
            if (!content.isCausedByRename(e, place)) {
                // The log may have moved to another directory meanwhile.
                throw home.failedAt(place, e);
            }
            // The flush does not count, so nothing is acknowledged by it.
            LOG.debug("Skipping the fsync of a deleted or moved log partition={}", home.topicPartition(), e);
        } finally {
            plan.release();
        }
    }

    /// [#flush] for a caller that has the log's lock, and keeps it while it waits for the disk.
    void flushUnderLock() throws IOException {
        var plan = plan(LogFlush.Extent.ALL, Long.MAX_VALUE);
        if (plan != null) {
            try {
                var place = home.place();
                flush.force(plan, place.directory(), place.logDir());
                done(plan);
            } finally {
                plan.release();
            }
        }
    }

    private LogFlush.@Nullable Plan plan(LogFlush.Extent extent, long upTo) throws IOException {
        var current = content.state();
        if (!current.open() || home.isRetired() || !home.hasDirectory()) {
            return null;
        }
        home.checkOnline();
        if (extent == LogFlush.Extent.ALL) {
            epochs.save();
        }
        return flush.plan(extent, current.view(), current.segments(), upTo);
    }

    private void done(LogFlush.Plan plan) {
        boolean durable = flush.done(plan);
        if (durable
                && plan.extent() == LogFlush.Extent.ALL
                && plan.endOffset() > content.state().view().recoveryPoint()) {
            home.noteUnsaved();
            content.publishRecoveryPoint(plan.endOffset());
        }
    }

    // ---- saving

    /// Tells the sink what the log directory should remember, after saving what goes with it.
    ///
    /// @param owner of the directory that is to remember it
    void save(LogJournal owner, SummarySink sink) {
        if (!home.isUnsaved()) {
            return;
        }
        // A summary must not take back a log start that is in the journal and not published yet.
        synchronized (content.startLock) {
            saveSummary(owner, sink);
        }
    }

    private void saveSummary(LogJournal owner, SummarySink sink) {
        content.lock();
        try {
            if (home.place().journal() != owner) {
                return;
            }
            if (home.isRetired() || !home.hasDirectory()) {
                home.beginSave();
                return;
            }
            saveStates();
            home.beginSave();
            sink.accept(summary());
            home.saved();
        } catch (IOException e) {
            home.noteUnsaved();
            throw home.unlessFull(e);
        } finally {
            content.unlock();
        }
    }

    private void saveStates() throws IOException {
        var current = content.state();
        if (current.open()) {
            epochs.save();
            var segments = current.segments();
            if (segments.length == 0) {
                return;
            }
            var active = segments[segments.length - 1];
            boolean snapshotDue = producers.isSnapshotDue();
            if (snapshotDue) {
                producers.takeSnapshot(current.view().logEndOffset(), current);
            }
            if (snapshotDue || active.hasLargeIndexes()) {
                active.writeIndexes();
            }
        }
    }

    /// What the log directory should remember of the log as it is now. Under the log's lock.
    LogSummary summary() throws IOException {
        var current = content.state();
        var view = current.view();
        boolean known = content.isKnown();
        // The next process reports the led epoch without opening the files.
        var remembered = view.withLatestEpoch(Math.max(view.latestEpoch(), epochs.ledEpoch()));
        return new LogSummary(
                home.topicId(),
                known ? remembered : null,
                view.recoveryPoint(),
                content.highWatermark(),
                current.activeSize(),
                known ? openingAfter(current) : content.opening());
    }

    private OpeningState openingAfter(LogState current) throws IOException {
        var view = current.view();
        var before = content.opening();
        return new OpeningState(
                true,
                view.logEndOffset(),
                view.logEndOffset(),
                view.localLogStartOffset(),
                true,
                true,
                before.mayHaveGaps(),
                view.sizeInBytes(),
                current.open() ? digest(current) : before.digest(),
                current.open() ? flushedAborts(current) : before.flushedAborts());
    }

    private @Nullable AbortDigest flushedAborts(LogState current) throws IOException {
        var view = current.view();
        try {
            var digest = AbortDigest.of(List.of(current.segments()), view.localLogStartOffset(), view.recoveryPoint());
            return digest.sum() == 0 ? null : digest;
        } catch (CorruptLogException | DiskException e) {
            if (e instanceof DiskException disk && !home.isBadSector(disk)) {
                throw e;
            }
            LOG.warn("The next start rebuilds a corrupt transaction index: {}", e.getMessage());
            return new AbortDigest(view.localLogStartOffset(), view.recoveryPoint(), AbortDigest.CORRUPT);
        }
    }

    private LogDigest digest(LogState current) throws IOException {
        return LogDigest.of(
                List.of(current.segments()),
                epochs.history(),
                current.view().localLogStartOffset(),
                current.view().logEndOffset(),
                environment.scratch().get());
    }
}
