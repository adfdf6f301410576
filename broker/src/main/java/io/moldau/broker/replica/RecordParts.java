package io.moldau.broker.replica;

import io.moldau.wire.protocol.RecordBytes;
import java.util.List;

/// Consecutive record batches that lie in several places, to be sent one behind the other.
///
/// @param nextOffset no batch has this offset or a higher one
public record RecordParts(List<RecordBytes> parts, int sizeInBytes, long nextOffset) implements RecordBytes {

    /// Nothing at all.
    public static final RecordParts EMPTY = new RecordParts(List.of(), 0);

    /// Batches whose offsets are not known.
    public RecordParts(List<RecordBytes> parts, int sizeInBytes) {
        this(parts, sizeInBytes, Long.MAX_VALUE);
    }
}
