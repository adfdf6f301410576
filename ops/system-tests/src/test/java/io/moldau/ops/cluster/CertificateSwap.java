package io.moldau.ops.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Certificates are replaced while a producer with acks=all writes to all nodes: no connection ends, and new ones are
/// shown the new certificate.
///
/// @param caller looks at the certificates
/// @param ports of all listeners that have to show them
/// @param client properties of the producer
/// @param topic has [#PARTITIONS] partitions
record CertificateSwap(TlsCaller caller, List<Integer> ports, Map<String, Object> client, String topic) {

    static final int PARTITIONS = 3;

    /// What a new certificate may take until new connections see it.
    private static final Duration SOON = Await.patienceFor(Duration.ofSeconds(5));

    /// @param next puts a new certificate into its place and returns it
    void underLoad(int swaps, Callable<Certificate> next) throws Exception {
        var stop = new AtomicBoolean();
        try (var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, new byte[1000]))
                        .get();
            }
            double closed = closedConnections(producer);
            CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> produce(producer, stop));
            for (int i = 0; i < swaps; i++) {
                Certificate expected = next.call();
                for (int port : ports) {
                    Await.until(
                            "the new certificate",
                            SOON,
                            () -> caller.shown(port).equals(expected),
                            () -> "");
                }
            }
            stop.set(true);
            assertThat(load.join()).isPositive();
            assertThat(closedConnections(producer)).isEqualTo(closed);
        } finally {
            stop.set(true);
        }
    }

    /// @return how many were acknowledged; one that was not fails it
    private long produce(KafkaProducer<byte[], byte[]> producer, AtomicBoolean stop) {
        long acknowledged = 0;
        while (!stop.get()) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, new byte[1000])));
            }
            for (Future<?> each : sent) {
                try {
                    each.get();
                } catch (Exception e) {
                    throw new IllegalStateException("a record was not acknowledged", e);
                }
                acknowledged++;
            }
        }
        return acknowledged;
    }

    private static double closedConnections(KafkaProducer<?, ?> producer) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("connection-close-total"))
                .map(Metric::metricValue)
                .mapToDouble(value -> (Double) value)
                .sum();
    }
}
