package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.TopicSettings;
import io.moldau.broker.request.ProducerSession;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.BadBatches;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.storage.StalledFsyncs;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.message.ProduceResponseData.PartitionProduceResponse;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Produce on a node with one event loop: what it decompresses, and that neither that nor an fsync holds up the loop.
class SlowProduceTest {
    private static final long NOW = 1_000_000;

    @TempDir
    Path directory;

    private final StalledFsyncs fsyncs = new StalledFsyncs();
    private DataNode node;
    private RawClient client;
    private RawClient other;

    @BeforeEach
    void start() throws Exception {
        node = DataNode.withOneLoop(directory, fsyncs.storage(), new MemoryBudget(64 << 20, 128 << 20));
        node.createTopic("t", 1);
        client = new RawClient(node.address());
        other = new RawClient(node.address());
    }

    @AfterEach
    void stop() {
        fsyncs.release();
        client.close();
        other.close();
        node.close();
        assertThat(node.faults.faults()).isEmpty();
        assertThat(node.memory.share(MemoryUse.DECOMPRESSION).used()).isZero();
    }

    private void createTopic(String name, LogConfig.Builder config) {
        node.createTopic(name, 1, new TopicSettings(config.build(), 1));
    }

    private static int send(RawClient by, String topic, int acks, ByteBuffer batch) {
        var data = new PartitionProduceData().setIndex(0).setRecords(HeapRecords.of(batch));
        var request = new ProduceRequestData()
                .setAcks((short) acks)
                .setTimeoutMs(30_000)
                .setTopicData(List.of(new TopicProduceData().setName(topic).setPartitionData(List.of(data))));
        return by.send(ApiKey.PRODUCE, 9, request);
    }

    private static PartitionProduceResponse receive(RawClient by, int id) {
        return by.receive(ApiKey.PRODUCE, 9, id, ProduceResponseData.class)
                .responses()
                .getFirst()
                .partitionResponses()
                .getFirst();
    }

    private static PartitionProduceResponse produce(RawClient by, String topic, ByteBuffer batch) {
        return receive(by, send(by, topic, 1, batch));
    }

    private static ByteBuffer zeros(Compression codec, int bytes) {
        return new BatchBuilder()
                .compression(codec)
                .append(NOW, new byte[1], new byte[bytes])
                .build();
    }

    /// Sends a batch whose header is plausible and too low.
    private boolean isDecompressed(RawClient by) {
        var batch = BadBatches.withMaxTimestamp(BadBatches.valid(Compression.GZIP, NOW, NOW + 9), NOW + 1);
        long offset = produce(by, "t", batch).baseOffset();
        return RecordBatch.at(LogFixture.bytes(node.partition("t", 0).log(), offset, offset + 2))
                        .maxTimestamp()
                == NOW + 9;
    }

    private void sendHonestBatches(RawClient by) {
        for (int i = 0; i < ProducerSession.BATCHES_UNTIL_TRUSTED; i++) {
            assertThat(produce(by, "t", BadBatches.valid(Compression.GZIP, NOW)).errorCode())
                    .isZero();
        }
    }

    @Test
    void aConnectionIsTrustedAfterItsFirstBatchesUnlessAHeaderWasEverWrong() {
        assertThat(isDecompressed(client)).isTrue();
        sendHonestBatches(client);
        assertThat(isDecompressed(client)).isTrue();

        sendHonestBatches(other);
        assertThat(isDecompressed(other)).isFalse();
        var implausible = BadBatches.withCount(BadBatches.valid(Compression.GZIP, NOW), Integer.MAX_VALUE);
        assertThat(produce(other, "t", implausible).errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
        assertThat(isDecompressed(other)).isTrue();
    }

    @Test
    void longDecompressionLeavesTheLoopAndKeepsTheOrder() throws Exception {
        var paused = node.pauseDiskThreads();
        int slow = send(client, "t", 1, zeros(Compression.GZIP, 4 << 20));
        int behind = send(client, "t", -1, zeros(Compression.NONE, 1));
        assertThat(produce(other, "t", zeros(Compression.GZIP, 1000)).baseOffset())
                .isZero();
        paused.countDown();
        assertThat(receive(client, slow).baseOffset()).isEqualTo(1);
        assertThat(receive(client, behind).baseOffset()).isEqualTo(2);
    }

    @Test
    void deferredBatchesWithoutAcksSurviveTheirConnection() throws Exception {
        var paused = node.pauseDiskThreads();
        send(client, "t", 0, zeros(Compression.GZIP, 4 << 20));
        send(client, "t", 0, zeros(Compression.NONE, 1));
        client.socket.shutdownOutput();
        assertThat(client.isClosedByPeer()).isTrue();
        var appended = new CompletableFuture<Errors>();
        node.partition("t", 0).whenHighWatermarkReaches(2, appended::complete);
        paused.countDown();
        assertThat(appended.get()).isEqualTo(Errors.NONE);
    }

    @Test
    void aBatchThatWaitsInTheMailboxKeepsItsMemoryAfterADisconnect() throws Exception {
        var entered = new CountDownLatch(1);
        var released = new CompletableFuture<Boolean>();
        Thread.ofPlatform()
                .start(() -> node.partition("t", 0)
                        .withoutWaiting(
                                () -> {
                                    entered.countDown();
                                    return released.join();
                                },
                                _ -> {}));
        entered.await();
        try {
            send(client, "t", 0, zeros(Compression.NONE, 500_000));
            client.socket.shutdownOutput();
            assertThat(client.isClosedByPeer()).isTrue();
            // The one event loop has finished with that connection when it responds to this one.
            produce(other, "unknown", zeros(Compression.NONE, 1));
            assertThat(node.server().requestMemoryUsed()).isGreaterThan(500_000);
        } finally {
            released.complete(true);
        }
        Await.until("the release", () -> node.server().requestMemoryUsed() < 100_000);
        assertThat(node.partition("t", 0).logEndOffset()).isOne();
    }

    @Test
    void aBatchThatLaterStepsCouldNotDecompressIsRefused() {
        sendHonestBatches(client);
        // One snappy block without framing that claims 16 MiB.
        var batch = ByteBuffer.allocate(900_000)
                .put(BadBatches.valid(Compression.SNAPPY, NOW).limit(RecordBatch.HEADER_SIZE));
        batch.putInt(0x80808008).clear().putInt(RecordBatch.LENGTH_OFFSET, batch.capacity() - RecordBatch.LOG_OVERHEAD);
        var refused = produce(client, "t", BadBatches.withChecksum(batch));
        assertThat(refused.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        assertThat(refused.errorMessage()).contains("MOLDAU_HEAP");
    }

    @Test
    void recompressionFollowsMaxMessageBytesAsFarAsMemoryAllows() {
        createTopic(
                "plain",
                LogConfig.DEFAULTS.toBuilder().compression(Compression.NONE).maxMessageBytes(100 << 20));
        assertThat(produce(client, "plain", zeros(Compression.GZIP, 3 << 20)).errorCode())
                .isZero();
        assertThat(LogFixture.batches(node.partition("plain", 0).log()))
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.compression()).isEqualTo(Compression.NONE);
                    assertThat(it.isCrcValid()).isTrue();
                });
        var refused = produce(client, "plain", zeros(Compression.GZIP, 9 << 20));
        assertThat(refused.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        assertThat(refused.errorMessage()).contains("Recompressing", "MOLDAU_HEAP");
    }

    @Test
    void aResponseBlamesABoundedNumberOfRecords() {
        createTopic("compacted", LogConfig.DEFAULTS.toBuilder().compact(true));
        var keyless = new BatchBuilder();
        for (int i = 0; i < 20_000; i++) {
            keyless.append(NOW, null, new byte[0]);
        }
        assertThat(produce(client, "compacted", keyless.build()).recordErrors()).hasSize(1000);
    }

    @Test
    void metadataGoesOnWhileALogIsDeletedAndATopicOfTheSameNameStartsEmpty() throws Exception {
        produce(client, "t", zeros(Compression.NONE, 1));
        fsyncs.stall();
        node.deleteTopic("t");
        fsyncs.awaitStalled();
        node.createTopic("another", 1);
        assertThat(produce(other, "another", zeros(Compression.NONE, 1)).errorCode())
                .isZero();

        fsyncs.release();
        node.createTopic("t", 1);
        assertThat(produce(client, "t", zeros(Compression.NONE, 1)).baseOffset())
                .isZero();
    }

    @Test
    void aProduceThatWaitsForFollowersNoLongerHoldsRequestMemory() throws Exception {
        var replicas = List.of(1, 2);
        List<Integer> none = List.of();
        node.change(
                "t",
                0,
                new PartitionRegistration(
                        replicas,
                        List.of(Uuid.ZERO, Uuid.ZERO),
                        replicas,
                        none,
                        none,
                        none,
                        none,
                        1,
                        LeaderRecoveryState.RECOVERED,
                        1,
                        1));
        var appended = new CountDownLatch(1);
        node.partition("t", 0).watch(_ -> appended.countDown());
        send(client, "t", -1, zeros(Compression.NONE, 500_000));
        appended.await();
        // The one event loop has finished with the first request when it responds to this one.
        produce(other, "unknown", zeros(Compression.NONE, 1));
        assertThat(node.server().requestMemoryUsed()).isLessThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void flushMessagesDelaysOnlyItsOwnResponse(int acks) throws Exception {
        createTopic("flushed", LogConfig.DEFAULTS.toBuilder().flushMessages(2));
        fsyncs.stall();
        assertThat(produce(client, "flushed", zeros(Compression.NONE, 1)).errorCode())
                .as("not due yet")
                .isZero();
        int waiting = send(client, "flushed", acks, zeros(Compression.NONE, 1));
        fsyncs.awaitStalled();

        assertThat(produce(other, "t", zeros(Compression.NONE, 1)).errorCode()).isZero();
        Partition partition = node.partition("flushed", 0);
        assertThat(partition.highWatermark()).isOne();
        assertThat(client.socket.getInputStream().available()).isZero();

        fsyncs.release();
        assertThat(receive(client, waiting).baseOffset()).isOne();
        assertThat(partition.log().flushedUpTo()).isEqualTo(2);
        assertThat(partition.highWatermark()).isEqualTo(2);
    }
}
