package io.moldau.ops.training;

import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.ops.client.RawClient;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.InitProducerIdRequestData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The requests of a training run, in which node 1 has a topic alone, leads one and follows one. Owned by one thread.
///
/// The JVM stops profiling a method once it has compiled it. So the kinds of request alternate from the start: one
/// that came later would be missing from the profile, and real nodes would have to compile again.
final class TrainingLoad {

    /// So often that the JVM has counted what it goes by when it compiles.
    private static final int ROUNDS = 4_000;

    /// A replicated produce is several requests. Some hundred load its classes and put its branches in the profiles.
    private static final int REPLICATED_EVERY = 10;

    private static final String SINGLE = "single";
    private static final String REPLICATED = "replicated";
    private static final String FOLLOWED = "followed";
    private static final int PARTITIONS_PER_NODE = 2;
    private static final int SMALL_BYTES = 100;
    private static final int LARGE_BYTES = 16 * 1024;

    /// So much leaves by sendfile.
    private static final int DRAINED_BYTES = 200 * 1024;

    private static final int TIMEOUT_MS = 15_000;
    private static final short FETCH_VERSION = ApiKey.FETCH.highestVersion();

    /// The partitions of a topic that one node leads, with the next sequence number of each.
    private static final class Led {
        private final RawClient leader;
        private final Uuid topicId;
        private final List<Integer> partitions;
        private final int[] sequences;

        Led(RawClient leader, Uuid topicId, List<Integer> partitions) {
            this.leader = leader;
            this.topicId = topicId;
            this.partitions = partitions;
            sequences = new int[partitions.size()];
        }
    }

    private final RawClient producer;
    private final RawClient consumer;

    /// @param producer a connection to node 1, as is the other
    TrainingLoad(RawClient producer, RawClient consumer) {
        this.producer = producer;
        this.consumer = consumer;
    }

    /// While node 1 is alone, so that it gets all partitions. Assigning them would load Protobuf's descriptors.
    void createUnreplicatedTopic() throws IOException {
        producer.call(ApiKey.API_VERSIONS, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
        create(producer, SINGLE, 1);
    }

    /// @param peer a connection to node 2
    void run(RawClient peer) throws IOException {
        create(producer, REPLICATED, 3);
        create(peer, FOLLOWED, 3);
        Led single = led(producer, 1, SINGLE);
        Led replicated = led(producer, 1, REPLICATED);
        Led followed = led(peer, 2, FOLLOWED);
        var identity = producer.call(
                ApiKey.INIT_PRODUCER_ID,
                new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(60_000),
                InitProducerIdResponseData.class);
        expectNone("InitProducerId", identity.errorCode());
        for (int round = 0; round < ROUNDS; round++) {
            produce(single, identity, round);
            if (round % REPLICATED_EVERY == 0) {
                // A consumer at the end of the log, which the high watermark wakes.
                sendFetch(replicated, round / REPLICATED_EVERY, LARGE_BYTES);
                produce(replicated, identity, round / REPLICATED_EVERY);
                receiveFetch();
                produce(followed, identity, round / REPLICATED_EVERY);
            }
            sendFetch(single, round / 2, round % 2 == 0 ? DRAINED_BYTES : LARGE_BYTES);
            receiveFetch();
        }
    }

    /// The node that is asked responds when it knows the topic.
    private static void create(RawClient node, String name, int replicas) throws IOException {
        var topic = new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(replicas * PARTITIONS_PER_NODE)
                .setReplicationFactor((short) replicas);
        var created = node.call(
                ApiKey.CREATE_TOPICS,
                new CreateTopicsRequestData().setTopics(List.of(topic)).setTimeoutMs(TIMEOUT_MS),
                CreateTopicsResponseData.class);
        expectNone("CreateTopics", created.topics().getFirst().errorCode());
    }

    private static Led led(RawClient node, int nodeId, String name) throws IOException {
        var described =
                node.call(ApiKey.METADATA, new MetadataRequestData().setTopics(null), MetadataResponseData.class);
        var topic = described.topics().stream()
                .filter(one -> name.equals(one.name()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The node does not know the topic it created."));
        List<Integer> partitions = topic.partitions().stream()
                .filter(partition -> partition.leaderId() == nodeId)
                .map(partition -> partition.partitionIndex())
                .toList();
        if (partitions.isEmpty()) {
            throw new IllegalStateException("Node " + nodeId + " leads no partition of " + name + ".");
        }
        expectNone("ListOffsets", listOffsets(node, name, partitions.getFirst()));
        return new Led(node, topic.topicId(), partitions);
    }

    /// Returns the error code.
    private static short listOffsets(RawClient leader, String name, int index) throws IOException {
        var partition = new ListOffsetsRequestData.ListOffsetsPartition()
                .setPartitionIndex(index)
                .setTimestamp(-1);
        var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(name).setPartitions(List.of(partition));
        var response = leader.call(
                ApiKey.LIST_OFFSETS,
                new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic)),
                ListOffsetsResponseData.class);
        return response.topics().getFirst().partitions().getFirst().errorCode();
    }

    /// Writes one record to the first partition, and in some rounds a small one to each of the others.
    private static void produce(Led topic, InitProducerIdResponseData identity, int round) throws IOException {
        List<ProduceRequestData.PartitionProduceData> partitions = new ArrayList<>();
        for (int partition = 0; partition < (round % 5 == 0 ? topic.partitions.size() : 1); partition++) {
            var builder = new BatchBuilder();
            if (round % 2 == 0) {
                builder.producer(identity.producerId(), identity.producerEpoch(), topic.sequences[partition]++);
            }
            var value = new byte[partition == 0 && round % 3 == 0 ? LARGE_BYTES : SMALL_BYTES];
            var batch = builder.append(1_700_000_000_000L + round, null, value).build();
            partitions.add(new ProduceRequestData.PartitionProduceData()
                    .setIndex(topic.partitions.get(partition))
                    .setRecords(HeapRecords.of(batch)));
        }
        var data = new ProduceRequestData.TopicProduceData()
                .setTopicId(topic.topicId)
                .setPartitionData(partitions);
        var response = topic.leader.call(
                ApiKey.PRODUCE,
                new ProduceRequestData()
                        .setAcks((short) -1)
                        .setTimeoutMs(TIMEOUT_MS)
                        .setTopicData(List.of(data)),
                ProduceResponseData.class);
        for (var partition : response.responses().getFirst().partitionResponses()) {
            expectNone("Produce", partition.errorCode());
        }
    }

    private void sendFetch(Led topic, long offset, int maxBytes) throws IOException {
        var partition = new FetchRequestData.FetchPartition()
                .setPartition(topic.partitions.getFirst())
                .setFetchOffset(offset)
                .setPartitionMaxBytes(maxBytes);
        var data = new FetchRequestData.FetchTopic().setTopicId(topic.topicId).setPartitions(List.of(partition));
        var request = new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxBytes(maxBytes)
                .setSessionEpoch(-1)
                .setTopics(List.of(data));
        consumer.send(ApiKey.FETCH, FETCH_VERSION, request);
    }

    private void receiveFetch() throws IOException {
        var response = consumer.receive(ApiKey.FETCH, FETCH_VERSION, FetchResponseData.class);
        expectNone(
                "Fetch", response.responses().getFirst().partitions().getFirst().errorCode());
    }

    private static void expectNone(String api, short code) {
        if (code != Errors.NONE.code()) {
            throw new IllegalStateException(api + " failed with " + Errors.forCode(code) + ".");
        }
    }
}
