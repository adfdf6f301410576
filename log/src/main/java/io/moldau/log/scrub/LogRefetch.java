package io.moldau.log.scrub;

import io.moldau.log.clean.CleaningPace;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.producer.EndTransactionMarker;
import io.moldau.log.recovery.ControlBatches;
import io.moldau.log.recovery.SegmentGaps;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.Replacement;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Fetches replacements for all closed segments of a log from one other replica, for a corrupt range that the two have
/// [compacted differently][Mending.Outcome#COMPACTED_DIFFERENTLY]. The replica keeps its role and its data meanwhile.
/// Like compaction, it merges small segments.
///
/// Used once, by one thread, which must be the only one that replaces segments of the log.
public final class LogRefetch implements Closeable {

    private final SegmentedLog log;
    private final SegmentSet view;
    private final int segmentBytes;
    private final int indexIntervalBytes;
    private final FetchedBatches batches;

    private final List<Replacement> replacements = new ArrayList<>();
    private LeaderEpochHistory epochs = LeaderEpochHistory.EMPTY;

    /// The first offset of each producer's open transaction, the oldest first.
    private final SequencedMap<Long, Long> transactions = new LinkedHashMap<>();

    /// @param source a single replica
    public LogRefetch(
            SegmentedLog log,
            SegmentSet view,
            int segmentBytes,
            int indexIntervalBytes,
            SoundRecords source,
            CleaningPace pace) {
        this.log = log;
        this.view = view;
        this.segmentBytes = segmentBytes;
        this.indexIntervalBytes = indexIntervalBytes;
        this.batches = new FetchedBatches(log, source, view.localLogStartOffset(), indexIntervalBytes, pace);
    }

    /// The oldest first.
    public List<Replacement> replacements() {
        return List.copyOf(replacements);
    }

    /// Where the fetched batches show leader epochs to begin.
    public LeaderEpochHistory epochs() {
        return epochs;
    }

    /// @return whether all replacements are complete and fsynced
    /// @throws IOException if the disk fails or is full
    public boolean fetch() throws IOException {
        List<LogSegment> segments = view.segments();
        int closed = segments.size() - 1;
        int at = 0;
        while (at < closed && view.endOf(at) <= view.localLogStartOffset()) {
            at++;
        }
        while (at < closed) {
            long next = segments.get(at).baseOffset();
            LogSegment target = log.createCleaned(next);
            var old = new ArrayList<LogSegment>();
            replacements.add(new Replacement(old, target));
            do {
                old.add(segments.get(at));
                next = batches.append(next, view.endOf(at), target, batch -> fetched(batch, target));
                if (next == FetchedBatches.NOT_FETCHED) {
                    return false;
                }
                at++;
            } while (at < closed
                    && target.sizeInBytes() + (long) segments.get(at).sizeInBytes() <= segmentBytes
                    && target.canHold(view.endOf(at) - 1));
            finish(target, next, view.endOf(at - 1));
        }
        return !replacements.isEmpty();
    }

    private void fetched(RecordBatch batch, LogSegment target) throws IOException {
        if (batch.partitionLeaderEpoch() > epochs.latestEpoch()) {
            epochs = epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
        }
        indexAborts(batch, target);
    }

    /// This replica's index does not apply: compaction drops an entry together with the transaction's records.
    private void indexAborts(RecordBatch batch, LogSegment target) throws IOException {
        if (!batch.isControl()) {
            if (batch.isTransactional()) {
                transactions.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
            return;
        }
        EndTransactionMarker marker = ControlBatches.marker(batch);
        Long first = transactions.remove(batch.producerId());
        if (marker != null && !marker.commit() && first != null) {
            target.addAborted(
                    new CompletedTransaction(batch.producerId(), first, batch.lastOffset(), true),
                    transactions.isEmpty()
                            ? batch.nextOffset()
                            : transactions.firstEntry().getValue());
        }
    }

    /// Where the source has compacted a segment's last batch away, a header takes its place, as in compaction: recovery
    /// takes a gap between segments for a loss, unless Kafka left it.
    private void finish(LogSegment target, long next, long endOffset) throws IOException {
        if (next < endOffset
                && target.canHold(endOffset - 1)
                && !SegmentGaps.allowsBefore(view.storage(), view.directory(), endOffset)) {
            ByteBuffer header = new BatchBuilder()
                    .baseOffset(endOffset - 1)
                    .partitionLeaderEpoch(
                            Math.max(epochs.latestEpoch(), view.leaderEpochs().epochForOffset(endOffset - 1)))
                    .build();
            target.index(RecordBatch.at(header), target.sizeInBytes(), indexIntervalBytes);
            FetchedBatches.write(target, header);
        }
        target.becomeInactive();
        target.force();
    }

    /// Deletes what has not become part of the log. The first goes last: recovery would take the others without it.
    @Override
    public void close() throws IOException {
        boolean committed =
                !replacements.isEmpty() && !replacements.getFirst().cleaned().isUnfinished();
        for (int i = replacements.size() - 1; i >= 0; i--) {
            LogSegment segment = replacements.get(i).cleaned();
            if (committed) {
                segment.discardCleaned();
                continue;
            }
            if (i == 0 && view.storage().exists(view.directory())) {
                view.storage().syncDirectory(view.directory());
            }
            segment.deleteFiles();
        }
    }
}
