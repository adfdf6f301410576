package io.moldau.ops.state;

import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Finds out which of the offsets behind a group's position are no lag: transaction markers, which no consumer
/// receives, and the records of aborted transactions. Pure; for one scan.
///
/// The scan ends at the first batch outside a transaction, so other topics cost one batch header. Whatever lies
/// behind the scanned range counts as lag.
final class Backlog {

    /// How much of a log one scan reads.
    static final int WINDOW_BYTES = 256 << 10;

    private static final long NONE = Long.MAX_VALUE;

    /// Records of one producer whose marker has not been seen yet.
    private record Open(long firstOffset, long records) {}

    private final Map<Long, Open> open = new HashMap<>();
    private long next;
    private long skipped;
    private long firstUnread = NONE;
    private int bytes;
    private boolean finished;

    Backlog(long from) {
        this.next = from;
    }

    static boolean isTransactional(RecordBatch batch) {
        return batch.isTransactional() || batch.isControl();
    }

    /// Scans batches that were read from [#next] on.
    ///
    /// @param end the high watermark
    /// @throws MalformedMessageException if a marker is corrupt
    void add(ByteBuffer read, long end) {
        long before = next;
        var batches = new RecordBatches(read);
        while (!finished && next < end && batches.tryNext() == RecordBatches.Step.BATCH) {
            RecordBatch batch = batches.batch();
            if (batch.nextOffset() <= next) {
                continue;
            }
            bytes += batch.sizeInBytes();
            if (bytes > WINDOW_BYTES || !isTransactional(batch)) {
                finished = true;
            } else {
                add(batch);
            }
        }
        finished |= next == before || bytes >= WINDOW_BYTES;
    }

    private void add(RecordBatch batch) {
        long first = Math.max(next, batch.baseOffset());
        // Compaction has removed what lies between two batches.
        skipped += first - next;
        long records = batch.nextOffset() - first;
        if (batch.isControl()) {
            skipped += records;
            Open ended = open.remove(batch.producerId());
            if (ended != null && isAbort(batch)) {
                skipped += ended.records();
            } else if (ended != null) {
                firstUnread = Math.min(firstUnread, ended.firstOffset());
            }
        } else {
            open.merge(
                    batch.producerId(),
                    new Open(first, records),
                    (earlier, later) -> new Open(earlier.firstOffset(), earlier.records() + later.records()));
        }
        next = batch.nextOffset();
    }

    private static boolean isAbort(RecordBatch marker) {
        return marker.records(DecompressionLimits.DEFAULT).stream()
                .map(ControlRecord::parse)
                .anyMatch(record ->
                        record instanceof ControlRecord.EndTransaction(boolean committed, int _) && !committed);
    }

    /// The first offset that has not been scanned.
    long next() {
        return next;
    }

    int bytes() {
        return bytes;
    }

    /// Whether records that are appended later cannot change the result.
    boolean isFinished() {
        return finished;
    }

    /// How many of the scanned offsets are no lag.
    long skipped() {
        return skipped;
    }

    /// The offset of the oldest record that is lag; [#next] if the scanned range has none.
    long firstUnread() {
        long first = Math.min(firstUnread, next);
        for (Open transaction : open.values()) {
            first = Math.min(first, transaction.firstOffset());
        }
        return first;
    }
}
