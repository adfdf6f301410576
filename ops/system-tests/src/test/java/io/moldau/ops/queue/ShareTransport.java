package io.moldau.ops.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.jspecify.annotations.Nullable;

/// A share group on one partition.
final class ShareTransport implements Transport {

    private static final int KEYS = Integer.getInteger("moldau.queue.rate.keys", 10_000);

    private final Queues queues;
    private final String name;
    private final ProcessHandle broker;
    private final Object[] headers;
    private final KafkaProducer<String, String> producer;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    /// @param headers of every record, names and values in turn
    ShareTransport(Queues queues, String name, long brokerPid, Object... headers) {
        this.queues = queues;
        this.name = name;
        this.broker = ProcessHandle.of(brokerPid).orElseThrow();
        this.headers = headers;
        this.producer = queues.producer(Map.of("acks", "all", "linger.ms", 0, "batch.size", 128 << 10));
    }

    @Override
    public void send(int number, String value) {
        var _ = producer.send(
                Queues.job(name, "key-" + number % KEYS, value, headers), (_, e) -> failure.compareAndSet(null, e));
    }

    @Override
    public void awaitConfirmations() {
        producer.flush();
        assertThat(failure.get()).isNull();
    }

    @Override
    public Workers consume(Consumer<String> handler) {
        return new Workers(CONSUMERS, running -> {
            try (var consumer = queues.consumer(name, Map.of("max.poll.records", PREFETCH))) {
                while (running.getAsBoolean()) {
                    for (var record : consumer.poll(Duration.ofMillis(100))) {
                        handler.accept(record.value());
                        consumer.acknowledge(record);
                    }
                }
            }
        });
    }

    @Override
    public ProcessHandle broker() {
        return broker;
    }

    @Override
    public void close() {
        producer.close();
    }
}
