package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Broker 1 with one record of a partition that it shares with broker 2, which is down.
class LeaderlessReplicasTest {

    private static final Uuid TOPIC = new Uuid(4, 4);
    private static final int NO_LEADER = PartitionRegistration.NO_LEADER;

    private final MockTime time = new MockTime();
    private final Hazards hazards = new Hazards();
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private MetadataImage image = MetadataImage.EMPTY;
    private LogDirs logs;
    private PartitionRegistry partitions;
    private PartitionChangesPublisher changes;
    private LeaderlessReplicas leaderless;
    private int epoch;
    private int heartbeats;

    @BeforeEach
    void lead() throws IOException {
        var random = new Random(1);
        logs = LogDirs.open(
                List.of(Path.of("/data")),
                new SimulatedStorage(time, random),
                time,
                LogDirsConfig.defaults(random),
                LogMetrics.NONE);
        partitions = new PartitionRegistry(
                1,
                logs,
                () -> image,
                time,
                new TailCache(new HeapMemory(), 1 << 20, 1 << 16),
                faults,
                Replication.NONE);
        changes = new PartitionChangesPublisher(partitions, (of, topic) -> new TopicSettings(LogConfig.DEFAULTS, 1));
        leaderless = new LeaderlessReplicas(partitions, logs, hazards, () -> heartbeats++);
        publish(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("t")
                .setTopicId(MetadataRecords.id(TOPIC))
                .build()));
        change(1, List.of(1), List.of());
        Objects.requireNonNull(logs.get(new TopicPartition("t", 0)))
                .appendAsLeader(
                        new BatchBuilder().append(1, null, new byte[10]).build(),
                        1,
                        AppendOrigin.CLIENT,
                        time.milliseconds());
    }

    @AfterEach
    void close() {
        partitions.close();
        logs.close();
        assertThat(faults.faults()).isEmpty();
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
        publish(MetadataRecords.of(partition.toRecord(MetadataRecords.id(TOPIC), 0)));
    }

    private void publish(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 0));
        var manifest = new LoaderManifest.LogDelta(image.provenance(), 1, 0);
        changes.onMetadataUpdate(delta, image, manifest);
        leaderless.onMetadataUpdate(delta, image, manifest);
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
        publish(BackupState.recordOf(
                RestoreRecord.newBuilder().setPhase(RestoreRecord.Phase.LOADING).build()));
        change(NO_LEADER, List.of(), List.of());

        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void deletingTheTopicClearsTheHazard() {
        change(NO_LEADER, List.of(), List.of());
        publish(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .build()));
        assertThat(reports()).isEmpty();
        assertThat(hazards.all()).isEmpty();
    }
}
