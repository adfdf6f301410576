package io.moldau.broker.component.tier;

import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.piece.Pieces;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// A verified [ChunkSpan] divided into much smaller chunks, so that a few batches can be downloaded and verified again
/// without the rest. Immutable, and only in memory.
record SpanBlocks(List<Chunk> blocks) {

    /// A block ends with the batch that reaches this size, so these take under 0.4 % of what they describe.
    private static final int BLOCK_BYTES = 16 << 10;

    /// @param bytes begins with the span's
    static SpanBlocks of(ChunkSpan span, byte[] bytes) {
        long position = span.chunks().getFirst().position();
        int size = Pieces.sizeOf(span.chunks());
        var blocks = new ArrayList<Chunk>();
        var walk = new RecordBatches(ByteBuffer.wrap(bytes, 0, size));
        int start = 0;
        long firstOffset = 0;
        while (walk.tryNext() == RecordBatches.Step.BATCH) {
            firstOffset = walk.batch().position() == start ? walk.batch().baseOffset() : firstOffset;
            int end = walk.nextPosition();
            if (end - start >= BLOCK_BYTES || end == size) {
                var crc = new CRC32C();
                crc.update(bytes, start, end - start);
                blocks.add(new Chunk(
                        position + start, end - start, firstOffset, walk.batch().nextOffset(), -1, (int)
                                crc.getValue()));
                start = end;
            }
        }
        return new SpanBlocks(List.copyOf(blocks));
    }

    long heapBytes() {
        return 64L * blocks.size();
    }

    /// The block of the first batch that ends after the offset, and further ones until they have so many bytes.
    List<Chunk> from(long offset, int bytes) {
        int first = 0;
        while (first < blocks.size() - 1 && blocks.get(first).endOffset() <= offset) {
            first++;
        }
        int end = first + 1;
        while (end < blocks.size()
                && blocks.get(end).position() - blocks.get(first).position() < bytes) {
            end++;
        }
        return blocks.subList(first, end);
    }
}
