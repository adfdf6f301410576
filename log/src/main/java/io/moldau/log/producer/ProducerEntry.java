package io.moldau.log.producer;

import io.moldau.wire.record.RecordBatch;
import java.util.Arrays;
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

    /// Of an entry with one batch: the object, its node in the table and its slot, with compact object headers.
    static final int BYTES = 112;

    private static final int EARLIER_KEPT = BATCHES_KEPT - 1;
    private static final int FIRST_EARLIER = 2;
    private static final int WORDS = 3;
    private static final int ARRAY_HEADER_BYTES = 16;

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

    /// What it takes on the heap, with its place in the table.
    int bytes() {
        return earlier == null ? BYTES : BYTES + ARRAY_HEADER_BYTES + earlier.length * Long.BYTES;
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
        return Objects.requireNonNull(earlier)[(head + batch) % EARLIER_KEPT * WORDS + word];
    }

    /// The sequence of the producer's last record, or [RecordBatch#NO_SEQUENCE].
    int lastSequence() {
        return count == 0 ? RecordBatch.NO_SEQUENCE : lastSequence(count - 1);
    }

    void addBatch(int lastSequence, long lastOffset, int offsetDelta, long timestamp) {
        if (count > 0) {
            keepAsEarlier();
        }
        this.lastSequence = lastSequence;
        this.lastOffset = lastOffset;
        this.offsetDelta = offsetDelta;
        this.timestamp = timestamp;
        count++;
    }

    /// The ring turns only at its full size, so it can grow by a plain copy before that.
    private void keepAsEarlier() {
        if (count == BATCHES_KEPT) {
            head = (byte) ((head + 1) % EARLIER_KEPT);
            count--;
        }
        int at = (head + count - 1) % EARLIER_KEPT * WORDS;
        long[] ring = earlier;
        if (ring == null) {
            ring = new long[FIRST_EARLIER * WORDS];
            earlier = ring;
        } else if (at >= ring.length) {
            ring = Arrays.copyOf(ring, EARLIER_KEPT * WORDS);
            earlier = ring;
        }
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
