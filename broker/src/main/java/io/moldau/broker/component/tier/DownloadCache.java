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
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Manifests, indexes and chunks in memory, each downloaded once for all readers. Thread-safe.
///
/// A read needs all three at once. So that more readers than chunks fit do not undo each other's downloads, a chunk
/// stays until it has been read, and manifests and indexes keep up to half of the share. The other readers wait.
final class DownloadCache {

    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How long a chunk is kept for a reader that may have gone.
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_DOWNLOADS = 256;
    private static final int ENTRY_BYTES = 512;

    interface Download<T> {
        T run() throws StoreException;
    }

    private static final class Entry {
        private final boolean chunk;
        private final Set<Runnable> waiting = new LinkedHashSet<>();
        private @Nullable Object value;
        private @Nullable String failure;
        private long loadedNanos;
        private long bytes;

        Entry(long chunkBytes) {
            chunk = chunkBytes > 0;
            bytes = ENTRY_BYTES + chunkBytes;
        }
    }

    private final MemoryShare memory;
    private final Executor threads;
    private final Time time;

    // An entry is in one of these. The last two are in the order of use; failures count as descriptions.
    private final Map<String, Entry> loading = new HashMap<>();
    private final LinkedHashMap<String, Entry> unread = new LinkedHashMap<>();
    private final LinkedHashMap<String, Entry> chunks = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<String, Entry> descriptions = new LinkedHashMap<>(16, 0.75f, true);

    /// At most one for each partition.
    private final Set<Runnable> refused = new LinkedHashSet<>();

    /// Of the chunks that are loading or unread.
    private long heldBytes;

    private long descriptionBytes;

    DownloadCache(MemoryShare memory, Executor threads, Time time) {
        this.memory = memory;
        this.threads = threads;
        this.time = time;
    }

    /// Never waits. A download outlives the fetch that began it.
    ///
    /// @param reader runs when another call may succeed; null for a prefetch, which reports no failure
    /// @param chunkBytes 0 for a manifest or an index
    /// @return null while it is downloaded
    @SuppressWarnings("unchecked") // The suffix of a key decides the type.
    <T> @Nullable T get(
            String key, @Nullable Runnable reader, long chunkBytes, ToLongFunction<T> size, Download<T> download) {
        Runnable next = null;
        T value = null;
        synchronized (this) {
            Entry entry = loaded(key);
            if (entry == null) {
                next = request(key, reader, chunkBytes, size, download);
            } else if (entry.failure != null && reader != null) {
                throw new ApiException(Errors.KAFKA_STORAGE_ERROR, entry.failure);
            } else {
                value = (T) entry.value;
                if (reader != null && unread.remove(key) != null) {
                    letGo(key, entry);
                    next = takeRefused();
                }
            }
        }
        if (next != null) {
            threads.execute(next);
        }
        return value;
    }

    private @Nullable Entry loaded(String key) {
        Entry entry = descriptions.get(key);
        if (entry == null) {
            return unread.containsKey(key) ? unread.get(key) : chunks.get(key);
        }
        if (entry.failure != null && time.nanoseconds() - entry.loadedNanos >= FAILURE_NANOS) {
            descriptions.remove(key);
            descriptionBytes -= entry.bytes;
            memory.release(entry.bytes);
            return null;
        }
        return entry;
    }

    /// @return the download, if one is to start
    private <T> @Nullable Runnable request(
            String key, @Nullable Runnable reader, long chunkBytes, ToLongFunction<T> size, Download<T> download) {
        Entry running = loading.get(key);
        Entry entry = running == null ? new Entry(chunkBytes) : running;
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
        return loading.put(key, entry) == null ? () -> load(key, entry, size, download) : null;
    }

    /// Prefetches get half of the share only, so that they do not delay what a reader waits for.
    private boolean admit(Entry entry, boolean prefetch) {
        long now = time.nanoseconds();
        while (!unread.isEmpty() && now - unread.firstEntry().getValue().loadedNanos >= UNREAD_NANOS) {
            var oldest = unread.pollFirstEntry();
            letGo(oldest.getKey(), oldest.getValue());
        }
        if (loading.size() >= MAX_DOWNLOADS || (prefetch && heldBytes + entry.bytes > memory.limit() / 2)) {
            return false;
        }
        evictFor(entry.bytes);
        // One chunk of any size is admitted, or its reader would wait for ever.
        if (entry.chunk && heldBytes > 0 && !memory.fits(entry.bytes)) {
            return false;
        }
        memory.reserve(entry.bytes);
        heldBytes += entry.chunk ? entry.bytes : 0;
        return true;
    }

    private void letGo(String key, Entry chunk) {
        heldBytes -= chunk.bytes;
        chunks.put(key, chunk);
    }

    private void evictFor(long bytes) {
        while (!memory.fits(bytes)) {
            Entry evicted;
            if (descriptionBytes > memory.limit() / 2 && descriptions.size() > 2) {
                evicted = descriptions.pollFirstEntry().getValue();
                descriptionBytes -= evicted.bytes;
            } else if (!chunks.isEmpty()) {
                evicted = chunks.pollFirstEntry().getValue();
            } else {
                return;
            }
            memory.release(evicted.bytes);
            memory.countEvictions(1);
        }
    }

    private @Nullable Runnable takeRefused() {
        if (refused.isEmpty()) {
            return null;
        }
        List<Runnable> readers = List.copyOf(refused);
        refused.clear();
        return () -> readers.forEach(Runnable::run);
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
                if (entry.chunk && value != null) {
                    unread.put(key, entry);
                } else {
                    long bytes = ENTRY_BYTES + (value == null ? 0 : size.applyAsLong(value));
                    heldBytes -= entry.chunk ? entry.bytes : 0;
                    memory.reserve(bytes - entry.bytes);
                    entry.bytes = bytes;
                    descriptionBytes += bytes;
                    descriptions.put(key, entry);
                    evictFor(0);
                    entry.waiting.addAll(refused);
                    refused.clear();
                }
            }
            entry.waiting.forEach(Runnable::run);
            entry.waiting.clear();
        }
    }
}
