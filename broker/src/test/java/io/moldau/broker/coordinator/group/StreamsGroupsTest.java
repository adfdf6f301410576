package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.streams.StreamsStatus;
import io.moldau.common.Errors;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import io.moldau.wire.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.Endpoint;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.TaskIds;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.Topology;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StreamsGroupsTest {

    private final GroupHarness it = new GroupHarness();

    // ---- what members say ----

    /// Reads `in`, keeps state in `log`.
    static Topology topology() {
        return new Topology()
                .setEpoch(0)
                .setSubtopologies(new ArrayList<>(List.of(new Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of("in"))
                        .setStateChangelogTopics(List.of(new TopicInfo().setName("log"))))));
    }

    static StreamsGroupHeartbeatRequestData joining(String memberId, String processId) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(GroupHarness.GROUP)
                .setMemberId(memberId)
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(GroupHarness.REBALANCE_MS)
                .setTopology(topology())
                .setProcessId(processId)
                .setClientTags(List.of())
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    static StreamsGroupHeartbeatRequestData beat(String memberId, int epoch) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(GroupHarness.GROUP)
                .setMemberId(memberId)
                .setMemberEpoch(epoch);
    }

    private static StreamsGroupHeartbeatRequestData owning(StreamsGroupHeartbeatRequestData request, Integer... tasks) {
        return request.setActiveTasks(
                        tasks.length == 0
                                ? List.of()
                                : List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(tasks))))
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    /// The partitions of its active tasks; null if it is told nothing.
    private static @Nullable List<Integer> active(StreamsGroupHeartbeatResponseData response) {
        assertThat(Errors.forCode(response.errorCode()))
                .as("%s", response.errorMessage())
                .isEqualTo(Errors.NONE);
        var tasks = response.activeTasks();
        return tasks == null
                ? null
                : tasks.stream().flatMap(part -> part.partitions().stream()).toList();
    }

    private Errors errorOf(StreamsGroupHeartbeatRequestData request) {
        return Errors.forCode(it.heartbeat(request).errorCode());
    }

    private static List<Byte> codes(StreamsGroupHeartbeatResponseData response) {
        return Objects.requireNonNull(response.status()).stream()
                .map(StreamsGroupHeartbeatResponseData.Status::statusCode)
                .toList();
    }

    private void topics(int partitions) {
        it.topic("in", partitions);
        it.topic("log", partitions);
    }

    // ---- topics ----

    @Test
    void aGroupWaitsForItsTopics() {
        var first = it.heartbeat(joining("a", "p"));
        assertThat(codes(first)).containsExactly(StreamsStatus.MISSING_SOURCE_TOPICS.code());
        assertThat(active(first)).isEmpty();
        assertThat(it.streamsGroup().stateName()).isEqualTo("NotReady");

        it.topic("in", 2);
        var second = it.heartbeat(beat("a", first.memberEpoch()), 1).get();
        assertThat(codes(second.response())).containsExactly(StreamsStatus.MISSING_INTERNAL_TOPICS.code());
        assertThat(second.missingTopics())
                .extracting(CreatableTopic::name, CreatableTopic::numPartitions)
                .containsExactly(org.assertj.core.api.Assertions.tuple("log", 2));

        it.topic("log", 2);
        var third = it.heartbeat(beat("a", second.response().memberEpoch()));
        assertThat(codes(third)).isEmpty();
        assertThat(active(third)).containsExactly(0, 1);
        assertThat(it.streamsGroup().stateName()).isEqualTo("Stable");
        assertThat(it.rebalances()).containsOnly(Group.Type.STREAMS);
    }

    @Test
    void aGroupIsAssignedAnewWhenItsInputGrows() {
        topics(1);
        int epoch = it.heartbeat(joining("a", "p")).memberEpoch();
        topics(2);
        assertThat(active(it.heartbeat(beat("a", epoch)))).containsExactly(0, 1);
    }

    /// That it has too many shows only when its topic has come, while the group waits for more members.
    @Test
    void aTopologyWithTooManyTasksIsRefused() {
        it.streams(new StreamsGroupSettings(Integer.MAX_VALUE, 3_000, 0, 60_000, 10_000L, List.of()));
        var wide = new Topology();
        for (int part = 0; part <= 1_000; part++) {
            wide.subtopologies()
                    .add(new Subtopology().setSubtopologyId("part-" + part).setSourceTopics(List.of("in")));
        }
        int epoch = it.heartbeat(joining("a", "p").setTopology(wide)).memberEpoch();
        it.topic("in", 100);
        it.advance(3_000);
        assertThat(errorOf(beat("a", epoch))).isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
    }

    // ---- members ----

    @Test
    void tasksMoveOnceTheyAreGivenUp() {
        topics(2);
        int epochOfA = it.heartbeat(joining("a", "p")).memberEpoch();
        var b = it.heartbeat(joining("b", "q"));
        assertThat(active(b)).as("a has both still").isEmpty();

        var a = it.heartbeat(beat("a", epochOfA));
        assertThat(active(a)).hasSize(1);
        assertThat(a.memberEpoch()).as("until it has given one up").isEqualTo(epochOfA);
        assertThat(active(it.heartbeat(beat("b", b.memberEpoch())))).isNull();

        int kept = Objects.requireNonNull(active(a)).getFirst();
        it.heartbeat(owning(beat("a", epochOfA), kept));
        assertThat(active(it.heartbeat(beat("b", b.memberEpoch())))).containsExactly(1 - kept);
    }

    @Test
    void aMemberThatDoesNotGiveUpIsOut() {
        topics(2);
        int epoch = it.heartbeat(joining("a", "p")).memberEpoch();
        var b = it.heartbeat(joining("b", "q"));
        it.heartbeat(beat("a", epoch));
        for (int ms = 0; ms <= GroupHarness.REBALANCE_MS; ms += 20_000) {
            it.heartbeat(beat("a", epoch));
            it.heartbeat(beat("b", b.memberEpoch()));
            it.advance(20_000);
        }
        assertThat(errorOf(beat("a", epoch))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void silentMembersAreOut() {
        topics(1);
        int epoch = it.heartbeat(joining("a", "p")).memberEpoch();
        it.advance(GroupHarness.CONSUMER_SESSION_MS - 1);
        assertThat(errorOf(beat("a", epoch))).isEqualTo(Errors.NONE);
        it.advance(GroupHarness.CONSUMER_SESSION_MS);
        assertThat(it.streamsGroup().stateName()).isEqualTo("Empty");
        assertThat(errorOf(beat("a", epoch))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    /// The log may refuse that a member goes, and then nobody else would notice that it is silent.
    @Test
    void aRefusedExpiryComesAgain() {
        topics(1);
        it.heartbeat(joining("a", "p"));
        it.refuseNextWrite(Errors.NOT_ENOUGH_REPLICAS);
        it.advance(GroupHarness.CONSUMER_SESSION_MS);
        assertThat(it.streamsGroup().members()).hasSize(1);
        it.advance(GroupHarness.CONSUMER_SESSION_MS);
        assertThat(it.streamsGroup().members()).isEmpty();
    }

    @Test
    void aStaticMemberMayRepeatItsJoin() {
        topics(2);
        it.heartbeat(joining("a", "p").setInstanceId("i"));

        assertThat(active(it.heartbeat(joining("a", "p").setInstanceId("i")))).containsExactly(0, 1);
    }

    @Test
    void aStaticMemberHasItsTasksBack() {
        topics(2);
        int epoch = it.heartbeat(joining("a", "p").setInstanceId("i")).memberEpoch();
        assertThat(errorOf(joining("b", "p").setInstanceId("i"))).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        assertThat(errorOf(beat("a", -2).setInstanceId("i"))).isEqualTo(Errors.NONE);
        var back = it.heartbeat(joining("b", "p").setInstanceId("i"));
        assertThat(active(back)).containsExactly(0, 1);
        assertThat(it.streamsGroup().members()).containsOnlyKeys("b");
        assertThat(errorOf(beat("a", epoch).setInstanceId("i"))).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void epochsAreChecked() {
        topics(1);
        int epoch = it.heartbeat(joining("a", "p")).memberEpoch();
        assertThat(errorOf(beat("a", epoch + 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
        assertThat(errorOf(beat("a", epoch - 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
        assertThat(errorOf(beat("x", epoch))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(errorOf(owning(beat("a", epoch), 7))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void aNewGroupWaitsForFurtherMembers() {
        topics(2);
        it.streams(new StreamsGroupSettings(Integer.MAX_VALUE, 3_000, 0, 60_000, 10_000L, List.of()));
        var a = it.heartbeat(joining("a", "p"));
        var b = it.heartbeat(joining("b", "q"));
        assertThat(codes(a)).containsExactly(StreamsStatus.ASSIGNMENT_DELAYED.code());
        assertThat(active(a)).isEmpty();
        it.advance(3_000);
        assertThat(active(it.heartbeat(beat("a", a.memberEpoch())))).hasSize(1);
        assertThat(active(it.heartbeat(beat("b", b.memberEpoch())))).hasSize(1);
    }

    @Test
    void standbyTasksFollowTheSettings() {
        topics(2);
        int epoch = it.heartbeat(joining("a", "p")).memberEpoch();
        it.heartbeat(joining("b", "q"));
        it.heartbeat(beat("a", epoch));
        it.heartbeat(owning(beat("a", epoch), 0));
        it.streams(new StreamsGroupSettings(Integer.MAX_VALUE, 0, 1, 60_000, 10_000L, List.of()));
        var a = it.heartbeat(beat("a", it.streamsGroup().member("a").epoch()));
        assertThat(a.standbyTasks())
                .singleElement()
                .satisfies(tasks -> assertThat(tasks.partitions()).containsExactly(1));
    }

    @Test
    void oneMemberCanStopAll() {
        topics(1);
        int epoch = it.heartbeat(joining("a", "p")).memberEpoch();
        it.heartbeat(joining("b", "q"));
        it.heartbeat(beat("b", -1).setShutdownApplication(true));
        assertThat(codes(it.heartbeat(beat("a", epoch)))).containsExactly(StreamsStatus.SHUTDOWN_APPLICATION.code());
        it.heartbeat(beat("a", -1));
        assertThat(codes(it.heartbeat(joining("c", "p")))).as("the next life").isEmpty();
    }

    @Test
    void membersKnowWhereOthersCanBeAsked() {
        topics(1);
        it.heartbeat(
                joining("a", "p").setUserEndpoint(new Endpoint().setHost("h").setPort(7)));
        var b = it.heartbeat(joining("b", "q"));
        assertThat(b.partitionsByUserEndpoint()).singleElement().satisfies(endpoint -> {
            assertThat(endpoint.userEndpoint().port()).isEqualTo(7);
            assertThat(endpoint.activePartitions().getFirst().topic()).isEqualTo("in");
        });
        assertThat(it.heartbeat(beat("b", b.memberEpoch()).setEndpointInformationEpoch(b.endpointInformationEpoch()))
                        .partitionsByUserEndpoint())
                .isNull();
    }

    // ---- topologies ----

    @Test
    void aGroupHasOneTopology() {
        topics(1);
        it.heartbeat(joining("a", "p"));
        var other = topology();
        other.subtopologies().getFirst().setSourceTopics(List.of("log"));
        assertThat(errorOf(joining("b", "q").setTopology(other))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(errorOf(joining("b", "q").setTopology(topology().setEpoch(-1))))
                .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY_EPOCH);
        var regex = topology();
        regex.subtopologies().getFirst().setSourceTopicRegex(List.of("a.*"));
        assertThat(errorOf(joining("b", "q").setTopology(regex))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void missingTagsAreNamedToWhoKnowsTheStatus() {
        topics(1);
        it.streams(new StreamsGroupSettings(Integer.MAX_VALUE, 0, 0, 60_000, 10_000L, List.of("zone")));
        assertThat(codes(it.heartbeat(joining("a", "p")))).containsExactly(StreamsStatus.MISSING_CLIENT_TAGS.code());
        assertThat(codes(it.heartbeat(joining("b", "p"), 0).get().response())).isEmpty();
    }

    // ---- the group as any other ----

    @Test
    void aRestartKeepsTheGroup() {
        topics(2);
        int epoch = it.heartbeat(joining("a", "p")
                        .setTaskOffsets(List.of(new TaskOffset()
                                .setSubtopologyId("0")
                                .setPartition(1)
                                .setOffset(5))))
                .memberEpoch();
        var before = it.streamsGroup();
        it.restart();
        assertThat(it.streamsGroup()).isEqualTo(before);
        assertThat(active(it.heartbeat(beat("a", epoch)))).isNull();
        it.advance(GroupHarness.CONSUMER_SESSION_MS + 1);
        assertThat(it.streamsGroup().members()).isEmpty();
    }

    @Test
    void aFullGroupTakesNobody() {
        it.streams(new StreamsGroupSettings(1, 0, 0, 60_000, 10_000L, List.of()));
        assertThat(errorOf(joining("a", "p"))).isEqualTo(Errors.NONE);
        assertThat(errorOf(joining("b", "p"))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(errorOf(joining("a", "p"))).isEqualTo(Errors.NONE);
    }

    @Test
    void classicMembersMayFollowOnlyWhenItIsEmpty() {
        topics(1);
        it.heartbeat(joining("a", "p"));
        assertThat(Errors.forCode(it.join("").get().errorCode())).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        it.heartbeat(beat("a", -1));
        assertThat(Errors.forCode(it.join("").get().errorCode())).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        assertThat(it.group().type()).isEqualTo(Group.Type.CLASSIC);
    }

    @Test
    void olderEpochsCommitWhatTheyHaveHadSince() {
        topics(2);
        int first = it.heartbeat(joining("a", "p")).memberEpoch();
        it.heartbeat(joining("b", "q"));
        it.heartbeat(beat("a", first));
        it.heartbeat(owning(beat("a", first), 0));
        int now = it.streamsGroup().member("a").epoch();
        assertThat(now).isGreaterThan(first);
        assertThat(commit("a", now, 0)).isEqualTo(Errors.NONE);
        assertThat(commit("a", first, 0)).isEqualTo(Errors.NONE);
        assertThat(commit("a", first, 1)).as("it has let go of it").isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit("a", now + 1, 0)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
    }

    private Errors commit(String memberId, int epoch, int partition) {
        var answer = new Answer<OffsetCommitResponseData>();
        it.run(it.shard()
                .commitOffsets(
                        GroupHarness.context(9),
                        new OffsetCommitRequestData()
                                .setGroupId(GroupHarness.GROUP)
                                .setMemberId(memberId)
                                .setGenerationIdOrMemberEpoch(epoch)
                                .setTopics(List.of(new OffsetCommitRequestTopic()
                                        .setName("in")
                                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                                .setPartitionIndex(partition)
                                                .setCommittedOffset(3))))),
                        answer,
                        it.nowMs()));
        return Errors.forCode(
                answer.get().topics().getFirst().partitions().getFirst().errorCode());
    }
}
