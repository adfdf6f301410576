package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.client.RawClient;
import io.moldau.testing.Await;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;

/// Writes and reads single records in topics that node 1 leads and nodes 2 and 3 follow.
final class RawRecords {
    static final int BYTES = 1024;

    /// The last that names topics.
    private static final short VERSION = 12;

    private RawRecords() {}

    /// Returns when every partition has a record.
    static void createTopic(ClusterProcesses cluster, RawClient leader, String name, int partitions) throws Exception {
        var replicas = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(Function.identity(), _ -> List.of(1, 2, 3)));
        cluster.view()
                .admin()
                .createTopics(List.of(new NewTopic(name, replicas)))
                .all()
                .get();
        for (int partition : replicas.keySet()) {
            Await.until("a record in " + name, () -> tryProduce(leader, name, partition) == Errors.NONE);
        }
    }

    static void produce(RawClient leader, String topic, int partition) throws IOException {
        assertThat(tryProduce(leader, topic, partition)).isEqualTo(Errors.NONE);
    }

    private static Errors tryProduce(RawClient leader, String topic, int partition) throws IOException {
        var batch = new BatchBuilder()
                .append(System.currentTimeMillis(), null, new byte[BYTES])
                .build();
        var data = new ProduceRequestData.TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(HeapRecords.of(batch))));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(15_000)
                .setTopicData(List.of(data));
        var response = leader.call(ApiKey.PRODUCE, VERSION, request, ProduceResponseData.class);
        return Errors.forCode(
                response.responses().getFirst().partitionResponses().getFirst().errorCode());
    }

    /// Reads the first record of partition 0.
    static void fetch(RawClient leader, String topic) throws IOException {
        var data = new FetchRequestData.FetchTopic()
                .setTopic(topic)
                .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(BYTES)));
        var request = new FetchRequestData().setSessionEpoch(-1).setTopics(List.of(data));
        var response = leader.call(ApiKey.FETCH, VERSION, request, FetchResponseData.class);
        assertThat(response.responses().getFirst().partitions().getFirst().records())
                .isNotNull()
                .satisfies(records -> assertThat(records.sizeInBytes()).isGreaterThan(BYTES));
    }
}
