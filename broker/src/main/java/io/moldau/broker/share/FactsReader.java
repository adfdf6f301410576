package io.moldau.broker.share;

import io.moldau.broker.config.HeaderFilter;
import io.moldau.common.time.Durations;
import io.moldau.wire.record.QueueHeaders;
import io.moldau.wire.record.RecordScan;
import org.jspecify.annotations.Nullable;

/// Reads what one share group needs to know of records. Reusable; for one thread.
final class FactsReader implements RecordScan.HeaderSink, RecordScan.KeySink {

    private static final int FNV_BASIS = 0x811C_9DC5;
    private static final int FNV_PRIME = 0x0100_0193;

    private final QueueSettings settings;
    private final QueueHeaders headers;
    private final boolean readsHeaders;
    private final boolean readsKeys;
    private final boolean filters;
    private int hash;
    private int conditions;

    /// @param readsHeaders whether [QueueHeaders] count
    FactsReader(String groupId, String topic, QueueSettings settings, boolean readsHeaders, boolean readsKeys) {
        this.settings = settings;
        this.headers = new QueueHeaders(groupId, topic);
        this.readsHeaders = readsHeaders;
        this.readsKeys = readsKeys;
        this.filters = !settings.filter().equals(HeaderFilter.ALL);
    }

    /// Whether [#withoutBody] is enough for the group.
    boolean needsNoBody() {
        return !readsHeaders && !readsKeys && !filters;
    }

    /// For an offset of a batch whose records cannot be read.
    ///
    /// @param timestampMs the batch's latest, so that no record expires early
    RecordFacts withoutBody(long offset, long timestampMs) {
        return new RecordFacts(offset, 0, 0, timestampMs, -1, endOfTtl(timestampMs));
    }

    private long endOfTtl(long sinceMs) {
        return settings.ttlMs() > 0 && sinceMs >= 0 ? Durations.plus(sinceMs, settings.ttlMs()) : RecordFacts.NEVER;
    }

    /// Reads the body of the scan's record.
    ///
    /// @return null if it is not for the group
    @Nullable
    RecordFacts read(RecordScan record) {
        hash = FNV_BASIS;
        conditions = 0;
        headers.reset();
        record.readBody(readsKeys ? this : null, readsHeaders || filters ? this : null);
        if (headers.isForAnotherGroup() || !settings.filter().accepts(conditions)) {
            return null;
        }
        long timestamp = record.timestamp();
        long dueMs = headers.dueMs(timestamp);
        long expiresMs =
                headers.expiresMs(timestamp) == QueueHeaders.NONE ? RecordFacts.NEVER : headers.expiresMs(timestamp);
        expiresMs = Math.min(expiresMs, endOfTtl(Math.max(timestamp, dueMs)));
        int key = readsKeys && record.hasKey() ? (hash == 0 ? 1 : hash) : 0;
        return new RecordFacts(record.offset(), record.recordSize(), key, timestamp, dueMs, expiresMs);
    }

    @Override
    public void accept(byte[] piece, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            hash = (hash ^ (piece[i] & 0xFF)) * FNV_PRIME;
        }
    }

    @Override
    public void accept(byte[] name, int nameSize, byte[] value, int valueSize) {
        if (readsHeaders) {
            headers.accept(name, nameSize, value, valueSize);
        }
        conditions = settings.filter().after(conditions, name, nameSize, value, valueSize);
    }
}
