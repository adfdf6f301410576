package io.moldau.log.producer;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The producers of one log by their ids, and the heap they take. Belongs to one [ProducerStates].
final class ProducerTable {
    private Map<ProducerEntry, ProducerEntry> entries = new HashMap<>();
    /// The key of look-ups, so that they allocate nothing.
    private @Nullable ProducerEntry probe;

    private long bytes;
    private int largestSize;

    @Nullable
    ProducerEntry get(long producerId) {
        if (probe == null) {
            return null;
        }
        probe.producerId = producerId;
        return entries.get(probe);
    }

    ProducerEntry getOrAdd(long producerId) {
        var entry = get(producerId);
        if (entry == null) {
            entry = new ProducerEntry(producerId);
            add(entry);
        }
        return entry;
    }

    void add(ProducerEntry entry) {
        if (probe == null) {
            probe = new ProducerEntry(entry.producerId);
        }
        var replaced = entries.put(entry, entry);
        bytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
        largestSize = Math.max(largestSize, entries.size());
    }

    /// Adds a batch to an entry of this table.
    void addBatch(
            ProducerEntry entry, int lastSequence, long lastOffset, int offsetDelta, long timestamp, boolean mayGrow) {
        int before = entry.bytes();
        entry.addBatch(lastSequence, lastOffset, offsetDelta, timestamp, mayGrow);
        bytes += entry.bytes() - before;
    }

    /// Has every producer keep fewer batches.
    void shrink() {
        for (var entry : entries.values()) {
            bytes -= entry.bytes();
            entry.shrink();
            bytes += entry.bytes();
        }
    }

    /// Removes the matching ones, unless they have an open transaction.
    ///
    /// @return how many
    int removeIf(Predicate<ProducerEntry> matches) {
        int before = entries.size();
        for (var each = entries.values().iterator(); each.hasNext(); ) {
            var entry = each.next();
            if (isRemovable(entry) && matches.test(entry)) {
                bytes -= entry.bytes();
                each.remove();
            }
        }
        // A hash table never shrinks by itself.
        if (entries.size() < largestSize / 2) {
            entries = new HashMap<>(entries);
            largestSize = entries.size();
        }
        return before - entries.size();
    }

    /// Removes those whose last batches are the first in the log, until about that many bytes are left.
    ///
    /// @return how many
    int removeOldest(long mostBytes) {
        long[] offsets = sortedOffsets();
        int excess =
                (int) Math.min(offsets.length, Math.ceilDiv((bytes - mostBytes) * entries.size(), Math.max(1, bytes)));
        if (excess <= 0) {
            return 0;
        }
        long last = offsets[excess - 1];
        return removeIf(entry -> lastOffset(entry) <= last);
    }

    private long[] sortedOffsets() {
        return entries.values().stream()
                .filter(ProducerTable::isRemovable)
                .mapToLong(ProducerTable::lastOffset)
                .sorted()
                .toArray();
    }

    /// The offset from which on the last batches are those of that many latest writers.
    long offsetOfLatest(int writers) {
        long[] offsets = entries.size() <= writers ? new long[0] : sortedOffsets();
        return offsets.length <= writers ? Long.MIN_VALUE : offsets[offsets.length - writers];
    }

    static long lastOffset(ProducerEntry entry) {
        return entry.batchCount() == 0 ? -1 : entry.lastOffset(entry.batchCount() - 1);
    }

    private static boolean isRemovable(ProducerEntry entry) {
        return entry.currentTxnFirstOffset == ProducerEntry.NO_TRANSACTION;
    }

    void addIdle(IdleBytes idle, long nowMs) {
        for (var entry : entries.values()) {
            if (isRemovable(entry)) {
                idle.add(nowMs - entry.seenMs, entry.bytes());
            }
        }
    }

    Collection<ProducerEntry> values() {
        return entries.values();
    }

    int size() {
        return entries.size();
    }

    long bytes() {
        return bytes;
    }
}
