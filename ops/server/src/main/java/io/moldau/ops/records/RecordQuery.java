package io.moldau.ops.records;

import io.moldau.wire.record.RecordCursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Which records of a partition are wanted. A value.
///
/// @param key only records with this key; null for all
/// @param text only records that contain it; null for all
/// @param limit so many at most
public record RecordQuery(
        Start start, @Nullable ByteBuffer key, @Nullable TextFilter text, int limit) {

    public RecordQuery(Start start, @Nullable ByteBuffer key, int limit) {
        this(start, key, null, limit);
    }

    boolean isFiltered() {
        return key != null || text != null;
    }

    boolean matches(RecordCursor record) {
        return (key == null || key.equals(record.key())) && (text == null || text.matches(record));
    }

    /// Where to begin.
    public sealed interface Start {

        /// At an offset, or at the first record that is left.
        record At(long offset) implements Start {}

        /// At the first record that is as young.
        record Since(long timestampMs) implements Start {}

        /// So that the newest records are seen.
        record Newest() implements Start {}
    }
}
