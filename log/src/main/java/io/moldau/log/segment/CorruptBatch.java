package io.moldau.log.segment;

import io.moldau.log.storage.LogFile;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reconstructs the header of a corrupt batch. The checksum locates a single wrong byte, so such an
/// error needs no other replica. Changes no file.
public final class CorruptBatch {

    /// Enough for a header, and for a whole transaction marker.
    private static final int PREFIX_BYTES = 256;

    private static final int UNUSED_ATTRIBUTES = 0xFF80;
    private static final int CRC32C_POLYNOMIAL = 0x82F63B78;

    private final LogFile file;
    private final int position;
    private final int end;
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);

    /// The index in the batch of its only wrong bit's byte; -1 if more is wrong.
    private int flipped = -1;

    private int flippedBits;

    private CorruptBatch(LogFile file, int position, int end) {
        this.file = file;
        this.position = position;
        this.end = end;
    }

    /// @param end up to which byte the file counts
    /// @return the header as it was written, with the record of a control batch; null if that is unknown
    public static @Nullable RecordBatch reconstruct(LogFile file, int position, int end) throws IOException {
        return new CorruptBatch(file, position, end).reconstruct(false);
    }

    /// The same for a batch whose successor may be torn.
    public static @Nullable RecordBatch reconstructLastFlushed(LogFile file, int position, int end) throws IOException {
        return new CorruptBatch(file, position, end).reconstruct(true);
    }

    /// The same for a batch after the recovery point: null unless one flipped bit is all that is wrong with it. Zeros
    /// that a crash has left can look like that by chance, once in 500 batches of 1 MB.
    public static @Nullable RecordBatch reconstructFlipped(LogFile file, int position, int end) throws IOException {
        var corrupt = new CorruptBatch(file, position, end);
        RecordBatch batch = corrupt.reconstruct(true);
        return batch != null
                        && corrupt.flipped >= 0
                        && !TornWrite.mayExplain(file, position, batch.sizeInBytes(), corrupt.flipped)
                ? batch
                : null;
    }

    /// The index in the batch of its only wrong bit; -1 if more is wrong, or a sector may have been zeroed.
    public static long flippedBit(LogFile file, int position, int end) throws IOException {
        var corrupt = new CorruptBatch(file, position, end);
        RecordBatch batch = corrupt.reconstruct(false);
        return batch == null || corrupt.flipped < 0 || TornWrite.hasZeroSector(file, position, batch.sizeInBytes())
                ? -1
                : (long) corrupt.flipped * Byte.SIZE + Integer.numberOfTrailingZeros(corrupt.flippedBits) % Byte.SIZE;
    }

    /// Whether the batch has wrong bytes that neither a lost sector nor an unfinished append explains.
    public static boolean cannotBeTorn(LogFile file, int position, int end) throws IOException {
        var corrupt = new CorruptBatch(file, position, end);
        if (file.read(corrupt.prefix, position) < RecordBatch.HEADER_SIZE) {
            return false;
        }
        byte magic = corrupt.prefix.get(RecordBatch.MAGIC_OFFSET);
        if (magic != RecordBatch.MAGIC_V2) {
            return magic != 0;
        }
        int length = corrupt.prefix.getInt(RecordBatch.LENGTH_OFFSET);
        if (length < 0) {
            return true;
        }
        boolean compressed = new RecordBatch().wrapHeader(corrupt.prefix, 0).compressionId() != 0;
        return corrupt.isWithinFile(length)
                && !TornWrite.mayExplainAny(file, position, RecordBatch.LOG_OVERHEAD + length, compressed)
                && corrupt.syndrome(length) != 0;
    }

    /// Whether the batch has a valid checksum and an offset that is wrong for another cause than a lost sector, which
    /// would have zeroed its first bytes.
    public static boolean hasCorruptOffset(LogFile file, int position, int end, long expected) throws IOException {
        var corrupt = new CorruptBatch(file, position, end);
        if (file.read(corrupt.prefix, position) < RecordBatch.HEADER_SIZE) {
            return false;
        }
        long stated = corrupt.prefix.getLong(RecordBatch.BASE_OFFSET_OFFSET);
        int zeroBits = Long.numberOfLeadingZeros(stated) / Byte.SIZE * Byte.SIZE;
        boolean mayBeTorn = stated == 0 || stated == (expected & (-1L >>> zeroBits));
        int length = corrupt.prefix.getInt(RecordBatch.LENGTH_OFFSET);
        return !mayBeTorn && corrupt.isWithinFile(length) && corrupt.syndrome(length) == 0;
    }

    private void found(int index, int wrongBits) {
        flipped = Integer.bitCount(wrongBits) == 1 ? index : -1;
        flippedBits = wrongBits;
    }

    private @Nullable RecordBatch reconstruct(boolean nextMayBeTorn) throws IOException {
        if (file.read(prefix, position) < RecordBatch.HEADER_SIZE) {
            return null;
        }
        int wrongMagic = (prefix.flip().get(RecordBatch.MAGIC_OFFSET) ^ RecordBatch.MAGIC_V2) & 0xFF;
        prefix.put(RecordBatch.MAGIC_OFFSET, RecordBatch.MAGIC_V2);
        int length = prefix.getInt(RecordBatch.LENGTH_OFFSET);
        boolean fits = nextMayBeTorn ? isWithinFile(length) : fits(length);
        if (fits && correctChecksummedByte(length, wrongMagic)) {
            return batch(length);
        }
        boolean lengthIsRight = flipped >= 0 && fits(length);
        for (int shift = 0; shift < Integer.SIZE && !lengthIsRight; shift += Byte.SIZE) {
            for (int change = 1; change <= 0xFF; change++) {
                int other = length ^ (change << shift);
                boolean possible = nextMayBeTorn && Integer.bitCount(change) == 1 ? isWithinFile(other) : fits(other);
                if (possible && syndrome(other) == 0) {
                    found(RecordBatch.LENGTH_OFFSET + Integer.BYTES - 1 - shift / Byte.SIZE, change);
                    return batch(other);
                }
            }
        }
        // Probably records are wrong. A corrupt range that began in the header would reach its last field, the count.
        RecordBatch batch = fits ? batch(length) : null;
        return batch != null
                        && !batch.isControl()
                        && (batch.attributes() & UNUSED_ATTRIBUTES) == 0
                        && batch.recordCount() > 0
                        && batch.recordCount() <= batch.lastOffsetDelta() + 1L
                ? batch
                : null;
    }

    private boolean isWithinFile(int length) {
        return length >= RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD
                && length <= end - position - RecordBatch.LOG_OVERHEAD;
    }

    /// Whether a batch of this length ends with the file or at what may be the next batch.
    private boolean fits(int length) throws IOException {
        if (!isWithinFile(length)) {
            return false;
        }
        long next = (long) position + RecordBatch.LOG_OVERHEAD + length;
        var magic = ByteBuffer.allocate(1);
        return next == end
                || (file.read(magic, next + RecordBatch.MAGIC_OFFSET) == 1 && magic.get(0) == RecordBatch.MAGIC_V2);
    }

    /// @return whether nothing is wrong but one byte of the checksum or of the prefix
    private boolean correctChecksummedByte(int length, int wrongMagic) throws IOException {
        int change = syndrome(length);
        if (change == 0) {
            found(RecordBatch.MAGIC_OFFSET, wrongMagic);
            return true;
        }
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            if ((change & ~(0xFF << shift)) == 0) {
                found(RecordBatch.CRC_OFFSET + Integer.BYTES - 1 - shift / Byte.SIZE, change);
                return true;
            }
        }
        // A CRC is linear: run backwards up to the wrong byte, the difference of the checksums is that of the byte.
        for (int index = RecordBatch.LOG_OVERHEAD + length - 1; index >= RecordBatch.ATTRIBUTES_OFFSET; index--) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                change = change < 0 ? ((change ^ CRC32C_POLYNOMIAL) << 1) | 1 : change << 1;
            }
            if ((change & ~0xFF) == 0) {
                found(index, change);
                if (index < prefix.limit()) {
                    prefix.put(index, (byte) (prefix.get(index) ^ change));
                    return true;
                }
                // Among all bytes of a large batch, random corruption would often find a match, but rarely of one bit.
                if (flipped >= 0) {
                    return false;
                }
            }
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
