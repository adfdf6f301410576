package io.moldau.broker.component.tier;

import io.moldau.common.time.Time;
import io.moldau.log.store.StoreException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// For each partition, the last read that has found a corrupt object, which no listing shows. Consumers and followers
/// retry, so an entry is renewed for as long as one of them is blocked. Thread-safe.
final class CorruptReads {
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Failure(String cause, long nanos) {}

    private final Time time;
    private final Map<String, Failure> byPrefix = new ConcurrentHashMap<>();

    /// By piece. A marker is written again later, since the sweep of an earlier release deletes it.
    private final Map<String, Long> markedNanos = new ConcurrentHashMap<>();

    private final Map<CorruptionMarker, Long> unwritten = new ConcurrentHashMap<>();

    CorruptReads(Time time) {
        this.time = time;
    }

    /// @param key of an object of the partition, or its prefix
    void add(String key, StoreException failure) {
        if (failure.kind() == StoreException.Kind.CORRUPT) {
            byPrefix.put(
                    key.substring(0, key.lastIndexOf('/') + 1),
                    new Failure(String.valueOf(failure.getMessage()), time.nanoseconds()));
        }
    }

    /// Blocks, unless it has written the marker recently.
    void mark(CorruptionMarker marker, long offset) {
        if (markedNanos.putIfAbsent(marker.piece(), time.nanoseconds()) == null && !marker.write(offset)) {
            unwritten.put(marker, offset);
        }
    }

    /// Writes the partition's markers that the store has refused. Blocks.
    void retryMarkers(Supplier<String> prefix) {
        unwritten
                .entrySet()
                .removeIf(it -> it.getKey().piece().startsWith(prefix.get())
                        && it.getKey().write(it.getValue()));
    }

    void expire() {
        markedNanos.values().removeIf(it -> time.nanoseconds() - it > RECENT_NANOS);
        byPrefix.values().removeIf(it -> time.nanoseconds() - it.nanos() > RECENT_NANOS);
    }

    @Nullable
    String causeIn(Supplier<String> prefix) {
        return !byPrefix.isEmpty() && byPrefix.get(prefix.get()) instanceof Failure failure ? failure.cause() : null;
    }
}
