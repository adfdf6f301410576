package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.HeaderFilter;
import io.moldau.broker.net.NetworkConfig;
import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.share.DeadRecords;
import io.moldau.broker.share.QueueFigures;
import io.moldau.broker.share.QueueSettings;
import io.moldau.broker.share.ShareCounters;
import io.moldau.broker.share.ShareGroupSettings.OffsetReset;
import io.moldau.broker.share.ShareSession;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.AppendOutcome;
import io.moldau.log.BadBatches;
import io.moldau.log.LogConfig;
import io.moldau.log.append.AppendOrigin;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.testing.Await;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.message.ShareAcknowledgeRequestData;
import io.moldau.wire.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import io.moldau.wire.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import io.moldau.wire.message.ShareAcknowledgeResponseData;
import io.moldau.wire.message.ShareFetchRequestData;
import io.moldau.wire.message.ShareFetchRequestData.AcknowledgementBatch;
import io.moldau.wire.message.ShareFetchRequestData.FetchPartition;
import io.moldau.wire.message.ShareFetchRequestData.FetchTopic;
import io.moldau.wire.message.ShareFetchResponseData;
import io.moldau.wire.message.ShareFetchResponseData.PartitionData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// ShareFetch and ShareAcknowledge as bytes over a socket.
class ShareFetchTest {

    @TempDir
    Path directory;

    private DataNode node;
    private RawClient client;
    private Uuid topicId;

    @BeforeEach
    void start() throws Exception {
        node = new DataNode(directory, NetworkConfig.DEFAULTS, 0, RequestMetrics.NONE, 3);
        node.shareVersion(1);
        topicId = node.createTopic("t", 1);
        client = new RawClient(node.address());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    /// A batch of so many records.
    private void produce(int count) {
        var batch = new BatchBuilder();
        for (int i = 0; i < count; i++) {
            batch.append(1000, null, new byte[100]);
        }
        produce(batch.build());
    }

    private void produce(ByteBuffer batch) {
        produce("t", batch);
    }

    private void produce(String topic, ByteBuffer batch) {
        var request = new ProduceRequestData()
                .setAcks((short) 1)
                .setTimeoutMs(5000)
                .setTopicData(List.of(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(
                                List.of(new PartitionProduceData().setIndex(0).setRecords(HeapRecords.of(batch))))));
        try (var producer = new RawClient(node.address())) {
            assertThat(producer.call(ApiKey.PRODUCE, 9, request, ProduceResponseData.class)
                            .responses()
                            .getFirst()
                            .partitionResponses()
                            .getFirst()
                            .errorCode())
                    .isZero();
        }
    }

    private ShareFetchRequestData request(String member, int epoch, AcknowledgementBatch... acknowledgements) {
        return new ShareFetchRequestData()
                .setGroupId("g")
                .setMemberId(member)
                .setShareSessionEpoch(epoch)
                .setMaxWaitMs(10_000)
                .setMinBytes(1)
                .setMaxBytes(50 << 20)
                .setMaxRecords(500)
                .setBatchSize(500)
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(topicId)
                        .setPartitions(List.of(new FetchPartition()
                                .setPartitionIndex(0)
                                .setAcknowledgementBatches(List.of(acknowledgements))))));
    }

    private static AcknowledgementBatch acknowledge(long first, long last, int type) {
        return new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(List.of((byte) type));
    }

    private ShareFetchResponseData call(ShareFetchRequestData request) {
        return client.call(ApiKey.SHARE_FETCH, 2, request, ShareFetchResponseData.class);
    }

    private static PartitionData only(ShareFetchResponseData response) {
        assertThat(response.errorCode()).isZero();
        assertThat(response.responses()).hasSize(1);
        return response.responses().getFirst().partitions().getFirst();
    }

    /// Each part as `first-last x deliveryCount`.
    private static List<String> acquired(PartitionData data) {
        return data.acquiredRecords().stream()
                .map(it -> it.firstOffset() + "-" + it.lastOffset() + " x" + it.deliveryCount())
                .toList();
    }

    private List<String> fetch(String member, int epoch, AcknowledgementBatch... acknowledgements) {
        PartitionData data = only(call(request(member, epoch, acknowledgements)));
        assertThat(Errors.forCode(data.errorCode())).isEqualTo(Errors.NONE);
        assertThat(Errors.forCode(data.acknowledgeErrorCode())).isEqualTo(Errors.NONE);
        return acquired(data);
    }

    private Errors acknowledge(String member, int epoch, long first, long last, int type) {
        var request = new ShareAcknowledgeRequestData()
                .setGroupId("g")
                .setMemberId(member)
                .setShareSessionEpoch(epoch)
                .setTopics(List.of(new AcknowledgeTopic()
                        .setTopicId(topicId)
                        .setPartitions(List.of(new AcknowledgePartition()
                                .setPartitionIndex(0)
                                .setAcknowledgementBatches(
                                        List.of(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                                .setFirstOffset(first)
                                                .setLastOffset(last)
                                                .setAcknowledgeTypes(List.of((byte) type))))))));
        var response = client.call(ApiKey.SHARE_ACKNOWLEDGE, 2, request, ShareAcknowledgeResponseData.class);
        return Errors.forCode(
                response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .errorCode());
    }

    /// Stores a batch unchecked, as an earlier release did, and commits it with an append.
    private void storeBefore(ByteBuffer bad, int goodRecords) {
        BadBatches.store(node.partition("t", 0).log(), bad);
        produce(goodRecords);
    }

    @Test
    void aResponseIsSmallerWhileMemoryIsShort() {
        var request = request("a", 0);
        var topics = new ArrayList<>(request.topics());
        topics.add(new FetchTopic()
                .setTopicId(node.createTopic("u", 1))
                .setPartitions(List.of(new FetchPartition().setPartitionIndex(0))));
        call(request.setTopics(topics).setMaxWaitMs(200));
        for (String topic : List.of("t", "u")) {
            produce(topic, new BatchBuilder().append(1000, null, new byte[100]).build());
        }
        MemoryShare responses = node.memory.share(MemoryUse.RESPONSES);
        long others = responses.limit() - 100_000;
        responses.reserve(others);

        assertThat(fetch("a", 1)).containsExactly("0-0 x1");
        assertThat(fetch("a", 2)).containsExactly("0-0 x1");
        Await.until("the release", () -> responses.used() == others);
    }

    @Test
    void passesOverAStoredBatchThatClaimsMoreRecordsThanItHas() {
        produce(2);
        storeBefore(BadBatches.withCount(BadBatches.valid(Compression.GZIP, 1000), 1_000_000_000), 3);
        assertThat(fetch("a", 0)).containsExactly("0-1 x1");
        assertThat(fetch("a", 1, acknowledge(0, 1, 1))).containsExactly("1000000002-1000000004 x1");
    }

    @Test
    void passesOverAnUnreadableBatchThatKeepsComingBack() {
        storeBefore(BadBatches.withCount(BadBatches.notGzip(1000), 10), 1);
        assertThat(fetch("a", 0)).containsExactly("0-10 x1");
        assertThat(fetch("a", 1, acknowledge(0, 10, 2))).containsExactly("0-10 x2");
        assertThat(fetch("a", 2, acknowledge(0, 10, 2))).containsExactly("10-10 x3");
    }

    @Test
    void deliversABatchThatIsLargerThanOneRead() {
        var config = LogConfig.DEFAULTS.toBuilder().maxMessageBytes(10 << 20).build();
        node.partition("t", 0).log().updateConfig(config);
        produce(new BatchBuilder().append(1000, null, new byte[2 << 20]).build());
        for (int delivery = 1; delivery <= 3; delivery++) {
            PartitionData data =
                    only(call(delivery == 1 ? request("a", 0) : request("a", delivery - 1, acknowledge(0, 0, 2))));
            assertThat(acquired(data)).containsExactly("0-0 x" + delivery);
            assertThat(offsets(data)).containsExactly(0L);
        }
    }

    @Test
    void deliversAcknowledgesAndDeliversAgain() {
        produce(5);
        produce(5);
        PartitionData first = only(call(request("a", 0)));
        assertThat(acquired(first)).containsExactly("0-9 x1");
        assertThat(offsets(first)).containsExactly(0L, 5L);
        assertThat(acknowledge("a", 1, 0, 3, 1)).isEqualTo(Errors.NONE);
        assertThat(acknowledge("a", 2, 4, 4, 2)).isEqualTo(Errors.NONE);
        PartitionData again = only(call(request("a", 3, acknowledge(5, 9, 1))));
        assertThat(acquired(again)).containsExactly("4-4 x2");
        assertThat(offsets(again)).as("no more than its batch").containsExactly(0L);
        assertThat(acknowledge("a", 4, 4, 4, 3)).isEqualTo(Errors.NONE);
        assertThat(acknowledge("a", 5, 4, 4, 1)).as("done with").isEqualTo(Errors.NONE);
        assertThat(acknowledge("a", 6, 9, 10, 1)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(node.shareState.startOffset("g", topicId)).isEqualTo(10);
        ShareCounters counters = node.sharePartitions.counters();
        assertThat(List.of(counters.delivered(), counters.accepted(), counters.released(), counters.rejected()))
                .containsExactly(11L, 10L, 1L, 1L);
        assertThat(node.sharePartitions.inFlight()).isZero();
    }

    private static List<Long> offsets(PartitionData data) {
        var offsets = new ArrayList<Long>();
        for (RecordBatch batch :
                RecordBatches.toList(((BufferRecords) Objects.requireNonNull(data.records())).buffer())) {
            offsets.add(batch.baseOffset());
        }
        return offsets;
    }

    @Test
    void aWaitingFetchIsWoken() throws Exception {
        try (var other = new RawClient(node.address())) {
            int waiting = client.send(ApiKey.SHARE_FETCH, 2, request("a", 0));
            produce(3);
            var woken = client.receive(ApiKey.SHARE_FETCH, 2, waiting, ShareFetchResponseData.class);
            assertThat(acquired(only(woken))).containsExactly("0-2 x1");
            // By a release, too.
            int next = other.send(ApiKey.SHARE_FETCH, 1, request("b", 0));
            acknowledge("a", 1, 1, 1, 2);
            var freed = other.receive(ApiKey.SHARE_FETCH, 1, next, ShareFetchResponseData.class);
            assertThat(acquired(only(freed))).containsExactly("1-1 x2");
        }
    }

    @Test
    void locksRunOutAndEndWithTheSession() {
        node.shareSettings.recordLockDurationMs = 300;
        produce(4);
        assertThat(fetch("a", 0)).containsExactly("0-3 x1");
        assertThat(fetch("b", 0)).as("once the lock has run out").containsExactly("0-3 x2");
        node.shareSettings.recordLockDurationMs = 60_000;
        assertThat(acknowledge("a", 1, 0, 3, 1)).isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(fetch("a", 2)).containsExactly("0-3 x3");
        assertThat(acknowledge("a", -1, 0, 0, 1)).isEqualTo(Errors.NONE);
        assertThat(fetch("b", 1)).as("halves after half the tries").containsExactly("1-1 x4");
    }

    @Test
    void aConnectionThatBreaksWhileItWaitsGivesItsRecordsBack() {
        produce(2);
        assertThat(fetch("a", 0)).containsExactly("0-1 x1");
        client.send(ApiKey.SHARE_FETCH, 2, request("a", 1));
        client.close();
        client = new RawClient(node.address());
        assertThat(fetch("b", 0)).containsExactly("0-1 x2");
    }

    @Test
    void aConnectionThatBreaksBetweenRequestsGivesItsRecordsBack() {
        produce(2);
        assertThat(fetch("a", 0)).containsExactly("0-1 x1");
        client.close();
        client = new RawClient(node.address());
        assertThat(fetch("b", 0)).containsExactly("0-1 x2");
        assertThat(error(request("a", 1))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }

    @Test
    void aDeliveryCountIsWrittenAgainAfterAFailure() throws Exception {
        produce(2);
        assertThat(fetch("a", 0)).containsExactly("0-1 x1");
        node.shareState.fail(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(error(request("a", -1))).isEqualTo(Errors.NONE);
        node.shareState.fail(Errors.NONE);
        Await.whileTrue(() -> node.shareState.deliveryCount("g", topicId, 1) == 0);
        changeLeader();
        assertThat(fetch("b", 0)).containsExactly("0-1 x2");
    }

    private void changeLeader() {
        node.change(
                "t",
                0,
                node.registration("t", 0)
                        .merge(PartitionChangeRecord.newBuilder().setLeader(1).build()));
    }

    @Test
    void aStrictCountOutlivesItsLeaders() throws Exception {
        node.shareSettings.isDeliveryCountStrict = true;
        node.shareSettings.deliveryCountLimit = 2;
        node.letters.isWanted = true;
        produce(2);
        assertThat(fetch("a", 0)).containsExactly("0-1 x1");
        changeLeader();
        assertThat(fetch("a", 1)).containsExactly("0-1 x2");
        changeLeader();
        produce(1);
        assertThat(fetch("a", 2)).containsExactly("2-2 x1");
        Await.whileTrue(() -> node.shareState.startOffset("g", topicId) < 2);
        assertThat(node.letters.kept()).containsExactly(new DeadRecords(0, 1, 2, false));

        produce(1);
        node.shareState.fail(Errors.COORDINATOR_NOT_AVAILABLE);
        PartitionData uncounted = only(call(request("a", 3)));
        assertThat(Errors.forCode(uncounted.errorCode())).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(acquired(uncounted)).isEmpty();
    }

    /// Also for more than is ever loaded of one partition.
    @Test
    void waitsForMinBytes() {
        produce(1);
        int waiting = client.send(
                ApiKey.SHARE_FETCH, 2, request("a", 0).setMinBytes(1_500_000).setMaxWaitMs(600_000));
        for (int i = 0; i < 3; i++) {
            assertThat(node.sharePartitions.counters().delivered()).isZero();
            produce(5_000);
        }
        var answer = client.receive(ApiKey.SHARE_FETCH, 2, waiting, ShareFetchResponseData.class);
        assertThat(acquired(only(answer)).getFirst()).startsWith("0-");
    }

    @Test
    void aSessionCannotGrowByMadeUpPartitions() {
        var request = request("a", 0);
        request.topics()
                .getFirst()
                .setPartitions(IntStream.rangeClosed(0, ShareSession.MOST_UNSERVED)
                        .mapToObj(it -> new FetchPartition().setPartitionIndex(it))
                        .toList());
        assertThat(error(request)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(request("a", 1))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }

    @Test
    void sessionsAreCheckedAndBounded() {
        produce(1);
        assertThat(error(request("a", 1))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(error(request("a", 0, acknowledge(0, 0, 1)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(acknowledge("a", 0, 0, 0, 1)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(fetch("a", 0)).containsExactly("0-0 x1");
        assertThat(error(request("a", 2))).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(error(request("", 0))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(request("a", 1).setGroupId(null))).isEqualTo(Errors.INVALID_REQUEST);
        call(request("b", 0).setMaxWaitMs(0));
        call(request("c", 0).setMaxWaitMs(0));
        assertThat(error(request("d", 0))).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(call(request("b", -1)).errorCode()).isZero();
        assertThat(call(request("d", 0).setMaxWaitMs(0)).errorCode()).isZero();
        assertThat(acknowledge("a", 1, 0, 0, 7)).isEqualTo(Errors.INVALID_REQUEST);
    }

    private Errors error(ShareFetchRequestData request) {
        return Errors.forCode(call(request).errorCode());
    }

    @Test
    void abortedRecordsAreHiddenWhereTheGroupReadsCommitted() {
        long producer = 1000;
        append(transactional(producer, 0, 3), AppendTerms.CLIENT_LEADER);
        append(transactional(producer + 1, 0, 2), AppendTerms.CLIENT_LEADER);
        endTransaction(producer, false);
        append(transactional(producer, 3, 2), AppendTerms.CLIENT_LEADER);
        node.shareSettings.isReadCommitted = true;
        assertThat(acquired(only(call(request("a", 0).setMaxWaitMs(0)))))
                .as("nothing before the open transaction is for consumers")
                .isEmpty();
        endTransaction(producer + 1, true);
        endTransaction(producer, true);
        assertThat(fetch("a", 1)).containsExactly("3-4 x1", "6-7 x1");
    }

    private static ByteBuffer transactional(long producer, int sequence, int count) {
        var batch = new BatchBuilder().producer(producer, (short) 0, sequence).transactional(true);
        for (int i = 0; i < count; i++) {
            batch.append(1000, null, new byte[10]);
        }
        return batch.build();
    }

    private void endTransaction(long producer, boolean commit) {
        append(
                ControlRecord.endTransactionBatch(
                        producer, (short) 0, 1000, new ControlRecord.EndTransaction(commit, 0)),
                new AppendTerms(AppendOrigin.TRANSACTION_MARKER, AppendTerms.ANY_EPOCH, false));
    }

    private void append(ByteBuffer batch, AppendTerms terms) {
        node.partition("t", 0)
                .appendAsLeader(
                        HeapRecords.of(batch),
                        terms,
                        outcome -> assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class));
    }

    @Test
    void aNewLeaderGoesOnWhereTheGroupWas() {
        produce(6);
        assertThat(fetch("a", 0)).containsExactly("0-5 x1");
        acknowledge("a", 1, 0, 1, 1);
        acknowledge("a", 2, 3, 3, 1);
        PartitionRegistration before = node.registration("t", 0);
        node.change(
                "t",
                0,
                before.merge(PartitionChangeRecord.newBuilder().setLeader(1).build()));
        assertThat(node.partition("t", 0).leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
        assertThat(acknowledge("a", 3, 4, 4, 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(fetch("a", 4)).containsExactly("2-2 x1", "4-5 x1");
    }

    @Test
    void aMissingStateIsReportedAfterAPauseSoThatConsumersDoNotSpin() {
        node.shareState.fail(Errors.INVALID_REQUEST);
        // The first request alone can take longer than the pause.
        call(request("a", 0).setGroupId("h").setMaxWaitMs(60_000));
        long began = System.nanoTime();

        var response = only(call(request("a", 0).setMaxWaitMs(60_000)));

        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(400));
    }

    @Test
    void aGroupBeginsWhereItsSettingsSay() {
        produce(4);
        node.shareSettings.offsetReset = new OffsetReset.Latest();
        assertThat(acquired(only(call(request("a", 0).setMaxWaitMs(0))))).isEmpty();
        // By now the state is being loaded; a fetch that waits sees the end of that.
        int waiting = client.send(ApiKey.SHARE_FETCH, 2, request("a", 1));
        assertThat(node.partition("t", 0).highWatermark()).isEqualTo(4);
        Await.whileTrue(() -> node.shareState.startOffset("g", topicId) < 0);
        produce(1);
        assertThat(acquired(only(client.receive(ApiKey.SHARE_FETCH, 2, waiting, ShareFetchResponseData.class))))
                .containsExactly("4-4 x1");
        node.shareSettings.offsetReset = new OffsetReset.ByDuration(Duration.ofDays(40_000));
        assertThat(acquired(only(call(request("a", 0).setGroupId("h"))))).containsExactly("0-4 x1");
    }

    @ParameterizedTest
    @CsvSource({"true, false, 4", "true, true, 0", "false, false, 0"})
    void onlyAWorkQueueBeginsAtTheLogStartByDefault(boolean queue, boolean latestIsSet, long ready) {
        node.shareSettings.queue = queue ? keyOrder() : QueueSettings.NONE;
        node.shareSettings.offsetReset = new OffsetReset.Latest();
        node.shareSettings.hasOffsetReset = latestIsSet;
        produce(4);

        var figures = node.sharePartitions.inspect("g", node.partition("t", 0)).join();

        assertThat(figures.ready()).isEqualTo(ready);
    }

    /// Otherwise the next leader would begin at the log's end, after the delivered records.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewGroupGetsNoRecordBeforeItsStartIsStored(boolean queue) {
        node.shareSettings.queue = queue ? keyOrder() : QueueSettings.NONE;
        node.shareSettings.offsetReset = new OffsetReset.Latest();
        node.shareSettings.hasOffsetReset = true;
        node.shareState.failWrites(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(acquired(only(call(request("a", 0).setMaxWaitMs(0))))).isEmpty();
        Await.until("the first write", () -> node.shareState.failedWrites() > 0);
        produce(1);

        // Other writes are given up after ten attempts.
        Await.until("eleven writes", () -> node.shareState.failedWrites() > 10 || queue);
        assertThat(call(request("a", 1).setMaxWaitMs(200)).responses()).isEmpty();

        node.shareState.failWrites(Errors.NONE);
        assertThat(fetch("a", 2)).containsExactly("0-0 x1");
        assertThat(node.shareState.startOffset("g", topicId)).isZero();
    }

    @Test
    void waitsForACoordinatorThatCannotBeHad() {
        produce(1);
        node.shareState.fail(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(acquired(only(call(request("a", 0).setMaxWaitMs(100))))).isEmpty();
        node.shareState.fail(Errors.NONE);
        assertThat(fetch("a", 1)).containsExactly("0-0 x1");
        node.shareState.fail(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(acknowledge("a", 2, 0, 0, 1)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        node.shareState.fail(Errors.NONE);
        assertThat(acknowledge("a", 3, 0, 0, 1)).as("it is still the member's").isEqualTo(Errors.NONE);
    }

    @Test
    void aMemberThatRenewsItsLocksFetchesNothing() {
        produce(1);
        assertThat(fetch("a", 0)).containsExactly("0-0 x1");
        assertThat(error(request("a", 1, acknowledge(0, 0, 4)).setIsRenewAck(true)))
                .isEqualTo(Errors.INVALID_REQUEST);
        var renewal = request("a", 1, acknowledge(0, 0, 4))
                .setIsRenewAck(true)
                .setMaxWaitMs(0)
                .setMinBytes(0)
                .setMaxBytes(0)
                .setMaxRecords(0);
        assertThat(only(call(renewal)).acknowledgeErrorCode()).isZero();
        assertThat(only(call(request("a", 2, acknowledge(0, 0, 4)).setMaxWaitMs(0)))
                        .acknowledgeErrorCode())
                .as("the request does not say that it renews")
                .isEqualTo(Errors.INVALID_REQUEST.code());
    }

    @Test
    void whatAGroupGivesUpIsKept() {
        node.letters.isWanted = true;
        node.shareSettings.deliveryCountLimit = 2;
        produce(3);
        assertThat(fetch("a", 0)).containsExactly("0-2 x1");
        assertThat(acknowledge("a", 1, 1, 1, 3)).isEqualTo(Errors.NONE);
        Await.whileTrue(() -> node.letters.kept().isEmpty());
        assertThat(acknowledge("a", 2, 2, 2, 1)).isEqualTo(Errors.NONE);
        assertThat(acknowledge("a", 3, 0, 0, 2)).isEqualTo(Errors.NONE);
        // Only now, or the first lock could expire before those acknowledgements.
        node.shareSettings.recordLockDurationMs = 300;
        assertThat(fetch("a", 4)).containsExactly("0-0 x2");
        produce(1);
        // until its last lock has run out
        Await.whileTrue(() -> node.shareState.startOffset("g", topicId) < 3);
        assertThat(node.letters.kept())
                .containsExactly(new DeadRecords(1, 1, 1, true), new DeadRecords(0, 0, 2, false));
        assertThat(fetch("a", 5)).containsExactly("3-3 x1");
    }

    private static QueueSettings keyOrder() {
        return new QueueSettings(false, QueueSettings.NONE.backoff(), 0, false, true, HeaderFilter.ALL);
    }

    private void produceWithKey(int key, int count) {
        var batch = new BatchBuilder();
        for (int i = 0; i < count; i++) {
            batch.append(1000, new byte[] {(byte) key}, new byte[1]);
        }
        produce(batch.build());
    }

    @Test
    void aFailingKeyIsParkedFromLevel13On() {
        var backoff = new QueueSettings.Backoff(3_600_000, 3_600_000, 1, 0);
        node.shareSettings.queue = new QueueSettings(false, backoff, 0, false, true, HeaderFilter.ALL);
        node.shareSettings.level = MoldauVersion.LEVEL_12;
        produceWithKey(1, 1);
        assertThat(fetch("a", 0)).containsExactly("0-0 x1");
        assertThat(acknowledge("a", 1, 0, 0, 2)).isEqualTo(Errors.NONE);
        produceWithKey(1, 11_999);
        produceWithKey(2, 1);

        assertThat(figures().ready()).isPositive();
        assertThat(figures().blocked()).isLessThan(10_000);
        assertThat(node.sharePartitions.parkedKeys()).isZero();

        node.shareSettings.level = MoldauVersion.LEVEL_13;
        Await.until(
                "the end of the log",
                () -> figures().blocked() == 11_999 && figures().ready() == 1);
        assertThat(fetch("a", 2)).containsExactly("12000-12000 x1");
        assertThat(node.sharePartitions.parkedKeys()).isOne();
    }

    private QueueFigures figures() {
        return node.sharePartitions.inspect("g", node.partition("t", 0)).join();
    }

    @Test
    void aQueueWithoutMembersGivesUpItsWindowWhenMemoryIsShort() {
        MemoryShare windows = node.memory.share(MemoryUse.QUEUE_WINDOWS);
        long ofOthers = windows.limit() / 2;
        node.shareSettings.queue = keyOrder();
        produce(600);
        assertThat(fetch("a", 0)).containsExactly("0-499 x1");
        long whole = windows.used();
        windows.reserve(ofOthers);
        node.sharePartitions.reclaimIdleWindows();
        node.sharePartitions.reclaimIdleWindows();
        assertThat(acknowledge("a", 1, 0, 9, 1)).isEqualTo(Errors.NONE);
        assertThat(acknowledge("a", ShareSession.FINAL_EPOCH, 10, 99, 1)).isEqualTo(Errors.NONE);

        node.sharePartitions.reclaimIdleWindows();
        node.sharePartitions.reclaimIdleWindows();
        // Sooner than any unused queue is unloaded.
        Await.until("the release", Duration.ofSeconds(20), () -> windows.used() == ofOthers, () -> "");
        var figures = node.sharePartitions.inspect("g", node.partition("t", 0)).join();

        assertThat(figures.ready()).isEqualTo(500);
        assertThat(windows.used() - ofOthers).isLessThan(whole / 50);
        assertThat(fetch("b", 0).getFirst()).startsWith("100-").endsWith("x2");
        Await.until("the whole window", () -> node.sharePartitions.inFlight() == 500);
    }

    private void rejectWhileDeadLettersAreBlocked(boolean queue) {
        node.shareSettings.queue = queue ? keyOrder() : QueueSettings.NONE;
        node.letters.isWanted = true;
        node.letters.isBlocked = true;
        produce(3);
        assertThat(fetch("a", 0)).containsExactly("0-2 x1");
        produce(1);
        assertThat(fetch("a", 1, acknowledge(0, 0, 1), acknowledge(1, 1, 3), acknowledge(2, 2, 1)))
                .containsExactly("3-3 x1");
        assertThat(acknowledge("a", 2, 3, 3, 1)).isEqualTo(Errors.NONE);
    }

    private void assertWaitsAndThenGetsItsDeadLetter() {
        var figures = node.sharePartitions.inspect("g", node.partition("t", 0)).join();
        assertThat(figures.inFlight()).isOne();
        assertThat(figures.ready() + figures.dead()).isZero();
        assertThat(node.shareState.startOffset("g", topicId)).isOne();
        // After a failed attempt, a partition without members checks whether its group still exists.
        int attempts = node.letters.blockedAttempts();
        Await.until("more attempts", () -> node.letters.blockedAttempts() >= attempts + 2);
        node.letters.isBlocked = false;
        Await.whileTrue(() -> node.shareState.startOffset("g", topicId) < 4);
        assertThat(node.letters.kept()).containsExactly(new DeadRecords(1, 1, 1, true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBlockedDeadLetterOutlivesItsLeader(boolean queue) {
        rejectWhileDeadLettersAreBlocked(queue);
        changeLeader();
        produce(1);
        assertThat(fetch("a", 3)).containsExactly("4-4 x1");
        assertThat(acknowledge("a", 4, 4, 4, 1)).isEqualTo(Errors.NONE);
        assertWaitsAndThenGetsItsDeadLetter();
    }

    @Test
    void aBlockedDeadLetterDoesNotHoldUpAChangeOfSettings() {
        rejectWhileDeadLettersAreBlocked(false);
        node.shareSettings.queue = keyOrder();
        assertWaitsAndThenGetsItsDeadLetter();
    }

    @Test
    void aBlockedDeadLetterOutlivesTheLastMember() {
        rejectWhileDeadLettersAreBlocked(false);
        client.close();
        Await.whileTrue(() -> node.shareSessions.size() > 0);
        assertWaitsAndThenGetsItsDeadLetter();
        Await.whileTrue(() -> node.sharePartitions.size() > 0);
    }

    @Test
    void aBlockedDeadLetterEndsWithItsGroup() {
        rejectWhileDeadLettersAreBlocked(false);
        client.close();
        node.shareState.fail(Errors.GROUP_ID_NOT_FOUND);
        Await.whileTrue(() -> node.sharePartitions.size() > 0);
    }

    @Test
    void aConsumerThatRetriesWithoutStateDoesNotFloodTheLog() {
        node.shareState.fail(Errors.GROUP_ID_NOT_FOUND);

        for (int epoch = 0; epoch < 100; epoch++) {
            assertThat(Errors.forCode(only(call(request("a", epoch))).errorCode()))
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }

        assertThat(node.shareWarnings).hasSize(20).allMatch(it -> it.startsWith("No share state group="));
    }

    @Test
    void errorsOfPartitionsAreToldAtOnce() {
        var unknown = request("a", 0);
        unknown.topics().getFirst().setTopicId(new Uuid(1, 2));
        assertThat(Errors.forCode(only(call(unknown)).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        var missing = request("a", 0);
        missing.topics().getFirst().partitions().getFirst().setPartitionIndex(7);
        assertThat(Errors.forCode(only(call(missing)).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void onlyTheFirstAnswerOfASessionNamesPartitionsWithoutNews() {
        assertThat(only(call(request("a", 0).setMaxWaitMs(0))).errorCode()).isZero();
        assertThat(call(request("a", 1).setMaxWaitMs(0)).responses()).isEmpty();
    }

    @Test
    void nothingIsServedOnceShareGroupsAreSwitchedOff() {
        produce(1);
        assertThat(fetch("a", 0)).containsExactly("0-0 x1");
        node.shareVersion(0);
        assertThat(acknowledge("a", 1, 0, 0, 1)).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(call(request("b", 0)).errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
    }
}
