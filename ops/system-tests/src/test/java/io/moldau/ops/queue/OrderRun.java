package io.moldau.ops.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/// Eight consumers work off a backlog on one partition with key order. Each record holds its number within its key,
/// and every delivery is checked against the history of that key.
final class OrderRun {

    static final int KEYS = Integer.getInteger("moldau.queue.order.keys", 1_000);

    private static final int CONSUMERS = 8;
    private static final int POISONED_KEY = 0;
    private static final Duration LOCK = Duration.ofSeconds(2);

    enum Trouble {
        NONE,
        /// The records of one key always fail.
        POISON,
        /// Consumers end without acknowledging what they hold, half of them only after their locks have expired.
        CRASHES
    }

    private final Queues queues;
    private final String name;
    private final int size;
    private final Trouble trouble;
    private final AtomicInteger crashes = new AtomicInteger();
    private final List<String> violations = new ArrayList<>();

    /// For each key, the highest number that was delivered, and the highest that was processed.
    private final int[] delivered = new int[KEYS];

    private final int[] processed = new int[KEYS];
    private final int[] written = new int[KEYS];

    private int done;
    private int repeated;
    private long firstNanos;
    private long lastNanos;

    OrderRun(Queues queues, String name, int records, Trouble trouble) {
        this.queues = queues;
        this.name = name;
        this.size = records;
        this.trouble = trouble;
        Arrays.fill(delivered, -1);
        Arrays.fill(processed, -1);
    }

    /// @return records a second, of all keys but the one that may be poisoned
    double run() throws Exception {
        queues.create(
                name,
                Map.of(),
                Map.of(
                        "moldau.share.order", "key",
                        "moldau.share.retry.backoff.ms", "100",
                        "share.delivery.count.limit", "10",
                        "share.record.lock.duration.ms", Long.toString(LOCK.toMillis())));
        try (var producer = queues.producer(Map.of())) {
            // Keys in turn would let every delivery be one range of offsets, which no real load does.
            var random = new Random(25);
            for (int i = 0; i < size; i++) {
                int key = random.nextInt(KEYS);
                var _ = producer.send(Queues.job(name, Integer.toString(key), Integer.toString(written[key]++)));
            }
        }
        try (var _ = new Workers(CONSUMERS, this::consume)) {
            Await.until("all records", Duration.ofSeconds(90), this::isDone, this::toString);
        }
        assertThat(violations).isEmpty();
        assertThat(crashes.get() > 0).as("crashed").isEqualTo(trouble == Trouble.CRASHES);
        return done * 1e9 / (lastNanos - firstNanos);
    }

    private void consume(BooleanSupplier running) {
        while (running.getAsBoolean()) {
            try (var consumer = queues.consumer(name, Map.of("max.poll.records", 100))) {
                consumeUntilCrash(consumer, running);
            }
        }
    }

    private void consumeUntilCrash(KafkaShareConsumer<String, String> consumer, BooleanSupplier running) {
        var random = ThreadLocalRandom.current();
        while (running.getAsBoolean()) {
            var records = consumer.poll(Duration.ofMillis(100));
            // About 30 crashes in a run.
            boolean crash = trouble == Trouble.CRASHES && random.nextInt(size) < 30 * records.count();
            for (var record : records) {
                boolean fails = trouble == Trouble.POISON && Integer.parseInt(record.key()) == POISONED_KEY;
                check(record, !crash && !fails);
                if (!crash) {
                    consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
            }
            if (crash) {
                crashes.incrementAndGet();
                Await.pass(random.nextBoolean() ? LOCK.plusMillis(200) : Duration.ZERO);
                return;
            }
        }
    }

    private synchronized void check(ConsumerRecord<String, String> record, boolean succeeds) {
        int key = Integer.parseInt(record.key());
        int number = Integer.parseInt(record.value());
        // A poisoned record ends at the delivery limit, and then the next of its key follows.
        int finished = trouble == Trouble.POISON && key == POISONED_KEY ? delivered[key] : processed[key];
        if (number < delivered[key] || number > finished + 1) {
            violations.add("Key %d: %d came after %d was delivered and %d was processed."
                    .formatted(key, number, delivered[key], processed[key]));
        }
        repeated += number == delivered[key] ? 1 : 0;
        delivered[key] = number;
        if (succeeds && number > processed[key]) {
            processed[key] = number;
            if (key != POISONED_KEY) {
                lastNanos = System.nanoTime();
                firstNanos = done++ == 0 ? lastNanos : firstNanos;
            }
        }
    }

    private synchronized boolean isDone() {
        return !violations.isEmpty()
                || (done == size - written[POISONED_KEY]
                        && (trouble == Trouble.POISON || processed[POISONED_KEY] == written[POISONED_KEY] - 1));
    }

    @Override
    public synchronized String toString() {
        return "%d records, %d crashes, %d redeliveries".formatted(done, crashes.get(), repeated);
    }
}
