package io.moldau.log.segment;

import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads the headers of batches in a segment file one after the other, a chunk of the file at a time, without
/// looking at records or checksums. Owned by one thread.
public final class BatchHeader {

    private static final int PAGE_BYTES = BadPageFile.PAGE_BYTES;

    private final LogFile file;
    private final ByteBuffer chunk;
    private long chunkStart;
    private int position;
    private int at;

    /// @param chunk scratch space, at least a header long
    public BatchHeader(LogFile file, ByteBuffer chunk) {
        this.file = file;
        this.chunk = chunk;
        chunk.clear().limit(0);
    }

    /// Moves to the batch at `position`.
    ///
    /// @param end where the file, or the part of it that counts, ends
    /// @return false if there is no whole, plausible batch between the two
    public boolean moveTo(int position, int end) throws IOException {
        if (end - position < RecordBatch.HEADER_SIZE) {
            return false;
        }
        if (position < chunkStart || position + RecordBatch.HEADER_SIZE > chunkStart + chunk.limit()) {
            load(position);
            if (chunk.limit() < RecordBatch.HEADER_SIZE) {
                return false;
            }
        }
        at = (int) (position - chunkStart);
        this.position = position;
        int length = chunk.getInt(at + RecordBatch.LENGTH_OFFSET);
        return chunk.get(at + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                && length >= RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD
                && length <= end - position - RecordBatch.LOG_OVERHEAD
                && chunk.getInt(at + RecordBatch.LAST_OFFSET_DELTA_OFFSET) >= 0;
    }

    private void load(int from) throws IOException {
        chunkStart = from;
        try {
            file.read(chunk.clear(), from);
        } catch (DiskException e) {
            e.throwUnlessReadError();
            // The bad sector may be among the bytes that were only read ahead.
            int restOfPage = Math.min(chunk.capacity(), PAGE_BYTES - from % PAGE_BYTES);
            file.read(chunk.clear().limit(Math.max(RecordBatch.HEADER_SIZE, restOfPage)), from);
        } finally {
            chunk.flip();
        }
    }

    /// Moves to the first batch from byte `start` on whose last offset is at or after `offset`.
    ///
    /// @return its position; -1 if there is none, or a header before it is corrupt
    public int find(long offset, int start, int end) throws IOException {
        for (int from = start; moveTo(from, end); from = nextPosition()) {
            if (lastOffset() >= offset) {
                return from;
            }
        }
        return -1;
    }

    /// @param position where [#moveTo] found no further batch
    /// @param end up to where the file should hold whole batches
    /// @throws CorruptLogException if the position is before that end
    public void requireEnd(int position, int end) throws CorruptLogException {
        if (position < end) {
            throw new CorruptLogException("'" + file.path() + "' is corrupt at byte " + position
                    + ": no batch begins there. Restore the file, or delete the partition's directory to have it"
                    + " copied from another replica");
        }
    }

    /// The offset after the batches without records that follow each other from `start` on; -1 if there is none.
    ///
    /// @param maxBytes the first batch counts, and those that begin within so many bytes
    public long offsetAfterEmptyBatches(int start, int end, int maxBytes) throws IOException {
        long next = -1;
        int from = start;
        while (from - start < Math.max(maxBytes, 1) && moveTo(from, end) && isEmpty()) {
            next = lastOffset() + 1;
            from = nextPosition();
        }
        return next;
    }

    /// No client sees a skipped batch, so its checksum is verified here.
    private boolean isEmpty() throws IOException {
        return sizeInBytes() == RecordBatch.HEADER_SIZE && isCrcValid();
    }

    /// A view of the header, until the next move.
    RecordBatch asBatch() {
        return new RecordBatch().wrapHeader(chunk, at);
    }

    boolean hasRecordsInMemory() {
        return sizeInBytes() <= chunk.limit() - at;
    }

    /// Reads the records too, unless they came with the header.
    boolean isCrcValid() throws IOException {
        int size = sizeInBytes();
        return hasRecordsInMemory()
                ? RecordBatch.at(chunk.slice(at, size)).isCrcValid()
                : FilePayload.isCrcValid(file::read, position, size);
    }

    public int position() {
        return position;
    }

    public int sizeInBytes() {
        return RecordBatch.LOG_OVERHEAD + chunk.getInt(at + RecordBatch.LENGTH_OFFSET);
    }

    public int nextPosition() {
        return position + sizeInBytes();
    }

    public long baseOffset() {
        return chunk.getLong(at);
    }

    public long lastOffset() {
        return baseOffset() + chunk.getInt(at + RecordBatch.LAST_OFFSET_DELTA_OFFSET);
    }

    public long maxTimestamp() {
        return chunk.getLong(at + RecordBatch.MAX_TIMESTAMP_OFFSET);
    }

    /// The checksum the header has.
    public int crc() {
        return chunk.getInt(at + RecordBatch.CRC_OFFSET);
    }

    public int leaderEpoch() {
        return chunk.getInt(at + RecordBatch.PARTITION_LEADER_EPOCH_OFFSET);
    }
}
