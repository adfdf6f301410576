package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A member of a consumer group that copies a topic in transactions, which also commit its offsets. It retries
/// nothing itself: a client call that fails ends it.
final class CopyingLoad implements AutoCloseable {

    private static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");
    private static final Duration POLL = Duration.ofMillis(200);

    private final String bootstrap;
    private final String source;
    private final String target;
    private final Thread copier;
    private final AtomicInteger transactions = new AtomicInteger();
    private final AtomicInteger copied = new AtomicInteger();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    /// @param target also names the group and the transactional id
    /// @param protocol of the group: `classic` or `consumer`
    CopyingLoad(String bootstrap, String source, String target, String protocol) {
        this.bootstrap = bootstrap;
        this.source = source;
        this.target = target;
        copier = Thread.ofPlatform().daemon().name(target).start(() -> copy(protocol));
    }

    private void copy(String protocol) {
        try (var consumer = TextClients.consumer(
                        bootstrap,
                        Map.of(
                                "group.id",
                                target,
                                "group.protocol",
                                protocol,
                                "enable.auto.commit",
                                false,
                                "auto.offset.reset",
                                "earliest"));
                var producer = TextClients.producer(bootstrap, Map.of("transactional.id", target))) {
            producer.initTransactions();
            consumer.subscribe(List.of(source));
            while (!stopping) {
                ConsumerRecords<String, String> records = consumer.poll(POLL);
                if (records.isEmpty()) {
                    continue;
                }
                producer.beginTransaction();
                for (var record : records) {
                    // A failed send fails the commit.
                    var _ = producer.send(
                            new ProducerRecord<>(target, record.partition(), record.key(), record.value()));
                }
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                producer.commitTransaction();
                copied.addAndGet(records.count());
                transactions.incrementAndGet();
                Await.pass(POLL);
            }
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    /// Waits for a transaction that began after this call.
    void awaitProgress() {
        int goal = transactions.get() + 2;
        await("transactions of " + target, () -> transactions.get() >= goal);
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofMinutes(2), () -> condition.getAsBoolean() || !failures.isEmpty());
        assertThat(failures).as(target).isEmpty();
    }

    /// Once the source no longer grows: every record of it must have been copied once and in order.
    void verify(int partitions) throws InterruptedException {
        List<List<String>> originals = IntStream.range(0, partitions)
                .mapToObj(partition -> TextClients.read(bootstrap, new TopicPartition(source, partition), 0))
                .toList();
        int total = originals.stream().mapToInt(List::size).sum();
        await("the last copies of " + target, () -> copied.get() >= total);
        stopping = true;
        copier.join();
        assertThat(failures).as(target).isEmpty();
        for (int partition = 0; partition < partitions; partition++) {
            var copies = new TopicPartition(target, partition);
            List<String> original = originals.get(partition);
            // The marker of the last transaction follows its commit.
            await(
                    "the last marker in " + copies,
                    () -> TextClients.read(bootstrap, copies, 0, COMMITTED).size() >= original.size());
            assertThat(TextClients.read(bootstrap, copies, 0, COMMITTED))
                    .as("%s", copies)
                    .isEqualTo(original);
        }
    }

    @Override
    public void close() {
        stopping = true;
        copier.interrupt();
    }
}
