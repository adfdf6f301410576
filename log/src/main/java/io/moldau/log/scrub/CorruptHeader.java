package io.moldau.log.scrub;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Restores a header field that no checksum covers: the base offset, length, leader epoch or magic byte.
final class CorruptHeader {

    private CorruptHeader() {}

    /// Null unless the range is one batch with a valid checksum and one wrong field.
    static @Nullable ByteBuffer corrected(LogSegment segment, Damage range, LeaderEpochHistory epochs)
            throws IOException {
        int size = range.toPosition() - range.fromPosition();
        var header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
        if (size < RecordBatch.HEADER_SIZE
                || segment.file().read(header, range.fromPosition()) < RecordBatch.HEADER_SIZE
                || !FilePayload.isCrcValid(segment.file()::read, range.fromPosition(), size)) {
            return null;
        }
        RecordBatch batch = new RecordBatch().wrapHeader(header.flip(), 0);
        int length = size - RecordBatch.LOG_OVERHEAD;
        if (header.getInt(RecordBatch.LENGTH_OFFSET) != length) {
            header.putInt(RecordBatch.LENGTH_OFFSET, length);
        } else if (batch.magic() != RecordBatch.MAGIC_V2) {
            header.put(RecordBatch.MAGIC_OFFSET, RecordBatch.MAGIC_V2);
        } else if (indexedOffset(segment, batch, range) instanceof Long offset) {
            batch.setBaseOffset(offset);
        } else if (!fits(batch, batch.baseOffset(), range) && size < segment.sizeInBytes()) {
            // A whole file with other offsets may be another segment's.
            batch.setBaseOffset(onlyOffsetThatFits(batch, range));
        } else if (hasEpochOutOfOrder(batch, range, epochs)) {
            header.putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, epochs.epochForOffset(batch.lastOffset()));
        } else if (!contradictsIndex(segment, batch, range)) {
            return null;
        }
        return belongsInto(range, batch, epochs) ? header : null;
    }

    /// Whether the fields that no checksum covers are possible there.
    static boolean belongsInto(Damage range, RecordBatch batch, LeaderEpochHistory epochs) {
        // By the last offset, since the history begins at the log start, which can lie within the batch.
        int epoch = epochs.epochForOffset(batch.lastOffset());
        boolean deleted = epochs.epochForOffset(range.toOffset()) >= 0 && batch.partitionLeaderEpoch() >= 0;
        return batch.magic() == RecordBatch.MAGIC_V2
                && fits(batch, batch.baseOffset(), range)
                && (epoch >= 0 ? epoch == batch.partitionLeaderEpoch() : deleted);
    }

    private static boolean fits(RecordBatch batch, long baseOffset, Damage range) {
        return range.holds(baseOffset) && range.holds(baseOffset + batch.lastOffsetDelta());
    }

    // Nothing shows which is wrong, so the batch stays as it is. Within one gap, the order of records is the same.
    private static boolean contradictsIndex(LogSegment segment, RecordBatch batch, Damage range) throws IOException {
        return segment.entries().at(range.fromPosition()) instanceof LogSegment.IndexEntry entry
                && entry.lastOffset() != batch.lastOffset()
                && !segment.isInTimeIndex(entry.lastOffset(), batch.maxTimestamp());
    }

    /// The base offset by the offset index, if it differs in one bit. Where the batch's own fits too, the entry could
    /// be what is corrupt, so the time index must agree.
    private static @Nullable Long indexedOffset(LogSegment segment, RecordBatch batch, Damage range)
            throws IOException {
        var entry = segment.entries().at(range.fromPosition());
        if (entry == null) {
            return null;
        }
        long offset = entry.lastOffset() - batch.lastOffsetDelta();
        return Long.bitCount(offset ^ batch.baseOffset()) == 1
                        && fits(batch, offset, range)
                        && (!fits(batch, batch.baseOffset(), range)
                                || segment.isInTimeIndex(entry.lastOffset(), batch.maxTimestamp()))
                ? offset
                : null;
    }

    /// Among those that differ in one bit; -1 if none or several do.
    private static long onlyOffsetThatFits(RecordBatch batch, Damage range) {
        long[] candidates = IntStream.range(0, Long.SIZE)
                .mapToLong(bit -> batch.baseOffset() ^ (1L << bit))
                .filter(offset -> fits(batch, offset, range))
                .toArray();
        return candidates.length == 1 ? candidates[0] : -1;
    }

    /// An epoch between those of its neighbors could be right, and the history or the offset wrong.
    private static boolean hasEpochOutOfOrder(RecordBatch batch, Damage range, LeaderEpochHistory epochs) {
        int previous = epochs.epochForOffset(range.fromOffset() - 1);
        int lowest = Math.max(0, previous >= 0 ? previous : epochs.epochForOffset(batch.lastOffset()));
        return batch.partitionLeaderEpoch() < lowest
                || batch.partitionLeaderEpoch() > epochs.epochForOffset(range.toOffset());
    }
}
