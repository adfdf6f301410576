package io.moldau.ops.cli;

import io.moldau.common.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts what a `read_committed` consumer would receive behind a group's offsets, which leaves out transaction
/// markers and aborted records. Kafka's protocol has no request for that, so the first records are fetched.
///
/// Owned by the command's thread.
final class UnreadRecords implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnreadRecords.class);

    /// As much as a node scans for the same purpose.
    private static final int PARTITION_BYTES = 256 << 10;

    /// In a larger lag, markers do not matter.
    private static final long LARGEST_LAG = 10_000;

    private static final long COMMAND_BYTES = 64 << 20;
    private static final long COMMAND_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final Duration POLL = Duration.ofMillis(50);

    /// What has been read of one partition.
    private static final class Count {
        final long from;
        final long end;
        long reached;
        long records;
        long bytes;

        Count(long from, long end) {
            this.from = from;
            this.end = end;
            this.reached = from;
        }
    }

    private final Properties properties = new Properties();
    private final Time time;
    private @Nullable Consumer<byte[], byte[]> consumer;
    private long bytesLeft = COMMAND_BYTES;
    private long nanosLeft = COMMAND_NANOS;

    UnreadRecords(Properties client, Time time) {
        this.time = time;
        properties.putAll(client);
        properties.remove(ConsumerConfig.GROUP_ID_CONFIG);
        properties.putAll(Map.of(
                ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed",
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false",
                ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false",
                ConsumerConfig.FETCH_MIN_BYTES_CONFIG, "1",
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "10",
                ConsumerConfig.FETCH_MAX_BYTES_CONFIG, Integer.toString(16 * PARTITION_BYTES),
                ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, Integer.toString(PARTITION_BYTES)));
    }

    /// The lag by partition. What could not be read, for want of the right to READ or within the bounds, counts
    /// as lag.
    Map<io.moldau.common.TopicPartition, Long> of(
            Map<io.moldau.common.TopicPartition, Long> offsets, Map<io.moldau.common.TopicPartition, Long> ends) {
        Map<TopicPartition, Count> counts = new HashMap<>();
        offsets.forEach((partition, offset) -> {
            long end = ends.getOrDefault(partition, -1L);
            if (offset >= 0 && end > offset && end - offset <= LARGEST_LAG) {
                counts.put(AdminCluster.theirs(partition), new Count(offset, end));
            }
        });
        long began = time.nanoseconds();
        try {
            if (!counts.isEmpty()) {
                read(counts, began + nanosLeft);
            }
        } catch (KafkaException e) {
            LOG.debug("the lag includes transaction markers", e);
        }
        nanosLeft -= time.nanoseconds() - began;
        Map<io.moldau.common.TopicPartition, Long> unread = new HashMap<>();
        counts.forEach((partition, count) ->
                unread.put(AdminCluster.ours(partition), count.records + count.end - count.reached));
        return unread;
    }

    private void read(Map<TopicPartition, Count> counts, long deadlineNanos) {
        if (consumer == null) {
            consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }
        Consumer<byte[], byte[]> reader = consumer;
        Map<TopicPartition, Count> left = new HashMap<>(counts);
        reader.assign(left.keySet());
        left.forEach((partition, count) -> reader.seek(partition, count.from));
        while (!left.isEmpty() && bytesLeft > 0 && time.nanoseconds() - deadlineNanos < 0) {
            int before = left.size();
            try {
                add(reader.poll(POLL), left);
                left.entrySet()
                        .removeIf(it -> it.getValue().reached >= it.getValue().end
                                || it.getValue().bytes >= PARTITION_BYTES
                                // At the last stable offset: a transaction is open.
                                || reader.currentLag(it.getKey()).orElse(1) <= 0);
            } catch (InvalidOffsetException e) {
                left.keySet().removeAll(e.partitions());
            } catch (TopicAuthorizationException e) {
                left.keySet().removeIf(partition -> e.unauthorizedTopics().contains(partition.topic()));
            }
            if (left.size() < before) {
                reader.assign(left.keySet());
            }
        }
    }

    private void add(ConsumerRecords<byte[], byte[]> polled, Map<TopicPartition, Count> counts) {
        counts.forEach((partition, count) -> {
            for (ConsumerRecord<byte[], byte[]> record : polled.records(partition)) {
                long bytes = Math.max(0, record.serializedKeySize()) + (long) Math.max(0, record.serializedValueSize());
                count.records += record.offset() < count.end ? 1 : 0;
                count.bytes += bytes;
                bytesLeft -= bytes;
            }
            OffsetAndMetadata next = polled.nextOffsets().get(partition);
            if (next != null) {
                count.reached = Math.min(count.end, next.offset());
            }
        });
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close(org.apache.kafka.clients.consumer.CloseOptions.timeout(Duration.ZERO));
        }
    }
}
