package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reassignments that need no copy, and so remove replicas without a request from the leader.
class ReplicaRemovalTest {
    private final BalancedCluster cluster = new BalancedCluster(1, 3);
    private int leader;
    private int follower;

    @BeforeEach
    void createTopic() {
        cluster.createTopic("t", 1, 2, 1_000_000, 0);
        cluster.run(2);
        leader = partition().leader();
        follower = partition().replicas().getLast();
    }

    @Test
    void aReplicaIsRemovedWhileTheRemainingOneRuns() {
        reassign(List.of(leader));

        assertThat(partition().replicas()).containsExactly(leader);
    }

    @Test
    void theLastRunningReplicaStaysIfTheLeaderIsDeadButNotFenced() {
        cluster.broker(leader).up = false;

        reassign(List.of(leader));

        assertThat(partition().replicas()).contains(follower);
        assertThat(partition().leader()).isEqualTo(follower);
    }

    @Test
    void theLeaderStaysIfItsSuccessorIsDeadButNotFenced() {
        cluster.broker(follower).up = false;

        reassign(List.of(follower));

        assertThat(partition().leader()).isEqualTo(leader);
    }

    @Test
    void aMoveThatRemovesNothingYetDoesNotWait() {
        cluster.broker(leader).up = false;

        reassign(List.of(leader, 3 - leader - follower));

        assertThat(cluster.image().cluster().isUnfenced(leader)).isTrue();
    }

    @Test
    void aCancellationWaitsUntilADeadLeaderIsFenced() {
        int added = 3 - leader - follower;
        cluster.broker(added).copiesNothing = true;
        reassign(List.of(leader, follower, added));
        cluster.broker(leader).up = false;

        reassign(null);

        assertThat(partition().replicas()).doesNotContain(added);
        assertThat(cluster.image().cluster().isUnfenced(leader)).isFalse();
    }

    private void reassign(@Nullable List<Integer> target) {
        cluster.forward(new AlterPartitionReassignmentsRequestData()
                .setAllowReplicationFactorChange(true)
                .setTopics(List.of(new ReassignableTopic()
                        .setName("t")
                        .setPartitions(List.of(new ReassignablePartition().setReplicas(target))))));
    }

    private PartitionRegistration partition() {
        return TestImages.partition(cluster.image(), "t", 0);
    }
}
