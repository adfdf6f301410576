package io.moldau.log;

import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerStates;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.producer.VerificationGuard;
import io.moldau.log.recovery.ProducerRecovery;
import io.moldau.log.recovery.SkippedRangeFile;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a log knows of its producers, and the snapshots beside its segments that remember it.
///
/// Used under the log's lock; any thread may ask for the counts, and whether the high watermark is waited for.
final class LogProducers {

    private static final Logger LOG = LoggerFactory.getLogger(LogProducers.class);

    // How much may be written before the next checkpoint saves producer states and index entries. A start after a
    // crash reads that much of every log that was being written, so it must be small with thousands of them.
    private static final int LEAST_BYTES_BETWEEN_SNAPSHOTS = 1 << 20;
    private static final int MOST_BYTES_BETWEEN_SNAPSHOTS = 64 << 20;
    // Large states are saved less often, so that snapshots stay a small share of what is written.
    private static final int RECORD_BYTES_PER_STATE_BYTE = 32;

    private final LogHome home;
    private final LogEnvironment environment;
    private ProducerStates states = new ProducerStates();
    private long firstUnstableOffset = Long.MAX_VALUE;
    private long newestSnapshot = -1;
    // The last one that was kept for being at the local start, so that only one such file stays.
    private long snapshotAtStart = -1;
    private int bytesSinceSnapshot;
    /// What is counted for the states in the node's share.
    private volatile long countedBytes;
    private volatile boolean awaitsHighWatermark;
    private volatile int count;
    private volatile int openTransactions;
    private volatile boolean missedTransaction;
    private final AtomicLong unreported = new AtomicLong(-1);

    LogProducers(LogHome home, LogEnvironment environment) {
        this.home = home;
        this.environment = environment;
    }

    ProducerStates states() {
        return states;
    }

    /// How many are known.
    int count() {
        return count;
    }

    int openTransactions() {
        return openTransactions;
    }

    /// Whether a rise of the high watermark may raise the first unstable offset.
    boolean awaitsHighWatermark() {
        return awaitsHighWatermark;
    }

    /// The first offset of the earliest transaction that is open or ended behind the high watermark, as
    /// [#noteTransactions] found it.
    long firstUnstableOffset() {
        return firstUnstableOffset;
    }

    /// Takes note of a change of the transactions, for those who ask without the lock.
    void noteTransactions(long logStartOffset) {
        long first = states.firstUnstableOffset();
        if (missedTransaction && states.missedTo() > logStartOffset) {
            // It may be open or aborted.
            first = Math.min(first, states.missedFrom());
        }
        firstUnstableOffset = first == Long.MAX_VALUE ? first : Math.max(first, logStartOffset);
        awaitsHighWatermark = states.awaitsHighWatermark();
        openTransactions = states.openTransactions();
        noteCount();
    }

    /// Takes note of how many producers there are, and of the heap they take.
    void noteCount() {
        if (states.size() != count) {
            count = states.size();
        }
        countBytes(home.isRetired() ? 0 : states.bytes());
    }

    private void countBytes(long bytes) {
        if (bytes != countedBytes) {
            environment.producerMemory().share().reserve(bytes - countedBytes);
            countedBytes = bytes;
        }
    }

    /// Any thread may ask.
    boolean takesMemory() {
        return countedBytes > 0;
    }

    VerificationGuard beginVerification(
            long producerId, short epoch, int sequence, TransactionTerms terms, long nowMs) {
        var guard = states.beginVerification(producerId, epoch, sequence, terms, nowMs);
        noteCount();
        return guard;
    }

    /// Why a client's batch is refused for lack of memory; null if it is not.
    @Nullable
    String refusalOf(long producerId) {
        var memory = environment.producerMemory();
        return memory.isFull() && !states.knows(producerId) ? memory.refuseNewProducer() : null;
    }

    /// @return how many were evicted
    int evictIdle(long nowMs, long idleMs) {
        int evicted = states.evictIdle(nowMs, idleMs);
        noteCount();
        return evicted;
    }

    void removeExpired(long nowMs) {
        long aheadMs = nowMs - environment.time().milliseconds();
        states.removeExpired(
                nowMs,
                environment.producerMemory().coarseNowMs() + aheadMs,
                environment.producerIdExpirationMs().getAsInt());
        noteCount();
    }

    // ---- other producers

    /// The files were opened.
    ///
    /// @param snapshot the offset of the newest one, -1 if there is none
    void loaded(ProducerStates loaded, long snapshot) {
        states = loaded;
        newestSnapshot = snapshot;
        noteMissed();
    }

    private void noteMissed() {
        if (states.missedTo() >= 0) {
            unreported.set(states.missedFrom());
            environment.watchList().add(home.topicPartition());
        }
    }

    /// Whether a replay has skipped a range for which no repair has been requested. Any thread may ask.
    boolean hasUnreportedRange() {
        return unreported.get() >= 0;
    }

    /// The first offset of that range, once; -1 if there is none.
    long takeUnreportedRange() {
        return unreported.getAndSet(-1);
    }

    /// Looks for transactions in the range that a replay had to skip, before a repair makes its batches readable.
    void checkRepaired(LogSegment segment, long logStartOffset) throws IOException {
        var range = new SkippedRangeFile.Range(states.missedFrom(), states.missedTo());
        if (range.hasTransactionIn(segment, environment.scratch().get())) {
            missedTransaction = true;
            LOG.warn(
                    "Repaired records belong to a transaction whose state is unknown. read_committed consumers wait"
                            + " before them until the log is copied again from an in-sync replica, or this broker"
                            + " restarts partition={} offset={}",
                    home.topicPartition(),
                    states.missedFrom());
            noteTransactions(logStartOffset);
            environment.watchList().add(home.topicPartition());
        }
    }

    /// Makes the skipped range durable. After a repair, a replay would no longer skip it, but the transaction index
    /// would still lack its aborts.
    void saveSkippedRange() throws IOException {
        SkippedRangeFile.save(environment.storage(), home.directory(), states);
    }

    /// Whether the states lack a transactional batch of the log. Any thread may ask.
    boolean hasMissedTransaction() {
        return missedTransaction;
    }

    /// Learns the producers from the files anew, for a log that was cut.
    void reload(List<LogSegment> segments, LogView starts, long logEndOffset, long highWatermark) throws IOException {
        prepareReload(segments, starts, segments.getLast().sizeInBytes(), logEndOffset)
                .finish(highWatermark);
    }

    @FunctionalInterface
    interface Reload {
        void finish(long highWatermark) throws IOException;
    }

    /// Reads the batches for [#reload] before the log is truncated, while a read error still changes nothing.
    ///
    /// @param endInLast up to which byte the last segment stays
    Reload prepareReload(List<LogSegment> segments, LogView starts, int endInLast, long logEndOffset)
            throws IOException {
        var offsets = snapshotOffsets();
        countBytes(0); // the new states take the place of these
        var replayed = new ProducerRecovery(
                        environment.storage(),
                        home.directory(),
                        home.topicId(),
                        home.topicPartition().partition(),
                        segments,
                        offsets,
                        environment.producerMemory())
                .findingBatchesWith(SegmentCheck::find)
                .readUpTo(
                        starts.localLogStartOffset(),
                        endInLast,
                        logEndOffset,
                        environment.time().milliseconds(),
                        environment.producerIdExpirationMs().getAsInt());
        return highWatermark -> {
            // Those of dropped segments are gone now, and the one at the new end must be written again.
            offsets.retainAll(snapshotOffsets());
            states = replayed.finish();
            newestSnapshot = offsets.isEmpty() ? -1 : offsets.last();
            noteMissed();
            states.onHighWatermark(highWatermark);
            noteTransactions(starts.logStartOffset());
        };
    }

    private TreeSet<Long> snapshotOffsets() throws IOException {
        var offsets = new TreeSet<Long>();
        for (var name : environment.storage().list(home.directory())) {
            long offset = SegmentFiles.offsetOf(name, SegmentFiles.PRODUCER_SNAPSHOT);
            if (offset >= 0) {
                offsets.add(offset);
            }
        }
        return offsets;
    }

    /// Forgets all of them, with their snapshots, for a log that is empty and begins at `offset`.
    ///
    /// @param kept the content of the snapshot at `offset`, whose producers stay; empty for none
    void startAgain(long offset, byte[] kept) throws IOException {
        var restored = ProducerSnapshot.parse(
                kept,
                environment.time().milliseconds(),
                environment.producerIdExpirationMs().getAsInt(),
                environment.producerMemory());
        for (long snapshot : snapshotOffsets()) {
            if (snapshot != offset || restored.isEmpty()) {
                home.delete(home.snapshot(snapshot));
            }
        }
        if (states.missedTo() >= 0) {
            SkippedRangeFile.delete(environment.storage(), home.directory());
        }
        missedTransaction = false;
        newestSnapshot = restored.isEmpty() ? -1 : offset;
        states = restored.orElseGet(ProducerStates::new);
        states.loadedAt(
                environment.time().milliseconds(), environment.producerMemory().coarseNowMs());
    }

    // ---- snapshots

    /// The offset of the newest one, -1 if there is none.
    long newestSnapshot() {
        return newestSnapshot;
    }

    /// So many bytes of records came.
    void appended(int bytes) {
        bytesSinceSnapshot += bytes;
    }

    /// Whether a start after a crash would have much to read.
    boolean isSnapshotDue() {
        return bytesSinceSnapshot
                >= Math.clamp(
                        states.bytes() * RECORD_BYTES_PER_STATE_BYTE,
                        LEAST_BYTES_BETWEEN_SNAPSHOTS,
                        MOST_BYTES_BETWEEN_SNAPSHOTS);
    }

    /// Writes down what is known now, at the log's end.
    void takeSnapshot(long offset, LogState log) throws IOException {
        if (offset == newestSnapshot) {
            return;
        }
        saveSkippedRange();
        home.write(
                home.snapshot(offset),
                ProducerSnapshot.format(
                        states,
                        new ProducerSnapshot.Owner(
                                home.topicId(), home.topicPartition().partition(), offset),
                        environment.time().milliseconds()
                                - environment.producerMemory().coarseNowMs()));
        var replaced = newestSnapshot;
        newestSnapshot = offset;
        bytesSinceSnapshot = 0;
        if (replaced == log.view().localLogStartOffset() && replaced != snapshotAtStart) {
            // A truncation to the start needs it, in place of that at an earlier start.
            long earlier = snapshotAtStart;
            snapshotAtStart = replaced;
            replaced = earlier < replaced ? earlier : -1;
        }
        // One taken in the middle of a segment is only worth keeping until the next.
        if (replaced >= 0 && replaced != log.view().localLogStartOffset() && !log.isSegmentBase(replaced)) {
            home.delete(home.snapshot(replaced));
        }
    }

    /// Lets go of the snapshot at the beginning of a segment that goes. The newest one is kept: it counts for what
    /// follows.
    ///
    /// @return its file, which there may not be; null if it is kept
    @Nullable
    Path letGoOfSnapshot(long offset) {
        if (offset == newestSnapshot) {
            return null;
        }
        var file = home.snapshot(offset);
        home.letGoOf(file);
        return file;
    }

    /// Before all segments go, of which one may begin at this snapshot. [#startAgain] must follow.
    void keepSnapshot(long offset) {
        newestSnapshot = offset;
    }

    /// The log is in another directory.
    ///
    /// @param snapshot the offset of the newest one there, -1 if there is none
    void moved(long snapshot) {
        newestSnapshot = snapshot;
    }
}
