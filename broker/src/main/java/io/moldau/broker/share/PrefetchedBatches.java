package io.moldau.broker.share;

import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies of some records of a log, in batches that have lost the others. Immutable.
final class PrefetchedBatches {

    /// What a record takes here besides its bytes.
    static final int INDEX_BYTES = Long.BYTES + Integer.BYTES;

    private final byte[] batches;
    private final long[] offsets;

    /// Where the batch of each record begins.
    private final int[] positions;

    /// @param offsets of records in the batches, ascending; at least one
    PrefetchedBatches(byte[] batches, long[] offsets) {
        this.batches = batches;
        this.offsets = offsets;
        this.positions = new int[offsets.length];
        var walk = new RecordBatches(ByteBuffer.wrap(batches));
        int next = 0;
        while (FetchedRecords.isWhole(walk)) {
            for (; next < offsets.length && offsets[next] <= walk.batch().lastOffset(); next++) {
                positions[next] = walk.batch().position();
            }
        }
    }

    long sizeInBytes() {
        return batches.length + (long) INDEX_BYTES * offsets.length;
    }

    /// The batch of the wanted record at `from`. Null if it lacks that or a further wanted record within its offsets,
    /// which would be taken for deleted.
    ///
    /// @param wanted in the order of offsets
    @Nullable
    RecordBatch batchOf(List<RecordFacts> wanted, int from) {
        long offset = wanted.get(from).offset();
        int at =
                offset < offsets[0] || offset > offsets[offsets.length - 1] ? -1 : Arrays.binarySearch(offsets, offset);
        if (at < 0) {
            return null;
        }
        var batch = RecordBatch.at(ByteBuffer.wrap(batches).position(positions[at]));
        for (int i = from + 1; i < wanted.size() && wanted.get(i).offset() <= batch.lastOffset(); i++) {
            at = Arrays.binarySearch(offsets, at, offsets.length, wanted.get(i).offset());
            if (at < 0) {
                return null;
            }
        }
        return batch;
    }
}
