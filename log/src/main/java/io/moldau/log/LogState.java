package io.moldau.log;

import io.moldau.log.segment.LogSegment;
import java.util.Arrays;

/// What a log consists of at one moment. Published by whoever changes the log, read without a lock.
///
/// Two states with the same array have the same segments, and an array never changes.
///
/// @param segments in order; the last one is written to; none before the files are open
/// @param activeSize how much of the last segment belongs to this state
/// @param open whether the files have been opened
record LogState(LogView view, LogSegment[] segments, int activeSize, boolean open) {

    /// The index of the last segment that begins at or before `offset`, -1 if there is none.
    int floor(long offset) {
        int low = 0;
        int high = segments.length - 1;
        if (high >= 0 && segments[high].baseOffset() <= offset) {
            return high;
        }
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (segments[middle].baseOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /// -1 if the segment is no part of the log.
    int indexOf(LogSegment segment) {
        return Arrays.asList(segments).indexOf(segment);
    }

    /// How much of a segment belongs to this state.
    int sizeOf(int index) {
        return index == segments.length - 1 ? activeSize : segments[index].sizeInBytes();
    }

    /// Behind the last offset a segment can have.
    long endOf(int index) {
        return index == segments.length - 1 ? view.logEndOffset() : segments[index + 1].baseOffset();
    }

    /// Whether a segment begins there.
    boolean isSegmentBase(long offset) {
        int index = floor(offset);
        return index >= 0 && segments[index].baseOffset() == offset;
    }
}
