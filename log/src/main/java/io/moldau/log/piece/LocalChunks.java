package io.moldau.log.piece;

import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the chunks of a piece from the segments of any replica, also below its log start.
public final class LocalChunks {

    private LocalChunks() {}

    /// @return null unless the segments have exactly the chunk's bytes
    public static @Nullable ByteBuffer read(SegmentSet log, Chunk chunk) throws IOException {
        SegmentRange range = SegmentRange.of(log, chunk.firstOffset(), chunk.endOffset());
        if (range.size() != chunk.size()) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(chunk.size());
        range.read(0, bytes);
        var crc = new CRC32C();
        crc.update(bytes.flip());
        return (int) crc.getValue() == chunk.crc() ? bytes.rewind() : null;
    }
}
