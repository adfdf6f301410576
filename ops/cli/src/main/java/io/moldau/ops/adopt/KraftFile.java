package io.moldau.ops.adopt;

import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads the record batches of a segment, or of a snapshot of Kafka's metadata log.
final class KraftFile {

    interface Batches {
        /// The batch is valid only during the call.
        void accept(RecordBatch batch) throws IOException;
    }

    private KraftFile() {}

    /// @return the length of a torn write at the end of the file, 0 if there is none
    /// @throws IOException if the file is corrupt in any other way
    static int read(Path file, Batches batches) throws IOException {
        try (var channel = FileChannel.open(file);
                var arena = Arena.ofConfined()) {
            if (channel.size() > Integer.MAX_VALUE - 8) {
                throw new IOException(file + " is larger than a segment can be");
            }
            ByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena)
                    .asByteBuffer();
            int at = 0;
            while (at < bytes.limit()) {
                if (!isValidBatch(bytes, at)) {
                    if (!isTornTail(bytes, at)) {
                        throw new IOException(file + " is corrupt at byte " + at);
                    }
                    return bytes.limit() - at;
                }
                var batch = new RecordBatch().wrap(bytes, at);
                batches.accept(batch);
                at += batch.sizeInBytes();
            }
            return 0;
        }
    }

    private static boolean isComplete(ByteBuffer bytes, int at) {
        int left = bytes.limit() - at;
        if (left < RecordBatch.HEADER_SIZE) {
            return false;
        }
        int length = bytes.getInt(at + RecordBatch.LENGTH_OFFSET);
        return length >= RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD
                && length <= left - RecordBatch.LOG_OVERHEAD;
    }

    private static boolean isValidBatch(ByteBuffer bytes, int at) {
        return isComplete(bytes, at)
                && bytes.get(at + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                && new RecordBatch().wrap(bytes, at).isCrcValid();
    }

    /// An incomplete batch was never fsynced, so no vote counted it. A complete one with a wrong checksum may have
    /// been committed, and so may anything that a valid batch follows.
    private static boolean isTornTail(ByteBuffer bytes, int at) {
        if (isComplete(bytes, at)) {
            return false;
        }
        for (int later = at + 1; later < bytes.limit(); later++) {
            if (isValidBatch(bytes, later)) {
                return false;
            }
        }
        return true;
    }
}
