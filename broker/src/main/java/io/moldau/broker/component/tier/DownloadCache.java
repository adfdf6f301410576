package io.moldau.broker.component.tier;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.time.Time;
import io.moldau.log.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Manifests, indexes and records in memory, each downloaded once for all readers. Thread-safe.
///
/// A read needs all three at once. So that more readers than spans fit do not undo each other's downloads, a span
/// stays until it has been read, and manifests and indexes keep up to half of the share. The other readers wait.
final class DownloadCache {

    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How long a span is kept for a reader that may have gone.
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_DOWNLOADS = 256;
    private static final int ENTRY_BYTES = 512;

    interface Download<T> {
        T run() throws StoreException;
    }

    /// Downloads records to the beginning of an array.
    interface Fill {
        void into(byte[] bytes) throws StoreException;
    }

    private static final class Entry {
        private final int capacity;
        private final Set<Runnable> waiting = new LinkedHashSet<>();
        private @Nullable Object value;
        private @Nullable String failure;
        private long loadedNanos;
        private long bytes;

        /// The array of an evicted span, for this download.
        private byte @Nullable [] recycled;

        private int copying;

        /// Its first read releases it.
        private volatile boolean once;

        /// @param capacity 0 for a manifest or an index
        Entry(int capacity) {
            this.capacity = capacity;
            bytes = ENTRY_BYTES + (long) capacity;
        }

        boolean isSpan() {
            return capacity > 0;
        }
    }

    private final MemoryShare memory;
    private final Executor threads;
    private final Time time;

    // An entry is in one of these. The last two are in the order of use; failures count as descriptions.
    private final Map<String, Entry> loading = new HashMap<>();
    private final LinkedHashMap<String, Entry> unread = new LinkedHashMap<>();
    private final LinkedHashMap<String, Entry> spans = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<String, Entry> descriptions = new LinkedHashMap<>(16, 0.75f, true);

    /// At most one for each partition.
    private final Set<Runnable> refused = new LinkedHashSet<>();

    /// Of the spans that are loading or unread.
    private long heldBytes;

    private long descriptionBytes;

    DownloadCache(MemoryShare memory, Executor threads, Time time) {
        this.memory = memory;
        this.threads = threads;
        this.time = time;
    }

    /// A manifest or an index. Never waits. A download outlives the fetch that began it.
    ///
    /// @param reader runs when another call may succeed; null for a prefetch, which reports no failure
    /// @return null while it is downloaded
    @SuppressWarnings("unchecked") // The suffix of a key decides the type.
    <T> @Nullable T get(String key, @Nullable Runnable reader, ToLongFunction<T> size, Download<T> download) {
        Entry entry = find(key, reader, 0, it -> load(key, it, size, download));
        return entry == null ? null : (T) entry.value;
    }

    /// Records, as [#get].
    ///
    /// @param capacity of the array. Equal ones are recycled, or a replay would cause full collections
    /// @param copy must keep no reference to the array
    <R> @Nullable R read(String key, Runnable reader, int capacity, Fill fill, Function<byte[], @Nullable R> copy) {
        Entry entry = find(key, reader, capacity, it -> loadSpan(key, it, fill));
        return entry == null ? null : copyFrom(entry, copy);
    }

    /// As [#read], for a reader that will not continue to the end. It releases a span whose download it has started.
    <R> @Nullable R readOnce(String key, Runnable reader, int capacity, Fill fill, Function<byte[], @Nullable R> copy) {
        Entry entry = find(key, reader, capacity, it -> {
            it.once = true;
            loadSpan(key, it, fill);
        });
        if (entry == null) {
            return null;
        }
        R copied = copyFrom(entry, copy);
        if (entry.once) {
            release(key);
        }
        return copied;
    }

    private <R> @Nullable R copyFrom(Entry entry, Function<byte[], @Nullable R> copy) {
        try {
            return copy.apply((byte[]) Objects.requireNonNull(entry.value));
        } finally {
            synchronized (this) {
                entry.copying--;
            }
        }
    }

    /// Whether a read of the span would start no download.
    synchronized boolean hasSpan(String key) {
        return loading.containsKey(key) || unread.containsKey(key) || spans.containsKey(key);
    }

    /// Keeps a description that was derived from a download, like an index.
    synchronized void put(String key, Object value, long sizeBytes) {
        if (!descriptions.containsKey(key)) {
            var entry = new Entry(0);
            entry.value = value;
            memory.reserve(entry.bytes);
            describe(key, entry, sizeBytes);
        }
    }

    /// What was [#put]; null if it has been evicted.
    synchronized @Nullable Object peek(String key) {
        Entry entry = descriptions.get(key);
        return entry == null ? null : entry.value;
    }

    private void describe(String key, Entry entry, long sizeBytes) {
        long bytes = ENTRY_BYTES + sizeBytes;
        memory.reserve(bytes - entry.bytes);
        entry.bytes = bytes;
        descriptionBytes += bytes;
        descriptions.put(key, entry);
        var _ = evictFor(0, 0);
    }

    void prefetch(String key, int capacity, Fill fill) {
        var _ = find(key, null, capacity, it -> loadSpan(key, it, fill));
    }

    /// A reader has reached the end of a span, which may be evicted from now on.
    void release(String key) {
        Runnable next = null;
        synchronized (this) {
            Entry entry = unread.remove(key);
            if (entry != null) {
                letGo(key, entry);
                next = takeRefused();
            }
        }
        if (next != null) {
            threads.execute(next);
        }
    }

    private @Nullable Entry find(String key, @Nullable Runnable reader, int capacity, Consumer<Entry> load) {
        Entry started;
        synchronized (this) {
            Entry entry = loaded(key);
            if (entry != null) {
                if (entry.failure != null && reader != null) {
                    throw new ApiException(Errors.KAFKA_STORAGE_ERROR, entry.failure);
                }
                entry.copying += entry.isSpan() && reader != null ? 1 : 0;
                return entry;
            }
            started = request(key, reader, capacity);
        }
        if (started != null) {
            threads.execute(() -> load.accept(started));
        }
        return null;
    }

    private @Nullable Entry loaded(String key) {
        Entry entry = descriptions.get(key);
        if (entry == null) {
            return unread.containsKey(key) ? unread.get(key) : spans.get(key);
        }
        if (entry.failure != null && time.nanoseconds() - entry.loadedNanos >= FAILURE_NANOS) {
            descriptions.remove(key);
            descriptionBytes -= entry.bytes;
            memory.release(entry.bytes);
            return null;
        }
        return entry;
    }

    /// @return the entry, if its download is to start
    private @Nullable Entry request(String key, @Nullable Runnable reader, int capacity) {
        Entry running = loading.get(key);
        Entry entry = running == null ? new Entry(capacity) : running;
        if (running == null && !admit(entry, reader == null)) {
            if (reader != null) {
                memory.countRefusal();
                refused.add(reader);
            }
            return null;
        }
        if (reader != null) {
            entry.waiting.add(reader);
        }
        return loading.put(key, entry) == null ? entry : null;
    }

    /// Prefetches get half of the share only, and nothing while a reader is refused: they could keep a large span out
    /// for ever.
    private boolean admit(Entry entry, boolean prefetch) {
        long now = time.nanoseconds();
        while (!unread.isEmpty() && now - unread.firstEntry().getValue().loadedNanos >= UNREAD_NANOS) {
            var oldest = unread.pollFirstEntry();
            letGo(oldest.getKey(), oldest.getValue());
        }
        boolean yields = prefetch && (!refused.isEmpty() || heldBytes + entry.bytes > memory.limit() / 2);
        if (yields || loading.size() >= MAX_DOWNLOADS) {
            return false;
        }
        entry.recycled = evictFor(entry.bytes, entry.capacity);
        // One span of any size is admitted, or its reader would wait for ever.
        if (entry.isSpan() && heldBytes > 0 && !memory.fits(entry.bytes)) {
            return false;
        }
        memory.reserve(entry.bytes);
        heldBytes += entry.isSpan() ? entry.bytes : 0;
        return true;
    }

    private void letGo(String key, Entry span) {
        heldBytes -= span.bytes;
        spans.put(key, span);
    }

    /// @return an evicted array of that capacity that nobody reads, if there is one
    private byte @Nullable [] evictFor(long bytes, int capacity) {
        byte[] free = null;
        while (!memory.fits(bytes)) {
            Entry evicted;
            if (descriptionBytes > memory.limit() / 2 && descriptions.size() > 2) {
                evicted = descriptions.pollFirstEntry().getValue();
                descriptionBytes -= evicted.bytes;
            } else if (!spans.isEmpty()) {
                evicted = spans.pollFirstEntry().getValue();
                free = evicted.capacity == capacity && evicted.copying == 0 ? (byte[]) evicted.value : free;
            } else {
                break;
            }
            memory.release(evicted.bytes);
            memory.countEvictions(1);
        }
        return free;
    }

    private @Nullable Runnable takeRefused() {
        if (refused.isEmpty()) {
            return null;
        }
        List<Runnable> readers = List.copyOf(refused);
        refused.clear();
        return () -> readers.forEach(Runnable::run);
    }

    private void loadSpan(String key, Entry entry, Fill fill) {
        load(key, entry, (byte[] it) -> it.length, () -> {
            byte[] bytes = entry.recycled == null ? new byte[entry.capacity] : entry.recycled;
            entry.recycled = null;
            fill.into(bytes);
            return bytes;
        });
    }

    private <T> void load(String key, Entry entry, ToLongFunction<T> size, Download<T> download) {
        T value = null;
        String failure = "The download of '" + key + "' failed.";
        try {
            value = download.run();
        } catch (StoreException e) {
            failure = String.valueOf(e.getMessage());
        } finally {
            synchronized (this) {
                entry.value = value;
                entry.failure = value == null ? failure : null;
                entry.loadedNanos = time.nanoseconds();
                loading.remove(key);
                if (entry.isSpan() && value != null) {
                    unread.put(key, entry);
                } else {
                    heldBytes -= entry.isSpan() ? entry.bytes : 0;
                    describe(key, entry, value == null ? 0 : size.applyAsLong(value));
                    entry.waiting.addAll(refused);
                    refused.clear();
                }
            }
            entry.waiting.forEach(Runnable::run);
            entry.waiting.clear();
        }
    }
}
