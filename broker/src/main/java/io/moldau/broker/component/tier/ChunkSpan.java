package io.moldau.broker.component.tier;

import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.PieceIndex.Chunk;
import java.nio.ByteBuffer;
import java.util.List;

/// The chunks of a piece that one request downloads: those that begin in the same aligned range of bytes, so that all
/// readers agree on them.
///
/// @param end the number of the next chunk in the piece
record ChunkSpan(List<Chunk> chunks, int end) {

    static ChunkSpan around(PieceIndex index, int number, int spanBytes) {
        List<Chunk> all = index.chunks();
        long range = all.get(number).position() / spanBytes;
        int first = number;
        int end = number + 1;
        while (first > 0 && all.get(first - 1).position() / spanBytes == range) {
            first--;
        }
        while (end < all.size() && all.get(end).position() / spanBytes == range) {
            end++;
        }
        return new ChunkSpan(all.subList(first, end), end);
    }

    String key(String piece) {
        return piece + "@" + chunks.getFirst().position() + "+" + chunks.size();
    }

    /// One chunk's part of the downloaded bytes.
    ByteBuffer slice(byte[] bytes, Chunk chunk) {
        return ByteBuffer.wrap(bytes)
                .slice((int) (chunk.position() - chunks.getFirst().position()), chunk.size());
    }
}
