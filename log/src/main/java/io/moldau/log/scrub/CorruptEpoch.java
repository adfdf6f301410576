package io.moldau.log.scrub;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.segment.FilePayload;
import io.moldau.log.storage.LogFile;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Restores a batch's leader epoch, which no checksum covers, from the log's epoch history.
final class CorruptEpoch {

    private CorruptEpoch() {}

    /// The header with the right epoch. Null unless the range is one batch of which nothing else is corrupt.
    static @Nullable ByteBuffer correctedHeader(LogFile file, Damage damage, LeaderEpochHistory epochs)
            throws IOException {
        int size = damage.toPosition() - damage.fromPosition();
        var header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
        if (size < RecordBatch.HEADER_SIZE
                || file.read(header, damage.fromPosition()) < RecordBatch.HEADER_SIZE
                || header.getInt(RecordBatch.LENGTH_OFFSET) != size - RecordBatch.LOG_OVERHEAD
                || header.get(RecordBatch.MAGIC_OFFSET) != RecordBatch.MAGIC_V2) {
            return null;
        }
        RecordBatch batch = new RecordBatch().wrapHeader(header.flip(), 0);
        int epoch = epochs.epochForOffset(batch.baseOffset());
        int previous = epochs.epochForOffset(damage.fromOffset() - 1);
        // An epoch between those of its neighbors could be right, and the history or the offset wrong.
        boolean outOfOrder = batch.partitionLeaderEpoch()
                        < Math.max(0, previous >= 0 ? previous : epochs.epochForOffset(damage.fromOffset()))
                || batch.partitionLeaderEpoch() > epochs.epochForOffset(damage.toOffset());
        if (epoch < 0 || !outOfOrder || !damage.holds(batch.baseOffset()) || !damage.holds(batch.lastOffset())) {
            return null;
        }
        try {
            return batch.crc() == batch.computeCrc(new FilePayload(file::read, damage.fromPosition(), size))
                    ? header.putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, epoch)
                    : null;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
