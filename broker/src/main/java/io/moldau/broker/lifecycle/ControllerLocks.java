package io.moldau.broker.lifecycle;

import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Locks the directories of a controller that its node's broker does not lock. Ratis' own lock comes too late for a
/// second process, whose start has by then repaired files that the first one is writing. Thread-safe.
public final class ControllerLocks implements AutoCloseable {

    private final List<FileLock> locks = new ArrayList<>();

    /// @param logDirs those that are usable
    /// @throws StartException if another node uses one of the directories
    public synchronized void acquire(Path metadataDir, Collection<Path> logDirs, boolean isBroker) throws IOException {
        boolean separate = true;
        for (Path logDir : logDirs) {
            // A link or a second mount can give one directory two names.
            separate &= !(Files.exists(metadataDir) && Files.isSameFile(metadataDir, logDir));
            if (!isBroker) {
                locks.add(DataDirectories.lock(logDir, "log.dirs"));
            }
        }
        if (separate) {
            locks.add(DataDirectories.lock(metadataDir, "metadata.log.dir"));
        }
    }

    @Override
    public synchronized void close() {
        DataDirectories.release(locks);
    }
}
