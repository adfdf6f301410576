package io.moldau.ops.bench.load;

import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;

/// Where the value of a batch's first record begins. Functions.
final class Stamps {

    /// Lengths and deltas before the first value, at most.
    static final int REACH = RecordBatch.RECORDS_OFFSET + 32;

    private Stamps() {}

    /// From the beginning of the batch. For records that are not compressed and have no key.
    static int at(ByteBuffer buffer, int batchAt) {
        int at = afterVarint(buffer, batchAt + RecordBatch.RECORDS_OFFSET);
        // Attributes of the record, one byte.
        at++;
        // Timestamp and offset deltas, length of the key, length of the value.
        for (int i = 0; i < 4; i++) {
            at = afterVarint(buffer, at);
        }
        return at - batchAt;
    }

    private static int afterVarint(ByteBuffer buffer, int at) {
        int end = at;
        while (buffer.get(end) < 0) {
            end++;
        }
        return end + 1;
    }
}
