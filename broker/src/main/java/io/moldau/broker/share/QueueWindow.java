package io.moldau.broker.share;

import io.moldau.broker.share.QueuedRecord.Stage;
import io.moldau.broker.share.RecordRun.Lock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The unfinished records of a work queue that have been read from the log and are not waiting in a [DueIndex], by
/// offset, by stage and by key. Pure; owned by [QueueRecords].
final class QueueWindow {

    private final TreeMap<Long, QueuedRecord> all = new TreeMap<>();
    private final Set<QueuedRecord> delayed = new LinkedHashSet<>();
    private final LinkedHashSet<QueuedRecord> ready = new LinkedHashSet<>();
    private final Set<QueuedRecord> locked = new LinkedHashSet<>();
    private final TreeSet<QueuedRecord> held = new TreeSet<>((one, other) -> one.notBeforeNanos != other.notBeforeNanos
            ? Long.signum(one.notBeforeNanos - other.notBeforeNanos)
            : Long.compare(one.offset(), other.offset()));
    private final Map<Integer, QueuedRecord> lastOfKey = new HashMap<>();

    /// @return whether no earlier record has its key. It is blocked until its stage is changed
    boolean add(QueuedRecord record) {
        all.put(record.offset(), record);
        if (record.delayed) {
            delayed.add(record);
        }
        QueuedRecord earlier = record.facts.key() == 0 ? null : lastOfKey.put(record.facts.key(), record);
        if (earlier != null) {
            earlier.laterOfKey = record;
            record.earlierOfKey = earlier;
        }
        return earlier == null;
    }

    /// @return the record that was blocked by this one alone
    @Nullable
    QueuedRecord remove(QueuedRecord record) {
        move(record, Stage.ENDING);
        all.remove(record.offset());
        if (record.delayed) {
            delayed.remove(record);
        }
        QueuedRecord earlier = record.earlierOfKey;
        QueuedRecord later = record.laterOfKey;
        if (earlier != null) {
            earlier.laterOfKey = later;
        }
        if (later != null) {
            later.earlierOfKey = earlier;
        } else if (earlier != null) {
            lastOfKey.put(record.facts.key(), earlier);
        } else if (record.facts.key() != 0) {
            lastOfKey.remove(record.facts.key());
        }
        return earlier == null && later != null && later.stage == Stage.BLOCKED ? later : null;
    }

    void makeReady(QueuedRecord record) {
        move(record, Stage.READY);
        ready.add(record);
    }

    /// For one that was taken and not sent.
    void makeNext(QueuedRecord record) {
        move(record, Stage.READY);
        ready.addFirst(record);
    }

    void hold(QueuedRecord record, long untilNanos) {
        move(record, Stage.HELD);
        record.notBeforeNanos = untilNanos;
        held.add(record);
    }

    void lock(QueuedRecord record, Lock lock) {
        move(record, Stage.LOCKED);
        record.lock = lock;
        locked.add(record);
    }

    void end(QueuedRecord record) {
        move(record, Stage.ENDING);
    }

    private void move(QueuedRecord record, Stage to) {
        switch (record.stage) {
            case READY -> ready.remove(record);
            case HELD -> held.remove(record);
            case LOCKED -> locked.remove(record);
            case BLOCKED, ENDING -> {}
        }
        record.lock = null;
        record.stage = to;
    }

    /// Not to be changed.
    NavigableMap<Long, QueuedRecord> byOffset() {
        return all;
    }

    /// With both ends. Not to be changed.
    Collection<QueuedRecord> between(long first, long last) {
        return all.subMap(first, true, last, true).values();
    }

    /// Not to be changed.
    Collection<QueuedRecord> delayed() {
        return delayed;
    }

    /// Not to be changed.
    Collection<QueuedRecord> locked() {
        return locked;
    }

    int size() {
        return all.size();
    }

    /// The records that are retried, and those behind them with their keys. Too slow for each delivery.
    int countFailing() {
        int count = 0;
        for (QueuedRecord first : all.values()) {
            if (first.earlierOfKey == null && first.isRetried()) {
                for (QueuedRecord record = first; record != null; record = record.laterOfKey) {
                    count++;
                }
            }
        }
        return count;
    }

    /// Those whose first record is retried. Too slow for each delivery.
    List<Integer> failingKeys() {
        return lastOfKey.keySet().stream().filter(this::isFailing).toList();
    }

    boolean isFailing(int key) {
        QueuedRecord first = lastOfKey.get(key);
        while (first != null && first.earlierOfKey != null) {
            first = first.earlierOfKey;
        }
        return first != null && first.isRetried();
    }

    /// Too slow for each delivery.
    List<Integer> keysWithAtLeast(int records) {
        return lastOfKey.keySet().stream()
                .filter(key -> countOfKey(key, records) == records)
                .toList();
    }

    /// In the order of delivery.
    List<QueuedRecord> ofKey(int key) {
        var records = new ArrayList<QueuedRecord>();
        for (QueuedRecord it = lastOfKey.get(key); it != null; it = it.earlierOfKey) {
            records.add(it);
        }
        return records.reversed();
    }

    /// @param most it counts no further
    int countOfKey(int key, int most) {
        int count = 0;
        for (QueuedRecord it = lastOfKey.get(key); it != null && count < most; it = it.earlierOfKey) {
            count++;
        }
        return count;
    }

    /// The offset from which all records of the key only wait.
    long waitingStart(int key) {
        long start = 0;
        for (QueuedRecord it = lastOfKey.get(key); it != null; it = it.earlierOfKey) {
            start = it.onlyWaits() ? start : Math.max(start, it.offset() + 1);
        }
        return start;
    }

    /// The key's records from that offset and from its [#waitingStart] on.
    List<QueuedRecord> waitingFrom(int key, long offset) {
        long from = Math.max(offset, waitingStart(key));
        var waiting = new ArrayList<QueuedRecord>();
        for (QueuedRecord it = lastOfKey.get(key); it != null; it = it.earlierOfKey) {
            if (it.offset() >= from) {
                waiting.add(it);
            }
        }
        return waiting;
    }

    int readyCount() {
        return ready.size();
    }

    @Nullable
    QueuedRecord firstReady() {
        return ready.isEmpty() ? null : ready.getFirst();
    }

    @Nullable
    QueuedRecord firstHeld() {
        return held.isEmpty() ? null : held.first();
    }
}
