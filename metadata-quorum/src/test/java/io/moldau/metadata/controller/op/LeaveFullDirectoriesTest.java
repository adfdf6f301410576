package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.BrokerHeartbeats;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.ElectLeadersRequestData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Who leads while disks are full. Brokers 0 to 2 have one log directory each.
class LeaveFullDirectoriesTest {

    private static final Uuid TOPIC = new Uuid(70, 0);

    private final ControllerSettings settings = ControllerSettings.DEFAULTS;
    private MetadataImage image = TestImages.apply(
            TestImages.withBrokers(3),
            List.of(MetadataRecords.of(TopicRecord.newBuilder()
                    .setName("t")
                    .setTopicId(MetadataRecords.id(TOPIC))
                    .build())));

    private void partition(int id, List<Integer> replicas, List<Integer> isr, int leader) {
        var registration = new PartitionRegistration(
                replicas,
                replicas.stream().map(LeaveFullDirectoriesTest::directory).toList(),
                isr,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                4,
                9);
        image = TestImages.apply(
                image, List.of(MetadataRecords.of(registration.toRecord(MetadataRecords.id(TOPIC), id))));
    }

    private static Uuid directory(int broker) {
        return new Uuid(60, broker);
    }

    /// The broker says by a heartbeat whether its disk is full.
    private void full(int broker, boolean isFull) {
        var request = BrokerHeartbeatRequest.newBuilder().setBrokerId(broker).setBrokerEpoch(100 + broker);
        if (isFull) {
            request.addFullLogDirs(MetadataRecords.id(directory(broker)));
        }
        var result = new BrokerHeartbeat(settings).plan(image, request.build(), new BrokerHeartbeats(1));
        image = TestImages.apply(image, result.records());
    }

    private Map<Integer, Integer> leave() {
        var result = new LeaveFullDirectories(settings).plan(image);
        image = TestImages.apply(image, result.records());
        return result.response().from();
    }

    private void balance() {
        image = TestImages.apply(image, new BalanceLeaders(settings).plan(image).records());
    }

    private PartitionRegistration partition(int id) {
        return TestImages.partition(image, "t", id);
    }

    @Test
    void theNextInSyncReplicaWithRoomLeadsInANewEpoch() {
        partition(0, List.of(0, 1, 2), List.of(0, 1, 2), 0);
        full(0, true);
        full(1, true);
        assertThat(leave()).isEqualTo(Map.of(0, 1));
        assertThat(partition(0).leader()).isEqualTo(2);
        assertThat(partition(0).leaderEpoch()).isEqualTo(5);
        // A full disk has what it has.
        assertThat(partition(0).isr()).containsExactly(0, 1, 2);
        assertThat(leave()).isEmpty();
    }

    @Test
    void onlyMembersOfTheIsrAreElected() {
        partition(0, List.of(0, 1, 2), List.of(0, 2), 0);
        partition(1, List.of(0, 1, 2), List.of(0), 0);
        full(0, true);
        assertThat(leave()).isEqualTo(Map.of(0, 1));
        assertThat(partition(0).leader()).isEqualTo(2);
        assertThat(partition(1).leader()).isZero();
        assertThat(partition(1).partitionEpoch()).isEqualTo(9);
    }

    @Test
    void nothingMovesWhereNobodyHasRoom() {
        partition(0, List.of(0, 1), List.of(0, 1), 0);
        full(0, true);
        full(1, true);
        assertThat(leave()).isEmpty();
        balance();
        assertThat(partition(0).leaderEpoch()).isEqualTo(4);
        // The first that has some gets it.
        full(1, false);
        assertThat(leave()).isEqualTo(Map.of(0, 1));
        assertThat(partition(0).leader()).isEqualTo(1);
    }

    @Test
    void thePreferredReplicaLeadsAgainWhenItHasRoom() {
        partition(0, List.of(0, 1), List.of(0, 1), 0);
        full(0, true);
        leave();
        balance();
        assertThat(partition(0).leader()).isEqualTo(1);
        full(0, false);
        assertThat(leave()).isEmpty();
        assertThat(partition(0).leader()).isEqualTo(1);
        balance();
        assertThat(partition(0).leader()).isZero();
    }

    @Test
    void aPreferredLeaderWithoutRoomIsNotElectedOnRequest() {
        partition(0, List.of(0, 1), List.of(0, 1), 1);
        full(0, true);
        var result = new ElectLeaders(settings).plan(image, new ElectLeadersRequestData().setTopicPartitions(null));
        assertThat(result.records()).isEmpty();
        assertThat(result.response()
                        .replicaElectionResults()
                        .getFirst()
                        .partitionResult()
                        .getFirst()
                        .errorMessage())
                .contains("preferred leader 0", "full disk", "free disk space");
    }

    @Test
    void whoeverLosesItsLeaderGetsOneWithRoomIfThereIsOne() {
        partition(0, List.of(0, 1, 2), List.of(0, 1, 2), 0);
        partition(1, List.of(0, 1), List.of(0, 1), 0);
        full(1, true);
        image = TestImages.apply(image, LeaderUpdates.brokerLeft(image, 0, settings));
        assertThat(partition(0).leader()).isEqualTo(2);
        assertThat(partition(1).leader()).isEqualTo(1);
    }

    @Test
    void manyMoveInSeveralSteps() {
        for (int id = 0; id < BalanceLeaders.MAX_ELECTIONS + 5; id++) {
            partition(id, List.of(0, 1), List.of(0, 1), 0);
        }
        full(0, true);
        var steps = new ArrayList<Map<Integer, Integer>>();
        for (int i = 0; i < 3; i++) {
            steps.add(leave());
        }
        assertThat(steps).containsExactly(Map.of(0, BalanceLeaders.MAX_ELECTIONS), Map.of(0, 5), Map.of());
    }
}
