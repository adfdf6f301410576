package io.moldau.log.scrub;

import io.moldau.log.clean.CleaningPace;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerStates;
import io.moldau.log.recovery.BatchScan;
import io.moldau.log.recovery.ControlBatches;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives the transaction index of a closed segment from its batches and the producer snapshot before it.
///
/// A compaction, a missing snapshot or a corrupt batch can change the result, and a wrong index would deliver aborted
/// records. So it counts only if it has the digest that memory holds of the old index. Used once, by one thread.
final class AbortReplay implements BatchScan.Visitor {

    private static final Logger LOG = LoggerFactory.getLogger(AbortReplay.class);

    private static final int PACE_BYTES = 256 << 10;

    enum Result {
        SAME_INDEX,
        FAILED,
        /// The pace ended it.
        STOPPED
    }

    private final LogSegment target;
    private final long indexedUpTo;
    private final CleaningPace pace;
    private ProducerStates states = new ProducerStates();
    private long unpacedBytes;
    private boolean stopped;

    /// @param indexedUpTo the target already has the aborts whose marker is below this offset
    AbortReplay(LogSegment target, long indexedUpTo, CleaningPace pace) {
        this.target = target;
        this.indexedUpTo = indexedUpTo;
        this.pace = pace;
    }

    Result run(SegmentSet log, LogSegment source) throws IOException {
        try {
            byte[] snapshot = log.producerSnapshotBefore(log.segments().indexOf(source));
            if (snapshot != null) {
                states = ProducerSnapshot.parse(snapshot, 0, Long.MAX_VALUE).orElse(states);
            }
            BatchScan.streaming().scan(source, 0, source.sizeInBytes(), true, this);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            LOG.debug("A replay of transactions ended at a read error file={}", source.path(), e);
        } catch (MalformedMessageException e) {
            LOG.debug("A replay of transactions ended at a malformed marker file={}", source.path(), e);
        }
        if (stopped) {
            return Result.STOPPED;
        }
        return digestOf(target) == digestOf(source) ? Result.SAME_INDEX : Result.FAILED;
    }

    /// Reads no file.
    private static long digestOf(LogSegment segment) throws IOException {
        return segment.transactionIndex().digest(Long.MAX_VALUE);
    }

    @Override
    public boolean visit(RecordBatch batch, int position) throws IOException {
        var marker = ControlBatches.marker(batch);
        if (batch.hasProducerId() && (batch.isControl() ? marker != null : batch.isTransactional())) {
            var completed = states.append(batch, marker);
            if (completed != null && completed.aborted() && completed.lastOffset() >= indexedUpTo) {
                target.addAborted(completed, states.lastStableOffsetAfter(completed));
            }
            // Ended transactions would otherwise stay in memory.
            states.onHighWatermark(batch.nextOffset());
        }
        unpacedBytes += batch.sizeInBytes();
        if (unpacedBytes >= PACE_BYTES) {
            stopped = !pace.spent(unpacedBytes);
            unpacedBytes = 0;
        }
        return !stopped;
    }
}
