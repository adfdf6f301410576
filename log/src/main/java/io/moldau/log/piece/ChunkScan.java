package io.moldau.log.piece;

import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.store.ObjectContent;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Verifies the batches of a piece and divides them into chunks, in a fixed amount of memory. For one thread and one
/// use.
final class ChunkScan {

    private static final int WINDOW_BYTES = 256 * 1024;

    /// Judges the base offset and leader epoch of each batch, which its checksum does not cover.
    interface HeaderCheck {
        void verify(long offset, int epoch) throws IOException;

        /// Offsets are missing, so a batch may have moved without overlapping another.
        default void foundGap() throws IOException {}
    }

    private final ObjectContent records;
    private final HeaderCheck headers;
    private final long size;
    private final ByteBuffer window;
    private long windowEnd;

    private final ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
    private final CRC32C batchCrc = new CRC32C();
    private final CRC32C chunkCrc = new CRC32C();

    ChunkScan(ObjectContent records, HeaderCheck headers) {
        this.headers = headers;
        this.records = records;
        this.size = records.size();
        this.window = ByteBuffer.allocate((int) Math.min(size, WINDOW_BYTES)).limit(0);
    }

    /// @param chunkBytes a chunk is larger only if it is a single batch
    /// @throws IOException if the records cannot be read, are corrupt, or lie outside the offsets
    List<Chunk> run(long baseOffset, long endOffset, int chunkBytes) throws IOException {
        var chunks = new ArrayList<Chunk>();
        long chunkStart = 0;
        long firstOffset = 0;
        long maxTimestamp = -1;
        long nextOffset = baseOffset;
        long position = 0;
        while (position < size) {
            readHeader(position, nextOffset);
            long batchBytes = (long) header.getInt(RecordBatch.LENGTH_OFFSET) + RecordBatch.LOG_OVERHEAD;
            long batchBase = header.getLong(RecordBatch.BASE_OFFSET_OFFSET);
            long batchEnd = batchBase + header.getInt(RecordBatch.LAST_OFFSET_DELTA_OFFSET) + 1;
            if (batchBytes < RecordBatch.HEADER_SIZE
                    || batchBytes > Math.min(size - position, Integer.MAX_VALUE)
                    || header.get(RecordBatch.MAGIC_OFFSET) != RecordBatch.MAGIC_V2
                    || batchBase < nextOffset
                    || batchEnd <= batchBase
                    || batchEnd > endOffset) {
                throw new CorruptBatchException(nextOffset, "has an invalid header");
            }
            if (batchBase > nextOffset) {
                headers.foundGap();
            }
            if (position > chunkStart && position - chunkStart + batchBytes > chunkBytes) {
                chunks.add(finish(chunkStart, position, firstOffset, nextOffset, maxTimestamp));
                chunkStart = position;
            }
            if (position == chunkStart) {
                firstOffset = batchBase;
                maxTimestamp = -1;
            }
            verifyBatch(batchBytes, batchBase);
            headers.verify(batchBase, header.getInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET));
            maxTimestamp = Math.max(maxTimestamp, header.getLong(RecordBatch.MAX_TIMESTAMP_OFFSET));
            nextOffset = batchEnd;
            position += batchBytes;
        }
        if (nextOffset < endOffset) {
            headers.foundGap();
        }
        if (position > chunkStart) {
            chunks.add(finish(chunkStart, position, firstOffset, nextOffset, maxTimestamp));
        }
        return chunks;
    }

    private Chunk finish(long start, long end, long firstOffset, long endOffset, long maxTimestamp) {
        var chunk =
                new Chunk(start, (int) (end - start), firstOffset, endOffset, maxTimestamp, (int) chunkCrc.getValue());
        chunkCrc.reset();
        return chunk;
    }

    private void readHeader(long position, long offset) throws IOException {
        if (size - position < RecordBatch.HEADER_SIZE) {
            throw new CorruptBatchException(offset, "is incomplete");
        }
        header.clear();
        while (header.hasRemaining()) {
            int length = available(header.remaining());
            header.put(window.array(), window.position(), length);
            window.position(window.position() + length);
        }
    }

    private void verifyBatch(long batchBytes, long offset) throws IOException {
        chunkCrc.update(header.array());
        batchCrc.reset();
        batchCrc.update(
                header.array(), RecordBatch.ATTRIBUTES_OFFSET, RecordBatch.HEADER_SIZE - RecordBatch.ATTRIBUTES_OFFSET);
        for (long left = batchBytes - RecordBatch.HEADER_SIZE; left > 0; ) {
            int length = available(left);
            chunkCrc.update(window.array(), window.position(), length);
            batchCrc.update(window.array(), window.position(), length);
            window.position(window.position() + length);
            left -= length;
        }
        if ((int) batchCrc.getValue() != header.getInt(RecordBatch.CRC_OFFSET)) {
            throw new CorruptBatchException(offset, "has a wrong checksum");
        }
    }

    /// How many of the wanted bytes are in the window, after refilling an empty one.
    private int available(long wanted) throws IOException {
        if (!window.hasRemaining()) {
            window.clear().limit((int) Math.min(window.capacity(), size - windowEnd));
            records.read(windowEnd, window);
            windowEnd += window.flip().limit();
        }
        return (int) Math.min(wanted, window.remaining());
    }
}
