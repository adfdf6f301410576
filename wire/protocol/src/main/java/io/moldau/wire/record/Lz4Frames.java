package io.moldau.wire.record;

import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/// The LZ4 frame format, as far as Kafka's clients use it: independent blocks.
///
/// Writes what Kafka's own client writes: blocks of 64 KiB, no content size, no checksums but the header's. Reads block
/// sizes up to 4 MiB, content sizes and checksums as well. A block's checksum is verified, as in Kafka; the content's
/// is passed over, as in Kafka: the batch's CRC covers the same bytes.
final class Lz4Frames {

    private static final int MAGIC = 0x184D2204;
    private static final int VERSION_1 = 1 << 6;
    private static final int VERSION_MASK = 3 << 6;
    private static final int BLOCKS_INDEPENDENT = 1 << 5;
    private static final int BLOCK_CHECKSUM = 1 << 4;
    private static final int CONTENT_SIZE = 1 << 3;
    // Bit 2 announces a checksum of the content, behind the end mark.
    private static final int FLAGS_RESERVED = 0x03;
    private static final int BLOCK_SIZE_64_KIB = 4;
    private static final int DESCRIPTOR_RESERVED = 0x8F;
    private static final int STORED = 0x8000_0000;

    // One input byte can say "255 more of the same".
    private static final int MAX_EXPANSION = 255;

    private static final byte[] NO_BYTES = {};

    private Lz4Frames() {}

    private static XXHash32 hash() {
        return XXHashFactory.fastestInstance().hash32();
    }

    private static void putLittleEndian(byte[] target, int at, int value) {
        target[at] = (byte) value;
        target[at + 1] = (byte) (value >>> 8);
        target[at + 2] = (byte) (value >>> 16);
        target[at + 3] = (byte) (value >>> 24);
    }

    /// Writes one frame, which ends when this is closed.
    static final class Writer extends OutputStream {

        private static final int BLOCK_SIZE = 64 << 10;

        private final OutputStream out;
        private final LZ4Compressor compressor;
        private final byte[] compressed;
        private final byte[] word = new byte[4];

        /// Less than a block, which waits for more.
        private byte[] waiting = new byte[0];

        private int waitingSize;
        private boolean closed;

        Writer(OutputStream out, int level) throws IOException {
            this.out = out;
            var factory = LZ4Factory.fastestInstance();
            // Level 9 is the default of the setting, and there it means the fast compressor.
            compressor =
                    level == Compression.LZ4.defaultLevel() ? factory.fastCompressor() : factory.highCompressor(level);
            compressed = new byte[compressor.maxCompressedLength(BLOCK_SIZE)];
            byte[] header = new byte[7];
            putLittleEndian(header, 0, MAGIC);
            header[4] = (byte) (VERSION_1 | BLOCKS_INDEPENDENT);
            header[5] = (byte) (BLOCK_SIZE_64_KIB << 4);
            header[6] = (byte) (hash().hash(header, 4, 2, 0) >>> 8);
            out.write(header);
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            int at = offset;
            int end = offset + length;
            while (at < end) {
                if (waitingSize == 0 && end - at >= BLOCK_SIZE) {
                    block(source, at, BLOCK_SIZE);
                    at += BLOCK_SIZE;
                    continue;
                }
                int size = Math.min(end - at, BLOCK_SIZE - waitingSize);
                if (waiting.length < waitingSize + size) {
                    waiting = Arrays.copyOf(waiting, Math.min(BLOCK_SIZE, 2 * (waitingSize + size)));
                }
                System.arraycopy(source, at, waiting, waitingSize, size);
                waitingSize += size;
                at += size;
                if (waitingSize == BLOCK_SIZE) {
                    flushWaiting();
                }
            }
        }

        private void flushWaiting() throws IOException {
            block(waiting, 0, waitingSize);
            waitingSize = 0;
        }

        private void block(byte[] source, int at, int size) throws IOException {
            int compressedSize = compressor.compress(source, at, size, compressed, 0, compressed.length);
            boolean smaller = compressedSize < size;
            putLittleEndian(word, 0, smaller ? compressedSize : size | STORED);
            out.write(word);
            if (smaller) {
                out.write(compressed, 0, compressedSize);
            } else {
                out.write(source, at, size);
            }
        }

        @Override
        public void close() throws IOException {
            if (closed) {
                return;
            }
            closed = true;
            if (waitingSize > 0) {
                flushWaiting();
            }
            putLittleEndian(word, 0, 0);
            out.write(word);
        }
    }

    /// Reads one frame; what follows its end mark is left alone.
    static final class Reader implements Decompressor {

        private final BatchPayload compressed;
        private final int end;
        private final int maxBlockSize;
        private final boolean blockChecksums;
        private int next;
        private boolean finished;
        private byte[] in = NO_BYTES;
        private byte[] block = NO_BYTES;
        private int blockNext;
        private int blockEnd;

        Reader(BatchPayload compressed) {
            this.compressed = compressed;
            this.end = compressed.size();
            need(7);
            if (littleEndian(next) != MAGIC) {
                throw new MalformedMessageException("LZ4 data does not begin with a frame's magic number");
            }
            int descriptor = next + 4;
            int flags = compressed.get(descriptor) & 0xFF;
            int blockDescriptor = compressed.get(descriptor + 1) & 0xFF;
            if ((flags & VERSION_MASK) != VERSION_1
                    || (flags & FLAGS_RESERVED) != 0
                    || (blockDescriptor & DESCRIPTOR_RESERVED) != 0
                    || blockDescriptor >>> 4 < BLOCK_SIZE_64_KIB) {
                throw new MalformedMessageException("LZ4 frame with flags 0x" + Integer.toHexString(flags)
                        + " and block descriptor 0x" + Integer.toHexString(blockDescriptor) + " is not supported");
            }
            if ((flags & BLOCKS_INDEPENDENT) == 0) {
                throw new MalformedMessageException("LZ4 frame has blocks that depend on each other");
            }
            int descriptorSize = 2 + ((flags & CONTENT_SIZE) != 0 ? Long.BYTES : 0);
            need(4 + descriptorSize + 1);
            this.maxBlockSize = 1 << (2 * (blockDescriptor >>> 4) + 8);
            this.blockChecksums = (flags & BLOCK_CHECKSUM) != 0;
            next = descriptor + descriptorSize + 1;
        }

        /// Walks the blocks instead of reading them.
        DecompressionCost cost() {
            long largest = 0;
            long output = 0;
            for (int word = nextWord(); word != 0; word = nextWord()) {
                int size = word & ~STORED;
                largest = Math.max(largest, size);
                output += (word & STORED) != 0 ? size : largestOutput(size);
                next += size + (blockChecksums ? 4 : 0);
            }
            return new DecompressionCost(largest + largestOutput((int) largest), output);
        }

        /// To be called before the first read.
        Reader verifyHeader() {
            byte[] descriptor = new byte[next - 5];
            compressed.get(4, descriptor, 0, descriptor.length);
            if ((byte) (hash().hash(descriptor, 0, descriptor.length, 0) >>> 8) != compressed.get(next - 1)) {
                throw new MalformedMessageException("LZ4 frame header has a wrong checksum");
            }
            return this;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            while (blockNext == blockEnd) {
                if (finished) {
                    return -1;
                }
                nextBlock();
            }
            int count = Math.min(length, blockEnd - blockNext);
            System.arraycopy(block, blockNext, target, offset, count);
            blockNext += count;
            return count;
        }

        /// Reads the size and kind of the next block, which is there in full; 0 at the end mark.
        private int nextWord() {
            need(4);
            int word = littleEndian(next);
            next += 4;
            int size = word & ~STORED;
            if (size > maxBlockSize) {
                throw new MalformedMessageException(
                        "An LZ4 block has " + size + " bytes, its frame allows " + maxBlockSize);
            }
            if (word != 0) {
                need(size + (blockChecksums ? 4 : 0));
            }
            return word;
        }

        private void nextBlock() {
            int word = nextWord();
            if (word == 0) {
                finished = true;
                return;
            }
            int size = word & ~STORED;
            if (in.length < size) {
                in = new byte[size];
            }
            compressed.get(next, in, 0, size);
            if (blockChecksums && hash().hash(in, 0, size, 0) != littleEndian(next + size)) {
                throw new MalformedMessageException("An LZ4 block has a wrong checksum");
            }
            blockNext = 0;
            if ((word & STORED) != 0) {
                reserve(size);
                System.arraycopy(in, 0, block, 0, size);
                blockEnd = size;
            } else {
                blockEnd = decompress(size);
            }
            next += size + (blockChecksums ? 4 : 0);
        }

        private int largestOutput(int size) {
            return (int) Math.min(maxBlockSize, (long) size * MAX_EXPANSION);
        }

        private int decompress(int size) {
            int largest = largestOutput(size);
            reserve(largest);
            try {
                return LZ4Factory.fastestInstance().safeDecompressor().decompress(in, 0, size, block, 0, largest);
            } catch (LZ4Exception e) {
                throw new MalformedMessageException("Records are not valid LZ4 data: " + e.getMessage());
            }
        }

        private void reserve(int size) {
            if (block.length < size) {
                block = new byte[size];
            }
        }

        private void need(int bytes) {
            if (end - next < bytes) {
                throw new MalformedMessageException(
                        "LZ4 data ends early: " + bytes + " bytes are expected, " + (end - next) + " are left");
            }
        }

        private int littleEndian(int at) {
            return Integer.reverseBytes(compressed.getInt(at));
        }

        @Override
        public void close() {
            // Holds memory only.
        }
    }
}
