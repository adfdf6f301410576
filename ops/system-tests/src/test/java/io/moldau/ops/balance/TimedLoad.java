package io.moldau.ops.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// An idempotent producer with acks=all that numbers the records of each partition and times each
/// acknowledgement.
public final class TimedLoad implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final String bootstrap;
    private final Map<TopicPartition, Integer> recordBytes;
    private final KafkaProducer<String, String> producer;
    private final Thread sender;
    private final Queue<Long> latencyNanos = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final LongAdder sentBytes = new LongAdder();
    private final long startNanos = System.nanoTime();
    private int rounds;
    private volatile boolean stopping;

    /// Sends about fifty records a second to each partition.
    public TimedLoad(String bootstrap, Map<TopicPartition, Integer> recordBytes) {
        this.bootstrap = bootstrap;
        this.recordBytes = recordBytes;
        this.producer = TextClients.producer(bootstrap, Map.of("acks", "all"));
        this.sender = Thread.ofPlatform().daemon().name("load").start(this::send);
    }

    private void send() {
        for (; !stopping; rounds++) {
            recordBytes.forEach((partition, bytes) -> {
                long start = System.nanoTime();
                sentBytes.add(bytes);
                var record =
                        new ProducerRecord<>(partition.topic(), partition.partition(), "" + rounds, "x".repeat(bytes));
                var _ = producer.send(record, (_, failure) -> {
                    var _ = failure == null ? latencyNanos.add(System.nanoTime() - start) : failures.add(failure);
                });
            });
            Await.pass(PAUSE);
        }
    }

    /// Of the values, since the start.
    double bytesPerSecond() {
        return sentBytes.sum() * 1e9 / (System.nanoTime() - startNanos);
    }

    /// Of the acknowledgements since the last call.
    public double takeP99Ms() {
        var taken = new ArrayList<Long>();
        for (Long nanos = latencyNanos.poll(); nanos != null; nanos = latencyNanos.poll()) {
            taken.add(nanos);
        }
        taken.sort(null);
        return taken.get(taken.size() * 99 / 100) / 1e6;
    }

    /// Stops sending. Every record must have been acknowledged, and be in its partition once and in order.
    public void verify() throws InterruptedException {
        stopping = true;
        sender.join();
        producer.flush();
        assertThat(failures).isEmpty();
        List<String> sent =
                IntStream.range(0, rounds).mapToObj(Integer::toString).toList();
        for (TopicPartition partition : recordBytes.keySet()) {
            assertThat(TextClients.read(bootstrap, partition, 0).stream()
                            .map(line -> line.substring(0, line.indexOf('='))))
                    .as("%s", partition)
                    .isEqualTo(sent);
        }
    }

    @Override
    public void close() {
        stopping = true;
        producer.close(Duration.ZERO);
    }
}
