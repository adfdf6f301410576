package io.moldau.broker.component.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// This is broker 1.
class EligiblePeersTest {
    private static final Id TOPIC = MetadataRecords.id(new Uuid(70, 70));

    private final EligiblePeers eligible = new EligiblePeers(1);
    private MetadataImage image = TestImages.withEligibleLeaders(TestImages.withBrokers(4));

    @BeforeEach
    void createTopic() {
        apply(MetadataRecords.of(
                TopicRecord.newBuilder().setName("t").setTopicId(TOPIC).build()));
    }

    @Test
    void onlyOwnPartitionsWithALeaderCount() {
        place(0, List.of(0, 1, 2), 0, List.of(2));
        place(1, List.of(0, 3), 0, List.of(3));
        place(2, List.of(1, 0), PartitionRegistration.NO_LEADER, List.of(0));

        assertThat(eligible.brokers()).containsExactly(2);
    }

    @Test
    void aBrokerCountsUntilItIsEligibleNowhere() {
        place(0, List.of(0, 1, 2), 0, List.of(2));
        place(1, List.of(1, 2), 1, List.of(2));

        place(0, List.of(0, 1, 2), 0, List.of());
        assertThat(eligible.brokers()).containsExactly(2);

        apply(MetadataRecords.of(
                RemoveTopicRecord.newBuilder().setTopicId(TOPIC).build()));
        assertThat(eligible.brokers()).isEmpty();
    }

    private void place(int partition, List<Integer> replicas, int leader, List<Integer> elr) {
        apply(MetadataRecords.of(PartitionRecord.newBuilder()
                .setTopicId(TOPIC)
                .setPartitionId(partition)
                .addAllReplicas(replicas)
                .addAllDirectories(Collections.nCopies(replicas.size(), MetadataRecords.id(Uuid.ZERO)))
                .addAllIsr(leader == PartitionRegistration.NO_LEADER ? List.of() : List.of(leader))
                .addAllEligibleLeaderReplicas(elr)
                .setLeader(leader)
                .build()));
    }

    private void apply(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(image.provenance());
        eligible.apply(delta.topicsDelta());
    }
}
