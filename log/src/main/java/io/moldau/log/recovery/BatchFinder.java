package io.moldau.log.recovery;

import io.moldau.log.segment.LogSegment;
import java.io.IOException;

/// Finds a batch although corrupt ones lie before it.
@FunctionalInterface
public interface BatchFinder {

    /// For a caller that cannot look past corruption.
    BatchFinder NONE = (_, offset, size, _) -> new Found(size, offset, size);

    /// @param position where the first batch or corrupt range begins that reaches the offset; the size if there is none
    /// @param firstOffset of that batch or range
    /// @param intactPosition where the first intact batch from there on begins; the size if there is none
    record Found(int position, long firstOffset, int intactPosition) {

        /// Whether there is such a batch, and it is intact.
        boolean isIntact(int size) {
            return position == intactPosition && position < size;
        }
    }

    /// @param size up to which byte the segment counts
    /// @param endOffset the offset after those bytes
    Found find(LogSegment segment, long offset, int size, long endOffset) throws IOException;
}
