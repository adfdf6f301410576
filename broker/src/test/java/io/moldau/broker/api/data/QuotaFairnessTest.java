package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.quota.QuotaKey;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client that wants ten times its quota, and does not keep to the waits it is told, beside one that sends small
/// records at a steady pace. What the second one notices is measured by turns with the first one at work and at
/// rest, since machines have moods.
@RunsIn(Part.BENCH)
class QuotaFairnessTest {

    private static final int ROUNDS = 12;
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int GREEDY_CONNECTIONS = 4;
    private static final int GREEDY_BYTES = 100_000;
    private static final double QUOTA = 1_000_000;

    @TempDir
    Path directory;

    private volatile boolean atWork;
    private volatile boolean over;
    private final AtomicLong greedyBytes = new AtomicLong();

    @Test
    void aGreedyClientDoesNotSlowOthersDown() throws Exception {
        try (var node = new DataNode(directory);
                var steady = new RawClient(node.address(), "steady")) {
            node.createTopic("t", 1 + GREEDY_CONNECTIONS);
            node.quota("greedy", QuotaKey.PRODUCER_BYTE_RATE, QUOTA);
            List<Thread> greedy = new ArrayList<>();
            for (int i = 0; i < GREEDY_CONNECTIONS; i++) {
                int partition = 1 + i;
                greedy.add(Thread.ofPlatform().daemon(true).start(() -> sendAsMuchAsPossible(node, partition)));
            }
            measure(steady, new ArrayList<>()); // warms up
            List<Long> quiet = new ArrayList<>();
            List<Long> beside = new ArrayList<>();
            long began = System.nanoTime();
            for (int round = 0; round < ROUNDS; round++) {
                measure(steady, quiet);
                atWork = true;
                measure(steady, beside);
                atWork = false;
            }
            double rate = greedyBytes.get() * 1e9 / (System.nanoTime() - began);
            over = true;
            for (Thread thread : greedy) {
                thread.join(20_000);
            }
            System.out.printf(
                    "p99 of others: quiet %d us, beside the greedy client %d us (p50 %d and %d); it got %.2f of its"
                            + " quota%n",
                    quantile(quiet, 0.99),
                    quantile(beside, 0.99),
                    quantile(quiet, 0.5),
                    quantile(beside, 0.5),
                    rate / QUOTA);
            assertThat(quantile(beside, 0.99)).isLessThanOrEqualTo(quantile(quiet, 0.99) * 3 / 2);
        }
    }

    private void sendAsMuchAsPossible(DataNode node, int partition) {
        try (var client = new RawClient(node.address(), "greedy")) {
            while (!over) {
                if (atWork) {
                    produce(client, partition, GREEDY_BYTES);
                    greedyBytes.addAndGet(GREEDY_BYTES);
                } else {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }
    }

    private static void measure(RawClient client, List<Long> into) {
        long end = System.nanoTime() + ROUND_NANOS;
        for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
            produce(client, 0, 100);
            into.add(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - now));
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static void produce(RawClient client, int partition, int valueBytes) {
        var batch = new BatchBuilder().append(1000, null, new byte[valueBytes]).build();
        client.call(
                ApiKey.PRODUCE,
                9,
                new ProduceRequestData()
                        .setAcks((short) 1)
                        .setTimeoutMs(5000)
                        .setTopicData(List.of(new TopicProduceData()
                                .setName("t")
                                .setPartitionData(List.of(new PartitionProduceData()
                                        .setIndex(partition)
                                        .setRecords(HeapRecords.of(batch)))))),
                ProduceResponseData.class);
    }

    private static long quantile(List<Long> all, double share) {
        List<Long> sorted = all.stream().sorted().toList();
        return sorted.get((int) (share * (sorted.size() - 1)));
    }
}
