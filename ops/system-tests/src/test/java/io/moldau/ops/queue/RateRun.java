package io.moldau.ops.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.BitSet;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.DoubleStream;

/// Sends records of 1 KiB through a queue while its consumers run: first as fast as they take them, then at a fixed
/// rate. Each record must arrive once.
final class RateRun {

    private static final Duration PHASE = Duration.ofSeconds(Integer.getInteger("moldau.queue.seconds", 10));
    private static final int PACED_PER_SECOND = Integer.getInteger("moldau.queue.paced", 2_000);
    private static final int SIZE = 1024;
    private static final String PADDING = "x".repeat(SIZE);

    /// Records that are sent and not yet consumed, so that the producer cannot take the processors for itself.
    private static final int WINDOW = 10_000;

    /// @param cpuMicros of the broker's process, for each record
    /// @param latency from the send to the consumer
    record Phase(double perSecond, double cpuMicros, Samples latency) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "%.0f records/s, broker CPU %.1f us each, %s", perSecond, cpuMicros, latency);
        }
    }

    record Result(Phase full, Phase paced) {
        String relativeTo(Result other) {
            return String.format(
                    Locale.ROOT,
                    "throughput %.2f, CPU for each record %.2f; paced: p50 %.2f, p99 %.2f, CPU %.2f",
                    full.perSecond / other.full.perSecond,
                    full.cpuMicros / other.full.cpuMicros,
                    paced.latency.percentile(50) / other.paced.latency.percentile(50),
                    paced.latency.percentile(99) / other.paced.latency.percentile(99),
                    paced.cpuMicros / other.paced.cpuMicros);
        }

        @Override
        public String toString() {
            return "full speed: " + full + "; paced: " + paced;
        }
    }

    private final Transport transport;
    private final Semaphore window = new Semaphore(WINDOW);
    private final BitSet arrived = new BitSet();
    private DoubleStream.Builder latencies = DoubleStream.builder();
    private int sent;

    private RateRun(Transport transport) {
        this.transport = transport;
    }

    /// Closes the transport.
    static Result measure(Transport transport) throws Exception {
        var run = new RateRun(transport);
        try (transport;
                var _ = transport.consume(run::receive)) {
            // For the JIT compilers.
            run.phase(0);
            return new Result(run.phase(0), run.phase(PACED_PER_SECOND));
        }
    }

    /// @param perSecond 0 for no limit
    private Phase phase(int perSecond) throws Exception {
        int first = sent;
        Duration cpu = cpu();
        long start = System.nanoTime();
        while (System.nanoTime() - start < PHASE.toNanos()) {
            // A paced record counts from when it should have been sent, so that a stall is not hidden.
            long due = perSecond == 0 ? 0 : start + (sent - first) * 1_000_000_000L / perSecond;
            while (perSecond > 0 && due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            acquire(1);
            String head = sent + " " + (perSecond == 0 ? System.nanoTime() : due) + " ";
            transport.send(sent++, head + PADDING.substring(head.length()));
        }
        transport.awaitConfirmations();
        acquire(WINDOW);
        double seconds = (System.nanoTime() - start) / 1e9;
        double cpuMicros = cpu().minus(cpu).toNanos() / 1e3;
        window.release(WINDOW);
        return new Phase((sent - first) / seconds, cpuMicros / (sent - first), takeLatencies());
    }

    private void acquire(int records) throws InterruptedException {
        if (!window.tryAcquire(records, 30, TimeUnit.SECONDS)) {
            throw new AssertionError((WINDOW - window.availablePermits()) + " records have not arrived.");
        }
    }

    private synchronized Samples takeLatencies() {
        assertThat(arrived.cardinality()).isEqualTo(sent);
        var samples = new Samples(latencies.build());
        latencies = DoubleStream.builder();
        return samples;
    }

    private synchronized void receive(String value) {
        int gap = value.indexOf(' ');
        int number = Integer.parseInt(value, 0, gap, 10);
        if (arrived.get(number)) {
            throw new AssertionError("Record " + number + " came twice.");
        }
        arrived.set(number);
        latencies.add((System.nanoTime() - Long.parseLong(value, gap + 1, value.indexOf(' ', gap + 1), 10)) / 1e6);
        window.release();
    }

    private Duration cpu() {
        return transport.broker().info().totalCpuDuration().orElseThrow();
    }
}
