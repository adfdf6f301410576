package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;

/// Streams groups (KIP-1071).
final class StreamsStories {

    private static final String MEMBER = "{groupId: '$name', memberId: 'one'}";
    private static final String JOIN = Scene.with(MEMBER, """
            rebalanceTimeoutMs: 300000, processId: 'process', activeTasks: [], standbyTasks: [], warmupTasks: [],
            userEndpoint: {host: 'app', port: 80}, clientTags: [{key: 'zone', value: 'a'}],
            topology: {subtopologies: [{subtopologyId: '0', sourceTopics: ['$name'],
              stateChangelogTopics: [{name: '$name-changelog',
                topicConfigs: [{key: 'cleanup.policy', value: 'compact'}]}]}]}""");
    private static final String DESCRIPTION = Scene.with(MEMBER, """
            topologyDescription: {subtopologies: [{subtopologyId: '0',
              nodes: [{name: 'source', nodeType: 1, sourceTopics: ['$name']}]}]}""");

    private StreamsStories() {}

    static void group(Round round) {
        round.prepare(
                INCREMENTAL_ALTER_CONFIGS,
                Scene.setting(ConfigStories.GROUP, "$name", "streams.initial.rebalance.delay.ms", "0"));
        Scene.topic(round);
        round.talkToCoordinator(Scene.GROUP, "$name");
        round.observe(STREAMS_GROUP_DESCRIBE, "unknown group", GroupStories.DESCRIBE);
        round.observe(STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, "unknown group", DESCRIPTION);
        round.observe(STREAMS_GROUP_HEARTBEAT, "invalid topic", JOIN.replace("$name-changelog", "a/b"));
        round.observe(STREAMS_GROUP_HEARTBEAT, "internal source", JOIN.replace("['$name']", "['__consumer_offsets']"));
        GroupStories.join(round, STREAMS_GROUP_HEARTBEAT, MEMBER, JOIN);
        round.observe(STREAMS_GROUP_HEARTBEAT, "owning", Scene.with(MEMBER, """
                memberEpoch: $epoch, activeTasks: [{subtopologyId: '0', partitions: [0, 1]}],
                standbyTasks: [], warmupTasks: []"""));
        round.observe(
                STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                "unknown member",
                Scene.with(DESCRIPTION, "memberId: 'nobody'"));
        round.observe(STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, "member", DESCRIPTION);
        round.observe(
                STREAMS_GROUP_DESCRIBE,
                "stable",
                Scene.with(GroupStories.DESCRIBE, "includeTopologyDescription: true"));
        round.observe(
                STREAMS_GROUP_HEARTBEAT,
                "other topology",
                Scene.with(JOIN.replace("-changelog", "-other"), "memberId: 'two'"));
        round.observe(
                STREAMS_GROUP_HEARTBEAT,
                "shutdown",
                Scene.with(MEMBER, "memberEpoch: $epoch, shutdownApplication: true"));
        GroupStories.leave(round, STREAMS_GROUP_HEARTBEAT, MEMBER);
        round.observe(STREAMS_GROUP_DESCRIBE, "empty", GroupStories.DESCRIBE);

        round.talkToCoordinator(Scene.GROUP, "$name-unknown");
        round.observe(STREAMS_GROUP_HEARTBEAT, "missing source", Scene.with(Scene.unknown(JOIN), "userEndpoint: null"));
        round.request(STREAMS_GROUP_HEARTBEAT, Scene.unknown(JOIN)).observeErrors("endpoint without source");
    }
}
