package io.moldau.log;

import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.LogFile;
import io.moldau.wire.protocol.FileRecords;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/// A region of a segment file, for sending without copying. Keeps the file open until it is released, also when
/// retention deletes the segment meanwhile. Counted: [#retain] and [#release] may be called on any thread.
public final class LogSlice implements FileRecords {

    private static final LogSlice EMPTY = new LogSlice(null, 0L, 0);

    private final @Nullable LogSegment segment;
    private final long position;
    private final int sizeInBytes;

    /// @param segment already retained for this slice, and its file held
    LogSlice(@Nullable LogSegment segment, long position, int sizeInBytes) {
        this.segment = segment;
        this.position = position;
        this.sizeInBytes = sizeInBytes;
    }

    /// No bytes.
    public static LogSlice empty() {
        return EMPTY;
    }

    @Override
    public int sizeInBytes() {
        return sizeInBytes;
    }

    /// @throws IllegalStateException if the slice is empty
    @Override
    public FileChannel channel() {
        return file().channel();
    }

    @Override
    public long position() {
        return position;
    }

    /// The header of the batch that begins so many bytes into the region, without its records.
    public RecordBatch headerAt(int from) throws IOException {
        return FilePayload.header(file()::read, position + from);
    }

    /// The payload of that batch, read on demand while a reference is held.
    public BatchPayload payloadAt(int from, int batchSize) {
        return new FilePayload(file()::read, position + from, batchSize);
    }

    /// Copies the region, or as much of it as fits, into a buffer.
    ///
    /// @return how many bytes were copied
    public int read(ByteBuffer target) throws IOException {
        if (segment == null) {
            return 0;
        }
        int wanted = Math.min(target.remaining(), sizeInBytes);
        int limit = target.limit();
        target.limit(target.position() + wanted);
        try {
            return segment.file().read(target, position);
        } finally {
            target.limit(limit);
        }
    }

    @Override
    public LogSlice retain() {
        if (segment != null) {
            segment.retain();
            segment.file().holdAgain();
        }
        return this;
    }

    @Override
    public void release() {
        if (segment != null) {
            segment.file().releaseHold();
            segment.release();
        }
    }

    /// Whether the segment's last byte before `end` is in the page cache.
    public boolean isCachedBefore(long end) {
        int size = segment == null ? 0 : segment.sizeInBytes();
        return segment == null || size == 0 || segment.isCached(Math.min(end, size) - 1);
    }

    /// Those bytes from `from` to `end`, exclusive, that the segment has, with a reference of their own. They need not
    /// be whole batches and are not checked, so they are not for clients.
    public LogSlice ofSameSegment(long from, long end) {
        long length = segment == null ? 0 : Math.min(end, segment.sizeInBytes()) - from;
        return length <= 0 ? EMPTY : new LogSlice(segment, from, (int) length).retain();
    }

    /// The offset after the last whole batch, found by reading all headers; `otherwise` if there is none.
    long nextOffset(long otherwise, ByteBuffer scratch) throws IOException {
        long next = otherwise;
        if (segment != null) {
            var header = segment.headers(scratch);
            int end = (int) position + sizeInBytes;
            for (int at = (int) position; header.moveTo(at, end); at = header.nextPosition()) {
                next = header.lastOffset() + 1;
            }
        }
        return next;
    }

    /// See [PartitionLog#continuesAt].
    boolean continuesAt(int bytes, long offset, LogState log, ByteBuffer scratch) throws IOException {
        int index = log.floor(offset - 1);
        if (segment == null || index < 0 || !isOf(log.segments()[index])) {
            return false;
        }
        int next = (int) position + bytes;
        if (next == log.sizeOf(index)) {
            return offset == log.endOf(index);
        }
        return segment.file().read(scratch.clear().limit(Long.BYTES), next) == Long.BYTES
                && scratch.getLong(0) == offset;
    }

    boolean isOf(LogSegment other) {
        return segment == other;
    }

    private LogFile file() {
        if (segment == null) {
            throw new IllegalStateException("An empty slice has no file");
        }
        return segment.file();
    }
}
