package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogJournal;
import io.moldau.log.LogSummary;
import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.recovery.DiscardedTail;
import io.moldau.log.recovery.OpeningState;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.storage.DiskCheck;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.FailedFsyncs;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One log directory: its lock, its journal, its checkpoint files, and whether it works. Thread-safe.
final class LogDirectory implements LogJournal {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);
    private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,9})");

    /// Told once when the directory fails.
    interface FailureListener {
        void failed(LogDirState.Offline state);
    }

    private final LogStorage storage;
    private final FailedFsyncs failedFsyncs;
    private final Path path;
    private final FailureListener listener;
    private volatile LogDirState state;
    private final ConcurrentLinkedQueue<PartitionLog> rolled = new ConcurrentLinkedQueue<>();
    private final Queue<Path> leftToDelete = new ConcurrentLinkedQueue<>();
    private final long previousBrokerEpoch;
    private final @Nullable Closeable lock;
    private final @Nullable LogDirJournal journal;
    private final Map<TopicPartition, LogSummary> found;
    private final Set<TopicPartition> withoutFolder = new HashSet<>();
    private final CleanerCheckpoint cleaned;
    private final DirectorySpace space;
    private final BadSectors badSectors;
    private final DiscardedTails discarded;
    private final Object checkpointLock = new Object();
    // Written under checkpointLock.
    private volatile boolean closing;
    // A log announces only its first change after each save, so it counts as being written to until the next.
    private volatile boolean writtenSinceSave;
    private final AtomicBoolean writtenSinceAsked = new AtomicBoolean();

    private LogDirectory(
            LogStorage storage,
            Path path,
            FailureListener listener,
            LogDirState state,
            long previousBrokerEpoch,
            @Nullable Closeable lock,
            @Nullable LogDirJournal journal,
            Map<TopicPartition, LogSummary> found,
            List<Path> leftToDelete,
            CleanerCheckpoint cleaned,
            DirectorySpace space) {
        this.cleaned = cleaned;
        this.space = space;
        this.badSectors = new BadSectors(storage, path);
        this.discarded = new DiscardedTails(storage, space, this.leftToDelete::add);
        this.storage = storage;
        this.failedFsyncs = new FailedFsyncs(storage, path);
        this.path = path;
        this.listener = listener;
        this.state = state;
        this.previousBrokerEpoch = previousBrokerEpoch;
        this.lock = lock;
        this.journal = journal;
        this.found = found;
        this.leftToDelete.addAll(leftToDelete);
    }

    /// Opens the directory; one that cannot be opened is offline from the beginning.
    static LogDirectory open(LogStorage storage, Path path, FailureListener listener) {
        Closeable lock = null;
        var space = new DirectorySpace(storage, path);
        try {
            if (!storage.isDirectory(path)) {
                storage.createDirectories(path);
                storage.syncDirectory(LogStorage.parent(path));
            }
            lock = storage.lock(path.resolve(".lock"));
            RunMarks.checkVersion(storage, path);
            var markerFile = path.resolve(CleanShutdownMarker.FILE_NAME);
            var marker = CleanShutdownMarker.readFile(storage, markerFile);
            long markerMs = marker != null ? storage.lastModifiedMs(markerFile) : -1;
            var remembered = LogDirJournal.read(storage, path, markerMs);
            var journal = remembered != null ? remembered : LogDirJournal.empty(storage, path);
            journal.finishRenames();
            var summaries = new LinkedHashMap<>(journal.summaries());
            var leftovers = adoptDirectories(storage, path, journal, summaries, marker != null);
            space.noteLogCount(journal.logCount());
            space.withRoom(() -> {
                journal.start();
                return journal;
            });
            long cleanEpoch = marker == null ? -1 : LastStop.takeMarker(storage, path, marker);
            return new LogDirectory(
                    storage,
                    path,
                    listener,
                    new LogDirState.Online(path),
                    cleanEpoch,
                    lock,
                    journal,
                    summaries,
                    leftovers,
                    CleanerCheckpoint.read(storage, path, summaries.keySet(), journal::cleanedUpTo),
                    space);
        } catch (IOException e) {
            LOG.error("Log directory cannot be used path={}", path, e);
            if (lock != null) {
                closeQuietly(lock, path);
            }
            return failed(storage, path, listener, e);
        }
    }

    /// One that is offline from the beginning.
    static LogDirectory failed(LogStorage storage, Path path, FailureListener listener, IOException cause) {
        return new LogDirectory(
                storage,
                path,
                listener,
                new LogDirState.Offline(path, cause),
                -1,
                null,
                null,
                Map.of(),
                List.of(),
                CleanerCheckpoint.empty(storage, path),
                new DirectorySpace(storage, path));
    }

    /// Adds the partitions on disk that the journal knows nothing of: those that Kafka wrote, or that somebody
    /// put there.
    ///
    /// @return directories whose deletion was not finished
    private static List<Path> adoptDirectories(
            LogStorage storage,
            Path path,
            LogDirJournal journal,
            Map<TopicPartition, LogSummary> summaries,
            boolean clean)
            throws IOException {
        var leftovers = new ArrayList<Path>();
        Map<TopicPartition, Long> recoveryPoints = journal.onlyLastNotesMissing() ? Map.of() : null;
        Map<TopicPartition, Long> logStarts = Map.of();
        Map<TopicPartition, Long> highWatermarks = Map.of();
        for (var name : storage.list(path)) {
            if (name.equals(FolderNames.UNFINISHED_TAIL) || TruncatedCopies.isUnfinished(name)) {
                // Not in the background, because the next attempt needs its space and its name.
                storage.deleteTree(path.resolve(name));
                continue;
            }
            if (FolderNames.expires(name) || CorruptLog.isName(name)) {
                leftovers.add(path.resolve(name));
                continue;
            }
            var matcher = PARTITION.matcher(name);
            if (!matcher.matches()) {
                continue;
            }
            var partition = new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2)));
            if (summaries.containsKey(partition)
                    || !storage.existsOrThrow(path.resolve(name))
                    || !storage.isDirectory(path.resolve(name))) {
                continue;
            }
            if (recoveryPoints == null) {
                recoveryPoints = OffsetCheckpoint.read(storage, path.resolve(OffsetCheckpoint.RECOVERY_POINT));
                logStarts = OffsetCheckpoint.read(storage, path.resolve(OffsetCheckpoint.LOG_START));
                highWatermarks = OffsetCheckpoint.read(storage, path.resolve(OffsetCheckpoint.HIGH_WATERMARK));
            }
            long recoveryPoint = recoveryPoints.getOrDefault(partition, 0L);
            var opening = new OpeningState(
                    // A stop writes the marker before its checkpoint. Without that, nothing says where the log ends.
                    clean && !journal.onlyLastNotesMissing(),
                    recoveryPoint,
                    0,
                    Math.max(logStarts.getOrDefault(partition, 0L), journal.notedLogStart(partition)),
                    journal.notesMayBeMissing(),
                    false,
                    true,
                    -1,
                    null);
            var summary = new LogSummary(
                    PartitionMetadataFile.read(storage, path.resolve(name)),
                    null,
                    recoveryPoint,
                    highWatermarks.getOrDefault(partition, 0L),
                    0,
                    opening);
            journal.adopt(partition, summary);
            summaries.put(partition, summary);
        }
        return leftovers;
    }

    private static void closeQuietly(Closeable closeable, Path path) {
        try {
            closeable.close();
        } catch (IOException e) {
            LOG.warn("Closing the lock failed path={}", path, e);
        }
    }

    Path path() {
        return path;
    }

    LogDirState state() {
        return state;
    }

    boolean isOnline() {
        return state instanceof LogDirState.Online;
    }

    long previousBrokerEpoch() {
        return previousBrokerEpoch;
    }

    /// The partitions that were in the directory when it was opened.
    Map<TopicPartition, LogSummary> found() {
        return found;
    }

    /// Those of [#found] that have no folder: somebody removed it.
    List<TopicIdPartition> missingFolders() {
        try {
            var names = found.isEmpty() ? Set.<String>of() : new HashSet<>(storage.list(path));
            found.keySet().stream().filter(it -> !names.contains(it.toString())).forEach(withoutFolder::add);
            return found.entrySet().stream()
                    .filter(it -> withoutFolder.contains(it.getKey()))
                    .map(it -> identity(it.getKey(), it.getValue()))
                    .toList();
        } catch (IOException e) {
            fail("Listing the partitions failed", e);
            return List.of();
        }
    }

    /// After [#missingFolders], on the thread that opens the directory.
    boolean wasFoundWithoutFolder(TopicPartition partition) {
        return withoutFolder.contains(partition);
    }

    /// Whether a log may have been written to since the last call.
    boolean takeWritten() {
        return writtenSinceAsked.getAndSet(false) || writtenSinceSave;
    }

    // ---- what logs report

    @Override
    public void beforeFirstChange(PartitionLog log) throws IOException {
        cleaned.beforeChange();
        writtenSinceSave = true;
        space.withRoom(() -> {
            openJournal().dirty(log.topicPartition(), log.topicId());
            openJournal().syncRemovals();
            return log;
        });
    }

    @Override
    public void beforeTruncation(PartitionLog log, long offset) throws IOException {
        // Else a start after a crash would take records for compacted that came after the cut.
        space.withRoom(() -> {
            cleaned.limit(log.topicPartition(), offset);
            openJournal().truncated(log.topicPartition(), offset);
            return log;
        });
    }

    @Override
    public void beforeDiscarding(TopicIdPartition partition, DiscardedTail tail, long nowMs) throws IOException {
        discarded.keep(partition, tail, nowMs);
    }

    @Override
    public boolean wasFlushed(Uuid topicId) {
        return discarded.wasFlushed(topicId);
    }

    DiscardedTails discarded() {
        return discarded;
    }

    @Override
    public void logStartAdvanced(PartitionLog log, long offset) throws IOException {
        space.withRoom(() -> {
            openJournal().logStartAdvanced(log.topicPartition(), offset);
            return log;
        });
    }

    @Override
    public long logStartMoved(PartitionLog log, long offset) throws IOException {
        return space.withRoom(() -> openJournal().segmentsGo(log.topicPartition(), offset));
    }

    @Override
    public void settle(long word) throws IOException {
        openJournal().settle(word);
    }

    @Override
    public void gapsMayCome(PartitionLog log) throws IOException {
        space.withRoom(() -> {
            openJournal().gapsMayCome(log.topicPartition());
            return log;
        });
    }

    @Override
    public void beforeDeletion(PartitionLog log) throws IOException {
        cleaned.remove(log.topicPartition());
        space.withRoom(() -> {
            openJournal().removed(log.topicPartition());
            return log;
        });
    }

    @Override
    public void forget(PartitionLog log) throws IOException {
        try {
            beforeDeletion(log);
        } catch (IOException e) {
            if (!isShortage(e)) {
                throw e;
            }
            openJournal().removedLater(log.topicPartition());
        }
    }

    @Override
    public void arriving(PartitionLog log, LogSummary summary) throws IOException {
        openJournal().saved(log.topicPartition(), summary);
        openJournal().dirty(log.topicPartition(), log.topicId());
        openJournal().settle();
    }

    /// Gives a closed log's folder and journal entry another name.
    ///
    /// @param closed what closing the log returned
    /// @return what is remembered under the new name
    /// @throws ApiException if there is no space or file descriptor for it; nothing is renamed then
    @Nullable
    LogSummary rename(PartitionLog log, @Nullable LogSummary closed, TopicPartition name) {
        var from = log.topicPartition();
        try {
            OutOfDescriptorsException.checkBeforeRename(storage, log.directory());
            space.withRoom(() -> {
                if (closed != null) {
                    openJournal().saved(from, closed);
                }
                openJournal().copy(from, name, log.topicId());
                return log;
            });
        } catch (IOException e) {
            throw unlessFull("Renaming the log of " + from + " failed", e);
        }
        try {
            long cleanedUpTo = cleaned.get(from);
            space.withRoom(() -> {
                log.renameClosed(name.toString());
                return log;
            });
            forget(log);
            if (cleanedUpTo >= 0) {
                cleaned.put(name, cleanedUpTo);
            }
            return openJournal().summary(name);
        } catch (IOException e) {
            // Only a start can tell which name the folder has.
            throw fail("Renaming the log of " + from + " failed", e);
        }
    }

    @Nullable
    LogSummary summary(PartitionLog log) {
        return journal == null ? null : journal.summary(log.topicPartition());
    }

    private LogDirJournal openJournal() throws IOException {
        var open = journal;
        if (open == null) {
            throw new IOException("Log directory '" + path + "' was never opened");
        }
        return open;
    }

    @Override
    public boolean mayHaveGaps(PartitionLog log) {
        var open = journal;
        return open == null || open.mayHaveGaps(log.topicPartition());
    }

    @Override
    public long cleanedUpTo(PartitionLog log) {
        return cleaned.get(log.topicPartition());
    }

    @Override
    public void cleaned(PartitionLog log, long offset) {
        cleaned.put(log.topicPartition(), offset);
    }

    @Override
    public void saveCleanedUpTo() throws IOException {
        // Before the file: what it says beyond that is not believed.
        openJournal().cleaned(cleaned.all());
        cleaned.write();
    }

    @Override
    public boolean beforeRoll(PartitionLog log) throws IOException {
        openJournal().syncAdoptions();
        return isForeign(log);
    }

    @Override
    public void rolled(PartitionLog log) {
        rolled.add(log);
    }

    /// The next log that was rolled and not yet flushed.
    @Nullable
    PartitionLog pollRolled() {
        return rolled.poll();
    }

    @Override
    public StorageException failed(PartitionLog log, IOException cause) {
        return fail("Disk error on partition " + log.topicPartition(), cause);
    }

    @Override
    public boolean isBadSector(DiskException cause) {
        return cause.isReadError() && isOnline() && badSectors.isIsolated(cause.file());
    }

    /// Goes offline if the disk fails a test after this read error.
    boolean staysOnlineAfter(DiskException cause) {
        if (isOnline() && !DiskCheck.works(storage, path)) {
            fail("A read failed", cause);
        }
        return isOnline();
    }

    /// Goes offline if that was one repair too many, or the disk fails a test.
    void repairedAfter(DiskException cause) {
        if (isOnline() && !badSectors.isIsolatedAfterRepair()) {
            fail("A read failed", cause);
        }
    }

    StorageException fail(String what, IOException cause) {
        failedFsyncs.markAfter(cause, () -> reportFailure(cause));
        return new StorageException(what + ": log directory '" + path + "' is offline, " + cause, path, cause);
    }

    private void reportFailure(IOException cause) {
        var offline = new LogDirState.Offline(path, cause);
        if (closing && journal != null && journal.isClosed()) {
            // Every log is on disk, and a failure would cost the replicas their eligibility.
            LOG.warn("An operation failed after its log directory was closed path={} cause={}", path, cause.toString());
        } else if (goOffline(offline)) {
            LOG.error("Log directory is offline until the next start path={}", path, cause);
            listener.failed(offline);
        }
    }

    FailedFsyncs failedFsyncs() {
        return failedFsyncs;
    }

    private synchronized boolean goOffline(LogDirState.Offline offline) {
        if (!isOnline()) {
            return false;
        }
        state = offline;
        return true;
    }

    /// Of space or descriptors, which says nothing against the disk.
    private static boolean isShortage(IOException failure) {
        return DiskException.isFull(failure) || failure instanceof OutOfDescriptorsException;
    }

    private RuntimeException unlessFull(String what, IOException cause) {
        return DiskException.isFull(cause) ? space.ranOut(cause) : unlessOutOfDescriptors(what, cause);
    }

    /// As [#fail], for a step that is repeated if it got no file descriptor.
    RuntimeException unlessOutOfDescriptors(String what, IOException cause) {
        return cause instanceof OutOfDescriptorsException shortage ? shortage.asApiException() : fail(what, cause);
    }

    @Override
    public DirectorySpace space() {
        return space;
    }

    @Override
    public void checkOnline() {
        if (state instanceof LogDirState.Offline(Path ignored, IOException cause)) {
            throw new StorageException("Log directory '" + path + "' is offline since " + cause, path, cause);
        }
    }

    // ---- upkeep

    /// Writes down the state of those of these logs that are here and have changed.
    void save(Iterable<PartitionLog> logs) {
        whileOpen(() -> saveChanged(logs));
    }

    /// A round of maintenance can outlast the wait for it at a stop. It must not overwrite the stop's files.
    private void whileOpen(Runnable step) {
        synchronized (checkpointLock) {
            if (isOnline() && !closing) {
                step.run();
            }
        }
    }

    private void saveChanged(Iterable<PartitionLog> logs) {
        if (writtenSinceSave) {
            writtenSinceSave = false;
            writtenSinceAsked.set(true);
        }
        var changed = new boolean[1];
        for (var log : logs) {
            log.save(this, summary -> {
                openJournal().saved(log.topicPartition(), summary);
                changed[0] = true;
            });
        }
        try {
            space.noteLogCount(openJournal().logCount());
            if (changed[0] || openJournal().hasDeferred()) {
                openJournal().settle();
            }
        } catch (IOException e) {
            throw unlessFull("Writing the checkpoint failed", e);
        }
    }

    /// Whether the log still counts as another program's, so that a start could not tell what a power loss took.
    boolean isForeign(PartitionLog log) {
        var known = journal == null ? null : journal.summary(log.topicPartition());
        return known != null && !known.opening().gapsAreLosses();
    }

    /// Saves a foreign log with nothing unflushed, which makes it this program's. A busy log would otherwise get there
    /// only at a clean stop.
    void takeOver(PartitionLog log) {
        try {
            if (log.view().recoveryPoint() < log.logEndOffset()) {
                log.flush();
            }
            saveWithoutFsync(log);
        } catch (ApiException e) {
            LOG.warn("An adopted log was not saved partition={} reason={}", log.topicPartition(), e.getMessage());
        }
    }

    /// The journal gets the log's state before any later note.
    private void saveWithoutFsync(PartitionLog log) {
        log.save(this, summary -> openJournal().saved(log.topicPartition(), summary));
    }

    void saveDurably(PartitionLog log) {
        saveWithoutFsync(log);
        try {
            openJournal().sync();
        } catch (IOException e) {
            throw unlessFull("Writing the checkpoint failed", e);
        }
    }

    /// Writes the files that Kafka would look at.
    void writeOffsetCheckpoints(Iterable<PartitionLog> logs) {
        whileOpen(() -> writeOffsets(logs));
    }

    private void writeOffsets(Iterable<PartitionLog> logs) {
        var checkpoints = new KafkaCheckpoints();
        for (var log : logs) {
            if (log.isInDoubt()) {
                checkpoints.add(log.topicPartition(), summary(log));
            } else if (log.hasFiles()) {
                var view = log.view();
                checkpoints.add(log.topicPartition(), view.recoveryPoint(), view.logStartOffset(), log.highWatermark());
            }
        }
        try {
            checkpoints.write(storage, path);
        } catch (IOException e) {
            throw unlessFull("Writing the offset checkpoints failed", e);
        }
    }

    /// The next folder whose deletion is not scheduled yet: one that an earlier run left, or a discarded tail.
    @Nullable
    Path pollLeftToDelete() {
        return leftToDelete.poll();
    }

    // ---- the end

    /// Precedes [#close] of all directories, since they can share a volume.
    void reserveSpaceForStart() {
        if (isOnline() && journal instanceof LogDirJournal open) {
            space.noteLogCount(open.logCount());
            space.beforeStop();
        }
    }

    /// Closes all logs and leaves the marker that says so; not if a log is in doubt still.
    ///
    /// @param inDoubt of which partitions the logs are left as they are
    void close(List<PartitionLog> logs, long brokerEpoch, Predicate<TopicPartition> inDoubt) {
        if (isOnline()) {
            synchronized (checkpointLock) {
                closing = true;
            }
            try {
                closeCleanly(logs, brokerEpoch, inDoubt);
            } catch (IOException e) {
                if (isShortage(e)) {
                    // A failed directory would count as replaced, which is worse than a kill.
                    LOG.warn("The shutdown is not marked clean path={} reason={}", path, e.getMessage());
                } else {
                    fail("The clean shutdown failed", e);
                }
            } catch (StorageException e) {
                LOG.error("Log directory could not be closed cleanly path={}", path, e);
            }
            logs.stream().filter(log -> !inDoubt.test(log.topicPartition())).forEach(this::fsyncRecords);
        }
        abandon(logs);
    }

    /// For a log that could not be closed. Closing writes its indexes before any fsync, while this needs no space.
    private void fsyncRecords(PartitionLog log) {
        try {
            if (isOnline()) {
                log.flushRecords();
            }
        } catch (ApiException | StorageException e) {
            LOG.warn("A log was not fsynced partition={} reason={}", log.topicPartition(), e.getMessage());
        }
    }

    /// Lets go of everything without writing a byte.
    void abandon(List<PartitionLog> logs) {
        logs.forEach(PartitionLog::abandon);
        try {
            if (journal != null) {
                journal.abandon();
            }
        } catch (IOException e) {
            LOG.warn("Closing the journal failed path={}", path, e);
        }
        if (lock != null) {
            closeQuietly(lock, path);
        }
    }

    private void closeCleanly(List<PartitionLog> logs, long brokerEpoch, Predicate<TopicPartition> inDoubt)
            throws IOException {
        var open = openJournal();
        boolean allSound = true;
        boolean outOfSpace = false;
        var checkpoints = new KafkaCheckpoints();
        for (var log : logs) {
            if (inDoubt.test(log.topicPartition())) {
                LOG.warn("Shutting down before a log was recovered partition={}", log.topicPartition());
                allSound = false;
                checkpoints.add(log.topicPartition(), summary(log));
                log.abandon();
                continue;
            }
            if (outOfSpace) {
                checkpoints.add(log.topicPartition(), summary(log));
                continue;
            }
            long timesFull = space.timesFull();
            try {
                if (log.isInDoubt()) {
                    // The marker speaks for every log, so none may be left unchecked.
                    log.open();
                }
                var summary = log.closeUnlessFull();
                if (summary != null) {
                    open.saved(log.topicPartition(), summary);
                    checkpoints.add(log.topicPartition(), summary);
                }
            } catch (ApiException e) {
                LOG.error(
                        "A log cannot be closed, so the shutdown is not marked clean partition={} reason={}",
                        log.topicPartition(),
                        e.getMessage());
                allSound = false;
                outOfSpace = space.timesFull() > timesFull;
                checkpoints.add(log.topicPartition(), summary(log));
            }
        }
        checkpoints.write(storage, path);
        if (allSound) {
            LastStop.writeMarker(storage, path, brokerEpoch);
            open.close(storage.lastModifiedMs(path.resolve(CleanShutdownMarker.FILE_NAME)));
            failedFsyncs.clear();
        } else {
            open.settle();
        }
    }

    /// The unfinished copies in the directory, in the order of their names, and the partitions
    /// they are of.
    Map<Path, TopicPartition> futures() throws IOException {
        var found = new LinkedHashMap<Path, TopicPartition>();
        for (var name : storage.list(path)) {
            if (FolderNames.partitionOfFuture(name) instanceof TopicPartition partition) {
                found.put(path.resolve(name), partition);
            }
        }
        return found;
    }

    /// A partition that has no files yet.
    static TopicIdPartition identity(TopicPartition partition, LogSummary summary) {
        return new TopicIdPartition(summary.topicId(), partition);
    }
}
