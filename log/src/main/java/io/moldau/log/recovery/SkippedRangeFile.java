package io.moldau.log.recovery;

import io.moldau.log.producer.ProducerStates;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The offsets of corrupt batches that a replay of producer state has skipped. A later replay begins at a snapshot
/// after them, and would not know that the state lacks them. The file has two i64: the first offset, and the one after
/// the last.
public final class SkippedRangeFile {

    /// Releases that do not know it delete it as a temporary file.
    static final String NAME = "producer-replay-skipped.tmp";

    private static final int BYTES = 2 * Long.BYTES;

    private SkippedRangeFile() {}

    /// @param to exclusive
    public record Range(long from, long to) {

        /// Whether the segment has an intact transactional batch in this range, as it may after a repair.
        public boolean hasTransactionIn(LogSegment segment, ByteBuffer scratch) throws IOException {
            int size = segment.sizeInBytes();
            int position = to <= segment.baseOffset() ? -1 : segment.positionOf(from, size, scratch);
            var found = new AtomicBoolean();
            if (position >= 0) {
                BatchScan.streaming().scan(segment, position, size, true, (batch, _) -> {
                    found.set(batch.baseOffset() < to && batch.isTransactional());
                    return batch.baseOffset() < to && !found.get();
                });
            }
            return found.get();
        }
    }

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
        Range range = read(storage, directory, startOffset, endOffset);
        if (range != null) {
            states.missed(range.from(), range.to());
        } else if (storage.exists(directory.resolve(NAME))) {
            delete(storage, directory);
        }
    }

    /// The part of the range between those offsets; null if there is none.
    static @Nullable Range read(LogStorage storage, Path directory, long startOffset, long endOffset)
            throws IOException {
        Path file = directory.resolve(NAME);
        if (!storage.existsOrThrow(file)) {
            return null;
        }
        var content = ByteBuffer.wrap(storage.readAll(file));
        if (content.remaining() != BYTES) {
            return null;
        }
        var range = new Range(Math.max(content.getLong(), startOffset), Math.min(content.getLong(), endOffset));
        return range.from() < range.to() ? range : null;
    }

    /// For a log whose producer state no longer comes from the snapshots that lack the range.
    public static void delete(LogStorage storage, Path directory) throws IOException {
        storage.delete(directory.resolve(NAME));
    }
}
