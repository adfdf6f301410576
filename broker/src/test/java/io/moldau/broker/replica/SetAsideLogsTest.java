package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.SetAsideLogs.Fate;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.PartitionLog;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.metadata.record.RegisterBrokerRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 has set aside a log with two committed records, and broker 2 is down.
class SetAsideLogsTest {

    private static final Uuid TOPIC = LocalReplicas.TOPIC;
    private static final TopicPartition PARTITION = LocalReplicas.PARTITION;
    private static final int NO_LEADER = PartitionRegistration.NO_LEADER;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final Hazards hazards = new Hazards();
    private LocalReplicas local;
    private SetAsideLogs setAside;
    private int epoch;

    @BeforeEach
    void setAside() throws IOException {
        local = new LocalReplicas(storage, time);
        setAside = new SetAsideLogs(local.logs, local.partitions, hazards, time);
        local.createTopic(TOPIC);
        change(1, List.of(1), List.of());
        local.append(1).roll();
        local.append(1).setHighWatermark(2);
        local.partitions.forget(PARTITION);
        assertThat(local.logs.setAsideCorrupt(PARTITION)).isNotNull();
        change(NO_LEADER, List.of(), List.of(2));
    }

    @AfterEach
    void close() {
        local.close();
    }

    private void change(int leader, List<Integer> isr, List<Integer> elr) {
        epoch++;
        PartitionRegistration partition = registration(List.of(1, 2), leader, isr, elr);
        local.publish(partition);
    }

    private PartitionRegistration registration(
            List<Integer> replicas, int leader, List<Integer> isr, List<Integer> elr) {
        return new PartitionRegistration(
                replicas,
                Collections.nCopies(replicas.size(), Uuid.ZERO),
                isr,
                List.of(),
                List.of(),
                elr,
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                epoch,
                epoch);
    }

    private void lookAfterMinutes(long minutes) {
        time.advanceMillis(TimeUnit.MINUTES.toMillis(minutes));
        setAside.look();
    }

    @Test
    void aStalledCopyIsReportedAndItsFolderStaysForAnyTime() {
        lookAfterMinutes(0);
        lookAfterMinutes(4);
        assertThat(hazards.count(Hazard.STRAY_LOGS)).isZero();
        lookAfterMinutes(100_000);
        assertThat(hazards.count(Hazard.STRAY_LOGS)).isOne();

        local.append(1);
        lookAfterMinutes(0);

        assertThat(hazards.count(Hazard.STRAY_LOGS)).isZero();
        assertThat(local.logs.corruptLogs().pending()).hasSize(1);
    }

    @Test
    void aCompleteCopyReleasesTheFolderAndEndsTheReport() {
        local.append(1);
        local.append(1);
        lookAfterMinutes(0);
        lookAfterMinutes(5);

        change(1, List.of(1), List.of());
        lookAfterMinutes(0);

        assertThat(hazards.count(Hazard.STRAY_LOGS)).isZero();
        assertThat(local.logs.corruptLogs().pending()).isEmpty();
        assertThat(local.logs.strays().values()).allMatch(List::isEmpty);
    }

    @Test
    void aFullDiskDeletesOnlyWhatHasBeenCopiedFromTheOnlyOtherReplica() throws IOException {
        Path folder = local.logs.corruptLogs().pending().getFirst().path();
        copyOneRecordFromBroker2();
        local.append(1);
        lookAfterMinutes(0);
        assertThat(storage.list(folder)).filteredOn(it -> it.endsWith(".log")).hasSize(3);

        assertThat(local.log().space().ranOut(new IOException("staged"))).isNotNull();
        setAside.look();

        assertThat(storage.list(folder))
                .filteredOn(it -> it.endsWith(".log"))
                .containsExactly("00000000000000000002.log");
        assertThat(hazards.count(Hazard.STRAY_LOGS)).isOne();
    }

    @Test
    void aCopyInProgressCountsAgainstFurtherOnesUntilItStalls() {
        copyOneRecordFromBroker2();
        PartitionLog log = local.log();
        assertThat(setAside.budget(log).admit(Long.MAX_VALUE)).isFalse();

        lookAfterMinutes(5);

        assertThat(setAside.budget(log).admit(Long.MAX_VALUE)).isTrue();
    }

    @Test
    void theFolderOfAStalledCopyBecomesAStrayLogWhenItsReplicaIsRemoved() {
        copyOneRecordFromBroker2();
        lookAfterMinutes(5);

        epoch++;
        local.publish(registration(List.of(2), 2, List.of(2), List.of()));
        lookAfterMinutes(0);

        assertThat(local.logs.strays().get(Path.of("/data"))).hasSize(1);
    }

    private void copyOneRecordFromBroker2() {
        local.publish(MetadataRecords.of(RegisterBrokerRecord.newBuilder()
                .setBrokerId(2)
                .setFenced(false)
                .build()));
        change(2, List.of(2), List.of());
        lookAfterMinutes(0);
        local.append(1);
        lookAfterMinutes(0);
    }

    /// Brokers 2 and 3 are in sync.
    @ParameterizedTest
    @CsvSource({
        "true,  2, AMPLE, false, WAIT",
        "true,  2, SHORT, false, RELEASE",
        "true,  1, AMPLE, false, WAIT",
        "true,  1, SHORT, false, DELETE_COPIED",
        "true,  1, FULL,  false, DELETE_COPIED",
        "true,  1, FULL,  true,  DELETE_COPIED",
        "true,  0, FULL,  false, WAIT",
        "false, 2, AMPLE, true,  RELEASE",
        "false, 1, AMPLE, false, RELEASE",
        "false, 1, FULL,  true,  KEEP",
        "false, 0, FULL,  false, WAIT"
    })
    void theFateOfTheFolderDuringTheCopy(
            boolean assigned, int running, SpaceLevel space, boolean stalled, Fate expected) {
        var partition = registration(assigned ? List.of(1, 2, 3) : List.of(2, 3), 2, List.of(2, 3), List.of());

        assertThat(Fate.of(partition, 1, id -> id <= running + 1, space, stalled))
                .isEqualTo(expected);
    }

    @Test
    void deletingTheTopicReleasesTheFolder() {
        local.deleteTopic(TOPIC);
        lookAfterMinutes(0);

        assertThat(local.logs.corruptLogs().pending()).isEmpty();
        assertThat(local.logs.strays().values()).allMatch(List::isEmpty);
    }

    @ParameterizedTest
    @CsvSource({"true, false, 0", "false, false, 2", "true, true, 2"})
    void keptCopiesAreDeletedWithTheirOwnTopicOnly(boolean own, boolean recovering, int left) {
        local.publish(MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder().setUnfinished(recovering))
                .build());
        local.logs.keepDiscarded(local.append(1), 0);
        local.logs.corruptLogs().release(local.logs.corruptLogs().pending().getFirst());
        local.logs.runMaintenance(time.milliseconds());
        Uuid other = new Uuid(5, 5);
        local.publish(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("other")
                .setTopicId(MetadataRecords.id(other))
                .build()));

        local.deleteTopic(own ? TOPIC : other);
        lookAfterMinutes(0);
        local.logs.runMaintenance(time.milliseconds());

        assertThat(storage.list(Path.of("/data")))
                .filteredOn(name -> name.contains(".damaged") || name.contains(".discarded"))
                .hasSize(left);
    }

    @Test
    void aPartialCopyThatIsElectedMakesTheFolderAStrayLog() {
        local.append(1);

        change(1, List.of(1), List.of());
        lookAfterMinutes(0);

        assertThat(local.logs.strays().get(Path.of("/data"))).hasSize(1);
    }
}
