package io.moldau.log.recovery;

import io.moldau.log.producer.ProducerStates;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/// The offsets of corrupt batches that a replay of producer state has skipped. A later replay begins at a snapshot
/// after them, and would not know that the state lacks them. The file has two i64: the first offset, and the one after
/// the last.
public final class SkippedRangeFile {

    /// Releases that do not know it delete it as a temporary file.
    static final String NAME = "producer-replay-skipped.tmp";

    private static final int BYTES = 2 * Long.BYTES;

    private SkippedRangeFile() {}

    /// To be called before a snapshot of the states is written. Durable on return.
    public static void save(LogStorage storage, Path directory, ProducerStates states) throws IOException {
        if (states.missedTo() < 0) {
            return;
        }
        Path file = directory.resolve(NAME);
        byte[] content = ByteBuffer.allocate(BYTES)
                .putLong(states.missedFrom())
                .putLong(states.missedTo())
                .array();
        if (!storage.exists(file) || !Arrays.equals(storage.readAll(file), content)) {
            storage.replace(file, content, true);
        }
    }

    /// Adds the range to the states, as far as the log still has it.
    static void restore(LogStorage storage, Path directory, ProducerStates states, long startOffset, long endOffset)
            throws IOException {
        Path file = directory.resolve(NAME);
        if (!storage.exists(file)) {
            return;
        }
        var content = ByteBuffer.wrap(storage.readAll(file));
        if (content.remaining() == BYTES) {
            long from = Math.max(content.getLong(), startOffset);
            long to = Math.min(content.getLong(), endOffset);
            if (from < to) {
                states.missed(from, to);
                return;
            }
        }
        storage.delete(file);
    }

    /// For a log that begins again.
    public static void delete(LogStorage storage, Path directory) throws IOException {
        storage.delete(directory.resolve(NAME));
    }
}
