package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.replica.fetch.ExpiredTag;
import io.moldau.common.Errors;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsTopic;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import io.moldau.wire.protocol.ApiKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ListOffsets for the compaction point of a log with three records in its active segment.
class CompactionPointRequestTest {

    private static final int BROKER = PartitionClient.DEBUGGING_REPLICA_ID;
    private static final int CONSUMER = -1;

    @TempDir
    private Path directory;

    private DataNode node;
    private RawClient client;
    private PartitionLog log;
    private int epoch;

    @BeforeEach
    void start() throws Exception {
        node = new DataNode(directory);
        node.createTopic("t", 1);
        client = new RawClient(node.address());
        log = node.partition("t", 0).log();
        epoch = node.partition("t", 0).leaderEpoch();
        log.appendAsLeader(DataApisTest.batch(0, 3), epoch, AppendOrigin.CLIENT, 0);
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    @Test
    void anotherLeaderEpochIsRefused() {
        assertThat(request(BROKER, epoch, 0).errorCode()).isZero();
        assertThat(request(BROKER, epoch + 1, 0).errorCode()).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH.code());
        assertThat(request(BROKER, epoch - 1, 2).errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
        assertThat(log.view().activeSegmentBaseOffset()).isZero();
    }

    @Test
    void aRepairRollsTheSegmentThatMustBeCompacted() {
        assertThat(request(BROKER, epoch, 2).offset()).isZero();
        assertThat(log.view().activeSegmentBaseOffset()).isEqualTo(3);
    }

    @Test
    void aLogThatWasCopiedWithoutTheTombstonesNeedsNoCompaction() {
        log.raiseExpiredBelow(2);

        assertThat(request(BROKER, epoch, 2).offset()).isEqualTo(2);
        assertThat(log.view().activeSegmentBaseOffset()).isZero();
    }

    @Test
    void neitherAConsumerNorAnOffsetAboveTheLogStartsACompaction() {
        assertThat(request(CONSUMER, epoch, 2).errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(request(BROKER, epoch, 4).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
        assertThat(log.view().activeSegmentBaseOffset()).isZero();
    }

    private ListOffsetsPartitionResponse request(int replicaId, int leaderEpoch, long expiredBelow) {
        var partition =
                new ListOffsetsPartition().setCurrentLeaderEpoch(leaderEpoch).setTimestamp(PartitionClient.COMPACTED);
        ExpiredTag.put(partition, expiredBelow);
        var request = new ListOffsetsRequestData()
                .setReplicaId(replicaId)
                .setTopics(List.of(new ListOffsetsTopic().setName("t").setPartitions(List.of(partition))));
        return client.call(ApiKey.LIST_OFFSETS, 7, request, ListOffsetsResponseData.class)
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }
}
