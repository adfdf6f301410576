package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.controller.BrokerHeartbeats;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.LinkReports.Link;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.AlterPartitionRequest;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import io.moldau.wire.message.ElectLeadersRequestData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Broker 0 leads, all replicas are in sync, and broker 1 has reported that it cannot reach broker 0.
class PlannedElectionsTest {
    private static final Uuid TOPIC = new Uuid(70, 0);
    private static final Id TOPIC_ID = MetadataRecords.id(TOPIC);
    private static final ControllerSettings SETTINGS = ControllerSettings.DEFAULTS;
    private static final DisconnectedFollowers ONE = new DisconnectedFollowers(Set.of(new Link(1, 0)));

    private MetadataImage image = TestImages.apply(
            TestImages.withBrokers(4),
            List.of(MetadataRecords.of(
                    TopicRecord.newBuilder().setName("t").setTopicId(TOPIC_ID).build())));

    @Test
    void aShutdownElectsAConnectedFollower() {
        place(0, 1, 2);

        assertThat(leaderAfter(heartbeat(ofLeader().setWantShutDown(true)))).isEqualTo(2);
    }

    @Test
    void aShutdownElectsTheDisconnectedFollowerIfThereIsNoOther() {
        place(0, 1);

        assertThat(leaderAfter(heartbeat(ofLeader().setWantShutDown(true)))).isEqualTo(1);
    }

    @Test
    void aDrainElectsAConnectedFollower() {
        place(0, 1, 2);
        var drain = ChangeBrokerRequest.newBuilder().setBrokerId(0).setAction(ChangeBrokerRequest.Action.DRAIN);
        leaderAfter(ChangeBroker.plan(image, drain.build(), List.of()));

        assertThat(leaderAfter(new VacateBrokers(SETTINGS, (_, _) -> true, () -> ONE).plan(image)))
                .isEqualTo(2);
    }

    @Test
    void aFullDiskElectsAConnectedFollower() {
        place(0, 1, 2);
        leaderAfter(heartbeat(ofLeader().addFullLogDirs(MetadataRecords.id(directory(0)))));

        assertThat(leaderAfter(new LeaveFullDirectories(SETTINGS, () -> ONE).plan(image)))
                .isEqualTo(2);
    }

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
    void theRemovalOfTheLeaderElectsAConnectedFollower() {
        place(0, 1, 2);

        assertThat(leaderAfter(reassign(1, 2))).isEqualTo(2);
    }

    @Test
    void theEndOfAMoveElectsAConnectedFollower() {
        place(0, 1, 2);
        leaderAfter(reassign(1, 2, 3));
        PartitionRegistration moving = TestImages.partition(image, "t", 0);
        var proposal = AlterPartitionRequest.PartitionIsr.newBuilder()
                .setLeaderEpoch(moving.leaderEpoch())
                .setPartitionEpoch(moving.partitionEpoch());
        moving.replicas()
                .forEach(id -> proposal.addNewIsrBuilder().setBrokerId(id).setBrokerEpoch(100 + id));
        var request = AlterPartitionRequest.newBuilder().setBrokerId(0).setBrokerEpoch(100);
        request.addTopicsBuilder().setTopicId(TOPIC_ID).addPartitions(proposal);

        assertThat(leaderAfter(new AlterPartition(SETTINGS, () -> ONE).plan(image, request.build())))
                .isEqualTo(2);
    }

    private ControllerResult<?> reassign(Integer... replicas) {
        var partition = new ReassignablePartition().setReplicas(List.of(replicas));
        var request = new AlterPartitionReassignmentsRequestData()
                .setTopics(List.of(new ReassignableTopic().setName("t").setPartitions(List.of(partition))));
        return new AlterPartitionReassignments(SETTINGS, () -> ONE).plan(image, request);
    }

    private static BrokerHeartbeatRequest.Builder ofLeader() {
        return BrokerHeartbeatRequest.newBuilder().setBrokerId(0).setBrokerEpoch(100);
    }

    private ControllerResult<?> heartbeat(BrokerHeartbeatRequest.Builder request) {
        return new BrokerHeartbeat(SETTINGS, new ReplicaReports(), () -> ONE)
                .plan(image, request.build(), new BrokerHeartbeats(1));
    }

    private void place(Integer... replicas) {
        List<Integer> ids = List.of(replicas);
        var partition = PartitionRecord.newBuilder()
                .setTopicId(TOPIC_ID)
                .addAllReplicas(ids)
                .addAllDirectories(MetadataRecords.ids(
                        ids.stream().map(PlannedElectionsTest::directory).toList()))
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
