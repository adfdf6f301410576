package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.message.ChangeBrokerRequest.Action;
import io.moldau.metadata.message.PermitStopRequest;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.ReplicaPlacer;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Drains, removals and permissions to stop. Brokers 0 to 3; topic `t` has `min.insync.replicas=2`.
class BrokerModesTest {

    private static final Uuid TOPIC = new Uuid(70, 0);
    private static final long NOW_MS = 1_000_000;
    private static final StopSafety.Quorum NO_VOTERS = new StopSafety.Quorum(Set.of(), Set.of());

    private final ControllerSettings settings = ControllerSettings.DEFAULTS;
    private MetadataImage image = TestImages.apply(
            TestImages.withBrokers(4),
            List.of(
                    MetadataRecords.of(TopicRecord.newBuilder()
                            .setName("t")
                            .setTopicId(MetadataRecords.id(TOPIC))
                            .build()),
                    MetadataRecords.of(ConfigRecord.newBuilder()
                            .setResourceType(2)
                            .setResourceName("t")
                            .setName("min.insync.replicas")
                            .setValue("2")
                            .build())));

    private void partition(int id, List<Integer> replicas, List<Integer> isr) {
        var registration = new PartitionRegistration(
                replicas,
                replicas.stream().map(broker -> new Uuid(60, broker)).toList(),
                isr,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                isr.getFirst(),
                LeaderRecoveryState.RECOVERED,
                4,
                9);
        image = TestImages.apply(
                image, List.of(MetadataRecords.of(registration.toRecord(MetadataRecords.id(TOPIC), id))));
    }

    private <T> T apply(ControllerResult<T> result) {
        image = TestImages.apply(image, result.records());
        return result.response();
    }

    private boolean change(int broker, Action action, Integer... voters) {
        var request = ChangeBrokerRequest.newBuilder()
                .setBrokerId(broker)
                .setAction(action)
                .build();
        return apply(ChangeBroker.plan(image, request, List.of(voters))).getChanged();
    }

    private List<String> requestStop(int node, StopSafety.Quorum quorum) {
        var request = PermitStopRequest.newBuilder().setNodeId(node).build();
        return apply(new PermitStop(settings).plan(image, request, quorum, NOW_MS))
                .getReasonsList();
    }

    private void register(int broker, Uuid directory) {
        RegisterBrokerRequest request = TestImages.registration(broker, new Uuid(5, 5)).toBuilder()
                .clearLogDirs()
                .addLogDirs(MetadataRecords.id(directory))
                .build();
        apply(new RegisterBroker(settings).plan(image, request, false));
    }

    private int leader(int partition) {
        return TestImages.partition(image, "t", partition).leader();
    }

    @Test
    void aDrainingBrokerLeadsOnlyWhereNoOtherReplicaIsInSync() {
        partition(0, List.of(0, 1, 2), List.of(0, 1, 2));
        partition(1, List.of(0, 1, 2), List.of(0));
        assertThat(change(0, Action.DRAIN)).isTrue();
        assertThat(change(0, Action.DRAIN)).isFalse();

        apply(new VacateBrokers(settings, (_, _) -> true).plan(image));
        apply(new BalanceLeaders(settings).plan(image));
        assertThat(List.of(leader(0), leader(1))).containsExactly(1, 0);

        change(0, Action.UNDRAIN);
        apply(new BalanceLeaders(settings).plan(image));
        assertThat(leader(0)).isZero();
        assertThat(image.cluster().modeMap()).isEmpty();
    }

    @Test
    void aDrainingBrokerGetsNoNewReplicaAlsoAfterARestart() {
        change(0, Action.DRAIN);
        register(0, new Uuid(60, 0));

        assertThat(Placement.usableBrokers(image.cluster()))
                .extracting(ReplicaPlacer.UsableBroker::id)
                .containsExactly(1, 2, 3);
        assertThatThrownBy(() -> Placement.checkManual(image.cluster(), List.of(0, 1), 0))
                .hasMessageContaining("undrain 0");
        Placement.checkManual(image.cluster(), List.of(0, 1), 0, List.of(0, 2));
    }

    @Test
    void aBrokerWithReplicasOrAVoteIsNotRemoved() {
        partition(0, List.of(0, 1, 2), List.of(1, 2));

        assertThatThrownBy(() -> change(0, Action.REMOVE)).hasMessageContainingAll("1 replicas", "t-0", "drain 0");
        assertThatThrownBy(() -> change(3, Action.REMOVE, 3)).hasMessageContaining("quorum remove 3");
        assertThatThrownBy(() -> change(7, Action.DRAIN)).hasMessageContaining("[0, 1, 2, 3]");
    }

    @Test
    void aRemovedBrokerStaysOutButANewOneMayTakeItsId() {
        assertThat(change(3, Action.REMOVE)).isTrue();
        assertThat(change(3, Action.REMOVE)).isFalse();
        assertThat(image.cluster().broker(3)).isNull();

        assertThatThrownBy(() -> register(3, new Uuid(60, 3))).hasMessageContaining("was removed");
        register(3, new Uuid(61, 3));
        assertThat(image.cluster().mode(3)).isEqualTo(BrokerMode.DEFAULT);
    }

    @Test
    void ofTwoNodesThatShareAPartitionOnlyOneMayStop() {
        partition(0, List.of(0, 1, 2), List.of(0, 1, 2));

        assertThat(requestStop(0, NO_VOTERS)).isEmpty();
        assertThat(requestStop(0, NO_VOTERS)).isEmpty();
        assertThat(requestStop(1, NO_VOTERS))
                .containsExactly(
                        "node 0 has permission to stop and counts as stopped",
                        "t-0 would have 1 in-sync replicas, and needs 2");
        assertThat(requestStop(3, NO_VOTERS)).isEmpty();
    }

    @Test
    void ofThreeVotersOnlyOneMayStop() {
        var quorum = new StopSafety.Quorum(Set.of(0, 1, 2), Set.of(0, 1, 2));

        assertThat(requestStop(2, quorum)).isEmpty();
        assertThat(requestStop(0, quorum)).contains("the metadata quorum would have 1 of 3 voters, and needs 2");
    }

    @Test
    void stopsThatAreNeverSafeAreStillPermittedOneAtATime() {
        partition(0, List.of(0, 1, 2), List.of(0, 1, 2));
        var single = MetadataRecords.id(new Uuid(71, 71));
        var records = new ArrayList<>(List.of(MetadataRecords.of(
                TopicRecord.newBuilder().setName("single").setTopicId(single).build())));
        for (int broker = 0; broker < 2; broker++) {
            records.add(MetadataRecords.of(PartitionRecord.newBuilder()
                    .setTopicId(single)
                    .setPartitionId(broker)
                    .addReplicas(broker)
                    .addIsr(broker)
                    .setLeader(broker)
                    .addDirectories(MetadataRecords.id(new Uuid(60, broker)))
                    .build()));
        }
        image = TestImages.apply(image, records);

        assertThat(requestStop(0, NO_VOTERS)).containsExactly("single-0 would be offline");
        assertThat(requestStop(1, NO_VOTERS)).contains("node 0 has permission to stop and counts as stopped");

        assertThat(image.cluster().mode(0).inMaintenance()).isTrue();
        assertThat(image.cluster().mode(1).inMaintenance()).isFalse();
    }

    @Test
    void aWiderPartitionOfTheTopicDoesNotLetBothReplicasOfAnotherStop() {
        partition(0, List.of(0, 1), List.of(0, 1));
        partition(1, List.of(2, 3, 0), List.of(2, 3));

        requestStop(0, NO_VOTERS);
        requestStop(1, NO_VOTERS);

        assertThat(image.cluster().mode(0).inMaintenance()).isTrue();
        assertThat(image.cluster().mode(1).inMaintenance()).isFalse();
    }

    @Test
    void aStopWaitsForTheDrainOfASingleReplica() {
        partition(0, List.of(0), List.of(0));
        change(0, Action.DRAIN);

        assertThat(requestStop(0, NO_VOTERS)).containsExactly("t-0 would be offline");
        assertThat(image.cluster().mode(0).inMaintenance()).isFalse();
    }

    @Test
    void aPermissionEndsWithItsLeaseOrItsProcess() {
        requestStop(0, NO_VOTERS);
        assertThat(PermitStop.ended(image, NOW_MS + PermitStop.LEASE_MS - 1)).isEmpty();
        assertThat(PermitStop.ended(image, NOW_MS + PermitStop.LEASE_MS))
                .containsExactly(BrokerMode.DEFAULT.toRecord(0));

        register(0, new Uuid(60, 0));
        assertThat(PermitStop.ended(image, NOW_MS)).containsExactly(BrokerMode.DEFAULT.toRecord(0));
    }
}
