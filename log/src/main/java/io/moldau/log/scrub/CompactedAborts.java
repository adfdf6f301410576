package io.moldau.log.scrub;

import io.moldau.log.clean.CleaningPace;
import io.moldau.log.producer.ActiveProducer;
import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.recovery.BatchScan;
import io.moldau.log.recovery.ControlBatches;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives the transaction index of a compacted segment from all batches of the log up to its end, as a start does.
///
/// The old entries can name batches that compaction has removed, so no digest confirms the result. It covers every
/// aborted batch that is left, if all batches are intact and in order. Used once, by one thread.
final class CompactedAborts implements BatchScan.Visitor {

    private static final Logger LOG = LoggerFactory.getLogger(CompactedAborts.class);

    private static final int PACE_BYTES = 256 << 10;

    private final LogSegment target;
    private final CleaningPace pace;

    /// The first offsets of open transactions by producer id, lowest first.
    private final SequencedMap<Long, Long> open = new LinkedHashMap<>();

    private long nextOffset;
    private long unpacedBytes;
    private boolean stopped;

    CompactedAborts(LogSegment target, CleaningPace pace) {
        this.target = target;
        this.pace = pace;
    }

    /// @param source a closed segment
    Mending.Outcome run(SegmentSet log, LogSegment source) throws IOException {
        target.resetTransactionIndex();
        var scan = BatchScan.streaming();
        try {
            beginWith(log.producerSnapshotBefore(0));
            for (int i = 0; i <= log.segments().indexOf(source); i++) {
                LogSegment segment = log.segments().get(i);
                nextOffset = segment.baseOffset();
                int end = scan.scan(segment, 0, log.sizeOf(i), true, this);
                if (stopped) {
                    return Mending.Outcome.LATER;
                }
                if (end < log.sizeOf(i) || nextOffset > log.endOf(i)) {
                    return Mending.Outcome.INDEX_UNREADABLE;
                }
            }
            return Mending.Outcome.MENDED;
        } catch (DiskException e) {
            e.throwUnlessReadError();
            LOG.debug("A replay of transactions ended at a read error file={}", e.file(), e);
        } catch (MalformedMessageException e) {
            LOG.debug("A replay of transactions ended at a malformed marker directory={}", log.directory(), e);
        }
        return Mending.Outcome.INDEX_UNREADABLE;
    }

    /// A transaction can have begun in records that only the tier still has.
    private void beginWith(byte @Nullable [] snapshot) {
        if (snapshot != null) {
            ProducerSnapshot.parse(snapshot, 0, Long.MAX_VALUE).stream()
                    .flatMap(states -> states.activeProducers().stream())
                    .filter(it -> it.currentTransactionStartOffset() >= 0)
                    .sorted(Comparator.comparingLong(ActiveProducer::currentTransactionStartOffset))
                    .forEach(it -> open.put(it.producerId(), it.currentTransactionStartOffset()));
        }
    }

    @Override
    public boolean visit(RecordBatch batch, int position) throws IOException {
        if (batch.baseOffset() < nextOffset) {
            return false;
        }
        nextOffset = batch.nextOffset();
        if (batch.hasProducerId() && batch.isControl()) {
            end(batch);
        } else if (batch.hasProducerId() && batch.isTransactional()) {
            open.putIfAbsent(batch.producerId(), batch.baseOffset());
        }
        unpacedBytes += batch.sizeInBytes();
        if (unpacedBytes >= PACE_BYTES) {
            stopped = !pace.spent(unpacedBytes);
            unpacedBytes = 0;
        }
        return !stopped;
    }

    private void end(RecordBatch batch) throws IOException {
        var marker = ControlBatches.marker(batch);
        if (marker == null) {
            return;
        }
        Long firstOffset = open.remove(batch.producerId());
        if (firstOffset != null && !marker.commit() && batch.baseOffset() >= target.baseOffset()) {
            target.addAborted(
                    new CompletedTransaction(batch.producerId(), firstOffset, batch.lastOffset(), true),
                    open.isEmpty() ? nextOffset : open.firstEntry().getValue());
        }
    }
}
