package io.moldau.log.dir;

import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the run mark of one directory, under a lock of its own. Thread-safe.
final class RunMarkWriter {

    /// The mark is fsynced at each multiple of this write count, so that a snapshot is recognised after a reboot too.
    static final long FSYNC_INTERVAL = 16;

    private static final Logger LOG = LoggerFactory.getLogger(RunMarkWriter.class);

    private final LogStorage storage;
    private final LogDirectory directory;
    private final LongSupplier brokerEpoch;
    private volatile long count;

    // Guarded by this.
    private long durableEpoch = -1;
    private long durableCount;
    /// No lower than the count in the file, which may be of an earlier process or of a write that failed.
    private long highestCount;

    RunMarkWriter(LogStorage storage, LogDirectory directory, LongSupplier brokerEpoch, long foundCount) {
        this.storage = storage;
        this.directory = directory;
        this.brokerEpoch = brokerEpoch;
        this.highestCount = foundCount;
    }

    LogDirectory directory() {
        return directory;
    }

    /// The last one that this process has written.
    long count() {
        return count;
    }

    /// @return false if the directory is online and its mark was not written
    boolean write(long least) {
        return write(least, true);
    }

    /// For a count that is never reported, and so need not be fsynced in its turn.
    void writeLast(long least) {
        write(least, false);
    }

    private boolean write(long least, boolean reported) {
        try {
            if (directory.isOnline()) {
                writeFiles(least, reported);
            }
            return true;
        } catch (IOException e) {
            LOG.debug("The run mark was not written path={}", directory.path(), e);
            return false;
        }
    }

    private synchronized void writeFiles(long least, boolean reported) throws IOException {
        // Read under the lock, so that a thread that waited cannot write an earlier registration.
        long epoch = brokerEpoch.getAsLong();
        long next = Math.max(count, least);
        Path witness = directory.path().resolve(RunMarks.WITNESS);
        Path markFile = directory.path().resolve(RunMarks.MARK);
        overwrite(
                storage,
                witness,
                RunWitness.toBytes(highestCount + 1, storage.exists(markFile) ? storage.stamp(markFile) : ""),
                false);
        if (!directory.isOnline()) {
            // It failed meanwhile, and its witness may just have been created again.
            storage.delete(witness);
            return;
        }
        boolean registers = epoch != durableEpoch;
        if (registers) {
            writeVolume(epoch);
        }
        highestCount = Math.max(highestCount, next);
        var mark = new RunMark(epoch, next, storage.bootId(), storage.stamp(witness));
        boolean durable = registers || (reported && next / FSYNC_INTERVAL > durableCount / FSYNC_INTERVAL);
        overwrite(storage, markFile, mark.toBytes(), durable);
        if (registers) {
            storage.delete(directory.path().resolve(LastStop.FILE_NAME));
            storage.delete(directory.path().resolve(RunMarks.FAILED_WITNESS));
            storage.syncDirectory(directory.path());
        }
        if (durable) {
            durableEpoch = epoch;
            durableCount = next;
        }
        highestCount = next;
        count = next;
    }

    /// A full disk may have no space for a new file, which must not cost the directory its mark.
    private void writeVolume(long epoch) {
        Path path = directory.path();
        try {
            overwrite(
                    storage,
                    path.resolve(RunVolume.FILE_NAME),
                    RunVolume.current(storage, path, epoch).toBytes(),
                    true);
        } catch (IOException e) {
            LOG.warn("The volume of a log directory was not recorded path={} cause={}", path, e.toString());
        }
    }

    static void overwrite(LogStorage storage, Path path, byte[] content, boolean sync) throws IOException {
        try (var file = storage.open(path, LogStorage.Access.CREATE)) {
            file.write(ByteBuffer.wrap(content), 0);
            if (sync) {
                file.truncate(content.length);
                file.force();
            }
        }
    }
}
