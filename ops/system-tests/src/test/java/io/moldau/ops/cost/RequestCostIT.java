package io.moldau.ops.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.common.Errors;
import io.moldau.common.time.SystemTime;
import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.client.RawClient;
import io.moldau.ops.cost.SystemCalls.Kind;
import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Preloaded;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What produce and fetch requests cost a node in system calls and in garbage. Both are counts, so that a slow machine
/// makes no difference: who makes the data path dearer hears of it here.
@RunsIn({Part.CI, Part.BENCH})
class RequestCostIT {

    private static final String TOPIC = "cost";
    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final int WARM_UP = LONG ? 3_000 : 200;
    private static final int REQUESTS = LONG ? 10_000 : 2_000;
    private static final int STRETCH = LONG ? 200 : 50;

    /// A produce of 16 KiB with acks=all to three replicas.
    private static final Limit LEADER = new Limit(13.5, 10_000);

    private static final Limit FOLLOWER = new Limit(4.9, 4_000);

    /// What a request may take, with room for what the node does beside.
    private record Limit(double systemCalls, int allocatedBytes) {}

    /// What a request took.
    private record Cost(Map<Kind, Double> calls, double allocatedBytes) {
        double systemCalls() {
            return calls.values().stream().mapToDouble(it -> it).sum();
        }

        void check(String what, Limit limit) {
            System.out.printf(
                    "COST of a %s: %.2f system calls %s, %.0f bytes of heap%n",
                    what, systemCalls(), calls, allocatedBytes);
            assertThat(systemCalls())
                    .as("system calls of a %s: %s", what, calls)
                    .isPositive()
                    .isLessThanOrEqualTo(limit.systemCalls());
            assertThat(allocatedBytes)
                    .as("bytes of heap for a %s", what)
                    .isPositive()
                    .isLessThanOrEqualTo(limit.allocatedBytes());
        }
    }

    private interface Work {
        void run(int number) throws IOException;
    }

    @TempDir
    private Path folder;

    @Test
    void requestsTakeNoMoreThanTheyHaveTo() throws Exception {
        assumeTrue(Preloaded.isPossible(), "no gcc");
        var calls = new SystemCalls(folder);
        int admin = NodeProcess.freePort();
        try (var node = NodeProcess.start(
                        calls.environment(),
                        folder.resolve("data"),
                        "admin.listener=http://127.0.0.1:" + admin,
                        "log.retention.ms=-1");
                var client = new RawClient(port(node))) {
            var meter = new Meter(calls, "http://127.0.0.1:" + admin);
            new Asker(new InetSocketAddress(InetAddress.getLoopbackAddress(), port(node)))
                    .ready(new Clock(new SystemTime(), () -> false), TOPIC, 1, 1, Map.of());
            meter.check("produce of 100 bytes", new Limit(4.3, 4_000), number -> produce(client, 100));
            meter.check("produce of 16 KiB", new Limit(4.3, 4_000), number -> produce(client, 16 * 1024));
            meter.check("fetch of 16 KiB", new Limit(5.9, 4_000), number -> fetch(client, number, 16 * 1024));
            loadIntoPageCache();
            meter.check("fetch of 200 KiB", new Limit(8.9, 4_000), number -> fetch(client, number, 200 * 1024));
        }
    }

    /// The limits are for cached records. A host can reclaim idle pages, and fetches that have uncached records
    /// ahead of them go to a reader thread.
    private void loadIntoPageCache() throws IOException {
        Path segment = folder.resolve("data").resolve(TOPIC + "-0").resolve("00000000000000000000.log");
        try (var bytes = Files.newInputStream(segment)) {
            assertThat(bytes.transferTo(OutputStream.nullOutputStream())).isPositive();
        }
    }

    @Test
    void aReplicatedProduceTakesNoMoreThanItHasTo() throws Exception {
        assumeTrue(Preloaded.isPossible(), "no gcc");
        var calls = List.of(
                new SystemCalls(Files.createDirectory(folder.resolve("leader"))),
                new SystemCalls(Files.createDirectory(folder.resolve("follower"))));
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(1)
                .brokers(2, 3)
                .with("log.retention.ms", "-1")
                .with("min.insync.replicas", "3")
                .environment(id -> id <= calls.size() ? calls.get(id - 1).environment() : Map.of());
        try (var cluster = ClusterProcesses.start(plan);
                var client = new RawClient(cluster.node(1).plan().clientPort())) {
            var topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3)));
            cluster.view().admin().createTopics(List.of(topic)).all().get();
            cluster.await("the first record", Duration.ofMinutes(1), () -> tryProduce(client, 100) == Errors.NONE);
            var meters = List.of(
                    new Meter(calls.get(0), cluster.node(1).plan().adminUrl()),
                    new Meter(calls.get(1), cluster.node(2).plan().adminUrl()));
            List<Cost> costs = measure(meters, number -> produce(client, 16 * 1024));
            assertAll(
                    () -> costs.get(0).check("replicated produce on the leader", LEADER),
                    () -> costs.get(1).check("replicated produce on a follower", FOLLOWER));
        }
    }

    /// The counters of one node.
    private record Meter(SystemCalls calls, String admin) {

        void check(String what, Limit limit, Work work) throws IOException, InterruptedException {
            measure(List.of(this), work).getFirst().check(what, limit);
        }

        double allocated() throws IOException, InterruptedException {
            return Scrape.of(admin).sum("moldau_allocated_bytes_total");
        }

        /// What [#allocated] would return next if the node did nothing else: a scrape allocates too.
        double allocatedAtNextScrape() throws IOException, InterruptedException {
            // The first scrape registers the meters.
            var _ = allocated();
            double first = allocated();
            double second = allocated();
            return second + (second - first);
        }
    }

    /// What the same requests cost each node.
    private static List<Cost> measure(List<Meter> meters, Work work) throws IOException, InterruptedException {
        for (int i = 0; i < WARM_UP; i++) {
            work.run(i);
        }
        List<Double> before = allocatedAtNextScrape(meters);
        long began = System.nanoTime();
        List<List<Map<Kind, Long>>> counts = new ArrayList<>(List.of(count(meters)));
        for (int i = 1; i <= REQUESTS; i++) {
            work.run(i - 1);
            if (i % STRETCH == 0) {
                counts.add(count(meters));
            }
        }
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        List<Double> busy = allocatedSince(meters, before);
        // Heartbeats and maintenance allocate by the second, so a slow machine has more of them for each request.
        before = allocatedAtNextScrape(meters);
        Await.pass(took);
        List<Double> idle = allocatedSince(meters, before);
        System.out.printf("Bytes of heap in %s: %s with requests, %s without%n", took, busy, idle);
        List<Cost> costs = new ArrayList<>();
        for (int i = 0; i < meters.size(); i++) {
            int node = i;
            double bytes = (busy.get(node) - idle.get(node)) / REQUESTS;
            // A node that has to wait for a processor takes its reads for slow ones, and does more of its upkeep for
            // each request. What a change adds to every request shows in the cheapest stretch as well.
            costs.add(IntStream.range(1, counts.size())
                    .mapToObj(end -> callsOfEach(
                            counts.get(end - 1).get(node), counts.get(end).get(node)))
                    .map(each -> new Cost(each, bytes))
                    .min(Comparator.comparingDouble(Cost::systemCalls))
                    .orElseThrow());
        }
        return costs;
    }

    private static List<Double> allocatedAtNextScrape(List<Meter> meters) throws IOException, InterruptedException {
        List<Double> bytes = new ArrayList<>();
        for (Meter meter : meters) {
            bytes.add(meter.allocatedAtNextScrape());
        }
        return bytes;
    }

    private static List<Double> allocatedSince(List<Meter> meters, List<Double> before)
            throws IOException, InterruptedException {
        List<Double> bytes = new ArrayList<>();
        for (int i = 0; i < meters.size(); i++) {
            bytes.add(meters.get(i).allocated() - before.get(i));
        }
        return bytes;
    }

    private static List<Map<Kind, Long>> count(List<Meter> meters) throws IOException {
        List<Map<Kind, Long>> counts = new ArrayList<>();
        for (Meter meter : meters) {
            counts.add(meter.calls().soFar());
        }
        return counts;
    }

    private static Map<Kind, Double> callsOfEach(Map<Kind, Long> before, Map<Kind, Long> after) {
        var each = new EnumMap<Kind, Double>(Kind.class);
        after.forEach((kind, count) -> {
            long more = count - before.getOrDefault(kind, 0L);
            if (more > 0) {
                each.put(kind, more / (double) STRETCH);
            }
        });
        return each;
    }

    private static int port(NodeProcess node) {
        return Integer.parseInt(node.bootstrap().split(":", 2)[1]);
    }

    private static void produce(RawClient client, int bytes) throws IOException {
        assertThat(tryProduce(client, bytes)).isEqualTo(Errors.NONE);
    }

    private static Errors tryProduce(RawClient client, int bytes) throws IOException {
        var batch = new BatchBuilder()
                .append(1_700_000_000_000L, null, new byte[bytes])
                .build();
        var partition =
                new ProduceRequestData.PartitionProduceData().setIndex(0).setRecords(HeapRecords.of(batch));
        var topic = new ProduceRequestData.TopicProduceData().setName(TOPIC).setPartitionData(List.of(partition));
        var answer = client.call(
                ApiKey.PRODUCE,
                (short) 12,
                new ProduceRequestData()
                        .setAcks((short) -1)
                        .setTimeoutMs(10_000)
                        .setTopicData(List.of(topic)),
                ProduceResponseData.class);
        return Errors.forCode(
                answer.responses().getFirst().partitionResponses().getFirst().errorCode());
    }

    private static void fetch(RawClient client, int offset, int bytes) throws IOException {
        var partition = new FetchRequestData.FetchPartition()
                .setPartition(0)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(bytes);
        var topic = new FetchRequestData.FetchTopic().setTopic(TOPIC).setPartitions(List.of(partition));
        var answer = client.call(
                ApiKey.FETCH,
                (short) 12,
                new FetchRequestData()
                        .setMaxWaitMs(100)
                        .setMinBytes(1)
                        .setMaxBytes(bytes)
                        .setSessionEpoch(-1)
                        .setTopics(List.of(topic)),
                FetchResponseData.class);
        var answered = answer.responses().getFirst().partitions().getFirst();
        assertThat(answered.errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(answered.records())
                .isNotNull()
                .satisfies(it -> assertThat(it.sizeInBytes()).isPositive());
    }
}
