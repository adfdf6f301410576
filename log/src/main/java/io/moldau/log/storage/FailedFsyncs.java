package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile boolean attempted;

    public FailedFsyncs(LogStorage storage, Path logDir) {
        this.storage = storage;
        this.logDir = logDir;
    }

    /// Reports a failure of the directory, and then leaves the marker if the failure is of an fsync. In this order,
    /// since a failing disk can hang, and its leaders must move meanwhile.
    public void markAfter(IOException failure, Runnable report) {
        boolean marks = DiskException.isFailedFsync(failure) && failed.compareAndSet(false, true);
        try {
            report.run();
        } finally {
            if (marks) {
                mark(logDir, storage::open);
                attempted = true;
            }
        }
    }

    /// Whether the marker is about to be written, so that the process should not end yet.
    public boolean isPending() {
        return failed.get() && !attempted;
    }

    static void mark(Path logDir, OpenFiles.Opener opener) {
        try {
            opener.open(logDir.resolve(FILE_NAME), LogStorage.Access.CREATE).close();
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
