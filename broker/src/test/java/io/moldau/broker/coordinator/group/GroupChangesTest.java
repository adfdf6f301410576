package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The log lines of each group protocol.
class GroupChangesTest {

    private final GroupHarness it = new GroupHarness();

    @Test
    void classic() {
        String member = it.stableGroup(1).getFirst();
        it.heartbeat(member, 1);
        it.advance(GroupHarness.SESSION_MS + 1);
        it.deleteGroup();

        assertThat(lines(it).replace(member, "m")).isEqualTo("""
                Group created
                Member joined member=m
                Rebalance started epoch=1 reason="member joined" member=m
                Rebalance assigned epoch=1 members=1
                Member expelled member=m reason="session timeout"
                Rebalance started epoch=2 reason="member expelled: session timeout" member=m
                Group deleted reason="delete request"
                """);
    }

    @Test
    void consumer() {
        it.topic("a", 1);
        int epoch = it.heartbeat(it.joining("m", "a")).memberEpoch();
        it.heartbeat(it.beat("m", epoch));
        it.topic("a", 2);
        epoch = it.heartbeat(it.beat("m", epoch)).memberEpoch();
        it.heartbeat(it.beat("m", epoch).setSubscribedTopicNames(List.of("a", "b")));
        it.restart();
        it.heartbeat(it.beat("m", -1));

        assertThat(lines(it)).isEqualTo("""
                Group created
                Member joined member=m
                Rebalance started epoch=2 reason="member joined" member=m
                Rebalance assigned epoch=2 members=1
                Rebalance started epoch=3 reason="topic metadata or group settings changed"
                Rebalance assigned epoch=3 members=1
                Rebalance started epoch=4 reason="subscription or member metadata changed" member=m
                Rebalance assigned epoch=4 members=1
                Member left member=m reason="leave request"
                Rebalance started epoch=5 reason="member left" member=m
                """);
    }

    @Test
    void aGroupOfOffsetsIsConverted() {
        it.topic("a", 1);
        it.commit(it.commitRequest("", -1, "a", 0, 1));
        it.heartbeat(it.joining("m", "a"));

        assertThat(it.changes())
                .startsWith("Group created group=g type=classic", "Group converted group=g type=consumer from=classic");
    }

    @Test
    void share() {
        var share = new ShareHarness(GroupCoordinatorConfig.DEFAULTS, 1, 0);
        share.heartbeat(share.joining("m", "a"));
        share.base().advance(GroupHarness.CONSUMER_SESSION_MS + 1);

        assertJoinedAndExpelled(share.base(), "share");
    }

    @Test
    void streams() {
        it.heartbeat(StreamsGroupsTest.joining("m", "process"));
        it.advance(GroupHarness.CONSUMER_SESSION_MS + 1);

        assertJoinedAndExpelled(it, "streams");
    }

    private static void assertJoinedAndExpelled(GroupHarness harness, String type) {
        assertThat(harness.changes()).allMatch(line -> line.contains("group=g type=" + type));
        assertThat(lines(harness))
                .containsSubsequence(
                        "Group created",
                        "Member joined member=m",
                        "reason=\"member joined\"",
                        "Member expelled member=m reason=\"session timeout\"",
                        "reason=\"member expelled: session timeout\"");
    }

    private static String lines(GroupHarness harness) {
        return (String.join("\n", harness.changes()) + "\n").replaceAll(" (group|type|clientId|host)=\\S+", "");
    }
}
