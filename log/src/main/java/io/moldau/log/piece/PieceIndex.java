package io.moldau.log.piece;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// What describes a piece: whole record batches of one partition, in Kafka's bytes.
///
/// @param baseOffset the piece has all records from here to `endOffset`, exclusive; compaction may have left gaps
/// @param chunks in order, without gaps between their bytes; none if the range has no batch
/// @param aborted every aborted transaction that overlaps the range; empty in a backup
/// @param producerSnapshot the producer states at `endOffset`, read-only; empty in a backup
public record PieceIndex(
        long baseOffset, long endOffset, List<Chunk> chunks, List<Aborted> aborted, ByteBuffer producerSnapshot) {

    /// Whole batches that are downloaded and verified together.
    ///
    /// @param firstOffset the base offset of its first batch
    /// @param endOffset the offset after its last batch
    /// @param crc the CRC-32C of its bytes
    public record Chunk(long position, int size, long firstOffset, long endOffset, long maxTimestamp, int crc) {}

    /// @param lastOffset of its abort marker
    public record Aborted(long producerId, long firstOffset, long lastOffset) {}

    private static final int CHUNK_BYTES = 32;
    private static final int ABORTED_BYTES = 24;

    public PieceIndex {
        chunks = List.copyOf(chunks);
        aborted = List.copyOf(aborted);
        producerSnapshot = producerSnapshot.asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer producerSnapshot() {
        return producerSnapshot.duplicate();
    }

    /// The bytes of all batches.
    public long size() {
        return chunks.isEmpty()
                ? 0
                : chunks.getLast().position() + chunks.getLast().size();
    }

    /// -1 if no batch has a timestamp.
    public long maxTimestamp() {
        return chunks.stream().mapToLong(Chunk::maxTimestamp).max().orElse(-1);
    }

    /// The number of the first chunk that ends after `offset`; the number of chunks if there is none.
    public int chunkFor(long offset) {
        int low = 0;
        int high = chunks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (chunks.get(middle).endOffset() > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(
                28 + chunks.size() * CHUNK_BYTES + aborted.size() * ABORTED_BYTES + producerSnapshot.remaining());
        out.putLong(baseOffset).putLong(endOffset).putInt(chunks.size());
        for (Chunk chunk : chunks) {
            out.putInt(chunk.size()).putLong(chunk.firstOffset()).putLong(chunk.endOffset());
            out.putLong(chunk.maxTimestamp()).putInt(chunk.crc());
        }
        out.putInt(aborted.size());
        for (Aborted transaction : aborted) {
            out.putLong(transaction.producerId()).putLong(transaction.firstOffset());
            out.putLong(transaction.lastOffset());
        }
        return out.putInt(producerSnapshot.remaining()).put(producerSnapshot()).array();
    }

    static PieceIndex decode(ByteBuffer in) {
        long baseOffset = in.getLong();
        long endOffset = in.getLong();
        var chunks = new ArrayList<Chunk>();
        long position = 0;
        for (int left = in.getInt(); left > 0; left--) {
            var chunk = new Chunk(position, in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getInt());
            chunks.add(chunk);
            position += chunk.size();
        }
        var aborted = new ArrayList<Aborted>();
        for (int left = in.getInt(); left > 0; left--) {
            aborted.add(new Aborted(in.getLong(), in.getLong(), in.getLong()));
        }
        int snapshotBytes = in.getInt();
        return new PieceIndex(baseOffset, endOffset, chunks, aborted, in.slice(in.position(), snapshotBytes));
    }
}
