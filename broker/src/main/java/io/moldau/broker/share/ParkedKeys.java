package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The keys of a work queue whose waiting records stay in the log, so that they take no place in the [QueueWindow].
/// Pure; owned by a [QueueIntake].
///
/// A parked key has a read position of its own. All its records from there on are unfinished and count as unread,
/// delayed ones too. They are read when the key has used up those in the window, so their order is that of a backlog.
/// The key is released when its position reaches the queue's.
final class ParkedKeys {

    /// Every write repeats them.
    static final int MAX_KEYS = 1_000;

    // A key's records are read when it has fewer than the first number in the window, until it has the second.
    private static final int FEW_RECORDS = 16;
    static final int ENOUGH_RECORDS = 64;

    private static final class Key {
        private final int hash;
        private long from = Long.MAX_VALUE;

        /// Only for figures: it is not corrected for records that are deleted, or that a changed filter treats anew.
        private long count;

        /// No record below can be parked. Not stored.
        private long floor;

        private Key(int hash) {
            this.hash = hash;
        }
    }

    private final QueueWindow window;
    private final Map<Integer, Key> keys = new HashMap<>();

    /// Those that may need records. Only the end of a record adds one, so no delivery looks at all keys.
    private final TreeSet<Key> advancing =
            new TreeSet<>(Comparator.<Key>comparingLong(it -> it.from).thenComparingInt(it -> it.hash));

    /// @param logEnd after an unclean election the log may end before what was stored
    ParkedKeys(QueueState.@Nullable Parked stored, long start, long logEnd, QueueWindow window) {
        this.window = window;
        if (stored != null) {
            stored.keys().forEach(it -> park(it.hash(), Math.max(start, Math.min(it.from(), logEnd)), it.count()));
        }
    }

    /// The caller has given up so many records of the key, which are all that it had from that offset on.
    void park(int hash, long from, long count) {
        Key key = keys.computeIfAbsent(hash, Key::new);
        move(key, Math.min(key.from, from));
        key.count += count;
    }

    private void move(Key key, long from) {
        advancing.remove(key);
        key.from = from;
        advancing.add(key);
    }

    boolean contains(int hash) {
        return keys.containsKey(hash);
    }

    boolean covers(RecordFacts record) {
        return record.offset() >= from(record.key());
    }

    /// The key's read position; [Long#MAX_VALUE] if it is not parked.
    long from(int hash) {
        Key key = keys.isEmpty() ? null : keys.get(hash);
        return key == null ? Long.MAX_VALUE : key.from;
    }

    long floor(int hash) {
        Key key = keys.get(hash);
        return key == null ? 0 : key.floor;
    }

    void setFloor(int hash, long offset) {
        Key key = keys.get(hash);
        if (key != null) {
            key.floor = offset;
        }
    }

    /// For a covered record that the queue's position passes for the first time.
    void count(RecordFacts record) {
        Objects.requireNonNull(keys.get(record.key())).count++;
    }

    /// A record has left the window.
    void finished(RecordFacts record) {
        Key key = keys.isEmpty() ? null : keys.get(record.key());
        if (key != null) {
            advancing.add(key);
        }
    }

    /// Also releases the keys that need records and have none left in the log.
    ///
    /// @param position the queue's; no record from there on is known to be finished
    /// @return the offsets to read for the keys that need records; null if none does
    @Nullable
    Span nextRead(long position) {
        while (!advancing.isEmpty()) {
            Key key = advancing.first();
            boolean needs = needsRecords(key);
            if (needs && key.from < position) {
                return new Span(key.from, position - 1);
            }
            advancing.removeFirst();
            if (needs) {
                keys.remove(key.hash);
            }
        }
        return null;
    }

    private boolean needsRecords(Key key) {
        return window.countOfKey(key.hash, FEW_RECORDS) < FEW_RECORDS && !window.isFailing(key.hash);
    }

    /// Whether the keys that are not failing have so many records in the window together.
    boolean holdAtLeast(int records) {
        int missing = records;
        for (var all = keys.keySet().iterator(); missing > 0 && all.hasNext(); ) {
            int hash = all.next();
            missing -= window.isFailing(hash) ? 0 : window.countOfKey(hash, missing);
        }
        return missing <= 0;
    }

    /// Hands over the records of every key that needs some and has its position within the scan.
    ///
    /// @param admit returns false if the queue cannot take the record now
    void resume(RecordFacts.Scan scan, Predicate<RecordFacts> admit) {
        var reading = new HashMap<Integer, Key>();
        for (Key key : advancing) {
            if (key.from >= scan.from() && key.from < scan.end() && needsRecords(key)) {
                reading.put(key.hash, key);
            }
        }
        long end = scan.end();
        for (RecordFacts record : scan.records()) {
            Key key = reading.get(record.key());
            if (key == null || record.offset() < key.from) {
                continue;
            }
            if (window.countOfKey(key.hash, ENOUGH_RECORDS) == ENOUGH_RECORDS) {
                reading.remove(key.hash);
                move(key, record.offset());
            } else if (admit.test(record)) {
                key.count = Math.max(0, key.count - 1);
            } else {
                end = record.offset();
                break;
            }
        }
        for (Key key : reading.values()) {
            move(key, Math.max(key.from, end));
        }
    }

    /// @param end of the offsets that have been counted
    /// @return how many records are known to have been deleted
    long advanceTo(long logStart, long end) {
        long deleted = 0;
        for (Key key : keys.values()) {
            if (key.from < logStart) {
                move(key, logStart);
                long left = Math.min(key.count, end - logStart);
                deleted += key.count - left;
                key.count = left;
            }
        }
        return deleted;
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    int size() {
        return keys.size();
    }

    long countRecords() {
        long count = 0;
        for (Key key : keys.values()) {
            count += key.count;
        }
        return count;
    }

    /// No record below is parked; [Long#MAX_VALUE] if no key is.
    long lowestOffset() {
        long lowest = Long.MAX_VALUE;
        for (Key key : keys.values()) {
            lowest = Math.min(lowest, key.from);
        }
        return lowest;
    }

    List<QueueState.ParkedKey> state() {
        var state = new ArrayList<QueueState.ParkedKey>(keys.size());
        keys.values().forEach(it -> state.add(new QueueState.ParkedKey(it.hash, it.from, it.count)));
        return state;
    }
}
