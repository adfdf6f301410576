package io.moldau.broker.share;

import io.moldau.broker.share.DueIndex.Place;
import io.moldau.common.memory.MemoryShare;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The records of a work queue that wait for their due time. Pure; owned by a [QueueIntake] or a [QueueStandby].
///
/// They leave in the order of due time and offset, so a cursor says which have left, and the rest can be read from the
/// log again. That happens after a load, and for those that did not fit into memory. None leaves meanwhile, or the
/// cursor could pass one that has not been read yet.
final class DelayedRecords {

    private static final Place FIRST = new Place(-1, -1);
    private static final Place LAST = new Place(Long.MAX_VALUE, Long.MAX_VALUE);

    /// A record that had left, and was not finished when the state was stored.
    record Reopened(RecordFacts facts, int deliveries) {
        private Place place() {
            return new Place(facts.dueMs(), facts.offset());
        }
    }

    /// A delivered record was the first of its key, even if one that was read later is due earlier.
    private static final Comparator<Reopened> TURNS =
            Comparator.<Reopened, Boolean>comparing(it -> it.deliveries() == 0).thenComparing(Reopened::place);

    private final MemoryShare memory;
    private final DueIndex index;
    private final long from;
    private long storedEnd;
    private TreeMap<Long, Integer> storedOpen;
    private final Map<Integer, List<Reopened>> reopenedByKey = new HashMap<>();
    private Place cursor;

    /// Records from here on are only counted.
    private Place horizon = LAST;

    private long evicted;

    /// No record below is evicted.
    private long lowestEvicted = Long.MAX_VALUE;

    /// No record below has been looked for, or is here any more.
    private long rescanStart;

    private long rescanPosition;
    private long rescanEnd;

    /// @param logEnd after an unclean election the log may end before what was stored
    DelayedRecords(QueueState.Delays stored, long start, long logEnd, MemoryShare memory) {
        this.memory = memory;
        this.index = new DueIndex(memory);
        this.from = Math.min(stored.from(), logEnd);
        this.storedEnd = Math.min(stored.end(), logEnd);
        this.cursor = new Place(stored.cursorMs(), stored.cursorOffset());
        this.rescanPosition = Math.max(Math.max(stored.lowest(), from), start);
        this.rescanStart = rescanPosition;
        this.rescanEnd = storedEnd;
        this.storedOpen = new TreeMap<>(isRescanning() ? stored.open().subMap(rescanPosition, rescanEnd) : Map.of());
    }

    /// Becomes what the constructor and a rescan up to the present position would have made of a later state. Only
    /// for a [QueueStandby], from which no record has left.
    ///
    /// @return false if a record of that state may have been passed over or dropped; this is then only to be closed
    boolean follow(QueueState.Delays later, long start, long logEnd) {
        long first = Math.max(Math.max(later.lowest(), from), start);
        long end = Math.min(later.end(), logEnd);
        var laterCursor = new Place(later.cursorMs(), later.cursorOffset());
        if (Math.min(later.from(), logEnd) != from
                || first < rescanStart
                || first >= end
                || end < rescanPosition
                || laterCursor.compareTo(cursor) < 0
                || laterCursor.compareTo(horizon) >= 0) {
            return false;
        }

        var open = new TreeMap<>(later.open().subMap(first, end));
        var left = new HashMap<Long, RecordFacts>();
        reopenedByKey
                .values()
                .forEach(ofKey -> ofKey.forEach(it -> left.put(it.facts().offset(), it.facts())));
        reopenedByKey.clear();
        while (index.size() > 0 && index.firstPlace().compareTo(laterCursor) <= 0) {
            RecordFacts record = index.removeFirst();
            if (open.containsKey(record.offset())) {
                left.put(record.offset(), record);
            }
        }
        for (var record : open.headMap(rescanPosition).entrySet()) {
            RecordFacts facts = left.get(record.getKey());
            if (facts != null) {
                reopen(facts, record.getValue());
            } else if (!storedOpen.containsKey(record.getKey())) {
                return false;
            }
        }

        var _ = index.removeBelow(first);
        cursor = laterCursor;
        storedOpen = open;
        storedEnd = end;
        rescanEnd = end;
        rescanStart = first;
        lowestEvicted = Math.max(lowestEvicted, first);
        rescanPosition = Math.max(rescanPosition, first);
        return true;
    }

    /// A standby leaves a part of the memory share to the partitions that the node leads.
    void setStandby(boolean standby) {
        index.setPercentOfShare(standby ? 75 : 100);
    }

    /// The state of a group that follows due times from that offset on.
    static QueueState.Delays beginningAt(long offset) {
        return new QueueState.Delays(offset, offset, offset, FIRST.dueMs(), FIRST.offset(), new TreeMap<>());
    }

    /// Whether this decides about the record, and not Kafka's state.
    boolean governs(RecordFacts record) {
        return record.isDelayed() && record.offset() >= from;
    }

    /// Below it, the governed records come from the rescan.
    long storedEnd() {
        return storedEnd;
    }

    /// @return false if the cursor has passed the record, so that it cannot wait here
    boolean add(RecordFacts record) {
        if (cursor.compareTo(record) >= 0) {
            return false;
        }
        while (horizon.compareTo(record) > 0) {
            if (index.add(record)) {
                return true;
            }
            evictLaterHalf();
        }
        evicted++;
        lowestEvicted = Math.min(lowestEvicted, record.offset());
        return true;
    }

    private void evictLaterHalf() {
        Place middle = index.middle();
        int removed = index.removeIf((dueMs, offset, _) -> {
            boolean later = DueIndex.compare(dueMs, offset, middle.dueMs(), middle.offset()) >= 0;
            lowestEvicted = later ? Math.min(lowestEvicted, offset) : lowestEvicted;
            return later;
        });
        horizon = middle;
        evicted += removed;
        memory.countEvictions(removed);
    }

    /// Whether a governed record that has been read waits in memory. Not during a rescan.
    boolean holds(RecordFacts record) {
        return cursor.compareTo(record) < 0 && horizon.compareTo(record) > 0;
    }

    /// Forgets records in memory, which the caller will add again.
    void removeIf(DueIndex.Condition condition) {
        var _ = index.removeIf(condition);
    }

    boolean isRescanning() {
        return rescanPosition < rescanEnd;
    }

    long rescanPosition() {
        return rescanPosition;
    }

    long rescanEnd() {
        return rescanEnd;
    }

    /// Begins to read the evicted records again if they are next.
    ///
    /// @param scanned up to where the log has been read
    void refillIfEmpty(long scanned) {
        if (!horizon.equals(LAST) && index.size() == 0 && !isRescanning()) {
            horizon = LAST;
            evicted = 0;
            rescanPosition = lowestEvicted;
            rescanEnd = Math.max(storedEnd, scanned);
            lowestEvicted = Long.MAX_VALUE;
        }
    }

    void rescanned(RecordFacts.Scan scan) {
        if (!isRescanning() || scan.from() != rescanPosition) {
            return;
        }
        for (RecordFacts record : scan.records()) {
            Integer deliveries = storedOpen.get(record.offset());
            if (deliveries != null) {
                reopen(record, deliveries);
            } else {
                var _ = add(record);
            }
        }
        rescanPosition = scan.end();
    }

    private void reopen(RecordFacts record, int deliveries) {
        reopenedByKey.computeIfAbsent(record.key(), _ -> new ArrayList<>()).add(new Reopened(record, deliveries));
    }

    boolean hasReopened() {
        return !isRescanning() && !storedOpen.isEmpty();
    }

    /// Whether the rescan may still find records that had left.
    boolean isReopening() {
        return isRescanning() && !storedOpen.isEmpty();
    }

    /// Those with the key of an undelivered record that had their turn before it, in the order in which they had left.
    List<Reopened> takeReopenedBefore(RecordFacts later) {
        List<Reopened> ofKey = later.key() == 0 || storedOpen.isEmpty() ? null : reopenedByKey.get(later.key());
        if (ofKey == null) {
            return List.of();
        }
        List<Reopened> taken =
                ofKey.stream().filter(it -> precedes(it, later)).sorted(TURNS).toList();
        ofKey.removeIf(it -> precedes(it, later));
        taken.forEach(it -> storedOpen.remove(it.facts().offset()));
        return taken;
    }

    /// The order within a key is not stored, but only the first of a key is ever delivered. A record that
    /// leaves now is behind the cursor, and so behind all that had left.
    private boolean precedes(Reopened one, RecordFacts other) {
        return one.deliveries() > 0
                || governs(other)
                || other.offset() >= storedEnd
                || (one.facts().offset() < other.offset() && one.facts().dueMs() <= other.timestampMs());
    }

    /// In the order in which they had left; empty until the rescan has ended.
    List<Reopened> takeReopened() {
        if (!hasReopened()) {
            return List.of();
        }
        List<Reopened> all = reopenedByKey.values().stream()
                .flatMap(List::stream)
                .sorted(TURNS)
                .toList();
        reopenedByKey.clear();
        storedOpen.clear();
        return all;
    }

    /// [Long#MAX_VALUE] if none can leave.
    long firstDueMs() {
        return isRescanning() ? Long.MAX_VALUE : index.firstDueMs();
    }

    /// No record here is due earlier, be it in memory or not. [Long#MAX_VALUE] if there is none.
    long earliestDueMs() {
        if (isRescanning()) {
            return Math.max(0, cursor.dueMs());
        }
        return index.size() > 0 ? index.firstDueMs() : horizon.dueMs();
    }

    RecordFacts removeFirst() {
        RecordFacts first = index.removeFirst();
        cursor = new Place(first.dueMs(), first.offset());
        return first;
    }

    long size() {
        return index.size() + evicted;
    }

    long countDue(long nowMs) {
        return index.countDue(nowMs);
    }

    /// As [DueIndex#offsetsDue], of those in memory.
    long @Nullable [] offsetsDue(long afterMs, long untilMs, int most) {
        return index.offsetsDue(afterMs, untilMs, most);
    }

    boolean isEmpty() {
        return size() == 0 && !isRescanning() && storedOpen.isEmpty();
    }

    /// No record below is here; [Long#MAX_VALUE] if there is none.
    long lowestOffset() {
        long lowest = Math.min(lowestEvicted, index.lowestOffset());
        lowest = isRescanning() ? Math.min(lowest, rescanPosition) : lowest;
        return storedOpen.isEmpty() ? lowest : Math.min(lowest, storedOpen.firstKey());
    }

    /// See [DueIndex#updateLowest].
    void updateLowest() {
        index.updateLowest();
    }

    /// @return how many records are known to have been deleted
    long advanceTo(long logStart) {
        long lost = storedOpen.headMap(logStart).size();
        storedOpen.headMap(logStart).clear();
        reopenedByKey.values().forEach(ofKey -> ofKey.removeIf(it -> it.facts().offset() < logStart));
        lowestEvicted = Math.max(lowestEvicted, logStart);
        if (isRescanning() && rescanPosition < logStart) {
            rescanPosition = logStart;
        }
        return lost + index.removeBelow(logStart);
    }

    /// @param open the records that have left and are unfinished; this takes the map over
    QueueState.Delays state(long scanned, TreeMap<Long, Integer> open) {
        open.putAll(storedOpen);
        long end = Math.max(storedEnd, scanned);
        long lowest = Math.min(Math.min(end, lowestOffset()), open.isEmpty() ? end : open.firstKey());
        return new QueueState.Delays(from, end, lowest, cursor.dueMs(), cursor.offset(), open);
    }

    void close() {
        index.clear();
    }
}
