package io.moldau.log.recovery;

import io.moldau.log.storage.LogFile;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reconstructs what a corrupt batch says about its producer. The checksum locates a single flipped bit, so such an
/// error needs no other replica. Changes no file: the batch is still never served.
final class CorruptBatch {

    /// Enough for a header, and for a whole transaction marker.
    private static final int PREFIX_BYTES = 256;

    private static final int CRC32C_POLYNOMIAL = 0x82F63B78;

    private final LogFile file;
    private final int position;
    private final int end;
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);

    private CorruptBatch(LogFile file, int position, int end) {
        this.file = file;
        this.position = position;
        this.end = end;
    }

    /// @param end up to which byte the file counts
    /// @return the header as it was written, with the record of a control batch; null if that is unknown
    static @Nullable RecordBatch reconstruct(LogFile file, int position, int end) throws IOException {
        return new CorruptBatch(file, position, end).reconstruct();
    }

    private @Nullable RecordBatch reconstruct() throws IOException {
        if (file.read(prefix, position) < RecordBatch.HEADER_SIZE) {
            return null;
        }
        prefix.flip().put(RecordBatch.MAGIC_OFFSET, RecordBatch.MAGIC_V2);
        int length = prefix.getInt(RecordBatch.LENGTH_OFFSET);
        boolean fits = fits(length);
        if (fits && correctChecksummedBit(length)) {
            return batch(length);
        }
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            int other = length ^ (1 << bit);
            if (fits(other) && syndrome(other) == 0) {
                return batch(other);
            }
        }
        // Several bits are wrong. Corruption that began within the header would have reached its last field, the count.
        RecordBatch batch = fits ? batch(length) : null;
        return batch != null
                        && !batch.isControl()
                        && batch.recordCount() > 0
                        && batch.recordCount() <= batch.lastOffsetDelta() + 1L
                ? batch
                : null;
    }

    /// Whether a batch of this length ends with the file or at what may be the next batch.
    private boolean fits(int length) throws IOException {
        long next = (long) position + RecordBatch.LOG_OVERHEAD + length;
        if (length < RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD || next > end) {
            return false;
        }
        var magic = ByteBuffer.allocate(1);
        return next == end
                || (file.read(magic, next + RecordBatch.MAGIC_OFFSET) == 1 && magic.get(0) == RecordBatch.MAGIC_V2);
    }

    /// @return whether at most one bit of the checksum and of the bytes that it covers is wrong
    private boolean correctChecksummedBit(int length) throws IOException {
        int syndrome = syndrome(length);
        if (Integer.bitCount(syndrome) <= 1) {
            return true;
        }
        // A CRC is linear: a flip of the last bit changes it by the polynomial, each earlier one by one more shift.
        int change = CRC32C_POLYNOMIAL;
        for (long bit = 8L * (RecordBatch.LOG_OVERHEAD + length) - 1;
                bit >= 8L * RecordBatch.ATTRIBUTES_OFFSET;
                bit--) {
            if (change == syndrome) {
                int index = (int) (bit / 8);
                if (index < prefix.limit()) {
                    prefix.put(index, (byte) (prefix.get(index) ^ (1 << (bit % 8))));
                }
                return true;
            }
            change = (change >>> 1) ^ ((change & 1) == 0 ? 0 : CRC32C_POLYNOMIAL);
        }
        return false;
    }

    /// The bits in which the stored checksum differs from that of a batch of this length.
    private int syndrome(int length) throws IOException {
        var crc = new CRC32C();
        var chunk = ByteBuffer.allocate(64 << 10);
        long next = (long) position + RecordBatch.LOG_OVERHEAD + length;
        for (long at = position + RecordBatch.ATTRIBUTES_OFFSET; at < next; at += chunk.capacity()) {
            file.read(chunk.clear().limit((int) Math.min(chunk.capacity(), next - at)), at);
            crc.update(chunk.flip());
        }
        return (int) crc.getValue() ^ prefix.getInt(RecordBatch.CRC_OFFSET);
    }

    private @Nullable RecordBatch batch(int length) {
        prefix.putInt(RecordBatch.LENGTH_OFFSET, length);
        var batch = new RecordBatch().wrapHeader(prefix, 0);
        if (batch.sizeInBytes() <= prefix.limit()) {
            return batch.wrap(prefix, 0);
        }
        return batch.isControl() ? null : batch;
    }
}
