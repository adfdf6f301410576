package io.moldau.ops.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A producer with acks=all that never gives up, on a thread of its own. It is the only one that writes to its
/// partition, and its n-th record holds n and what follows from n: so what is lost, moved, doubled or damaged shows
/// when it is read.
final class PressingLoad implements AutoCloseable {

    private static final int RECORD_BYTES = 10_000;
    private static final String FOR_EVER_MS = "7200000";

    private final String bootstrap;
    private final TopicPartition target;
    private final long pauseNanos;
    private final KafkaProducer<byte[], byte[]> producer;
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable CountDownLatch> awaited = new AtomicReference<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean stopping;
    private volatile long acknowledged;
    private volatile long acknowledgedNanos = System.nanoTime();

    /// Begins.
    ///
    /// @param bytesPerSecond at most
    PressingLoad(String bootstrap, TopicPartition target, long bytesPerSecond) {
        this.bootstrap = bootstrap;
        this.target = target;
        pauseNanos = TimeUnit.SECONDS.toNanos(1) * RECORD_BYTES / bytesPerSecond;
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "acks",
                        "all",
                        "batch.size",
                        "100000",
                        "buffer.memory",
                        "2000000",
                        "retry.backoff.max.ms",
                        "200",
                        "reconnect.backoff.max.ms",
                        "200",
                        "delivery.timeout.ms",
                        FOR_EVER_MS,
                        "max.block.ms",
                        FOR_EVER_MS),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        Thread.ofPlatform().daemon().name("load-" + target).start(this::run);
    }

    private void run() {
        try {
            long next = System.nanoTime();
            for (long n = 0; !stopping; n++) {
                long number = n;
                var _ = producer.send(
                        new ProducerRecord<>(target.topic(), target.partition(), null, value(n)),
                        (metadata, failure) -> answered(number, metadata, failure));
                next = Math.max(next + pauseNanos, System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(100));
                long pause = next - System.nanoTime();
                if (pause > 0) {
                    LockSupport.parkNanos(pause);
                }
            }
        } catch (KafkaException | IllegalStateException e) {
            // Closed before it sent, or while it waited for room.
            if (!stopping) {
                failures.add("sending: " + e);
            }
        } finally {
            stopped.countDown();
        }
    }

    private static byte[] value(long n) {
        var value = new byte[RECORD_BYTES];
        new SplittableRandom(n).nextBytes(value);
        ByteBuffer.wrap(value).putLong(n);
        return value;
    }

    /// On the producer's thread, in the order of the records.
    private void answered(long n, @Nullable RecordMetadata metadata, @Nullable Exception failure) {
        if (failure != null || metadata == null) {
            failures.add("record " + n + ": " + failure);
            return;
        }
        if (metadata.offset() != n) {
            failures.add("record " + n + " is told to be at " + metadata.offset());
        }
        acknowledgedNanos = System.nanoTime();
        acknowledged = n + 1;
        var waiting = awaited.getAndSet(null);
        if (waiting != null) {
            waiting.countDown();
        }
    }

    TopicPartition target() {
        return target;
    }

    long acknowledged() {
        return acknowledged;
    }

    /// How long nothing has been acknowledged.
    Duration silence() {
        return Duration.ofNanos(System.nanoTime() - acknowledgedNanos);
    }

    /// Waits for the next acknowledgement.
    ///
    /// @return how long that took
    Duration awaitWrites(Duration atMost) throws InterruptedException {
        long began = System.nanoTime();
        var next = new CountDownLatch(1);
        awaited.set(next);
        assertThat(next.await(atMost.toMillis(), TimeUnit.MILLISECONDS))
                .as("writes to %s return within %s", target, atMost)
                .isTrue();
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /// Sends no more and waits for what is under way.
    void finish() throws InterruptedException {
        stopping = true;
        assertThat(stopped.await(60, TimeUnit.SECONDS)).isTrue();
        producer.flush();
    }

    @Override
    public void close() {
        stopping = true;
        producer.close(Duration.ZERO);
    }

    /// Reads the whole partition: all that was acknowledged before and not deleted is there, once, in order and
    /// undamaged.
    ///
    /// @return how many records there were
    long readBack() {
        assertThat(failures).isEmpty();
        long before = acknowledged;
        var settings = Map.<String, Object>of(
                "bootstrap.servers", bootstrap, "auto.offset.reset", "none", "max.partition.fetch.bytes", "4000000");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var source = List.of(target);
            consumer.assign(source);
            long start =
                    Objects.requireNonNull(consumer.beginningOffsets(source).get(target));
            long end = Objects.requireNonNull(consumer.endOffsets(source).get(target));
            assertThat(end).as("the end of %s", target).isGreaterThanOrEqualTo(before);
            consumer.seek(target, start);
            long next = start;
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (next < end) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    assertThat(record.offset())
                            .as("the next offset of %s", target)
                            .isEqualTo(next);
                    assertThat(record.value())
                            .as("the record at %s-%d", target, next)
                            .isEqualTo(value(next));
                    next++;
                }
                assertThat(System.nanoTime())
                        .as("%d of %d to %d in %s", next, start, end, target)
                        .isLessThan(deadline);
            }
            return end - start;
        }
    }
}
