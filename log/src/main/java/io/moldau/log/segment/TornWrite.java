package io.moldau.log.segment;

import io.moldau.log.storage.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Tells a torn batch from a corrupt one. What a power loss takes of an append reads as zeros: the start of the batch,
/// its end, or whole sectors.
final class TornWrite {

    private static final int SECTOR_BYTES = 512;

    private TornWrite() {}

    /// @param wrongByte its index in the batch
    static boolean mayExplain(LogFile file, int position, int size, int wrongByte) throws IOException {
        var chunk = ByteBuffer.allocate(64 << 10);
        int zeros = 0;
        for (int from = 0; from < size; from += chunk.capacity()) {
            file.read(chunk.clear().limit(Math.min(chunk.capacity(), size - from)), (long) position + from);
            for (int i = 0; i < chunk.limit(); i++) {
                int index = from + i;
                zeros = chunk.get(i) == 0 ? zeros + 1 : 0;
                boolean isAtAnEnd = zeros == index + 1 || index == size - 1;
                if (zeros >= SECTOR_BYTES || (isAtAnEnd && index >= wrongByte && index - zeros < wrongByte)) {
                    return true;
                }
            }
        }
        return false;
    }
}
