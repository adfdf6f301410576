package io.moldau.broker.scrub;

import io.moldau.wire.message.FetchResponseData.AbortedTransaction;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;

/// Keeps a repair from restoring aborted records that this replica has compacted away. Its transaction index no longer
/// lists them, so they would count as committed.
final class AbortedBatches {

    private AbortedBatches() {}

    /// The batches, with an empty one in place of each aborted one that is not indexed.
    ///
    /// @param aborted from the `read_committed` response that had the batches
    /// @param indexed whether this replica's transaction index has the batch as aborted
    static ByteBuffer emptyUnlessIndexed(
            ByteBuffer bytes, List<AbortedTransaction> aborted, Predicate<RecordBatch> indexed) {
        var ahead = new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        ahead.addAll(aborted);
        Set<Long> aborting = new HashSet<>();
        var parts = new ArrayList<ByteBuffer>();
        boolean changed = false;
        var batches = new RecordBatches(bytes.duplicate());
        while (batches.tryNext() == RecordBatches.Step.BATCH) {
            RecordBatch batch = batches.batch();
            while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
                aborting.add(ahead.remove().producerId());
            }
            if (batch.isControl()) {
                aborting.remove(batch.producerId());
            }
            boolean empties = batch.isTransactional() && aborting.contains(batch.producerId()) && !indexed.test(batch);
            parts.add(empties ? header(batch) : batch.slice());
            changed |= empties;
        }
        if (!changed) {
            return bytes;
        }
        var joined = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(joined::put);
        return joined.flip();
    }

    /// Without the producer, so that it opens no transaction on a replica that copies this log.
    private static ByteBuffer header(RecordBatch batch) {
        return new BatchBuilder()
                .baseOffset(batch.baseOffset())
                .partitionLeaderEpoch(batch.partitionLeaderEpoch())
                .lastOffset(batch.lastOffset())
                .build();
    }
}
