package io.moldau.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.metadata.balance.LoadedCluster.Load;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.DrainBlocker;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Whatever keeps a drain waiting has to be named, or the command seems to hang.
class DrainStatusTest {

    private static final Load LOAD = new Load(LoadedCluster.MIB, 0);

    private static List<String> blockers(LoadedCluster cluster, int broker) {
        var snapshot = new BalanceSnapshot(
                cluster.input(), null, false, BalancePlan.EMPTY, Map.of(), 1, new RunningMoves.Totals(0, 0, 0));
        return new BalanceStatus(snapshot)
                .ofDrain(broker).getBlockersList().stream()
                        .map(DrainBlocker::getKind)
                        .toList();
    }

    @Test
    void anUnknownBrokerIsRefused() {
        assertThat(blockers(LoadedCluster.of(2), 1)).isEmpty();
        assertThatThrownBy(() -> blockers(LoadedCluster.of(2), 7)).hasMessageContainingAll("Broker 7", "[0, 1]");
    }

    @Test
    void noMoveStartsThatWouldWaitForAReplicaInAFailedDirectory() {
        var cluster = LoadedCluster.of(3).drain(0);
        cluster.partition(
                "t",
                LOAD,
                List.of(0, 1),
                it -> it.clearIsr()
                        .addIsr(0)
                        .addAllDirectories(MetadataRecords.ids(List.of(Uuid.ZERO, new Uuid(9, 9)))));

        assertThat(cluster.plan().moves()).isEmpty();
        assertThat(blockers(cluster, 0)).containsExactly("replica_offline");
    }

    @Test
    void aRunningMoveThatWaitsForADeadBrokerIsNamed() {
        var cluster = LoadedCluster.of(3).broker(1, null, true).drain(0);
        cluster.partition(
                "t", LOAD, List.of(2, 1, 0), it -> it.addAddingReplicas(2).addRemovingReplicas(0));

        assertThat(blockers(cluster, 0)).containsExactly("replica_offline");
    }

    @Test
    void aRunningMoveThatHasLostItsLeaderIsNamed() {
        var cluster = LoadedCluster.of(2).broker(0, null, true).drain(0);
        cluster.partition(
                "t",
                LOAD,
                List.of(1, 0),
                it -> it.clearIsr().setLeader(-1).addAddingReplicas(1).addRemovingReplicas(0));

        assertThat(blockers(cluster, 0)).containsExactly("offline");
    }

    @Test
    void anUnfinishedRecoveryIsNamed() {
        var cluster = LoadedCluster.of(2).partitions("t", 1, LoadedCluster.MIB, 0, 0);
        cluster.replay(new MetadataRecovery(List.of(new Uuid(3, 3)), 1, 1, 1, List.of(), List.of(), true).toRecord());

        assertThat(blockers(cluster, 0)).containsExactly("recovery");
    }
}
