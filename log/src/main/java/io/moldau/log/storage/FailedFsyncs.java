package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries a failed fsync over to the next process. Linux marks the pages that it could not write as clean, so that
/// process would read them, fsync without an error, and append after bytes that the disk lacks.
///
/// An empty marker in the log directory stands for all its files, since the disk has probably failed for others too.
/// It stays until a clean stop. It need not be durable: it matters only as long as the page cache lasts.
public final class FailedFsyncs {

    private static final Logger LOG = LoggerFactory.getLogger(FailedFsyncs.class);

    private static final String FILE_NAME = "moldau-fsync-failed";

    private final LogStorage storage;
    private final Path logDir;
    private boolean marked;

    public FailedFsyncs(LogStorage storage, Path logDir) {
        this.storage = storage;
        this.logDir = logDir;
    }

    /// Waits for the disk only if the failure is of an fsync.
    public void markIfFsync(IOException failure) {
        if (DiskException.isFailedFsync(failure)) {
            markOnce();
        }
    }

    private synchronized void markOnce() {
        if (marked) {
            return;
        }
        marked = true;
        try {
            storage.replace(logDir.resolve(FILE_NAME), new byte[0], false);
        } catch (IOException e) {
            LOG.error(
                    "A failed fsync cannot be recorded. Unmount and mount the volume before this broker starts again"
                            + " path={} cause={}",
                    logDir,
                    e.toString());
        }
    }

    public static boolean isMarked(LogStorage storage, Path logDir) throws IOException {
        return storage.existsOrThrow(logDir.resolve(FILE_NAME));
    }

    /// Once every log is fsynced.
    public void clear() throws IOException {
        if (isMarked(storage, logDir)) {
            storage.delete(logDir.resolve(FILE_NAME));
        }
    }
}
