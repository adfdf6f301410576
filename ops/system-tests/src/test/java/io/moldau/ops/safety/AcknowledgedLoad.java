package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// One producer that writes numbers to partition 0 with acks=all until it is checked, and retries for ten
/// minutes.
final class AcknowledgedLoad implements AutoCloseable {
    private static final int WINDOW = 200;

    private final String bootstrap;
    private final String topic;
    private final KafkaProducer<String, String> producer;
    private final Semaphore window = new Semaphore(WINDOW);
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean stopped;

    AcknowledgedLoad(String bootstrap, String topic) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.producer = TextClients.producer(
                bootstrap, Map.of("acks", "all", "delivery.timeout.ms", 600_000, "max.block.ms", 600_000));
        this.thread = Thread.ofPlatform().daemon().start(this::produce);
    }

    private void produce() {
        while (!stopped) {
            if (window.tryAcquire()) {
                var record = new ProducerRecord<>(topic, 0, "load", Integer.toString(sent.getAndIncrement()));
                var _ = producer.send(record, (_, failure) -> {
                    if (failure == null) {
                        acknowledged.incrementAndGet();
                    } else {
                        failures.add(failure);
                    }
                    window.release();
                });
            }
            Await.pass(Duration.ofMillis(2));
        }
    }

    /// Until records are acknowledged that were sent after this call.
    void awaitProgress() {
        int before = sent.get();
        Await.until("further acknowledgements", Drill.SOON, () -> acknowledged.get() > before, failures::toString);
    }

    /// Stops. No record has failed, and the partition has each once, in order.
    void assertAllKept() throws InterruptedException {
        stopped = true;
        thread.join();
        Await.until("the last acknowledgement", Drill.SOON, () -> window.availablePermits() == WINDOW);
        assertThat(failures).isEmpty();
        List<String> read = TextClients.read(bootstrap, new TopicPartition(topic, 0), 0).stream()
                .filter(record -> record.startsWith("load="))
                .toList();
        assertThat(read)
                .isEqualTo(IntStream.range(0, sent.get())
                        .mapToObj(i -> "load=" + i)
                        .toList());
        System.out.println(read.size() + " acknowledged records were read");
    }

    @Override
    public void close() {
        stopped = true;
        producer.close(Duration.ZERO);
    }
}
