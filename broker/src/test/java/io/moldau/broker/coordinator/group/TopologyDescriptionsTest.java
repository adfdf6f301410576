package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TopologyDescriptionsTest {
    private final GroupHarness it = new GroupHarness();

    private static StreamsGroupTopologyDescriptionUpdateRequestData update(String nodeName) {
        var part = new TopologyDescriptionSubtopology()
                .setSubtopologyId("0")
                .setNodes(List.of(new TopologyDescriptionNode().setName(nodeName)));
        return new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId(GroupHarness.GROUP)
                .setMemberId("a")
                .setTopologyDescription(new TopologyDescription().setSubtopologies(List.of(part)));
    }

    private boolean isAsked(String member, int version) {
        return it.heartbeat(StreamsGroupsTest.joining(member, "p"), version)
                .get()
                .response()
                .topologyDescriptionRequired();
    }

    @Test
    void oneMemberAtATimeIsAskedUntilOneAnswers() {
        assertThat(isAsked("a", 1)).as("the store is off").isFalse();
        it.keepDescriptions(100);
        assertThat(isAsked("a", 0)).as("it would not understand").isFalse();
        assertThat(isAsked("b", 1)).isTrue();
        assertThat(isAsked("a", 1)).isFalse();
        it.advance(TopologyDescriptions.ASK_AGAIN_MS);
        assertThat(isAsked("a", 1)).isTrue();
        assertThat(it.store(update("source"))).isEqualTo(Errors.NONE);
        it.advance(TopologyDescriptions.ASK_AGAIN_MS);
        assertThat(isAsked("a", 1)).isFalse();
    }

    @Test
    void onlyMembersDescribeAndOnlyWhatTheGroupRuns() {
        it.keepDescriptions(100);
        assertThat(it.store(update("n"))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        assertThat(isAsked("a", 1)).isTrue();
        assertThat(it.store(update("n").setMemberId("b"))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(it.store(update("n").setMemberId(""))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(it.store(update("n").setTopologyEpoch(1))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(it.store(update("n".repeat(100)))).isEqualTo(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED);
    }

    @Test
    void groupsShareTheRoomAndGiveItBack() {
        var memory = new StreamsGroupMemory();
        var store = memory.descriptions();
        String name = "n".repeat(60);
        store.store(update(name), 100);
        store.store(update(name), 100);
        var other = update(name).setGroupId("other");
        assertThatThrownBy(() -> store.store(other, 100)).isInstanceOf(ApiException.class);
        memory.forget(GroupHarness.GROUP);
        assertThat(store.bytes()).isZero();
        assertThat(store.find(GroupHarness.GROUP)).isNull();
        store.store(other, 100);
        assertThat(Objects.requireNonNull(store.find("other"))
                        .subtopologies()
                        .getFirst()
                        .nodes())
                .extracting(node -> node.name())
                .containsExactly(name);
    }
}
