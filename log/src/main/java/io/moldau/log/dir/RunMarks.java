package io.moldau.log.dir;

import static io.moldau.common.WriteCounts.FAILURE_STEP;

import io.moldau.common.WriteCounts;
import io.moldau.common.disk.FileFormat;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the next process tell whether the log directories are exactly as this one leaves them, even if it is killed.
///
/// Each directory has a [RunMark] and a witness file. Both are rewritten in every maintenance round in which a log was
/// written to. A copy that is put back has a witness with another [stamp][LogStorage#stamp]. A snapshot of the block
/// device keeps the stamp, but is on another [mount][RunVolume] and has a lower write count than the controller knows.
///
/// No mark gets a count before every working directory has the one below it, except for a failure's step.
///
/// A mark that cannot be written only makes the next start more cautious. Thread-safe.
public final class RunMarks {

    static final String MARK = "moldau-run";
    static final String WITNESS = "moldau-run-witness";

    /// The witness of a directory that has failed, until the next registration. It proves nothing else.
    static final String FAILED_WITNESS = WITNESS + ".failed";

    /// No registration has this broker epoch.
    static final long INVALIDATED = 0;

    static final Previous UNMARKED = new Previous(-1, false, false, 0);

    private static final Logger LOG = LoggerFactory.getLogger(RunMarks.class);

    /// What the directories recorded when they were opened.
    ///
    /// @param brokerEpoch the lowest of their marks, -1 if none has one
    /// @param sameBoot whether all have a mark that was written since the machine last started; if one is a copy,
    ///     those without a mark do not count
    /// @param sameFiles whether all have the witness that was written with the mark
    /// @param writeCount the lowest of their marks
    public record Previous(long brokerEpoch, boolean sameBoot, boolean sameFiles, long writeCount) {

        /// Whether a directory was [invalidated][RunMarks#invalidate] and the broker has not registered since.
        public boolean wasInvalidated() {
            return brokerEpoch == INVALIDATED;
        }

        Previous durablePart() {
            return new Previous(brokerEpoch, false, false, writeCount - writeCount % FAILURE_STEP);
        }

        boolean outlivedFailure() {
            return WriteCounts.showsFailure(writeCount);
        }
    }

    private final LogStorage storage;
    private final List<RunMarkWriter> writers;
    private final Map<LogDirectory, DirectoryRun> byDirectory = new LinkedHashMap<>();
    private final Previous previous;
    private final FlushedTopicFiles flushedTopics;
    private final LeaderEpochMark leaderEpoch;
    private final ReentrantLock round = new ReentrantLock();
    private volatile long brokerEpoch = -1;
    private volatile long writeCount;

    /// @param directories opened, and so locked
    RunMarks(LogStorage storage, List<LogDirectory> directories) {
        this.storage = storage;
        directories.stream()
                .filter(LogDirectory::isOnline)
                .forEach(it -> byDirectory.put(it, DirectoryRun.read(storage, it)));
        this.writers = byDirectory.keySet().stream()
                .map(it -> new RunMarkWriter(
                        storage, it, () -> brokerEpoch, previousIn(it).writeCount()))
                .toList();
        this.flushedTopics = new FlushedTopicFiles(storage, byDirectory);
        this.leaderEpoch = new LeaderEpochMark(storage, byDirectory.keySet());
        this.previous =
                weakest(byDirectory.values().stream().map(DirectoryRun::summary).toList());
    }

    /// Makes the next start report the directory as replaced, so that no controller counts its replicas as complete.
    /// Broker epochs repeat in another history of the metadata, and would prove the wrong registration. The node
    /// must not run.
    public static void invalidate(LogStorage storage, Path directory) throws IOException {
        storage.delete(directory.resolve(CleanShutdownMarker.FILE_NAME));
        storage.delete(directory.resolve(LastStop.FILE_NAME));
        // The place of the write count keeps the epoch and the failures, which still order this node's directories.
        long order = failuresOutlived(storage, directory) * FAILURE_STEP
                + Math.clamp(lastBrokerEpoch(storage, directory), 0, FAILURE_STEP - 1);
        var mark = new RunMark(INVALIDATED, order, "", "");
        storage.replace(directory.resolve(MARK), mark.toBytes(), true);
    }

    public Previous previous() {
        return previous;
    }

    public FlushedTopicFiles flushedTopics() {
        return flushedTopics;
    }

    public LeaderEpochMark leaderEpoch() {
        return leaderEpoch;
    }

    Previous previousIn(LogDirectory directory) {
        return byDirectory.get(directory) instanceof DirectoryRun run ? run.summary() : UNMARKED;
    }

    /// Of the directories that could be opened. Empty after `metadata accept`, as epochs repeat in another history.
    public List<DirectoryRun> directoryRuns() {
        return previous.wasInvalidated() ? List.of() : List.copyOf(byDirectory.values());
    }

    /// Rises while logs are written to, after the new value has reached every directory that works.
    public long writeCount() {
        return writeCount;
    }

    /// The broker has this registration from now on. Durable on return.
    public void registered(long epoch) {
        // Called for every change of metadata, which must not wait for a round that a hung disk holds up.
        if (epoch != brokerEpoch) {
            round.lock();
            try {
                flushedTopics.registered(epoch);
                brokerEpoch = epoch;
                writeAll();
            } finally {
                round.unlock();
            }
        }
    }

    /// Counts up if a log was written to or a directory has failed since the last call.
    void advance() {
        leaderEpoch.write();
        round.lock();
        try {
            boolean written = false;
            for (var writer : writers) {
                written |= writer.directory().takeWritten();
            }
            if (brokerEpoch >= 0 && (written || writeCount < leastCount())) {
                writeAll();
            }
        } finally {
            round.unlock();
        }
    }

    /// Before the first clean-shutdown marker, so that a copy of any directory has a lower count. A hung disk
    /// must not keep the others from stopping, so this neither fsyncs nor waits for a round.
    void advanceForStop() {
        if (brokerEpoch >= 0 && round.tryLock()) {
            try {
                long next = nextCount();
                writers.forEach(writer -> writer.writeLast(next));
            } finally {
                round.unlock();
            }
        }
    }

    /// Before this directory is closed, which may end without a clean-shutdown marker.
    void fsyncForStop(LogDirectory directory) {
        if (brokerEpoch >= 0 && directory.isOnline()) {
            fsync(storage, directory.path());
        }
    }

    /// @return whether the directory's mark is durable
    static boolean fsync(LogStorage storage, Path directory) {
        try (var file = storage.open(directory.resolve(MARK), LogStorage.Access.READ_WRITE)) {
            file.force();
            return true;
        } catch (IOException e) {
            LOG.warn("The run mark was not fsynced path={}", directory, e);
            return false;
        }
    }

    /// Makes it durable that directories have failed, before another log takes the name of one that they hold. Does
    /// not wait for a write to the failed directories.
    public void recordFailures() {
        long least = leastCount();
        // A directory that lacks the step may have missed it by a kill. The count after it shows that none did.
        if (brokerEpoch >= 0 && least > 0 && raiseTo(least)) {
            raiseTo(least + 1);
        }
    }

    /// Whether [#recordFailures] may write to a disk. Does not wait for one.
    public boolean hasUnrecordedFailures() {
        long least = leastCount();
        return brokerEpoch >= 0
                && least > 0
                && writers.stream().anyMatch(it -> it.directory().isOnline() && it.count() <= least);
    }

    private boolean raiseTo(long count) {
        boolean everywhere = true;
        for (var writer : writers) {
            everywhere &= writer.count() >= count || writer.write(count);
        }
        return everywhere;
    }

    private long leastCount() {
        return writers.stream().filter(writer -> !writer.directory().isOnline()).count() * FAILURE_STEP;
    }

    /// A disk that reported an error may have dropped writes, although the machine keeps running.
    void failed(Path directory) {
        try {
            storage.rename(directory.resolve(WITNESS), directory.resolve(FAILED_WITNESS));
        } catch (IOException e) {
            LOG.debug("The run witness of a failed log directory cannot be renamed path={}", directory, e);
        }
        try {
            storage.delete(directory.resolve(WITNESS));
            storage.delete(directory.resolve(LastStop.FILE_NAME));
        } catch (IOException e) {
            LOG.warn(
                    "Cannot delete the run witness of a failed log directory path={} cause={}",
                    directory,
                    e.toString());
        }
    }

    /// Whether an operator has declared that the directory may have lost writes. A failure does not count: such a disk
    /// is likely to have corrupt records, and a recovery as after a power loss would truncate all that follow them.
    static boolean lacksWitness(LogStorage storage, Path directory) throws IOException {
        return storage.existsOrThrow(directory.resolve(MARK))
                && !storage.existsOrThrow(directory.resolve(WITNESS))
                && !storage.existsOrThrow(directory.resolve(FAILED_WITNESS));
    }

    private long nextCount() {
        recordFailures();
        return Math.max(writeCount + 1, leastCount());
    }

    private void writeAll() {
        long next = nextCount();
        boolean everywhere = true;
        for (var writer : writers) {
            everywhere &= writer.write(next);
        }
        if (everywhere) {
            writeCount = next;
        }
    }

    /// A directory without a mark proves no boot, but must not hide that another one is a copy.
    private static Previous weakest(Collection<Previous> all) {
        Previous marked = all.stream()
                .filter(it -> !it.equals(UNMARKED))
                .reduce(RunMarks::weaker)
                .orElse(UNMARKED);
        boolean isCopy = marked.sameBoot() && !marked.sameFiles();
        return all.contains(UNMARKED) && !isCopy ? new Previous(marked.brokerEpoch(), false, false, 0) : marked;
    }

    private static Previous weaker(Previous one, Previous other) {
        return new Previous(
                Math.min(one.brokerEpoch(), other.brokerEpoch()),
                one.sameBoot() && other.sameBoot(),
                one.sameFiles() && other.sameFiles(),
                Math.min(one.writeCount(), other.writeCount()));
    }

    /// The broker epoch of the last process that used this directory, -1 if it is unknown.
    static long lastBrokerEpoch(LogStorage storage, Path directory) {
        return read(storage, directory)
                .map(mark -> mark.brokerEpoch() == INVALIDATED ? mark.writeCount() % FAILURE_STEP : mark.brokerEpoch())
                .orElse(-1L);
    }

    /// How many failures of other directories this one outlived in that process.
    static long failuresOutlived(LogStorage storage, Path directory) {
        return read(storage, directory).map(RunMark::writeCount).orElse(0L) / FAILURE_STEP;
    }

    static void checkVersion(LogStorage storage, Path directory) throws NewerFormatException {
        Path file = directory.resolve(MARK);
        int version;
        try {
            version = storage.exists(file) ? RunMark.version(storage.readAll(file)) : -1;
        } catch (IOException e) {
            LOG.debug("The version of the run mark cannot be read file={}", file, e);
            return;
        }
        FileFormat.RUN_MARK.checkReadable(file, version);
    }

    static Optional<RunMark> read(LogStorage storage, Path directory) {
        Path file = directory.resolve(MARK);
        try {
            return storage.exists(file) ? RunMark.parse(storage.readAll(file)) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("The run mark cannot be read file={}", file, e);
            return Optional.empty();
        }
    }
}
