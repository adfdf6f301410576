package io.moldau.log.segment;

import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;

/// Streams the records of stored batches, one batch at a time. Owned by one thread; to be closed after each
/// batch.
public interface RecordScanner extends AutoCloseable {

    /// [#open(RecordBatch, BatchPayload, long)] without further memory.
    RecordScan open(RecordBatch header, BatchPayload payload);

    /// A scan before the batch's first record, valid until this is closed or opened again. May wait for memory.
    ///
    /// @param extraBytes reserved with it, for the caller's own work on the batch
    RecordScan open(RecordBatch header, BatchPayload payload, long extraBytes);

    /// Reads all records, and throws if one is malformed.
    void verify(RecordBatch header, BatchPayload payload);

    @Override
    void close();
}
