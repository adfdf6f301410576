package io.moldau.log.scrub;

import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads headers, checksums and index entries of a segment that may be corrupt or have bad sectors. For one thread.
final class SegmentProbe {

    /// What may be the header of a batch. Reused, so that a batch costs no allocation.
    static final class Header {
        int position;
        int size;
        long baseOffset;
        int epoch;
        int lastOffsetDelta;
        long maxTimestamp;
        long crc;
        boolean plausible;

        long nextOffset() {
            return baseOffset + lastOffsetDelta + 1;
        }

        int nextPosition() {
            return position + size;
        }
    }

    interface IndexLookup<T> {
        @Nullable
        T run() throws IOException;
    }

    private static final int PAGE_BYTES = 4096;

    /// A failing read can take seconds. After so many, the rest of the segment counts as unreadable.
    private static final int MAX_BAD_PAGES = 64;

    private final LogSegment segment;
    private final int size;
    private final ByteBuffer buffer;

    /// A second view of the buffer, so that a batch costs no allocation.
    private final ByteBuffer checksummed;

    private final CRC32C crc = new CRC32C();
    private long bufferStart;
    private boolean readErrorsAreCorruption;
    private Set<Integer> badPages = Set.of();
    private boolean indexUnreadable;
    private @Nullable DiskException readError;

    /// @param size up to where the file counts
    SegmentProbe(LogSegment segment, int size, ByteBuffer buffer) {
        this.segment = segment;
        this.size = size;
        this.buffer = buffer.clear().limit(0);
        this.checksummed = buffer.duplicate();
    }

    void treatReadErrorsAsCorruption() {
        readErrorsAreCorruption = true;
    }

    @Nullable
    DiskException readError() {
        return readError;
    }

    boolean hasGivenUp() {
        return badPages.size() >= MAX_BAD_PAGES;
    }

    LogSegment.@Nullable IndexEntry entryAfter(int position) throws IOException {
        return fromIndex(() -> segment.firstEntryBehind(position));
    }

    /// Null once the index has had a read error.
    <T> @Nullable T fromIndex(IndexLookup<T> lookup) throws IOException {
        try {
            return indexUnreadable ? null : lookup.run();
        } catch (DiskException e) {
            noteReadError(e);
            indexUnreadable = true;
            return null;
        }
    }

    void read(Header header, int position) throws IOException {
        header.position = position;
        header.size = 0;
        header.plausible = false;
        if (size - position < RecordBatch.HEADER_SIZE || !load(position, RecordBatch.HEADER_SIZE)) {
            return;
        }
        int at = (int) (position - bufferStart);
        int length = buffer.getInt(at + RecordBatch.LENGTH_OFFSET);
        header.baseOffset = buffer.getLong(at + RecordBatch.BASE_OFFSET_OFFSET);
        header.epoch = buffer.getInt(at + RecordBatch.PARTITION_LEADER_EPOCH_OFFSET);
        header.lastOffsetDelta = buffer.getInt(at + RecordBatch.LAST_OFFSET_DELTA_OFFSET);
        header.maxTimestamp = buffer.getLong(at + RecordBatch.MAX_TIMESTAMP_OFFSET);
        header.crc = buffer.getInt(at + RecordBatch.CRC_OFFSET) & 0xFFFF_FFFFL;
        header.plausible = buffer.get(at + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                && length >= RecordBatch.HEADER_SIZE - RecordBatch.LOG_OVERHEAD
                && length <= size - position - RecordBatch.LOG_OVERHEAD
                && header.lastOffsetDelta >= 0
                && header.baseOffset >= 0;
        header.size = RecordBatch.LOG_OVERHEAD + length;
    }

    long checksum(Header header) throws IOException {
        crc.reset();
        int at = header.position + RecordBatch.ATTRIBUTES_OFFSET;
        int end = header.nextPosition();
        while (at < end) {
            if (!load(at, 1)) {
                return -1;
            }
            int first = (int) (at - bufferStart);
            int count = Math.min(end - at, buffer.limit() - first);
            crc.update(checksummed.limit(first + count).position(first));
            at += count;
        }
        return crc.getValue();
    }

    /// Has so many bytes of the file in the buffer; false if the file has fewer.
    private boolean load(int position, int wanted) throws IOException {
        if (position >= bufferStart && position + (long) wanted <= bufferStart + buffer.limit()) {
            return true;
        }
        buffer.clear().limit(Math.min(buffer.capacity(), Math.max(wanted, size - position)));
        DiskException failure = hasGivenUp() || tryRead(position) == null ? null : readUpToBadPage(position);
        buffer.flip();
        bufferStart = position;
        // A bad sector among the bytes that were only read ahead does not count.
        if (failure != null && buffer.limit() < wanted) {
            noteReadError(failure);
            badPages = badPages.isEmpty() ? new HashSet<>() : badPages;
            badPages.add((position + buffer.limit()) / PAGE_BYTES);
        }
        return buffer.limit() >= wanted;
    }

    private @Nullable DiskException readUpToBadPage(int position) throws IOException {
        int end = buffer.limit();
        for (int done = 0; done < end; done = buffer.position()) {
            int pageEnd = Math.min(end, done + PAGE_BYTES - (position + done) % PAGE_BYTES);
            buffer.limit(pageEnd).position(done);
            DiskException failure = tryRead(position + done);
            if (failure != null && readErrorsAreCorruption) {
                segment.markBadPage(position + done, failure);
            }
            if (failure != null || buffer.hasRemaining()) {
                buffer.position(done);
                return failure;
            }
        }
        return null;
    }

    /// @return the read error, null if there was none
    private @Nullable DiskException tryRead(int position) throws IOException {
        try {
            segment.file().read(buffer, position);
            return null;
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return e;
        }
    }

    private void noteReadError(DiskException e) throws DiskException {
        if (!readErrorsAreCorruption || !e.isReadError()) {
            throw e;
        }
        readError = e;
    }
}
