package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.memory.MemoryUse;
import io.moldau.common.time.Time;
import io.moldau.log.LogConfig;
import io.moldau.log.LogEnvironment;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.RecordMemory;
import io.moldau.log.RemovalGate;
import io.moldau.log.WatchList;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.segment.SegmentMemory;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.ScratchBuffers;
import io.moldau.log.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All partitions' logs of a node, in one or several log directories.
///
/// Opening reads one checkpoint for each directory and no partition's files; those are opened on first use, and
/// only logs that a crash left in doubt are looked at right away. A directory that fails goes offline alone.
/// Thread-safe.
public final class LogDirs implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirs.class);

    // Of buffers that each reading thread has.
    private static final int HEADER_BYTES = 4 << 10;
    private static final int CHECK_BYTES = 64 << 10;
    private static final int MOST_PREFERRED = 100_000;

    /// Of a log that was found on disk, until its topic's settings arrive: neither retention nor compaction touch it.
    private static final LogConfig UNCONFIGURED =
            LogConfig.DEFAULTS.toBuilder().delete(false).compact(false).build();

    private final LogEnvironment environment;
    private final LogDirsConfig config;
    private final LogStorage storage;
    private final ConcurrentHashMap<TopicPartition, PartitionLog> logs = new ConcurrentHashMap<>();
    private final List<LogDirectory> directories = new ArrayList<>();
    private final List<Consumer<LogDirState.Offline>> listeners = new CopyOnWriteArrayList<>();
    private final DoomedFolders doomed;
    private final LogMaintenance maintenance;
    private final LogCleaner cleaner;
    private final LogScrubber scrubber;
    private LogRecovery recovery;
    private RunMarks runMarks;
    private final Set<TopicIdPartition> missingFolders = new LinkedHashSet<>();
    private final LogDirMoves moves;
    private final StrayFolders strayFolders;
    private final CorruptLogs corruptLogs;
    private final IncompleteLogs incompleteLogs;
    private final LogTrash trash;
    /// Where partitions are to be that are not here yet (KIP-113).
    private final Map<TopicPartition, Path> preferred;

    private volatile Set<Path> cordoned = Set.of();
    private volatile Set<Path> stalled = Set.of();
    private volatile RemovalGate removalGate = RemovalGate.OPEN;

    private LogDirs(LogEnvironment environment, LogDirsConfig config) {
        this.environment = environment;
        this.config = config;
        this.storage = environment.storage();
        this.doomed = new DoomedFolders(storage, environment.time());
        this.maintenance = new LogMaintenance(
                this, config, environment.time(), environment.producerMemory(), environment.metrics());
        this.cleaner = new LogCleaner(this, environment.time(), environment.metrics());
        this.scrubber = new LogScrubber(this, environment.time(), environment.metrics(), environment.random());
        this.recovery =
                new LogRecovery(Map.of(), 1, RecoveryRunner.onThreads(), environment.time(), environment.metrics());
        this.runMarks = new RunMarks(storage, List.of());
        this.strayFolders = new StrayFolders(storage, environment.time());
        this.corruptLogs = new CorruptLogs(storage, config.random(), strayFolders, doomed::addByName);
        this.incompleteLogs = new IncompleteLogs(
                storage, strayFolders, path -> directoryAt(path).isOnline());
        this.moves = new LogDirMoves(new Directories(), environment);
        this.trash = new LogTrash(new Directories(), environment, UNCONFIGURED, logs);
        this.preferred = Collections.synchronizedMap(new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<TopicPartition, Path> eldest) {
                return size() > MOST_PREFERRED;
            }
        });
    }

    private final class Directories implements LogDirMoves.Directories, LogTrash.Owner {
        @Override
        public void cancelMove(TopicPartition partition) {
            moves.cancel(partition);
        }

        @Override
        public void deleteFiles(PartitionLog log) {
            LogDirs.this.deleteFiles(log, 0);
        }

        @Override
        public void setFilesAside(PartitionLog log) {
            LogDirs.this.setFilesAside(log);
        }

        @Override
        public LogDirectory at(Path path) {
            return directoryAt(path);
        }

        @Override
        public void doom(Path path, LogDirectory owner, long delayMs) {
            doomed.add(path, owner, delayMs);
        }
    }

    /// [#openAtOnce], and waits until the logs are sound that a crash left in doubt.
    public static LogDirs open(
            List<Path> directories, LogStorage storage, Time time, LogDirsConfig config, LogMetrics metrics)
            throws IOException {
        var dirs = openAtOnce(directories, storage, time, config, metrics);
        dirs.recovery().await();
        return dirs;
    }

    /// Opens the directories; those that do not exist are made. Takes a time that does not depend
    /// on how many clean partitions there are, beyond reading their names. Logs that a crash left
    /// in doubt are made sound meanwhile: [#recovery] knows which.
    ///
    /// @throws IOException if not one of the directories can be used
    public static LogDirs openAtOnce(
            List<Path> directories, LogStorage storage, Time time, LogDirsConfig config, LogMetrics metrics)
            throws IOException {
        return openAtOnce(directories, Map.of(), storage, time, config, metrics);
    }

    /// The same, where some are known to have failed: nothing in those is touched, and they are offline.
    ///
    /// @param failures why they cannot be used
    /// @throws IOException if not one of the directories can be used
    public static LogDirs openAtOnce(
            List<Path> directories,
            Map<Path, IOException> failures,
            LogStorage storage,
            Time time,
            LogDirsConfig config,
            LogMetrics metrics)
            throws IOException {
        return openAtOnce(directories, failures, storage, time, config, metrics, RecoveryRunner.onThreads());
    }

    /// The same, with recovery run by `runner`.
    public static LogDirs openAtOnce(
            List<Path> directories,
            Map<Path, IOException> failures,
            LogStorage storage,
            Time time,
            LogDirsConfig config,
            LogMetrics metrics,
            RecoveryRunner runner)
            throws IOException {
        var environment = new LogEnvironment(
                storage,
                time,
                metrics,
                config.random(),
                new ScratchBuffers(HEADER_BYTES),
                new ScratchBuffers(CHECK_BYTES),
                TimeUnit.MILLISECONDS.toNanos(config.readCheckIntervalMs()),
                config.producerIdExpirationMs(),
                new WatchList(),
                new ProducerMemory(
                        config.memory().share(MemoryUse.PRODUCER_STATES), config.producerMinIdleMs(), /* nowMs= */ 0),
                RecordMemory.of(config.memory()),
                new SegmentMemory(config.memory().share(MemoryUse.SEGMENTS)));
        var dirs = new LogDirs(environment, config);
        var found = new FoundLogs(storage, dirs.new Directories(), dirs.logs, dirs.missingFolders);
        var deviceLocks = new ConcurrentHashMap<String, Object>();
        IOException failure = null;
        for (var path : directories) {
            var absolute = path.toAbsolutePath().normalize();
            var known = failures.get(path);
            var directory = known == null
                    ? LogDirectory.open(storage, absolute, dirs::onFailure)
                    : LogDirectory.failed(storage, absolute, dirs::onFailure, known);
            dirs.directories.add(directory);
            dirs.maintenance.add(directory);
            if (directory.state() instanceof LogDirState.Offline(Path ignored, IOException cause)) {
                failure = cause;
                metrics.directoryOffline(directory.path());
                continue;
            }
            directory.discarded().open(dirs.strayFolders::added, dirs.incompleteLogs, deviceLocks);
            dirs.adopt(directory, found);
        }
        if (dirs.directories.stream().noneMatch(LogDirectory::isOnline)) {
            throw new IOException("No log directory can be used: " + directories, failure);
        }
        dirs.runMarks = new RunMarks(storage, dirs.directories);
        found.finish(dirs.trash);
        dirs.resumeMoves();
        dirs.recovery = dirs.beginRecovery(runner);
        return dirs;
    }

    /// The node's memory for reading records.
    public RecordMemory recordMemory() {
        return environment.recordMemory();
    }

    private void resumeMoves() {
        boolean allOnline = directories.stream().allMatch(LogDirectory::isOnline);
        for (var directory : directories) {
            if (directory.isOnline()) {
                try {
                    moves.resume(directory, logs::get, allOnline, this::foundOnlyACopy);
                } catch (IOException e) {
                    directory.fail("Listing unfinished moves failed", e);
                }
            }
        }
    }

    /// A deletion or an undelete may have renamed the log while the copy's directory was offline.
    private void foundOnlyACopy(TopicIdPartition id) {
        if (withTrash()
                .noneMatch(log -> log.topicId().equals(id.topicId())
                        && log.topicPartition().partition() == id.partition())) {
            missingFolders.add(id);
        }
    }

    private void adopt(LogDirectory directory, FoundLogs found) {
        long nowMs = environment.time().milliseconds();
        missingFolders.addAll(directory.missingFolders());
        try {
            incompleteLogs.findIn(directory.path());
        } catch (IOException e) {
            directory.fail("Listing the truncated tails failed", e);
        }
        directory.found().forEach((partition, summary) -> {
            var log = new PartitionLog(
                    LogDirectory.identity(partition, summary),
                    directory.path(),
                    UNCONFIGURED,
                    environment,
                    directory,
                    summary);
            found.add(log);
        });
        scheduleDeletions(directory);
    }

    void scheduleDeletions(LogDirectory directory) {
        for (Path path = directory.pollLeftToDelete(); path != null; path = directory.pollLeftToDelete()) {
            if (CorruptLog.isName(String.valueOf(path.getFileName()))) {
                corruptLogs.found(path, directory);
            } else {
                doomed.addByName(path, directory);
            }
        }
    }

    /// The trash and repairs know a log by its topic id. A full disk must not take the partition offline for that, and
    /// a corrupt log is handled as any other.
    private static void assignTopicId(PartitionLog log, Uuid topicId) {
        try {
            log.assignTopicId(topicId);
            LOG.info("Assigned a topic id to a log that had none partition={}", log.topicPartition());
        } catch (ApiException e) {
            LOG.warn("Cannot store a log's topic id partition={} reason={}", log.topicPartition(), e.getMessage());
        }
    }

    private LogRecovery beginRecovery(RecoveryRunner runner) {
        var inDoubt = new LinkedHashMap<LogDirectory, List<PartitionLog>>();
        for (var directory : directories) {
            inDoubt.put(
                    directory,
                    logsIn(directory).stream()
                            .filter(log -> log.isInDoubt() || lacksFolder(log) || directory.isForeign(log))
                            .toList());
        }
        var begun =
                new LogRecovery(inDoubt, config.recoveryThreads(), runner, environment.time(), environment.metrics());
        begun.start();
        return begun;
    }

    private boolean lacksFolder(PartitionLog log) {
        return missingFolders.contains(new TopicIdPartition(log.topicId(), log.topicPartition()));
    }

    /// The partitions that a directory remembered or had a copy of when it was opened, and whose folder was gone or
    /// has given way to one that diverges from it.
    public Set<TopicIdPartition> missingFolders() {
        return Collections.unmodifiableSet(missingFolders);
    }

    /// The logs that may lack acknowledged records because of a corrupt batch.
    public IncompleteLogs incompleteLogs() {
        return incompleteLogs;
    }

    /// What the directories record about the process that uses them.
    public RunMarks runMarks() {
        return runMarks;
    }

    /// To be called before any log is created, moved or removed.
    public Optional<LatestDirectories> inventory() {
        return LatestDirectories.find(directories, runMarks, withTrash().toList());
    }

    /// The [#inventory], unless all directories agree.
    public Optional<LatestDirectories> latestDirectories() {
        return inventory().filter(latest -> latest.paths().size() < directories.size());
    }

    /// Which logs are still being made sound after a crash.
    public LogRecovery recovery() {
        return recovery;
    }

    private void onFailure(LogDirState.Offline state) {
        environment.metrics().directoryOffline(state.path());
        runMarks.failed(state.path());
        listeners.forEach(listener -> listener.accept(state));
    }

    /// Whether a directory has yet to record a failed fsync for the next start. Does not wait for a disk.
    public boolean isRecordingFailedFsync() {
        return directories.stream().anyMatch(it -> it.failedFsyncs().isPending());
    }

    /// The broker epoch in the clean-shutdown markers, -1 after a crash or if they differ (KIP-966).
    public long previousBrokerEpoch() {
        long epoch = -1;
        for (var directory : directories) {
            long found = directory.previousBrokerEpoch();
            if (found < 0 || (epoch >= 0 && found != epoch)) {
                return -1;
            }
            epoch = found;
        }
        return epoch;
    }

    /// Called once for each directory that fails from now on, on the thread that saw it.
    public void onOffline(Consumer<LogDirState.Offline> listener) {
        listeners.add(listener);
    }

    /// The partition's log; a new one gets no files before its first append. If there is one of another topic
    /// with the same name, it is set aside. One that is in the [trash][#trash] is taken back.
    ///
    /// @throws StorageException if the directory it is in, or every directory, is offline
    public PartitionLog getOrCreate(TopicIdPartition partition, LogConfig logConfig) {
        runMarks.recordFailures();
        trash.prepare(partition, logConfig);
        var existing = logs.get(partition.topicPartition());
        if (existing != null) {
            if (existing.topicId().equals(partition.topicId())
                    || existing.topicId().equals(Uuid.ZERO)
                    || partition.topicId().equals(Uuid.ZERO)) {
                existing.checkOnline();
                existing.updateConfig(logConfig);
                if (existing.topicId().equals(Uuid.ZERO) && !partition.topicId().equals(Uuid.ZERO)) {
                    assignTopicId(existing, partition.topicId());
                }
                return existing;
            }
            LOG.warn(
                    "Setting aside the log of another topic of the same name partition={} earlier={} now={}",
                    partition.topicPartition(),
                    existing.topicId(),
                    partition.topicId());
            setAside(partition.topicPartition());
        }
        var made = logs.computeIfAbsent(partition.topicPartition(), key -> create(partition, logConfig));
        environment.watchList().add(partition.topicPartition());
        return made;
    }

    private PartitionLog create(TopicIdPartition partition, LogConfig logConfig) {
        var chosen = directoryFor(partition.topicPartition());
        return new PartitionLog(partition, chosen.path(), logConfig, environment, chosen, null);
    }

    private LogDirectory directoryFor(TopicPartition partition) {
        var wanted = preferred.remove(partition);
        if (wanted != null && directoryAt(wanted).isOnline()) {
            return directoryAt(wanted);
        }
        var online = directories.stream().filter(LogDirectory::isOnline).toList();
        var responding =
                online.stream().filter(it -> !stalled.contains(it.path())).toList();
        if (!responding.isEmpty()) {
            online = responding;
        }
        if (online.size() == 1) {
            return online.getFirst();
        }
        var candidates = new ArrayList<LogDirPlacement.Candidate>();
        for (var directory : online) {
            candidates.add(new LogDirPlacement.Candidate(
                    directory.path(),
                    replicasIn(directory.path()),
                    config.byFreeBytes() ? usable(directory) : 0,
                    cordoned.contains(directory.path())));
        }
        return LogDirPlacement.choose(candidates, config.byFreeBytes())
                .map(this::directoryAt)
                .orElseGet(() -> {
                    var first = directories.getFirst();
                    first.checkOnline();
                    throw new ApiException(Errors.KAFKA_STORAGE_ERROR, "No log directory is online");
                });
    }

    private long replicasIn(Path directory) {
        return logs.values().stream()
                        .filter(log -> log.logDir().equals(directory))
                        .count()
                + moves.all().stream()
                        .filter(copy -> copy.logDir().equals(directory))
                        .count();
    }

    /// By the last check, because the caller must not wait for a disk that hangs.
    private long usable(LogDirectory directory) {
        long known = directory.space().state().usableBytes();
        if (known >= 0) {
            return known;
        }
        try {
            return storage.usableBytes(directory.path());
        } catch (IOException e) {
            LOG.warn("Free bytes of the volume unknown directory={}", directory.path(), e);
            return 0;
        }
    }

    /// The partition, which has no log yet, is to get one in this directory, as long as the node
    /// runs.
    ///
    /// @throws ApiException `LOG_DIR_NOT_FOUND` if the node has no such directory
    public void prefer(TopicPartition partition, Path directory) {
        directoryAt(directory);
        if (!logs.containsKey(partition)) {
            preferred.put(partition, directory);
        }
    }

    /// These directories get no new replicas from now on (KIP-1066).
    public void cordon(Set<Path> directories) {
        cordoned = Set.copyOf(directories);
    }

    /// The disks of these directories hang, so new replicas go to any other, even a cordoned one.
    public void setStalled(Set<Path> directories) {
        stalled = Set.copyOf(directories);
    }

    public Set<Path> stalled() {
        return stalled;
    }

    public boolean isCordoned(Path directory) {
        return cordoned.contains(directory);
    }

    /// The logs of deleted topics. They are not among [#logs].
    public LogTrash trash() {
        return trash;
    }

    /// The partitions that move between directories.
    public LogDirMoves moves() {
        return moves;
    }

    public @Nullable PartitionLog get(TopicPartition partition) {
        return logs.get(partition);
    }

    /// Forgets a partition; its files go after `file.delete.delay.ms`.
    public void delete(TopicPartition partition) {
        var log = logs.remove(partition);
        if (log != null) {
            moves.cancel(partition);
            try {
                deleteFiles(log, log.config().fileDeleteDelayMs());
            } catch (ApiException e) {
                // Not even room for the note that it goes: it is still here, and goes when there is some.
                logs.putIfAbsent(partition, log);
                environment.watchList().add(partition);
                throw e;
            }
        }
    }

    private void deleteFiles(PartitionLog log, long delayMs) {
        var directory = directoryAt(log.logDir());
        if (!directory.isOnline()) {
            log.abandon();
            return;
        }
        if ((log.isInDoubt() || log.refusal() != null)
                && MissedRenames.mayBeOfAnotherTopic(environment.storage(), log)) {
            setFilesAside(log);
            return;
        }
        var renamed =
                log.renameForDeletion(FolderNames.deletionName(log.topicPartition(), Uuid.random(config.random())));
        if (renamed != null) {
            doomed.add(renamed, directory, delayMs);
        }
    }

    /// Forgets a partition and keeps its files, under another name that ends in `-stray`.
    public void setAside(TopicPartition partition) {
        var log = logs.remove(partition);
        if (log == null) {
            return;
        }
        moves.cancel(partition);
        try {
            setFilesAside(log);
        } catch (ApiException e) {
            // A full disk: the folder keeps its name, so no other log may be created under it.
            logs.putIfAbsent(partition, log);
            throw e;
        }
    }

    private void setFilesAside(PartitionLog log) {
        if (!isOnline(log)) {
            log.abandon();
            return;
        }
        log.renameForDeletion(FolderNames.strayName(log.topicPartition(), Uuid.random(config.random())));
        strayFolders.added(log.logDir());
    }

    /// The names of the logs that are set aside in each directory that is online. Reads the disk.
    public Map<Path, List<String>> strays() {
        return strayFolders.list(directories.stream()
                .filter(LogDirectory::isOnline)
                .map(LogDirectory::path)
                .toList());
    }

    /// Forgets a partition whose log cannot be opened. Its files are kept under another name, for a person to look at,
    /// until room is needed, a week has gone or it happens again.
    public void setAsideDamaged(TopicPartition partition) {
        if (setAsideCorrupt(partition) instanceof CorruptLog corrupt) {
            corruptLogs.release(corrupt);
        }
    }

    /// Copies the log's records from that offset on to a folder that is deleted after a week. A failure is logged.
    public void keepDiscarded(PartitionLog log, long offset) {
        directoryAt(log.logDir())
                .discarded()
                .keep(log, offset, environment.time().milliseconds());
    }

    /// Has maintenance delete these topics' truncated tails and replaced corrupt logs without waiting for a week.
    public void expireCopiesOf(Collection<Uuid> purgedTopics) {
        doomed.expireCopiesOf(purgedTopics);
    }

    /// The logs that [#setAsideCorrupt] has set aside, also in earlier runs.
    public CorruptLogs corruptLogs() {
        return corruptLogs;
    }

    /// Forgets a partition whose log cannot be opened, and keeps its files until they are released.
    ///
    /// @return null if it has no files in a directory that is online
    public @Nullable CorruptLog setAsideCorrupt(TopicPartition partition) {
        var log = logs.remove(partition);
        if (log == null) {
            return null;
        }
        moves.cancel(partition);
        cleaner.retryNow(partition);
        var directory = directoryAt(log.logDir());
        if (!directory.isOnline()) {
            log.abandon();
            return null;
        }
        long nowMs = environment.time().milliseconds();
        doomed.expireDamagedCopies(partition);
        long highWatermark = log.lastKnownHighWatermark();
        int leaderEpoch = corruptLogs.epochAt(log, highWatermark - 1);
        CorruptLogs.markEnd(log);
        Path kept;
        try {
            kept = log.renameForDeletion(CorruptLog.name(partition, nowMs, leaderEpoch, highWatermark));
        } catch (ApiException full) {
            logs.putIfAbsent(partition, log);
            throw full;
        }
        if (kept == null) {
            return null;
        }
        var corrupt = new CorruptLog(kept, partition, log.topicId(), nowMs, leaderEpoch, highWatermark);
        corruptLogs.add(corrupt, directory);
        if (!isCordoned(directory.path())) {
            // Another directory may lack the space that the old log will free here.
            preferred.put(partition, directory.path());
        }
        return corrupt;
    }

    LogDirectory directoryAt(Path path) {
        for (var directory : directories) {
            if (directory.path().equals(path)) {
                return directory;
            }
        }
        throw LogDirMoves.notHere(path);
    }

    /// A live view.
    public Collection<PartitionLog> logs() {
        return Collections.unmodifiableCollection(logs.values());
    }

    /// The highest leader epoch of any log, also of one that cannot be opened; -1 if there is none.
    public int highestLeaderEpoch() {
        return logs.values().stream().mapToInt(corruptLogs::latestEpoch).max().orElse(-1);
    }

    /// The logs that [need watching][PartitionLog#needsWatching]. Costs nothing for the others.
    public List<PartitionLog> watchedLogs() {
        return environment.watchList().current(logs::get);
    }

    public List<LogDirState> directories() {
        return directories.stream().map(LogDirectory::state).toList();
    }

    /// The size of the file system a directory is on.
    public long totalBytes(Path directory) throws IOException {
        return storage.totalBytes(directory);
    }

    /// What is free of it.
    public long usableBytes(Path directory) throws IOException {
        return storage.usableBytes(directory);
    }

    boolean isOnline(PartitionLog log) {
        return directoryAt(log.logDir()).isOnline();
    }

    private List<PartitionLog> logsIn(LogDirectory directory) {
        return logs.values().stream()
                .filter(log -> log.logDir().equals(directory.path()))
                .toList();
    }

    /// The [#logs] and those in the [#trash].
    public Stream<PartitionLog> withTrash() {
        return Stream.concat(logs.values().stream(), trash.logs().stream());
    }

    List<PartitionLog> withTrashIn(LogDirectory directory) {
        return withTrash().filter(log -> log.logDir().equals(directory.path())).toList();
    }

    // ---- upkeep

    /// The upkeep of these logs, for whoever runs it.
    public LogMaintenance maintenance() {
        return maintenance;
    }

    /// The look for damage in these logs, for whoever runs it.
    public LogScrubber scrubber() {
        return scrubber;
    }

    /// The compaction of these logs, for whoever runs it.
    public LogCleaner cleaner() {
        return cleaner;
    }

    /// One round of upkeep, as [LogMaintenance#runOnce].
    public void runMaintenance(long nowMs) {
        runMarks.advance();
        maintenance.runOnce(nowMs);
    }

    /// Makes everything durable.
    public void flushAll() {
        for (var log : logs.values()) {
            if (!recovery.isPending(log.topicPartition())) {
                log.flush();
            }
        }
    }

    /// Writes every checkpoint now.
    public void checkpoint() {
        saveChanged();
        writeOffsetCheckpoints();
    }

    /// Deletes segments that are too old, too many, or below the log start.
    public void runRetention(long nowMs) {
        maintenance.runRetention(nowMs);
    }

    /// Retention and compaction remove only what the gate permits. To be called before either runs.
    public void limitRemovals(RemovalGate gate) {
        removalGate = gate;
    }

    RemovalGate removalGate() {
        return removalGate;
    }

    void saveChanged() {
        eachUnlessFull(directory -> directory.save(logs.values()));
    }

    void writeOffsetCheckpoints() {
        eachUnlessFull(directory -> directory.writeOffsetCheckpoints(withTrashIn(directory)));
    }

    private void eachUnlessFull(Consumer<LogDirectory> step) {
        for (var directory : directories) {
            try {
                step.accept(directory);
            } catch (ApiException e) {
                // A full disk: tried again the next time, and nothing of the others.
                LOG.debug("Log maintenance is postponed path={} reason={}", directory.path(), e.getMessage());
            }
        }
    }

    /// How much room there is in each directory.
    public List<DirectorySpace> spaces() {
        return directories.stream().map(LogDirectory::space).toList();
    }

    boolean isShortOfSpace() {
        return directories.stream().anyMatch(directory -> directory.space().level() != SpaceLevel.AMPLE);
    }

    DoomedFolders doomed() {
        return doomed;
    }

    // ---- the end

    /// Stops cleanly: everything is flushed and the clean-shutdown marker carries the broker's epoch.
    public void close(long brokerEpoch) {
        close(_ -> brokerEpoch);
    }

    /// For a process that never registered: each directory gets the marker back with which it was opened.
    public void closeAsFound() {
        close(LogDirectory::previousBrokerEpoch);
    }

    private void close(ToLongFunction<LogDirectory> brokerEpoch) {
        recovery.stop();
        moves.close();
        runMarks.advanceForStop();
        directories.forEach(LogDirectory::reserveSpaceForStart);
        for (var directory : directories) {
            runMarks.fsyncForStop(directory);
            directory.close(withTrashIn(directory), brokerEpoch.applyAsLong(directory), recovery::isPending);
        }
        trash.clear();
        logs.clear();
    }

    /// Lets go of everything without writing a byte: what a crash leaves behind, for tests.
    public void abandon() {
        recovery.stop();
        moves.close();
        for (var directory : directories) {
            directory.abandon(withTrashIn(directory));
        }
        trash.clear();
        logs.clear();
    }

    /// [#close(long)] without a broker epoch.
    @Override
    public void close() {
        close(-1L);
    }
}
