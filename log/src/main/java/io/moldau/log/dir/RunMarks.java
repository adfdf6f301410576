package io.moldau.log.dir;

import static io.moldau.common.WriteCounts.FAILURE_STEP;

import io.moldau.common.WriteCounts;
import io.moldau.common.disk.FileFormat;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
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
/// Each directory has a [RunMark] and a witness file. Both are rewritten, without an fsync, in every maintenance round
/// in which a log was written to. A copy that is put back has a witness with another [stamp][LogStorage#stamp]. A
/// snapshot of the block device keeps the stamp, and has a lower write count than the controller has heard of.
///
/// A mark that cannot be written only makes the next start more cautious. Thread-safe.
public final class RunMarks {

    static final String MARK = "moldau-run";
    static final String WITNESS = "moldau-run-witness";

    /// No registration has this broker epoch.
    private static final long INVALIDATED = 0;

    private static final Previous UNMARKED = new Previous(-1, false, false, 0);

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
    private final List<Writer> writers;
    private final Map<LogDirectory, Previous> byDirectory = new LinkedHashMap<>();
    private final Previous previous;
    private final ReentrantLock round = new ReentrantLock();
    private volatile long brokerEpoch = -1;
    private volatile long writeCount;

    /// @param directories opened, and so locked
    RunMarks(LogStorage storage, List<LogDirectory> directories) {
        this.storage = storage;
        this.writers = directories.stream()
                .filter(LogDirectory::isOnline)
                .map(Writer::new)
                .toList();
        writers.forEach(writer -> byDirectory.put(writer.directory, readPrevious(writer.directory.path())));
        this.previous = weakest(byDirectory.values());
    }

    /// Makes the next start report the directory as replaced, so that no controller counts its replicas as complete.
    /// Broker epochs repeat in another history of the metadata, and would prove the wrong registration. The node
    /// must not run.
    public static void invalidate(LogStorage storage, Path directory) throws IOException {
        storage.delete(directory.resolve(CleanShutdownMarker.FILE_NAME));
        // The place of the write count keeps the epoch and the failures, which still order this node's directories.
        long order = failuresOutlived(storage, directory) * FAILURE_STEP
                + Math.clamp(lastBrokerEpoch(storage, directory), 0, FAILURE_STEP - 1);
        var mark = new RunMark(INVALIDATED, order, "", "");
        storage.replace(directory.resolve(MARK), mark.toBytes(), true);
    }

    public Previous previous() {
        return previous;
    }

    Previous previousIn(LogDirectory directory) {
        return byDirectory.getOrDefault(directory, UNMARKED);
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
                brokerEpoch = epoch;
                writeAll(true);
            } finally {
                round.unlock();
            }
        }
    }

    /// Counts up if a log was written to or a directory has failed since the last call.
    void advance() {
        round.lock();
        try {
            boolean written = false;
            for (var writer : writers) {
                written |= writer.directory.takeWritten();
            }
            if (brokerEpoch >= 0 && (written || writeCount < leastCount())) {
                writeAll(false);
            }
        } finally {
            round.unlock();
        }
    }

    /// Before the first clean-shutdown marker, so that a copy of another directory has a lower count. A hung disk
    /// must not keep the others from stopping, so this neither fsyncs nor waits for a round.
    void advanceForStop() {
        if (comparesStops() && round.tryLock()) {
            try {
                writeAll(false);
            } finally {
                round.unlock();
            }
        }
    }

    /// Before this directory's own clean-shutdown marker.
    void fsyncForStop(LogDirectory directory) {
        if (comparesStops() && directory.isOnline()) {
            try (var file = storage.open(directory.path().resolve(MARK), LogStorage.Access.READ_WRITE)) {
                file.force();
            } catch (IOException e) {
                LOG.warn("The run mark was not fsynced path={}", directory.path(), e);
            }
        }
    }

    private boolean comparesStops() {
        return brokerEpoch >= 0 && writers.size() > 1;
    }

    /// Makes it durable that directories have failed, before another log takes the name of one that they hold. Does
    /// not wait for a write to the failed directories.
    public void recordFailures() {
        long least = leastCount();
        if (brokerEpoch < 0 || writeCount >= least) {
            return;
        }
        for (var writer : writers) {
            if (writer.count < least) {
                writer.write(least, false);
            }
        }
    }

    private long leastCount() {
        return writers.stream().filter(writer -> !writer.directory.isOnline()).count() * FAILURE_STEP;
    }

    /// A disk that reported an error may have dropped writes, although the machine keeps running.
    void failed(Path directory) {
        try {
            storage.delete(directory.resolve(WITNESS));
        } catch (IOException e) {
            LOG.debug("Could not delete the run witness of a failed log directory path={}", directory, e);
        }
    }

    private void writeAll(boolean sync) {
        long next = Math.max(writeCount + 1, leastCount());
        boolean everywhere = true;
        for (var writer : writers) {
            everywhere &= writer.write(next, sync);
        }
        if (everywhere) {
            writeCount = next;
        }
    }

    /// Writes the mark of one directory, under a lock of its own.
    private final class Writer {
        private final LogDirectory directory;
        private volatile long count;

        Writer(LogDirectory directory) {
            this.directory = directory;
        }

        /// @return false if the directory is online and its mark was not written
        boolean write(long least, boolean sync) {
            try {
                if (directory.isOnline()) {
                    writeFiles(least, sync);
                }
                return true;
            } catch (IOException e) {
                LOG.debug("The run mark was not written path={}", directory.path(), e);
                return false;
            }
        }

        private synchronized void writeFiles(long least, boolean sync) throws IOException {
            long next = Math.max(count, least);
            boolean durable = sync || next / FAILURE_STEP > count / FAILURE_STEP;
            Path witness = directory.path().resolve(WITNESS);
            Path markFile = directory.path().resolve(MARK);
            overwrite(
                    witness, RunWitness.toBytes(next, storage.exists(markFile) ? storage.stamp(markFile) : ""), false);
            if (!directory.isOnline()) {
                // It failed meanwhile, and its witness may just have been created again.
                storage.delete(witness);
                return;
            }
            var mark = new RunMark(brokerEpoch, next, storage.bootId(), storage.stamp(witness));
            overwrite(markFile, mark.toBytes(), durable);
            if (durable) {
                storage.syncDirectory(directory.path());
            }
            count = next;
        }
    }

    private void overwrite(Path path, byte[] content, boolean sync) throws IOException {
        try (var file = storage.open(path, LogStorage.Access.CREATE)) {
            file.write(ByteBuffer.wrap(content), 0);
            if (sync) {
                file.truncate(content.length);
                file.force();
            }
        }
    }

    private Previous readPrevious(Path directory) {
        return read(storage, directory)
                .map(mark -> new Previous(
                        mark.brokerEpoch(),
                        !storage.bootId().isEmpty() && mark.bootId().equals(storage.bootId()),
                        hasWitness(directory, mark),
                        mark.brokerEpoch() == INVALIDATED ? 0 : mark.writeCount()))
                .orElse(UNMARKED);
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

    private static Optional<RunMark> read(LogStorage storage, Path directory) {
        Path file = directory.resolve(MARK);
        try {
            return storage.exists(file) ? RunMark.parse(storage.readAll(file)) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("The run mark cannot be read file={}", file, e);
            return Optional.empty();
        }
    }

    private boolean hasWitness(Path directory, RunMark mark) {
        Path witness = directory.resolve(WITNESS);
        try {
            return storage.exists(witness)
                    && (storage.stamp(witness).equals(mark.witnessStamp())
                            || RunWitness.follows(
                                    storage.readAll(witness),
                                    mark.writeCount(),
                                    storage.stamp(directory.resolve(MARK))));
        } catch (IOException e) {
            LOG.warn("The witness cannot be read file={}", witness, e);
            return false;
        }
    }
}
