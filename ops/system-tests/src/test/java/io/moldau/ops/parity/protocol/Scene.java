package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;

/// What many stories begin with.
final class Scene {

    static final int GROUP = 0;
    static final int TRANSACTION = 1;
    static final int SHARE = 2;

    private Scene() {}

    /// Creates the topic `$name` with the id `$id`. Broker 1 leads its two partitions, and it keeps old records.
    static void topic(Round round) {
        round.alias("id", round.prepare(CREATE_TOPICS, """
                {topics: [{name: '$name', numPartitions: -1, replicationFactor: -1,
                  assignments: [{partitionIndex: 0, brokerIds: $replicas}, {partitionIndex: 1, brokerIds: $replicas}],
                  configs: [{name: 'retention.ms', value: '-1'}, {name: 'max.message.bytes', value: '1000'}]}]}""").get("topicId"));
        round.prepare(LIST_OFFSETS, """
                {replicaId: -1, topics: [{name: '$name',
                  partitions: [{partitionIndex: 0, timestamp: -1}, {partitionIndex: 1, timestamp: -1}]}]}""");
    }

    /// The same with five records in two batches in partition 0.
    static void topicWithRecords(Round round) {
        topic(round);
        round.prepare(PRODUCE, produce(0, "{count: 3, timestamp: 2000}"));
        round.prepare(PRODUCE, produce(0, "{count: 2, timestamp: 1000, codec: 'gzip'}"));
    }

    static String produce(int partition, String batch) {
        return produce("acks: -1", partition, batch);
    }

    static String produce(String fields, int partition, String batch) {
        return """
                {%s, timeoutMs: 60000,
                 topicData: [{name: '$name', topicId: '$id', partitionData: [{index: %d, records: %s}]}]}""".formatted(fields, partition, batch);
    }

    static String fetch(String fields, String partition) {
        return "{%s, topics: [{topic: '$name', topicId: '$id', partitions: [{partitionMaxBytes: 9999, %s}]}]}"
                .formatted(fields, partition);
    }

    /// The same request about a topic or group that does not exist.
    static String unknown(String request) {
        return request.replace("$name", "$name-unknown").replace("$id", "$unknownId");
    }

    /// For both APIs that alter configs.
    static String setting(int resourceType, String resource, String key, String value) {
        return "{resources: [{resourceType: %d, resourceName: '%s', configs: [{name: '%s', value: '%s'}]}]}"
                .formatted(resourceType, resource, key, value);
    }

    /// The same request with further fields at its top level, which replace those of the same name.
    static String with(String request, String fields) {
        return request.substring(0, request.lastIndexOf('}')) + ", " + fields + "}";
    }
}
