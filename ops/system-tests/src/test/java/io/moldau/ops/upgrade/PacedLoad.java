package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// An idempotent producer with acks=all that is slow enough to run for minutes. The n-th record of each partition
/// carries n, so a lost or duplicated record shows in the log.
public final class PacedLoad implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final KafkaProducer<String, String> producer;
    private final Thread sender;
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    public PacedLoad(String bootstrap, String topic, int partitions) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.partitions = partitions;
        producer = TextClients.producer(bootstrap, Map.of("acks", "all", "reconnect.backoff.max.ms", 200));
        sender = Thread.ofPlatform().daemon().name("load").start(this::send);
    }

    private void send() {
        while (!stopping) {
            String value = Integer.toString(rounds.getAndIncrement());
            for (int partition = 0; partition < partitions; partition++) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, "n", value), (_, failure) -> {
                    if (failure == null) {
                        acknowledged.incrementAndGet();
                    } else {
                        failures.add(failure);
                    }
                });
            }
            Await.pass(PAUSE);
        }
    }

    /// Waits until the acknowledgements have passed what was sent before this call.
    public void awaitProgress() {
        int goal = (rounds.get() + 5) * partitions;
        Await.until("acknowledgements", Duration.ofMinutes(1), () -> acknowledged.get() >= goal, failures::toString);
    }

    /// Stops sending. Every record must have been acknowledged, and be in its partition once and in order.
    public void verify() throws InterruptedException {
        stopping = true;
        sender.join();
        producer.flush();
        assertThat(failures).isEmpty();
        var sent = IntStream.range(0, rounds.get()).mapToObj(n -> "n=" + n).toList();
        for (int partition = 0; partition < partitions; partition++) {
            assertThat(TextClients.read(bootstrap, new TopicPartition(topic, partition), 0))
                    .as("partition %d", partition)
                    .isEqualTo(sent);
        }
    }

    @Override
    public void close() {
        stopping = true;
        producer.close(Duration.ZERO);
    }
}
