package io.moldau.broker.share;

import io.moldau.broker.share.QueuedRecord.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Records that wait for a retry, or behind one, in about a fifteenth of the memory that they otherwise take. Pure;
/// owned by a [QueueWindow].
///
/// Either all records of a key are here or none, and their order is that of their offsets.
final class PackedRecords {

    static final Comparator<QueuedRecord> BY_OFFSET = Comparator.comparingLong(QueuedRecord::offset);

    /// Each change encodes a whole pack again. All but the last have at least half as many.
    private static final int MAX_PACK_RECORDS = 64;

    /// By first offset.
    private final TreeMap<Long, RecordPack> packs = new TreeMap<>();

    private int size;
    private int delayed;
    private long bytes;

    /// Of the pack with the earliest retry; null if it has to be searched for.
    private @Nullable RecordPack nextToRetry;

    /// @param records in the order of offsets
    void addAll(List<QueuedRecord> records) {
        for (int next = 0; next < records.size(); ) {
            long start = startOfPack(records.get(next).offset());
            long end = Objects.requireNonNullElse(packs.higherKey(start), Long.MAX_VALUE);
            List<QueuedRecord> merged = open(start);
            while (next < records.size() && records.get(next).offset() < end) {
                count(records.get(next), 1);
                merged.add(records.get(next++));
            }
            merged.sort(BY_OFFSET);
            close(merged);
        }
    }

    private long startOfPack(long offset) {
        return packs.isEmpty() ? offset : Objects.requireNonNullElse(packs.floorKey(offset), packs.firstKey());
    }

    private void count(QueuedRecord record, int change) {
        size += change;
        delayed += record.delayed ? change : 0;
    }

    /// Removes a pack, until its records are passed to [#close].
    private List<QueuedRecord> open(long start) {
        RecordPack pack = packs.remove(start);
        bytes -= pack == null ? 0 : pack.bytes();
        nextToRetry = null;
        return pack == null ? new ArrayList<>() : pack.records();
    }

    private void close(List<QueuedRecord> records) {
        if (!records.isEmpty()
                && records.size() < MAX_PACK_RECORDS / 2
                && packs.higherKey(records.getLast().offset()) instanceof Long next) {
            records.addAll(open(next));
        }
        int parts = Math.ceilDiv(records.size(), MAX_PACK_RECORDS);
        for (int i = 0; i < parts; i++) {
            List<QueuedRecord> part = records.subList(records.size() * i / parts, records.size() * (i + 1) / parts);
            var pack = new RecordPack(part);
            packs.put(part.getFirst().offset(), pack);
            bytes += pack.bytes();
        }
    }

    /// Removes the record and all others with its key.
    ///
    /// @return them, in the order of offsets
    List<QueuedRecord> removeWithKey(QueuedRecord record) {
        return record.facts.key() == 0
                ? remove(startOfPack(record.offset()), it -> it.offset() == record.offset())
                : removeKey(record.facts.key());
    }

    /// @return in the order of offsets
    List<QueuedRecord> removeKey(int key) {
        var starts = new ArrayList<Long>();
        packs.forEach((start, pack) -> {
            if (pack.hasKey(key)) {
                starts.add(start);
            }
        });
        var removed = new ArrayList<QueuedRecord>();
        // A pack that becomes small takes in the next one, so the earlier ones keep their starts.
        for (long start : starts.reversed()) {
            removed.addAll(0, remove(start, it -> it.facts.key() == key));
        }
        return removed;
    }

    private List<QueuedRecord> remove(long start, Predicate<QueuedRecord> which) {
        List<QueuedRecord> records = open(start);
        List<QueuedRecord> removed = records.stream().filter(which).toList();
        removed.forEach(it -> count(it, -1));
        records.removeIf(which);
        close(records);
        return removed;
    }

    /// Copies, with both ends and in the order of offsets.
    List<QueuedRecord> between(long first, long last) {
        var records = new ArrayList<QueuedRecord>();
        for (RecordPack pack : packs.subMap(Math.min(first, startOfPack(first)), true, last, true)
                .values()) {
            records.addAll(pack.records());
        }
        records.removeIf(it -> it.offset() < first || it.offset() > last);
        return records;
    }

    /// [Long#MAX_VALUE] if there is no record.
    long firstOffset() {
        return packs.isEmpty() ? Long.MAX_VALUE : packs.firstKey();
    }

    /// [Long#MAX_VALUE] if there is no record.
    long nanosUntilRetry(long nowNanos) {
        RecordPack pack = packToRetry();
        return pack == null ? Long.MAX_VALUE : pack.firstRetryNanos() - nowNanos;
    }

    /// A copy of the record whose hold ends first, if it has ended.
    @Nullable
    QueuedRecord firstToRetry(long nowNanos) {
        RecordPack pack = packToRetry();
        return pack == null || pack.firstRetryNanos() - nowNanos > 0
                ? null
                : find(pack, it -> it.stage == Stage.HELD && it.notBeforeNanos == pack.firstRetryNanos());
    }

    private @Nullable RecordPack packToRetry() {
        if (nextToRetry == null) {
            for (RecordPack pack : packs.values()) {
                if (pack.hasHeld()
                        && (nextToRetry == null || pack.firstRetryNanos() - nextToRetry.firstRetryNanos() < 0)) {
                    nextToRetry = pack;
                }
            }
        }
        return nextToRetry;
    }

    long firstExpiryMs() {
        return packs.values().stream()
                .mapToLong(RecordPack::firstExpiryMs)
                .min()
                .orElse(RecordFacts.NEVER);
    }

    /// A copy of a record that has expired, if there is one.
    @Nullable
    QueuedRecord anyExpired(long nowMs) {
        for (RecordPack pack : packs.values()) {
            if (pack.firstExpiryMs() <= nowMs) {
                return find(pack, it -> it.facts.expiresMs() <= nowMs);
            }
        }
        return null;
    }

    private static QueuedRecord find(RecordPack pack, Predicate<QueuedRecord> which) {
        return pack.records().stream().filter(which).findFirst().orElseThrow();
    }

    int size() {
        return size;
    }

    int delayedCount() {
        return delayed;
    }

    long bytes() {
        return bytes;
    }
}
