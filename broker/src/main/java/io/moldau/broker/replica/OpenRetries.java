package io.moldau.broker.replica;

import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Replicas that are offline for a cause that may pass, such as a full disk or a lack of file descriptors. Thread-safe.
final class OpenRetries {

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Time time;
    private final Map<TopicPartition, Long> lastAttemptNanos = new ConcurrentHashMap<>();

    OpenRetries(Time time) {
        this.time = time;
    }

    /// @return whether it is the first failure
    boolean failed(TopicPartition partition) {
        return lastAttemptNanos.put(partition, time.nanoseconds()) == null;
    }

    boolean contains(TopicPartition partition) {
        return lastAttemptNanos.containsKey(partition);
    }

    void remove(TopicPartition partition) {
        lastAttemptNanos.remove(partition);
    }

    /// Those to try now. Their next backoff begins.
    List<TopicPartition> takeDue() {
        long now = time.nanoseconds();
        var due = new ArrayList<TopicPartition>();
        lastAttemptNanos.forEach((partition, last) -> {
            if (now - last >= BACKOFF_NANOS && lastAttemptNanos.replace(partition, last, now)) {
                due.add(partition);
            }
        });
        return due;
    }
}
