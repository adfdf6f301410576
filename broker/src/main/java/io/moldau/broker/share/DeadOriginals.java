package io.moldau.broker.share;

import io.moldau.log.BatchReader;
import io.moldau.log.MemoryGate;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.Record;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordCursor;
import io.moldau.wire.record.RecordScan;
import io.moldau.wire.record.RewrittenBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Collects the records that dead letters are to carry, out of one read of their partition. It keeps no more than one
/// batch of letters can hold, however large the stored batches are. Used once, by a thread that may wait.
final class DeadOriginals implements FetchedRecords.Visitor {
    /// About what a record costs as objects, and what the headers of its letter take at least.
    private static final int RECORD_OVERHEAD = 200;

    /// Records are collected in an array that grows by doubling.
    private static final int COPIES = 3;

    /// An empty header is two bytes in the log and about a hundred as objects, so bytes alone are no bound.
    private static final int MAX_HEADERS = 16_384;

    private final List<DeadRecords> dead;
    private final BatchReader reader;
    private final long maxBytes;
    private final Map<Long, Record> found = new HashMap<>();
    private long bytes;
    private int headers;
    private long upTo = -1;
    private boolean full;

    /// @param dead in order
    /// @param maxMessageBytes of the dead letter topic
    DeadOriginals(List<DeadRecords> dead, int maxMessageBytes, MemoryGate memory) {
        this.dead = dead;
        this.reader = new BatchReader(memory);
        this.maxBytes = Math.min(maxMessageBytes, memory.largest() / COPIES);
    }

    /// By offset. A record that is too large for a letter, or has too many headers, is missing.
    Map<Long, Record> records() {
        return found;
    }

    /// The last offset that was looked at, -1 if there is none.
    long upTo() {
        return upTo;
    }

    /// @throws MalformedMessageException if the batch cannot be read; [#upTo] is its last offset then
    @Override
    public boolean visit(RecordBatch batch, BatchPayload payload, boolean hidden) {
        collect(batch, payload);
        return !full && upTo < dead.getLast().last();
    }

    private void collect(RecordBatch batch, BatchPayload payload) {
        upTo = batch.lastOffset();
        List<DeadRecords> inBatch = DeadRecords.between(dead, batch.baseOffset(), upTo);
        if (inBatch.isEmpty()) {
            return;
        }
        long mostBytes = Math.min(maxBytes, batch.compression().cost(payload).maxOutputBytes());
        try (reader;
                var selected = new RewrittenBatch(batch, Compression.NONE, 0, null)) {
            RecordScan records = reader.open(batch, payload, COPIES * mostBytes);
            while (!full && records.next()) {
                long offset = records.offset();
                if (records.recordSize() <= maxBytes
                        && inBatch.stream().anyMatch(it -> it.first() <= offset && offset <= it.last())) {
                    select(records, selected);
                }
            }
            keep(RecordBatch.at(selected.build()));
        }
    }

    private void select(RecordScan record, RewrittenBatch selected) {
        long cost = RECORD_OVERHEAD + (long) record.recordSize();
        if (bytes > 0 && bytes + cost > maxBytes) {
            full = true;
            upTo = record.offset() - 1;
        } else {
            bytes += cost;
            selected.add(record);
        }
    }

    private void keep(RecordBatch selected) {
        try (RecordCursor it = selected.cursor(DecompressionLimits.DEFAULT)) {
            while (it.next()) {
                if (it.headerCount() > MAX_HEADERS) {
                    continue;
                }
                headers += it.headerCount();
                if (headers > MAX_HEADERS) {
                    full = true;
                    upTo = it.offset() - 1;
                    return;
                }
                found.put(it.offset(), it.record());
            }
        }
    }
}
