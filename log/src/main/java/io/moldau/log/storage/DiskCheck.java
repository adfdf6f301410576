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

    /// Every log directory that has been opened has it, and it is never empty.
    private static final String EXISTING_FILE = "moldau-log-checkpoint";

    private static final int CHUNK_BYTES = 64 << 10;

    private DiskCheck() {}

    /// Whether a write, an fsync and a read succeed in that log directory. On a full disk only the read must. Without a
    /// file descriptor nothing can be tested, but no file can be replaced either.
    public static boolean works(LogStorage storage, Path logDir) {
        Path path = logDir.resolve(FILE_NAME);
        try {
            storage.readFromDevice(writeUnlessFull(storage, path) ? path : logDir.resolve(EXISTING_FILE));
            return true;
        } catch (IOException e) {
            LOG.warn("A test of the disk after a read error failed path={} cause={}", logDir, e.toString());
            return OutOfDescriptorsException.isCauseOf(e);
        }
    }

    private static boolean writeUnlessFull(LogStorage storage, Path path) throws IOException {
        try (LogFile file = storage.open(path, LogStorage.Access.CREATE)) {
            file.write(ByteBuffer.allocate(Long.BYTES), 0);
            file.force();
            return true;
        } catch (IOException e) {
            if (DiskException.isFull(e)) {
                return false;
            }
            throw e;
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
