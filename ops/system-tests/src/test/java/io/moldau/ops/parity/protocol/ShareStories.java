package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.INITIALIZE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.READ_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_SHARE_GROUP_STATE;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/// Share groups and the coordinator of their state (KIP-932).
final class ShareStories {

    private static final String MEMBER = "{groupId: '$name', memberId: '$member'}";
    private static final String OFFSETS =
            "{groups: [{groupId: '$name', topics: [{topicName: '$name', partitions: [0]}]}]}";
    private static final String ALTER =
            "{groupId: '$name', topics: [{topicName: '$name', partitions: [{startOffset: 1}]}]}";
    private static final String DELETE = "{groupId: '$name', topics: [{topicName: '$name'}]}";
    private static final int ACCEPT = 1;
    private static final int RELEASE = 2;
    private static final int REJECT = 3;
    private static final int RENEW = 4;

    private ShareStories() {}

    static void group(Round round) {
        round.prepare(
                INCREMENTAL_ALTER_CONFIGS,
                Scene.setting(ConfigStories.GROUP, "$name", "share.auto.offset.reset", "earliest"));
        Scene.topicWithRecords(round);
        round.alias("member", new Uuid(1, 1).toString());
        round.talkToCoordinator(Scene.GROUP, "$name");
        round.observe(SHARE_GROUP_DESCRIBE, "unknown group", GroupStories.DESCRIBE);
        round.observe(DESCRIBE_SHARE_GROUP_OFFSETS, "unknown group", OFFSETS);
        round.observe(DELETE_SHARE_GROUP_OFFSETS, "unknown group", DELETE);
        GroupStories.join(round, SHARE_GROUP_HEARTBEAT, MEMBER, Scene.with(MEMBER, "subscribedTopicNames: ['$name']"));
        round.observe(SHARE_GROUP_DESCRIBE, "stable", GroupStories.DESCRIBE);
        round.observe(CONSUMER_GROUP_DESCRIBE, "share group", GroupStories.DESCRIBE);
        delivery(round);
        round.observe(DESCRIBE_SHARE_GROUP_OFFSETS, "consumed", OFFSETS);
        round.observe(ALTER_SHARE_GROUP_OFFSETS, "with a member", ALTER);
        round.observe(DELETE_SHARE_GROUP_OFFSETS, "with a member", DELETE);
        GroupStories.leave(round, SHARE_GROUP_HEARTBEAT, MEMBER);

        round.observe(ALTER_SHARE_GROUP_OFFSETS, "empty group", ALTER);
        round.observe(ALTER_SHARE_GROUP_OFFSETS, "unknown topic", Scene.with(Scene.unknown(ALTER), "groupId: '$name'"));
        round.observe(DESCRIBE_SHARE_GROUP_OFFSETS, "all topics", "{groups: [{groupId: '$name', topics: null}]}");
        round.observe(
                DESCRIBE_SHARE_GROUP_OFFSETS,
                "unknown topic",
                OFFSETS.replace("topicName: '$name", "topicName: 'unknown"));
        round.observe(
                DELETE_SHARE_GROUP_OFFSETS, "unknown topic", Scene.with(Scene.unknown(DELETE), "groupId: '$name'"));
        round.observe(DELETE_SHARE_GROUP_OFFSETS, "empty group", DELETE);
        round.observe(DELETE_SHARE_GROUP_OFFSETS, "deleted", DELETE);
        round.observe(DESCRIBE_SHARE_GROUP_OFFSETS, "deleted", OFFSETS);
    }

    private static void delivery(Round round) {
        fetch(round, 1).observe("no session");
        acknowledge(round, 1, 0, 0, ACCEPT).observe("no session");
        fetch(round, 0).until(it -> it.count("acquiredRecords") > 0).observe("first delivery");
        fetch(round, 9).observe("wrong session epoch");
        acknowledge(round, 0, 0, 0, ACCEPT).observe("opening a session");
        acknowledge(round, 1, 0, 1, ACCEPT).observe("accept");
        acknowledge(round, 2, 2, 2, REJECT).observe("reject");
        acknowledge(round, 3, 3, 4, RENEW).observe("renew");
        acknowledge(round, 4, 3, 4, RELEASE).observe("release");
        acknowledge(round, 5, 3, 4, ACCEPT).observe("released records");
        acknowledge(round, 6, 4, 3, ACCEPT).observe("reversed range");
        acknowledge(round, 7, 3, 4, 9).observe("unknown type");
        fetch(round, 8).observe("second delivery");
        acknowledge(round, -1, 3, 4, ACCEPT).observe("closing the session");
        round.request(
                        SHARE_FETCH,
                        Scene.with(
                                MEMBER,
                                "maxRecords: 9, batchSize: 9, topics: [{topicId: '$unknownId', partitions: [{}]}]"))
                .at(1)
                .observeErrors("unknown topic");
        round.request(SHARE_FETCH, Scene.with(MEMBER, "shareSessionEpoch: -1"))
                .at(1)
                .observe("closing the session");
    }

    private static Round.Request fetch(Round round, int epoch) {
        return round.request(SHARE_FETCH, Scene.with(MEMBER, """
                shareSessionEpoch: %d, maxWaitMs: 20000, minBytes: 1, maxRecords: 100, batchSize: 100,
                topics: [{topicId: '$id', partitions: [{}]}]""".formatted(epoch)))
                .at(1);
    }

    private static Round.Request acknowledge(Round round, int epoch, int first, int last, int type) {
        return round.request(
                        SHARE_ACKNOWLEDGE, Scene.with(MEMBER, """
                shareSessionEpoch: %d, isRenewAck: %b, topics: [{topicId: '$id', partitions: [
                  {acknowledgementBatches: [{firstOffset: %d, lastOffset: %d, acknowledgeTypes: [%d]}]}]}]""".formatted(epoch, type == RENEW, first, last, type)))
                .at(1);
    }

    static void state(Round round) {
        Scene.topic(round);
        round.talkToCoordinator(Scene.SHARE, "$name:$id:0");
        round.observe(READ_SHARE_GROUP_STATE, "not initialised", partition(""));
        round.observe(READ_SHARE_GROUP_STATE_SUMMARY, "not initialised", partition(""));
        round.observe(WRITE_SHARE_GROUP_STATE, "not initialised", partition(""));
        round.observe(INITIALIZE_SHARE_GROUP_STATE, "first", partition("stateEpoch: 2, startOffset: 10"));
        round.observe(INITIALIZE_SHARE_GROUP_STATE, "old state epoch", partition("stateEpoch: 1"));
        round.observe(READ_SHARE_GROUP_STATE, "initialised", partition("leaderEpoch: 3"));
        round.observe(WRITE_SHARE_GROUP_STATE, "batches", partition("""
                stateEpoch: 2, leaderEpoch: 3, startOffset: 11, deliveryCompleteCount: 2,
                stateBatches: [{firstOffset: 10, lastOffset: 12, deliveryState: 0, deliveryCount: 1},
                  {firstOffset: 13, lastOffset: 14, deliveryState: 2, deliveryCount: 1}]"""));
        round.observe(WRITE_SHARE_GROUP_STATE, "old leader epoch", partition("stateEpoch: 2, leaderEpoch: 2"));
        round.observe(WRITE_SHARE_GROUP_STATE, "old state epoch", partition("stateEpoch: 1, leaderEpoch: 3"));
        round.observe(READ_SHARE_GROUP_STATE, "written", partition("leaderEpoch: 3"));
        round.observe(READ_SHARE_GROUP_STATE, "old leader epoch", partition("leaderEpoch: 2"));
        round.observe(READ_SHARE_GROUP_STATE_SUMMARY, "written", partition("leaderEpoch: 3"));
        round.observe(DELETE_SHARE_GROUP_STATE, "written", partition(""));
        round.observe(DELETE_SHARE_GROUP_STATE, "deleted", partition(""));
        round.talkToCoordinator(Scene.SHARE, "$name:$id:9");
        for (ApiKeys api :
                List.of(INITIALIZE_SHARE_GROUP_STATE, READ_SHARE_GROUP_STATE_SUMMARY, DELETE_SHARE_GROUP_STATE)) {
            round.observe(api, "unknown partition", partition("partition: 9"));
        }
    }

    private static String partition(String fields) {
        return "{groupId: '$name', topics: [{topicId: '$id', partitions: [{" + fields + "}]}]}";
    }
}
