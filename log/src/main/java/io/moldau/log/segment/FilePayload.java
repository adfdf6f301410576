package io.moldau.log.segment;

import io.moldau.log.storage.CorruptLogException;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// The payload of a batch in a file, read piece by piece. Owned by one thread.
///
/// Throws [UncheckedIOException] if the file cannot be read, with a [CorruptLogException] if it ends early.
public final class FilePayload implements BatchPayload {
    public static final int BUFFER_BYTES = 16 << 10;

    // The JDK reads into the heap through a native buffer of the same size, which the thread then keeps.
    private static final int LARGEST_READ = 64 << 10;

    /// Reads as [LogFile#read] does.
    public interface Source {
        int read(ByteBuffer target, long position) throws IOException;
    }

    private final Source source;
    private final long start;
    private final int size;
    private final ByteBuffer buffer;
    private int bufferStart;

    /// @param batchPosition where the batch's header begins in the source
    /// @param batchSize with the header
    public FilePayload(Source source, long batchPosition, int batchSize) {
        this.source = source;
        this.start = batchPosition + RecordBatch.HEADER_SIZE;
        this.size = batchSize - RecordBatch.HEADER_SIZE;
        this.buffer = ByteBuffer.allocate(Math.min(size, BUFFER_BYTES)).limit(0);
    }

    /// A view of the header of the batch at that position, which does not have its records.
    public static RecordBatch header(Source source, long batchPosition) throws IOException {
        var header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
        readFully(source, header, batchPosition);
        return new RecordBatch().wrapHeader(header.flip(), 0);
    }

    /// Whether the checksum in the header there matches a batch of that size, whatever its length field says.
    public static boolean isCrcValid(Source source, long batchPosition, int batchSize) throws IOException {
        RecordBatch batch = header(source, batchPosition);
        try {
            return batch.crc() == batch.computeCrc(new FilePayload(source, batchPosition, batchSize));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public byte get(int position) {
        load(position, 1);
        return buffer.get(position - bufferStart);
    }

    @Override
    public void get(int position, byte[] target, int offset, int length) {
        if (length < buffer.capacity()) {
            load(position, length);
            buffer.get(position - bufferStart, target, offset, length);
            return;
        }
        int done = 0;
        while (done < length) {
            int piece = Math.min(LARGEST_READ, length - done);
            read(ByteBuffer.wrap(target, offset + done, piece), position + done);
            done += piece;
        }
    }

    private void load(int position, int length) {
        if (position < bufferStart || position - bufferStart > buffer.limit() - length) {
            bufferStart = position;
            read(buffer.clear().limit(Math.min(buffer.capacity(), size - position)), position);
        }
    }

    private void read(ByteBuffer target, int position) {
        try {
            readFully(source, target, start + position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void readFully(Source source, ByteBuffer target, long position) throws IOException {
        int wanted = target.remaining();
        if (source.read(target, position) < wanted) {
            throw new CorruptLogException("A segment ends inside the batch that holds its byte " + position);
        }
    }
}
