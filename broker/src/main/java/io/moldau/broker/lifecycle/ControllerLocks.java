package io.moldau.broker.lifecycle;

import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Keeps a second process out of a controller's directories. Ratis' own lock comes too late, since a start has by then
/// repaired files that the first process is writing. A broker's lock is held only while its logs are open. Thread-safe.
public final class ControllerLocks implements AutoCloseable {

    private final List<FileLock> locks = new ArrayList<>();

    /// Creates the quorum's directory if it is missing.
    ///
    /// @param logDirs those that no broker in this process locks
    /// @throws StartException if another node uses one of the directories
    public synchronized void acquire(Path quorumDir, Collection<Path> logDirs) throws IOException {
        locks.add(DataDirectories.lock(quorumDir, "metadata.log.dir"));
        for (Path logDir : logDirs) {
            locks.add(DataDirectories.lock(logDir, "log.dirs"));
        }
    }

    @Override
    public synchronized void close() {
        DataDirectories.release(locks);
    }
}
