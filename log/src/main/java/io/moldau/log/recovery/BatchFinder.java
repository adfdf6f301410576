package io.moldau.log.recovery;

import io.moldau.log.segment.LogSegment;
import java.io.IOException;

/// Finds a batch although corrupt ones lie before it.
@FunctionalInterface
public interface BatchFinder {

    /// For a caller that cannot look past corruption.
    BatchFinder NONE = (_, _, size, _) -> size;

    /// @param size up to which byte the segment counts
    /// @param endOffset the offset after those bytes
    /// @return where the first batch begins that reaches `offset`; `size` if there is none, -1 if it is corrupt
    int positionOf(LogSegment segment, long offset, int size, long endOffset) throws IOException;
}
