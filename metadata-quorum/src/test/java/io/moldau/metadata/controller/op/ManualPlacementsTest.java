package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.balance.LoadedCluster;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManualPlacementsTest {

    private static final LoadedCluster.Load EMPTY = new LoadedCluster.Load(0, 0);

    private final LoadedCluster cluster = LoadedCluster.of(3);

    private PartitionRegistration raiseToThreeReplicas() {
        cluster.replay(MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(2)
                .setResourceName("t")
                .setName("min.insync.replicas")
                .setValue("2")
                .build()));
        MetadataImage image = TestImages.withEligibleLeaders(cluster.image());
        var request = new AlterPartitionReassignmentsRequestData()
                .setAllowReplicationFactorChange(true)
                .setTopics(List.of(new ReassignableTopic()
                        .setName("t")
                        .setPartitions(List.of(new ReassignablePartition().setReplicas(List.of(0, 1, 2))))));
        var result = new AlterPartitionReassignments(ControllerSettings.DEFAULTS).plan(image, request);
        return TestImages.partition(
                TestImages.apply(
                        image,
                        ManualPlacements.markReassigned(image, result, LoadedCluster.NOW_MS)
                                .records()),
                "t",
                0);
    }

    private static int countedReplicas(PartitionRegistration partition) {
        return partition.placed().countedReplicas(partition.replicas(), partition.addingReplicas());
    }

    @Test
    void replicasThatAPersonAddsDoNotRaiseTheMinimumIsrWhileTheyAreCopied() {
        cluster.partition("t", EMPTY, List.of(0), it -> it);

        PartitionRegistration raised = raiseToThreeReplicas();

        assertThat(raised.addingReplicas()).containsExactly(1, 2);
        assertThat(countedReplicas(raised)).isOne();
    }

    @Test
    void repeatingAReassignmentOfLevel1DropsTheEligibleLeadersThatWillFallBehind() {
        PartitionKey key = cluster.partition(
                "t",
                EMPTY,
                List.of(0, 1, 2),
                it -> it.clearIsr()
                        .addIsr(0)
                        .addAllAddingReplicas(List.of(1, 2))
                        .addEligibleLeaderReplicas(1));
        assertThat(countedReplicas(cluster.partition(key))).isEqualTo(3);

        PartitionRegistration raised = raiseToThreeReplicas();

        assertThat(countedReplicas(raised)).isOne();
        assertThat(raised.elr()).isEmpty();
    }
}
