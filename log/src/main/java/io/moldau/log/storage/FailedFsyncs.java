package io.moldau.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries a failed fsync over to the next process. Linux keeps the pages that it could not write and marks them
/// clean, so that process would read them, fsync without an error, and append after bytes that the disk lacks.
///
/// An empty marker beside the file says that it must be written again. The marker need not be durable: it matters
/// only as long as the page cache lasts.
public final class FailedFsyncs {

    private static final Logger LOG = LoggerFactory.getLogger(FailedFsyncs.class);

    /// Releases that do not know the marker delete it as a temporary file.
    private static final String SUFFIX = ".fsync-failed.tmp";

    private static final int PAGE_BYTES = 4 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    private FailedFsyncs() {}

    static void mark(Path file, OpenFiles.Opener opener) {
        try {
            opener.open(file.resolveSibling(file.getFileName() + SUFFIX), LogStorage.Access.CREATE)
                    .close();
        } catch (IOException e) {
            LOG.error(
                    "A failed fsync cannot be recorded. Unmount and mount the volume before this broker starts again"
                            + " file={} cause={}",
                    file,
                    e.toString());
        }
    }

    public static boolean isMarker(String name) {
        return name.endsWith(SUFFIX);
    }

    /// Writes and fsyncs the marker's file again, and deletes the marker. Nothing may write to the file meanwhile.
    public static void repair(LogStorage storage, Path marker) throws IOException {
        String name = String.valueOf(marker.getFileName());
        Path path = marker.resolveSibling(name.substring(0, name.length() - SUFFIX.length()));
        if (storage.existsOrThrow(path)) {
            // If this fsync fails too, the marker stays.
            try (LogFile file = storage.open(path, LogStorage.Access.READ_WRITE)) {
                LOG.warn("Writing a file again after its fsync failed file={} bytes={}", path, file.size());
                rewrite(file, 0, file.size(), ByteBuffer.allocate(CHUNK_BYTES));
                file.force();
            }
        }
        storage.delete(marker);
    }

    private static void rewrite(LogFile file, long from, long to, ByteBuffer buffer) throws IOException {
        for (long at = from; at < to; at += buffer.capacity()) {
            if (tryRead(file, at, buffer)) {
                file.write(buffer.flip(), at);
            } else if (buffer.capacity() > PAGE_BYTES) {
                rewrite(file, at, Math.min(to, at + buffer.capacity()), ByteBuffer.allocate(PAGE_BYTES));
            }
        }
    }

    /// A page that cannot be read is not in the cache. It is left to the log's repair, like any bad sector.
    private static boolean tryRead(LogFile file, long position, ByteBuffer buffer) {
        try {
            file.read(buffer.clear(), position);
            return true;
        } catch (IOException e) {
            LOG.debug("Part of a file cannot be read file={} position={}", file.path(), position, e);
            return false;
        }
    }
}
