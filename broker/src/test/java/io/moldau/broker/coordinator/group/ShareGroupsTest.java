package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.group.GroupHarness.CONSUMER_HEARTBEAT_MS;
import static io.moldau.broker.coordinator.group.GroupHarness.CONSUMER_SESSION_MS;
import static io.moldau.broker.coordinator.group.GroupHarness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareGroupsTest {

    private final ShareHarness it = new ShareHarness(GroupCoordinatorConfig.DEFAULTS, 1L, 0);

    // ---- heartbeats ----

    @Test
    void aPartitionIsAssignedWhenItHasState() {
        var topic = it.base().topic("t", 2);
        var joined = it.heartbeat(it.joining("a", "t"));
        assertThat(joined.errorCode()).isZero();
        assertThat(joined.memberEpoch()).isEqualTo(2);
        assertThat(joined.heartbeatIntervalMs()).isEqualTo(CONSUMER_HEARTBEAT_MS);
        assertThat(ShareHarness.assigned(joined)).isEmpty();
        assertThat(it.questions()).hasSize(1);
        assertThat(it.group().partitions().initializing()).containsOnlyKeys(topic);

        it.found();
        var next = it.heartbeat(it.beat("a", 2));
        assertThat(next.memberEpoch()).isEqualTo(3);
        assertThat(ShareHarness.assigned(next)).isEqualTo(Map.of(topic, Set.of(0, 1)));
        assertThat(it.heartbeat(it.beat("a", 3)).assignment()).isNull();
        assertThat(it.questions()).isEmpty();
    }

    @Test
    void theStateIsCheckedOnceAMinute() {
        var topic = it.base().topic("t", 2);
        it.settle("a", "t");
        assertThat(it.checks()).containsExactly(Map.of(topic, Set.of(0, 1)));

        for (int seconds = 0; seconds < 60; seconds++) {
            it.base().advance(1_000);
            it.settle("a");
        }

        assertThat(it.checks()).hasSize(2);
    }

    @Test
    void theStateIsCheckedAtOnceWhenAPartitionIsAdded() {
        it.base().topic("t", 2);
        it.settle("a", "t");

        it.base().topic("t", 3);
        it.settle("a");

        assertThat(it.checks()).hasSize(2);
    }

    @Test
    void onlyStateThatIsKnownToBeMissingIsReplaced() {
        var unused = new PartitionResult().setPartition(0).setStateEpoch(2).setStartOffset(-1);
        var unknown =
                new PartitionResult().setPartition(1).setStartOffset(-1).setErrorCode(Errors.NOT_COORDINATOR.code());
        var missing = new PartitionResult().setPartition(2).setStartOffset(-1);
        var summary = new ReadShareGroupStateSummaryResponseData();
        summary.results().add(new ReadStateSummaryResult().setPartitions(List.of(unused, unknown, missing)));

        var request = LostShareState.replacement(GROUP, summary);

        assertThat(request.topics().getFirst().partitions()).singleElement().satisfies(partition -> {
            assertThat(partition.partition()).isEqualTo(2);
            assertThat(partition.startOffset()).isZero();
        });
    }

    @Test
    void onlyAnAddedPartitionBeginsAtItsStart() {
        var known = it.base().topic("t", 1);
        it.settle("a", "t", "u");
        it.base().topic("t", 2);
        var other = it.base().topic("u", 1);

        it.heartbeat(it.beat("a", it.group().member("a").epoch()));

        assertThat(it.questions().getFirst().topics())
                .map(topic ->
                        Map.entry(topic.topicId(), topic.partitions().getFirst().startOffset()))
                .containsExactlyInAnyOrder(Map.entry(known, 0L), Map.entry(other, -1L));
    }

    @Test
    void newPartitionsFollow() {
        var topic = it.base().topic("t", 1);
        it.settle("a", "t");
        it.base().topic("t", 3);
        it.settle("a");
        assertThat(it.group().member("a").assignment().partitions()).isEqualTo(Map.of(topic, Set.of(0, 1, 2)));
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0, t, , INVALID_REQUEST",
        "' ', 0, t, , INVALID_REQUEST",
        "a, 0, , , INVALID_REQUEST",
        "a, 0, t, ' ', INVALID_REQUEST",
        "a, -2, t, , INVALID_REQUEST",
        "a, 1, t, , UNKNOWN_MEMBER_ID",
        "b, 9, t, , FENCED_MEMBER_EPOCH",
        "b, -1, t, , NONE",
        "c, -1, t, , UNKNOWN_MEMBER_ID",
    })
    void whatIsWrongWithAHeartbeat(String member, int epoch, String topic, String rack, Errors expected) {
        it.base().topic("t", 1);
        it.settle("b", "t");
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setRackId(rack)
                .setSubscribedTopicNames(topic == null ? null : List.of(topic));
        assertThat(it.errorOf(request)).isEqualTo(expected);
    }

    @Test
    void aLostAnswerIsMadeUpFor() {
        it.base().topic("t", 1);
        it.heartbeat(it.joining("a", "t"));
        it.found();
        int epoch = it.heartbeat(it.beat("a", 2)).memberEpoch();
        assertThat(epoch).isEqualTo(3);
        var again = it.heartbeat(it.beat("a", 2));
        assertThat(again.memberEpoch()).isEqualTo(3);
        assertThat(it.errorOf(it.beat("a", 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    }

    @Test
    void noMoreThanMayBe() {
        var small = new ShareHarness(
                GroupCoordinatorConfig.DEFAULTS.withShare(ShareGroupConfig.DEFAULTS.withMaxSize(1)), 1L, 0);
        small.heartbeat(small.joining("a", "t"));
        assertThat(small.errorOf(small.joining("b", "t"))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(small.errorOf(small.joining("a", "t"))).isEqualTo(Errors.NONE);
    }

    @Test
    void whoIsSilentIsOut() {
        it.base().topic("t", 1);
        it.settle("a", "t");
        it.settle("b", "t");
        it.base().advance(CONSUMER_SESSION_MS - 1);
        it.heartbeat(it.beat("a", it.group().member("a").epoch()));
        it.base().advance(1);
        assertThat(it.group().members()).containsOnlyKeys("a");
    }

    @Test
    void whoIsSilentGoesLaterIfTheLogIsFull() {
        it.base().topic("t", 1);
        it.settle("a", "t");
        it.base().refuseNextWrite(Errors.NOT_ENOUGH_REPLICAS);
        it.base().advance(CONSUMER_SESSION_MS);
        assertThat(it.group().members()).containsOnlyKeys("a");
        it.base().advance(CONSUMER_SESSION_MS);
        assertThat(it.group().members()).isEmpty();
    }

    // ---- state ----

    @Test
    void stateIsAskedForAgainAfterAWhile() {
        it.base().topic("t", 1);
        it.heartbeat(it.joining("a", "t"));
        it.questions().clear();
        it.heartbeat(it.beat("a", 2));
        assertThat(it.questions()).isEmpty();
        it.base().advance(ShareGroupConfig.DEFAULTS.initializeRetryIntervalMs());
        it.heartbeat(it.beat("a", 2));
        assertThat(it.questions()).hasSize(1);
    }

    @Test
    void stateThatWasRefusedIsAskedForWithTheNextHeartbeat() {
        var topic = it.base().topic("t", 2);
        it.heartbeat(it.joining("a", "t"));
        it.found(Set.of(1));
        assertThat(it.group().partitions().isInitialized(topic, 0)).isTrue();
        assertThat(it.group().partitions().initializing()).isEmpty();
        var next = it.heartbeat(it.beat("a", 2));
        assertThat(ShareHarness.assigned(next)).isEqualTo(Map.of(topic, Set.of(0)));
        assertThat(it.questions()).hasSize(1);
        assertThat(it.questions().getFirst().topics().getFirst().partitions())
                .extracting(partition -> partition.partition())
                .containsExactly(1);
    }

    @Test
    void nothingIsAskedForThatTheLogDoesNotHave() {
        it.base().topic("t", 1);
        it.base().refuseNextWrite(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(it.errorOf(it.joining("a", "t"))).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(it.questions()).isEmpty();
    }

    @Test
    void theStateOfTopicsThatAreGoneIsForgotten() {
        it.base().topic("t", 1);
        it.settle("a", "t");
        it.base().deleteTopic("t");
        assertThat(it.group().partitions().topics()).isEmpty();
        it.settle("a");
        assertThat(it.group().member("a").assignment().partitions()).isEmpty();
    }

    // ---- one id is one group ----

    @Test
    void groupsOfOtherKindsAreNotFound() {
        it.base().topic("t", 1);
        it.settle("a", "t");
        assertThat(it.base().errorOf(it.base().joining("c", "t"))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        var join = it.base().join(it.base().joinRequest(""), 5);
        assertThat(Errors.forCode(join.get().errorCode())).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(it.group().members()).containsOnlyKeys("a");

        it.base().inGroup("other").heartbeat(it.base().joining("c", "t"));
        assertThat(it.errorOf(it.joining("a", "t").setGroupId("other"))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    }

    // ---- offsets ----

    private static AlterShareGroupOffsetsRequestTopic topic(String name, long offset, int... partitions) {
        return new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(name)
                .setPartitions(Arrays.stream(partitions)
                        .mapToObj(partition -> new AlterShareGroupOffsetsRequestPartition()
                                .setPartitionIndex(partition)
                                .setStartOffset(offset))
                        .toList());
    }

    @Test
    void offsetsAreAlteredInEmptyGroupsOnly() {
        var id = it.base().topic("t", 2);
        var plan = it.alter(topic("t", 7, 0, 5), topic("u", 7, 0));
        assertThat(plan.response().responses().getFirst().partitions())
                .extracting(AlterShareGroupOffsetsResponsePartition::errorCode)
                .containsExactly(Errors.NONE.code(), Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(plan.response().responses().getLast().partitions())
                .extracting(AlterShareGroupOffsetsResponsePartition::errorCode)
                .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(it.questions()
                        .getFirst()
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .startOffset())
                .isEqualTo(7);
        it.found();
        assertThat(it.group().partitions().isInitialized(id, 0)).isTrue();

        it.settle("a", "t");
        assertThat(Errors.forCode(it.alter(topic("t", 7, 0)).response().errorCode()))
                .isEqualTo(Errors.NON_EMPTY_GROUP);
    }

    @Test
    void offsetsAreDeletedByTopic() {
        var id = it.base().topic("t", 2);
        it.base().topic("never", 1);
        it.settle("a", "t");
        assertThat(Errors.forCode(it.deleteOffsets("t").response().errorCode())).isEqualTo(Errors.NON_EMPTY_GROUP);
        it.leave("a");

        var plan = it.deleteOffsets("t", "never", "unknown");
        assertThat(plan.response().responses())
                .extracting(DeleteShareGroupOffsetsResponseTopic::topicName)
                .containsExactly("never", "unknown");
        assertThat(it.group().partitions().deleting()).containsOnlyKeys(id);
        // Once more, for the answer may have been lost.
        assertThat(it.deleteOffsets("t").question()).isNotNull();
        it.deleted(id);
        assertThat(it.group().partitions().topics()).isEmpty();
        assertThat(it.deleteOffsets("t").question()).isNull();
    }

    @Test
    void whoComesBackKeepsWhatIsFoundedAnew() {
        var id = it.base().topic("t", 1);
        it.settle("a", "t");
        it.leave("a");
        it.deleteOffsets("t");
        it.heartbeat(it.joining("a", "t"));
        it.deleted(id); // late
        it.found();
        assertThat(it.group().partitions().isInitialized(id, 0)).isTrue();
    }

    @Test
    void aGroupGoesAfterItsState() {
        var id = it.base().topic("t", 1);
        it.settle("a", "t");
        assertThat(it.deleteState().response()).isEqualTo(Errors.NON_EMPTY_GROUP);
        it.leave("a");
        var question = it.deleteState().question();
        assertThat(question).isNotNull();
        assertThat(it.group().partitions().deleting()).containsOnlyKeys(id);
        assertThat(it.base().deleteGroup()).isEqualTo(Errors.NONE);
        assertThat(it.find()).isNull();
        it.base().restart();
        assertThat(it.find()).isNull();
    }

    @Test
    void aTopicInTheTrashCausesOneRebalance() {
        var id = it.base().topic("t", 1);
        it.settle("a", "t");
        it.base().change(List.of(TrashedTopic.record(id, it.base().nowMs())));
        it.base()
                .run(it.base()
                        .shard()
                        .onTopicsChanged(Set.of("t"), false, it.base().image().offset()));
        int before = it.group().epoch();

        for (int i = 0; i < 5; i++) {
            it.heartbeat(it.beat("a", it.group().member("a").epoch()));
        }

        assertThat(it.group().epoch()).isEqualTo(before + 1);
    }

    @Test
    void anEmptyGroupStays() {
        it.base().topic("t", 1);
        it.settle("a", "t");
        it.leave("a");
        it.base().advance(GroupCoordinatorConfig.DEFAULTS.offsetsRetentionMs() * 2);
        assertThat(it.group().members()).isEmpty();
    }

    @Test
    void theLogHasItAll() {
        it.base().topic("t", 3);
        it.base().topic("u", 1);
        it.settle("a", "t", "u");
        it.settle("b", "t");
        it.settle("a");
        var before = it.group();
        it.base().restart();
        assertThat(it.group()).isEqualTo(before);
        it.base().advance(CONSUMER_SESSION_MS);
        assertThat(it.group().members()).isEmpty();
    }

    @Test
    void describedAndListed() {
        var id = it.base().topic("t", 1);
        it.settle("a", "t");
        var described = it.base().shard().describer().share(GROUP);
        assertThat(described.groupState()).isEqualTo("Stable");
        assertThat(described.assignorName()).isEqualTo("simple");
        var member = described.members().getFirst();
        assertThat(member.subscribedTopicNames()).containsExactly("t");
        assertThat(member.assignment().topicPartitions().getFirst().topicId()).isEqualTo(id);
        assertThat(it.base().shard().describer().share("none").errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        var listed = it.base().shard().describer().list(Set.of("stable"), Set.of("share"));
        assertThat(listed).hasSize(1);
        assertThat(listed.getFirst().protocolType()).isEqualTo("share");
        assertThat(it.base().shard().describer().list(Set.of(), Set.of("consumer")))
                .isEmpty();
    }
}
