package io.moldau.log.append;

import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import io.moldau.wire.record.RewrittenBatch;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Builds a batch again with the codec its topic asks for (`compression.type`). Pure.
public final class Recompression {

    private Recompression() {}

    /// The batch with another codec; everything else in it stays as it is.
    ///
    /// @param maxBytes how large it may become
    /// @return null if it becomes larger
    /// @throws MalformedMessageException if the records cannot be read
    public static @Nullable ByteBuffer apply(
            RecordBatch batch, Compression codec, int level, DecompressionLimits limits, int maxBytes) {
        var result = attempt(batch, codec, level, limits.maxBatchBytes(), maxBytes, new Space(0, maxBytes));
        return result.batch();
    }

    /// How much memory the new batch may take.
    ///
    /// @param initialBytes allocated at once
    /// @param mostBytes up to which that grows, by doubling
    public record Space(int initialBytes, int mostBytes) {}

    /// @param batch null if it is larger than allowed, or than its space
    /// @param sizeInBytes exact if it is at most the allowed size
    public record Result(@Nullable ByteBuffer batch, int sizeInBytes) {}

    /// As [#apply]. A batch that outgrows its space is only measured, so that the caller can reserve exactly that.
    public static Result attempt(
            RecordBatch batch, Compression codec, int level, long maxDecompressedBytes, int maxBytes, Space space) {
        var out = new Output(space);
        try (var rewritten = new RewrittenBatch(batch, codec, level, null, out);
                var records = new RecordScan()) {
            records.open(batch, batch.payload(), maxDecompressedBytes);
            while (records.next()) {
                rewritten.add(records);
                if (rewritten.sizeInBytes() > maxBytes) {
                    return new Result(null, rewritten.sizeInBytes());
                }
            }
            ByteBuffer header = rewritten.header();
            int size = rewritten.sizeInBytes();
            if (size > Math.min(maxBytes, space.mostBytes())) {
                return new Result(null, size);
            }
            ByteBuffer built = ByteBuffer.wrap(out.bytes, 0, size).put(0, header, 0, RecordBatch.HEADER_SIZE);
            RecordBatch.at(built).writeCrc();
            return new Result(built, size);
        }
    }

    /// Keeps what is written behind space for a header, and discards what does not fit.
    private static final class Output extends OutputStream {
        private final int mostBytes;
        private byte[] bytes;
        private long size = RecordBatch.HEADER_SIZE;

        Output(Space space) {
            mostBytes = space.mostBytes();
            bytes = new byte[Math.max(space.initialBytes(), RecordBatch.HEADER_SIZE)];
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            long end = size + length;
            if (end <= mostBytes) {
                if (end > bytes.length) {
                    bytes = Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, (int) end, mostBytes));
                }
                System.arraycopy(source, offset, bytes, (int) size, length);
            }
            size = end;
        }
    }
}
