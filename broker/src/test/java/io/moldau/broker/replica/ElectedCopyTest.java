package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A partition moves from broker 2 to broker 1, which is elected by its log before it has joined the ISR.
class ElectedCopyTest {

    private final MockTime time = new MockTime();
    private LocalReplicas local;

    @BeforeEach
    void start() throws IOException {
        local = new LocalReplicas(new SimulatedStorage(time, new Random(1)), time);
        local.createTopic(LocalReplicas.TOPIC);
    }

    @AfterEach
    void stop() {
        local.close();
    }

    @Test
    void anAddedReplicaFsyncsItsCopyBeforeItLeads() {
        electWithTwoRecords(List.of(2), List.of(1), List.of(2));

        assertThat(local.log().flushedUpTo()).isEqualTo(2);
    }

    @Test
    void anotherReplicaLeadsWithoutAnFsync() {
        electWithTwoRecords(List.of(2), List.of(), List.of());

        assertThat(local.log().flushedUpTo()).isZero();
    }

    @Test
    void anAddedReplicaThatHasJoinedTheIsrLeadsWithoutAnFsync() {
        electWithTwoRecords(List.of(2, 1), List.of(1), List.of());

        assertThat(local.log().flushedUpTo()).isZero();
    }

    @Test
    void theLastMemberOfAnIsrWithoutALeaderHasNotJoinedIt() {
        publish(0, List.of(2), List.of(1), List.of(2));
        local.append(0);
        publish(1, PartitionRegistration.NO_LEADER, List.of(1), List.of(1), List.of(2));

        elect(2, List.of(1), List.of(2));

        assertThat(local.log().flushedUpTo()).isOne();
    }

    private void electWithTwoRecords(List<Integer> isrBefore, List<Integer> adding, List<Integer> removing) {
        publish(0, isrBefore, adding, removing);
        local.append(0);
        local.append(0);
        assertThat(local.log().flushedUpTo()).isZero();

        elect(1, adding, removing);
    }

    private void elect(int epoch, List<Integer> adding, List<Integer> removing) {
        publish(epoch, List.of(1), adding, removing);
        Await.until(
                "broker 1 leads",
                () -> local.partitions.get(LocalReplicas.PARTITION) instanceof HostedPartition.Online(Partition it)
                        && it.isLeader());
    }

    private void publish(int epoch, List<Integer> isr, List<Integer> adding, List<Integer> removing) {
        publish(epoch, isr.getFirst(), isr, adding, removing);
    }

    private void publish(int epoch, int leader, List<Integer> isr, List<Integer> adding, List<Integer> removing) {
        local.publish(new PartitionRegistration(
                List.of(1, 2),
                List.of(Uuid.ZERO, Uuid.ZERO),
                isr,
                removing,
                adding,
                List.of(),
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                epoch,
                epoch));
    }
}
