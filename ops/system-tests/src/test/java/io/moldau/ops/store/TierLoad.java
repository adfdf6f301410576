package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/// One producer that writes numbered records to a partition in bursts. With transactions, a burst is one and every
/// third is aborted. Any failure of the producer fails the test.
final class TierLoad implements AutoCloseable {

    static final int VALUE_BYTES = 16 << 10;
    private static final int BURST = 10;

    private final String bootstrap;
    private final TopicPartition partition;
    private final boolean transactional;
    private final FutureTask<Void> writing;
    private final AtomicInteger written = new AtomicInteger();
    private final AtomicLong longestBurstMs = new AtomicLong();

    /// By record number. Owned by the producer's thread until it has ended.
    private final List<Long> offsets = new ArrayList<>();

    private volatile Duration pause = Duration.ZERO;
    private volatile boolean stopping;

    TierLoad(String bootstrap, TopicPartition partition, boolean transactional) {
        this.bootstrap = bootstrap;
        this.partition = partition;
        this.transactional = transactional;
        writing = new FutureTask<>(() -> {
            write();
            return null;
        });
        Thread.ofPlatform().daemon().name("load-" + partition).start(writing);
    }

    private void write() throws Exception {
        var settings = new HashMap<String, Object>(Map.of(
                "bootstrap.servers", bootstrap,
                "request.timeout.ms", 10_000,
                "delivery.timeout.ms", 600_000,
                "max.block.ms", 600_000,
                "transaction.timeout.ms", 600_000));
        if (transactional) {
            settings.put("transactional.id", partition.toString());
        }
        try (var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new ByteArraySerializer())) {
            if (transactional) {
                producer.initTransactions();
            }
            while (!stopping) {
                long start = System.nanoTime();
                burst(producer, offsets.size());
                written.set(offsets.size());
                longestBurstMs.accumulateAndGet((System.nanoTime() - start) / 1_000_000, Math::max);
                Await.pass(pause);
            }
        }
    }

    private void burst(KafkaProducer<Integer, byte[]> producer, int first) throws Exception {
        if (transactional) {
            producer.beginTransaction();
        }
        var sent = new ArrayList<Future<RecordMetadata>>();
        for (int number = first; number < first + BURST; number++) {
            sent.add(producer.send(
                    new ProducerRecord<>(partition.topic(), partition.partition(), number, value(number))));
        }
        for (var one : sent) {
            offsets.add(one.get().offset());
        }
        if (isAborted(first)) {
            producer.abortTransaction();
        } else if (transactional) {
            producer.commitTransaction();
        }
    }

    private boolean isAborted(int number) {
        return transactional && number / BURST % 3 == 1;
    }

    private byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom((long) partition.partition() << 32 | number).nextBytes(value);
        return value;
    }

    /// Sets the time between two bursts.
    void pace(Duration between) {
        pause = between;
    }

    /// The acknowledged bytes. Throws if the producer has failed.
    long bytes() throws Exception {
        if (writing.isDone()) {
            writing.get();
        }
        return (long) written.get() * VALUE_BYTES;
    }

    /// Since the last call.
    Duration longestBurst() {
        return Duration.ofMillis(longestBurstMs.getAndSet(0));
    }

    void finish() throws Exception {
        stopping = true;
        writing.get();
    }

    /// After [#finish]: the log has each record once, in order, at its acknowledged offset.
    void assertReplay(boolean onlyCommitted) {
        var expected = IntStream.range(0, offsets.size())
                .filter(number -> !(onlyCommitted && isAborted(number)))
                .iterator();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "auto.offset.reset",
                "none",
                "isolation.level",
                onlyCommitted ? "read_committed" : "read_uncommitted");
        try (var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            while (consumer.position(partition) <= offsets.getLast()) {
                long before = consumer.position(partition);
                Await.whileTrue(() -> {
                    for (var record : consumer.poll(Duration.ofMillis(500))) {
                        assertThat(expected.hasNext())
                                .as("more records were written")
                                .isTrue();
                        int number = expected.nextInt();
                        assertThat(record.key()).isEqualTo(number);
                        assertThat(record.offset()).isEqualTo(offsets.get(number));
                        assertThat(Arrays.mismatch(record.value(), value(number)))
                                .isEqualTo(-1);
                    }
                    return consumer.position(partition) == before;
                });
            }
        }
        assertThat(expected.hasNext())
                .as("records of %s are missing", partition)
                .isFalse();
    }

    @Override
    public void close() {
        stopping = true;
        writing.cancel(true);
    }
}
