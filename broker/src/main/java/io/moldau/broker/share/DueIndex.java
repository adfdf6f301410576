package io.moldau.broker.share;

import io.moldau.common.memory.MemoryShare;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Waiting records by due time and offset: a binary heap of three longs each, in small arrays. Pure; one owner.
final class DueIndex {

    private static final int LONGS = 3;
    private static final int CHUNK_SHIFT = 8;
    private static final int CHUNK_RECORDS = 1 << CHUNK_SHIFT;
    static final int CHUNK_BYTES = CHUNK_RECORDS * LONGS * Long.BYTES + 24;

    private static final int DUE = 0;
    private static final int OFFSET = 1;

    /// The key's hash, and the time from due to expiry.
    private static final int REST = 2;

    private static final int SAMPLES = 63;
    private static final long MINUTE_MS = 60_000;

    /// A place in the order of delivery.
    record Place(long dueMs, long offset) implements Comparable<Place> {

        @Override
        public int compareTo(Place other) {
            return compare(dueMs, offset, other.dueMs, other.offset);
        }

        /// Positive if the record comes before this place.
        int compareTo(RecordFacts record) {
            return compare(dueMs, offset, record.dueMs(), record.offset());
        }
    }

    interface Condition {
        boolean test(long dueMs, long offset, int key);
    }

    private final MemoryShare memory;
    private final List<long[]> chunks = new ArrayList<>();
    private int percentOfShare = 100;
    private int size;
    private long lowestOffset = Long.MAX_VALUE;
    private boolean lowestIsGone;
    private int removalsSinceSearch;

    DueIndex(MemoryShare memory) {
        this.memory = memory;
    }

    static int compare(long dueMs, long offset, long otherDueMs, long otherOffset) {
        return dueMs != otherDueMs ? Long.compare(dueMs, otherDueMs) : Long.compare(offset, otherOffset);
    }

    int size() {
        return size;
    }

    /// It grows only while no more of the share is used.
    void setPercentOfShare(int percent) {
        percentOfShare = percent;
    }

    /// @return false if the share has no memory for it. The first array is always granted
    boolean add(RecordFacts record) {
        if (size == chunks.size() * CHUNK_RECORDS) {
            if (chunks.isEmpty()) {
                memory.reserve(CHUNK_BYTES);
            } else if (!memory.tryReserveWithin(
                    CHUNK_BYTES, memory.limit() - memory.limit() / 100 * (100 - percentOfShare))) {
                return false;
            }
            chunks.add(new long[CHUNK_RECORDS * LONGS]);
        }
        int at = size++;
        set(at, DUE, record.dueMs());
        set(at, OFFSET, record.offset());
        set(at, REST, (long) record.key() << 32 | Integer.toUnsignedLong(lifetime(record)));
        for (; at > 0 && isBefore(at, (at - 1) / 2); at = (at - 1) / 2) {
            swap(at, (at - 1) / 2);
        }
        lowestOffset = Math.min(lowestOffset, record.offset());
        return true;
    }

    /// Milliseconds, or beyond 24 days negative minutes, rounded down.
    private static int lifetime(RecordFacts record) {
        long ms = Math.max(0, record.expiresMs() - record.dueMs());
        return ms <= Integer.MAX_VALUE ? (int) ms : (int) Math.max(-(ms / MINUTE_MS), Integer.MIN_VALUE);
    }

    /// [Long#MAX_VALUE] if it is empty.
    long firstDueMs() {
        return size == 0 ? Long.MAX_VALUE : get(0, DUE);
    }

    Place firstPlace() {
        return new Place(get(0, DUE), get(0, OFFSET));
    }

    RecordFacts removeFirst() {
        long dueMs = get(0, DUE);
        int lifetime = (int) get(0, REST);
        long expiresMs = lifetime == Integer.MIN_VALUE
                ? RecordFacts.NEVER
                : dueMs + (lifetime >= 0 ? lifetime : -lifetime * MINUTE_MS);
        var first = new RecordFacts(get(0, OFFSET), 0, key(0), dueMs, dueMs, expiresMs);
        swap(0, --size);
        siftDown(0);
        shrink();
        lowestIsGone |= first.offset() == lowestOffset;
        removalsSinceSearch++;
        return first;
    }

    /// No record has a lower offset. A large index is searched only now and then, so the bound may be too low.
    long lowestOffset() {
        if (lowestIsGone && removalsSinceSearch >= size / 64) {
            searchLowest();
        }
        return lowestOffset;
    }

    /// Makes [#lowestOffset] exact, which may take a pass over all records.
    void updateLowest() {
        if (lowestIsGone) {
            searchLowest();
        }
    }

    private void searchLowest() {
        lowestOffset = Long.MAX_VALUE;
        for (int i = 0; i < size; i++) {
            lowestOffset = Math.min(lowestOffset, get(i, OFFSET));
        }
        lowestIsGone = false;
        removalsSinceSearch = 0;
    }

    int countDue(long nowMs) {
        return countDue(0, nowMs);
    }

    private int countDue(int at, long nowMs) {
        return at >= size || get(at, DUE) > nowMs ? 0 : 1 + countDue(2 * at + 1, nowMs) + countDue(2 * at + 2, nowMs);
    }

    /// The offsets of the records that are due after one time and by another, in no order; null if there are more.
    long @Nullable [] offsetsDue(long afterMs, long untilMs, int most) {
        long[] offsets = new long[Math.min(most, size)];
        int count = collect(0, afterMs, untilMs, offsets, 0);
        return count > offsets.length ? null : Arrays.copyOf(offsets, count);
    }

    /// @return the new count; beyond the array's length if it is too short
    private int collect(int at, long afterMs, long untilMs, long[] offsets, int before) {
        if (at >= size || before > offsets.length || get(at, DUE) > untilMs) {
            return before;
        }
        int count = before;
        if (get(at, DUE) > afterMs && count++ < offsets.length) {
            offsets[before] = get(at, OFFSET);
        }
        return collect(2 * at + 2, afterMs, untilMs, offsets, collect(2 * at + 1, afterMs, untilMs, offsets, count));
    }

    /// The place of a record that about half of the others precede.
    Place middle() {
        var samples = new ArrayList<Place>();
        for (int i = 0; i < SAMPLES; i++) {
            int at = (int) ((long) i * size / SAMPLES);
            samples.add(new Place(get(at, DUE), get(at, OFFSET)));
        }
        Collections.sort(samples);
        return samples.get(SAMPLES / 2);
    }

    /// @return how many were removed
    int removeIf(Condition condition) {
        int before = size;
        size = 0;
        for (int i = 0; i < before; i++) {
            if (!condition.test(get(i, DUE), get(i, OFFSET), key(i))) {
                swap(i, size++);
            }
        }
        for (int i = size / 2 - 1; i >= 0; i--) {
            siftDown(i);
        }
        shrink();
        searchLowest();
        return before - size;
    }

    /// @return how many were removed
    int removeBelow(long first) {
        if (lowestOffset < first) {
            updateLowest();
        }
        return lowestOffset < first ? removeIf((_, offset, _) -> offset < first) : 0;
    }

    void clear() {
        size = 0;
        shrink();
        searchLowest();
    }

    private void shrink() {
        while (size <= (chunks.size() - 1) * CHUNK_RECORDS) {
            chunks.removeLast();
            memory.release(CHUNK_BYTES);
        }
    }

    private void siftDown(int from) {
        int at = from;
        while (2 * at + 1 < size) {
            int child = 2 * at + 2 < size && isBefore(2 * at + 2, 2 * at + 1) ? 2 * at + 2 : 2 * at + 1;
            if (!isBefore(child, at)) {
                return;
            }
            swap(at, child);
            at = child;
        }
    }

    private boolean isBefore(int one, int other) {
        return compare(get(one, DUE), get(one, OFFSET), get(other, DUE), get(other, OFFSET)) < 0;
    }

    private void swap(int one, int other) {
        for (int field = 0; field < LONGS; field++) {
            long value = get(one, field);
            set(one, field, get(other, field));
            set(other, field, value);
        }
    }

    private int key(int at) {
        return (int) (get(at, REST) >> 32);
    }

    private long get(int at, int field) {
        return chunks.get(at >>> CHUNK_SHIFT)[(at & (CHUNK_RECORDS - 1)) * LONGS + field];
    }

    private void set(int at, int field, long value) {
        chunks.get(at >>> CHUNK_SHIFT)[(at & (CHUNK_RECORDS - 1)) * LONGS + field] = value;
    }
}
