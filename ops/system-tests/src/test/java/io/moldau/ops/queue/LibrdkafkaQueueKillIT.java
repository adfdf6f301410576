package io.moldau.ops.queue;

import static io.moldau.ops.queue.LibrdkafkaWorkers.FAILURES;
import static io.moldau.ops.queue.QueueBenchmarkIT.print;
import static io.moldau.ops.queue.Queues.job;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.queue.LibrdkafkaWorkers.Acknowledging;
import io.moldau.ops.queue.LibrdkafkaWorkers.Delivery;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Work queues with librdkafka's share consumer, while a leader or the members are killed.
@Timeout(600)
@RunsIn(Part.QUEUES)
class LibrdkafkaQueueKillIT {

    private static final int DELAYED = Integer.getInteger("moldau.queue.delayed", 100_000);
    private static final int LEAD_MS = 10_000;
    private static final int SPREAD_MS = 30_000;

    private static final int MEMBERS = 8;
    private static final int KEYS = 400;
    private static final int PER_KEY = 250;

    private final Random random = new Random(Long.getLong("moldau.seed", 25));

    @TempDir
    private Path folder;

    private Path program;

    @BeforeEach
    void compile() throws Exception {
        program = LibrdkafkaWorkers.compile(folder);
    }

    @Test
    void delayedRecordsAreNeitherEarlyNorLostThroughALeaderKill() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder).combined(3).asShipped();
        Queues.NODE_SETTINGS.forEach(plan::with);
        try (var cluster = ClusterProcesses.start(plan);
                var queues = new Queues(cluster.bootstrap());
                var workers = new LibrdkafkaWorkers(program, cluster.bootstrap(), "delayed")) {
            queues.create("delayed", Queues.WITH_HEADERS, Map.of());
            workers.add(Acknowledging.COMMIT, Duration.ZERO);
            workers.add(Acknowledging.POLL, Duration.ZERO);
            long firstMs = System.currentTimeMillis() + LEAD_MS;
            send(
                    queues,
                    DELAYED,
                    i -> job("delayed", null, "job " + i, DELIVER_AT, firstMs + random.nextInt(SPREAD_MS)));

            workers.await(DELAYED / 2, _ -> true);
            int leader = cluster.view().leader("delayed", 0);
            print(
                    "librdkafka: killing leader %d; share coordinator %d, group coordinator %d",
                    leader,
                    cluster.view().leader("__share_group_state", 0),
                    cluster.view().leader("__consumer_offsets", 0));
            long killedMs = System.currentTimeMillis();
            cluster.node(leader).kill();
            workers.await(DELAYED, _ -> true);
            var got = workers.stop();

            assertThat(got).filteredOn(it -> latenessMs(it) < 0).as("early").isEmpty();
            var first = got.stream()
                    .collect(Collectors.toMap(Delivery::value, it -> it, (earlier, _) -> earlier))
                    .values();
            assertThat(first.size()).isEqualTo(DELAYED);
            // The killed leader cannot have delivered what was due after its end.
            long resumedMs = first.stream()
                    .filter(it -> it.number(DELIVER_AT) > killedMs + 100)
                    .mapToLong(Delivery::receivedMs)
                    .min()
                    .orElseThrow(() -> new AssertionError("All records were due before the kill."));
            print(
                    "librdkafka: resumed %d ms after the kill; %d came again; errors: %s",
                    resumedMs - killedMs, got.size() - DELAYED, workers.errors());
            print(
                    "librdkafka: lateness of all: %s",
                    new Samples(first.stream().mapToDouble(it -> (double) latenessMs(it))));
            print(
                    "librdkafka: lateness from 5 s after the failover: %s",
                    new Samples(first.stream()
                            .filter(it -> it.number(DELIVER_AT) > resumedMs + 5_000)
                            .mapToDouble(it -> (double) latenessMs(it))));
        }
    }

    @Test
    void orderOfKeysHoldsWhileMembersAreKilled() throws Exception {
        int records = KEYS * PER_KEY;
        try (var node = NodeProcess.start(folder.resolve("data"), Queues.options(Map.of("admin.listener", "")));
                var queues = new Queues(node.bootstrap());
                var workers = new LibrdkafkaWorkers(program, node.bootstrap(), "ordered")) {
            queues.create(
                    "ordered",
                    Map.of(),
                    Map.of(
                            "moldau.share.order", "key",
                            "moldau.share.retry.backoff.ms", "20",
                            "share.delivery.count.limit", "10",
                            "share.record.lock.duration.ms", "5000"));
            // Runs of five records with one key, which would be in flight together without key order. One in fifty
            // fails once.
            int[] next = new int[KEYS];
            send(queues, records, i -> {
                int key = i / 5 % KEYS;
                return job(
                        "ordered",
                        "key-" + key,
                        Integer.toString(next[key]++),
                        FAILURES,
                        random.nextInt(50) == 0 ? 1 : 0);
            });

            for (int i = 0; i < MEMBERS; i++) {
                addMember(workers);
            }
            int kills = 0;
            for (int done = 1_000; done < records; done += 1 + random.nextInt(3_000)) {
                workers.await(done, it -> it.outcome() == ACCEPT);
                Await.pass(Duration.ofMillis(random.nextInt(50)));
                workers.kill(random.nextInt(MEMBERS));
                kills++;
                addMember(workers);
            }
            workers.await(records, it -> it.outcome() == ACCEPT);
            var got = workers.stop();

            checkOrder(got);
            long repeated = got.stream().filter(it -> it.outcome() == ACCEPT).count() - records;
            print(
                    "librdkafka: %d records in order in %d ms, %d kills, %d processed again; errors: %s",
                    records,
                    got.getLast().receivedMs() - got.getFirst().receivedMs(),
                    kills,
                    repeated,
                    workers.errors());
            assertThat(repeated)
                    .as("records whose member was killed before it acknowledged them")
                    .isPositive();
        }
    }

    private void addMember(LibrdkafkaWorkers workers) throws IOException {
        workers.add(
                random.nextBoolean() ? Acknowledging.COMMIT : Acknowledging.POLL,
                Duration.ofMillis(1),
                "max.poll.records=20");
    }

    /// Each delivery of a key repeats the one before it, or is the next record and begins after that one was accepted.
    private static void checkOrder(List<Delivery> history) {
        var latest = new HashMap<String, Delivery>();
        for (Delivery delivery : history) {
            Delivery before = latest.put(delivery.key(), delivery);
            int number = Integer.parseInt(delivery.value());
            boolean inOrder = before == null
                    ? number == 0
                    : before.finishedMicros() <= delivery.receivedMicros()
                            && (delivery.offset() == before.offset()
                                    || (number == Integer.parseInt(before.value()) + 1 && before.outcome() == ACCEPT));
            assertThat(inOrder)
                    .withFailMessage(() -> delivery + " follows " + before)
                    .isTrue();
        }
        assertThat(latest.values())
                .hasSize(KEYS)
                .allMatch(it -> it.outcome() == ACCEPT && Integer.parseInt(it.value()) == PER_KEY - 1);
    }

    private static long latenessMs(Delivery delivery) {
        return delivery.receivedMs() - delivery.number(DELIVER_AT);
    }

    private static void send(Queues queues, int count, IntFunction<ProducerRecord<String, String>> job)
            throws Exception {
        try (var producer = queues.producer(Map.of("compression.type", "lz4"))) {
            for (var result :
                    IntStream.range(0, count).mapToObj(job).map(producer::send).toList()) {
                result.get();
            }
        }
    }
}
