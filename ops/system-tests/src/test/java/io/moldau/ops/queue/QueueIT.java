package io.moldau.ops.queue;

import static io.moldau.ops.queue.Queues.WITH_HEADERS;
import static io.moldau.ops.queue.Queues.job;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AFTER;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AT;
import static io.moldau.wire.record.QueueHeaders.EXPIRES_AT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.node.NodeProcess;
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
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Delay, back-off, expiry, filters and key order on one node. Only the long form asserts time goals.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@RunsIn({Part.CI, Part.QUEUES})
class QueueIT {

    private static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("moldau.queue.patience", 60));
    private static final boolean TIMED = Boolean.getBoolean("moldau.long");
    private static final Duration POLL = Duration.ofMillis(50);
    private static final long HOUR_MS = 3_600_000;
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final Function<ConsumerRecord<String, String>, AcknowledgeType> ACCEPT_ALL = _ -> ACCEPT;

    private record Delivery(ConsumerRecord<String, String> record, long atMs, AcknowledgeType outcome) {
        String value() {
            return record.value();
        }
    }

    private NodeProcess node;
    private Queues queues;

    @BeforeAll
    void start(@TempDir Path folder) {
        node = NodeProcess.start(folder.resolve("data"), Queues.options(Map.of("admin.listener", "")));
        queues = new Queues(node.bootstrap());
    }

    @AfterAll
    void stop() {
        try (var _ = node) {
            queues.close();
        }
    }

    @Test
    void delayedRecordsWaitAndOthersPass() throws Exception {
        queues.create("delay", WITH_HEADERS, Map.of("share.partition.max.record.locks", "100"));
        var jobs = new ArrayList<ProducerRecord<String, String>>();
        // More than the group may have in flight.
        IntStream.range(0, 500).forEach(_ -> jobs.add(job("delay", null, "much later", DELIVER_AFTER, HOUR_MS)));
        long dueMs = System.currentTimeMillis() + 1_000;
        jobs.add(job("delay", null, "at", DELIVER_AT, dueMs));
        jobs.add(job("delay", null, "after", DELIVER_AFTER, 1_200));
        jobs.add(job("delay", null, "now"));
        jobs.add(job("delay", null, "overdue", DELIVER_AT, 1));
        send("none", jobs);

        var got = receive("delay", 4, ACCEPT_ALL);

        assertThat(got).extracting(Delivery::value).containsExactlyInAnyOrder("at", "after", "now", "overdue");
        assertThat(only(got, "at").atMs()).isGreaterThanOrEqualTo(dueMs);
        Delivery after = only(got, "after");
        assertThat(after.atMs()).isGreaterThanOrEqualTo(after.record().timestamp() + 1_200);
        assertThat(got).allMatch(it -> it.record().deliveryCount().orElseThrow() == 1);
        assertThat(read("delay", jobs.size()))
                .as("what an ordinary consumer reads")
                .extracting(ConsumerRecord::value)
                .isEqualTo(jobs.stream().map(ProducerRecord::value).toList());
    }

    @Test
    void aMalformedTimeIsRefusedWithItsIndex() throws Exception {
        queues.createTopic("strict", WITH_HEADERS);
        for (String codec : CODECS) {
            try (var producer = queues.producer(Map.of("compression.type", codec, "linger.ms", 10_000))) {
                var good = producer.send(job("strict", null, "good", DELIVER_AFTER, 5));
                var bad = producer.send(job("strict", null, "bad", DELIVER_AT, "tomorrow"));
                producer.flush();
                assertThatThrownBy(bad::get, codec)
                        .cause()
                        .isInstanceOf(InvalidRecordException.class)
                        .hasMessageContainingAll("Record 1 ", DELIVER_AT, "not a number of milliseconds");
                assertThat(good).as("the rest of the batch").failsWithin(PATIENCE);
            }
        }
        send("none", List.of(job("strict", null, "first")));
        assertThat(read("strict", 1)).extracting(ConsumerRecord::value).containsExactly("first");
    }

    @Test
    void aTopicWithoutTheSettingIgnoresTheHeaders() throws Exception {
        queues.create("plain", Map.of(), Map.of());
        send(
                "none",
                List.of(
                        job("plain", null, "a", DELIVER_AT, "tomorrow"),
                        job("plain", null, "b", DELIVER_AFTER, HOUR_MS)));

        assertThat(receive("plain", 2, ACCEPT_ALL)).extracting(Delivery::value).containsExactly("a", "b");
    }

    @Test
    void headersThatAreSwitchedOffCountUntilNoRecordWaits() throws Exception {
        queues.create("off", WITH_HEADERS, Map.of());
        send("none", List.of(job("off", null, "waits", DELIVER_AFTER, 1_000), job("off", null, "now")));
        var got = new ArrayList<>(receive("off", 1, ACCEPT_ALL));

        queues.setOfTopic("off", "moldau.queue.headers", "false");
        got.addAll(receive("off", 2 - got.size(), ACCEPT_ALL));
        send("none", List.of(job("off", null, "ignored", DELIVER_AFTER, HOUR_MS)));

        Delivery waits = only(got, "waits");
        assertThat(waits.atMs()).isGreaterThanOrEqualTo(waits.record().timestamp() + 1_000);
        assertThat(receive("off", 1, ACCEPT_ALL)).extracting(Delivery::value).containsExactly("ignored");
    }

    @Test
    void retriesBackOffUpToTheMaximum() throws Exception {
        long firstMs = TIMED ? 1_000 : 100;
        assertBackOffs("retry", Map.of(), firstMs, 2 * firstMs, 3 * firstMs, 3 * firstMs);
        // Without the maximum the last wait would be over a day, which no slow machine explains.
        assertBackOffs(
                "steep",
                Map.of("moldau.share.retry.backoff.multiplier", "100"),
                firstMs,
                3 * firstMs,
                3 * firstMs,
                3 * firstMs);
    }

    private void assertBackOffs(String queue, Map<String, String> growth, long... scheduleMs) throws Exception {
        var settings = new HashMap<>(growth);
        settings.put("moldau.share.retry.backoff.ms", Long.toString(scheduleMs[0]));
        settings.put("moldau.share.retry.backoff.max.ms", Long.toString(scheduleMs[scheduleMs.length - 1]));
        settings.put("moldau.share.retry.backoff.jitter", "0");
        queues.create(queue, Map.of(), settings);
        send("none", List.of(job(queue, null, "flaky")));

        int deliveries = scheduleMs.length + 1;
        var got = receive(queue, deliveries, it -> it.deliveryCount().orElseThrow() < deliveries ? RELEASE : ACCEPT);

        for (int i = 0; i < scheduleMs.length; i++) {
            long waitedMs = got.get(i + 1).atMs() - got.get(i).atMs();
            System.out.printf("QUEUE back-off of %d ms took %d ms%n", scheduleMs[i], waitedMs);
            assertThat(waitedMs).isBetween(scheduleMs[i], TIMED ? scheduleMs[i] * 11 / 10 : PATIENCE.toMillis());
        }
    }

    @Test
    void expiredRecordsGoToTheDeadLetterTopic() throws Exception {
        queues.createTopic("dlq.expiry", Map.of("errors.deadletterqueue.group.enable", "true"));
        queues.create(
                "expiry",
                WITH_HEADERS,
                Map.of(
                        "moldau.share.ttl.ms", Long.toString(HOUR_MS),
                        "moldau.share.expired.deadletter.enable", "true",
                        "errors.deadletterqueue.topic.name", "dlq.expiry",
                        "errors.deadletterqueue.copy.record.enable", "true"));
        long nowMs = System.currentTimeMillis();
        send(
                "none",
                List.of(
                        job("expiry", null, "by header", EXPIRES_AT, nowMs - 1, "trace", "t-1"),
                        new ProducerRecord<>("expiry", 0, nowMs - 2 * HOUR_MS, null, "by ttl"),
                        job("expiry", null, "overdue", DELIVER_AT, nowMs - 300, EXPIRES_AT, nowMs - 200),
                        job("expiry", null, "fresh", DELIVER_AT, nowMs + 400, EXPIRES_AT, nowMs + HOUR_MS)));

        assertThat(receive("expiry", 1, ACCEPT_ALL)).extracting(Delivery::value).containsExactly("fresh");

        var letters = read("dlq.expiry", 3);
        assertThat(letters)
                .extracting(ConsumerRecord::value)
                .containsExactlyInAnyOrder("by header", "by ttl", "overdue");
        assertThat(letters)
                .filteredOn(it -> it.value().equals("by header"))
                .extracting(it -> new String(it.headers().lastHeader("trace").value(), UTF_8))
                .containsExactly("t-1");
    }

    @Test
    void aFilterSkipsWhatDoesNotMatch() throws Exception {
        queues.create("filter", Map.of(), Map.of("moldau.share.filter", "type=order|refund; path=/shop/*"));
        send(
                "lz4",
                List.of(
                        job("filter", null, "no headers"),
                        job("filter", null, "order", "type", "order", "path", "/shop/1"),
                        job("filter", null, "other type", "type", "orders", "path", "/shop/1"),
                        job("filter", null, "other path", "type", "order", "path", "/sho"),
                        job("filter", null, "refund", "type", "refund", "path", "/shop/")));

        assertThat(receive("filter", 2, ACCEPT_ALL)).extracting(Delivery::value).containsExactly("order", "refund");
    }

    @Test
    void aFailingKeyHoldsUpOnlyItself() throws Exception {
        queues.create(
                "order",
                Map.of(),
                Map.of("moldau.share.order", "key", "moldau.share.retry.backoff.ms", Long.toString(HOUR_MS)));
        send(
                "none",
                IntStream.range(0, 50)
                        .mapToObj(i -> job("order", "key-" + i % 5, Integer.toString(i)))
                        .toList());

        var got = receive("order", 41, it -> it.key().equals("key-0") ? RELEASE : ACCEPT);

        for (int key = 0; key < 5; key++) {
            String name = "key-" + key;
            assertThat(got)
                    .filteredOn(it -> it.record().key().equals(name))
                    .extracting(it -> it.record().offset())
                    .as(name)
                    .hasSize(key == 0 ? 1 : 10)
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void largeRecordsAndCompressedBatchesAreDelayed() throws Exception {
        queues.create("large", Map.of("moldau.queue.headers", "true", "max.message.bytes", "8000000"), Map.of());
        var random = new Random(1);
        var wanted = new ArrayList<String>();
        for (String codec : CODECS) {
            var letters = new char[codec.equals("none") || codec.equals("zstd") ? 2_500_000 : 100];
            IntStream.range(0, letters.length).forEach(i -> letters[i] = (char) ('a' + random.nextInt(26)));
            var values = List.of(new String(letters), codec + " delayed", codec + " at once");
            wanted.addAll(values);
            send(
                    codec,
                    List.of(
                            job("large", "delayed", values.get(0), DELIVER_AFTER, 700),
                            job("large", "delayed", values.get(1), DELIVER_AFTER, 700),
                            job("large", null, "much later", DELIVER_AFTER, HOUR_MS),
                            job("large", null, values.get(2))));
        }

        var got = receive("large", wanted.size(), ACCEPT_ALL);

        assertThat(got)
                .extracting(it -> it.value().hashCode())
                .containsExactlyInAnyOrderElementsOf(
                        wanted.stream().map(String::hashCode).toList());
        assertThat(got)
                .filteredOn(it -> it.record().key() != null)
                .extracting(it -> it.atMs() - it.record().timestamp())
                .allMatch(waitedMs -> waitedMs >= 700);
    }

    @Test
    void scatteredRecordsThatArePrefetchedComeOnceWithTheirContent() throws Exception {
        queues.create("scattered", WITH_HEADERS, Map.of());
        var random = new Random(2);
        var wanted = new ArrayList<String>();
        for (String codec : CODECS) {
            var jobs = new ArrayList<ProducerRecord<String, String>>();
            for (int i = 0; i < 1_000; i++) {
                boolean soon = random.nextInt(8) == 0;
                long delayMs = soon ? 1_500 + random.nextInt(1_000) : HOUR_MS;
                jobs.add(job("scattered", Long.toString(delayMs), codec + i, DELIVER_AFTER, delayMs));
                if (soon) {
                    wanted.add(codec + i);
                }
            }
            send(codec, jobs);
        }

        var got = receive("scattered", wanted.size(), ACCEPT_ALL);

        assertThat(got).extracting(Delivery::value).containsExactlyInAnyOrderElementsOf(wanted);
        assertThat(got)
                .allMatch(it -> it.atMs()
                        >= it.record().timestamp() + Long.parseLong(it.record().key()));
    }

    @Test
    void aChangeOfTheIsolationLevelAppliesToWaitingRecords() throws Exception {
        // The aborted records wait behind the first one with their key, for as long as the test takes.
        queues.create("isolation", WITH_HEADERS, Map.of("moldau.share.order", "key"));
        send("none", List.of(job("isolation", "key", "first")));
        try (var producer = queues.producer(Map.of("transactional.id", "isolation"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(job("isolation", "key", "aborted")).get();
            producer.send(job("isolation", "key", "aborted and delayed", DELIVER_AFTER, 1))
                    .get();
            producer.abortTransaction();
        }
        send("none", List.of(job("isolation", null, "read ahead")));
        assertThat(receive("isolation", 2, it -> it.key() == null ? ACCEPT : RELEASE))
                .extracting(Delivery::value)
                .containsExactly("first", "read ahead");

        queues.setOfGroup("isolation", "share.isolation.level", "read_committed");
        send("none", List.of(job("isolation", "key", "last")));

        assertThat(receive("isolation", 2, ACCEPT_ALL))
                .extracting(Delivery::value)
                .containsExactly("first", "last");
    }

    @Test
    void delayedRecordsSurviveAKill() throws Exception {
        queues.create("kill", WITH_HEADERS, Map.of());
        send(
                "none",
                List.of(
                        job("kill", null, "much later", DELIVER_AFTER, HOUR_MS),
                        job("kill", null, "later", DELIVER_AFTER, 3_000),
                        job("kill", null, "soon", DELIVER_AFTER, 100),
                        job("kill", null, "now")));
        var got = new ArrayList<>(receive("kill", 2, ACCEPT_ALL));

        node.kill();
        node = node.startAgain();
        send("none", List.of(job("kill", null, "last", DELIVER_AFTER, 1)));
        got.addAll(receive("kill", 4 - got.size(), ACCEPT_ALL));

        assertThat(got).extracting(Delivery::value).containsExactlyInAnyOrder("now", "soon", "later", "last");
        Delivery later = only(got, "later");
        assertThat(later.atMs()).isGreaterThanOrEqualTo(later.record().timestamp() + 3_000);
    }

    private static Delivery only(List<Delivery> all, String value) {
        return all.stream().filter(it -> it.value().equals(value)).findFirst().orElseThrow();
    }

    private void send(String codec, List<ProducerRecord<String, String>> jobs) throws Exception {
        try (var producer = queues.producer(
                Map.of("compression.type", codec, "linger.ms", 10_000, "max.request.size", 8_000_000))) {
            var results = jobs.stream().map(producer::send).toList();
            producer.flush();
            for (var result : results) {
                result.get();
            }
        }
    }

    private List<Delivery> receive(
            String queue, int count, Function<ConsumerRecord<String, String>, AcknowledgeType> outcome) {
        var got = new ArrayList<Delivery>();
        // A consumer that closes waits for its last fetch.
        try (var consumer = queues.consumer(queue, Map.of("fetch.max.wait.ms", 200))) {
            Await.until(
                    count + " deliveries",
                    PATIENCE,
                    Duration.ZERO,
                    () -> {
                        for (var record : consumer.poll(POLL)) {
                            got.add(new Delivery(record, System.currentTimeMillis(), outcome.apply(record)));
                            consumer.acknowledge(record, got.getLast().outcome());
                        }
                        assertThat(consumer.commitSync().values()).allMatch(error -> error.isEmpty());
                        return got.size() >= count;
                    },
                    () -> "Offsets: "
                            + got.stream().map(it -> it.record().offset()).toList() + "\n" + node.output());
        }
        return got;
    }

    private List<ConsumerRecord<String, String>> read(String topic, int count) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", node.bootstrap(), "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50);
        var got = new ArrayList<ConsumerRecord<String, String>>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Await.until(
                    count + " records in " + topic,
                    PATIENCE,
                    () -> {
                        consumer.poll(POLL).forEach(got::add);
                        return got.size() >= count;
                    },
                    node::output);
        }
        return got;
    }
}
