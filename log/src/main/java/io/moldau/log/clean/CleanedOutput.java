package io.moldau.log.clean;

import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/// Appends batches to the segment that a compaction writes, through a buffer of fixed size. As a stream it takes the
/// payload of a batch between [#beginBatch] and [#endBatch]. Used by one thread.
final class CleanedOutput extends OutputStream {
    private static final int COPY_BYTES = 64 << 10;

    private final LogSegment target;
    private final ByteBuffer buffer;
    private final int indexIntervalBytes;
    private final LongConsumer onWritten;
    private int batchPosition;

    /// @param onWritten is called with the size of each write to the file
    CleanedOutput(LogSegment target, ByteBuffer buffer, int indexIntervalBytes, LongConsumer onWritten) {
        this.target = target;
        this.buffer = buffer.clear();
        this.indexIntervalBytes = indexIntervalBytes;
        this.onWritten = onWritten;
    }

    /// Appends a batch unchanged.
    void append(RecordBatch batch, BatchPayload payload) throws IOException {
        int size = batch.sizeInBytes();
        if (size > buffer.remaining()) {
            flush();
        }
        target.index(batch, position(), indexIntervalBytes);
        boolean inMemory = size <= batch.buffer().limit() - batch.position();
        int direct = inMemory && size <= buffer.remaining() ? size : RecordBatch.HEADER_SIZE;
        buffer.put(buffer.position(), batch.buffer(), batch.position(), direct).position(buffer.position() + direct);
        if (direct < size) {
            copy(payload);
        }
    }

    private void copy(BatchPayload payload) throws IOException {
        byte[] piece = new byte[COPY_BYTES];
        int at = 0;
        while (at < payload.size()) {
            int length = Math.min(piece.length, payload.size() - at);
            payload.get(at, piece, 0, length);
            write(piece, 0, length);
            at += length;
        }
    }

    /// Leaves space for a header.
    ///
    /// @param expectedSize about how large the batch becomes
    void beginBatch(int expectedSize) throws IOException {
        if (expectedSize > buffer.remaining()) {
            flush();
        }
        batchPosition = position();
        buffer.position(buffer.position() + RecordBatch.HEADER_SIZE);
    }

    /// Puts the header before the payload that was written, and sets its checksum.
    void endBatch(ByteBuffer header) throws IOException {
        var batch = new RecordBatch().wrapHeader(header, 0);
        int inBuffer = batchPosition - target.sizeInBytes();
        if (inBuffer >= 0) {
            buffer.put(inBuffer, header, 0, RecordBatch.HEADER_SIZE);
            batch.wrap(buffer, inBuffer).writeCrc();
        } else {
            flush();
            long crc = batch.computeCrc(new FilePayload(target.file()::read, batchPosition, batch.sizeInBytes()));
            target.file().write(header.putInt(RecordBatch.CRC_OFFSET, (int) crc).duplicate(), batchPosition);
        }
        target.index(batch, batchPosition, indexIntervalBytes);
    }

    @Override
    public void write(int b) throws IOException {
        if (!buffer.hasRemaining()) {
            flush();
        }
        buffer.put((byte) b);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            if (!buffer.hasRemaining()) {
                flush();
            }
            int piece = Math.min(length - done, buffer.remaining());
            buffer.put(source, offset + done, piece);
            done += piece;
        }
    }

    /// Writes what is buffered to the file.
    @Override
    public void flush() throws IOException {
        int end = position();
        int size = buffer.flip().remaining();
        target.write(buffer);
        target.publish(end);
        buffer.clear();
        onWritten.accept(size);
    }

    private int position() throws IOException {
        long position = (long) target.sizeInBytes() + buffer.position();
        if (position > Integer.MAX_VALUE) {
            throw new IOException("The compacted form of '" + target.path() + "' would exceed 2 GiB");
        }
        return (int) position;
    }
}
