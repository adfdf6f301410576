package io.moldau.broker.replica;

import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.RecordBatches;

/// Tiered offsets from `offset` to `next` have no records. A fetch is repeated while it waits for a download; without
/// this it would need the empty batches again, and the two downloads could evict each other forever.
record TierSkip(long offset, long next, int leaderEpoch) {

    boolean applies(long fetchOffset, long upTo, int currentLeaderEpoch) {
        return fetchOffset == offset && next < upTo && currentLeaderEpoch == leaderEpoch;
    }

    /// The offset after the batches of a tiered read, or -1 if there is none or one has records.
    static long endIfAllEmpty(RecordBytes read) {
        long next = -1;
        if (read instanceof RecordParts all
                && all.parts().size() == 1
                && all.parts().getFirst() instanceof BufferRecords batches) {
            var walk = new RecordBatches(batches.buffer().duplicate());
            while (walk.tryNext() == RecordBatches.Step.BATCH) {
                if (walk.batch().recordCount() > 0) {
                    return -1;
                }
                next = walk.batch().nextOffset();
            }
        }
        return next;
    }
}
