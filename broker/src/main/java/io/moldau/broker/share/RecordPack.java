package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.moldau.broker.share.QueuedRecord.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Some of the [PackedRecords], each encoded as its difference from the one before. Immutable, and never stored.
final class RecordPack {

    /// This object, its arrays' headers and its entry in a map.
    private static final int OVERHEAD_BYTES = 160;

    private static final long NANOS_PER_MS = 1_000_000;
    private static final RecordFacts ORIGIN = new RecordFacts(0, 0, 0, 0, 0, 0);
    private static final int HELD = 1;
    private static final int DELAYED = 2;
    private static final int FLAG_BITS = 2;

    private final byte[] encoded;

    /// Not encoded, so that a search is fast. Empty if no record has a key.
    private final int[] keys;

    private final boolean hasHeld;
    private final long firstRetryNanos;
    private final long firstExpiryMs;

    /// @param records held or blocked, in the order of offsets. The end of a hold is rounded up to a millisecond
    RecordPack(List<QueuedRecord> records) {
        this.encoded = encode(records);
        var allKeys = new int[records.size()];
        boolean keyed = false;
        boolean held = false;
        long retryNanos = 0;
        long expiryMs = RecordFacts.NEVER;
        for (int i = 0; i < allKeys.length; i++) {
            QueuedRecord record = records.get(i);
            allKeys[i] = record.facts.key();
            keyed |= allKeys[i] != 0;
            expiryMs = Math.min(expiryMs, record.facts.expiresMs());
            if (record.stage == Stage.HELD && (!held || record.notBeforeNanos - retryNanos < 0)) {
                held = true;
                retryNanos = record.notBeforeNanos;
            }
        }
        this.keys = keyed ? allKeys : new int[0];
        this.hasHeld = held;
        this.firstRetryNanos = Math.ceilDiv(retryNanos, NANOS_PER_MS) * NANOS_PER_MS;
        this.firstExpiryMs = expiryMs;
    }

    /// A difference may overflow, which the sum in [#records] undoes.
    private static byte[] encode(List<QueuedRecord> records) {
        ByteString.Output bytes = ByteString.newOutput(1_024);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
        RecordFacts last = ORIGIN;
        long lastRetryMs = 0;
        try {
            for (QueuedRecord record : records) {
                RecordFacts facts = record.facts;
                int flags = (record.stage == Stage.HELD ? HELD : 0) | (record.delayed ? DELAYED : 0);
                out.writeUInt64NoTag(((long) record.deliveries << FLAG_BITS) | flags);
                out.writeUInt32NoTag(record.loadedDeliveries);
                out.writeUInt64NoTag(facts.offset() - last.offset());
                out.writeUInt32NoTag(facts.size());
                out.writeSInt64NoTag(facts.timestampMs() - last.timestampMs());
                out.writeSInt64NoTag(facts.dueMs() - last.dueMs());
                out.writeSInt64NoTag(facts.expiresMs() - last.expiresMs());
                if (record.stage == Stage.HELD) {
                    long retryMs = Math.ceilDiv(record.notBeforeNanos, NANOS_PER_MS);
                    out.writeSInt64NoTag(retryMs - lastRetryMs);
                    lastRetryMs = retryMs;
                }
                last = facts;
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString().toByteArray();
    }

    /// New objects without links, in a list that the caller may change.
    List<QueuedRecord> records() {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        var records = new ArrayList<QueuedRecord>();
        RecordFacts facts = ORIGIN;
        long retryMs = 0;
        try {
            while (!in.isAtEnd()) {
                long state = in.readUInt64();
                int loadedDeliveries = in.readUInt32();
                facts = new RecordFacts(
                        facts.offset() + in.readUInt64(),
                        in.readUInt32(),
                        keys.length == 0 ? 0 : keys[records.size()],
                        facts.timestampMs() + in.readSInt64(),
                        facts.dueMs() + in.readSInt64(),
                        facts.expiresMs() + in.readSInt64());
                var record = new QueuedRecord(facts, (state & DELAYED) != 0, loadedDeliveries);
                record.deliveries = (int) (state >> FLAG_BITS);
                if ((state & HELD) != 0) {
                    retryMs += in.readSInt64();
                    record.stage = Stage.HELD;
                    record.notBeforeNanos = retryMs * NANOS_PER_MS;
                }
                records.add(record);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return records;
    }

    boolean hasKey(int key) {
        for (int it : keys) {
            if (it == key) {
                return true;
            }
        }
        return false;
    }

    boolean hasHeld() {
        return hasHeld;
    }

    /// Only if it [#hasHeld] records.
    long firstRetryNanos() {
        return firstRetryNanos;
    }

    long firstExpiryMs() {
        return firstExpiryMs;
    }

    int bytes() {
        return OVERHEAD_BYTES + encoded.length + Integer.BYTES * keys.length;
    }
}
