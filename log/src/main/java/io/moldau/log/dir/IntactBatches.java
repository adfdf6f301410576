package io.moldau.log.dir;

import io.moldau.log.PartitionLog;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.recovery.OffsetFile;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Reads the batches of a [CorruptLog] that continue its new copy. A record with the same offset and leader epoch
/// proves that two logs agree up to it. So the copy becomes a prefix of the old log, which the leader checks at the
/// next fetch as it does for any returning follower.
final class IntactBatches {

    static final ByteBuffer NONE = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private static final int READ_BYTES = 1 << 20;

    /// The batches are held on the heap.
    private static final int MAX_BATCH_BYTES = 16 << 20;

    private IntactBatches() {}

    /// @param offset where the copy ends
    /// @return whole batches from that offset on; empty if the folder has none that are known to fit
    static ByteBuffer read(LogStorage storage, CorruptLog old, PartitionLog copy, long offset) throws IOException {
        var bases = new TreeSet<>(List.of(-1L, Long.MAX_VALUE));
        storage.list(old.path()).forEach(name -> bases.add(SegmentFiles.offsetOf(name, SegmentFiles.LOG)));
        long base = bases.headSet(offset, true).last();
        // Either log could have a value whose tombstone the other has dropped.
        long expiredBelow = Math.max(copy.expiredBelow(), OffsetFile.EXPIRED.read(storage, old.path()));
        boolean isEmpty = offset == copy.view().localLogStartOffset();
        // A copy learns only with its first records which tombstones the leader has dropped.
        if (base < 0 || offset < expiredBelow || (isEmpty && copy.config().compact())) {
            return NONE;
        }
        int lastEpoch = isEmpty ? -1 : copy.epochForOffset(offset - 1);
        LeaderEpochHistory stored = StoredEpochs.read(storage, old.path());
        boolean isPrefix = isEmpty || (lastEpoch >= 0 && lastEpoch == stored.epochForOffset(offset - 1));
        // The checkpoint can lack the latest epochs. A batch of the copy's last epoch does not need it.
        Predicate<RecordBatch> hasFittingEpoch = batch -> batch.partitionLeaderEpoch() >= 0
                && batch.partitionLeaderEpoch() == (isPrefix ? stored.epochForOffset(batch.lastOffset()) : lastEpoch);
        LogSegment segment = LogSegment.open(storage, old.path(), base, old.setAsideMs());
        try {
            long end = bases.tailSet(offset, false).first();
            int position = SegmentCheck.find(segment, offset, segment.sizeInBytes(), end)
                    .position();
            return fitting(readFrom(segment, position), offset, hasFittingEpoch, old.highWatermark());
        } finally {
            segment.release();
        }
    }

    private static ByteBuffer readFrom(LogSegment segment, int position) throws IOException {
        var header = segment.headers(ByteBuffer.allocate(RecordBatch.HEADER_SIZE));
        if (!header.moveTo(position, segment.sizeInBytes()) || header.sizeInBytes() > MAX_BATCH_BYTES) {
            return NONE;
        }
        var bytes = ByteBuffer.allocate(Math.clamp(READ_BYTES, header.sizeInBytes(), segment.sizeInBytes() - position));
        segment.file().read(bytes, position);
        return bytes.flip();
    }

    /// No checksum covers the offset and the epoch of a batch. The leader may have discarded uncommitted batches, so
    /// of those only the one that it has just failed to read is taken.
    private static ByteBuffer fitting(
            ByteBuffer bytes, long offset, Predicate<RecordBatch> hasFittingEpoch, long highWatermark) {
        int end = 0;
        long next = offset;
        var batches = new RecordBatches(bytes.duplicate());
        while ((end == 0 || next < highWatermark) && batches.tryNext() == RecordBatches.Step.BATCH) {
            RecordBatch batch = batches.batch();
            if (!batch.isCrcValid() || batch.baseOffset() != next || !hasFittingEpoch.test(batch)) {
                break;
            }
            next = batch.nextOffset();
            end = batches.nextPosition();
        }
        return bytes.slice(0, end);
    }
}
