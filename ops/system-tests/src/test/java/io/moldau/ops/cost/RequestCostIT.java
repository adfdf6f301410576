package io.moldau.ops.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.common.Errors;
import io.moldau.common.time.SystemTime;
import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.client.RawClient;
import io.moldau.ops.cost.SystemCalls.Kind;
import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Preloaded;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What produce and fetch requests cost a node in system calls and in garbage. Both are counts, so that a slow machine
/// makes no difference: who makes the data path dearer hears of it here.
class RequestCostIT {

    private static final String TOPIC = "cost";
    private static final int WARM_UP = 3_000;
    private static final int REQUESTS = 10_000;
    private static final int STRETCH = 200;

    /// What a request may take, with room for what the node does beside.
    private record Limit(double systemCalls, int allocatedBytes) {}

    /// What a request took.
    private record Cost(Map<Kind, Double> calls, double allocatedBytes) {
        double systemCalls() {
            return calls.values().stream().mapToDouble(it -> it).sum();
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
            meter.check("produce of 100 bytes", new Limit(4.3, 6_000), number -> produce(client, 100));
            meter.check("produce of 16 KiB", new Limit(4.3, 6_000), number -> produce(client, 16 * 1024));
            meter.check("fetch of 16 KiB", new Limit(5.9, 6_000), number -> fetch(client, number, 16 * 1024));
            meter.check("fetch of 200 KiB", new Limit(8.9, 6_000), number -> fetch(client, number, 200 * 1024));
        }
    }

    private record Meter(SystemCalls calls, String admin) {

        void check(String what, Limit limit, Work work) throws IOException, InterruptedException {
            for (int i = 0; i < WARM_UP; i++) {
                work.run(i);
            }
            double allocated = allocated();
            // A node that has to wait for a processor takes its reads for slow ones, and does more of its upkeep for
            // each request. What a change adds to every request shows in the cheapest stretch as well.
            List<Map<Kind, Double>> stretches = new ArrayList<>();
            for (int first = 0; first < REQUESTS; first += STRETCH) {
                stretches.add(callsOfEach(work, first));
            }
            double bytes = (allocated() - allocated) / REQUESTS;
            Cost cost = stretches.stream()
                    .map(each -> new Cost(each, bytes))
                    .min(Comparator.comparingDouble(Cost::systemCalls))
                    .orElseThrow();
            System.out.printf(
                    "COST of a %s: %.2f system calls %s, %.0f bytes of heap%n",
                    what, cost.systemCalls(), cost.calls(), cost.allocatedBytes());
            assertThat(cost.systemCalls())
                    .as("system calls of a %s: %s", what, cost.calls())
                    .isPositive()
                    .isLessThanOrEqualTo(limit.systemCalls());
            assertThat(cost.allocatedBytes())
                    .as("bytes of heap for a %s", what)
                    .isPositive()
                    .isLessThanOrEqualTo(limit.allocatedBytes());
        }

        private Map<Kind, Double> callsOfEach(Work work, int first) throws IOException {
            var before = calls.soFar();
            for (int i = first; i < first + STRETCH; i++) {
                work.run(i);
            }
            var each = new EnumMap<Kind, Double>(Kind.class);
            calls.soFar().forEach((kind, count) -> {
                long more = count - before.getOrDefault(kind, 0L);
                if (more > 0) {
                    each.put(kind, more / (double) STRETCH);
                }
            });
            return each;
        }

        private double allocated() throws IOException, InterruptedException {
            return Scrape.of(admin).sum("moldau_allocated_bytes_total");
        }
    }

    private static int port(NodeProcess node) {
        return Integer.parseInt(node.bootstrap().split(":", 2)[1]);
    }

    private static void produce(RawClient client, int bytes) throws IOException {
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
        assertThat(answer.responses().getFirst().partitionResponses().getFirst().errorCode())
                .isEqualTo(Errors.NONE.code());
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
