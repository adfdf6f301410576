package io.moldau.broker.component.share;

import static io.moldau.broker.component.share.ShareStarts.Headers.OFF;
import static io.moldau.broker.component.share.ShareStarts.Headers.ON;
import static io.moldau.broker.component.share.ShareStarts.Headers.UNSET;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.share.ShareStarts.Target;
import io.moldau.broker.component.share.ShareStarts.Verdict;
import io.moldau.broker.coordinator.share.SharePartitionKey;
import io.moldau.common.Uuid;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.metadata.message.ShareStartsResponse;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShareStartsTest {
    private static final Target TARGET = new Target(new Uuid(7, 7), 3);
    private static final int SHARDS = 50;

    // Indexes in the request.
    private static final int OWN = 0;
    private static final int FIRST = 1;

    private static ShareStarts without(int shard) {
        var starts = new ShareStarts(List.of(TARGET), SHARDS);
        var shards =
                IntStream.range(0, SHARDS).filter(it -> it != shard).boxed().toList();
        starts.add(ShareStartsResponse.newBuilder().addAllShards(shards).build());
        return starts;
    }

    private static ShareStartsResponse start(String group, int index, long offset) {
        var response = ShareStartsResponse.newBuilder();
        response.addGroupsBuilder()
                .setGroupId(group)
                .addStartsBuilder()
                .setIndex(index)
                .setOffset(offset);
        return response.build();
    }

    private static ShareStarts.Replica replica(ShareStarts.Headers headers) {
        return new ShareStarts.Replica(TARGET, headers, LeaderEpochHistory.EMPTY, 0, 100, 0);
    }

    private static Verdict known(long end, String... groups) {
        return new Verdict.Known(end, new TreeSet<>(List.of(groups)));
    }

    private static Verdict unknown(String... groups) {
        return new Verdict.Unknown(new TreeSet<>(List.of(groups)));
    }

    @Test
    void theSlowestWorkQueueDecides() {
        var starts = without(-1);
        starts.add(start("plain", OWN, 1));
        starts.add(start("slow", OWN, 5));
        starts.add(start("slow", OWN, 8));
        starts.add(start("done", OWN, 10));
        starts.add(start("done", FIRST, 0));

        assertThat(starts.judge(replica(UNSET), 10, Set.of("slow", "done"))).isEqualTo(known(5, "slow"));
        assertThat(starts.judge(replica(ON), 10, Set.of())).isEqualTo(known(1, "plain", "slow"));
        assertThat(starts.judge(replica(UNSET), 9, Set.of("done"))).isEqualTo(known(9));
    }

    @Test
    void aGroupWithDelayedRecordsHoldsThemWithoutTheSetting() {
        var starts = without(-1);
        var delayed = start("delayed", OWN, 5).toBuilder();
        delayed.getGroupsBuilder(0).getStartsBuilder(0).setDelays(true);
        starts.add(delayed.build());
        starts.add(start("plain", OWN, 1));

        assertThat(starts.judge(replica(OFF), 10, Set.of())).isEqualTo(known(5, "delayed"));
        assertThat(starts.judge(replica(UNSET), 10, Set.of())).isEqualTo(known(5, "delayed"));
    }

    @Test
    void aGroupHoldsAPartitionThatItHasNotSeenYet() {
        var starts = without(-1);
        starts.add(start("stopped", FIRST, 100));

        assertThat(starts.judge(replica(ON), 10, Set.of())).isEqualTo(known(0, "stopped"));
    }

    @Test
    void aMissingShardHoldsOnlyWhereItCouldHaveAWorkQueue() {
        var ofGroup = IntStream.of(0, TARGET.partition())
                .mapToObj(it -> new SharePartitionKey("g", TARGET.topicId(), it).statePartition(SHARDS))
                .toList();
        for (int shard = 0; shard < SHARDS; shard++) {
            assertThat(without(shard).judge(replica(ON), 10, Set.of())).isEqualTo(unknown());
            assertThat(without(shard).judge(replica(OFF), 10, Set.of())).isEqualTo(unknown());
            Verdict verdict = without(shard).judge(replica(UNSET), 10, Set.of("g"));
            if (ofGroup.contains(shard)) {
                assertThat(verdict).isEqualTo(unknown("g"));
            } else {
                assertThat(((Verdict.Incomplete) verdict).others()).isEqualTo(known(10));
            }
            var incomplete = (Verdict.Incomplete) without(shard).judge(replica(UNSET), 10, Set.of());
            assertThat(incomplete.isMissing().test("g")).isEqualTo(shard == ofGroup.getLast());
        }
    }

    @Test
    void theHazardOfAMissingShardNamesTheGroupsThatMakeAPlainTopicWait() {
        int shard = new SharePartitionKey("g", TARGET.topicId(), 0).statePartition(SHARDS);
        Verdict verdict = without(shard).judge(replica(UNSET), 10, Set.of("g"));

        assertThat(HoldHazards.texts(List.of(new HoldHazards.Hold("logs", verdict)))
                        .values())
                .singleElement()
                .asString()
                .contains("of logs waits", "settings from the groups g,");
    }
}
