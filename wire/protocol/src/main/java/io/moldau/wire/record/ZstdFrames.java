package io.moldau.wire.record;

import io.moldau.wire.protocol.MalformedMessageException;

/// Reads the frame and block headers of zstd data (RFC 8878), which tell how much memory its decoder needs.
final class ZstdFrames {
    private static final int MAGIC = 0xFD2FB528;
    private static final int SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int SINGLE_SEGMENT = 1 << 5;
    private static final int CHECKSUM = 1 << 2;
    private static final int RLE_BLOCK = 1;
    private static final int COMPRESSED_BLOCK = 2;
    private static final int MAX_BLOCK_BYTES = 128 << 10;
    // The decoder's tables, and its buffers of one block each.
    private static final int DECODER_BYTES = 5 * MAX_BLOCK_BYTES;

    private final BatchPayload payload;
    private int next;
    private long largestWindow;
    private long output;

    private ZstdFrames(BatchPayload payload) {
        this.payload = payload;
    }

    /// A window is resident only as far as output fills it, so a small frame of a high level costs little.
    ///
    /// @throws MalformedMessageException if the payload is not a sequence of whole frames
    static DecompressionCost cost(BatchPayload payload) {
        var frames = new ZstdFrames(payload);
        while (frames.next < payload.size()) {
            frames.frame();
        }
        return new DecompressionCost(DECODER_BYTES + frames.largestWindow, frames.output);
    }

    private void frame() {
        int magic = (int) littleEndian(4);
        if ((magic & ~0xF) == SKIPPABLE_MAGIC) {
            skip(littleEndian(4));
            return;
        }
        if (magic != MAGIC) {
            throw new MalformedMessageException("zstd data does not begin with a frame's magic number");
        }
        int flags = (int) littleEndian(1);
        boolean singleSegment = (flags & SINGLE_SEGMENT) != 0;
        // A single segment has a window of its content's size, which the blocks bound.
        long window = Long.MAX_VALUE;
        if (!singleSegment) {
            int descriptor = (int) littleEndian(1);
            long base = 1L << (10 + (descriptor >>> 3));
            window = base + base / 8 * (descriptor & 7);
        }
        int dictionaryIdBytes = (1 << (flags & 3)) >>> 1;
        int contentSizeBytes = flags >>> 6 == 0 && !singleSegment ? 0 : 1 << (flags >>> 6);
        skip(dictionaryIdBytes + contentSizeBytes);
        long content = blocks();
        skip((flags & CHECKSUM) != 0 ? 4 : 0);
        largestWindow = Math.max(largestWindow, Math.min(window, content));
        output += content;
    }

    private long blocks() {
        long content = 0;
        int header;
        do {
            header = (int) littleEndian(3);
            int type = (header >>> 1) & 3;
            int size = header >>> 3;
            content += type == COMPRESSED_BLOCK ? MAX_BLOCK_BYTES : size;
            skip(type == RLE_BLOCK ? 1 : size);
        } while ((header & 1) == 0);
        return content;
    }

    private long littleEndian(int bytes) {
        int start = next;
        skip(bytes);
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (payload.get(start + i) & 0xFFL) << (8 * i);
        }
        return value;
    }

    private void skip(long bytes) {
        if (bytes > payload.size() - next) {
            throw new MalformedMessageException("zstd data ends inside a frame");
        }
        next += (int) bytes;
    }
}
