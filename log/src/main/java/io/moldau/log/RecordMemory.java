package io.moldau.log;

import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;

/// The memory that a node reads the records of batches with. A look-up reserves in this order: its buffers, then the
/// codec's memory.
///
/// @param decompression for the blocks and windows of codecs, native memory included, and for recompressed batches
/// @param lookups for the buffers of look-ups by time
public record RecordMemory(MemoryGate decompression, MemoryGate lookups) {
    /// One batch may take an eighth of the heap: with a heap of 64 MiB that covers LZ4 blocks of 4 MiB.
    private static final int HEAP_PARTS = 8;

    public static RecordMemory of(MemoryBudget budget) {
        return new RecordMemory(
                new MemoryGate(budget.share(MemoryUse.DECOMPRESSION), budget.heapBytes() / HEAP_PARTS),
                new MemoryGate(budget.share(MemoryUse.TIME_LOOKUPS), 0));
    }
}
