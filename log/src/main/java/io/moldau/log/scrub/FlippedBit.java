package io.moldau.log.scrub;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores one flipped bit in the checksummed part of a batch, where the checksum locates it.
final class FlippedBit {

    /// Other corruption passes for one bit with a chance of the batch's bits in 2^32, here at most 1 in 8,192.
    private static final int MAX_BATCH_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(FlippedBit.class);

    private FlippedBit() {}

    /// The whole batch; null unless the range is one batch and nothing else is wrong with it.
    static @Nullable ByteBuffer corrected(LogSegment segment, Damage range, LeaderEpochHistory epochs)
            throws IOException {
        int size = range.toPosition() - range.fromPosition();
        long bit = size > MAX_BATCH_BYTES
                ? -1
                : CorruptBatch.flippedBit(segment.file(), range.fromPosition(), range.toPosition());
        if (bit < 0) {
            return null;
        }
        var bytes = ByteBuffer.allocate(size);
        segment.file().read(bytes, range.fromPosition());
        int index = (int) (bit / Byte.SIZE);
        bytes.put(index, (byte) (bytes.get(index) ^ (1 << (bit % Byte.SIZE)))).flip();
        RecordBatch batch = new RecordBatch().wrapHeader(bytes, 0);
        if (bytes.remaining() != size
                || batch.sizeInBytes() != size
                || !CorruptHeader.belongsInto(range, batch, epochs)
                || !RecordBatch.at(bytes).isCrcValid()) {
            return null;
        }
        LOG.warn(
                "No replica has a corrupt batch, but its checksum locates one flipped bit file={} position={}",
                segment.path(),
                range.fromPosition() + index);
        return bytes;
    }
}
