package io.moldau.broker.coordinator.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A map with a latest and a committed state, see [Timeline]. Owned by the shard's mailbox.
///
/// The committed state costs memory only for keys that have changed since.
public final class TimelineMap<K, V> {

    /// One change of one key and what was there before.
    record Change<K, V>(
            TimelineMap<K, V> map,
            long sequence,
            K key,
            @Nullable V previous) {
        void commit() {
            map.forget(this);
        }

        void revert() {
            map.restore(this);
        }
    }

    private final Timeline timeline;
    private final Map<K, V> latest;
    private final Map<K, ArrayDeque<Change<K, V>>> uncommitted = new HashMap<>();

    private final @Nullable Watcher<K, V> watcher;

    /// Hears of every change of the latest state, also of those that take an earlier one back.
    @FunctionalInterface
    public interface Watcher<K, V> {
        void changed(K key, @Nullable V before, @Nullable V after);
    }

    public TimelineMap(Timeline timeline) {
        this(timeline, null);
    }

    public TimelineMap(Timeline timeline, @Nullable Watcher<K, V> watcher) {
        this(timeline, new HashMap<>(), watcher);
    }

    private TimelineMap(Timeline timeline, Map<K, V> latest, @Nullable Watcher<K, V> watcher) {
        this.timeline = timeline;
        this.latest = latest;
        this.watcher = watcher;
    }

    /// Keeps the latest state in this map, which nothing else may change.
    public static <K, V> TimelineMap<K, V> over(Timeline timeline, Map<K, V> latest) {
        return new TimelineMap<>(timeline, latest, null);
    }

    /// A watcher that keeps the sum of the entries' weights in `memory`.
    public static <K, V> Watcher<K, V> weighing(ShardMemory memory, ToLongBiFunction<K, V> weight) {
        return (key, before, after) -> memory.add((after == null ? 0 : weight.applyAsLong(key, after))
                - (before == null ? 0 : weight.applyAsLong(key, before)));
    }

    private void changed(K key, @Nullable V before, @Nullable V after) {
        if (watcher != null) {
            watcher.changed(key, before, after);
        }
    }

    public @Nullable V get(K key) {
        return latest.get(key);
    }

    public boolean containsKey(K key) {
        return latest.containsKey(key);
    }

    public int size() {
        return latest.size();
    }

    /// Whether the map holds nothing, neither in its latest nor in its committed state.
    public boolean isUnused() {
        return latest.isEmpty() && uncommitted.isEmpty();
    }

    public void put(K key, V value) {
        V previous = latest.put(key, value);
        remember(key, previous);
        changed(key, previous, value);
    }

    public @Nullable V remove(K key) {
        V previous = latest.remove(key);
        if (previous != null) {
            remember(key, previous);
            changed(key, previous, null);
        }
        return previous;
    }

    public Set<K> keys() {
        return latest.keySet();
    }

    public Collection<V> values() {
        return latest.values();
    }

    public void forEach(BiConsumer<K, V> action) {
        latest.forEach(action);
    }

    /// The latest entries, copied.
    public List<Map.Entry<K, V>> entries() {
        return List.copyOf(latest.entrySet());
    }

    public @Nullable V committed(K key) {
        var history = uncommitted.get(key);
        return history == null ? latest.get(key) : history.getFirst().previous();
    }

    /// Whether the key has changed and that is not committed yet.
    public boolean isUncommitted(K key) {
        return uncommitted.containsKey(key);
    }

    /// The committed entries, copied.
    public List<Map.Entry<K, V>> committedEntries() {
        var entries = new ArrayList<Map.Entry<K, V>>(latest.size());
        latest.forEach((key, value) -> {
            if (!uncommitted.containsKey(key)) {
                entries.add(Map.entry(key, value));
            }
        });
        uncommitted.forEach((key, history) -> {
            V previous = history.getFirst().previous();
            if (previous != null) {
                entries.add(Map.entry(key, previous));
            }
        });
        return entries;
    }

    /// Without a copy: those of these latest entries that are committed, and the committed state of every key that has
    /// changed since.
    public Stream<Map.Entry<K, V>> committedOf(Stream<Map.Entry<K, V>> latestEntries) {
        return Stream.concat(
                latestEntries.filter(entry -> !uncommitted.containsKey(entry.getKey())),
                uncommitted.keySet().stream()
                        .flatMap(key -> Stream.ofNullable(committed(key)).map(value -> Map.entry(key, value))));
    }

    private void remember(K key, @Nullable V previous) {
        long sequence = timeline.sequence();
        if (sequence == Timeline.COMMITTED) {
            return;
        }
        var change = new Change<>(this, sequence, key, previous);
        uncommitted.computeIfAbsent(key, k -> new ArrayDeque<>(1)).addLast(change);
        timeline.record(change);
    }

    private void forget(Change<K, V> change) {
        var history = uncommitted.get(change.key());
        if (history != null) {
            history.removeFirst();
            if (history.isEmpty()) {
                uncommitted.remove(change.key());
            }
        }
    }

    private void restore(Change<K, V> change) {
        var history = uncommitted.get(change.key());
        if (history != null) {
            history.removeLast();
            if (history.isEmpty()) {
                uncommitted.remove(change.key());
            }
        }
        V previous = change.previous();
        V undone = previous == null ? latest.remove(change.key()) : latest.put(change.key(), previous);
        changed(change.key(), undone, previous);
    }
}
