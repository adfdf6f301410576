package io.moldau.log.clean;

import io.moldau.common.time.Durations;
import io.moldau.log.producer.LastBatch;
import io.moldau.log.segment.RecordScanner;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import io.moldau.wire.record.RewrittenBatch;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What compaction leaves of one batch. Not for use by several threads.
///
/// A record stays if no later one has its key. A tombstone, and the marker of a transaction without records, stays for
/// `delete.retention.ms` after the first compaction that could have dropped it; that time is written into the batch, in
/// the place of its base timestamp (KIP-534). After it they stay until the [Expiry] covers them. Offsets, sequence
/// numbers and leader epochs stay as they are.
///
/// A batch whose records cannot be read stays as it is. So do all tombstones behind it: it may hold values that they
/// delete.
final class BatchFilter {

    /// What becomes of a batch.
    sealed interface Outcome {
        /// It goes.
        record Drop() implements Outcome {}

        /// It stays as it is.
        record Keep() implements Outcome {}

        /// This takes its place.
        record Rewrite(ByteBuffer batch) implements Outcome {}

        /// What [BatchFilter#writeRetained] writes takes its place.
        record Filter(@Nullable Long deleteHorizon) implements Outcome {}

        /// It stays as it is, since its records cannot be read.
        record Unreadable(String reason) implements Outcome {}
    }

    private static final int MANY_RECORDS = 1 << 16;
    private static final Outcome DROP = new Outcome.Drop();
    private static final Outcome KEEP = new Outcome.Keep();

    private final OffsetMap newest;
    private final long knownUpTo;
    private final Map<Long, LastBatch> lastBatches;
    private final long deleteRetentionMs;
    private final long nowMs;
    private final Expiry expiry;
    private final RecordScanner reader;
    private final RecordKey keys = new RecordKey();
    private BitSet retained = new BitSet();
    private boolean behindUnreadable;
    private long deferred;
    private long deferredBytes;
    private long expiredBelow;

    /// @param knownUpTo records at or behind this offset are not in `newest`, and all stay
    BatchFilter(
            OffsetMap newest,
            long knownUpTo,
            Map<Long, LastBatch> lastBatches,
            long deleteRetentionMs,
            long nowMs,
            Expiry expiry,
            RecordScanner reader) {
        this.reader = reader;
        this.newest = newest;
        this.knownUpTo = knownUpTo;
        this.lastBatches = lastBatches;
        this.deleteRetentionMs = deleteRetentionMs;
        this.nowMs = nowMs;
        this.expiry = expiry;
    }

    Expiry.Deferred deferred() {
        return new Expiry.Deferred(deferred, deferredBytes);
    }

    /// How far a replica must have compacted to do without the tombstones and markers that have expired so far.
    long expiredBelow() {
        return expiredBelow;
    }

    /// @param aborted whether it holds records of an aborted transaction
    Outcome records(RecordBatch batch, BatchPayload payload, boolean aborted, boolean keepsHeader) {
        if (aborted) {
            return withoutRecords(batch, keepsHeader);
        }
        int count = 0;
        int read = 0;
        boolean tombstones = false;
        retained = new BitSet();
        try (reader) {
            var records = reader.open(batch, payload, retainedBytes(batch));
            while (records.next()) {
                read++;
                if (stays(batch, records)) {
                    retained.set(records.index());
                    count++;
                    tombstones |= !records.hasValue();
                }
            }
        } catch (MalformedMessageException e) {
            behindUnreadable = true;
            return new Outcome.Unreadable(String.valueOf(e.getMessage()));
        }
        boolean newHorizon = tombstones && !batch.hasDeleteHorizon();
        if (count == 0) {
            return withoutRecords(batch, keepsHeader);
        }
        return count == read && !newHorizon ? KEEP : new Outcome.Filter(horizon(batch, newHorizon));
    }

    /// A bit for each record, in a set that grows by doubling. Nothing for batches of a usual size.
    private static long retainedBytes(RecordBatch batch) {
        return batch.recordCount() < MANY_RECORDS ? 0 : 3L * (batch.recordCount() / Byte.SIZE);
    }

    private boolean stays(RecordBatch batch, RecordScan record) {
        var key = keys.of(record);
        if (record.offset() >= knownUpTo) {
            return true;
        }
        if (key == null || record.offset() < newest.get(key)) {
            // Without a key nothing could ever replace it; such records are refused, but the topic may have become
            // compacted after they came.
            return false;
        }
        return record.hasValue() || behindUnreadable || !expires(batch);
    }

    /// @param ofEmptyTransaction whether it ends a transaction of which no record is left
    Outcome marker(RecordBatch batch, boolean ofEmptyTransaction, boolean keepsHeader) {
        if (!ofEmptyTransaction) {
            return KEEP;
        }
        if (batch.recordCount() == 0 || expires(batch)) {
            return expiredMarker(batch, keepsHeader);
        }
        if (batch.hasDeleteHorizon()) {
            return KEEP;
        }
        retained.set(0, batch.recordCount());
        return new Outcome.Filter(horizon(batch, true));
    }

    /// A marker is never emptied: kafka-python with `read_committed` cannot get past an empty control batch. One that
    /// Kafka or an earlier release emptied becomes an empty data batch if only its offset and epoch are needed.
    private Outcome expiredMarker(RecordBatch batch, boolean keepsHeader) {
        if (isLastOfProducer(batch)) {
            return KEEP;
        }
        if (!keepsHeader) {
            if (batch.recordCount() > 0) {
                // A replica that has compacted less may still have the transaction's records, which need the marker.
                expiredBelow = Math.max(expiredBelow, Math.min(expiry.belowOffset(), knownUpTo));
            }
            return DROP;
        }
        if (batch.recordCount() > 0) {
            return KEEP;
        }
        var header =
                new BatchBuilder().baseOffset(batch.baseOffset()).partitionLeaderEpoch(batch.partitionLeaderEpoch());
        return new Outcome.Rewrite(emptied(header, batch, RecordBatch.NO_TIMESTAMP));
    }

    private boolean expires(RecordBatch batch) {
        if (!horizonIsOver(batch)) {
            return false;
        }
        boolean covered = expiry.covers(batch.lastOffset(), batch.baseTimestamp());
        if (covered) {
            expiredBelow = Math.max(expiredBelow, batch.nextOffset());
        } else {
            deferred++;
            deferredBytes += Math.ceilDiv(batch.sizeInBytes(), Math.max(batch.recordCount(), 1));
        }
        return covered;
    }

    private boolean horizonIsOver(RecordBatch batch) {
        // A negative horizon is a sum that overflowed in the program that wrote it, and means "never".
        return batch.hasDeleteHorizon() && batch.baseTimestamp() >= 0 && batch.baseTimestamp() <= nowMs;
    }

    private boolean isLastOfProducer(RecordBatch batch) {
        LastBatch last = batch.hasProducerId() ? lastBatches.get(batch.producerId()) : null;
        if (last == null) {
            return false;
        }
        return last.lastDataOffset() >= 0
                ? last.lastDataOffset() == batch.lastOffset()
                : batch.isControl() && last.producerEpoch() == batch.producerEpoch();
    }

    private Outcome withoutRecords(RecordBatch batch, boolean keepsHeader) {
        boolean lastOfProducer = isLastOfProducer(batch);
        if (!keepsHeader && !lastOfProducer) {
            return DROP;
        }
        if (batch.recordCount() == 0) {
            return KEEP;
        }
        // Without a time, unless it tells when a producer was active: no look-up by time shall end at it.
        long timestamp = lastOfProducer ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP;
        return new Outcome.Rewrite(emptied(BatchBuilder.like(batch), batch, timestamp));
    }

    /// The header alone: what follows from it about offsets and producers stays true.
    private static ByteBuffer emptied(BatchBuilder builder, RecordBatch batch, long maxTimestamp) {
        var header = builder.compression(Compression.NONE)
                .lastOffset(batch.lastOffset())
                .build();
        RecordBatch.at(header).setMaxTimestampAndType(maxTimestamp, batch.timestampType());
        return header;
    }

    /// Writes the records that stay of the batch that was judged last, compressed as before.
    ///
    /// @return the header that belongs before them, without its checksum
    ByteBuffer writeRetained(RecordBatch batch, BatchPayload payload, Outcome.Filter filter, OutputStream out) {
        Compression codec = batch.compression();
        try (reader) {
            var records = reader.open(batch, payload, retainedBytes(batch) + codec.compressorBytes());
            try (var rewritten = new RewrittenBatch(batch, codec, codec.defaultLevel(), filter.deleteHorizon(), out)) {
                while (records.next()) {
                    if (retained.get(records.index())) {
                        rewritten.add(records);
                    }
                }
                return rewritten.header();
            }
        }
    }

    private @Nullable Long horizon(RecordBatch batch, boolean newHorizon) {
        if (newHorizon) {
            return Durations.afterMs(nowMs, deleteRetentionMs);
        }
        return batch.hasDeleteHorizon() ? (Long) batch.baseTimestamp() : null;
    }
}
