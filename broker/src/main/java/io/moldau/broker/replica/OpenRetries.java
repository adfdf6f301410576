package io.moldau.broker.replica;

import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Replicas that are offline for a cause that may pass, such as a full disk or a lack of file descriptors. Thread-safe.
final class OpenRetries {

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// One failure is usual while the earlier log of that name is removed.
    private static final int LASTING_FAILURES = 3;

    private record Failure(String reason, int count) {}

    private final Time time;
    private final Map<TopicPartition, Failure> partitions = new ConcurrentHashMap<>();
    private volatile long lastAttemptNanos;

    OpenRetries(Time time) {
        this.time = time;
        this.lastAttemptNanos = time.nanoseconds();
    }

    /// @return whether it is the first failure
    boolean failed(TopicPartition partition, String reason) {
        return partitions
                        .merge(partition, new Failure(reason, 1), (last, _) -> new Failure(reason, last.count() + 1))
                        .count()
                == 1;
    }

    /// The reasons of those that keep failing.
    SortedMap<TopicPartition, String> lasting() {
        var lasting = new TreeMap<TopicPartition, String>();
        partitions.forEach((partition, failure) -> {
            if (failure.count() >= LASTING_FAILURES) {
                lasting.put(partition, failure.reason());
            }
        });
        return lasting;
    }

    void remove(TopicPartition partition) {
        partitions.remove(partition);
    }

    Set<TopicPartition> partitions() {
        return Set.copyOf(partitions.keySet());
    }

    /// Whether it is time to try them all. The next backoff begins then.
    boolean takeTurn() {
        long now = time.nanoseconds();
        if (partitions.isEmpty() || now - lastAttemptNanos < BACKOFF_NANOS) {
            return false;
        }
        lastAttemptNanos = now;
        return true;
    }
}
