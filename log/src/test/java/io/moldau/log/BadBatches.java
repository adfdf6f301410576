package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;

/// Batches with a valid checksum whose header does not match their records.
public final class BadBatches {
    private BadBatches() {}

    /// Records with one-byte keys `a`, `b`, ... and these timestamps.
    public static ByteBuffer valid(Compression codec, long... timestamps) {
        var builder = new BatchBuilder().compression(codec);
        for (int i = 0; i < timestamps.length; i++) {
            builder.append(timestamps[i], new byte[] {(byte) ('a' + i)}, new byte[] {'v'});
        }
        return builder.build();
    }

    public static ByteBuffer withMaxTimestamp(ByteBuffer batch, long timestamp) {
        return withChecksum(batch.putLong(RecordBatch.MAX_TIMESTAMP_OFFSET, timestamp));
    }

    public static ByteBuffer withCount(ByteBuffer batch, int count) {
        return withChecksum(batch.putInt(RecordBatch.RECORD_COUNT_OFFSET, count)
                .putInt(RecordBatch.LAST_OFFSET_DELTA_OFFSET, count - 1));
    }

    /// One uncompressed record whose key is longer than the record.
    public static ByteBuffer keyTooLong(long timestamp) {
        return withChecksum(valid(Compression.NONE, timestamp).put(RecordBatch.RECORDS_OFFSET + 4, (byte) 0x7E));
    }

    /// Says gzip, and is not.
    public static ByteBuffer notGzip(long timestamp) {
        return withChecksum(valid(Compression.GZIP, timestamp).put(RecordBatch.RECORDS_OFFSET, (byte) 0x7E));
    }

    public static ByteBuffer withChecksum(ByteBuffer batch) {
        return batch.putInt(RecordBatch.CRC_OFFSET, (int) RecordBatch.at(batch).computeCrc());
    }

    /// Stores the batch unchecked, as a follower does with whatever its leader has.
    public static void store(PartitionLog log, ByteBuffer batch) {
        RecordBatch view = RecordBatch.at(batch);
        view.setBaseOffset(log.logEndOffset());
        view.setPartitionLeaderEpoch(Math.max(0, log.view().latestEpoch()));
        assertThat(log.appendAsFollower(batch)).isEqualTo(view.sizeInBytes());
    }
}
