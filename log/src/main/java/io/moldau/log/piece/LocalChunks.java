package io.moldau.log.piece;

import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Rebuilds the chunks of a piece from the segments of any replica, also below its log start.
public final class LocalChunks {

    private LocalChunks() {}

    /// The chunk's batches that the segments have, unverified; none if they exceed its size.
    public static ByteBuffer read(SegmentSet log, Chunk chunk) throws IOException {
        SegmentRange range = SegmentRange.of(log, chunk.firstOffset(), chunk.endOffset());
        ByteBuffer bytes = ByteBuffer.allocate(range.size() > chunk.size() ? 0 : (int) range.size());
        range.read(0, bytes);
        return bytes.flip();
    }

    public static boolean isIntact(Chunk chunk, ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return bytes.remaining() == chunk.size() && (int) crc.getValue() == chunk.crc();
    }

    /// A replica's log can begin or end inside a chunk, so its batches replace the end or the start of the stored ones.
    ///
    /// @return null unless the result has the chunk's checksum
    public static @Nullable ByteBuffer merge(Chunk chunk, ByteBuffer stored, ByteBuffer local) {
        for (int position : new int[] {chunk.size() - local.remaining(), 0}) {
            ByteBuffer merged = ByteBuffer.allocate(chunk.size())
                    .put(0, stored, 0, chunk.size())
                    .put(position, local, 0, local.remaining());
            if (isIntact(chunk, merged)) {
                return merged;
            }
        }
        return null;
    }
}
