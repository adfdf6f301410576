package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Broker 1 with one record of a partition that it shares with broker 2, which is down.
class LeaderlessReplicasTest {

    private static final Uuid TOPIC = LocalReplicas.TOPIC;
    private static final int NO_LEADER = PartitionRegistration.NO_LEADER;

    private final MockTime time = new MockTime();
    private final Hazards hazards = new Hazards();
    private LocalReplicas local;
    private LeaderlessReplicas leaderless;
    private int epoch;
    private int heartbeats;

    @BeforeEach
    void lead() throws IOException {
        local = new LocalReplicas(new SimulatedStorage(time, new Random(1)), time);
        leaderless = new LeaderlessReplicas(
                local.partitions, local.logs, hazards, () -> heartbeats++, Runnable::run, Runnable::run);
        local.publishers.add(leaderless);
        local.createTopic(TOPIC);
        change(1, List.of(1), List.of());
        local.append(1);
    }

    @AfterEach
    void close() {
        local.close();
    }

    private void change(int leader, List<Integer> isr, List<Integer> elr) {
        epoch++;
        var partition = new PartitionRegistration(
                List.of(1, 2),
                List.of(Uuid.ZERO, Uuid.ZERO),
                isr,
                List.of(),
                List.of(),
                elr,
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                epoch,
                epoch);
        local.publish(partition);
    }

    private List<ReplicaPosition> reports() {
        var heartbeat = BrokerHeartbeatRequest.newBuilder();
        leaderless.addTo(heartbeat);
        return heartbeat.getPositionsList();
    }

    @Test
    void withoutACompleteReplicaTheLogEndIsReportedAndTheHazardRaisedUntilThereIsALeader() {
        change(NO_LEADER, List.of(), List.of());
        assertThat(heartbeats).isOne();
        assertThat(reports()).singleElement().satisfies(it -> {
            assertThat(it.getLeaderEpoch()).isEqualTo(2);
            assertThat(it.getLastEpoch()).isEqualTo(1);
            assertThat(it.getEndOffset()).isEqualTo(1);
        });
        assertThat(hazards.all()).singleElement().satisfies(it -> {
            assertThat(it.kind()).isEqualTo(Hazard.NO_COMPLETE_REPLICA);
            assertThat(it.text()).contains("No replica of t-0", "Start the brokers [2] with their data");
        });

        change(1, List.of(1), List.of());
        assertThat(reports()).isEmpty();
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void waitingForAnEligibleLeaderIsReportedWithoutTheHazard() {
        change(NO_LEADER, List.of(), List.of(2));
        assertThat(reports()).hasSize(1);
        assertThat(hazards.all()).isEmpty();

        change(NO_LEADER, List.of(), List.of());
        assertThat(hazards.count(Hazard.NO_COMPLETE_REPLICA)).isOne();
    }

    @Test
    void aRestoreRaisesNoHazard() {
        local.publish(BackupState.recordOf(
                RestoreRecord.newBuilder().setPhase(RestoreRecord.Phase.LOADING).build()));
        change(NO_LEADER, List.of(), List.of());

        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void deletingTheTopicClearsTheHazard() {
        change(NO_LEADER, List.of(), List.of());
        local.deleteTopic(TOPIC);
        assertThat(reports()).isEmpty();
        assertThat(hazards.all()).isEmpty();
    }
}
