package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.time.Time;
import io.moldau.metadata.quota.QuotaKey;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchRequestData.FetchPartition;
import io.moldau.wire.message.FetchRequestData.FetchTopic;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a client sees that has used up a quota (KIP-219): over real connections, with windows that begin at one second.
class QuotaTest {

    private static final double LIMIT = 100_000;

    @TempDir
    Path directory;

    private final MockTime time = new MockTime();
    private DataNode node;
    private RawClient client;

    /// A second throttle begins no earlier than this. The clock goes on until the response that reports it arrives.
    private long lastReleaseNanos = Long.MAX_VALUE;

    /// A pause of the machine moves no quota window, and a request still takes some time.
    private record Ticking(MockTime time) implements Time {
        @Override
        public long milliseconds() {
            return time.milliseconds();
        }

        @Override
        public long nanoseconds() {
            time.advanceNanos(5_000);
            return time.nanoseconds();
        }
    }

    @BeforeEach
    void start() throws Exception {
        node = DataNode.withClock(directory, new Ticking(time));
        node.createTopic("t", 1);
        client = new RawClient(node.address());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private int produce(int valueBytes) {
        var batch = new BatchBuilder().append(1000, null, new byte[valueBytes]).build();
        var request = new ProduceRequestData()
                .setAcks((short) 1)
                .setTimeoutMs(5000)
                .setTopicData(List.of(new TopicProduceData()
                        .setName("t")
                        .setPartitionData(
                                List.of(new PartitionProduceData().setIndex(0).setRecords(HeapRecords.of(batch))))));
        ProduceResponseData response = client.call(ApiKey.PRODUCE, 9, request, ProduceResponseData.class);
        assertThat(response.responses()
                        .getFirst()
                        .partitionResponses()
                        .getFirst()
                        .errorCode())
                .isZero();
        return response.throttleTimeMs();
    }

    private FetchResponseData fetch(int replicaId, int sessionEpoch, long offset) {
        var request = new FetchRequestData()
                .setReplicaId(replicaId)
                .setMaxWaitMs(0)
                .setMinBytes(1)
                .setMaxBytes(50 << 20)
                .setSessionEpoch(sessionEpoch)
                .setTopics(List.of(new FetchTopic()
                        .setTopic("t")
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(0)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(50 << 20)
                                .setCurrentLeaderEpoch(-1)
                                .setLastFetchedEpoch(-1)
                                .setLogStartOffset(-1)))));
        FetchResponseData response = client.call(ApiKey.FETCH, 9, request, FetchResponseData.class);
        assertThat(response.errorCode()).isZero();
        return response;
    }

    private static int bytes(FetchResponseData response) {
        return Objects.requireNonNull(
                        response.responses().getFirst().partitions().getFirst().records())
                .sizeInBytes();
    }

    private int ask() {
        return client.call(ApiKey.API_VERSIONS, 2, new ApiVersionsRequestData(), ApiVersionsResponseData.class)
                .throttleTimeMs();
    }

    /// Sends a request, which must not be served before the throttle time has passed on the node's clock.
    private <T> T servedAfter(int throttleMs, Supplier<T> request) {
        var response = CompletableFuture.supplyAsync(request);
        long start = Math.min(lastReleaseNanos, time.nanoseconds());
        long almostOver = start + TimeUnit.MILLISECONDS.toNanos(throttleMs - 10);
        if (time.nanoseconds() < almostOver) {
            time.advanceNanos(Math.max(0, almostOver - time.nanoseconds()));
            assertThat(Await.within(Duration.ofMillis(throttleMs), response::isDone))
                    .as("served while throttled")
                    .isFalse();
        }
        lastReleaseNanos = time.nanoseconds();
        Await.until("the response", () -> {
            time.advanceMillis(10);
            return response.isDone();
        });
        return response.join();
    }

    @Test
    void aProducerIsAnsweredAtOnceAndThenNotReadFor() {
        assertThat(produce(150_000)).isZero();
        node.quota("raw", QuotaKey.PRODUCER_BYTE_RATE, LIMIT);
        int throttleMs = produce(150_000);
        // One and a half seconds' worth; the window is one second at least.
        assertThat(throttleMs).isBetween(400, 510);
        servedAfter(throttleMs, this::ask);
    }

    @Test
    void aConsumerGetsNoRecordsUntilItMayHaveThem() {
        for (int i = 0; i < 5; i++) {
            produce(40_000);
        }
        node.quota("raw", QuotaKey.CONSUMER_BYTE_RATE, LIMIT);
        // No more than the quota has room for, though all was asked for.
        assertThat(bytes(fetch(-1, -1, 0))).isBetween(80_000, 100_000);
        FetchResponseData empty = fetch(-1, 0, 2);
        // With their headers the batches are a little more than two seconds' worth.
        assertThat(empty.throttleTimeMs()).isBetween(1, 1010);
        assertThat(empty.responses()).isEmpty();
        assertThat(empty.sessionId()).isZero();
        assertThat(node.sessions.size()).isZero();
        FetchResponseData next = servedAfter(empty.throttleTimeMs(), () -> fetch(-1, -1, 2));
        // As in Kafka the window is between one sample and two long, so it may take a second time.
        while (next.throttleTimeMs() > 0) {
            assertThat(next.responses()).isEmpty();
            next = servedAfter(next.throttleTimeMs(), () -> fetch(-1, -1, 2));
        }
        assertThat(bytes(next)).isGreaterThan(80_000);
    }

    @Test
    void aBatchAboveTheWholeQuotaComesThroughAllTheSame() {
        produce(300_000);
        node.quota("raw", QuotaKey.CONSUMER_BYTE_RATE, LIMIT);
        assertThat(bytes(fetch(-1, -1, 0))).isGreaterThan(300_000);
        int throttleMs = fetch(-1, -1, 0).throttleTimeMs();
        assertThat(throttleMs).isBetween(1, 2010);
    }

    @Test
    void timeIsCountedForEverybodyButBrokers() {
        node.quota("raw", QuotaKey.REQUEST_PERCENTAGE, 0.0001);
        for (int i = 0; i < 3; i++) {
            assertThat(fetch(7, -1, 0).throttleTimeMs()).isZero();
        }
        int throttleMs = ask();
        assertThat(throttleMs).isBetween(1, 1000);
        FetchResponseData empty = servedAfter(throttleMs, () -> fetch(-1, -1, 0));
        assertThat(empty.throttleTimeMs()).isBetween(1, 1000);
        assertThat(empty.responses()).isEmpty();
    }

    @Test
    void aNodesNegotiationIsNotThrottled() {
        String clientId = "moldau-2-fetcher";
        node.quota(clientId, QuotaKey.REQUEST_PERCENTAGE, 0.0001);
        try (var peer = new RawClient(node.address(), clientId)) {
            for (int i = 0; i < 3; i++) {
                var response =
                        peer.call(ApiKey.API_VERSIONS, 2, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
                assertThat(response.throttleTimeMs()).isZero();
            }
        }
    }
}
