package io.moldau.log.append;

import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;

/// The fast check of an uncompressed batch: one pass over every field of every record, without allocation. It only
/// tells whether all is well; [BatchValidator] reads a batch that fails again, to name what is wrong. Pure.
final class PlainRecords {
    /// In place of a timestamp: a record is malformed or breaks a rule.
    static final long INVALID = Long.MIN_VALUE;

    // A varint is read as its value in the high half and the position behind it in the low half.
    private static final long NO_VARINT = (long) Integer.MIN_VALUE << 32;

    private PlainRecords() {}

    /// The greatest timestamp of the records, at least -1, or [#INVALID].
    static long maxTimestamp(RecordBatch batch, boolean needsKeys, long earliest, long latest) {
        ByteBuffer bytes = batch.buffer();
        int at = batch.position() + RecordBatch.RECORDS_OFFSET;
        int batchEnd = batch.position() + batch.sizeInBytes();
        int count = batch.recordCount();
        long base = batch.baseTimestamp();
        long max = RecordBatch.NO_TIMESTAMP;
        for (int i = 0; i < count; i++) {
            long read = varint(bytes, at, batchEnd);
            at = (int) read;
            int size = value(read);
            if (size <= 0 || size > batchEnd - at) {
                return INVALID;
            }
            int end = at + size;
            at++;
            long delta = 0;
            int b;
            int shift = 0;
            do {
                if (at >= end || shift > 63) {
                    return INVALID;
                }
                b = bytes.get(at++);
                delta |= (b & 0x7FL) << shift;
                shift += 7;
            } while (b < 0);
            long timestamp = base + ((delta >>> 1) ^ -(delta & 1));
            if (timestamp != RecordBatch.NO_TIMESTAMP && (timestamp < earliest || timestamp > latest)) {
                return INVALID;
            }
            max = Math.max(max, timestamp);
            read = varint(bytes, at, end);
            if (value(read) != i || !isBodyValid(bytes, (int) read, end, needsKeys)) {
                return INVALID;
            }
            at = end;
        }
        return at == batchEnd ? max : INVALID;
    }

    private static boolean isBodyValid(ByteBuffer bytes, int start, int end, boolean needsKey) {
        int at = field(bytes, start, end, needsKey ? 0 : -1);
        at = field(bytes, at, end, -1);
        long read = varint(bytes, at, end);
        int headers = value(read);
        at = (int) read;
        for (int i = 0; i < headers && at <= end; i++) {
            at = field(bytes, field(bytes, at, end, 0), end, -1);
        }
        return headers >= 0 && at == end;
    }

    /// The position behind a length and its bytes; one beyond every end if they are invalid.
    private static int field(ByteBuffer bytes, int start, int end, int leastSize) {
        long read = varint(bytes, start, end);
        int size = value(read);
        int at = (int) read;
        return size < leastSize || size > end - at ? Integer.MAX_VALUE : at + Math.max(size, 0);
    }

    private static long varint(ByteBuffer bytes, int start, int end) {
        if (start >= end) {
            return NO_VARINT;
        }
        int b = bytes.get(start);
        int at = start + 1;
        int zigzag = b & 0x7F;
        for (int shift = 7; b < 0; shift += 7) {
            if (at >= end || shift > 28) {
                return NO_VARINT;
            }
            b = bytes.get(at++);
            zigzag |= (b & 0x7F) << shift;
        }
        return (long) ((zigzag >>> 1) ^ -(zigzag & 1)) << 32 | at;
    }

    private static int value(long varint) {
        return (int) (varint >> 32);
    }
}
