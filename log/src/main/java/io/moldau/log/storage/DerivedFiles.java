package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the files that can be rebuilt from a log's records: indexes, producer snapshots and the leader epoch
/// checkpoint. One with a bad sector is treated as corrupt. If the whole disk has failed, so will the rebuild.
public final class DerivedFiles {

    private static final Logger LOG = LoggerFactory.getLogger(DerivedFiles.class);

    /// A single read error may be transient, and is no reason to discard a file.
    private static final int ATTEMPTS = 2;

    /// A read of one such file.
    @FunctionalInterface
    public interface Read<T extends @Nullable Object> {
        T run() throws IOException;
    }

    private DerivedFiles() {}

    /// @param ifUnreadable the result for a file with a bad sector
    public static <T extends @Nullable Object> T read(Read<T> read, T ifUnreadable) throws IOException {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                return read.run();
            } catch (DiskException e) {
                e.throwUnlessReadError();
                if (attempt == ATTEMPTS) {
                    LOG.warn("A file cannot be read, and is treated as corrupt: {}", e.getMessage());
                }
            }
        }
        return ifUnreadable;
    }

    /// The content of a file that is corrupt when it is empty; no bytes if it has a bad sector.
    public static byte[] readAll(LogStorage storage, Path file) throws IOException {
        return read(() -> storage.readAll(file), new byte[0]);
    }
}
