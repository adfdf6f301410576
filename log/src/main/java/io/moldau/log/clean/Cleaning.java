package io.moldau.log.clean;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.recovery.BatchScan;
import io.moldau.log.recovery.ControlBatches;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.RecordScanner;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One compaction of one log: reads the part that no compaction has seen and notes the newest offset of each key, then
/// writes all segments up to there anew, without what later records make superfluous, group by group. Each group takes
/// its place in the log as soon as it is whole.
///
/// Used once, by one thread, which reads and writes files all the time; the log is appended to meanwhile.
public final class Cleaning {

    private static final Logger LOG = LoggerFactory.getLogger(Cleaning.class);
    private static final int PACE_BYTES = 64 << 10;

    /// Buffers that outlive one compaction. Belongs to one of them at a time.
    public static final class Workspace {
        private final int ioBytes;
        private final BatchScan scan;
        private final ByteBuffer output;
        private final ByteBuffer scratch = ByteBuffer.allocateDirect(4096);

        public Workspace(int ioBytes) {
            this.ioBytes = ioBytes;
            this.scan = BatchScan.streaming(ioBytes / 2);
            this.output = ByteBuffer.allocateDirect(ioBytes / 2);
        }

        public int ioBytes() {
            return ioBytes;
        }
    }

    /// What compaction needs of the topic's settings.
    public record Settings(long deleteRetentionMs, int segmentBytes, int segmentIndexBytes, int indexIntervalBytes) {}

    /// How it ended.
    public sealed interface Result {

        /// The log is compacted up to `upTo`; less than was asked for if there are too many keys for the memory.
        record Done(long upTo, CleaningStats stats, Expiry.Deferred deferred) implements Result {}

        /// The log was cut or deleted meanwhile, or the pace ended it. What was finished by then counts.
        record Ended() implements Result {}
    }

    private static final Result ENDED = new Result.Ended();

    private final SegmentedLog log;
    private final PinnedSegments pinned;
    private final SegmentSet view;
    private final Settings config;
    private final Workspace workspace;
    private final CleaningPace pace;
    private final long nowMs;
    private final OffsetMap newest;
    private final RecordScanner reader;
    private final Function<LogSegment, BatchScan.Visitor> offsetChecks;
    private final RecordKey key = new RecordKey();
    private boolean unreadableReported;
    private long previousBatchOffset = -1;

    private boolean ended;
    private long unpaced;
    private long bytesRead;
    private long bytesWritten;
    private long bytesBefore;
    private long bytesAfter;

    /// @param offsetChecks for one scan of a segment: rejects a batch whose base offset is corrupt
    /// @param nowMs the wall clock, against which the age of tombstones is measured
    public Cleaning(
            SegmentedLog log,
            PinnedSegments pinned,
            Settings config,
            RecordScanner reader,
            Function<LogSegment, BatchScan.Visitor> offsetChecks,
            CleanerConfig cleaner,
            Workspace workspace,
            CleaningPace pace,
            long nowMs) {
        this.log = log;
        this.pinned = pinned;
        this.view = pinned.view();
        this.config = config;
        this.workspace = workspace;
        this.pace = pace;
        this.reader = reader;
        this.offsetChecks = offsetChecks;
        this.nowMs = nowMs;
        this.newest = new OffsetMap(cleaner.mapBytes(), cleaner.mapLoadFactor());
    }

    /// @param firstDirty where the part begins that no compaction has seen
    /// @param upTo where to end, at the beginning of a segment
    /// @param beforeExpiry stores the offset below which tombstones and markers are about to be dropped
    /// @throws IOException if the log cannot be read, or the new files cannot be written; the log is as before, or
    ///     compacted in part
    /// @throws CorruptLogException if a batch is damaged
    public Result run(long firstDirty, long upTo, Expiry expiry, LongConsumer beforeExpiry) throws IOException {
        long knownUpTo = noteKeys(firstDirty, upTo, false);
        if (ended) {
            return ENDED;
        }
        var filter = new BatchFilter(
                newest, knownUpTo, view.lastBatches(), config.deleteRetentionMs(), nowMs, expiry, reader);
        var transactions = new CleanedTransactions(new AbortsByStart(pinned.remaining()));
        for (var group : groups(knownUpTo)) {
            if (!rewrite(group, filter, transactions, beforeExpiry)) {
                return ENDED;
            }
            pinned.releaseFirst(group.size());
        }
        return new Result.Done(
                knownUpTo,
                new CleaningStats(
                        bytesRead, bytesWritten, bytesBefore, bytesAfter, newest.size(), newest.utilization()),
                filter.deferred());
    }

    // ---- keys

    /// @return up to where the keys are known: `upTo`, or where the memory was full
    private long noteKeys(long firstDirty, long upTo, boolean verifyFirst) throws IOException {
        var keys = new Keys(firstDirty, upTo, new CleanedTransactions(new AbortsByStart(view.segments())), verifyFirst);
        var segments = view.segments();
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < upTo; i++) {
            if (segments.get(i + 1).baseOffset() <= firstDirty) {
                continue;
            }
            var segment = segments.get(i);
            int from = Math.max(0, segment.positionOf(firstDirty, segment.sizeInBytes(), workspace.scratch));
            scan(segment, from, keys);
            if (keys.tainted) {
                // Keys of a batch that nobody can read must not replace older records. Reading each batch twice
                // prevents that, and only logs with such a batch pay for it.
                newest.clear();
                return noteKeys(firstDirty, upTo, true);
            }
            if (ended || keys.full) {
                break;
            }
        }
        return keys.upTo;
    }

    private final class Keys implements BatchScan.Visitor {
        private final long from;
        private final CleanedTransactions transactions;
        private long upTo;
        private final boolean verifyFirst;
        private boolean full;
        private boolean tainted;

        Keys(long from, long upTo, CleanedTransactions transactions, boolean verifyFirst) {
            this.verifyFirst = verifyFirst;
            this.from = from;
            this.upTo = upTo;
            this.transactions = transactions;
        }

        @Override
        public boolean visit(RecordBatch batch, int position) throws IOException {
            bytesRead += batch.sizeInBytes();
            if (!goOn(batch.sizeInBytes())) {
                return false;
            }
            if (batch.isControl()) {
                transactions.endsEmptyTransaction(batch, ControlBatches.marker(batch));
                // Only the rewrite needs them.
                transactions.takeKept();
            } else if (!transactions.isAborted(batch)) {
                note(batch);
            }
            return !full && !tainted;
        }

        private void note(RecordBatch batch) {
            boolean noted = false;
            try (reader) {
                if (verifyFirst) {
                    reader.verify(batch, workspace.scan.payload());
                }
                var records = reader.open(batch, workspace.scan.payload());
                while (records.next()) {
                    var bytes = key.of(records);
                    if (bytes != null && !full && records.offset() >= from) {
                        noted = true;
                        if (!newest.put(bytes, records.offset())) {
                            full = true;
                            upTo = records.offset();
                        }
                    }
                }
            } catch (MalformedMessageException e) {
                // The filter finds the same, and reports it.
                tainted = noted && !verifyFirst;
            }
        }
    }

    // ---- segments

    private List<List<LogSegment>> groups(long upTo) throws IOException {
        var segments = view.segments();
        var seen = new ArrayList<SegmentGroups.Segment>();
        for (int i = 0; i + 1 < segments.size() && segments.get(i).baseOffset() < upTo; i++) {
            var segment = segments.get(i);
            segment.loadIndexes(workspace.scratch);
            seen.add(new SegmentGroups.Segment(
                    segment.baseOffset(),
                    segments.get(i + 1).baseOffset(),
                    segment.sizeInBytes(),
                    Math.max(segment.offsetIndexSizeInBytes(), segment.timeIndexSizeInBytes())));
        }
        return new SegmentGroups(config.segmentBytes(), config.segmentIndexBytes())
                .of(seen).stream()
                        .map(group -> segments.subList(group.from(), group.to()))
                        .toList();
    }

    /// @return false if nothing more is to be done
    private boolean rewrite(
            List<LogSegment> group, BatchFilter filter, CleanedTransactions transactions, LongConsumer beforeExpiry)
            throws IOException {
        var cleaned = log.createCleaned(group.getFirst().baseOffset());
        boolean used = false;
        try {
            var writer = new Writer(cleaned, filter, transactions);
            for (var segment : group) {
                writer.lastBatchEnds = segment == group.getLast() ? segment.sizeInBytes() : -1;
                scan(segment, 0, writer);
                if (ended) {
                    return false;
                }
            }
            if (group.size() == 1 && !writer.changed) {
                return true;
            }
            writer.finish();
            beforeExpiry.accept(filter.expiredBelow());
            if (!log.replace(view, group, cleaned)) {
                return false;
            }
            used = true;
            for (var segment : group) {
                bytesBefore += segment.sizeInBytes();
            }
            bytesAfter += cleaned.sizeInBytes();
            return true;
        } finally {
            if (!used) {
                discard(cleaned);
            }
        }
    }

    private void discard(LogSegment cleaned) {
        try {
            cleaned.discardCleaned();
        } catch (IOException e) {
            // The next start deletes it, if the directory is there at all.
            LOG.info(
                    "Could not delete the files of an unfinished compaction file={} reason={}",
                    cleaned.path(),
                    e.toString());
        }
    }

    private final class Writer implements BatchScan.Visitor {
        private final LogSegment target;
        private final BatchFilter filter;
        private final CleanedTransactions transactions;
        private final CleanedOutput output;
        private int lastBatchEnds;
        private boolean changed;

        Writer(LogSegment target, BatchFilter filter, CleanedTransactions transactions) {
            this.target = target;
            this.output = new CleanedOutput(target, workspace.output, config.indexIntervalBytes(), size -> {
                bytesWritten += size;
                unpaced += size;
            });
            this.filter = filter;
            this.transactions = transactions;
        }

        @Override
        public boolean visit(RecordBatch batch, int position) throws IOException {
            int size = batch.sizeInBytes();
            bytesRead += size;
            // Something has to say where the segment ends: recovery takes a gap for a loss.
            boolean last = position + size == lastBatchEnds;
            boolean keepsHeader = last || beginsEpoch(batch) || endsEpoch(batch);
            previousBatchOffset = batch.baseOffset();
            var payload = workspace.scan.payload();
            BatchFilter.Outcome outcome;
            if (batch.isControl()) {
                boolean empty = transactions.endsEmptyTransaction(batch, ControlBatches.marker(batch));
                outcome = filter.marker(batch, empty, keepsHeader);
                indexKeptAborts();
            } else {
                outcome = filter.records(batch, payload, transactions.isAborted(batch), keepsHeader);
            }
            switch (outcome) {
                case BatchFilter.Outcome.Drop ignored -> changed = true;
                case BatchFilter.Outcome.Keep ignored -> output.append(batch, payload);
                case BatchFilter.Outcome.Unreadable(String reason) -> {
                    reportUnreadable(batch, reason);
                    output.append(batch, payload);
                }
                case BatchFilter.Outcome.Rewrite(ByteBuffer bytes) -> {
                    changed = true;
                    var rewritten = RecordBatch.at(bytes);
                    output.append(rewritten, rewritten.payload());
                }
                case BatchFilter.Outcome.Filter retained -> {
                    changed = true;
                    output.beginBatch(size);
                    output.endBatch(filter.writeRetained(batch, payload, retained, output));
                }
            }
            target.limitUnsavedEntries();
            return goOn(size);
        }

        /// Followers and recovery derive the leader epochs from the batches. As a leader, a replica with a missing
        /// epoch would have followers truncate committed records, and one with a late start would let them keep
        /// divergent records. That also holds at the log start, where only epoch 0 has no predecessor.
        ///
        /// Kafka and earlier releases compact an epoch's first batch away, so the first that is left counts.
        private boolean beginsEpoch(RecordBatch batch) {
            int epoch = batch.partitionLeaderEpoch();
            return epoch > 0 && view.leaderEpochs().startOffsetOf(epoch) > previousBatchOffset;
        }

        /// It proves how far the epoch reached. A leader has followers truncate what lies in a gap after it, and that
        /// could be a committed tombstone or marker.
        private boolean endsEpoch(RecordBatch batch) {
            int epoch = batch.partitionLeaderEpoch();
            return epoch >= 0 && view.leaderEpochs().epochForOffset(batch.nextOffset()) > epoch;
        }

        private void indexKeptAborts() throws IOException {
            for (var entry : transactions.takeKept()) {
                target.addAborted(
                        new CompletedTransaction(entry.producerId(), entry.firstOffset(), entry.lastOffset(), true),
                        entry.lastStableOffset());
            }
        }

        void finish() throws IOException {
            output.flush();
            target.becomeInactive();
            target.force();
        }
    }

    private void reportUnreadable(RecordBatch batch, String reason) {
        if (!unreadableReported) {
            unreadableReported = true;
            LOG.warn(
                    "Compaction keeps a batch that it cannot read, and all later tombstones, until the batch"
                            + " is deleted partition={} offsets={}-{} reason={}",
                    log.topicPartition(),
                    batch.baseOffset(),
                    batch.lastOffset(),
                    reason);
        }
    }

    private boolean goOn(int bytes) {
        unpaced += bytes;
        if (unpaced >= PACE_BYTES) {
            takeBreath();
        }
        return !ended;
    }

    private void takeBreath() {
        // A log that has released its newest segment was deleted or truncated, and its disk space may be needed.
        ended |= !pace.spent(unpaced) || view.segments().getLast().hasOneReference();
        unpaced = 0;
    }

    private void scan(LogSegment segment, int from, BatchScan.Visitor visitor) throws IOException {
        int size = segment.sizeInBytes();
        var walk = new Walk(offsetChecks.apply(segment), visitor);
        try {
            int end = workspace.scan.scan(segment, from, size, true, walk);
            if (end < size && !walk.stopped) {
                throw new CorruptLogException("The batch at byte " + end + " of '" + segment.path() + "' is corrupt");
            }
            takeBreath();
        } catch (MalformedMessageException e) {
            throw new CorruptLogException("A batch of '" + segment.path() + "' is corrupt: " + e.getMessage());
        }
    }

    private static final class Walk implements BatchScan.Visitor {
        private final BatchScan.Visitor check;
        private final BatchScan.Visitor visitor;
        private boolean stopped;

        Walk(BatchScan.Visitor check, BatchScan.Visitor visitor) {
            this.check = check;
            this.visitor = visitor;
        }

        @Override
        public boolean visit(RecordBatch batch, int position) throws IOException {
            if (!check.visit(batch, position)) {
                return false;
            }
            stopped = !visitor.visit(batch, position);
            return !stopped;
        }
    }
}
