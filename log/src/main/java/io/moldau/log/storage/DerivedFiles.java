package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the files that can be rebuilt from a log's records: indexes, producer snapshots and the leader epoch
/// checkpoint. One with a bad sector is treated as corrupt.
public final class DerivedFiles {

    private static final Logger LOG = LoggerFactory.getLogger(DerivedFiles.class);

    /// A single read error may be transient, and is no reason to discard a file.
    private static final int ATTEMPTS = 2;

    /// A read of one such file.
    @FunctionalInterface
    public interface Read<T> {
        @Nullable
        T run() throws IOException;
    }

    private DerivedFiles() {}

    /// @return null if the file has a bad sector
    /// @throws DiskException if the whole disk is failing
    public static <T> @Nullable T read(LogStorage storage, Read<T> read) throws IOException {
        return read(storage, file -> LogStorage.parent(LogStorage.parent(file)), read);
    }

    /// The same for a file of the log directory itself, which a start can do without.
    public static <T> @Nullable T readInLogDir(LogStorage storage, Read<T> read) throws IOException {
        return read(storage, LogStorage::parent, read);
    }

    private static <T> @Nullable T read(LogStorage storage, UnaryOperator<Path> logDirOf, Read<T> read)
            throws IOException {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                return read.run();
            } catch (DiskException e) {
                e.throwUnlessReadError();
                // Before and after the last attempt, since an outage may begin or end at any time.
                if (!DiskCheck.works(storage, logDirOf.apply(e.file()))) {
                    throw e;
                }
                if (attempt == ATTEMPTS) {
                    LOG.warn("A file cannot be read, and is treated as corrupt: {}", e.getMessage());
                }
            }
        }
        return null;
    }

    /// The content of a file that is corrupt when it is empty; no bytes if it has a bad sector.
    public static byte[] readAll(LogStorage storage, Path file) throws IOException {
        return Objects.requireNonNullElse(read(storage, () -> storage.readAll(file)), new byte[0]);
    }
}
