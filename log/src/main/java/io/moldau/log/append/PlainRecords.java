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

    private static final long UNCOMMON = 0;
    private static final int TOO_LONG = Integer.MIN_VALUE;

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
            long common = commonRecord(bytes, at, batchEnd, i, needsKeys);
            if (common != UNCOMMON) {
                long timestamp = base + value(common);
                if (timestamp != RecordBatch.NO_TIMESTAMP && (timestamp < earliest || timestamp > latest)) {
                    return INVALID;
                }
                max = Math.max(max, timestamp);
                at = (int) common;
                continue;
            }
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

    /// Checks a record of the usual shape with three loads instead of one for each byte: no headers, a key of less
    /// than 64 bytes, and other numbers of one or two bytes.
    ///
    /// @return its timestamp delta and its end, packed as a varint is; [#UNCOMMON] for any other record
    private static long commonRecord(ByteBuffer bytes, int start, int batchEnd, int index, boolean needsKey) {
        if (batchEnd - start < Long.BYTES) {
            return UNCOMMON;
        }
        long word = Long.reverseBytes(bytes.getLong(start));
        int size = shortVarint(word);
        int used = shortVarintBytes(word);
        int bodyStart = start + used;
        // The attributes.
        used++;
        int timestampDelta = shortVarint(word >>> (used * Byte.SIZE));
        used += shortVarintBytes(word >>> (used * Byte.SIZE));
        int offsetDelta = shortVarint(word >>> (used * Byte.SIZE));
        used += shortVarintBytes(word >>> (used * Byte.SIZE));
        int keyByte = (byte) (word >>> (used * Byte.SIZE));
        int keySize = (keyByte >> 1) ^ -(keyByte & 1);
        int valueAt = used + 1 + Math.max(keySize, 0);
        if (size < 0
                || size > batchEnd - bodyStart
                || timestampDelta == TOO_LONG
                || offsetDelta != index
                || keyByte < 0
                || keySize < (needsKey ? 0 : -1)
                || valueAt + 2 > bodyStart - start + size) {
            return UNCOMMON;
        }
        int end = bodyStart + size;
        long valueWord = Short.reverseBytes(bytes.getShort(start + valueAt));
        int valueSize = shortVarint(valueWord);
        int headersAt = valueAt + shortVarintBytes(valueWord) + Math.max(valueSize, 0);
        return valueSize >= -1 && headersAt == end - 1 - start && bytes.get(end - 1) == 0
                ? (long) timestampDelta << 32 | end
                : UNCOMMON;
    }

    /// The varint in the word's low bytes, or [#TOO_LONG] if it has more than two.
    private static int shortVarint(long word) {
        int bits = (int) word;
        if ((bits & 0x8080) == 0x8080) {
            return TOO_LONG;
        }
        int zigzag = (bits & 0x80) == 0 ? bits & 0x7F : (bits & 0x7F) | ((bits >>> 1) & 0x3F80);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private static int shortVarintBytes(long word) {
        return 1 + (((int) word >>> 7) & 1);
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
        int b = -1;
        int at = start;
        int zigzag = 0;
        for (int shift = 0; b < 0; shift += 7) {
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
