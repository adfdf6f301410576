package io.moldau.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tests a disk after a read error. Bytes count as lost only if the disk works otherwise.
public final class DiskCheck {

    private static final Logger LOG = LoggerFactory.getLogger(DiskCheck.class);

    /// The broker's latency probe overwrites the same file, so its content means nothing.
    public static final String FILE_NAME = ".moldau-probe";

    private static final int CHUNK_BYTES = 64 << 10;

    private DiskCheck() {}

    /// Whether a write, an fsync and a read succeed in that log directory, or fail only for lack of space or of file
    /// descriptors.
    public static boolean works(LogStorage storage, Path logDir) {
        Path path = logDir.resolve(FILE_NAME);
        try {
            try (LogFile file = storage.open(path, LogStorage.Access.CREATE)) {
                file.write(ByteBuffer.allocate(Long.BYTES), 0);
                file.force();
            }
            storage.readFromDevice(path);
            return true;
        } catch (IOException e) {
            LOG.warn("A test of the disk after a read error failed path={} cause={}", logDir, e.toString());
            return DiskException.isFull(e) || OutOfDescriptorsException.isCauseOf(e);
        }
    }

    /// Reads the whole file. False if it cannot be opened, which is no read error.
    public static boolean hasReadError(LogStorage storage, Path path) {
        var buffer = ByteBuffer.allocate(CHUNK_BYTES);
        try (LogFile file = storage.open(path, LogStorage.Access.READ)) {
            for (long position = 0, size = file.size(); position < size; position += CHUNK_BYTES) {
                file.read(buffer.clear(), position);
            }
            return false;
        } catch (IOException e) {
            LOG.debug("A test read failed file={}", path, e);
            return e instanceof DiskException disk && disk.isReadError();
        }
    }
}
