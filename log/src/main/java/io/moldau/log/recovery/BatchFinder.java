package io.moldau.log.recovery;

import io.moldau.log.segment.LogSegment;
import java.io.IOException;

/// Finds a batch although corrupt ones lie before it.
@FunctionalInterface
public interface BatchFinder {

    /// For a caller that cannot look past corruption.
    BatchFinder NONE = (_, _, size, _) -> new Found(size, size);

    /// @param position where the first batch or corrupt range begins that reaches the offset; the size if there is none
    /// @param intactPosition where the first intact batch from there on begins; the size if there is none
    record Found(int position, int intactPosition) {}

    /// @param size up to which byte the segment counts
    /// @param endOffset the offset after those bytes
    Found find(LogSegment segment, long offset, int size, long endOffset) throws IOException;
}
