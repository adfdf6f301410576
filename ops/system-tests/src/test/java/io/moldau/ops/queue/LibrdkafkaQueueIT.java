package io.moldau.ops.queue;

import static io.moldau.ops.queue.LibrdkafkaWorkers.FAILURES;
import static io.moldau.ops.queue.LibrdkafkaWorkers.REJECT;
import static io.moldau.ops.queue.QueueBenchmarkIT.print;
import static io.moldau.ops.queue.Queues.WITH_HEADERS;
import static io.moldau.ops.queue.Queues.job;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AFTER;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AT;
import static io.moldau.wire.record.QueueHeaders.EXPIRES_AT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.queue.LibrdkafkaWorkers.Acknowledging;
import io.moldau.ops.queue.LibrdkafkaWorkers.Delivery;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Delay, back-off, expiry, filters and dead letters on one node, with librdkafka's share consumer.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@RunsIn(Part.QUEUES)
class LibrdkafkaQueueIT {

    private static final long HOUR_MS = 3_600_000;

    /// What a response may take from the leader's check of the expiry to the end of the member's poll.
    private static final long TRANSIT_MS = 100;

    private Path program;
    private NodeProcess node;
    private Queues queues;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        program = LibrdkafkaWorkers.compile(folder);
        node = NodeProcess.start(folder.resolve("data"), Queues.options(Map.of("admin.listener", "")));
        queues = new Queues(node.bootstrap());
    }

    @AfterAll
    void stop() {
        // Both are null if the test is skipped for want of librdkafka.
        try (var _ = node;
                var _ = queues) {
            // Closes them.
        }
    }

    /// The leader sends a batch as it is stored if all its records are delivered, and otherwise rebuilds it.
    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void wholeAndRebuiltBatchesArriveIntactAndNotEarly(String codec) throws Exception {
        String queue = "delay-" + codec;
        queues.create(queue, Map.of("moldau.queue.headers", "true", "max.message.bytes", "8000000"), Map.of());
        var random = new Random(1);
        var jobs = new ArrayList<ProducerRecord<String, String>>();
        var delaysMs = new ArrayList<Long>();
        for (int i = 0; i < 500; i++) {
            // The first hundred are a batch of their own. The second batch loses its first and its last record.
            long delayMs = i < 100 ? 0 : i % 3 == 1 ? HOUR_MS : i % 3 == 2 ? 0 : 500 + random.nextInt(1_500);
            // One record is larger than librdkafka's max.partition.fetch.bytes.
            String value = letters(random, i == 300 ? 2_500_000 : random.nextInt(200));
            delaysMs.add(delayMs);
            jobs.add(job(queue, "key-" + i, value, DELIVER_AFTER, delayMs));
        }
        var wanted = IntStream.range(0, jobs.size())
                .filter(i -> delaysMs.get(i) < HOUR_MS)
                .boxed()
                .toList();

        List<Delivery> got;
        try (var workers = workers(queue)) {
            workers.add(Acknowledging.POLL, Duration.ZERO);
            send(codec, jobs.subList(0, 100));
            send(codec, jobs.subList(100, jobs.size()));
            got = finish(workers, wanted.size());
        }

        assertThat(got).extracting(it -> (int) it.offset()).containsExactlyInAnyOrderElementsOf(wanted);
        for (Delivery delivery : got) {
            int i = (int) delivery.offset();
            assertThat(delivery.key()).isEqualTo(jobs.get(i).key());
            assertThat(delivery.value().equals(jobs.get(i).value()))
                    .as("the value at %d is intact", i)
                    .isTrue();
            assertThat(delivery.number(DELIVER_AFTER)).isEqualTo(delaysMs.get(i));
            assertThat(delivery.count()).isOne();
            assertThat(delivery.receivedMs()).isGreaterThanOrEqualTo(delivery.timestampMs() + delaysMs.get(i));
        }
    }

    @Test
    void onlyCommittedDelayedRecordsArrive() throws Exception {
        queues.create("committed", WITH_HEADERS, Map.of("share.isolation.level", "read_committed"));
        try (var producer = queues.producer(Map.of("transactional.id", "jobs", "compression.type", "lz4"))) {
            producer.initTransactions();
            for (String name : List.of("first", "aborted", "last")) {
                producer.beginTransaction();
                var _ = producer.send(job("committed", null, name + " delayed", DELIVER_AFTER, 1_500));
                var _ = producer.send(job("committed", null, name));
                producer.flush();
                if (name.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }

        assertThat(receive("committed", 4))
                .extracting(Delivery::value)
                .containsExactlyInAnyOrder("first", "last", "first delayed", "last delayed");
    }

    @ParameterizedTest
    @EnumSource
    void retriesFollowTheSchedule(Acknowledging acknowledging) throws Exception {
        String queue = "retry-" + acknowledging;
        queues.create(
                queue,
                Map.of(),
                Map.of(
                        "moldau.share.retry.backoff.ms", "1000",
                        "moldau.share.retry.backoff.max.ms", "3000",
                        "moldau.share.retry.backoff.jitter", "0"));
        send("none", List.of(job(queue, null, "flaky", FAILURES, 4)));

        List<Delivery> got;
        try (var workers = workers(queue)) {
            workers.add(acknowledging, Duration.ZERO);
            workers.await(1, it -> it.count() == 5);
            got = finish(workers, 1);
        }

        assertThat(got).extracting(Delivery::count).containsExactly(1, 2, 3, 4, 5);
        long[] schedule = {1_000, 2_000, 3_000, 3_000};
        for (int i = 0; i < schedule.length; i++) {
            long waitedMs = got.get(i + 1).receivedMs() - got.get(i).receivedMs();
            print("librdkafka: %s: back-off of %d ms took %d ms", acknowledging, schedule[i], waitedMs);
            assertThat(waitedMs).isBetween(schedule[i], schedule[i] * 11 / 10);
        }
    }

    /// Records expire faster than the member works, so it keeps fetching at the edge of the expiry.
    @Test
    void eachRecordIsDeliveredInTimeOrBecomesADeadLetter() throws Exception {
        int records = 2_000;
        createWithDeadLetters(
                "expiry",
                Map.of(
                        "moldau.share.ttl.ms",
                        Long.toString(HOUR_MS),
                        "moldau.share.expired.deadletter.enable",
                        "true"));
        List<Delivery> got;
        List<Delivery> dead;
        try (var workers = workers("expiry");
                var deadLetterWorkers = workers("dlq.expiry")) {
            workers.add(Acknowledging.COMMIT, Duration.ofMillis(10), "max.poll.records=5");
            deadLetterWorkers.add(Acknowledging.POLL, Duration.ZERO);
            send("none", List.of(job("expiry", null, "0", EXPIRES_AT, Long.toString(nowMs() + HOUR_MS))));
            workers.await(1, _ -> true);

            long nowMs = nowMs();
            var jobs = new ArrayList<ProducerRecord<String, String>>();
            jobs.add(job("expiry", null, "1", EXPIRES_AT, nowMs - 1));
            jobs.add(new ProducerRecord<>("expiry", 0, nowMs - 2 * HOUR_MS, null, "2"));
            jobs.add(job("expiry", null, "3", DELIVER_AT, nowMs - 600, EXPIRES_AT, nowMs - 590));
            for (int i = 4; i < records; i++) {
                jobs.add(job("expiry", null, Integer.toString(i), EXPIRES_AT, nowMs + 2L * i));
            }
            send("none", jobs);
            Await.until(
                    "the end of each record",
                    () -> workers.count(_ -> true) + deadLetterWorkers.count(_ -> true) >= records);
            got = finish(workers, 0);
            dead = finish(deadLetterWorkers, 0);
        }

        assertThat(Stream.concat(got.stream(), dead.stream())
                        .map(it -> Long.parseLong(it.value()))
                        .sorted())
                .isEqualTo(LongStream.range(0, records).boxed().toList());
        assertThat(dead).extracting(Delivery::value).contains("1", "2", "3").hasSizeGreaterThan(100);
        assertThat(got).hasSizeGreaterThan(100);
        long latestMs = got.stream()
                .mapToLong(it -> it.receivedMs() - it.number(EXPIRES_AT))
                .max()
                .orElseThrow();
        print(
                "librdkafka: %d delivered, %d expired; latest arrival %+d ms from its expiry",
                got.size(), dead.size(), latestMs);
        assertThat(latestMs).isLessThan(TRANSIT_MS);
    }

    @Test
    void aFilterSkipsWhatDoesNotMatch() throws Exception {
        queues.create("filter", Map.of(), Map.of("moldau.share.filter", "type=order|refund; path=/shop/*"));
        send(
                "zstd",
                List.of(
                        job("filter", null, "no headers"),
                        job("filter", null, "order", "type", "order", "path", "/shop/1"),
                        job("filter", null, "other type", "type", "orders", "path", "/shop/1"),
                        job("filter", null, "other path", "type", "order", "path", "/sho"),
                        job("filter", null, "refund", "type", "refund", "path", "/shop/")));

        assertThat(receive("filter", 2))
                .extracting(Delivery::offset, Delivery::value)
                .containsExactly(tuple(1L, "order"), tuple(4L, "refund"));
    }

    @Test
    void rejectedAndExhaustedRecordsBecomeDeadLettersWithTheirHeaders() throws Exception {
        createWithDeadLetters("dead", Map.of("share.delivery.count.limit", "3", "moldau.share.retry.backoff.ms", "50"));
        send(
                "gzip",
                List.of(
                        job("dead", "a", "rejected", REJECT, "yes", "trace", "t-1"),
                        job("dead", "b", "accepted"),
                        job("dead", "c", "exhausted", FAILURES, 99, "trace", "t-2", DELIVER_AFTER, 100)));

        List<Delivery> letters;
        try (var workers = workers("dead")) {
            workers.add(Acknowledging.POLL, Duration.ZERO);
            letters = receive("dlq.dead", 2).stream()
                    // A letter keeps the header that makes a member release it.
                    .filter(it -> it.count() == 1)
                    .toList();
            assertThat(finish(workers, 3))
                    .extracting(Delivery::value)
                    .containsExactly("rejected", "accepted", "exhausted", "exhausted", "exhausted");
        }

        assertThat(letters)
                .extracting(
                        Delivery::key,
                        Delivery::value,
                        it -> it.headers().get("trace"),
                        it -> it.headers().get("__dlq.errors." + DELIVER_AFTER))
                .containsExactly(tuple("a", "rejected", "t-1", null), tuple("c", "exhausted", "t-2", "100"));
    }

    private void createWithDeadLetters(String queue, Map<String, String> ofGroup) throws Exception {
        queues.create("dlq." + queue, Map.of("errors.deadletterqueue.group.enable", "true"), Map.of());
        var settings = new HashMap<>(ofGroup);
        settings.put("errors.deadletterqueue.topic.name", "dlq." + queue);
        settings.put("errors.deadletterqueue.copy.record.enable", "true");
        queues.create(queue, WITH_HEADERS, settings);
    }

    /// Sends the records as one batch.
    private void send(String codec, List<ProducerRecord<String, String>> jobs) throws Exception {
        try (var producer = queues.producer(Map.of(
                "compression.type", codec,
                "linger.ms", 10_000,
                "batch.size", 4_000_000,
                "max.request.size", 8_000_000))) {
            var results = jobs.stream().map(producer::send).toList();
            producer.flush();
            for (var result : results) {
                result.get();
            }
        }
    }

    private LibrdkafkaWorkers workers(String queue) {
        return new LibrdkafkaWorkers(program, node.bootstrap(), queue);
    }

    private List<Delivery> receive(String queue, int records) throws Exception {
        try (var workers = workers(queue)) {
            workers.add(Acknowledging.COMMIT, Duration.ZERO);
            return finish(workers, records);
        }
    }

    private static List<Delivery> finish(LibrdkafkaWorkers workers, int records) throws Exception {
        workers.await(records, _ -> true);
        var got = workers.stop();
        assertThat(workers.errors()).isEmpty();
        return got;
    }

    private static String letters(Random random, int count) {
        return random.ints(count, 'a', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static long nowMs() {
        return System.currentTimeMillis();
    }
}
