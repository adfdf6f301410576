package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.LinkReports.Link;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.ElectLeadersRequestData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Broker 0 leads, all replicas are in sync, and broker 1 has reported that it cannot reach broker 0.
class DisconnectedFollowersTest {
    private static final Uuid TOPIC = new Uuid(70, 0);
    private static final Id TOPIC_ID = MetadataRecords.id(TOPIC);
    private static final ControllerSettings SETTINGS = ControllerSettings.DEFAULTS;
    private static final DisconnectedFollowers ONE = new DisconnectedFollowers(Set.of(new Link(1, 0)));

    private MetadataImage image = TestImages.apply(
            TestImages.withBrokers(4),
            List.of(MetadataRecords.of(
                    TopicRecord.newBuilder().setName("t").setTopicId(TOPIC_ID).build())));

    @Test
    void aPreferredElectionWaits() {
        place(1, 0);
        var all = new ElectLeadersRequestData().setTopicPartitions(null);
        var work = new ApplyMoves.Work(List.of(), Set.of(), List.of(new PartitionKey(TOPIC, 0)), Map.of(), Set.of());

        assertThat(leaderAfter(new BalanceLeaders(SETTINGS, new ReplicaReports(), () -> ONE).plan(image)))
                .isZero();
        assertThat(leaderAfter(new ElectLeaders(SETTINGS, new ReplicaReports(), () -> ONE).plan(image, all)))
                .isZero();
        assertThat(leaderAfter(ApplyMoves.plan(image, SETTINGS, work, ONE, 0))).isZero();
        assertThat(leaderAfter(new BalanceLeaders(SETTINGS).plan(image))).isEqualTo(1);
    }

    @Test
    void anotherDisconnectedFollowerDoesNotDelayIt() {
        place(2, 0, 1);

        assertThat(leaderAfter(new BalanceLeaders(SETTINGS, new ReplicaReports(), () -> ONE).plan(image)))
                .isEqualTo(2);
    }

    private void place(Integer... replicas) {
        List<Integer> ids = List.of(replicas);
        var partition = PartitionRecord.newBuilder()
                .setTopicId(TOPIC_ID)
                .addAllReplicas(ids)
                .addAllDirectories(MetadataRecords.ids(
                        ids.stream().map(DisconnectedFollowersTest::directory).toList()))
                .addAllIsr(ids)
                .setLeader(0);
        image = TestImages.apply(image, List.of(MetadataRecords.of(partition.build())));
    }

    private static Uuid directory(int broker) {
        return new Uuid(60, broker);
    }

    private int leaderAfter(ControllerResult<?> result) {
        image = TestImages.apply(image, result.records());
        return TestImages.partition(image, "t", 0).leader();
    }
}
