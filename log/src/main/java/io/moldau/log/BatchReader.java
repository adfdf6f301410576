package io.moldau.log;

import io.moldau.log.segment.RecordScanner;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.DecompressionLimitException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import org.jspecify.annotations.Nullable;

/// Streams the records of stored batches, one batch at a time, with the codec's memory reserved from the node's
/// share. Waits for that memory, so it is not for event loops. Owned by one thread; to be closed after each batch.
public final class BatchReader implements RecordScanner {
    private final MemoryGate memory;
    private final RecordScan scan = new RecordScan();
    private MemoryGate.@Nullable Lease lease;

    public BatchReader(MemoryGate memory) {
        this.memory = memory;
    }

    /// [#open(RecordBatch, BatchPayload, long)] without further memory.
    @Override
    public RecordScan open(RecordBatch header, BatchPayload payload) {
        return open(header, payload, 0);
    }

    /// A scan before the batch's first record, valid until this is closed or opened again.
    ///
    /// @param extraBytes reserved with it, for the caller's own work on the batch
    /// @throws DecompressionLimitException if the codec needs more memory than this node has for a batch
    /// @throws MalformedMessageException if the payload is not of the batch's codec
    /// @throws ApiException if the memory does not become free in time
    @Override
    public RecordScan open(RecordBatch header, BatchPayload payload, long extraBytes) {
        close();
        long needed = header.compression().cost(payload).memoryBytes();
        if (needed > memory.largest()) {
            throw new DecompressionLimitException("Decompressing the batch " + memory.refuseTooLarge(needed));
        }
        if (needed + extraBytes > 0) {
            lease = memory.reserve(needed + extraBytes);
        }
        return scan.open(header, payload, RecordScan.MAX_BATCH_BYTES);
    }

    /// Reads all records.
    ///
    /// @throws MalformedMessageException as [#open] and [RecordScan] do
    @Override
    public void verify(RecordBatch header, BatchPayload payload) {
        try (this) {
            RecordScan records = open(header, payload);
            while (records.next()) {
                records.readBody(null);
            }
        }
    }

    @Override
    public void close() {
        scan.close();
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }
}
