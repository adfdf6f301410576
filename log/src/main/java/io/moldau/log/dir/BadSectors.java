package io.moldau.log.dir;

import io.moldau.log.storage.DiskCheck;
import io.moldau.log.storage.LogStorage;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a bad sector, which affects one log, from the failure of a log directory's disk. Thread-safe.
final class BadSectors {

    private static final Logger LOG = LoggerFactory.getLogger(BadSectors.class);

    /// With read errors in more files since the start, the disk counts as failed even if it accepts writes.
    private static final int MAX_FILES = 16;

    private final LogStorage storage;
    private final Path directory;
    private final Set<Path> files = ConcurrentHashMap.newKeySet();
    private final AtomicInteger repairs = new AtomicInteger();

    BadSectors(LogStorage storage, Path directory) {
        this.storage = storage;
        this.directory = directory;
    }

    /// Whether the disk still works after unreadable records were copied from another replica. Repairs are counted as
    /// well, because the new file has the old one's name and may be unreadable again.
    boolean isIsolatedAfterRepair() {
        if (repairs.incrementAndGet() > MAX_FILES) {
            LOG.error("More than {} segments were repaired after read errors path={}", MAX_FILES, directory);
            return false;
        }
        return DiskCheck.works(storage, directory);
    }

    /// Whether the disk still works after a read error in that file. Blocks for an fsync.
    boolean isIsolated(Path file) {
        if (files.size() <= MAX_FILES) {
            files.add(file);
        }
        if (files.size() > MAX_FILES) {
            LOG.error("More than {} files have had read errors path={}", MAX_FILES, directory);
            return false;
        }
        return DiskCheck.works(storage, directory);
    }
}
