package io.moldau.log;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Gives a follower a batch at the start of every leader epoch.
///
/// A follower derives its epochs from the batches. Where compaction or DeleteRecords removed an epoch's first batch,
/// it would record a later start, and as a leader let a returning replica keep divergent records up to that offset.
final class EpochStarts {

    private EpochStarts() {}

    /// The slice up to the first epoch that starts in a gap, or an empty batch for that start if the slice begins
    /// after it. The result has a reference of its own.
    ///
    /// @param offset from which the slice was read
    /// @param knownEpoch the follower needs the starts of later epochs
    static RecordBytes mark(LogSlice slice, long offset, int knownEpoch, LeaderEpochHistory epochs, ByteBuffer scratch)
            throws IOException {
        int first = epochs.epochAfter(Math.max(knownEpoch, epochs.epochForOffset(offset) - 1));
        for (int epoch = first; epoch >= 0; epoch = epochs.epochAfter(epoch)) {
            long start = Math.max(offset, epochs.startOffsetOf(epoch));
            int before = slice.bytesBefore(start, scratch);
            if (before < 0) {
                break;
            }
            if (slice.headerAt(before).baseOffset() > start) {
                return before == 0
                        ? emptyBatch(start, epoch)
                        : slice.ofSameSegment(slice.position(), slice.position() + before);
            }
        }
        return slice.retain();
    }

    private static RecordBytes emptyBatch(long offset, int epoch) {
        return HeapRecords.of(new BatchBuilder()
                .baseOffset(offset)
                .partitionLeaderEpoch(epoch)
                .build());
    }
}
