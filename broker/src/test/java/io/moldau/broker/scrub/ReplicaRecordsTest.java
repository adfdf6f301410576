package io.moldau.broker.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.TestMetadata;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.scrub.Damage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import io.moldau.wire.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 has dropped tombstones below offset 5, and repairs its first batch from broker 2.
class ReplicaRecordsTest {

    private final MockTime time = new MockTime();
    private final LogFixture fixture = new LogFixture(new SimulatedStorage(time, new Random(1)), Path.of("/data"), time)
            .config(LogConfig.DEFAULTS.toBuilder().compact(true).build());
    private final TestMetadata metadata = new TestMetadata()
            .broker(1, false, "PLAINTEXT")
            .broker(2, false, "PLAINTEXT")
            .topic("t")
            .partition("t", 0, 1, List.of(1, 2), List.of(1, 2))
            .publish();
    private PartitionLog log;
    private long sourceEnd = 5;
    private int sourceEpoch = LogFixture.EPOCH;

    @BeforeEach
    void dropTombstones() {
        var topic = Objects.requireNonNull(metadata.cache().image().topics().topic("t"));
        log = fixture.log(new TopicIdPartition(topic.id(), new TopicPartition("t", 0)));
        log.appendAsLeader(fixture.batch(5), LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
        log.raiseExpiredBelow(5);
    }

    @AfterEach
    void close() {
        fixture.dirs().close();
    }

    @ParameterizedTest
    @CsvSource({"NONE, 5", "UNSUPPORTED_VERSION, -1"})
    void aSourceThatHasCompactedAsFarOrRunsAnEarlierReleaseIsUsed(Errors error, long point) {
        assertThat(fetch(error, point)).isEqualTo(LogFixture.bytes(log, 0, 5));
    }

    @Test
    void aSourceThatHasCompactedLessHasTheLogCopiedAgain() {
        assertThatThrownBy(() -> fetch(Errors.NONE, 4)).hasMessageContaining("could bring deleted keys back");
        assertThat(log.isOutdated()).isTrue();
    }

    @Test
    void aSourceThatFailsToReportItsCompactionPointOnlyDelaysTheRepair() {
        assertThatThrownBy(() -> fetch(Errors.FENCED_LEADER_EPOCH, -1))
                .hasMessageContaining("did not report its compaction point");
        assertThat(log.isOutdated()).isFalse();
    }

    @Test
    void aBrokerThatIsStartingDoesNotConcludeThatNoReplicaHasTheRecords() {
        sourceEnd = 0;
        metadata.broker(1, true, "PLAINTEXT")
                .partition("t", 0, 1, List.of(1, 2), List.of(1))
                .publish();

        assertThatThrownBy(() -> fetch(Errors.NONE, 5)).hasMessageContaining("has not joined the cluster");
    }

    @Test
    void aReplicaThatIsOfflineMayHaveTheRecordsUntilItIsReassigned() {
        metadata.broker(2, true, "PLAINTEXT")
                .partition("t", 0, 1, List.of(1, 2), List.of(1))
                .publish();

        assertThatThrownBy(() -> fetch(Errors.NONE, 5)).hasMessageContaining("broker 2 may have them and is offline");

        metadata.partition("t", 0, 1, List.of(1), List.of(1)).publish();
        assertThat(fetch(Errors.NONE, 5)).isNull();
    }

    @Test
    void aReplicaOutsideTheIsrIsAwaitedOnlyIfItHasTheRecords() {
        metadata.partition("t", 0, 1, List.of(1, 2), List.of(1)).publish();

        assertThatThrownBy(() -> fetch(Errors.NONE, 5))
                .hasMessageContaining("broker 2 may have them and is not in sync");

        sourceEnd = 0;
        assertThat(fetch(Errors.NONE, 5)).isNull();
    }

    @Test
    void aReplicaThatIsStuckAtLaterCorruptRecordsIsNotAwaited() {
        metadata.partition("t", 0, 1, List.of(1, 2), List.of(1)).publish();
        log.appendAsLeader(fixture.batch(5), LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
        try (var view = Objects.requireNonNull(log.pinSegments())) {
            int size = view.sizeOf(0);
            log.damaged(
                    view, view.segments().getFirst(), List.of(new Damage(0, size / 2, size, 5, 10, "corrupt", false)));
        }

        assertThat(fetch(Errors.NONE, 5)).isNull();
    }

    @Test
    void onlyAReplicaInSyncGetsBatchesOfAnotherEpoch() {
        sourceEpoch++;
        assertThat(fetch(Errors.NONE, 5)).isNotNull();

        metadata.partition("t", 0, 2, List.of(1, 2), List.of(2)).publish();

        assertThatThrownBy(() -> fetch(Errors.NONE, 5)).hasMessageContaining("broker 2 has other leader epochs");
        sourceEpoch--;
        assertThat(fetch(Errors.NONE, 5)).isNotNull();
    }

    @Test
    void aReplicaThatDoesNotRespondMayHaveTheRecords() {
        log.updateConfig(LogConfig.DEFAULTS);
        var client = new PartitionClient(
                (_, _, _, _) -> CompletableFuture.failedFuture(new IOException("connection reset")),
                metadata.cache()::image,
                1_000);

        assertThatThrownBy(() -> new ReplicaRecords(1, client, metadata.cache()::image, 1_000).fetch(log, 0, 5))
                .hasMessageContaining("broker 2 may have them and did not respond");
    }

    private @Nullable ByteBuffer fetch(Errors error, long point) {
        var client = new PartitionClient(
                (_, _, request, _) -> CompletableFuture.completedFuture(new PeerResponse(
                        request instanceof FetchRequestData fetch ? batches(fetch) : listed(error, point),
                        0,
                        () -> {})),
                metadata.cache()::image,
                1_000);
        return new ReplicaRecords(1, client, metadata.cache()::image, 1_000).fetch(log, 0, 5);
    }

    private Message batches(FetchRequestData fetch) {
        long offset = fetch.topics().getFirst().partitions().getFirst().fetchOffset();
        ByteBuffer bytes = LogFixture.bytes(log, offset, sourceEnd);
        if (bytes.hasRemaining()) {
            bytes.putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, sourceEpoch);
        }
        var partition = new FetchResponseData.PartitionData().setRecords(HeapRecords.of(bytes));
        return new FetchResponseData()
                .setResponses(
                        List.of(new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partition))));
    }

    private static Message listed(Errors error, long point) {
        var partition =
                new ListOffsetsPartitionResponse().setErrorCode(error.code()).setOffset(point);
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsTopicResponse().setName("t").setPartitions(List.of(partition))));
    }
}
