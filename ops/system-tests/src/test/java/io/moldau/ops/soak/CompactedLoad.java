package io.moldau.ops.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Updates and deletes keys of a compacted topic. Its producer is replaced often, so that producer ids expire.
/// Owned by the writing thread, and by the test's once that has ended.
final class CompactedLoad {
    static final String TOPIC = "compacted";
    static final int PARTITIONS = 3;
    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 256;
    private static final int RECORDS_PER_BURST = 80;
    private static final int BURSTS_PER_PRODUCER = 20;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Clients clients;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Long> versions = new HashMap<>();
    private long written;

    CompactedLoad(Clients clients) {
        this.clients = clients;
    }

    void write(Workers workers) {
        while (workers.running()) {
            try (var producer = clients.producer(Map.of("compression.type", "zstd"))) {
                for (int burst = 0; burst < BURSTS_PER_PRODUCER && workers.running(); burst++) {
                    for (int i = 0; i < RECORDS_PER_BURST; i++) {
                        var _ = producer.send(next(), (_, failure) -> {
                            if (failure != null) {
                                workers.fail(failure);
                            }
                        });
                    }
                    Await.pass(PAUSE);
                }
            }
        }
    }

    private ProducerRecord<byte[], byte[]> next() {
        String key = "key-" + random.nextInt(KEYS);
        written++;
        if (random.nextInt(10) == 0) {
            versions.remove(key);
            return new ProducerRecord<>(TOPIC, key.getBytes(UTF_8), null);
        }
        versions.put(key, written);
        return new ProducerRecord<>(
                TOPIC,
                key.getBytes(UTF_8),
                ByteBuffer.allocate(VALUE_BYTES).putLong(written).array());
    }

    /// Checks that the topic has the last version of every key, and has lost superseded ones.
    String verify() {
        Map<String, Long> found = new HashMap<>();
        var kept = new AtomicLong();
        try (var consumer = clients.consumer(Map.of())) {
            var partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(it -> new TopicPartition(TOPIC, it))
                    .toList();
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            Await.whileTrue(() -> {
                for (var record : consumer.poll(PAUSE)) {
                    kept.incrementAndGet();
                    found.compute(
                            new String(record.key(), UTF_8),
                            (_, _) -> record.value() == null
                                    ? null
                                    : ByteBuffer.wrap(record.value()).getLong());
                }
                return ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue());
            });
        }
        assertThat(found).as("the keys of the compacted topic").isEqualTo(versions);
        assertThat(kept.get()).as("records left by compaction").isLessThan(written / 2);
        return "%d of %d records left by compaction".formatted(kept.get(), written);
    }
}
