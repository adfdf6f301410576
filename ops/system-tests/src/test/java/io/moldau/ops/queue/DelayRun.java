package io.moldau.ops.queue;

import static io.moldau.ops.queue.QueueBenchmarkIT.print;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.soak.LiveHeap;
import io.moldau.testing.Await;
import io.moldau.wire.record.QueueHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/// Records with random due times on one partition, whose leader is killed while they become due.
final class DelayRun {

    private static final String QUEUE = "delayed";
    private static final int RECORDS = Integer.getInteger("moldau.queue.delayed", 1_000_000);
    private static final int SPREAD_MS = 1_000 * Integer.getInteger("moldau.queue.spread.seconds", 60);

    /// Time to write the records and to measure the heap before the first is due.
    private static final int LEAD_MS = 1_000 * Integer.getInteger("moldau.queue.lead.seconds", 30);

    private static final int KILLS = Integer.getInteger("moldau.queue.kills", 1);

    /// The client's default. It doubles its wait for a new leader up to this.
    private static final int RETRY_MAX_MS = Integer.getInteger("moldau.queue.retry.backoff.max.ms", 1_000);

    private static final int WARM_UP = RECORDS / 20;
    private static final int SLICES = 12;

    private final ClusterProcesses cluster;
    private final Queues queues;
    private final long[] dueMs = new long[RECORDS];
    private final AtomicLongArray arrivedMs = new AtomicLongArray(RECORDS);
    private final AtomicInteger arrived = new AtomicInteger();
    private final AtomicInteger repeated = new AtomicInteger();
    private final AtomicInteger others = new AtomicInteger();

    DelayRun(ClusterProcesses cluster, Queues queues) {
        this.cluster = cluster;
        this.queues = queues;
    }

    void run() throws Exception {
        queues.create(QUEUE, Queues.WITH_HEADERS, Map.of());
        long firstMs;
        var killsMs = new ArrayList<Long>();
        try (var _ = new Workers(2, this::consume)) {
            firstMs = fill(leader());
            for (int kill = 1; kill <= KILLS; kill++) {
                Await.pass(Duration.ofMillis(
                        firstMs + (long) SPREAD_MS * kill / (KILLS + 1) - System.currentTimeMillis()));
                NodeHandle leader = leader();
                print(
                        "delay: killing leader %d; share coordinator %d",
                        leader.id(), cluster.view().leader("__share_group_state", 0));
                killsMs.add(System.currentTimeMillis());
                leader.kill();
                if (kill < KILLS) {
                    Await.pass(Duration.ofSeconds(5));
                    leader.start();
                }
            }
            Await.until(
                    "all records",
                    Duration.ofMillis(SPREAD_MS / 2 + 60_000),
                    () -> arrived.get() == RECORDS,
                    () -> arrived + " have arrived.\n" + cluster.words());
        }
        report(firstMs, killsMs);
        assertThat(IntStream.range(0, RECORDS)
                        .filter(i -> arrivedMs.get(i) < dueMs[i])
                        .count())
                .as("early records")
                .isZero();
    }

    private NodeHandle leader() throws Exception {
        return cluster.node(cluster.view().leader(QUEUE, 0));
    }

    /// @return the time from which records are due
    private long fill(NodeHandle leader) throws Exception {
        var random = new Random(25);
        try (var producer = queues.producer(Map.of("batch.size", Integer.getInteger("moldau.queue.batch", 16_384)))) {
            for (int i = 0; i < WARM_UP; i++) {
                var _ = producer.send(Queues.job(QUEUE, null, "-1", QueueHeaders.DELIVER_AFTER, random.nextInt(3_000)));
            }
            cluster.await("the warm-up", Duration.ofSeconds(60), () -> others.get() >= WARM_UP);
            LiveHeap before = LiveHeap.of(leader.pid());

            long firstMs = System.currentTimeMillis() + LEAD_MS;
            for (int i = 0; i < RECORDS; i++) {
                dueMs[i] = firstMs + random.nextInt(SPREAD_MS);
                var _ = producer.send(Queues.job(QUEUE, null, Integer.toString(i), QueueHeaders.DELIVER_AT, dueMs[i]));
            }
            // When this record arrives, the leader has read all before it.
            int seen = others.get();
            producer.send(Queues.job(QUEUE, null, "-1")).get();
            cluster.await("the record without a delay", Duration.ofSeconds(60), () -> others.get() > seen);
            print("delay: written and indexed in %d ms", System.currentTimeMillis() - firstMs + LEAD_MS);

            LiveHeap after = LiveHeap.of(leader.pid());
            print(
                    "delay: %.1f bytes of live heap for each record, %d ms before the first is due; grown: %s",
                    (after.bytes() - before.bytes()) / (double) RECORDS,
                    firstMs - System.currentTimeMillis(),
                    after.grownSince(before, 3));
            return firstMs;
        }
    }

    private void consume(BooleanSupplier running) {
        try (var consumer = queues.consumer(QUEUE, Map.of("retry.backoff.max.ms", RETRY_MAX_MS))) {
            while (running.getAsBoolean()) {
                var records = consumer.poll(Duration.ofMillis(100));
                long nowMs = System.currentTimeMillis();
                for (var record : records) {
                    int number = Integer.parseInt(record.value());
                    (number < 0 ? others : arrivedMs.compareAndSet(number, 0, nowMs) ? arrived : repeated)
                            .incrementAndGet();
                    consumer.acknowledge(record);
                }
            }
        }
    }

    private void report(long firstMs, List<Long> killsMs) {
        for (long killMs : killsMs) {
            // The killed leader cannot have delivered what was due after its end.
            long resumedMs = IntStream.range(0, RECORDS)
                    .filter(i -> dueMs[i] > killMs + 100)
                    .mapToLong(arrivedMs::get)
                    .min()
                    .orElseThrow();
            print("delay: deliveries resumed %d ms after a kill", resumedMs - killMs);
        }
        print("delay: %d came again; lateness of all: %s", repeated.get(), lateness(_ -> true));
        for (int slice = 0; slice < SLICES; slice++) {
            long from = firstMs + (long) slice * SPREAD_MS / SLICES;
            long to = firstMs + (slice + 1L) * SPREAD_MS / SLICES;
            print("delay: due from %5d ms: %s", from - firstMs, lateness(due -> due >= from && due < to));
        }
    }

    private Samples lateness(LongPredicate due) {
        return new Samples(
                IntStream.range(0, RECORDS).filter(i -> due.test(dueMs[i])).mapToDouble(i ->
                        (double) (arrivedMs.get(i) - dueMs[i])));
    }
}
