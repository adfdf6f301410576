package io.moldau.log.producer;

import io.moldau.common.Errors;
import io.moldau.wire.record.RecordBatch;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What one log knows about the idempotent and transactional producers that wrote to it: who may write next,
/// which batches it has seen, which transactions are open.
///
/// Pure: opens no file, asks no clock. Mutable; whoever holds the log's append lock owns it.
public final class ProducerStates {

    /// A loaded producer's idleness is known only by wall clocks, and in some snapshots only by its own. They may be
    /// wrong, so that many latest writers of a log count as active whatever the clocks say.
    private static final int LATEST_WRITERS = 64;

    private final ProducerTable producers = new ProducerTable();
    // First offset of each open transaction, to its producer.
    private final TreeMap<Long, Long> ongoing = new TreeMap<>();
    // Transactions whose marker is in the log but not yet below the high watermark, in order of their markers.
    private final ArrayDeque<CompletedTransaction> unreplicated = new ArrayDeque<>();
    private final Verifications verifications = new Verifications();
    private long missedFrom = Long.MAX_VALUE;
    private long missedTo = -1;

    /// [#check(RecordBatch, boolean, EndTransactionMarker, TransactionTerms)] without anything known of a transaction.
    public SequenceCheck check(RecordBatch batch, boolean fromClient, @Nullable EndTransactionMarker marker) {
        return check(batch, fromClient, marker, TransactionTerms.NONE);
    }

    /// Whether a batch with a producer id may follow what the log has.
    ///
    /// @param fromClient sequences of other writers than clients are not checked
    /// @param marker the content of a control batch, null for data
    public SequenceCheck check(
            RecordBatch batch, boolean fromClient, @Nullable EndTransactionMarker marker, TransactionTerms terms) {
        return check(batch, fromClient, marker, terms, Rename.NONE);
    }

    /// The same in a topic that may have had another name.
    public SequenceCheck check(
            RecordBatch batch,
            boolean fromClient,
            @Nullable EndTransactionMarker marker,
            TransactionTerms terms,
            Rename rename) {
        return check(batch, fromClient, marker, terms, rename, 0);
    }

    /// The same in a log whose first records may be deleted.
    public SequenceCheck check(
            RecordBatch batch,
            boolean fromClient,
            @Nullable EndTransactionMarker marker,
            TransactionTerms terms,
            Rename rename,
            long logStart) {
        var entry = producers.get(batch.producerId());
        short epoch = batch.producerEpoch();
        if (marker != null) {
            return entry == null ? SequenceCheck.IN_ORDER : checkMarker(entry, batch, marker, terms.markerVersion());
        }
        if (entry != null && fromClient && entry.producerEpoch == epoch) {
            int seen = entry.find(batch.baseSequence(), batch.lastSequence());
            if (seen >= 0 && rename.isRetry(entry, seen, timeOf(batch))) {
                long last = entry.lastOffset(seen);
                return new SequenceCheck.Duplicate(last - entry.offsetDelta(seen), last, entry.timestamp(seen));
            }
        }
        if (entry != null && epoch < entry.producerEpoch) {
            return staleEpoch(entry.producerEpoch, batch);
        }
        if (batch.isTransactional() && terms.check() != TransactionTerms.Check.NONE) {
            var refused = checkVerified(entry, batch, terms);
            if (refused != null) {
                return refused;
            }
        }
        if (fromClient) {
            var refused = checkSequence(entry, batch, rename, logStart);
            if (refused != null) {
                // A replaced leader can get the first batch of a later epoch without the marker before it.
                var asked = verifications.of(batch.producerId());
                return asked != null && epoch < asked.epoch() ? staleEpoch(asked.epoch(), batch) : refused;
            }
        }
        if (entry != null && entry.currentTxnFirstOffset != ProducerEntry.NO_TRANSACTION && !batch.isTransactional()) {
            return new SequenceCheck.Refused(
                    Errors.INVALID_TXN_STATE,
                    "Producer " + batch.producerId() + " has an open transaction since offset "
                            + entry.currentTxnFirstOffset + " and sent a batch outside it");
        }
        return SequenceCheck.IN_ORDER;
    }

    private static SequenceCheck checkMarker(
            ProducerEntry entry, RecordBatch batch, EndTransactionMarker marker, int transactionVersion) {
        short epoch = batch.producerEpoch();
        if (epoch < entry.producerEpoch) {
            return staleEpoch(entry.producerEpoch, batch);
        }
        if (transactionVersion >= TransactionTerms.EPOCH_BUMP_VERSION && epoch == entry.producerEpoch) {
            // Either a marker that is written once more, or one of an epoch behind which there is none. A late one
            // would end the producer's next transaction.
            boolean harmless = entry.currentTxnFirstOffset == ProducerEntry.NO_TRANSACTION || epoch == Short.MAX_VALUE;
            if (!harmless) {
                return staleEpoch(entry.producerEpoch, batch);
            }
        }
        return marker.coordinatorEpoch() < entry.coordinatorEpoch
                ? new SequenceCheck.Refused(
                        Errors.TRANSACTION_COORDINATOR_FENCED,
                        "A marker for producer " + batch.producerId() + " comes from coordinator epoch "
                                + marker.coordinatorEpoch() + ", the log has one of epoch "
                                + entry.coordinatorEpoch)
                : SequenceCheck.IN_ORDER;
    }

    private static SequenceCheck.Refused staleEpoch(short seenEpoch, RecordBatch batch) {
        return new SequenceCheck.Refused(
                Errors.INVALID_PRODUCER_EPOCH,
                "Producer " + batch.producerId() + " sent epoch " + batch.producerEpoch()
                        + ", the log has seen its epoch " + seenEpoch
                        + ": another instance of it has taken over");
    }

    /// Null if the transaction is open in this log, or the coordinator has just been asked.
    private @Nullable SequenceCheck checkVerified(
            @Nullable ProducerEntry entry, RecordBatch batch, TransactionTerms terms) {
        if (entry != null && entry.hasOpenTransaction(batch.producerEpoch())) {
            return null;
        }
        VerificationGuard guard = terms.guard();
        if (guard == null) {
            return SequenceCheck.UNVERIFIED;
        }
        var asked = verifications.of(batch.producerId());
        if (asked != null && asked.guard == guard) {
            return null;
        }
        if (guard.ended) {
            return new SequenceCheck.Refused(
                    Errors.INVALID_TXN_STATE,
                    "Producer " + batch.producerId() + " sent a batch of a transaction that has ended meanwhile");
        }
        // Lost by a truncation or an eviction. Every client retries this error, and the retry is verified again.
        return new SequenceCheck.Refused(
                Errors.NOT_ENOUGH_REPLICAS,
                "The verification of the transaction of producer " + batch.producerId() + " was interrupted");
    }

    /// The transaction coordinator is going to be asked about the first batch of a transaction.
    ///
    /// @param sequence the batch's first, -1 if it has none
    public VerificationGuard beginVerification(
            long producerId, short epoch, int sequence, TransactionTerms terms, long nowMs) {
        return verifications.begin(producerId, epoch, sequence, terms.bumpsEpoch(), nowMs);
    }

    /// Whether a transaction of the producer in this epoch is open here.
    public boolean hasOpenTransaction(long producerId, short epoch) {
        var entry = producers.get(producerId);
        return entry != null && entry.hasOpenTransaction(epoch);
    }

    /// The producer's epoch, -1 if it is not known.
    public short epochOf(long producerId) {
        var entry = producers.get(producerId);
        return entry == null ? RecordBatch.NO_PRODUCER_EPOCH : entry.producerEpoch;
    }

    /// A replica that has started at its leader's log start can have a producer's marker and none of its batches.
    /// A producer that keeps its epoch continues their sequence, which looks the same as after a lost batch.
    private static boolean mayLackBatches(ProducerEntry entry, long logStart) {
        return entry.batchCount() == 0 && logStart > 0;
    }

    /// Whether the producer's epoch is known, and its last batch, if it has one, is at `offset` or later.
    public boolean knowsSince(long producerId, long offset) {
        return knowsSince(producerId, offset, 0);
    }

    /// The same in a log whose first records may be deleted, where a marker alone is not enough.
    public boolean knowsSince(long producerId, long offset, long logStart) {
        var entry = producers.get(producerId);
        return entry != null
                && entry.producerEpoch >= 0
                && !mayLackBatches(entry, logStart)
                && (entry.batchCount() == 0 || entry.lastOffset(entry.batchCount() - 1) >= offset);
    }

    private SequenceCheck.@Nullable Refused checkSequence(
            @Nullable ProducerEntry entry, RecordBatch batch, Rename rename, long logStart) {
        int first = batch.baseSequence();
        var asked = verifications.of(batch.producerId());
        if (asked != null) {
            if (asked.bumpsEpoch && first != 0 && (entry == null || entry.batchCount() == 0)) {
                return outOfOrder(batch, "each of its transactions begins with sequence 0, and the log has none of it");
            }
            if (first > asked.lowestSequence()) {
                return outOfOrder(batch, "sequence " + asked.lowestSequence() + " was sent before");
            }
        }
        if (entry == null || rename.follows(entry)) {
            return null;
        }
        if (rename.mayFollow(entry)) {
            return checkAfterRemovedBatches(entry, batch);
        }
        if (batch.producerEpoch() != entry.producerEpoch) {
            // A producer starts each epoch at 0. Nothing is known of one whose only trace is a marker.
            return first == 0 || entry.producerEpoch == RecordBatch.NO_PRODUCER_EPOCH
                    ? null
                    : outOfOrder(batch, "a new epoch begins with sequence 0");
        }
        if (isInOrder(entry, first)) {
            return null;
        }
        return mayLackBatches(entry, logStart)
                ? needsNewEpoch(batch, "the log has only a marker of it")
                : outOfOrder(batch, "the last sequence in the log is " + entry.lastSequence());
    }

    /// The producer's batches have left the log, which no longer shows under which name they were stored. In doubt,
    /// a restart or a retry is stored: rejecting either ends librdkafka.
    private static SequenceCheck.@Nullable Refused checkAfterRemovedBatches(ProducerEntry entry, RecordBatch batch) {
        int first = batch.baseSequence();
        boolean continuesOrRepeats = batch.producerEpoch() == entry.producerEpoch
                && (isInOrder(entry, first) || entry.find(first, batch.lastSequence()) >= 0);
        return first == 0 || continuesOrRepeats
                ? null
                : needsNewEpoch(batch, "its batches up to " + entry.lastSequence() + " have been deleted");
    }

    /// An out-of-order error ends librdkafka, whereas clients recover from this one.
    private static SequenceCheck.Refused needsNewEpoch(RecordBatch batch, String reason) {
        return new SequenceCheck.Refused(
                Errors.UNKNOWN_PRODUCER_ID,
                "Producer " + batch.producerId() + " sent sequence " + batch.baseSequence() + ", but " + reason
                        + ". It needs a new epoch");
    }

    private static boolean isInOrder(ProducerEntry entry, int first) {
        int last = entry.lastSequence();
        return first == last + 1L || (first == 0 && last == Integer.MAX_VALUE);
    }

    private static SequenceCheck.Refused outOfOrder(RecordBatch batch, String reason) {
        return new SequenceCheck.Refused(
                Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "Producer " + batch.producerId() + " in epoch " + batch.producerEpoch() + " sent sequences "
                        + batch.baseSequence() + " to " + batch.lastSequence() + ", but " + reason);
    }

    /// Takes note of a batch that is now in the log, its offsets final.
    ///
    /// @param marker the content of a control batch, null for data
    /// @return the transaction this batch ended, if any
    public @Nullable CompletedTransaction append(RecordBatch batch, @Nullable EndTransactionMarker marker) {
        return append(batch, marker, Math.max(0, timeOf(batch)), true);
    }

    /// The same for a batch that is appended now. Its own time is the client's, and says nothing about idleness.
    ///
    /// @param nowMs by the monotonic clock
    /// @param mayGrow false while memory is short: the producer then keeps as few batches as in Kafka
    public @Nullable CompletedTransaction append(
            RecordBatch batch, @Nullable EndTransactionMarker marker, long nowMs, boolean mayGrow) {
        var entry = producers.getOrAdd(batch.producerId());
        entry.seenMs = nowMs;
        entry.enterEpoch(batch.producerEpoch());
        if (batch.isTransactional()) {
            endVerification(batch);
        }
        long timestamp = timeOf(batch);
        if (marker == null) {
            long lastOffset = batch.lastOffset();
            producers.addBatch(entry, batch.lastSequence(), lastOffset, batch.lastOffsetDelta(), timestamp, mayGrow);
            entry.lastTimestamp = timestamp;
            if (batch.isTransactional() && entry.currentTxnFirstOffset == ProducerEntry.NO_TRANSACTION) {
                entry.currentTxnFirstOffset = batch.baseOffset();
                ongoing.put(batch.baseOffset(), batch.producerId());
            }
            return null;
        }
        long firstOffset = entry.currentTxnFirstOffset;
        entry.currentTxnFirstOffset = ProducerEntry.NO_TRANSACTION;
        entry.coordinatorEpoch = marker.coordinatorEpoch();
        entry.lastTimestamp = timestamp;
        if (firstOffset == ProducerEntry.NO_TRANSACTION) {
            return null;
        }
        ongoing.remove(firstOffset);
        var completed = new CompletedTransaction(batch.producerId(), firstOffset, batch.lastOffset(), !marker.commit());
        unreplicated.addLast(completed);
        return completed;
    }

    /// Older releases stored batches whose greatest timestamp was unset; their producers must not count as expired.
    private static long timeOf(RecordBatch batch) {
        return batch.maxTimestamp() == RecordBatch.NO_TIMESTAMP ? batch.baseTimestamp() : batch.maxTimestamp();
    }

    /// What was asked under before is worth nothing from here on. A marker in the epoch of the question is the end of
    /// the transaction before, and one in an earlier epoch an end that the topic missed while it was deleted.
    private void endVerification(RecordBatch batch) {
        var asked = verifications.of(batch.producerId());
        if (asked != null && !(asked.bumpsEpoch && batch.isControl() && batch.producerEpoch() <= asked.epoch())) {
            verifications.end(batch.producerId());
        }
    }

    /// The last stable offset as far as this log alone decides it, once `completed` counts as ended: what the
    /// transaction index records beside an aborted transaction.
    public long lastStableOffsetAfter(CompletedTransaction completed) {
        return ongoing.isEmpty() ? completed.lastOffset() + 1 : ongoing.firstKey();
    }

    /// A replay has skipped the corrupt batches with these offsets, `to` exclusive.
    public void missed(long from, long to) {
        missedFrom = Math.min(missedFrom, from);
        missedTo = Math.max(missedTo, to);
    }

    /// The first offset that a replay has skipped; [Long#MAX_VALUE] if there is none.
    public long missedFrom() {
        return missedFrom;
    }

    /// The offset after the last one.
    public long missedTo() {
        return missedTo;
    }

    /// Whether a transaction is open, or a known producer has ended one.
    public boolean hasSeenTransactions() {
        return !ongoing.isEmpty() || producers.values().stream().anyMatch(entry -> entry.coordinatorEpoch >= 0);
    }

    /// Whether a transaction that began below `offset` is open.
    public boolean hasOpenTransactionBelow(long offset) {
        return !ongoing.isEmpty() && ongoing.firstKey() < offset;
    }

    /// The first offset of the earliest transaction that is open or ended behind the high watermark;
    /// [Long#MAX_VALUE] if there is none.
    public long firstUnstableOffset() {
        long open = ongoing.isEmpty() ? Long.MAX_VALUE : ongoing.firstKey();
        long ended = Long.MAX_VALUE;
        for (var transaction : unreplicated) {
            ended = Math.min(ended, transaction.firstOffset());
        }
        return Math.min(open, ended);
    }

    /// Whether a rise of the high watermark may raise the first unstable offset.
    public boolean awaitsHighWatermark() {
        return !unreplicated.isEmpty();
    }

    public void onHighWatermark(long highWatermark) {
        while (!unreplicated.isEmpty() && unreplicated.peekFirst().lastOffset() < highWatermark) {
            unreplicated.removeFirst();
        }
    }

    /// Forgets producers that have been silent for long and have no open transaction.
    /// Both clocks must agree: a mirror writes old timestamps, and the node's coarse clock can stand still.
    public void removeExpired(long wallMs, long monotonicMs, long expirationMs) {
        verifications.removeExpired(wallMs, expirationMs);
        producers.removeIf(
                entry -> wallMs - entry.lastTimestamp >= expirationMs && monotonicMs - entry.seenMs >= expirationMs);
    }

    /// The same by the batches' timestamps alone, for states that are known to have had no append for that long.
    public void removeExpired(long nowMs, long expirationMs) {
        verifications.removeExpired(nowMs, expirationMs);
        producers.removeIf(entry -> nowMs - entry.lastTimestamp >= expirationMs);
    }

    /// The heap that the producers take, with those that wait for the verification of a transaction.
    public long bytes() {
        return producers.bytes() + verifications.bytes();
    }

    /// Has every producer keep as few batches as in Kafka.
    public void shrink() {
        producers.shrink();
    }

    /// Adds the producers that could be evicted.
    public void addIdle(IdleBytes idle, long nowMs) {
        producers.addIdle(idle, nowMs);
    }

    /// Forgets producers that have been idle for at least that long and have no open transaction.
    ///
    /// @return how many
    public int evictIdle(long nowMs, long idleMs) {
        verifications.evictStale();
        return producers.removeIf(entry -> Math.max(0, nowMs - entry.seenMs) >= idleMs);
    }

    int evictOldest(long mostBytes) {
        return producers.removeOldest(mostBytes);
    }

    /// While loading: forgets producers whose last batch has a time that long ago, except for the latest writers.
    ///
    /// @return how many
    int evictLoadedIdle(long wallMs, long idleMs) {
        long latest = producers.offsetOfLatest(LATEST_WRITERS);
        return producers.removeIf(entry -> ProducerTable.lastOffset(entry) < latest && wallMs - entry.seenMs >= idleMs);
    }

    /// Loading is done: from here on idleness is measured by the monotonic clock.
    public void loadedAt(long wallMs, long monotonicMs) {
        long latest = producers.offsetOfLatest(LATEST_WRITERS);
        for (var entry : producers.values()) {
            entry.seenMs =
                    monotonicMs - (ProducerTable.lastOffset(entry) < latest ? Math.max(0, wallMs - entry.seenMs) : 0);
        }
    }

    public boolean knows(long producerId) {
        return producers.get(producerId) != null;
    }

    public boolean isEmpty() {
        return producers.size() == 0;
    }

    /// How many transactions are open.
    public int openTransactions() {
        return ongoing.size();
    }

    public int size() {
        return producers.size();
    }

    public List<ActiveProducer> activeProducers() {
        return producers.values().stream().map(ProducerEntry::describe).toList();
    }

    /// What each producer wrote last, by its id.
    public Map<Long, LastBatch> lastBatches() {
        var last = new HashMap<Long, LastBatch>();
        producers.values().forEach(entry -> {
            int count = entry.batchCount();
            last.put(
                    entry.producerId,
                    new LastBatch(count == 0 ? -1 : entry.lastOffset(count - 1), entry.producerEpoch));
        });
        return last;
    }

    ProducerTable table() {
        return producers;
    }

    Collection<ProducerEntry> entries() {
        return producers.values();
    }

    /// Adds a producer as a snapshot remembered it.
    ///
    /// @param appendedMs by this node's wall clock; 0 if it is not known
    void restore(ProducerEntry entry, long appendedMs) {
        entry.seenMs = Math.max(appendedMs, Math.max(0, entry.lastTimestamp));
        producers.add(entry);
        if (entry.currentTxnFirstOffset != ProducerEntry.NO_TRANSACTION) {
            ongoing.put(entry.currentTxnFirstOffset, entry.producerId);
        }
    }
}
