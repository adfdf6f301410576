package io.moldau.log.segment;

import io.moldau.log.storage.LogFile;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Tells a torn batch from a corrupt one. What a power loss takes of an append reads as zeros: the start of the batch,
/// its end, or whole sectors.
final class TornWrite {

    private static final int SECTOR_BYTES = 512;

    /// Intact batches end with some zeros too, such as the count of headers.
    private static final int USUAL_FINAL_ZEROS = 64;

    /// LZ4 ends with so many zeros, and uncompressed records with one, the count of headers.
    private static final int END_MARK_BYTES = 4;

    /// The lengths of a batch's runs of zeros.
    private record Zeros(int initial, int longest, int last) {}

    private TornWrite() {}

    /// @param wrongByte its index in the batch
    static boolean mayExplain(LogFile file, int position, int size, int wrongByte) throws IOException {
        Zeros zeros = zeros(file, position, size);
        return zeros.longest() >= SECTOR_BYTES
                || wrongByte < zeros.initial()
                || wrongByte >= size - zeros.last()
                // A lost sector would have taken the next header too.
                || (mayLackItsEnd(zeros, position, size) && !hasHeaderAt(file, (long) position + size));
    }

    /// For a batch with a wrong checksum, in which it is unknown which bytes are wrong.
    static boolean mayExplainAny(LogFile file, int position, int size, boolean compressed) throws IOException {
        Zeros zeros = zeros(file, position, size);
        int inFirstSector = SECTOR_BYTES - position % SECTOR_BYTES;
        // A base offset begins with zeros anyway, and no checksum depends on it.
        boolean mayLackItsLength = inFirstSector > RecordBatch.LENGTH_OFFSET && zeros.initial() >= inFirstSector;
        // A page can be written back in the middle of an append, so the zeros need not begin at a sector.
        boolean mayLackItsEnd =
                zeros.last() > (compressed ? END_MARK_BYTES : 1) || mayLackItsEnd(zeros, position, size);
        return zeros.longest() >= SECTOR_BYTES || mayLackItsLength || mayLackItsEnd;
    }

    private static boolean mayLackItsEnd(Zeros zeros, int position, int size) {
        int inLastSector = (position + size - 1) % SECTOR_BYTES + 1;
        return zeros.last() >= inLastSector || zeros.last() > USUAL_FINAL_ZEROS;
    }

    static boolean hasZeroSector(LogFile file, int position, int size) throws IOException {
        return zeros(file, position, size).longest() >= SECTOR_BYTES;
    }

    private static Zeros zeros(LogFile file, int position, int size) throws IOException {
        var chunk = ByteBuffer.allocate(Math.min(size, 64 << 10));
        int initial = 0;
        int longest = 0;
        int run = 0;
        for (int from = 0; from < size; from += chunk.capacity()) {
            file.read(chunk.clear().limit(Math.min(chunk.capacity(), size - from)), (long) position + from);
            for (int i = 0; i < chunk.limit(); i++) {
                run = chunk.get(i) == 0 ? run + 1 : 0;
                initial = run == from + i + 1 ? run : initial;
                longest = Math.max(longest, run);
            }
        }
        return new Zeros(initial, longest, run);
    }

    private static boolean hasHeaderAt(LogFile file, long position) throws IOException {
        var magic = ByteBuffer.allocate(1);
        return file.read(magic, position + RecordBatch.MAGIC_OFFSET) == 1 && magic.get(0) == RecordBatch.MAGIC_V2;
    }
}
