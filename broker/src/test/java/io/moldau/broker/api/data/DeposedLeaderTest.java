package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.log.PartitionCoordinatorLog;
import io.moldau.broker.coordinator.runtime.CoordinatorLog;
import io.moldau.broker.replica.AppendCallback;
import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.replica.FollowerTerm;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionWatcher;
import io.moldau.broker.transaction.MarkerWriter;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.log.AppendOutcome;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.message.WriteTxnMarkersRequestData;
import io.moldau.wire.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import io.moldau.wire.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A thread appends and is descheduled. Meanwhile the replica follows another leader, truncates the record and commits
/// other records at its offset. The thread must not acknowledge it, even if the replica leads again by then.
class DeposedLeaderTest {

    private static final int EPOCH = 5;

    @TempDir
    Path directory;

    private DataNode node;
    private Partition partition;
    private final List<Errors> outcomes = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        node = new DataNode(directory);
        node.createTopic("t", 1);
        lead(1, EPOCH);
        partition = node.partition("t", 0);
    }

    @AfterEach
    void stop() {
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    private void lead(int leader, int epoch) {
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
                        leader,
                        LeaderRecoveryState.RECOVERED,
                        epoch,
                        epoch));
    }

    private void replaceTheLog(boolean leadsAgain) {
        lead(2, EPOCH + 1);
        var term = new FollowerTerm(2, EPOCH + 1);
        partition.truncateAsFollower(term, 0, outcome -> {});
        var others = DataApisTest.batch(1, 3);
        RecordBatch.at(others).setPartitionLeaderEpoch(EPOCH + 1);
        partition.appendAsFollower(term, 0, HeapRecords.of(others), 3, outcome -> {});
        if (leadsAgain) {
            lead(1, EPOCH + 2);
        }
    }

    /// Watchers are called after an append has left the mailbox and before its callback.
    private void replaceTheLogAfterTheNextAppend(boolean leadsAgain) {
        partition.watch(new PartitionWatcher() {
            @Override
            public void partitionChanged(int bytes) {
                partition.unwatch(this);
                replaceTheLog(leadsAgain);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProduceIsNotAcknowledged(boolean leadsAgain) throws Exception {
        replaceTheLogAfterTheNextAppend(leadsAgain);
        var data = new PartitionProduceData().setRecords(HeapRecords.of(DataApisTest.batch(1, 1)));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(30_000)
                .setTopicData(List.of(new TopicProduceData().setName("t").setPartitionData(List.of(data))));

        try (var client = new RawClient(node.address())) {
            var response = client.call(ApiKey.PRODUCE, 9, request, ProduceResponseData.class);
            assertThat(Errors.forCode(response.responses()
                            .getFirst()
                            .partitionResponses()
                            .getFirst()
                            .errorCode()))
                    .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMarkerIsNotAcknowledged(boolean leadsAgain) {
        replaceTheLogAfterTheNextAppend(leadsAgain);
        var time = new MockTime();
        var timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
        var writer = new MarkerWriter(
                node.partitions(), "offsets", (index, end, done) -> {}, time, timer, Runnable::run, 30_000);
        var marker = new WritableTxnMarker()
                .setProducerId(7)
                .setTopics(List.of(new WritableTxnMarkerTopic().setName("t").setPartitionIndexes(List.of(0))));

        writer.write(
                new WriteTxnMarkersRequestData().setMarkers(List.of(marker)),
                response -> outcomes.add(Errors.forCode(response.markers()
                        .getFirst()
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode())));

        assertThat(partition.highWatermark()).isEqualTo(3);
        assertThat(outcomes).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCoordinatorsWriteIsNotCommitted(boolean leadsAgain) {
        replaceTheLogAfterTheNextAppend(leadsAgain);
        var committed = new ArrayList<Boolean>();

        new PartitionCoordinatorLog(node.partitions())
                .append(
                        partition.topicPartition(),
                        EPOCH,
                        DataApisTest.batch(1, 1),
                        new CoordinatorLog.AppendListener() {
                            @Override
                            public void appended(long lastOffset, long highWatermark) {
                                committed.add(highWatermark > lastOffset);
                            }

                            @Override
                            public void rejected(Errors error, String message) {
                                throw new AssertionError(message);
                            }
                        });

        assertThat(committed).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDuplicateIsNotAcknowledged(boolean leadsAgain) {
        var batch = new BatchBuilder()
                .producer(7, (short) 0, 0)
                .append(1, null, new byte[1])
                .build();
        partition.appendAsLeader(HeapRecords.of(batch.duplicate()), AppendTerms.CLIENT_ALL, outcome -> {});

        partition.appendAsLeader(
                HeapRecords.of(batch), AppendTerms.CLIENT_ALL, (AppendCallback.WithEpoch) (outcome, epoch) -> {
                    assertThat(outcome).isInstanceOf(AppendOutcome.Duplicate.class);
                    replaceTheLog(leadsAgain);
                    partition.whenHighWatermarkReaches(epoch, 1, outcomes::add);
                });

        assertThat(outcomes).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aWaitForTheLowWatermarkOfAnEarlierLeadershipFails() {
        replaceTheLog(true);
        partition.whenLowWatermarkReaches(EPOCH, 0, outcomes::add);
        assertThat(outcomes).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aNewEpochWithTheSameLeaderKeepsItsWaits() {
        partition.appendAsLeader(HeapRecords.of(DataApisTest.batch(1, 1)), AppendTerms.CLIENT_ALL, outcome -> {});
        lead(1, EPOCH + 1);
        partition.whenHighWatermarkReaches(EPOCH, 1, outcomes::add);
        assertThat(outcomes).isEmpty();

        node.change(
                "t",
                0,
                new PartitionRegistration(
                        List.of(1),
                        List.of(Uuid.ZERO),
                        List.of(1),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        EPOCH + 2,
                        EPOCH + 2));

        assertThat(outcomes).containsExactly(Errors.NONE);
    }
}
