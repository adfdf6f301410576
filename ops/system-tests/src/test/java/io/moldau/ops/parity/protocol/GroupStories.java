package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LEAVE_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import org.apache.kafka.common.protocol.ApiKeys;

/// Classic and consumer groups, and their offsets.
final class GroupStories {

    static final String DESCRIBE = "{groupIds: ['$name'], includeAuthorizedOperations: true}";
    static final String DELETE = "{groupsNames: ['$name']}";

    private static final String JOIN = """
            {groupId: '$name', sessionTimeoutMs: 300000, rebalanceTimeoutMs: 300000, protocolType: 'raw',
             protocols: [{name: 'first', metadata: '0102'}]}""";

    private GroupStories() {}

    static void coordinators(Round round) {
        find(round, Scene.GROUP, "$name").observe("group");
        find(round, Scene.TRANSACTION, "$name").observe("transaction");
        find(round, Scene.SHARE, "$name:$unknownId:0").observe("share partition");
        find(round, Scene.SHARE, "$name").observe("malformed share key");
        find(round, 9, "$name").observe("unknown type");
    }

    private static Round.Request find(Round round, int type, String key) {
        return round.request(
                        FIND_COORDINATOR, "{keyType: %d, key: '%s', coordinatorKeys: ['%s']}".formatted(type, key, key))
                .masking("nodeId", "port");
    }

    static void classic(Round round) {
        int coordinator = round.talkToCoordinator(Scene.GROUP, "$name");
        round.observe(JOIN_GROUP, "short session", Scene.with(JOIN, "sessionTimeoutMs: 1"));
        round.observe(JOIN_GROUP, "no group id", Scene.with(JOIN, "groupId: ''"));
        if (!round.request(JOIN_GROUP, JOIN)
                .naming("member", "memberId")
                .observe("new member")
                .isSuccess()) {
            round.observe(JOIN_GROUP, "with its id", Scene.with(JOIN, "memberId: '$member'"));
        }
        round.observe(JOIN_GROUP, "unknown member", Scene.with(JOIN, "memberId: 'nobody'"));
        round.observe(JOIN_GROUP, "other protocol type", Scene.with(JOIN, "protocolType: 'other'"));

        String member = "{groupId: '$name', memberId: '$member', generationId: 1}";
        String sync = Scene.with(
                member,
                "protocolType: 'raw', protocolName: 'first', assignments: [{memberId: '$member', assignment: '03'}]");
        round.observe(SYNC_GROUP, "wrong generation", Scene.with(sync, "generationId: 9"));
        round.observe(SYNC_GROUP, "leader", sync);
        round.observe(HEARTBEAT, "stable", member);
        round.observe(HEARTBEAT, "wrong generation", Scene.with(member, "generationId: 9"));
        round.observe(HEARTBEAT, "unknown member", Scene.with(member, "memberId: 'nobody'"));
        if (round.cluster().size() > 1) {
            round.request(HEARTBEAT, member)
                    .at(coordinator % round.cluster().size() + 1)
                    .once()
                    .observe("wrong broker");
        }
        String describe = "{groups: ['$name'], includeAuthorizedOperations: true}";
        round.observe(DESCRIBE_GROUPS, "stable", describe);
        round.request(LIST_GROUPS, "{statesFilter: ['stable'], typesFilter: ['Classic']}")
                .onlyOwn("groups")
                .observe("matching");
        round.request(LIST_GROUPS, "{statesFilter: ['Empty']}")
                .onlyOwn("groups")
                .observe("other state");
        round.observe(DELETE_GROUPS, "with a member", DELETE);

        String leave = "{groupId: '$name', memberId: '$member', members: [{memberId: '$member', reason: 'done'}]}";
        round.observe(LEAVE_GROUP, "member", leave);
        round.observe(LEAVE_GROUP, "former member", leave);
        round.observe(DELETE_GROUPS, "empty", DELETE);
        round.observe(DELETE_GROUPS, "deleted", DELETE);
        round.observe(DESCRIBE_GROUPS, "deleted", describe);
        round.observe(SYNC_GROUP, "deleted group", sync);
        round.observe(LEAVE_GROUP, "deleted group", leave);
    }

    static void offsets(Round round) {
        Scene.topic(round);
        round.talkToCoordinator(Scene.GROUP, "$name");
        String commit = """
                {groupId: '$name', topics: [{name: '$name', topicId: '$id',
                  partitions: [{committedOffset: 3, committedLeaderEpoch: 0, committedMetadata: 'note'}]}]}""";
        String delete = "{groupId: '$name', topics: [{name: '$name', partitions: [{}]}]}";
        String both = "[{name: '$name', topicId: '$id', partitionIndexes: [0, 1]}]";
        round.observe(OFFSET_FETCH, "unknown group", fetchOffsets(both));
        round.observe(OFFSET_DELETE, "unknown group", delete);
        round.observe(
                OFFSET_COMMIT, "unknown group", Scene.with(commit, "memberId: 'nobody', generationIdOrMemberEpoch: 1"));
        round.observe(OFFSET_COMMIT, "without membership", commit);
        round.observe(
                OFFSET_COMMIT,
                "unknown member",
                Scene.with(commit, "memberId: 'nobody', generationIdOrMemberEpoch: 1"));
        round.observe(OFFSET_COMMIT, "unknown topic", Scene.with(Scene.unknown(commit), "groupId: '$name'"));
        round.observe(OFFSET_COMMIT, "long metadata", commit.replace("note", "x".repeat(5000)));
        round.observe(OFFSET_FETCH, "committed", fetchOffsets(both));
        round.observe(OFFSET_FETCH, "unknown topic", fetchOffsets(Scene.unknown(both)));
        if (round.version(OFFSET_FETCH) >= 2) {
            round.observe(OFFSET_FETCH, "all topics", fetchOffsets("null"));
        }
        round.observe(OFFSET_DELETE, "unknown topic", Scene.with(Scene.unknown(delete), "groupId: '$name'"));
        round.observe(OFFSET_DELETE, "committed", delete);
        round.observe(OFFSET_FETCH, "deleted", fetchOffsets(both));
    }

    /// Before version 8 the topics stand at the top level, and have no ids.
    private static String fetchOffsets(String topics) {
        return "{groupId: '$name', topics: %s, groups: [{groupId: '$name', topics: %s}]}"
                .formatted(topics.replaceAll("topicId: '.*?',", ""), topics);
    }

    static void consumer(Round round) {
        Scene.topic(round);
        round.talkToCoordinator(Scene.GROUP, "$name");
        String member = "{groupId: '$name', memberId: 'one'}";
        String join =
                Scene.with(member, "rebalanceTimeoutMs: 300000, subscribedTopicNames: ['$name'], topicPartitions: []");
        round.observe(CONSUMER_GROUP_DESCRIBE, "unknown group", DESCRIBE);
        round.observe(CONSUMER_GROUP_HEARTBEAT, "unknown assignor", Scene.with(join, "serverAssignor: 'unknown'"));
        if (round.version(CONSUMER_GROUP_HEARTBEAT) >= 1) {
            round.observe(CONSUMER_GROUP_HEARTBEAT, "invalid pattern", Scene.with(join, "subscribedTopicRegex: '('"));
        }
        join(round, CONSUMER_GROUP_HEARTBEAT, member, join);
        round.observe(
                CONSUMER_GROUP_HEARTBEAT,
                "owning",
                Scene.with(member, "memberEpoch: $epoch, topicPartitions: [{topicId: '$id', partitions: [0, 1]}]"));
        round.observe(CONSUMER_GROUP_DESCRIBE, "stable", DESCRIBE);
        round.observe(SHARE_GROUP_DESCRIBE, "consumer group", DESCRIBE);
        round.observe(STREAMS_GROUP_DESCRIBE, "consumer group", DESCRIBE);
        round.observe(OFFSET_DELETE, "subscribed", "{groupId: '$name', topics: [{name: '$name', partitions: [{}]}]}");
        leave(round, CONSUMER_GROUP_HEARTBEAT, member);
        round.observe(CONSUMER_GROUP_DESCRIBE, "empty", DESCRIBE);
    }

    /// Joins a group whose coordinator assigns, and sends heartbeats until the member has partitions. Sets `$epoch`.
    static void join(Round round, ApiKeys heartbeat, String member, String join) {
        round.observe(heartbeat, "incomplete join", member);
        round.observe(heartbeat, "unknown group", Scene.with(member, "memberEpoch: 1"));
        Answer answer = round.observe(heartbeat, "join", join);
        round.set("epoch", answer.get("memberEpoch"));
        while (answer.count("partitions") == 0) {
            String epoch = answer.get("memberEpoch");
            answer = round.request(heartbeat, Scene.with(member, "memberEpoch: $epoch"))
                    .until(it -> it.isSuccess() && (it.count("partitions") > 0 || !it.has("memberEpoch", epoch)))
                    .send();
            round.set("epoch", answer.get("memberEpoch"));
        }
    }

    static void leave(Round round, ApiKeys heartbeat, String member) {
        round.observe(heartbeat, "unknown member", Scene.with(member, "memberId: 'nobody', memberEpoch: 1"));
        round.observe(heartbeat, "future epoch", Scene.with(member, "memberEpoch: 99"));
        round.observe(heartbeat, "leave", Scene.with(member, "memberEpoch: -1"));
    }
}
