package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PartitionRecord;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.IntTreePMap;

class CutTopicsTest {
    private static final TopicImage HEALTHY = topic("healthy", 1);
    private static final TopicImage OFFLINE = topic("offline", PartitionRegistration.NO_LEADER);

    @Test
    void aPartitionWithoutALeaderFailsTheCutAndNamesTheRemedy() {
        assertThatThrownBy(CutTopics.of(List.of(HEALTHY, OFFLINE), _ -> false)::leaders)
                .hasMessageContainingAll("offline-0 has no leader", "topic offline moldau.backup.exclude=true");
    }

    @Test
    void theLeadersOfExcludedTopicsAreNotNeeded() {
        var scope = CutTopics.of(List.of(HEALTHY, OFFLINE, topic("scratch", 2)), name -> !name.equals("healthy"));

        assertThat(scope.leaders()).containsExactly(1);
        assertThat(scope.excluded()).containsExactly("offline", "scratch");
    }

    @Test
    void anInternalTopicIsNeverExcludedAndIsReportedFirst() {
        var topics = List.of(OFFLINE, topic("__consumer_offsets", PartitionRegistration.NO_LEADER));

        assertThatThrownBy(CutTopics.of(topics, "__consumer_offsets"::equals)::leaders)
                .hasMessage("__consumer_offsets-0 has no leader.");
    }

    private static TopicImage topic(String name, int leader) {
        var partition = PartitionRegistration.from(
                PartitionRecord.newBuilder().setLeader(leader).build());
        return new TopicImage(name, new Uuid(1, name.hashCode()), IntTreePMap.singleton(0, partition));
    }
}
