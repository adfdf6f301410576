package io.moldau.log.space;

import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;

/// Room kept ahead on a volume, as files that can be deleted when there is no other. Kafka ignores them. Not
/// thread-safe.
///
/// The last quarter is a file of its own: whatever is given up while the disk fills, somebody else may take, and a node
/// that starts again there needs some room as well.
final class SpaceReserve {

    static final String FILE_NAME = ".moldau-reserve";
    static final String LAST_FILE_NAME = ".moldau-reserve-last";
    private static final int CHUNK = 256 << 10;

    private final LogStorage storage;
    private final Path most;
    private final Path last;

    SpaceReserve(LogStorage storage, Path directory) {
        this.storage = storage;
        this.most = directory.resolve(FILE_NAME);
        this.last = directory.resolve(LAST_FILE_NAME);
    }

    /// What is held now.
    long heldBytes() throws IOException {
        return size(most) + size(last);
    }

    /// Whether there is more than the last part.
    boolean hasMore() throws IOException {
        return storage.exists(most);
    }

    private long size(Path path) throws IOException {
        return storage.exists(path) ? storage.size(path) : 0;
    }

    /// Brings the files to this size together, and fails unless `spareBytes` more can be written.
    void hold(long bytes, long spareBytes) throws IOException {
        hold(last, bytes / 4);
        hold(most, bytes - bytes / 4 + spareBytes);
        hold(most, bytes - bytes / 4);
    }

    /// Whether the disk refuses that much more, as under a quota that the free space does not show. Writes it and takes
    /// it back, so nothing else may need the space meanwhile.
    boolean lacksSpaceFor(long bytes) throws IOException {
        long held = size(most);
        try {
            try {
                hold(most, held + bytes);
            } finally {
                hold(most, held);
            }
            return false;
        } catch (IOException e) {
            // The start itself reports any other error, with its remedy.
            return DiskException.isFull(e);
        }
    }

    /// Grows the last part towards this size. Only writing shows a quota, which the free space does not.
    ///
    /// @return the size that it has reached
    long fillLast(long bytes) throws IOException {
        long held = size(last);
        try {
            holdLast(Math.max(held, Math.min(bytes, held + storage.usableBytes(LogStorage.parent(last)))));
        } catch (IOException e) {
            if (!DiskException.isFull(e)) {
                throw e;
            }
        }
        return size(last);
    }

    void holdLast(long bytes) throws IOException {
        hold(last, bytes);
    }

    private void hold(Path path, long bytes) throws IOException {
        if (bytes == 0) {
            storage.delete(path);
            return;
        }
        try (var file = storage.open(path, LogStorage.Access.CREATE)) {
            long at = file.size();
            if (at > bytes) {
                file.truncate(bytes);
                return;
            }
            // Not zeros: some file systems keep those without room.
            var filling = new byte[CHUNK];
            new SplittableRandom(at).nextBytes(filling);
            while (at < bytes) {
                int size = (int) Math.min(CHUNK, bytes - at);
                file.write(ByteBuffer.wrap(filling, 0, size), at);
                at += size;
            }
        }
    }

    /// All but the last part.
    void giveUpMost() throws IOException {
        storage.delete(most);
    }

    void giveUp() throws IOException {
        storage.delete(most);
        storage.delete(last);
    }
}
