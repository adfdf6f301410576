package io.moldau.wire.record;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A batch on its way to another codec, or to fewer records: everything else in it stays as it is.
///
/// Records go from a [RecordCursor] into the codec one by one, so that memory holds one of them and what is compressed
/// already, however much the batch holds. Not for use by several threads at once; to be closed.
public final class RewrittenBatch implements AutoCloseable {

    private final ByteBuffer header;
    private final Compression compression;
    private final @Nullable Long deleteHorizon;
    private final ByteArrayOutput out = new ByteArrayOutput(4 << 10);
    private final OutputStream codec;
    private final ByteArrayOutput prefix = new ByteArrayOutput(32);
    private int recordCount;
    private long baseTimestamp = RecordBatch.NO_TIMESTAMP;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

    /// @param deleteHorizon when compaction may drop the tombstones; null if there is no such time
    /// @throws IllegalArgumentException if the codec has no such level
    public RewrittenBatch(RecordBatch source, Compression compression, int level, @Nullable Long deleteHorizon) {
        byte[] fields = new byte[RecordBatch.HEADER_SIZE];
        source.slice().get(fields);
        this.header = ByteBuffer.wrap(fields);
        this.compression = compression;
        this.deleteHorizon = deleteHorizon;
        out.skip(RecordBatch.HEADER_SIZE);
        codec = compression.compressor(out, level);
    }

    /// Appends the record before which the cursor stood last.
    public void add(RecordCursor record) {
        long timestamp = record.timestamp();
        if (recordCount == 0) {
            baseTimestamp = deleteHorizon == null ? timestamp : deleteHorizon;
        }
        try {
            record.writeTo(codec, timestamp - baseTimestamp, prefix);
        } catch (IOException e) {
            throw notCompressed(e);
        }
        recordCount++;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
    }

    private UncheckedIOException notCompressed(IOException e) {
        // The target is memory, so this is the codec that gave up.
        return new UncheckedIOException(compression.configName() + " cannot compress", e);
    }

    /// The size of the batch, as far as the codec has let it go.
    public int sizeInBytes() {
        return out.size();
    }

    /// The finished batch in a buffer of its own, at position zero and with the checksum set.
    public ByteBuffer build() {
        close();
        ByteBuffer batch = ByteBuffer.wrap(out.array(), 0, out.size());
        batch.put(0, header, 0, RecordBatch.HEADER_SIZE);
        int kept = header.getShort(RecordBatch.ATTRIBUTES_OFFSET)
                & ~(RecordBatch.COMPRESSION_MASK | RecordBatch.DELETE_HORIZON_MASK);
        int attributes = kept | compression.id() | (deleteHorizon == null ? 0 : RecordBatch.DELETE_HORIZON_MASK);
        batch.putInt(RecordBatch.LENGTH_OFFSET, out.size() - RecordBatch.LOG_OVERHEAD)
                .putShort(RecordBatch.ATTRIBUTES_OFFSET, (short) attributes)
                .putLong(RecordBatch.BASE_TIMESTAMP_OFFSET, baseTimestamp)
                .putLong(RecordBatch.MAX_TIMESTAMP_OFFSET, maxTimestamp)
                .putInt(RecordBatch.RECORD_COUNT_OFFSET, recordCount);
        RecordBatch.at(batch).writeCrc();
        return batch;
    }

    /// Frees what the codec holds.
    @Override
    public void close() {
        try {
            codec.close();
        } catch (IOException e) {
            throw notCompressed(e);
        }
    }
}
