package io.moldau.log.append;

import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordCursor;
import io.moldau.wire.record.RewrittenBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Builds a batch again with the codec its topic asks for (`compression.type`). Pure.
public final class Recompression {

    private Recompression() {}

    /// The batch with another codec; everything else in it stays as it is.
    ///
    /// @param maxBytes how large it may become
    /// @return null if it becomes larger
    /// @throws MalformedMessageException if the records cannot be read, or are not numbered as a producer's must be
    public static @Nullable ByteBuffer apply(
            RecordBatch batch, Compression codec, int level, DecompressionLimits limits, int maxBytes) {
        try (var rewritten = new RewrittenBatch(batch, codec, level, null);
                var cursor = new RecordCursor().open(batch, limits)) {
            while (cursor.next()) {
                if (cursor.offsetDelta() != cursor.index()) {
                    throw new MalformedMessageException(
                            "Record " + cursor.index() + " has offset delta " + cursor.offsetDelta());
                }
                rewritten.add(cursor);
                if (rewritten.sizeInBytes() > maxBytes) {
                    return null;
                }
            }
            ByteBuffer built = rewritten.build();
            return built.remaining() > maxBytes ? null : built;
        }
    }
}
