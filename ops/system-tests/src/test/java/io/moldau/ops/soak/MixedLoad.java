package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterView;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// The clients of the soak: small and large records, transactions, a compacted topic and the groups that read them.
/// Owned by the test's thread.
final class MixedLoad implements AutoCloseable {
    private static final int TRANSACTIONS_PER_PRODUCER = 100;
    private static final int ABORT_EVERY = 5;
    private static final String OFFSETS_GROUP = "transactional-offsets";
    private static final Map<String, String> RETAINED = Map.of(
            "segment.bytes", "1048576", "segment.ms", "20000", "retention.ms", "90000", "file.delete.delay.ms", "5000");
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "15000",
            "min.cleanable.dirty.ratio", "0.1",
            "delete.retention.ms", "60000",
            "file.delete.delay.ms", "5000");

    private final NumberedTopic small = new NumberedTopic("small", 100);
    private final NumberedTopic large = new NumberedTopic("large", 16 * 1024);
    private final NumberedTopic transactional = new NumberedTopic("transactional", 1024);
    private final List<NumberedTopic> numbered = List.of(small, large, transactional);
    private final Latencies produce = new Latencies();
    private final Latencies endToEnd = new Latencies();
    private final Workers writers = new Workers();
    private final AtomicLong transactions = new AtomicLong();
    private final ClusterView cluster;
    private final Clients clients;
    private final CompactedLoad compacted;
    private final Groups groups;

    MixedLoad(ClusterView cluster) {
        this.cluster = cluster;
        clients = new Clients(cluster.bootstrap());
        compacted = new CompactedLoad(clients);
        groups = new Groups(clients, numbered, endToEnd);
    }

    void start() throws Exception {
        for (NumberedTopic topic : numbered) {
            cluster.createTopic(topic.name(), NumberedTopic.PARTITIONS, RETAINED);
        }
        cluster.createTopic(CompactedLoad.TOPIC, CompactedLoad.PARTITIONS, COMPACTED);
        groups.start();
        writers.start("small", () -> write(small, "lz4", 10, Duration.ofMillis(50)));
        writers.start("large", () -> write(large, "none", 3, Duration.ofMillis(100)));
        writers.start("transactional", this::transact);
        writers.start("compacted", () -> compacted.write(writers));
    }

    Latencies produce() {
        return produce;
    }

    Latencies endToEnd() {
        return endToEnd;
    }

    private void write(NumberedTopic topic, String compression, int burst, Duration pause) {
        try (var producer = clients.producer(Map.of("compression.type", compression, "batch.size", 64 * 1024))) {
            for (long turn = 0; writers.running(); turn++) {
                for (int i = 0; i < burst; i++) {
                    long start = System.nanoTime();
                    var _ = producer.send(topic.next((int) (turn % NumberedTopic.PARTITIONS)), (_, failure) -> {
                        if (failure == null) {
                            produce.record(start);
                        } else {
                            writers.fail(failure);
                        }
                    });
                }
                Await.pass(pause);
            }
        }
    }

    /// A failed send fails the commit, so its result is not needed.
    private void transact() {
        try (var group = clients.consumer(Map.of("group.id", OFFSETS_GROUP))) {
            while (writers.running()) {
                try (var producer =
                        clients.producer(Map.of("transactional.id", "soak", "transaction.timeout.ms", 600_000))) {
                    producer.initTransactions();
                    for (int i = 0; i < TRANSACTIONS_PER_PRODUCER && writers.running(); i++) {
                        long number = transactions.incrementAndGet();
                        boolean aborts = number % ABORT_EVERY == 0;
                        producer.beginTransaction();
                        for (int partition = i % 2; partition < NumberedTopic.PARTITIONS; partition += 2) {
                            var _ = producer.send(
                                    aborts ? transactional.aborted(partition) : transactional.next(partition));
                        }
                        producer.sendOffsetsToTransaction(
                                Map.of(new TopicPartition(small.name(), 0), new OffsetAndMetadata(number)),
                                group.groupMetadata());
                        producer.flush();
                        if (aborts) {
                            producer.abortTransaction();
                        } else {
                            producer.commitTransaction();
                        }
                        Await.pass(Duration.ofMillis(500));
                    }
                }
            }
        }
    }

    /// Fails if a client has.
    void check() {
        writers.check();
        groups.check();
    }

    /// Ends the writing, checks that nothing is lost and that retention ran, and returns a summary.
    String verify() throws Exception {
        writers.stop();
        String read = groups.verify();
        for (NumberedTopic topic : numbered) {
            for (int number = 0; number < NumberedTopic.PARTITIONS; number++) {
                var partition = new TopicPartition(topic.name(), number);
                var earliest = cluster.admin().listOffsets(Map.of(partition, OffsetSpec.earliest()));
                assertThat(earliest.partitionResult(partition).get().offset())
                        .as("log start offset of %s", partition)
                        .isPositive();
            }
        }
        long last = transactions.get();
        var offsets = cluster.admin().listConsumerGroupOffsets(OFFSETS_GROUP);
        assertThat(offsets.partitionsToOffsetAndMetadata().get().values())
                .as("the offset of the last committed transaction")
                .extracting(OffsetAndMetadata::offset)
                .containsExactly(last % ABORT_EVERY == 0 ? last - 1 : last);
        long records = numbered.stream()
                .flatMap(topic -> topic.written().stream())
                .mapToLong(Long::longValue)
                .sum();
        return "%d records, %d transactions of which %d aborted; %s; %s"
                .formatted(records, last, last / ABORT_EVERY, read, compacted.verify());
    }

    @Override
    public void close() {
        try (groups) {
            writers.close();
        }
    }
}
