package io.moldau.log.dir;

import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a bad sector, which affects one log, from the failure of a log directory's disk. Thread-safe.
final class BadSectors {

    private static final Logger LOG = LoggerFactory.getLogger(BadSectors.class);

    /// With read errors in more files since the start, the disk counts as failed even if it accepts writes.
    private static final int MAX_FILES = 16;

    /// The broker's latency probe overwrites the same file. Nothing reads it.
    private static final String PROBE_FILE = ".moldau-probe";

    private final LogStorage storage;
    private final Path directory;
    private final Set<Path> files = ConcurrentHashMap.newKeySet();

    BadSectors(LogStorage storage, Path directory) {
        this.storage = storage;
        this.directory = directory;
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
        try (LogFile probe = storage.open(directory.resolve(PROBE_FILE), LogStorage.Access.CREATE)) {
            probe.write(ByteBuffer.allocate(Long.BYTES), 0);
            probe.force();
            return true;
        } catch (IOException e) {
            LOG.warn("A test write after a read error failed path={} cause={}", directory, e.toString());
            return DiskException.isFull(e) || OutOfDescriptorsException.isCauseOf(e);
        }
    }
}
