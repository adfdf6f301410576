package io.moldau.wire.record;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.moldau.wire.protocol.MalformedMessageException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;

/// Decompression by a library's input stream: gzip and zstd.
final class StreamDecompressor implements Decompressor {

    private static final int GZIP_INPUT_BUFFER = 4096;
    private static final int GZIP_MAGIC_AND_DEFLATE = 0x1F8B08;
    // A window of 32 KiB, the inflater's tables and the input buffer.
    private static final int GZIP_MEMORY = 64 << 10;
    // Two bits can stand for a match of 258 bytes.
    private static final int GZIP_MAX_EXPANSION = 1032;

    private final String codec;
    private final InputStream stream;

    private StreamDecompressor(String codec, InputStream stream) {
        this.codec = codec;
        this.stream = stream;
    }

    static DecompressionCost gzipCost(BatchPayload compressed) {
        if (compressed.size() < Integer.BYTES || compressed.getInt(0) >>> 8 != GZIP_MAGIC_AND_DEFLATE) {
            throw new MalformedMessageException("gzip data does not begin with its magic number");
        }
        return new DecompressionCost(GZIP_MEMORY, (long) GZIP_MAX_EXPANSION * compressed.size());
    }

    static Decompressor gzip(BatchPayload compressed) {
        try {
            return new StreamDecompressor("gzip", new GZIPInputStream(new BufferInput(compressed), GZIP_INPUT_BUFFER));
        } catch (IOException e) {
            throw malformed("gzip", e);
        }
    }

    static Decompressor zstd(BatchPayload compressed, int maxWindowLog) {
        try {
            var stream = new ZstdInputStreamNoFinalizer(new BufferInput(compressed), RecyclingBufferPool.INSTANCE);
            stream.setLongMax(maxWindowLog);
            return new StreamDecompressor("zstd", stream);
        } catch (IOException e) {
            throw malformed("zstd", e);
        }
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        try {
            return stream.read(target, offset, length);
        } catch (IOException e) {
            throw malformed(codec, e);
        }
    }

    @Override
    public void close() {
        try {
            stream.close();
        } catch (IOException e) {
            // It reads from memory: closing has nothing to write and nothing to lose.
            throw new UncheckedIOException(e);
        }
    }

    private static MalformedMessageException malformed(String codec, IOException cause) {
        String reason = cause instanceof EOFException ? "it ends too early" : cause.getMessage();
        return new MalformedMessageException("Records are not valid " + codec + " data: " + reason);
    }

    /// Reads a payload from its first byte to its last.
    private static final class BufferInput extends InputStream {

        private final BatchPayload buffer;
        private final int end;
        private int next;

        BufferInput(BatchPayload buffer) {
            this.buffer = buffer;
            this.end = buffer.size();
        }

        @Override
        public int read() {
            return next < end ? buffer.get(next++) & 0xFF : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (length == 0) {
                return 0;
            }
            if (next >= end) {
                return -1;
            }
            int count = Math.min(length, end - next);
            buffer.get(next, target, offset, count);
            next += count;
            return count;
        }

        @Override
        public int available() {
            return end - next;
        }
    }
}
