package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_REPLICA_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TOPIC_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.ELECT_LEADERS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;

import io.moldau.ops.chaos.cluster.NodePlan;
import java.util.List;

/// Topics, their leaders and their directories.
final class TopicStories {

    private TopicStories() {}

    static void metadata(Round round) {
        Scene.topic(round);
        describe(round, "by name", """
                {topics: [{name: '$name'}],
                 includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true}""");
        describe(round, "all topics", round.version(METADATA) == 0 ? "{topics: []}" : "{topics: null}");
        describe(round, "invalid name", "{topics: [{name: '$name/'}]}");
        if (round.version(METADATA) >= 4) {
            describe(round, "unknown topic", "{topics: [{name: '$name-unknown'}], allowAutoTopicCreation: false}");
        }
        if (round.version(METADATA) >= 12) {
            round.request(METADATA, "{topics: [{name: null, topicId: '$id'}, {name: null, topicId: '$unknownId'}]}")
                    .masking("controllerId")
                    .observe("by id");
        }
    }

    private static void describe(Round round, String occasion, String request) {
        round.request(METADATA, request)
                .masking("controllerId")
                .onlyOwn("topics")
                .observe(occasion);
    }

    static void pages(Round round) {
        Scene.topic(round);
        String topic = "{topics: [{name: '$name'}]}";
        round.observe(DESCRIBE_TOPIC_PARTITIONS, "whole", topic);
        round.observe(DESCRIBE_TOPIC_PARTITIONS, "first page", Scene.with(topic, "responsePartitionLimit: 1"));
        round.observe(
                DESCRIBE_TOPIC_PARTITIONS,
                "second page",
                Scene.with(topic, "cursor: {topicName: '$name', partitionIndex: 1}"));
        round.observe(DESCRIBE_TOPIC_PARTITIONS, "foreign cursor", Scene.with(topic, "cursor: {topicName: 'other'}"));
        round.observe(DESCRIBE_TOPIC_PARTITIONS, "unknown topic", Scene.unknown(topic));
    }

    static void lifecycle(Round round) {
        String create = "{topics: [{name: '$name', numPartitions: 1, replicationFactor: -1}]}";
        round.request(CREATE_TOPICS, Scene.with(create, "validateOnly: true"))
                .masking("configs")
                .observe("validate only");
        round.observe(CREATE_TOPICS, "new", create);
        round.observe(CREATE_TOPICS, "existing", create);
        round.observe(CREATE_TOPICS, "mistakes", """
                {topics: [{name: 'a/b', numPartitions: 1, replicationFactor: 1},
                  {name: 'no-partitions', numPartitions: 0, replicationFactor: 1},
                  {name: 'many-replicas', numPartitions: 1, replicationFactor: 9},
                  {name: 'twice', numPartitions: 1, replicationFactor: 1},
                  {name: 'twice', numPartitions: 1, replicationFactor: 1},
                  {name: '__cluster_metadata', numPartitions: 1, replicationFactor: 1},
                  {name: 'bad-config', numPartitions: 1, replicationFactor: 1, configs: [{name: 'x', value: '1'}]},
                  {name: 'both-ways', numPartitions: 1, replicationFactor: 1, assignments: [{brokerIds: [1]}]},
                  {name: 'no-broker', numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [9]}]}]}""");

        String grow = "{timeoutMs: 60000, topics: [{name: '$name', count: 2, assignments: null}]}";
        round.observe(CREATE_PARTITIONS, "validate only", Scene.with(grow, "validateOnly: true"));
        round.observe(CREATE_PARTITIONS, "unknown broker", grow.replace("null", "[{brokerIds: [9]}]"));
        round.observe(CREATE_PARTITIONS, "more", grow);
        round.observe(CREATE_PARTITIONS, "as many", grow);
        round.observe(CREATE_PARTITIONS, "unknown topic", Scene.unknown(grow));

        String delete = "{timeoutMs: 60000, topicNames: ['$name'], topics: [{name: '$name'}]}";
        round.observe(DELETE_TOPICS, "existing", delete);
        round.observe(DELETE_TOPICS, "deleted", delete);
        round.observe(DELETE_TOPICS, "mistakes", """
                {timeoutMs: 60000, topicNames: ['twice', 'twice'],
                 topics: [{topicId: '$unknownId'}, {}, {name: 'both', topicId: '$unknownId'}]}""");
    }

    static void leaders(Round round) {
        Scene.topic(round);
        String elect = "{topicPartitions: [{topic: '$name', partitions: [0]}]}";
        round.observe(ELECT_LEADERS, "not needed", elect);
        round.observe(ELECT_LEADERS, "unclean", Scene.with(elect, "electionType: 1"));
        round.observe(ELECT_LEADERS, "unknown type", Scene.with(elect, "electionType: 9"));
        round.observe(ELECT_LEADERS, "unknown topic", Scene.unknown(elect));
        round.observe(ELECT_LEADERS, "unknown partition", elect.replace("[0]", "[9]"));
        round.request(ELECT_LEADERS, "{topicPartitions: null}")
                .onlyOwn("replicaElectionResults")
                .observe("all topics");

        round.observe(ALTER_PARTITION_REASSIGNMENTS, "nothing to cancel", reassign("null"));
        round.observe(ALTER_PARTITION_REASSIGNMENTS, "unknown broker", reassign("[9]"));
        round.observe(ALTER_PARTITION_REASSIGNMENTS, "broker twice", reassign("[1, 1]"));
        round.observe(ALTER_PARTITION_REASSIGNMENTS, "unknown topic", Scene.unknown(reassign("[1]")));
        if (round.version(ALTER_PARTITION_REASSIGNMENTS) >= 1) {
            round.observe(
                    ALTER_PARTITION_REASSIGNMENTS,
                    "fixed factor",
                    Scene.with(reassign("[1]"), "allowReplicationFactorChange: false"));
        }
        round.observe(
                ALTER_PARTITION_REASSIGNMENTS,
                "reversed",
                reassign(round.cluster().nodes().reversed().stream()
                        .map(NodePlan::id)
                        .toList()
                        .toString()));
        round.observe(
                LIST_PARTITION_REASSIGNMENTS,
                "done",
                "{topics: [{name: '$name', partitionIndexes: [0, 9]}, {name: 'unknown', partitionIndexes: [0]}]}");
        round.observe(ELECT_LEADERS, "after reversal", elect);
        round.request(DESCRIBE_TOPIC_PARTITIONS, "{topics: [{name: '$name'}]}")
                .at(1)
                .observe("after election");
    }

    private static String reassign(String replicas) {
        return "{topics: [{name: '$name', partitions: [{replicas: " + replicas + "}]}]}";
    }

    static void logDirs(Round round) {
        Scene.topicWithRecords(round);
        String describe = "{topics: [{topic: '$name', partitions: [0, 9]}]}";
        List<String> paths = round.cluster().nodes().getFirst().logDirs().stream()
                .map(Object::toString)
                .toList();
        List<String> route =
                isOnlyIn(paths.getFirst(), round.prepare(DESCRIBE_LOG_DIRS, describe)) ? paths : paths.reversed();
        round.alias("from", route.getFirst());
        round.alias("to", route.getLast());
        round.mask("usableBytes", "totalBytes");
        round.observe(DESCRIBE_LOG_DIRS, "before a move", describe);
        round.observe(ALTER_REPLICA_LOG_DIRS, "already there", move("$from"));
        round.observe(ALTER_REPLICA_LOG_DIRS, "move", move("$to"));
        round.request(DESCRIBE_LOG_DIRS, describe)
                .until(answer -> answer.isSuccess() && isOnlyIn(route.getLast(), answer))
                .send();
        round.observe(DESCRIBE_LOG_DIRS, "moved", describe);
        round.observe(ALTER_REPLICA_LOG_DIRS, "unknown directory", move("/unknown"));
        round.observe(ALTER_REPLICA_LOG_DIRS, "unknown topic", Scene.unknown(move("$to")));
        round.observe(DESCRIBE_LOG_DIRS, "no topics", "{topics: []}");
    }

    private static boolean isOnlyIn(String path, Answer answer) {
        return !answer.has("isFutureKey", true)
                && answer.json()
                        .get("results")
                        .valueStream()
                        .map(Answer::new)
                        .allMatch(
                                directory -> directory.count("partitions") == (directory.has("logDir", path) ? 1 : 0));
    }

    private static String move(String path) {
        return "{dirs: [{path: '" + path + "', topics: [{name: '$name', partitions: [0]}]}]}";
    }
}
