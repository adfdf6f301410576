package io.moldau.broker.share;

import io.moldau.broker.replica.RecordParts;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.BatchReader;
import io.moldau.log.LogSlice;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import io.moldau.wire.record.RecordCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Records that were read for a share group, and where their batches lie. They are in memory, unless they are one
/// large batch, which stays in its file. Holds their references.
public final class FetchedRecords {

    /// How large records and batches are at some place of a log.
    record Density(long recordBytes, int largestBatchBytes) {
        /// With the batches at both ends, which the records may fill in part only.
        long bytesFor(int records) {
            return recordBytes * records + 2L * largestBatchBytes;
        }
    }

    private final List<BufferRecords> parts;
    private final FetchedBatches batches;
    private final Density density;
    private final int batchBytes;

    private final @Nullable LogSlice inFile;
    private final boolean firstIsImplausible;

    private FetchedRecords(
            List<BufferRecords> parts,
            @Nullable LogSlice inFile,
            FetchedBatches batches,
            Density density,
            int batchBytes,
            boolean firstIsImplausible) {
        this.inFile = inFile;
        this.firstIsImplausible = firstIsImplausible;
        this.parts = parts;
        this.batches = batches;
        this.density = density;
        this.batchBytes = batchBytes;
    }

    /// @param records in memory; their references pass on. A read may end inside a batch, which is left out
    /// @param aborted transactions whose records the group must not see
    /// @throws MalformedMessageException if they are damaged
    public static FetchedRecords of(RecordBytes records, List<AbortedTransaction> aborted) {
        List<BufferRecords> parts = switch (records) {
            case BufferRecords one -> List.of(one);
            case RecordParts several ->
                several.parts().stream().map(BufferRecords.class::cast).toList();
            default -> throw new IllegalArgumentException("not in memory: " + records.getClass());
        };
        long offsets = 0;
        int largest = 0;
        int bytes = 0;
        var scan = new AbortedScan(aborted);
        var found = new ArrayList<FetchedBatches.Batch>();
        boolean firstIsImplausible = false;
        boolean ended = false;
        for (BufferRecords part : parts) {
            var walk = new RecordBatches(part.buffer());
            while (!ended && isWhole(walk)) {
                RecordBatch batch = walk.batch();
                if (!batch.hasPlausibleCount()) {
                    // Only the first batch of a read is verified, so this one has to begin the next read.
                    ended = !found.isEmpty();
                    if (ended) {
                        break;
                    }
                    firstIsImplausible = true;
                }
                found.add(new FetchedBatches.Batch(batch.baseOffset(), batch.lastOffset(), scan.hides(batch)));
                offsets += batch.lastOffset() - batch.baseOffset() + 1;
                largest = Math.max(largest, batch.sizeInBytes());
                bytes += batch.sizeInBytes();
            }
        }
        return new FetchedRecords(
                parts,
                null,
                new FetchedBatches(found),
                new Density(Math.ceilDiv(records.sizeInBytes(), Math.max(1, offsets)), largest),
                bytes,
                firstIsImplausible);
    }

    /// Reads only the header.
    ///
    /// @param slice exactly one batch of data; its reference passes on unless this throws
    public static FetchedRecords ofLargeBatch(LogSlice slice, List<AbortedTransaction> aborted) throws IOException {
        RecordBatch batch = slice.headerAt(0);
        boolean hidden = batch.isControl() || new AbortedScan(aborted).hides(batch);
        return new FetchedRecords(
                List.of(),
                slice,
                new FetchedBatches(List.of(new FetchedBatches.Batch(batch.baseOffset(), batch.lastOffset(), hidden))),
                new Density(Math.ceilDiv(slice.sizeInBytes(), batch.lastOffsetDelta() + 1L), slice.sizeInBytes()),
                slice.sizeInBytes(),
                !batch.hasPlausibleCount());
    }

    /// Whether the first batch counts more records than it is likely to hold.
    boolean firstIsImplausible() {
        return firstIsImplausible;
    }

    /// Reads all records of the first batch, so not on an event loop.
    ///
    /// @throws MalformedMessageException as [BatchReader#verify]
    /// @throws IOException if the file cannot be read
    void verifyFirst(BatchReader reader) throws IOException {
        if (inFile == null) {
            RecordBatch batch = RecordBatch.at(parts.getFirst().buffer());
            reader.verify(batch, batch.payload());
            return;
        }
        try {
            reader.verify(inFile.headerAt(0), inFile.payloadAt(0, inFile.sizeInBytes()));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// Reads the file unless [#isInMemory].
    boolean hasValidChecksums() throws IOException {
        boolean[] valid = {true};
        forEach((batch, payload, _) -> {
            valid[0] = isInMemory() ? batch.isCrcValid() : batch.crc() == batch.computeCrc(payload);
            return valid[0];
        });
        return valid[0];
    }

    interface Visitor {
        /// @param batch only its header unless [#isInMemory]; valid during the call
        /// @return whether to go on
        boolean visit(RecordBatch batch, BatchPayload payload, boolean hidden) throws IOException;
    }

    boolean isInMemory() {
        return inFile == null;
    }

    /// May read the file, so not on an event loop.
    void forEach(Visitor visitor) throws IOException {
        Iterator<FetchedBatches.Batch> known = batches.batches().iterator();
        if (inFile != null) {
            try {
                var _ = visitor.visit(
                        inFile.headerAt(0),
                        inFile.payloadAt(0, inFile.sizeInBytes()),
                        known.next().hidden());
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        for (BufferRecords part : parts) {
            var walk = new RecordBatches(part.buffer());
            while (known.hasNext() && isWhole(walk)) {
                if (!visitor.visit(
                        walk.batch(), walk.batch().payload(), known.next().hidden())) {
                    return;
                }
            }
        }
    }

    /// Moves to the next batch if all of it is there.
    static boolean isWhole(RecordBatches walk) {
        return switch (walk.tryNext()) {
            case BATCH -> true;
            case END, TORN -> false;
            case BAD_LENGTH, OTHER_MAGIC ->
                throw new MalformedMessageException(
                        "No record batch begins at byte " + walk.nextPosition() + " of a read");
        };
    }

    /// Whether the read ended inside its first batch.
    public boolean isEmpty() {
        return batches.batches().isEmpty();
    }

    /// The size of the [#batches], without what was read after them.
    int batchBytes() {
        return batchBytes;
    }

    Density density() {
        return density;
    }

    public FetchedBatches batches() {
        return batches;
    }

    /// The batches that hold the records from `first` to `last`; the others are given back.
    public RecordBytes between(long first, long last) {
        if (inFile != null) {
            return inFile;
        }
        var kept = new ArrayList<RecordBytes>();
        int size = 0;
        for (BufferRecords part : parts) {
            int from = -1;
            int to = -1;
            var walk = new RecordBatches(part.buffer());
            int origin = walk.nextPosition();
            while (isWhole(walk) && walk.batch().baseOffset() <= last) {
                if (walk.batch().lastOffset() >= first) {
                    from = from < 0 ? walk.batch().position() - origin : from;
                    to = walk.nextPosition() - origin;
                }
            }
            if (from < 0) {
                part.release();
            } else {
                kept.add(to - from == part.sizeInBytes() ? part : part.part(from, to - from));
                size += to - from;
            }
        }
        return new RecordParts(kept, size);
    }

    public void release() {
        parts.forEach(BufferRecords::release);
        if (inFile != null) {
            inFile.release();
        }
    }

    /// Follows the transactions through the log as a consumer does: one that was aborted hides its producer's records
    /// from its first offset to its marker.
    private static final class AbortedScan {

        private final List<AbortedTransaction> aborted;
        private final Set<Long> open = new HashSet<>();
        private int next;

        AbortedScan(List<AbortedTransaction> aborted) {
            this.aborted = new ArrayList<>(aborted);
            this.aborted.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        }

        boolean hides(RecordBatch batch) {
            while (next < aborted.size() && aborted.get(next).firstOffset() <= batch.lastOffset()) {
                open.add(aborted.get(next++).producerId());
            }
            if (batch.isControl()) {
                if (!open.isEmpty() && isAbort(batch)) {
                    open.remove(batch.producerId());
                }
                return true;
            }
            return batch.isTransactional() && open.contains(batch.producerId());
        }

        private static boolean isAbort(RecordBatch batch) {
            try (RecordCursor cursor = batch.cursor(DecompressionLimits.DEFAULT)) {
                return cursor.next()
                        && ControlRecord.parse(cursor.record()) instanceof ControlRecord.EndTransaction end
                        && !end.committed();
            }
        }
    }
}
