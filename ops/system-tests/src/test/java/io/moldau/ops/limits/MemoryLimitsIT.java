package io.moldau.ops.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.data.RawClient;
import io.moldau.common.Errors;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeConfigsResponseData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Whatever clients grow, the node refuses at some point, goes on serving a quiet client, and starts again. The long
/// form prints the rows of the table in `ops/docs/limits.md`.
@RunsIn({Part.CI, Part.LIMITS})
class MemoryLimitsIT {
    private static final Map<String, String> SMALL_HEAP = Map.of("MOLDAU_HEAP", "64m");

    @TempDir
    Path folder;

    private String admin = "";

    /// Where a growth stands.
    private static final class Progress {
        int steps;
        long tried;
        long accepted;
        long slowestNanos;

        boolean step(Growth growth, RawClient client) {
            long start = System.nanoTime();
            var step = growth.add(client, steps++);
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
            tried += step.tried();
            accepted += step.accepted();
            return step.accepted() > 0;
        }

        void untilRefused(Growth growth, RawClient client) {
            while (step(growth, client)) {
                assertThat(accepted).as("%s without a refusal", growth).isLessThan(50_000_000);
            }
        }
    }

    @Test
    void aSmallHeapHoldsEverythingAtItsLimitTogether() {
        try (var node = new StrainedNode(SMALL_HEAP, folder)) {
            try (var client = node.connect()) {
                for (Growth growth : List.of(
                        Growth.PRODUCER_STATES,
                        Growth.OFFSETS,
                        Growth.CLASSIC_GROUPS,
                        Growth.CONSUMER_GROUPS,
                        Growth.TRANSACTIONS,
                        Growth.FETCH_SESSIONS,
                        Growth.PARTITIONS,
                        Growth.SETTINGS)) {
                    new Progress().untilRefused(growth, client);
                }
            }
            sendRequestsThatDecodeToTooMuch(node);
            node.serveQuietClient();
            StrainedNode.await("the cause in the log", () -> node.output().contains("share=offsets"));
            node.killAndStart();
            node.serveQuietClient();
        }
    }

    private StrainedNode startWithAdminListener(String heap) {
        admin = "http://127.0.0.1:" + NodeProcess.freePort();
        return new StrainedNode(Map.of("MOLDAU_HEAP", heap), folder, "admin.listener=" + admin);
    }

    private String doctor(StrainedNode node) throws IOException, InterruptedException {
        return node.command("doctor", "--node", admin).output().replaceAll("\\s+", " ");
    }

    private static boolean commitLarge(RawClient client, String group) {
        var commit = Growth.commit(group, Growth.PARTITIONS_OF_TOPIC);
        commit.topics().getFirst().partitions().forEach(it -> it.setCommittedMetadata("m".repeat(2_000)));
        return Growth.committed(client.call(ApiKey.OFFSET_COMMIT, 8, commit, OffsetCommitResponseData.class)) > 0;
    }

    @Test
    void doctorNamesRefusedGroupsAndOffsetsWithRemediesThatWork() throws Exception {
        try (var node = startWithAdminListener("64m")) {
            var offsets = new Progress();
            try (var client = node.connect()) {
                // Few groups, since doctor describes each idle one.
                int groups = 0;
                while (commitLarge(client, "large-" + groups)) {
                    groups++;
                }
                offsets.untilRefused(Growth.OFFSETS, client);
                StrainedNode.await("the hazard", () -> doctor(node).contains("memory for committed offsets is full"));

                node.command("groups", "delete", "large-0", "large-1").succeeded();
                assertThat(offsets.step(Growth.OFFSETS, client)).isTrue();
                StrainedNode.await("its end", () -> !doctor(node).contains("is full"));

                new Progress().untilRefused(Growth.CONSUMER_GROUPS, client);
                StrainedNode.await("the hazard", () -> doctor(node).contains("memory for groups is full"));
            }

            node.restartWithHeap("128m");
            node.serveQuietClient();
            assertThat(doctor(node)).doesNotContain("is full");
        }
    }

    @Test
    void offsetsThatDoNotFitASmallerHeapCostOnlyTheirCoordinators() throws Exception {
        try (var node = startWithAdminListener("512m")) {
            try (var client = node.connect()) {
                new Progress().untilRefused(Growth.OFFSETS, client);
            }

            node.restartWithHeap("64m");
            StrainedNode.await("the remedy", () -> node.output().contains("with a larger MOLDAU_HEAP"));
            assertThat(node.output()).doesNotContain("OutOfMemoryError").contains("kind=coordinator_load_failed");
            assertThat(doctor(node)).contains("the heap is nearly full", "with a larger MOLDAU_HEAP");
            try (var client = node.connect()) {
                Growth.fill(client, Growth.TOPIC, Growth.PARTITIONS_OF_TOPIC);
            }

            node.restartWithHeap("512m");
            node.serveQuietClient();
        }
    }

    @Test
    @RunsIn(Part.LIMITS)
    void smallRequestsThatDecodeToTooMuchAreRefused() {
        try (var node = new StrainedNode(SMALL_HEAP, folder)) {
            sendRequestsThatDecodeToTooMuch(node);
            node.serveQuietClient();
        }
    }

    private static void sendRequestsThatDecodeToTooMuch(StrainedNode node) {
        try (var client = node.connect()) {
            var topic = new DescribeConfigsRequestData.DescribeConfigsResource()
                    .setResourceType((byte) 2)
                    .setResourceName(Growth.TOPIC)
                    .setConfigurationKeys(null);
            var repeated = new DescribeConfigsRequestData()
                    .setIncludeSynonyms(true)
                    .setResources(Collections.nCopies(10_000, topic));
            assertThat(client.call(ApiKey.DESCRIBE_CONFIGS, 4, repeated, DescribeConfigsResponseData.class)
                            .results())
                    .hasSize(1);

            assertThat(client.call(ApiKey.FETCH, 12, Growth.fetch(100_000), FetchResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.INVALID_REQUEST.code());

            var spellings = IntStream.range(0, 900)
                    .mapToObj(zeros -> new DescribeConfigsRequestData.DescribeConfigsResource()
                            .setResourceType((byte) 4)
                            .setResourceName("0".repeat(zeros) + "1")
                            .setConfigurationKeys(null))
                    .toList();
            var ofBroker =
                    new DescribeConfigsRequestData().setIncludeSynonyms(true).setResources(spellings);
            assertThat(client.call(ApiKey.DESCRIBE_CONFIGS, 4, ofBroker, DescribeConfigsResponseData.class)
                            .results())
                    .hasSize(900)
                    .allSatisfy(result -> assertThat(result.errorMessage()).contains("Name fewer items"));

            var partitions = Collections.nCopies(1_500_000, new ProduceRequestData.PartitionProduceData());
            client.send(
                    ApiKey.PRODUCE,
                    9,
                    new ProduceRequestData()
                            .setAcks((short) 1)
                            .setTopicData(List.of(new ProduceRequestData.TopicProduceData()
                                    .setName("unknown")
                                    .setPartitionData(partitions))));
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    static Stream<Arguments> rows() {
        String heaps = System.getProperty("moldau.limits.heaps", "64m,default");
        String only = System.getProperty("moldau.limits.only", ".*");
        return Stream.of(heaps.split(","))
                .flatMap(heap -> Stream.of(Growth.values())
                        .filter(it -> it != Growth.SEGMENTS && it.name().matches(only))
                        .map(growth -> Arguments.of(growth, heap)));
    }

    @ParameterizedTest
    @MethodSource("rows")
    @RunsIn(Part.LIMITS)
    void tenTimesTheLimitIsRefused(Growth growth, String heap) throws IOException {
        try (var node = new StrainedNode(heap.equals("default") ? Map.of() : Map.of("MOLDAU_HEAP", heap), folder);
                var client = node.connect()) {
            long before = node.liveHeapBytes();
            var progress = new Progress();
            progress.untilRefused(growth, client);
            long limit = progress.accepted;
            long bytesEach = (node.liveHeapBytes() - before) / limit;

            progress.slowestNanos = 0;
            while (progress.tried < 10 * limit) {
                progress.step(growth, client);
            }
            node.serveQuietClient();
            node.killAndStart();
            node.serveQuietClient();
            System.out.printf(
                    "%nROW | %s | %s | %,d bytes | limit %,d | accepted in all %,d | slowest step %d ms | after the restart %d MiB |%n",
                    growth.title,
                    heap,
                    bytesEach,
                    limit,
                    progress.accepted,
                    progress.slowestNanos / 1_000_000,
                    node.liveHeapBytes() >> 20);
            if (growth == Growth.PRODUCER_STATES) {
                assertThat(bytesEach).isLessThanOrEqualTo(150);
            }
        }
    }

    /// Records are never refused for it: segments grow instead.
    @Test
    @RunsIn(Part.LIMITS)
    void aSegmentForEachBatchEndsAtTheShare() throws IOException {
        try (var node = new StrainedNode(SMALL_HEAP, folder);
                var client = node.connect()) {
            var progress = new Progress();
            progress.step(Growth.SEGMENTS, client);
            long before = node.liveHeapBytes();
            while (progress.tried < 70_000) {
                progress.step(Growth.SEGMENTS, client);
            }
            long segments;
            try (var files = LiveFiles.walk(folder)) {
                segments = files.map(Path::toString)
                        .filter(name -> name.contains(Growth.ROLLING) && name.endsWith(".log"))
                        .count();
            }
            assertThat(segments).isBetween(1000L, 7000L);
            System.out.printf(
                    "%nROW | segments | 64m | %,d bytes | limit %,d |%n",
                    (node.liveHeapBytes() - before) / segments, segments);
            node.killAndStart();
            node.serveQuietClient();
        }
    }

    @ParameterizedTest
    @MethodSource("heaps")
    @RunsIn(Part.LIMITS)
    void aMillionProducerIds(Map<String, String> heap) throws IOException {
        try (var node = new StrainedNode(heap, folder);
                var client = node.connect()) {
            int accepted = 0;
            for (int id = 0; id < 1_000_000; id += 80) {
                List<Integer> sent = new ArrayList<>();
                for (int i = 0; i < 80; i++) {
                    sent.add(client.send(ApiKey.PRODUCE, 9, Growth.produce(Growth.TOPIC, 1, id + i)));
                }
                for (int request : sent) {
                    accepted += Growth.appended(client.receive(ApiKey.PRODUCE, 9, request, ProduceResponseData.class));
                }
            }
            node.killAndStart();
            node.serveQuietClient();
            assertThat(accepted).isGreaterThan(40_000);
            System.out.printf(
                    "%nROW | a million producer ids | %s | accepted %,d | after the restart %d MiB |%n",
                    heap, accepted, node.liveHeapBytes() >> 20);
        }
    }

    static Stream<Map<String, String>> heaps() {
        return Stream.of(SMALL_HEAP, Map.of());
    }

    @Test
    @RunsIn(Part.LIMITS)
    void connectionsAreRefusedBeforeTheHeapIsFull() throws IOException {
        try (var node = new StrainedNode(SMALL_HEAP, folder)) {
            long before = node.liveHeapBytes();
            List<RawClient> clients = new ArrayList<>();
            try {
                while (connect(node, clients)) {
                    assertThat(clients).hasSizeLessThan(10_000);
                }
                int limit = clients.size();
                long bytesEach = (node.liveHeapBytes() - before) / limit;
                for (int i = limit; i < 10 * limit; i++) {
                    connect(node, clients);
                }
                assertThat(clients).hasSizeLessThan(limit + 10);
                assertThat(clients.getFirst()
                                .call(
                                        ApiKey.API_VERSIONS,
                                        0,
                                        new ApiVersionsRequestData(),
                                        ApiVersionsResponseData.class)
                                .errorCode())
                        .isZero();
                System.out.printf("%nROW | connections | 64m | %,d bytes | limit %,d |%n", bytesEach, limit);
            } finally {
                clients.forEach(RawClient::close);
            }
            StrainedNode.await("a free place", () -> connect(node, clients));
            clients.forEach(RawClient::close);
        }
    }

    /// @return false if the node closed the connection
    private static boolean connect(StrainedNode node, List<RawClient> served) {
        var client = node.connect();
        try {
            client.call(ApiKey.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
            return served.add(client);
        } catch (UncheckedIOException refused) {
            client.close();
            return false;
        }
    }

    /// Followers fetch on the listener that producers use, and producers with acks=all wait for them.
    @Test
    @RunsIn(Part.LIMITS)
    void aFetchIsServedWhileProducersHoldAllRequestMemory() throws IOException {
        int budget = 100_000;
        try (var node = new StrainedNode(
                        SMALL_HEAP,
                        folder,
                        "queued.max.request.bytes=" + budget,
                        "socket.request.max.bytes=" + budget);
                var producer = node.connect();
                var follower = node.connect()) {
            producer.socket
                    .getOutputStream()
                    .write(ByteBuffer.allocate(100)
                            .putInt(budget - Integer.BYTES)
                            .array());
            for (int i = 0; i < 20; i++) {
                follower.call(ApiKey.FETCH, 12, Growth.fetch(1), FetchResponseData.class);
            }
            producer.socket.setSoTimeout(100);
            assertThatThrownBy(() -> producer.socket.getInputStream().read())
                    .as("the fetches did not have to wait until the producer was closed")
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("machines")
    void manyProcessorsServeManyConnections(Map<String, String> environment) {
        try (var node = new StrainedNode(environment, folder)) {
            List<RawClient> clients = new ArrayList<>();
            try {
                for (int i = 0; i < 300; i++) {
                    assertThat(connect(node, clients)).as("connection %d", i).isTrue();
                }
            } finally {
                clients.forEach(RawClient::close);
            }
        }
    }

    static Stream<Map<String, String>> machines() {
        String options = System.getProperty("moldau.test.jit", "") + " -XX:ActiveProcessorCount=128";
        var small = Map.of("MOLDAU_JVM_OPTS", options, "MOLDAU_HEAP", "64m");
        return Boolean.getBoolean("moldau.long")
                ? Stream.of(small, Map.of("MOLDAU_JVM_OPTS", options + " -XX:MaxRAM=512g"))
                : Stream.of(small);
    }
}
