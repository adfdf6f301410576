package io.moldau.broker.share;

import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.replica.RecordParts;
import io.moldau.log.BatchReader;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimitException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import io.moldau.wire.record.RewrittenBatch;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/// The record batches of one delivery of a work queue, as they come together. For one thread and one use.
///
/// A batch keeps its offsets and loses the records that are not delivered, as after compaction. Otherwise a delayed
/// record would bring hundreds of its neighbours along.
final class QueueResponse extends OutputStream {

    /// The most by which a record's length and timestamp delta exceed its size.
    static final int RECORD_OVERHEAD = 15;

    private final MemorySource.Block block;
    private final ByteBuffer out;
    private final List<RecordFacts> wanted;
    private final BitSet missing = new BitSet();
    private int handled;
    private boolean full;

    QueueResponse(MemorySource buffers, int capacity, List<RecordFacts> wanted) {
        this.block = buffers.allocate(capacity);
        this.out = block.buffer().limit(capacity);
        this.wanted = wanted;
    }

    /// How many of the wanted records are in here or [#missing].
    int handled() {
        return handled;
    }

    BitSet missing() {
        return missing;
    }

    boolean isEmpty() {
        return out.position() == 0;
    }

    boolean wantsMore() {
        return !full && handled < wanted.size();
    }

    /// The offset of the next wanted record.
    long next() {
        return wanted.get(handled).offset();
    }

    /// The log has no further wanted record below that offset.
    void missBelow(long offset) {
        while (handled < wanted.size() && next() < offset) {
            missing.set(handled++);
        }
    }

    /// The batch is sent in place of this, as it is stored.
    void sentWhole(RecordBatch batch) {
        while (handled < wanted.size() && next() <= batch.lastOffset()) {
            handled++;
        }
    }

    /// Adds the wanted records of a batch, as far as they fit.
    ///
    /// @param inMemory whether `batch` is more than its header
    void add(RecordBatch batch, BatchPayload payload, boolean inMemory, BatchReader reader) {
        int last = handled + batch.lastOffsetDelta();
        boolean all = next() == batch.baseOffset()
                && batch.recordCount() == batch.lastOffsetDelta() + 1L
                && last >= 0
                && last < wanted.size()
                && wanted.get(last).offset() == batch.lastOffset();
        if (all && inMemory && batch.sizeInBytes() <= out.remaining()) {
            out.put(batch.slice());
            handled = last + 1;
            return;
        }
        int start = out.position();
        int before = handled;
        boolean complete = false;
        try (reader) {
            select(batch, reader.open(batch, payload));
            complete = true;
        } catch (DecompressionLimitException _) {
            // Like a record that does not fit, it is sent as it is stored, in a delivery of its own.
            full = true;
        } finally {
            if (!complete) {
                out.position(start);
                handled = before;
                missing.clear(before, wanted.size());
            }
        }
    }

    /// Adds the next wanted records from their copies.
    ///
    /// @return false if they have to be read from the log
    boolean addPrefetched(List<PrefetchedBatches> prefetched, BatchReader reader) {
        for (PrefetchedBatches copies : prefetched) {
            RecordBatch batch = copies.batchOf(wanted, handled);
            if (batch != null) {
                add(batch, batch.payload(), true, reader);
                // A first record that does not fit is sent as it is stored.
                boolean tooLarge = full && isEmpty();
                full &= !tooLarge;
                return !tooLarge;
            }
        }
        return false;
    }

    private void select(RecordBatch batch, RecordScan records) {
        int start = out.position();
        if (out.remaining() < RecordBatch.HEADER_SIZE) {
            full = true;
            return;
        }
        out.position(start + RecordBatch.HEADER_SIZE);
        try (var selected = new RewrittenBatch(batch, Compression.NONE, 0, null, this)) {
            while (wantsMore() && next() <= batch.lastOffset() && records.next()) {
                missBelow(records.offset());
                if (wantsMore() && next() == records.offset()) {
                    full = records.recordSize() > out.remaining() - RECORD_OVERHEAD;
                    if (!full) {
                        selected.add(records);
                        handled++;
                    }
                } else {
                    records.skipBody();
                }
            }
            ByteBuffer header = selected.header();
            if (out.position() == start + RecordBatch.HEADER_SIZE) {
                out.position(start);
            } else {
                out.put(start, header, 0, RecordBatch.HEADER_SIZE);
                RecordBatch.at(out.slice(start, out.position() - start)).writeCrc();
            }
        }
        if (!full) {
            missBelow(batch.lastOffset() + 1);
        }
    }

    @Override
    public void write(int b) {
        out.put((byte) b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        out.put(bytes, offset, length);
    }

    /// With a reference of their own.
    RecordBytes records() {
        return isEmpty() ? RecordParts.EMPTY : block.slice(0, out.position());
    }

    void release() {
        block.release();
    }
}
