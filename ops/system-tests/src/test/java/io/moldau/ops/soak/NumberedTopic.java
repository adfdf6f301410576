package io.moldau.ops.soak;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/// A topic with one writer, whose records are numbered within each partition and carry the time of their sending.
/// Any thread.
final class NumberedTopic {
    static final int PARTITIONS = 6;
    private static final long ABORTED = -1;

    private final String name;
    private final int valueBytes;
    private final long[] written = new long[PARTITIONS];

    NumberedTopic(String name, int valueBytes) {
        this.name = name;
        this.valueBytes = valueBytes;
    }

    String name() {
        return name;
    }

    synchronized ProducerRecord<byte[], byte[]> next(int partition) {
        return record(partition, written[partition]++);
    }

    /// A record that no consumer may see.
    ProducerRecord<byte[], byte[]> aborted(int partition) {
        return record(partition, ABORTED);
    }

    private ProducerRecord<byte[], byte[]> record(int partition, long number) {
        byte[] value = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(value);
        ByteBuffer.wrap(value).putLong(number).putLong(System.nanoTime());
        return new ProducerRecord<>(name, partition, null, value);
    }

    static long sentNanos(ConsumerRecord<byte[], byte[]> record) {
        return ByteBuffer.wrap(record.value()).getLong(Long.BYTES);
    }

    /// By partition, without aborted records.
    synchronized List<Long> written() {
        return Arrays.stream(written).boxed().toList();
    }

    /// What one group has read. Any thread.
    static final class Progress {
        private final long[] read = new long[PARTITIONS];
        private final long[] nextOffsets = new long[PARTITIONS];

        /// Fails on a record that is aborted, duplicated, out of order or follows a lost one.
        synchronized void accept(ConsumerRecord<byte[], byte[]> record) {
            int partition = record.partition();
            // After a rebalance a member may read again what another has not committed.
            if (record.offset() < nextOffsets[partition]) {
                return;
            }
            long number = ByteBuffer.wrap(record.value()).getLong();
            if (number != read[partition]) {
                throw new AssertionError("Offset %d of %s-%d has record %d instead of %d (%d means aborted)."
                        .formatted(record.offset(), record.topic(), partition, number, read[partition], ABORTED));
            }
            read[partition]++;
            nextOffsets[partition] = record.offset() + 1;
        }

        synchronized List<Long> read() {
            return IntStream.range(0, PARTITIONS).mapToObj(it -> read[it]).toList();
        }
    }
}
