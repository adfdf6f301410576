package io.moldau.wire.record;

import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Streams the records of a batch through a window of fixed size and checks every length on the way. It holds neither
/// the batch nor a record, so its memory is [#WINDOW_BYTES] plus the codec's ([Compression#cost]).
///
/// [#next] reads a record up to its offset. [#readBody] or [RewrittenBatch#add(RecordScan)] reads the rest; otherwise
/// the following `next` does. Reusable, to be closed, and not for use by several threads at once.
///
/// Methods that read throw [MalformedMessageException] for invalid records, and [DecompressionLimitException] beyond
/// the limit given to [#open].
public final class RecordScan implements AutoCloseable {
    public static final int WINDOW_BYTES = 16 << 10;

    /// The most that the records of one batch may expand to: no setting allows a larger uncompressed batch.
    public static final long MAX_BATCH_BYTES = Integer.MAX_VALUE;

    /// Receives a key piece by piece. The array is valid only during the call.
    public interface KeySink {
        void accept(byte[] piece, int offset, int length);
    }

    /// How much of a header's name, and of its value, a [HeaderSink] gets.
    public static final int HEADER_BYTES = 4096;

    /// Receives each header. The arrays hold its first [#HEADER_BYTES], and are valid only during the call.
    public interface HeaderSink {
        /// @param valueSize -1 for a null value
        void accept(byte[] name, int nameSize, byte[] value, int valueSize);
    }

    /// Keeps the beginning of a field.
    private static final class FieldStart implements KeySink {
        private final byte[] bytes = new byte[HEADER_BYTES];
        private int size;

        @Override
        public void accept(byte[] piece, int offset, int length) {
            if (size < bytes.length) {
                System.arraycopy(piece, offset, bytes, size, Math.min(length, bytes.length - size));
            }
            size += length;
        }
    }

    private @Nullable FieldStart headerName;
    private @Nullable FieldStart headerValue;

    private static final BatchPayload NO_PAYLOAD = BatchPayload.of(ByteBuffer.allocate(0));

    private final byte[] window = new byte[WINDOW_BYTES];

    private long baseOffset;
    private long baseTimestamp;
    private long maxTimestamp;
    private boolean logAppendTime;
    private int recordCount;
    private int lastOffsetDelta;
    private long maxBytes;
    private BatchPayload payload = NO_PAYLOAD;
    private @Nullable Decompressor decompressor;

    // The window holds the stream's bytes from `windowStart` on; those from `at` to `end` are unread.
    private long windowStart;
    private int at;
    private int end;

    private int index;
    private long recordEnd;
    private int recordSize;
    private long timestampDelta;
    private int offsetDelta;
    private boolean bodyUnread;
    private boolean hasKey;
    private boolean hasValue;
    // While a body is copied: where to, and the first byte of the window that has not been written yet.
    private @Nullable OutputStream copy;
    private int copyFrom;

    /// Stands before the first record.
    ///
    /// @param header only its header is read, and only during this call
    /// @param maxDecompressedBytes how far a compressed payload may expand
    public RecordScan open(RecordBatch header, BatchPayload records, long maxDecompressedBytes) {
        close();
        baseOffset = header.baseOffset();
        baseTimestamp = header.baseTimestamp();
        maxTimestamp = header.maxTimestamp();
        logAppendTime = header.timestampType() == TimestampType.LOG_APPEND_TIME;
        recordCount = header.recordCount();
        lastOffsetDelta = header.lastOffsetDelta();
        maxBytes = maxDecompressedBytes;
        windowStart = 0;
        at = 0;
        end = 0;
        index = -1;
        offsetDelta = -1;
        bodyUnread = false;
        if (recordCount < 0) {
            throw new MalformedMessageException("A record batch says it has " + recordCount + " records");
        }
        payload = records;
        Compression codec = header.compression();
        if (codec != Compression.NONE) {
            decompressor = codec.decompressor(records, DecompressionLimits.DEFAULT.maxZstdWindowLog());
        }
        return this;
    }

    /// Moves to the next record; false after the last, when nothing may be left either.
    public boolean next() {
        if (bodyUnread) {
            readBody(null);
        }
        if (index + 1 == recordCount) {
            if (at < end || fill()) {
                throw new MalformedMessageException("Bytes are left after the " + recordCount + " records of a batch");
            }
            return false;
        }
        index++;
        recordSize = varint();
        if (recordSize < 0) {
            throw malformed("says it has " + recordSize + " bytes");
        }
        recordEnd = position() + recordSize;
        // The attributes of a record, of which none is in use.
        nextByte();
        timestampDelta = varlong();
        int previous = offsetDelta;
        offsetDelta = varint();
        if (position() >= recordEnd) {
            throw malformed("ends before its key");
        }
        if (offsetDelta <= previous || offsetDelta > lastOffsetDelta) {
            throw malformed("has offset delta " + offsetDelta);
        }
        bodyUnread = true;
        return true;
    }

    /// Reads key, value and headers of the record; once for each record.
    ///
    /// @param key receives the bytes of the key
    public void readBody(@Nullable KeySink key) {
        readBody(key, null);
    }

    /// The same, with the headers.
    public void readBody(@Nullable KeySink key, @Nullable HeaderSink sink) {
        bodyUnread = false;
        hasKey = field("key", key);
        hasValue = field("value", null);
        int headers = varint();
        if (headers < 0) {
            throw malformed("says it has " + headers + " headers");
        }
        for (int i = 0; i < headers; i++) {
            if (sink != null) {
                readHeader(sink);
                continue;
            }
            if (!field("header key", null)) {
                throw malformed("has a header without a key");
            }
            field("header value", null);
        }
        if (position() != recordEnd) {
            throw malformed(
                    "says it has " + recordSize + " bytes, its fields take " + (recordSize + position() - recordEnd));
        }
    }

    /// Passes the rest of the record in place of [#readBody], and does not promise to check its fields.
    public void skipBody() {
        if (recordEnd <= windowStart + end) {
            at = (int) (recordEnd - windowStart);
            bodyUnread = false;
        } else {
            readBody(null);
        }
    }

    private void readHeader(HeaderSink sink) {
        if (headerName == null || headerValue == null) {
            headerName = new FieldStart();
            headerValue = new FieldStart();
        }
        headerName.size = 0;
        headerValue.size = 0;
        if (!field("header key", headerName)) {
            throw malformed("has a header without a key");
        }
        boolean isSet = field("header value", headerValue);
        sink.accept(headerName.bytes, headerName.size, headerValue.bytes, isSet ? headerValue.size : -1);
    }

    /// The record's place in its batch, from zero.
    public int index() {
        return index;
    }

    public long offset() {
        return baseOffset + offsetDelta;
    }

    /// As a consumer sees it: the broker's with [TimestampType#LOG_APPEND_TIME].
    public long timestamp() {
        return logAppendTime ? maxTimestamp : createTime();
    }

    /// As the producer wrote it, whatever the header says.
    public long createTime() {
        return baseTimestamp + timestampDelta;
    }

    /// The size of the record without compression, and without the length in front of it.
    public int recordSize() {
        return recordSize;
    }

    /// After [#readBody].
    public boolean hasKey() {
        return hasKey;
    }

    /// After [#readBody].
    public boolean hasValue() {
        return hasValue;
    }

    /// How many bytes of records have been read so far, decompressed.
    public long bytesRead() {
        return windowStart + end;
    }

    /// Writes the record with another timestamp delta, in place of [#readBody].
    void writeTo(OutputStream out, long newTimestampDelta, ByteArrayOutput prefix) throws IOException {
        prefix.reset();
        prefix.writeVarlong(1L
                + ByteArrayOutput.sizeOfVarlong(newTimestampDelta)
                + ByteArrayOutput.sizeOfVarint(offsetDelta)
                + (recordEnd - position()));
        prefix.write(0);
        prefix.writeVarlong(newTimestampDelta);
        prefix.writeVarint(offsetDelta);
        out.write(prefix.array(), 0, prefix.size());
        copy = out;
        copyFrom = at;
        try {
            readBody(null);
            out.write(window, copyFrom, at - copyFrom);
        } finally {
            copy = null;
        }
    }

    /// Frees what the codec holds, and drops the reference to the payload.
    @Override
    public void close() {
        payload = NO_PAYLOAD;
        Decompressor open = decompressor;
        if (open != null) {
            decompressor = null;
            open.close();
        }
    }

    private long position() {
        return windowStart + at;
    }

    /// Passes a length and that many bytes; false if the field is null.
    private boolean field(String what, @Nullable KeySink sink) {
        int size = varint();
        if (size < -1 || Math.max(size, 0) > recordEnd - position()) {
            throw malformed("has a " + what + " of " + size + " bytes, " + (recordEnd - position()) + " are left");
        }
        int left = size;
        if (left > end - at && decompressor == null && sink == null && copy == null) {
            // Nothing needs these bytes, so they are not read from the file.
            windowStart = position() + left;
            at = 0;
            end = 0;
            left = 0;
            if (windowStart > payload.size()) {
                throw malformed("ends inside its " + what);
            }
        }
        while (left > 0) {
            if (at == end && !fill()) {
                throw malformed("ends inside its " + what);
            }
            int count = Math.min(left, end - at);
            if (sink != null) {
                sink.accept(window, at, count);
            }
            at += count;
            left -= count;
        }
        return size >= 0;
    }

    /// Replaces the window, all of which has been read; false at the end of the records.
    private boolean fill() {
        if (copy != null) {
            try {
                copy.write(window, copyFrom, end - copyFrom);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            copyFrom = 0;
        }
        windowStart += end;
        at = 0;
        if (decompressor == null) {
            end = (int) Math.min(window.length, payload.size() - windowStart);
            payload.get((int) windowStart, window, 0, end);
        } else {
            end = Math.max(0, decompressor.read(window, 0, window.length));
            if (bytesRead() > maxBytes) {
                throw new DecompressionLimitException(
                        "A compressed batch holds more than the allowed " + maxBytes + " bytes of records");
            }
        }
        return end > 0;
    }

    private int varint() {
        int value = 0;
        for (int shift = 0; shift <= 28; shift += 7) {
            int b = nextByte();
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw malformed("has a number of more than 5 bytes");
    }

    private long varlong() {
        long value = 0;
        for (int shift = 0; shift <= 63; shift += 7) {
            int b = nextByte();
            value |= (b & 0x7FL) << shift;
            if (b >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw malformed("has a number of more than 10 bytes");
    }

    private byte nextByte() {
        if (at == end && !fill()) {
            throw malformed("is missing or incomplete");
        }
        return window[at++];
    }

    private MalformedMessageException malformed(String what) {
        return new MalformedMessageException("Record " + index + " of a batch " + what);
    }
}
