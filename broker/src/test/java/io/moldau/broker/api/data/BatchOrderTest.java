package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.TopicSettings;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.append.AppendOrigin;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.ControlRecord.EndTransaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A producer's first batch in a log is rejected while later ones are in flight.
class BatchOrderTest {

    private static final long PRODUCER = 7;
    private static final int MAX_MESSAGE_BYTES = 200;

    /// Longer than a rejection is remembered by its producer id alone.
    private static final Duration LATE = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final MockTime time = new MockTime();
    private DataNode node;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        node = DataNode.withClock(directory, time);
        client = new RawClient(node.address());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void lateBatchesWaitForOneThatCameBeforeItsTopic(int first) {
        assertThat(produce(first)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        createTopic();

        assertLateBatchesWaitFor(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void lateBatchesWaitForOneThatLackedReplicas(int first) {
        createTopic();
        node.change("t", 0, DataApisTest.registered(List.of(1, 2), List.of(1), 1, 0, 1));
        assertThat(produce(first)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        node.change("t", 0, DataApisTest.registered(List.of(1), List.of(1), 1, 0, 2));

        assertLateBatchesWaitFor(first);
    }

    @Test
    void lateBatchesWaitForOneThatNamedTheIdOfADeletedTopic() {
        Uuid deleted = createTopic();
        node.trashTopic(deleted);
        createTopic();
        assertThat(produce(13, new TopicProduceData().setTopicId(deleted), 0, batch(0, 1)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);

        assertLateBatchesWaitFor(0);
    }

    @Test
    void lateBatchesWaitForTheSmallerPartsOfOneThatWasTooLarge() {
        createTopic();
        assertThat(produce(0, batch(0, MAX_MESSAGE_BYTES))).isEqualTo(Errors.MESSAGE_TOO_LARGE);

        assertLateBatchesWaitFor(0);
    }

    @Test
    void lateBatchesWaitForOneThatWasCorrupt() {
        createTopic();
        ByteBuffer corrupt = batch(0, 1);
        corrupt.put(corrupt.limit() - 2, (byte) 1);
        assertThat(produce(0, corrupt)).isEqualTo(Errors.CORRUPT_MESSAGE);

        assertLateBatchesWaitFor(0);
    }

    /// For 5 s, a rejection in one partition costs a producer a retry wherever it is not known.
    @Test
    void batchesInFlightStayInOrderWhenTheWaitOfTheirProducerEnds() {
        createTopic();
        assertThat(produce(5, batch(0, 1))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(produce(100)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        assertLateBatchesWaitFor(100);
    }

    @Test
    void aPartitionThatKeepsRejectingAProducerDoesNotBlockItInAnother() {
        createTopic();
        assertThat(produce(5, batch(0, 1))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(produce(100)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(produce(5, batch(0, 1))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(produce(100)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest(name = "the replica has moved here: {0}")
    @ValueSource(booleans = {false, true})
    void batchesWaitForOneThatWentToThePreviousLeader(boolean moved) {
        introduce("apache-kafka-java");
        failOver(moved ? List.of(1) : List.of(1, 2));

        assertLateBatchesWaitFor(0);
    }

    @Test
    void aNewLeaderAcceptsAnyFirstBatchOfOtherClients() {
        introduce("librdkafka");
        failOver(List.of(1, 2));

        assertThat(produce(100)).isEqualTo(Errors.NONE);
    }

    @Test
    void anUnknownProducerNeedsARetryOnlyAtANewLeader() {
        introduce("apache-kafka-java");
        failOver(List.of(1, 2));
        time.advance(Duration.ofMinutes(10));

        assertThat(produce(100)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"librdkafka, UNKNOWN_PRODUCER_ID", "apache-kafka-java, OUT_OF_ORDER_SEQUENCE_NUMBER"})
    void aGapAfterOnlyAMarkerGetsAnErrorFromWhichTheClientRecovers(String software, Errors error) {
        introduce(software);
        createTopic();
        var partition = node.partition("t", 0);
        for (int markers = 0; markers < 2; markers++) {
            var marker = ControlRecord.endTransactionBatch(PRODUCER, (short) 0, 1L, new EndTransaction(true, 1));
            partition.log().appendAsLeader(marker, partition.leaderEpoch(), AppendOrigin.TRANSACTION_MARKER, 1L);
        }
        partition.log().setHighWatermark(1);
        partition.log().advanceLogStartOffset(1);

        assertThat(produce(7)).isEqualTo(error);
    }

    private void introduce(String software) {
        var request =
                new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1");
        client.call(ApiKey.API_VERSIONS, 3, request, ApiVersionsResponseData.class);
    }

    private void failOver(List<Integer> replicas) {
        createTopic();
        node.change("t", 0, DataApisTest.registered(List.of(1, 2), List.of(1, 2), 2, 1));
        var settings = new TopicSettings(LogConfig.DEFAULTS, 1);
        node.change("t", 0, DataApisTest.registered(replicas, List.of(1), 1, 2), settings);
    }

    @Test
    void aProducerThatGaveUpTheRejectedBatchNeedsOneRetry() {
        createTopic();
        assertThat(produce(0, batch(0, MAX_MESSAGE_BYTES))).isEqualTo(Errors.MESSAGE_TOO_LARGE);

        assertThat(produce(1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(produce(1)).isEqualTo(Errors.NONE);
    }

    @Test
    void aRejectionDoesNotConcernOtherPartitionsLater() {
        createTopic();
        assertThat(produce(5, batch(0, 1))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        time.advance(LATE);

        assertThat(produce(100)).isEqualTo(Errors.NONE);
    }

    @Test
    void aKnownProducerGetsTheErrorOfAGapBehindALargeBatch() {
        createTopic();
        assertThat(produce(0)).isEqualTo(Errors.NONE);
        assertThat(produce(0, batch(1, MAX_MESSAGE_BYTES))).isEqualTo(Errors.MESSAGE_TOO_LARGE);

        assertThat(produce(2)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    private void assertLateBatchesWaitFor(int first) {
        for (int sequence = first + 1; sequence <= first + 2; sequence++) {
            time.advance(LATE);
            assertThat(produce(sequence)).as("sequence %d", sequence).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        for (int sequence = first; sequence <= first + 2; sequence++) {
            assertThat(produce(sequence)).as("the retry of %d", sequence).isEqualTo(Errors.NONE);
        }
        assertThat(node.partition("t", 0).logEndOffset()).isEqualTo(3);
    }

    private Uuid createTopic() {
        LogConfig config = LogConfig.DEFAULTS.toBuilder()
                .maxMessageBytes(MAX_MESSAGE_BYTES)
                .build();
        return node.createTopic("t", 1, new TopicSettings(config, 2));
    }

    private ByteBuffer batch(int sequence, int valueBytes) {
        return new BatchBuilder()
                .producer(PRODUCER, (short) 0, sequence)
                .append(time.milliseconds(), null, new byte[valueBytes])
                .build();
    }

    private Errors produce(int sequence) {
        return produce(0, batch(sequence, 1));
    }

    private Errors produce(int partition, ByteBuffer batch) {
        return produce(9, new TopicProduceData().setName("t"), partition, batch);
    }

    private Errors produce(int version, TopicProduceData topic, int partition, ByteBuffer batch) {
        var data = new PartitionProduceData().setIndex(partition).setRecords(HeapRecords.of(batch));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(30_000)
                .setTopicData(List.of(topic.setPartitionData(List.of(data))));
        var response = client.call(ApiKey.PRODUCE, version, request, ProduceResponseData.class);
        return Errors.forCode(
                response.responses().getFirst().partitionResponses().getFirst().errorCode());
    }
}
