package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.CONTROLLER_REGISTRATION;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLUSTER;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_QUORUM;
import static org.apache.kafka.common.protocol.ApiKeys.REMOVE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_BROKER;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_CONTROLLER;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_FEATURES;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_RAFT_VOTER;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/// The cluster as a whole: versions, features, nodes and the quorum.
final class ClusterStories {

    static final String METADATA_LOG = "{topics: [{topicName: '__cluster_metadata', partitions: [{}]}]}";

    private static final String HELLO = "{clientSoftwareName: 'raw', clientSoftwareVersion: '1.0'}";
    private static final int UPGRADE = 1;
    private static final int SAFE_DOWNGRADE = 2;
    private static final int UNSAFE_DOWNGRADE = 3;

    private ClusterStories() {}

    static void apiVersions(Round round) {
        round.request(API_VERSIONS, HELLO).masking("finalizedFeaturesEpoch").observe("hello");
        hello(round, "invalid software name", "clientSoftwareName: 'a b'");
        if (round.version(API_VERSIONS) >= 5) {
            round.alias("cluster", round.prepare(DESCRIBE_CLUSTER, "{}").get("clusterId"));
            hello(round, "right node", "clusterId: '$cluster', nodeId: $node");
            round.request(API_VERSIONS, Scene.with(HELLO, "clusterId: '$cluster', nodeId: 9"))
                    .observeErrors("wrong node");
            round.request(API_VERSIONS, Scene.with(HELLO, "clusterId: '$unknownId', nodeId: $node"))
                    .observeErrors("wrong cluster");
            hello(round, "cluster without node", "clusterId: '$cluster'");
            hello(round, "node without cluster", "nodeId: $node");
        }
    }

    private static void hello(Round round, String occasion, String fields) {
        round.request(API_VERSIONS, Scene.with(HELLO, fields))
                .masking("apiKeys", "supportedFeatures", "finalizedFeatures", "finalizedFeaturesEpoch")
                .observe(occasion);
    }

    static void description(Round round) {
        for (int type : List.of(1, 2, 9)) {
            round.request(DESCRIBE_CLUSTER, "{includeClusterAuthorizedOperations: true, endpointType: " + type + "}")
                    .masking("controllerId")
                    .observe("endpoint type " + type);
        }
        round.request(DESCRIBE_QUORUM, METADATA_LOG)
                .masking("leaderId", "leaderEpoch", "highWatermark", "logEndOffset")
                .observe("metadata log");
        round.observe(DESCRIBE_QUORUM, "other topic", METADATA_LOG.replace("__cluster_metadata", "other"));
    }

    static void membership(Round round) {
        round.alias("cluster", round.prepare(DESCRIBE_CLUSTER, "{}").get("clusterId"));
        String voter = "{clusterId: '$cluster', voterId: 9, voterDirectoryId: '$unknownId'}";
        String listeners = "listeners: [{name: 'CONTROLLER', host: '127.0.0.1', port: 1}]";
        round.observe(
                ADD_RAFT_VOTER,
                "wrong cluster",
                Scene.with(voter, "timeoutMs: 60000, clusterId: 'other', " + listeners));
        round.observe(ADD_RAFT_VOTER, "no listener", Scene.with(voter, "timeoutMs: 60000"));
        round.observe(REMOVE_RAFT_VOTER, "wrong cluster", Scene.with(voter, "clusterId: 'other'"));
        round.observe(REMOVE_RAFT_VOTER, "unknown voter", voter);
        round.observe(UNREGISTER_BROKER, "unknown", "{brokerId: 9}");
        round.observe(UNREGISTER_CONTROLLER, "unknown", "{controllerId: 9}");
        if (round.listener() == Listener.CONTROLLER) {
            round.request(UPDATE_RAFT_VOTER, Scene.with(voter, "clusterId: 'other', " + listeners))
                    .masking("leaderId", "leaderEpoch", "port")
                    .observe("wrong cluster");
            String registration = "{controllerId: 9, incarnationId: '$unknownId', " + listeners
                    + ", features: [{name: 'metadata.version', minSupportedVersion: 1, maxSupportedVersion: 99},"
                    + " {name: 'moldau.version', minSupportedVersion: 0, maxSupportedVersion: 99}]}";
            round.observe(CONTROLLER_REGISTRATION, "new", registration);
            round.observe(UNREGISTER_CONTROLLER, "registered", "{controllerId: 9}");
            round.observe(CONTROLLER_REGISTRATION, "again", registration);
            round.request(UNREGISTER_CONTROLLER, "{controllerId: 9}").at(1).observe("registered");
        }
    }

    static void features(Round round) {
        round.observe(UPDATE_FEATURES, "same level", update("group.version", 1, UPGRADE));
        round.observe(UPDATE_FEATURES, "unsupported level", update("group.version", 9, UPGRADE));
        round.observe(UPDATE_FEATURES, "negative level", update("group.version", -1, SAFE_DOWNGRADE));
        round.observe(UPDATE_FEATURES, "unknown feature", update("unknown", 1, UPGRADE));
        round.observe(UPDATE_FEATURES, "lower without consent", update("transaction.version", 1, UPGRADE));
        round.observe(UPDATE_FEATURES, "older metadata", update("metadata.version", 7, SAFE_DOWNGRADE));
        round.observe(UPDATE_FEATURES, "older metadata by force", update("metadata.version", 7, UNSAFE_DOWNGRADE));
        round.observe(UPDATE_FEATURES, "one of two is invalid", """
                {featureUpdates: [{feature: 'group.version', maxVersionLevel: 9},
                  {feature: 'transaction.version', maxVersionLevel: 1, upgradeType: 2, allowDowngrade: true}]}""");
        if (round.version(UPDATE_FEATURES) >= 1) {
            round.observe(UPDATE_FEATURES, "unknown type", update("transaction.version", 1, 9));
            round.observe(
                    UPDATE_FEATURES,
                    "validate only",
                    Scene.with(update("transaction.version", 1, SAFE_DOWNGRADE), "validateOnly: true"));
        }
        levels(round, "unchanged");
        if (round.version(UPDATE_FEATURES) == 0) {
            round.request(UPDATE_FEATURES, update("transaction.version", 1, SAFE_DOWNGRADE))
                    .observeErrors("downgrade");
            round.observe(UPDATE_FEATURES, "upgrade", update("transaction.version", 2, UPGRADE));
        } else {
            downAndUp(round);
        }
    }

    private static void downAndUp(Round round) {
        round.observe(UPDATE_FEATURES, "downgrade", update("transaction.version", 1, SAFE_DOWNGRADE));
        round.observe(UPDATE_FEATURES, "higher as a downgrade", update("transaction.version", 2, SAFE_DOWNGRADE));
        List<String> switches =
                List.of("group.version", "streams.version", "share.version", "eligible.leader.replicas.version");
        switches.forEach(
                feature -> round.observe(UPDATE_FEATURES, "disable " + feature, update(feature, 0, SAFE_DOWNGRADE)));
        levels(round, "downgraded");
        for (ApiKeys api : List.of(CONSUMER_GROUP_HEARTBEAT, STREAMS_GROUP_HEARTBEAT, SHARE_GROUP_HEARTBEAT)) {
            round.request(api, "{groupId: '$name', memberId: 'one', memberEpoch: 1}")
                    .at(1)
                    .once()
                    .observe("disabled");
        }
        for (ApiKeys api : List.of(CONSUMER_GROUP_DESCRIBE, STREAMS_GROUP_DESCRIBE, SHARE_GROUP_DESCRIBE)) {
            round.request(api, GroupStories.DESCRIBE).at(1).once().observe("disabled");
        }
        round.observe(UPDATE_FEATURES, "upgrade", update("transaction.version", 2, UPGRADE));
        switches.forEach(feature -> round.observe(UPDATE_FEATURES, "enable " + feature, update(feature, 1, UPGRADE)));
        round.observe(UPDATE_FEATURES, "second step", update("share.version", 2, UPGRADE));
        levels(round, "upgraded");
    }

    private static void levels(Round round, String occasion) {
        round.request(API_VERSIONS, HELLO)
                .version(4)
                .masking("apiKeys", "supportedFeatures", "finalizedFeaturesEpoch")
                .observe(occasion);
    }

    private static String update(String feature, int level, int type) {
        return "{featureUpdates: [{feature: '%s', maxVersionLevel: %d, upgradeType: %d, allowDowngrade: %b}]}"
                .formatted(feature, level, type, type != UPGRADE);
    }
}
