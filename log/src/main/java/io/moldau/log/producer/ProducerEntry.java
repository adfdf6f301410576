package io.moldau.log.producer;

import io.moldau.wire.record.RecordBatch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One producer as the log remembers it: epoch, the last batches of that epoch, the open transaction.
///
/// Mutable; belongs to one [ProducerStates], in whose table it is its own key: equal by the producer id alone.
final class ProducerEntry implements Comparable<ProducerEntry> {

    /// A client may have five in flight on each connection: at the leader before and at this one. Were only five kept,
    /// as in Kafka, one before them that is sent again would be refused, though it is in the log.
    static final int BATCHES_KEPT = 10;

    static final long NO_TRANSACTION = -1L;

    /// Kept while memory is short, as in Kafka.
    static final int BATCHES_KEPT_AT_LEAST = 5;

    /// The object, its node in the table and its slot take 112 bytes with compact object headers. It counts with five
    /// batches from the first on, because the further batches of a known producer cannot be refused.
    static final int BYTES = 224;

    private static final int SHORT_RING = BATCHES_KEPT_AT_LEAST - 1;
    private static final int LONG_RING = BATCHES_KEPT - 1;
    private static final int WORDS = 3;

    /// Changes only in the entry that serves for look-ups.
    long producerId;

    short producerEpoch = RecordBatch.NO_PRODUCER_EPOCH;
    int coordinatorEpoch = -1;
    long lastTimestamp = RecordBatch.NO_TIMESTAMP;
    long currentTxnFirstOffset = NO_TRANSACTION;

    /// When this node appended its last batch, by the monotonic clock; the batch's own time while the log is loaded.
    long seenMs;

    // The newest batch. Most producers that fill a heap never write a second one to the partition.
    private int lastSequence;
    private int offsetDelta;
    private long lastOffset;
    private long timestamp;

    // A ring of the batches before it, the oldest at head, each as: sequence and delta, last offset, timestamp.
    private long @Nullable [] earlier;
    private byte head;
    private byte count;

    ProducerEntry(long producerId) {
        this.producerId = producerId;
    }

    /// What it counts for in the share of the heap.
    int bytes() {
        return BYTES + Math.max(0, ringSize() - SHORT_RING) * WORDS * Long.BYTES;
    }

    int batchCount() {
        return count;
    }

    // Batches are numbered from the oldest, 0, to the newest, batchCount() - 1.

    int lastSequence(int batch) {
        return batch == count - 1 ? lastSequence : (int) (word(batch, 0) >> Integer.SIZE);
    }

    long lastOffset(int batch) {
        return batch == count - 1 ? lastOffset : word(batch, 1);
    }

    int offsetDelta(int batch) {
        return batch == count - 1 ? offsetDelta : (int) word(batch, 0);
    }

    long timestamp(int batch) {
        return batch == count - 1 ? timestamp : word(batch, 2);
    }

    int firstSequence(int batch) {
        int last = lastSequence(batch);
        int delta = offsetDelta(batch);
        // Before sequence 0 comes the largest int.
        return last >= delta ? last - delta : Integer.MAX_VALUE - (delta - last) + 1;
    }

    private long word(int batch, int word) {
        return Objects.requireNonNull(earlier)[(head + batch) % ringSize() * WORDS + word];
    }

    /// The sequence of the producer's last record, or [RecordBatch#NO_SEQUENCE].
    int lastSequence() {
        return count == 0 ? RecordBatch.NO_SEQUENCE : lastSequence(count - 1);
    }

    void addBatch(int lastSequence, long lastOffset, int offsetDelta, long timestamp) {
        addBatch(lastSequence, lastOffset, offsetDelta, timestamp, true);
    }

    /// @param mayGrow whether it may begin to keep more than [#BATCHES_KEPT_AT_LEAST] batches
    void addBatch(int lastSequence, long lastOffset, int offsetDelta, long timestamp, boolean mayGrow) {
        if (count > 0) {
            keepAsEarlier(mayGrow);
        }
        this.lastSequence = lastSequence;
        this.lastOffset = lastOffset;
        this.offsetDelta = offsetDelta;
        this.timestamp = timestamp;
        count++;
    }

    private int ringSize() {
        return earlier == null ? 0 : earlier.length / WORDS;
    }

    /// Keeps no more than [#BATCHES_KEPT_AT_LEAST] batches.
    void shrink() {
        if (ringSize() > SHORT_RING) {
            resizeRing(SHORT_RING);
        }
    }

    /// The oldest batches go if they do not fit.
    private void resizeRing(int size) {
        int before = Math.max(0, count - 1);
        int kept = Math.min(before, size);
        long[] ring = new long[size * WORDS];
        for (int i = 0; i < kept * WORDS; i++) {
            ring[i] = word(before - kept + i / WORDS, i % WORDS);
        }
        earlier = ring;
        head = 0;
        count = (byte) (count - (before - kept));
    }

    private void keepAsEarlier(boolean mayGrow) {
        if (earlier == null) {
            resizeRing(SHORT_RING);
        } else if (count > ringSize() && mayGrow && ringSize() < LONG_RING) {
            resizeRing(LONG_RING);
        } else if (count > ringSize()) {
            head = (byte) ((head + 1) % ringSize());
            count--;
        }
        int at = (head + count - 1) % ringSize() * WORDS;
        long[] ring = Objects.requireNonNull(earlier);
        ring[at] = (long) lastSequence << Integer.SIZE | Integer.toUnsignedLong(offsetDelta);
        ring[at + 1] = lastOffset;
        ring[at + 2] = timestamp;
    }

    /// Forgets the batches, to be given them anew.
    void clearBatches() {
        head = 0;
        count = 0;
    }

    void enterEpoch(short epoch) {
        if (producerEpoch != epoch) {
            producerEpoch = epoch;
            clearBatches();
        }
    }

    boolean hasOpenTransaction(short epoch) {
        return currentTxnFirstOffset != NO_TRANSACTION && producerEpoch == epoch;
    }

    /// The number of the remembered batch with these sequences, -1 if there is none.
    int find(int firstSequence, int lastSequence) {
        for (int i = count - 1; i >= 0; i--) {
            if (lastSequence(i) == lastSequence && firstSequence(i) == firstSequence) {
                return i;
            }
        }
        return -1;
    }

    /// Whether each later batch continues the sequences of the one before it.
    boolean isContiguousFrom(int batch) {
        for (int i = batch + 1; i < count; i++) {
            if (firstSequence(i) != ((lastSequence(i - 1) + 1) & Integer.MAX_VALUE)) {
                return false;
            }
        }
        return true;
    }

    ActiveProducer describe() {
        return new ActiveProducer(
                producerId, producerEpoch, lastSequence(), lastTimestamp, coordinatorEpoch, currentTxnFirstOffset);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ProducerEntry that && producerId == that.producerId;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(producerId);
    }

    /// Clients choose their ids: those that collide are kept in a tree.
    @Override
    public int compareTo(ProducerEntry other) {
        return Long.compare(producerId, other.producerId);
    }
}
