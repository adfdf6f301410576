package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Broker 1 is the only in-sync replica and cannot repair an uncommitted batch. Broker 2 is an eligible leader.
@StagesFaults
class BlockedEligibleLeaderTest {

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LocalReplicas local = new LocalReplicas(storage, time);
    private final List<Uuid> reportedDirectories = new ArrayList<>();
    private final LogRenewal renewal;

    BlockedEligibleLeaderTest() throws IOException {
        var hazards = new Hazards();
        renewal = new LogRenewal(
                local.logs,
                local.partitions,
                assignments(),
                new RecoveryGate(local.logs.recovery(), Runnable::run, List.of()),
                new KeptRecords(local.logs, storage, hazards),
                hazards,
                time);
        local.createTopic(LocalReplicas.TOPIC);
        local.publish(new PartitionRegistration(
                List.of(1, 2),
                List.of(Uuid.ZERO, Uuid.ZERO),
                List.of(1),
                List.of(),
                List.of(),
                List.of(2),
                List.of(),
                1,
                LeaderRecoveryState.RECOVERED,
                1,
                1));
        local.append(1);
        local.append(1);
        storage.flipTwoBits(SegmentFiles.path(local.log().directory(), 0, SegmentFiles.LOG), 65);
        new LogScrub(CleaningPace.UNBOUNDED).scrub(local.log());
        // Long enough for the longest back-off between repairs.
        runForSeconds(700);
    }

    @AfterEach
    void close() {
        local.close();
    }

    @Test
    void itResignsWithinAMinuteOfTheEligibleLeadersReturn() {
        assertThat(reportedDirectories).isEmpty();
        register(false);

        runForSeconds(62);

        assertThat(reportedDirectories).containsExactly(PartitionRegistration.LOST);
    }

    @Test
    void anEligibleLeaderGetsTimeToJoinTheIsrEachTimeItReturns() {
        register(false);
        runForSeconds(40);
        register(true);
        runForSeconds(1);
        register(false);
        runForSeconds(40);

        assertThat(reportedDirectories).isEmpty();
    }

    @Test
    void itsLogIsNotSetAsideWhileItsDiskHangs() {
        register(false);
        runForSeconds(62);
        PartitionLog corrupt = local.log();
        local.logs.setStalled(Set.of(corrupt.logDir()));
        local.publish(new PartitionRegistration(
                List.of(1, 2),
                List.of(PartitionRegistration.LOST, Uuid.ZERO),
                List.of(2),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                2,
                LeaderRecoveryState.RECOVERED,
                2,
                2));

        runForSeconds(2);
        assertThat(local.logs.get(LocalReplicas.PARTITION)).isSameAs(corrupt);

        local.logs.setStalled(Set.of());
        runForSeconds(2);
        assertThat(local.logs.get(LocalReplicas.PARTITION)).isNotSameAs(corrupt);
    }

    private void register(boolean fenced) {
        local.publish(MetadataRecords.of(RegisterBrokerRecord.newBuilder()
                .setBrokerId(2)
                .setFenced(fenced)
                .build()));
    }

    private void runForSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            local.logs.scrubber().mendNext(SoundRecords.NONE, CleaningPace.UNBOUNDED);
            renewal.look();
            time.advanceMillis(1_000);
        }
    }

    private DirectoryAssignments assignments() {
        var controller = (NodeToController) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {NodeToController.class}, (_, _, arguments) -> {
                    ((AssignReplicasToDirsRequestData) arguments[1])
                            .directories()
                            .forEach(directory -> reportedDirectories.add(directory.id()));
                    return new CompletableFuture<>();
                });
        return new DirectoryAssignments(
                local.partitions,
                Map.of(),
                () -> 1,
                controller,
                time,
                new HashedWheelTimer(0, () -> {}),
                Runnable::run,
                new FaultHandler.Recording());
    }
}
