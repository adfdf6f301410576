package io.moldau.ops.limits;

import io.moldau.broker.api.data.RawClient;
import io.moldau.common.Errors;
import io.moldau.testing.Await;
import io.moldau.wire.message.ConsumerGroupHeartbeatRequestData;
import io.moldau.wire.message.ConsumerGroupHeartbeatResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.message.InitProducerIdRequestData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.BatchBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/// Something that a client can make a node keep more and more of.
enum Growth {
    PRODUCER_STATES("producer states (one producer in one partition)") {
        @Override
        Step add(RawClient client, int step) {
            return pipelined(
                    client,
                    step,
                    20,
                    PARTITIONS_OF_TOPIC,
                    ApiKey.PRODUCE,
                    9,
                    id -> produce(TOPIC, PARTITIONS_OF_TOPIC, id),
                    ProduceResponseData.class,
                    Growth::appended);
        }
    },
    PARTITIONS("partitions, each with a record") {
        @Override
        Step add(RawClient client, int step) {
            String topic = "partitions-" + step;
            if (create(client, topic, 250) != Errors.NONE.code()) {
                return new Step(250, 0);
            }
            fill(client, topic, 250);
            return new Step(250, 250);
        }
    },
    SEGMENTS("segments (`segment.ms=1`)") {
        @Override
        Step add(RawClient client, int step) {
            if (step == 0) {
                create(
                        client,
                        ROLLING,
                        ROLLING_PARTITIONS,
                        new CreateTopicsRequestData.CreatableTopicConfig()
                                .setName("segment.ms")
                                .setValue("1"));
            }
            // The time of a record counts for the age of a segment.
            Await.pass(Duration.ofMillis(2));
            fill(client, ROLLING, ROLLING_PARTITIONS);
            return new Step(ROLLING_PARTITIONS, 0);
        }
    },
    SETTINGS("settings of groups, one each") {
        @Override
        Step add(RawClient client, int step) {
            var request = new IncrementalAlterConfigsRequestData();
            for (int i = 0; i < 250; i++) {
                request.resources()
                        .add(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                .setResourceType((byte) 32)
                                .setResourceName("configured-" + step + "-" + i)
                                .setConfigs(List.of(new IncrementalAlterConfigsRequestData.AlterableConfig()
                                        .setName("consumer.session.timeout.ms")
                                        .setValue("50000"))));
            }
            var response = client.call(
                    ApiKey.INCREMENTAL_ALTER_CONFIGS, 1, request, IncrementalAlterConfigsResponseData.class);
            return new Step(250, (int) response.responses().stream()
                    .filter(it -> it.errorCode() == 0)
                    .count());
        }
    },
    OFFSETS("committed offsets, 100 to a group") {
        @Override
        Step add(RawClient client, int step) {
            return pipelined(
                    client,
                    step,
                    20,
                    PARTITIONS_OF_TOPIC,
                    ApiKey.OFFSET_COMMIT,
                    8,
                    id -> commit("offsets-" + id, PARTITIONS_OF_TOPIC),
                    OffsetCommitResponseData.class,
                    Growth::committed);
        }
    },
    CLASSIC_GROUPS("classic groups with one member") {
        @Override
        Step add(RawClient client, int step) {
            return pipelined(
                    client,
                    step,
                    80,
                    1,
                    ApiKey.JOIN_GROUP,
                    3,
                    id -> new JoinGroupRequestData()
                            .setGroupId("classic-" + id)
                            .setProtocolType("connect")
                            .setSessionTimeoutMs(1_800_000)
                            .setRebalanceTimeoutMs(1_800_000)
                            .setProtocols(List.of(new JoinGroupRequestData.JoinGroupRequestProtocol()
                                    .setName("range")
                                    .setMetadata(new byte[50]))),
                    JoinGroupResponseData.class,
                    response -> response.errorCode() == 0 ? 1 : 0);
        }
    },
    CONSUMER_GROUPS("consumer groups with one member and 100 partitions") {
        @Override
        Step add(RawClient client, int step) {
            return pipelined(
                    client,
                    step,
                    20,
                    1,
                    ApiKey.CONSUMER_GROUP_HEARTBEAT,
                    1,
                    id -> new ConsumerGroupHeartbeatRequestData()
                            .setGroupId("consumer-" + id)
                            .setMemberId("member-of-" + id)
                            .setRebalanceTimeoutMs(1_800_000)
                            .setSubscribedTopicNames(List.of(TOPIC))
                            .setTopicPartitions(List.of()),
                    ConsumerGroupHeartbeatResponseData.class,
                    response -> response.errorCode() == 0 ? 1 : 0);
        }
    },
    /// Short ids are packed so tightly that ten times their limit would be about a hundred million requests.
    TRANSACTIONS("transactional ids of over 200 characters") {
        @Override
        Step add(RawClient client, int step) {
            return pipelined(
                    client,
                    step,
                    80,
                    1,
                    ApiKey.INIT_PRODUCER_ID,
                    4,
                    id -> init("transactional-" + id + "-" + "x".repeat(200)),
                    InitProducerIdResponseData.class,
                    response -> response.errorCode() == 0 ? 1 : 0);
        }
    },
    FETCH_SESSIONS("partitions in fetch sessions, 1,000 to a session") {
        @Override
        Step add(RawClient client, int step) {
            return pipelined(
                    client,
                    step,
                    1,
                    1000,
                    ApiKey.FETCH,
                    12,
                    _ -> fetch(1000),
                    FetchResponseData.class,
                    response -> response.sessionId() == 0 ? 0 : 1000);
        }
    };

    /// Exists before anything grows.
    static final String TOPIC = "events";

    static final int PARTITIONS_OF_TOPIC = 100;

    static final String ROLLING = "rolling";
    private static final int ROLLING_PARTITIONS = 100;

    /// How many were asked for in one step, and how many of them the node accepted.
    record Step(int tried, int accepted) {}

    final String title;

    Growth(String title) {
        this.title = title;
    }

    /// @param step a new number with each call
    abstract Step add(RawClient client, int step);

    private static <R extends Message> Step pipelined(
            RawClient client,
            int step,
            int requests,
            int each,
            ApiKey api,
            int version,
            IntFunction<Message> request,
            Class<R> type,
            ToIntFunction<R> accepted) {
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < requests; i++) {
            ids.add(client.send(api, version, request.apply(step * requests + i)));
        }
        return new Step(
                requests * each,
                ids.stream()
                        .mapToInt(id -> accepted.applyAsInt(client.receive(api, version, id, type)))
                        .sum());
    }

    static short create(
            RawClient client, String topic, int partitions, CreateTopicsRequestData.CreatableTopicConfig... settings) {
        var request = new CreateTopicsRequestData()
                .setTimeoutMs(20_000)
                .setTopics(List.of(new CreateTopicsRequestData.CreatableTopic()
                        .setName(topic)
                        .setNumPartitions(partitions)
                        .setConfigs(List.of(settings))
                        .setReplicationFactor((short) 1)));
        return client.call(ApiKey.CREATE_TOPICS, 7, request, CreateTopicsResponseData.class)
                .topics()
                .getFirst()
                .errorCode();
    }

    /// Writes a record without a producer id to each partition.
    static void fill(RawClient client, String topic, int partitions) {
        StrainedNode.await(
                "records in " + topic,
                () -> appended(client.call(
                                ApiKey.PRODUCE, 9, produce(topic, partitions, -1), ProduceResponseData.class))
                        == partitions);
    }

    static ProduceRequestData produce(String topic, int partitions, long producerId) {
        var builder = new BatchBuilder();
        if (producerId >= 0) {
            builder.producer(producerId, (short) 0, 0);
        }
        var batch =
                builder.append(System.currentTimeMillis(), null, new byte[1]).build();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        var data = IntStream.range(0, partitions)
                .mapToObj(index -> new ProduceRequestData.PartitionProduceData()
                        .setIndex(index)
                        .setRecords(HeapRecords.of(bytes)))
                .toList();
        return new ProduceRequestData()
                .setAcks((short) 1)
                .setTimeoutMs(20_000)
                .setTopicData(List.of(
                        new ProduceRequestData.TopicProduceData().setName(topic).setPartitionData(data)));
    }

    static int appended(ProduceResponseData response) {
        return (int) response.responses().getFirst().partitionResponses().stream()
                .filter(it -> it.errorCode() == 0)
                .count();
    }

    static OffsetCommitRequestData commit(String group, int partitions) {
        var offsets = IntStream.range(0, partitions)
                .mapToObj(index -> new OffsetCommitRequestData.OffsetCommitRequestPartition()
                        .setPartitionIndex(index)
                        .setCommittedOffset(1))
                .toList();
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(offsets)));
    }

    static int committed(OffsetCommitResponseData response) {
        return (int) response.topics().getFirst().partitions().stream()
                .filter(it -> it.errorCode() == 0)
                .count();
    }

    static InitProducerIdRequestData init(String transactionalId) {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(60_000);
    }

    static FetchRequestData fetch(int partitions) {
        var wanted = IntStream.range(0, partitions)
                .mapToObj(index -> new FetchRequestData.FetchPartition()
                        .setPartition(index)
                        .setPartitionMaxBytes(1))
                .toList();
        return new FetchRequestData()
                .setSessionEpoch(0)
                .setMaxBytes(1)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(TOPIC).setPartitions(wanted)));
    }
}
