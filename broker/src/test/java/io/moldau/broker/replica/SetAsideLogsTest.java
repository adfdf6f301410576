package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.SetAsideLogs.Fate;
import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 has set aside a log with two committed records, and broker 2 is down.
class SetAsideLogsTest {

    private static final Uuid TOPIC = new Uuid(4, 4);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int NO_LEADER = PartitionRegistration.NO_LEADER;

    private final MockTime time = new MockTime();
    private final Random random = new Random(1);
    private final SimulatedStorage storage = new SimulatedStorage(time, random);
    private final Hazards hazards = new Hazards();
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private MetadataImage image = MetadataImage.EMPTY;
    private LogDirs logs;
    private PartitionRegistry partitions;
    private PartitionChangesPublisher changes;
    private SetAsideLogs setAside;
    private int epoch;

    @BeforeEach
    void setAside() throws IOException {
        logs = LogDirs.open(List.of(Path.of("/data")), storage, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
        partitions = new PartitionRegistry(
                1,
                logs,
                () -> image,
                time,
                new TailCache(new HeapMemory(), 1 << 20, 1 << 16),
                faults,
                Replication.NONE);
        changes = new PartitionChangesPublisher(partitions, (of, topic) -> new TopicSettings(LogConfig.DEFAULTS, 1));
        setAside = new SetAsideLogs(logs, partitions, hazards, time);
        publish(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("t")
                .setTopicId(MetadataRecords.id(TOPIC))
                .build()));
        change(1, List.of(1), List.of());
        append().roll();
        append().setHighWatermark(2);
        partitions.forget(PARTITION);
        assertThat(logs.setAsideCorrupt(PARTITION)).isNotNull();
        change(NO_LEADER, List.of(), List.of(2));
    }

    /// A record of the first leader epoch.
    private PartitionLog append() {
        PartitionLog log = Objects.requireNonNull(logs.get(PARTITION));
        log.appendAsLeader(
                new BatchBuilder().append(1, null, new byte[10]).build(), 1, AppendOrigin.CLIENT, time.milliseconds());
        return log;
    }

    @AfterEach
    void close() {
        partitions.close();
        logs.close();
        assertThat(faults.faults()).isEmpty();
    }

    private void change(int leader, List<Integer> isr, List<Integer> elr) {
        epoch++;
        PartitionRegistration partition = registration(List.of(1, 2), leader, isr, elr);
        publish(MetadataRecords.of(partition.toRecord(MetadataRecords.id(TOPIC), 0)));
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

    private void publish(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 0));
        var manifest = new LoaderManifest.LogDelta(image.provenance(), 1, 0);
        changes.onMetadataUpdate(delta, image, manifest);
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

        append();
        lookAfterMinutes(0);

        assertThat(hazards.count(Hazard.STRAY_LOGS)).isZero();
        assertThat(logs.corruptLogs().pending()).hasSize(1);
    }

    @Test
    void aCompleteCopyReleasesTheFolderAndEndsTheReport() {
        append();
        append();
        lookAfterMinutes(0);
        lookAfterMinutes(5);

        change(1, List.of(1), List.of());
        lookAfterMinutes(0);

        assertThat(hazards.count(Hazard.STRAY_LOGS)).isZero();
        assertThat(logs.corruptLogs().pending()).isEmpty();
        assertThat(logs.strays().values()).allMatch(List::isEmpty);
    }

    @Test
    void aFullDiskDeletesOnlyWhatHasBeenCopiedFromTheOnlyOtherReplica() throws IOException {
        Path folder = logs.corruptLogs().pending().getFirst().path();
        copyOneRecordFromBroker2();
        append();
        lookAfterMinutes(0);
        assertThat(storage.list(folder)).filteredOn(it -> it.endsWith(".log")).hasSize(3);

        assertThat(Objects.requireNonNull(logs.get(PARTITION)).space().ranOut(new IOException("staged")))
                .isNotNull();
        setAside.look();

        assertThat(storage.list(folder))
                .filteredOn(it -> it.endsWith(".log"))
                .containsExactly("00000000000000000002.log");
        assertThat(hazards.count(Hazard.STRAY_LOGS)).isOne();
    }

    @Test
    void aCopyInProgressCountsAgainstFurtherOnesUntilItStalls() {
        copyOneRecordFromBroker2();
        PartitionLog log = Objects.requireNonNull(logs.get(PARTITION));
        assertThat(setAside.budget(log).admit(Long.MAX_VALUE)).isFalse();

        lookAfterMinutes(5);

        assertThat(setAside.budget(log).admit(Long.MAX_VALUE)).isTrue();
    }

    @Test
    void theFolderOfAStalledCopyBecomesAStrayLogWhenItsReplicaIsRemoved() {
        copyOneRecordFromBroker2();
        lookAfterMinutes(5);

        epoch++;
        publish(MetadataRecords.of(
                registration(List.of(2), 2, List.of(2), List.of()).toRecord(MetadataRecords.id(TOPIC), 0)));
        lookAfterMinutes(0);

        assertThat(logs.strays().get(Path.of("/data"))).hasSize(1);
    }

    private void copyOneRecordFromBroker2() {
        publish(MetadataRecords.of(RegisterBrokerRecord.newBuilder()
                .setBrokerId(2)
                .setFenced(false)
                .build()));
        change(2, List.of(2), List.of());
        lookAfterMinutes(0);
        append();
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
        publish(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .build()));
        lookAfterMinutes(0);

        assertThat(logs.corruptLogs().pending()).isEmpty();
        assertThat(logs.strays().values()).allMatch(List::isEmpty);
    }

    @Test
    void aPartialCopyThatIsElectedMakesTheFolderAStrayLog() {
        append();

        change(1, List.of(1), List.of());
        lookAfterMinutes(0);

        assertThat(logs.strays().get(Path.of("/data"))).hasSize(1);
    }
}
