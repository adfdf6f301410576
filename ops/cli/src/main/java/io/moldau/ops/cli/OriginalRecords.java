package io.moldau.ops.cli;

import io.moldau.common.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Reads single records by offset. It keeps the last poll, because dead letters often name neighbours.
final class OriginalRecords {

    private static final Duration POLL = Duration.ofMillis(200);

    private final Consumer<byte[], byte[]> consumer;
    private final Time time;
    private final long timeoutMs;
    private final Map<Long, ConsumerRecord<byte[], byte[]>> polled = new HashMap<>();
    private @Nullable TopicPartition assigned;

    /// @param consumer with `auto.offset.reset=none`
    OriginalRecords(Consumer<byte[], byte[]> consumer, Time time, long timeoutMs) {
        this.consumer = consumer;
        this.time = time;
        this.timeoutMs = timeoutMs;
    }

    /// Null only if the leader shows that the record is gone.
    @Nullable
    ConsumerRecord<byte[], byte[]> find(TopicPartition partition, long offset) {
        if (partition.equals(assigned) && polled.containsKey(offset)) {
            return polled.get(offset);
        }
        polled.clear();
        assigned = partition;
        consumer.assign(List.of(partition));
        if (offset >= consumer.endOffsets(List.of(partition)).getOrDefault(partition, Long.MAX_VALUE)) {
            return null;
        }
        consumer.seek(partition, offset);
        long startNanos = time.nanoseconds();
        try {
            while (consumer.position(partition) <= offset) {
                if (time.nanoseconds() - startNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                    throw new TimeoutException("offset " + offset + " of " + partition + " was not received");
                }
                consumer.poll(POLL).forEach(it -> polled.put(it.offset(), it));
            }
        } catch (OffsetOutOfRangeException e) {
            return null;
        }
        return polled.get(offset);
    }
}
