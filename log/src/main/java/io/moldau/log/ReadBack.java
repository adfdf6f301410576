package io.moldau.log;

import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.CRC32C;

/// The writes to one file of a [FutureLog] that have not been read back from its disk yet. Owned by that copy.
final class ReadBack {

    private record Write(int position, int length, long checksum) {}

    private final Deque<Write> unverified = new ArrayDeque<>();
    private long unverifiedBytes;

    long unverifiedBytes() {
        return unverifiedBytes;
    }

    /// Replaces the writes from that position on, which an interrupted batch has left.
    void wrote(int position, ByteBuffer bytes) {
        while (!unverified.isEmpty() && unverified.getLast().position() >= position) {
            unverifiedBytes -= unverified.removeLast().length();
        }
        unverified.addLast(new Write(position, bytes.remaining(), checksum(bytes.duplicate())));
        unverifiedBytes += bytes.remaining();
    }

    /// Verifies the oldest write.
    ///
    /// @return false if the disk returns other bytes, or has a bad sector there
    boolean verifyNext(LogStorage storage, Path file) throws IOException {
        Write write = unverified.getFirst();
        try {
            if (storage.checksumOnDevice(file, write.position(), write.length()) != write.checksum()) {
                return false;
            }
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return false;
        }
        unverifiedBytes -= unverified.removeFirst().length();
        return true;
    }

    private static long checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }
}
