package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.ops.client.RawClient;
import io.moldau.testing.Await;
import io.moldau.wire.message.ConsumerGroupHeartbeatRequestData;
import io.moldau.wire.message.ConsumerGroupHeartbeatResponseData;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Consumer groups of one member each, which sends a heartbeat, fetches a record and commits.
final class RawGroups implements Dimension {
    private static final String MEMBER = "member";

    /// The last that names topics.
    private static final short COMMIT_VERSION = 9;

    private final List<RawClient> nodes;
    private final String topic;
    private final List<Member> members = new ArrayList<>();
    private long offset;

    private static final class Member {
        private final String group;
        private final RawClient coordinator;
        private int epoch;

        Member(String group, RawClient coordinator) {
            this.group = group;
            this.coordinator = coordinator;
        }
    }

    /// @param nodes a connection to each, in the order of their ids from 1
    RawGroups(List<RawClient> nodes, String topic) {
        this.nodes = nodes;
        this.topic = topic;
    }

    @Override
    public void growTo(int units) throws IOException {
        while (members.size() < units) {
            String group = topic + "-" + members.size();
            Await.until("a coordinator of " + group, () -> coordinatorOf(group) > 0);
            var member = new Member(group, nodes.get(coordinatorOf(group) - 1));
            Await.until("a member of " + group, () -> heartbeat(member) == Errors.NONE);
            members.add(member);
        }
    }

    private int coordinatorOf(String group) throws IOException {
        var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
        return nodes.getFirst()
                .call(ApiKey.FIND_COORDINATOR, request, FindCoordinatorResponseData.class)
                .coordinators()
                .getFirst()
                .nodeId();
    }

    private Errors heartbeat(Member member) throws IOException {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(member.group)
                .setMemberId(MEMBER)
                .setMemberEpoch(member.epoch);
        if (member.epoch == 0) {
            request.setRebalanceTimeoutMs(60_000)
                    .setSubscribedTopicNames(List.of(topic))
                    .setTopicPartitions(List.of());
        }
        var response = member.coordinator.call(
                ApiKey.CONSUMER_GROUP_HEARTBEAT, request, ConsumerGroupHeartbeatResponseData.class);
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE) {
            member.epoch = response.memberEpoch();
        }
        return error;
    }

    @Override
    public void use(int unit) throws IOException {
        Member member = members.get(unit);
        assertThat(heartbeat(member)).isEqualTo(Errors.NONE);
        RawRecords.fetch(nodes.getFirst(), topic);
        var offsets = new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName(topic)
                .setPartitions(List.of(
                        new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(++offset)));
        var request = new OffsetCommitRequestData()
                .setGroupId(member.group)
                .setMemberId(MEMBER)
                .setGenerationIdOrMemberEpoch(member.epoch)
                .setTopics(List.of(offsets));
        var response =
                member.coordinator.call(ApiKey.OFFSET_COMMIT, COMMIT_VERSION, request, OffsetCommitResponseData.class);
        assertThat(Errors.forCode(
                        response.topics().getFirst().partitions().getFirst().errorCode()))
                .isEqualTo(Errors.NONE);
    }
}
