package io.moldau.log;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.log.recovery.LoadedLog;
import io.moldau.log.recovery.LogLoader;
import io.moldau.log.recovery.OpeningState;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.FailedFsyncs;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a log consists of: opens its files on first use, and publishes a new [LogState] with each change.
///
/// Its lock is the log's append lock. Whoever changes anything of the log holds it; readers take a state and go on
/// with that.
final class LogContent {

    private static final long BUSY_MS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(LogContent.class);

    private static final LogSegment[] NO_SEGMENTS = new LogSegment[0];

    private final ReentrantLock lock = new ReentrantLock();
    private int countedSegments;

    /// Held while the log's start is moved or written to the journal. Taken before the append lock and kept
    /// over an fsync, for which that one is released. Appends and reads never take it.
    final Object startLock = new Object();

    private final LogHome home;
    private final LogSettings settings;
    private final LogEpochs epochs;
    private final LogProducers producers;
    private final LogFlush flush;
    private final LogEnvironment environment;

    private final OpeningState opening;
    // Whether the view can be believed before the files are open.
    private final boolean viewKnown;
    private volatile LogState state;
    private volatile long highWatermark;
    private volatile @Nullable String refusal;
    private volatile boolean refusedWithKnownEnd;
    private volatile @Nullable OpenObstacle obstacle;

    // Under the lock.
    private int truncations;

    /// @param summary what is known of the log, null for a partition that has no directory yet
    LogContent(
            LogHome home,
            LogSettings settings,
            LogEpochs epochs,
            LogProducers producers,
            LogFlush flush,
            LogEnvironment environment,
            @Nullable LogSummary summary) {
        this.home = home;
        this.settings = settings;
        this.epochs = epochs;
        this.producers = producers;
        this.flush = flush;
        this.environment = environment;
        if (summary == null) {
            this.opening = OpeningState.UNKNOWN;
            this.viewKnown = true;
            this.state = new LogState(LogView.EMPTY, NO_SEGMENTS, 0, true);
        } else {
            this.opening = summary.opening();
            this.highWatermark = summary.highWatermark();
            var known = summary.view();
            this.viewKnown = known != null;
            // Without a view the log has to be opened before anything is said about it.
            this.state = new LogState(
                    known != null ? known : placeholder(summary), NO_SEGMENTS, summary.activeSizeInBytes(), false);
        }
    }

    private static LogView placeholder(LogSummary summary) {
        long start = summary.opening().logStartOffset();
        long recoveryPoint = summary.recoveryPoint();
        return new LogView(start, Math.max(recoveryPoint, start), recoveryPoint, -1, Long.MAX_VALUE, 0, start);
    }

    // ---- the lock

    void lock() {
        if (!lock.tryLock()) {
            environment.metrics().appendLockContended(partition());
            lock.lock();
        }
    }

    /// For a thread that serves all directories: the holder may be waiting for a disk that hangs.
    ///
    /// @return whether the caller has the lock
    boolean lockUnlessBusy() {
        try {
            return lock.tryLock(BUSY_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void unlock() {
        lock.unlock();
    }

    private TopicPartition partition() {
        return home.topicPartition();
    }

    // ---- asking

    /// The log as it is now, whether its files are open or not.
    LogState state() {
        return state;
    }

    /// The log as it is now, its files open. Without the lock or with it.
    LogState opened() {
        var current = state;
        if (current.open()) {
            return current;
        }
        lock();
        try {
            ensureOpen();
            return state;
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            unlock();
        }
    }

    /// The log's offsets. Opens the files only if a crash left them in doubt.
    LogView view() {
        var current = state;
        return current.open() || viewKnown ? current.view() : opened().view();
    }

    /// Whether the state can be believed: the files are open, or were closed in order.
    boolean isKnown() {
        return state.open() || viewKnown;
    }

    /// What was known of the log before its files were opened.
    OpeningState opening() {
        return opening;
    }

    /// Why the log cannot be opened; null if it could be, or nobody has tried.
    @Nullable
    String refusal() {
        return state.open() ? null : refusal;
    }

    /// See [PartitionLog#unreadableFile].
    @Nullable
    Path unreadableFile() {
        return refusal() != null && obstacle instanceof OpenObstacle it && it.isReadError() ? it.path() : null;
    }

    /// See [PartitionLog#awaitsRetry].
    boolean awaitsRetry() {
        return refusal() != null && obstacle != null;
    }

    boolean wasUnreadable() {
        return obstacle != null;
    }

    // ---- opening

    /// Opens the files, if that has not happened. Under the lock.
    void ensureOpen() throws IOException {
        if (state.open()) {
            return;
        }
        home.checkOnline();
        var refused = refusal;
        if (refused != null) {
            throw new CorruptLogException(refused);
        }
        if (home.isRetired()) {
            // Its folder may be renamed or deleted meanwhile, or belong to another log after an undelete.
            throw home.unreadable();
        }
        openFiles();
    }

    /// See [PartitionLog#retryOpen].
    void retryOpen() {
        var cause = obstacle;
        try {
            // Without the lock, which requests take: a read of a bad sector can take seconds.
            if (cause == null || !cause.hasEnded(environment.storage())) {
                return;
            }
        } catch (IOException e) {
            LOG.debug("Could not read the free disk space partition={}", partition(), e);
            return;
        }
        lock();
        try {
            home.checkOnline();
            if (state.open() || home.isRetired()) {
                return;
            }
            if (cause.hasLogChanged(environment.storage())) {
                obstacle = null;
                refusal = "The files in '" + home.directory() + "' were changed while the log was offline."
                        + " Restart the broker when they are complete. " + CorruptLogException.KEEP_FILES;
                LOG.warn("A log is offline until the next start partition={} reason={}", partition(), refusal);
            } else {
                openFiles();
                LOG.info("A refused log is online again partition={}", partition());
            }
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            unlock();
        }
    }

    private void openFiles() throws IOException {
        var before = state.view();
        var loaded = load();
        if (loaded.bytesScanned() > 0 || loaded.bytesCut() > 0) {
            environment.metrics().recovered(partition(), loaded.bytesScanned(), loaded.bytesCut());
        }
        epochs.loaded(loaded.epochs(), loaded.ledEpoch(), loaded.epochsChanged(), loaded.logEndOffset());
        highWatermark = Math.clamp(highWatermark, loaded.logStartOffset(), loaded.logEndOffset());
        producers.loaded(loaded.producers(), loaded.newestSnapshotOffset());
        producers.states().onHighWatermark(highWatermark);
        producers.noteTransactions(loaded.logStartOffset());
        if (viewKnown && loaded.logEndOffset() != before.logEndOffset()) {
            LOG.error(
                    "The end offset of a cleanly closed log differs from the checkpoint partition={}"
                            + " remembered={} found={}",
                    partition(),
                    before.logEndOffset(),
                    loaded.logEndOffset());
        }
        if (home.cleanedUpTo() > loaded.logEndOffset()) {
            // Other records will stand there before long.
            home.beforeTruncation(loaded.logEndOffset());
        }
        if (!viewKnown) {
            home.noteUnsaved();
        }
        if (loaded.segments().isEmpty() && home.hasDirectory()) {
            // A log without records is accepted even if its folder is gone.
            home.lookForDirectory();
        }
        long firstStored = loaded.segments().isEmpty()
                ? loaded.logStartOffset()
                : loaded.segments().getFirst().baseOffset();
        long recoveryPoint = Math.clamp(before.recoveryPoint(), firstStored, loaded.logEndOffset());
        // Names that the process before this one made may not be durable either.
        flush.recoveredUpTo(recoveryPoint);
        flush.namesChanged();
        if (!opening.clean()) {
            // Nor may its producer snapshots, or those that the recovery has restored.
            LongStream.concat(
                            loaded.segments().stream().mapToLong(LogSegment::baseOffset),
                            LongStream.of(loaded.newestSnapshotOffset()))
                    .filter(offset -> offset >= recoveryPoint && offset <= loaded.newestSnapshotOffset())
                    .forEach(offset -> flush.written(home.snapshot(offset)));
        }
        publish(
                loaded.segments().toArray(LogSegment[]::new),
                loaded.logStartOffset(),
                loaded.logEndOffset(),
                recoveryPoint);
    }

    /// Requests do not read a refused log again. Only an [OpenObstacle] can end while the process runs.
    private LoadedLog load() throws IOException {
        try {
            return loadUnlessUnreadable();
        } catch (CorruptLogException e) {
            var cause = OpenObstacle.of(environment.storage(), e);
            obstacle = cause;
            LOG.error(
                    "A log is offline until {} partition={} reason={}",
                    cause == null
                            ? "the next start"
                            : cause.isReadError() ? "its file can be read" : "disk space is freed",
                    partition(),
                    e.getMessage());
            refusedWithKnownEnd = viewKnown && hasNoRecordsAfterItsEnd();
            refusal = String.valueOf(e.getMessage());
            environment.watchList().add(partition());
            throw e;
        }
    }

    /// A bad sector refuses this log alone. A single read error may be transient, so the log is loaded once more.
    private LoadedLog loadUnlessUnreadable() throws IOException {
        for (boolean again = false; ; again = true) {
            try {
                return loadFiles();
            } catch (DiskException e) {
                if (!home.isBadSector(e)) {
                    throw e;
                }
                if (again) {
                    throw new CorruptLogException(e.getMessage() + ". " + remedyForReadError(), e);
                }
                LOG.warn("A log is loaded again after a read error: {}", e.getMessage());
            }
        }
    }

    /// On ext4, a page whose write-back failed can be unreadable until the next mount.
    private String remedyForReadError() throws IOException {
        return (FailedFsyncs.isMarked(environment.storage(), LogStorage.parent(home.directory()))
                        ? "An fsync has failed on this volume: stop the broker, unmount and mount the volume, and start it."
                        : "The broker retries.")
                + " If the error persists: " + CorruptLogException.REMEDY;
    }

    private LoadedLog loadFiles() throws IOException {
        home.loadExpiredBelow();
        return new LogLoader(
                        environment.storage(),
                        home.directory(),
                        home.topicId(),
                        partition().partition(),
                        opening,
                        settings.config().indexIntervalBytes(),
                        environment.producerIdExpirationMs().getAsInt(),
                        environment.time().milliseconds())
                .within(environment.producerMemory())
                .withRecoveryPoint(state.view().recoveryPoint())
                .rewritingFrom(home.place().journal().wasFlushed(home.topicId()) ? highWatermark : Long.MAX_VALUE)
                .findingBatchesWith(SegmentCheck::find)
                .keepingTailsWith(tail -> home.place()
                        .journal()
                        .beforeDiscarding(
                                new TopicIdPartition(home.topicId(), partition()),
                                tail,
                                environment.time().milliseconds()))
                .load();
    }

    /// The journal may be what is wrong, and then the files can have records that it does not know.
    private boolean hasNoRecordsAfterItsEnd() throws IOException {
        var digest = opening.digest();
        var storage = environment.storage();
        if (digest == null || !storage.isDirectory(home.directory())) {
            return false;
        }
        for (String name : storage.list(home.directory())) {
            long base = SegmentFiles.offsetOf(name, SegmentFiles.LOG);
            if (base >= 0
                    && base >= digest.activeBaseOffset()
                    && (base > digest.activeBaseOffset()
                            || storage.size(home.directory().resolve(name)) > state.activeSize())) {
                return false;
            }
        }
        return true;
    }

    /// See [PartitionLog#isRefusedWithKnownEnd].
    boolean isRefusedWithKnownEnd() {
        return refusal() != null && refusedWithKnownEnd;
    }

    // ---- publishing, under the lock

    /// The log has these segments and offsets from now on.
    void publish(LogSegment[] segments, long logStartOffset, long logEndOffset, long recoveryPoint) {
        long size = 0;
        for (var segment : segments) {
            size += segment.sizeInBytes();
        }
        publish(segments, logStartOffset, logEndOffset, recoveryPoint, size);
    }

    private void publish(
            LogSegment[] segments, long logStartOffset, long logEndOffset, long recoveryPoint, long sizeInBytes) {
        var active = segments.length == 0 ? null : segments[segments.length - 1];
        var view = new LogView(
                logStartOffset,
                logEndOffset,
                recoveryPoint,
                epochs.history().latestEpoch(),
                producers.firstUnstableOffset(),
                sizeInBytes,
                active == null ? logStartOffset : active.baseOffset());
        state = new LogState(view, segments, active == null ? 0 : active.sizeInBytes(), true);
        countSegments();
    }

    /// Brings the node's memory budget up to date, also when the log has ended.
    void countSegments() {
        int segments = home.isRetired() ? 0 : state.segments().length;
        environment.segmentMemory().changed(countedSegments, segments);
        countedSegments = segments;
    }

    /// Other segments hold the same records.
    void publishSegments(LogSegment[] segments) {
        var view = state.view();
        publish(segments, view.logStartOffset(), view.logEndOffset(), view.recoveryPoint());
    }

    /// The active segment has so many bytes more.
    void publishAppended(int bytes, long logEndOffset) {
        var current = state;
        var view = current.view();
        publish(
                current.segments(),
                view.logStartOffset(),
                logEndOffset,
                view.recoveryPoint(),
                view.sizeInBytes() + bytes);
    }

    /// The log has these segments and begins at that offset: what lies below cannot be read any more.
    void beginAt(long logStartOffset, LogSegment[] segments) {
        // Deleted records still need an fsync while their file is a part of the log: a start reads through them.
        long firstStored = segments.length == 0 ? logStartOffset : segments[0].baseOffset();
        flush.beginAt(firstStored);
        epochs.beginAt(logStartOffset);
        producers.noteTransactions(logStartOffset);
        var view = state.view();
        publish(segments, logStartOffset, view.logEndOffset(), Math.max(view.recoveryPoint(), firstStored));
    }

    /// Everything below the offset is durable.
    void publishRecoveryPoint(long recoveryPoint) {
        var current = state;
        var view = current.view();
        publish(current.segments(), view.logStartOffset(), view.logEndOffset(), recoveryPoint, view.sizeInBytes());
    }

    /// Leader epochs or transactions have changed, and nothing else.
    private void publishSame() {
        publishRecoveryPoint(state.view().recoveryPoint());
    }

    // ---- leader epochs

    /// A leader with this epoch begins at the log's end.
    void beginEpoch(int leaderEpoch) {
        lock();
        try {
            if (leaderEpoch < state.view().latestEpoch() && mayHaveFlippedLatestEpoch()) {
                // No record can be newer than its leader. Followers would truncate their intact copy of that batch.
                epochs.correctLatest(leaderEpoch);
                for (var segment : state.segments()) {
                    // A reader may have verified that batch against the wrong history.
                    segment.checkedRegions().forget(segment.sizeInBytes());
                }
                home.noteUnsaved();
                publishSame();
            }
            var current = state;
            if (leaderEpoch <= current.view().latestEpoch()) {
                return;
            }
            if (!current.open() && viewKnown) {
                // No reason to open the files: whoever does so first enters it.
                epochs.beginOnceOpen(leaderEpoch);
                state = new LogState(
                        current.view().withLatestEpoch(leaderEpoch), current.segments(), current.activeSize(), false);
                return;
            }
            ensureOpen();
            epochs.assign(leaderEpoch, state.view().logEndOffset());
            publishSame();
        } catch (IOException e) {
            throw home.unlessOutOfDescriptors(e);
        } finally {
            unlock();
        }
    }

    /// Two batches would confirm it.
    private boolean mayHaveFlippedLatestEpoch() throws IOException {
        ensureOpen();
        long start = epochs.history().startOffsetOf(epochs.history().latestEpoch());
        int index = start < 0 ? -1 : state.floor(start);
        if (index < 0 || start == state.view().logEndOffset()) {
            // Its batch may have been deleted.
            return start == state.view().logStartOffset();
        }
        var header = state.segments()[index].headers(environment.scratch().get());
        return state.segments()[index].positionOf(start, state.sizeOf(index), header) >= 0
                && header.lastOffset() + 1 == state.view().logEndOffset();
    }

    /// See [PartitionLog#knowsRecordEpochs].
    boolean knowsRecordEpochs() {
        var current = state;
        var view = current.view();
        return current.open() || epochs.isPreloaded() || (viewKnown && view.logStartOffset() == view.logEndOffset());
    }

    /// See [PartitionLog#preloadEpochs].
    void preloadEpochs() {
        if (knowsRecordEpochs() || home.isRetired()) {
            return;
        }
        var digest = opening.digest();
        try {
            // Without the lock, so that a hung read holds up no other thread.
            if (viewKnown
                    && digest != null
                    && epochs.preload(digest, state.view().logEndOffset())) {
                return;
            }
        } catch (IOException e) {
            throw home.unlessFull(e);
        }
        lock();
        try {
            if (refusal == null && !home.isRetired()) {
                opened();
            }
        } finally {
            unlock();
        }
    }

    /// See [PartitionLog#saveLedEpoch].
    void saveLedEpoch(int epoch) {
        lock();
        try {
            if (home.isRetired()) {
                return;
            }
            ensureOpen();
            long end = state.view().logEndOffset();
            if (epochs.history().assign(epoch, end).endsWithEmptyEpochAfterGap(end)) {
                epochs.keep(epoch, end);
                home.noteUnsaved();
                epochs.save();
                flush.awaitEpochs();
            }
        } catch (IOException e) {
            if (!(DiskException.isFull(e)
                    || e instanceof OutOfDescriptorsException
                    || e instanceof CorruptLogException)) {
                throw home.failed(e);
            }
            // The partition would be left without a leader. If the log is open, the next checkpoint writes the file.
            LOG.warn("A leader epoch was not stored partition={} reason={}", partition(), e.getMessage());
        } finally {
            unlock();
        }
    }

    /// Forgets leader epochs that begin there or behind.
    void forgetEpochsFrom(long offset) {
        if (epochs.cut(offset)) {
            publishSame();
        }
    }

    // ---- high watermark

    long highWatermark() {
        return highWatermark;
    }

    /// One writer: the partition's mailbox. Takes the lock only if a transaction has ended that waits for this.
    void setHighWatermark(long offset) {
        if (offset == highWatermark) {
            return;
        }
        highWatermark = offset;
        home.noteUnsaved();
        if (producers.awaitsHighWatermark()) {
            lock();
            try {
                producers.states().onHighWatermark(offset);
                producers.noteTransactions(state.view().logStartOffset());
                publishSame();
            } finally {
                unlock();
            }
        }
    }

    /// The log was cut, and ends or begins elsewhere.
    void resetHighWatermark(long offset) {
        highWatermark = offset;
    }

    // ---- cuts

    /// How often the log was cut, or went to other files.
    int truncations() {
        return truncations;
    }

    /// What was seen of the log before is worth nothing for those who want to replace a part of it.
    void countTruncation() {
        truncations++;
    }

    /// Whether the log is there and has not been cut since. Under the lock.
    boolean isUnchanged(int seenTruncations) {
        return !home.isRetired() && seenTruncations == truncations;
    }

    /// Whether work that runs without the lock missed a file because the log was deleted, set aside or moved since
    /// it was at `before`. That is not a disk failure.
    @SuppressWarnings("ReferenceEquality") // A log can move away and back.
    boolean isCausedByRename(IOException failure, LogHome.Place before) {
        // A deletion renames the directory before it publishes the new place, both under the lock.
        lock();
        try {
            if (home.place() == before) {
                return false;
            }
        } finally {
            unlock();
        }
        return isMissingFile(failure);
    }

    /// Whether work that runs without the lock may have failed because the log has other segments now. Waits for a
    /// change that is under way, so that the caller also sees whether the log has ended.
    @SuppressWarnings("ReferenceEquality") // Each change to the segments publishes a new array.
    boolean hasOtherSegments(LogState seen, IOException failure) {
        if (seen.segments() == state.segments() && !OutOfDescriptorsException.isCauseOf(failure)) {
            // Files are renamed or closed before the result is published, both under the lock.
            lock();
            unlock();
        }
        return seen.segments() != state.segments();
    }

    private static boolean isMissingFile(IOException failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            // A file whose idle descriptor was closed reports its missing name as corruption.
            if (at instanceof NoSuchFileException || at instanceof CorruptLogException) {
                return true;
            }
        }
        return false;
    }
}
