package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Writes and replays numbered records of 10 kB. Each transaction has a thousand, and every tenth is aborted.
record HistoryLoad(String servers) {

    static final int RECORD_BYTES = 10_000;
    static final int TRANSACTION_RECORDS = 1000;

    private static final byte[] NOISE = new byte[2 * RECORD_BYTES];

    static {
        new Random(1).nextBytes(NOISE);
    }

    record Replay(double firstRecordSeconds, double megabytesPerSecond) {}

    private static ByteBuffer body(long number) {
        return ByteBuffer.wrap(NOISE, (int) (number % RECORD_BYTES), RECORD_BYTES - Long.BYTES);
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, long number) {
        return new ProducerRecord<>(
                topic,
                ByteBuffer.allocate(RECORD_BYTES)
                        .putLong(number)
                        .put(body(number))
                        .array());
    }

    private static boolean isAborted(long number) {
        return number / TRANSACTION_RECORDS % 10 == 5;
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> own) {
        var settings = new HashMap<>(own);
        settings.putAll(Map.of("bootstrap.servers", servers, "batch.size", 512 * 1024));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void pace(long startNanos, long records, int megabytesPerSecond) {
        long early = startNanos + records * RECORD_BYTES * 1000 / megabytesPerSecond - System.nanoTime();
        if (early > 1_000_000) {
            Await.pass(Duration.ofNanos(early));
        }
    }

    void write(String topic, long records, int megabytesPerSecond, Runnable afterTransaction) {
        try (var producer = producer(Map.of("transactional.id", "history"))) {
            producer.initTransactions();
            long start = System.nanoTime();
            for (long first = 0; first < records; first += TRANSACTION_RECORDS) {
                producer.beginTransaction();
                for (long number = first; number < first + TRANSACTION_RECORDS; number++) {
                    var _ = producer.send(record(topic, number));
                }
                producer.flush();
                if (isAborted(first)) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
                afterTransaction.run();
                pace(start, first + TRANSACTION_RECORDS, megabytesPerSecond);
            }
        }
    }

    /// The p99 of acknowledgements in milliseconds, at 10 MB/s for 12 seconds.
    double p99(String topic) throws Exception {
        var micros = new Histogram(3);
        var failure = new AtomicReference<Exception>();
        try (var producer = producer(Map.of())) {
            producer.send(record(topic, 0)).get();
            long start = System.nanoTime();
            for (int number = 0; number < 12_000; number++) {
                pace(start, number, 10);
                long sent = System.nanoTime();
                var _ = producer.send(record(topic, number), (_, error) -> {
                    micros.recordValue((System.nanoTime() - sent) / 1000);
                    failure.compareAndSet(null, error);
                });
            }
        }
        assertThat(failure.get()).isNull();
        return micros.getValueAtPercentile(99) / 1000.0;
    }

    /// Compares every record with what was written.
    Replay replay(TopicPartition partition, long records, boolean committed) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                servers,
                "isolation.level",
                committed ? "read_committed" : "read_uncommitted",
                "auto.offset.reset",
                "none",
                "receive.buffer.bytes",
                -1);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.endOffsets(List.of(partition));
            consumer.seek(partition, 0);
            long start = System.nanoTime();
            long firstNanos = 0;
            for (long next = 0; next < records; ) {
                var polled = consumer.poll(Duration.ofSeconds(60));
                assertThat(polled.count() + polled.nextOffsets().size())
                        .as("progress at %d", next)
                        .isPositive();
                firstNanos = firstNanos == 0 ? System.nanoTime() - start : firstNanos;
                for (var record : polled) {
                    next += committed && isAborted(next) ? TRANSACTION_RECORDS : 0;
                    ByteBuffer value = ByteBuffer.wrap(record.value());
                    if (value.getLong() != next || !value.equals(body(next))) {
                        throw new AssertionError("Offset " + record.offset() + " is not record " + next);
                    }
                    next++;
                }
            }
            return new Replay(firstNanos / 1e9, records * RECORD_BYTES * 1e3 / (System.nanoTime() - start));
        }
    }
}
