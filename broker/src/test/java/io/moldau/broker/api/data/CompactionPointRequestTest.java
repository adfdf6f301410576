package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.peer.PartitionClient;
import io.moldau.common.Errors;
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

/// ListOffsets for the compaction point of a log.
class CompactionPointRequestTest {

    private static final int BROKER = PartitionClient.DEBUGGING_REPLICA_ID;
    private static final int CONSUMER = -1;

    @TempDir
    private Path directory;

    private DataNode node;
    private RawClient client;
    private int epoch;

    @BeforeEach
    void start() throws Exception {
        node = new DataNode(directory);
        node.createTopic("t", 1);
        client = new RawClient(node.address());
        epoch = node.partition("t", 0).leaderEpoch();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    @Test
    void aBrokerGetsThePointOnlyInThePartitionsLeaderEpoch() {
        assertThat(request(BROKER, epoch).errorCode()).isZero();
        assertThat(request(BROKER, epoch + 1).errorCode()).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH.code());
        assertThat(request(BROKER, epoch - 1).errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
    }

    @Test
    void aConsumerIsRefusedAsByKafka() {
        assertThat(request(CONSUMER, epoch).errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
    }

    private ListOffsetsPartitionResponse request(int replicaId, int leaderEpoch) {
        var partition =
                new ListOffsetsPartition().setCurrentLeaderEpoch(leaderEpoch).setTimestamp(PartitionClient.COMPACTED);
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
