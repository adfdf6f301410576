package io.moldau.wire.record;

import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/// Snappy as Kafka's clients write it: either in the framing of snappy-java (a 16-byte header, then blocks that each
/// follow their compressed length, and perhaps another header), or as one block without any framing, which librdkafka
/// sends.
///
/// Own reading of the framing, and the library for the blocks, so that no length is trusted before it is checked.
final class SnappyDecompressor implements Decompressor {

    // 0x82 'S' 'N' 'A' 'P' 'P' 'Y' 0x00, followed by two version numbers.
    private static final long MAGIC = 0x82534E4150505900L;
    private static final int MAGIC_HEAD = (int) (MAGIC >>> 32);
    private static final int FRAMING_HEADER = 16;
    private static final int SUPPORTED_VERSION = 1;

    // A copy of 64 bytes takes three; nothing in the format expands more than that.
    private static final int MAX_EXPANSION = 22;

    private final BatchPayload compressed;
    private final int end;
    private final boolean framed;
    private int next;
    private byte[] in = new byte[0];
    private byte[] block = new byte[0];
    private int blockNext;
    private int blockEnd;

    SnappyDecompressor(BatchPayload compressed) {
        this.compressed = compressed;
        this.end = compressed.size();
        this.framed = isAtHeader();
    }

    /// A block is decompressed as a whole, since a match may refer to any byte before it.
    static DecompressionCost cost(BatchPayload compressed) {
        var blocks = new SnappyDecompressor(compressed);
        long largestInput = 0;
        long largestOutput = 0;
        long output = 0;
        for (int length = blocks.nextLength(); length >= 0; length = blocks.nextLength()) {
            int size = blocks.outputSize(length);
            largestInput = Math.max(largestInput, length);
            largestOutput = Math.max(largestOutput, size);
            output += size;
            blocks.next += length;
        }
        return new DecompressionCost(largestInput + largestOutput, output);
    }

    private boolean isAtHeader() {
        return end - next >= FRAMING_HEADER
                && compressed.getInt(next) == MAGIC_HEAD
                && compressed.getInt(next + Integer.BYTES) == (int) MAGIC;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        while (blockNext == blockEnd) {
            int blockLength = nextLength();
            if (blockLength < 0) {
                return -1;
            }
            decompress(blockLength);
        }
        int count = Math.min(length, blockEnd - blockNext);
        System.arraycopy(block, blockNext, target, offset, count);
        blockNext += count;
        return count;
    }

    /// Moves to the first byte of the next block and returns its compressed length, or -1 at the end.
    private int nextLength() {
        while (framed && end - next >= Integer.BYTES && compressed.getInt(next) == MAGIC_HEAD) {
            skipHeader();
        }
        if (next == end) {
            return -1;
        }
        if (!framed) {
            return end - next;
        }
        if (end - next < Integer.BYTES) {
            throw new MalformedMessageException("Snappy data ends inside the length of a block");
        }
        int length = compressed.getInt(next);
        next += Integer.BYTES;
        if (length < 0 || length > end - next) {
            throw new MalformedMessageException(
                    "A snappy block says it has " + length + " bytes, " + (end - next) + " are left");
        }
        return length;
    }

    /// The varint that a block begins with.
    private int outputSize(int length) {
        long size = 0;
        for (int i = 0; i < Math.min(length, 5); i++) {
            byte b = compressed.get(next + i);
            size |= (b & 0x7FL) << (7 * i);
            if (b >= 0) {
                if (size > Math.min((long) length * MAX_EXPANSION, Integer.MAX_VALUE - 8)) {
                    throw new MalformedMessageException("A snappy block of " + length + " bytes says it holds " + size);
                }
                return (int) size;
            }
        }
        throw new MalformedMessageException("A snappy block does not begin with its size");
    }

    private void skipHeader() {
        if (!isAtHeader()) {
            throw new MalformedMessageException("Snappy data has a broken framing header");
        }
        int compatibleVersion = compressed.getInt(next + 12);
        if (compatibleVersion > SUPPORTED_VERSION) {
            throw new MalformedMessageException("Snappy framing of version " + compatibleVersion + " is not supported");
        }
        next += FRAMING_HEADER;
    }

    private void decompress(int length) {
        int size = outputSize(length);
        if (in.length < length) {
            in = new byte[length];
        }
        compressed.get(next, in, 0, length);
        next += length;
        try {
            if (block.length < size) {
                block = new byte[size];
            }
            blockNext = 0;
            blockEnd = Snappy.uncompress(in, 0, length, block, 0);
        } catch (IOException e) {
            throw new MalformedMessageException("Records are not valid snappy data: " + e.getMessage());
        } catch (SnappyError e) {
            // As the other codecs report a missing native library.
            throw new LinkageError("Snappy is not available: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        // Holds memory only.
    }
}
