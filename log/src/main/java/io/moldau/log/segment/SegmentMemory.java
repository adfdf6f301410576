package io.moldau.log.segment;

import io.moldau.common.memory.MemoryShare;

/// Keeps the segments of all logs within their share of the heap. With a small `segment.ms` each batch starts a
/// segment, so over the share small segments are not rolled. Thread-safe.
public record SegmentMemory(MemoryShare share) {
    /// A closed segment with its indexes, whose entries are on disk.
    private static final int SEGMENT_BYTES = 2100;

    /// Beyond the share the number of segments is bounded by the disk: one for this many bytes.
    private static final int LEAST_ROLLED_BYTES = 64 << 20;

    /// A log had `before` segments and now has `after`. Its active one is counted with the partition.
    public void changed(int before, int after) {
        if (before != after) {
            share.reserve((long) SEGMENT_BYTES * (Math.max(0, after - 1) - Math.max(0, before - 1)));
        }
    }

    /// Whether a roll that the settings ask for has to wait. That is counted as a refusal.
    public boolean defersRoll(LogSegment active) {
        if (active.sizeInBytes() >= LEAST_ROLLED_BYTES || share.fits(SEGMENT_BYTES)) {
            return false;
        }
        share.countRefusal();
        return true;
    }
}
