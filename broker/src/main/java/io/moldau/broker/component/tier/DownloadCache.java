package io.moldau.broker.component.tier;

import io.moldau.broker.replica.PartitionTier;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.time.Time;
import io.moldau.log.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Manifests, indexes and chunks in memory, each downloaded once for all readers. The least recently used are evicted
/// to
/// stay within the share. Thread-safe.
final class DownloadCache {
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DOWNLOADS = 256;
    private static final int ENTRY_BYTES = 512;

    interface Download<T> {
        T run() throws StoreException;
    }

    private static final class Entry {
        private final Set<PartitionTier> waiting = new LinkedHashSet<>();
        private @Nullable Object value;
        private @Nullable String failure;
        private long failedNanos;
        private long bytes;
    }

    private final MemoryShare memory;
    private final Executor threads;
    private final Time time;
    private final LinkedHashMap<String, Entry> loaded = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, Entry> loading = new HashMap<>();

    DownloadCache(MemoryShare memory, Executor threads, Time time) {
        this.memory = memory;
        this.threads = threads;
        this.time = time;
    }

    /// Never waits. A download outlives the fetch that began it.
    ///
    /// @param reader woken when the download ends; null for a prefetch, which reports no failure
    /// @return null while it is downloaded
    @SuppressWarnings("unchecked") // The suffix of a key decides the type.
    <T> @Nullable T get(
            String key,
            @Nullable PartitionTier reader,
            long expectedBytes,
            ToLongFunction<T> size,
            Download<T> download) {
        Entry entry;
        synchronized (this) {
            entry = loaded.get(key);
            if (entry != null) {
                if (entry.failure == null || time.nanoseconds() - entry.failedNanos < FAILURE_NANOS) {
                    if (entry.failure != null && reader != null) {
                        throw new ApiException(Errors.KAFKA_STORAGE_ERROR, entry.failure);
                    }
                    return (T) entry.value;
                }
                loaded.remove(key);
                memory.release(entry.bytes);
            }
            entry = loading.get(key);
            boolean running = entry != null;
            if (entry == null) {
                if (!admit(ENTRY_BYTES + expectedBytes, reader == null)) {
                    return null;
                }
                entry = new Entry();
                entry.bytes = ENTRY_BYTES + expectedBytes;
                loading.put(key, entry);
            }
            if (reader != null) {
                entry.waiting.add(reader);
            }
            if (running) {
                return null;
            }
        }
        Entry started = entry;
        threads.execute(() -> load(key, started, size, download));
        return null;
    }

    /// Prefetches get a part of the share only, so that they do not evict what is about to be read.
    private boolean admit(long bytes, boolean prefetch) {
        if (loading.size() >= MAX_DOWNLOADS || (prefetch && (loading.size() + 1) * bytes > memory.limit() / 3)) {
            return false;
        }
        evictFor(bytes);
        if (memory.tryReserveOrAlone(bytes)) {
            return true;
        }
        memory.countRefusal();
        return false;
    }

    private void evictFor(long bytes) {
        while (!memory.fits(bytes) && !loaded.isEmpty()) {
            memory.release(loaded.pollFirstEntry().getValue().bytes);
            memory.countEvictions(1);
        }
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
                long bytes = ENTRY_BYTES + (value == null ? 0 : size.applyAsLong(value));
                evictFor(bytes - entry.bytes);
                memory.reserve(bytes - entry.bytes);
                entry.bytes = bytes;
                entry.value = value;
                entry.failure = value == null ? failure : null;
                entry.failedNanos = time.nanoseconds();
                loading.remove(key);
                loaded.put(key, entry);
            }
            entry.waiting.forEach(PartitionTier::wakeReaders);
            entry.waiting.clear();
        }
    }
}
