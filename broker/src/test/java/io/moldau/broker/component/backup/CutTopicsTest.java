package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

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
    void thePartitionsOfExcludedTopicsAreNotNeeded() {
        var scope = CutTopics.of(List.of(HEALTHY, OFFLINE, topic("scratch", 2)), name -> !name.equals("healthy"));

        assertThat(scope.partitions()).singleElement().hasToString("healthy-0");
        assertThat(scope.excluded()).containsExactly("offline", "scratch");
    }

    @Test
    void anInternalTopicIsNeverExcluded() {
        assertThat(CutTopics.of(List.of(topic("__consumer_offsets", 1)), _ -> true)
                        .excluded())
                .isEmpty();
    }

    private static TopicImage topic(String name, int leader) {
        var partition = PartitionRegistration.from(
                PartitionRecord.newBuilder().setLeader(leader).build());
        return new TopicImage(name, new Uuid(1, name.hashCode()), IntTreePMap.singleton(0, partition));
    }
}
