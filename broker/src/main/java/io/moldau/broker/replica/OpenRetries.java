package io.moldau.broker.replica;

import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Replicas that are offline for a cause that may pass, such as a full disk or a lack of file descriptors. Thread-safe.
final class OpenRetries {

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Time time;
    private final Set<TopicPartition> partitions = ConcurrentHashMap.newKeySet();
    private volatile long lastAttemptNanos;

    OpenRetries(Time time) {
        this.time = time;
        this.lastAttemptNanos = time.nanoseconds();
    }

    /// @return whether it is the first failure
    boolean failed(TopicPartition partition) {
        return partitions.add(partition);
    }

    void remove(TopicPartition partition) {
        partitions.remove(partition);
    }

    Set<TopicPartition> partitions() {
        return Set.copyOf(partitions);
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
