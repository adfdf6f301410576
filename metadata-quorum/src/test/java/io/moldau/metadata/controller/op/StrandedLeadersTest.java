package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.LinkReports;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Broker 0 leads partition 0 alone, and broker 2 is eligible. Broker 1 follows broker 2 in partition 1.
class StrandedLeadersTest {
    private static final Id TOPIC = MetadataRecords.id(new Uuid(70, 70));
    private static final Map<Integer, List<Integer>> SPLIT = Map.of(0, List.of(1, 2), 1, List.of(0), 2, List.of(0));

    private final LinkReports links = new LinkReports();
    private final LinkReports working = new LinkReports();
    private List<Integer> responsiveToOne = List.of();
    private MetadataImage image = TestImages.withEligibleLeaders(TestImages.withBrokers(4));
    private long nowNanos;

    @BeforeEach
    void createTopic() {
        apply(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(MoldauVersion.LEVEL_13.level())
                .build()));
        apply(MetadataRecords.of(
                TopicRecord.newBuilder().setName("t").setTopicId(TOPIC).build()));
        set(TopicRules.MIN_INSYNC_REPLICAS, "2");
        place(0, List.of(0, 1, 2), List.of(0), List.of(2));
        place(1, List.of(2, 1), List.of(2, 1), List.of());
    }

    @Test
    void theEligibleReplicaIsElectedCleanlyTwoEpochsLater() {
        PartitionRegistration after = after(5, SPLIT);

        assertThat(after.leader()).isEqualTo(2);
        assertThat(after.isr()).containsExactly(2);
        assertThat(after.elr()).containsExactly(0);
        assertThat(after.uncleanEpoch()).isZero();
        assertThat(after.leaderEpoch()).isEqualTo(2);
    }

    @Test
    void theLeadershipDoesNotReturnWhileTheNewFollowerCatchesUp() {
        after(5, SPLIT);

        assertThat(after(20, Map.of(0, List.of(1, 2))).leader()).isEqualTo(2);
    }

    @Test
    void aLinkThatWorksInBetweenStartsTheDelayAgain() {
        after(4, SPLIT);
        after(0, Map.of(1, List.of(), 2, List.of(0)));

        assertThat(after(4, SPLIT).leader()).isZero();
    }

    @Test
    void aLeaderStaysIfEnoughReplicasCanReachIt() {
        place(0, List.of(0, 1, 2, 3), List.of(0), List.of(2));

        assertThat(after(10, SPLIT).leader()).isZero();
    }

    @Test
    void aFaultBetweenAllBrokersChangesNoLeader() {
        assertThat(after(10, Map.of(0, List.of(1, 2), 1, List.of(0, 2), 2, List.of(0, 1)))
                        .leader())
                .isZero();

        assertThat(after(3, SPLIT).leader()).as("while the links return").isZero();
    }

    @Test
    void aLeaderThatCouldRejoinTheIsrStaysUnlessItIsUnreachable() {
        Map<Integer, List<Integer>> oneWay = Map.of(1, List.of(0), 2, List.of(0));
        assertThat(after(10, oneWay).leader()).isZero();

        apply(image.cluster().mode(0).withUnreachable(true).toRecord(0));

        assertThat(after(0, oneWay).leader()).isEqualTo(2);
    }

    @Test
    void anUnusedLinkWithoutProbesCountsOnlyIfTheLeaderIsUnreachable() {
        place(1, List.of(2), List.of(2), List.of());
        assertThat(after(10, SPLIT).leader()).isZero();

        apply(image.cluster().mode(0).withUnreachable(true).toRecord(0));

        assertThat(after(0, SPLIT).leader()).isEqualTo(2);
    }

    @Test
    void anUnusedLinkCountsOnceItsProbesHaveSucceededForAWhile() {
        place(1, List.of(2), List.of(2), List.of());
        after(10, SPLIT);

        responsiveToOne = List.of(2);

        assertThat(after(4, SPLIT).leader()).isZero();
        assertThat(after(0, SPLIT).leader()).isEqualTo(2);
    }

    @Test
    void onlyAnEligibleReplicaIsElected() {
        set("unclean.leader.election.enable", "true");
        place(0, List.of(0, 1, 2), List.of(0), List.of(1));

        assertThat(after(10, SPLIT).leader()).isZero();
    }

    @Test
    void aFlushedTopicKeepsItsLeader() {
        set(TopicRules.DURABILITY, "flushed");

        assertThat(after(10, SPLIT).leader()).isZero();
    }

    /// Partition 0 after the followers have repeated their reports for so long.
    private PartitionRegistration after(int seconds, Map<Integer, List<Integer>> reports) {
        for (int second = 0; second <= seconds; second++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            reports.forEach((follower, leaders) -> links.add(follower, leaders, nowNanos));
            working.add(1, responsiveToOne, nowNanos);
            var stranded = new StrandedLeaders(image, ControllerSettings.DEFAULTS, links, working, nowNanos);
            image = TestImages.apply(image, stranded.plan().records());
        }
        return TestImages.partition(image, "t", 0);
    }

    private void place(int partition, List<Integer> replicas, List<Integer> isr, List<Integer> eligible) {
        apply(MetadataRecords.of(PartitionRecord.newBuilder()
                .setTopicId(TOPIC)
                .setPartitionId(partition)
                .addAllReplicas(replicas)
                .addAllDirectories(MetadataRecords.ids(
                        replicas.stream().map(broker -> new Uuid(60, broker)).toList()))
                .addAllIsr(isr)
                .addAllEligibleLeaderReplicas(eligible)
                .setLeader(isr.getFirst())
                .build()));
    }

    private void set(String key, String value) {
        apply(MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.TOPIC.code())
                .setResourceName("t")
                .setName(key)
                .setValue(value)
                .build()));
    }

    private void apply(MetadataRecord record) {
        image = TestImages.apply(image, List.of(record));
    }
}
