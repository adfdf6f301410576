package io.moldau.wire.record;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A batch on its way to another codec, or to fewer records: everything else in it stays as it is.
///
/// Records go from a [RecordScan] or a [RecordCursor] into the codec one by one, and from there into memory or into a
/// stream of the caller. Not for use by several threads at once; to be closed.
public final class RewrittenBatch implements AutoCloseable {

    private final ByteBuffer header;
    private final Compression compression;
    private final @Nullable Long deleteHorizon;
    private final Counted out;
    private final OutputStream codec;
    private final ByteArrayOutput prefix = new ByteArrayOutput(32);
    private int recordCount;
    private long baseTimestamp = RecordBatch.NO_TIMESTAMP;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

    /// @param deleteHorizon when compaction may drop the tombstones; null if there is no such time
    /// @throws IllegalArgumentException if the codec has no such level
    public RewrittenBatch(RecordBatch source, Compression compression, int level, @Nullable Long deleteHorizon) {
        this(source, compression, level, deleteHorizon, behindHeader());
    }

    /// Writes the payload to a stream, which it leaves open. [#header] then stands in for [#build].
    ///
    /// Methods throw [UncheckedIOException] with the stream's failure as its cause.
    public RewrittenBatch(
            RecordBatch source,
            Compression compression,
            int level,
            @Nullable Long deleteHorizon,
            OutputStream payload) {
        byte[] fields = new byte[RecordBatch.HEADER_SIZE];
        source.buffer().get(source.position(), fields);
        this.header = ByteBuffer.wrap(fields);
        this.compression = compression;
        this.deleteHorizon = deleteHorizon;
        out = new Counted(payload);
        codec = compression.compressor(out, level);
    }

    private static ByteArrayOutput behindHeader() {
        var memory = new ByteArrayOutput(4 << 10);
        memory.skip(RecordBatch.HEADER_SIZE);
        return memory;
    }

    /// Appends the record before which the cursor stood last.
    public void add(RecordCursor record) {
        try {
            record.writeTo(codec, count(record.timestamp()), prefix);
        } catch (IOException e) {
            throw notCompressed(e);
        }
    }

    /// Appends the record that the scan has moved to, whose body has not been read yet.
    public void add(RecordScan record) {
        try {
            record.writeTo(codec, count(record.timestamp()), prefix);
        } catch (IOException e) {
            throw notCompressed(e);
        }
    }

    /// @return the record's timestamp delta
    private long count(long timestamp) {
        if (recordCount == 0) {
            baseTimestamp = deleteHorizon == null ? timestamp : deleteHorizon;
        }
        recordCount++;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        return timestamp - baseTimestamp;
    }

    private UncheckedIOException notCompressed(IOException e) {
        return new UncheckedIOException(compression.configName() + " cannot compress", e);
    }

    /// The size of the batch, as far as the codec has let it go.
    public int sizeInBytes() {
        return (int) Math.min(RecordBatch.HEADER_SIZE + out.count, Integer.MAX_VALUE);
    }

    /// The finished batch in a buffer of its own, at position zero and with the checksum set.
    public ByteBuffer build() {
        if (!(out.target instanceof ByteArrayOutput memory)) {
            throw new IllegalStateException("The payload was written to a stream");
        }
        ByteBuffer finished = header();
        ByteBuffer batch = ByteBuffer.wrap(memory.array(), 0, memory.size());
        batch.put(0, finished, 0, RecordBatch.HEADER_SIZE);
        RecordBatch.at(batch).writeCrc();
        return batch;
    }

    /// Ends the payload and returns the header that belongs before it, complete except for the checksum.
    public ByteBuffer header() {
        close();
        int kept = header.getShort(RecordBatch.ATTRIBUTES_OFFSET)
                & ~(RecordBatch.COMPRESSION_MASK | RecordBatch.DELETE_HORIZON_MASK);
        int attributes = kept | compression.id() | (deleteHorizon == null ? 0 : RecordBatch.DELETE_HORIZON_MASK);
        return header.putInt(RecordBatch.LENGTH_OFFSET, sizeInBytes() - RecordBatch.LOG_OVERHEAD)
                .putShort(RecordBatch.ATTRIBUTES_OFFSET, (short) attributes)
                .putLong(RecordBatch.BASE_TIMESTAMP_OFFSET, baseTimestamp)
                .putLong(RecordBatch.MAX_TIMESTAMP_OFFSET, maxTimestamp)
                .putInt(RecordBatch.RECORD_COUNT_OFFSET, recordCount);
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

    private static final class Counted extends OutputStream {
        private final OutputStream target;
        private long count;

        Counted(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) throws IOException {
            target.write(b);
            count++;
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            target.write(source, offset, length);
            count += length;
        }
    }
}
