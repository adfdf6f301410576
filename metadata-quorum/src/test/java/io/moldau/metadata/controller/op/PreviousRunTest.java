package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.common.WriteCounts;
import io.moldau.metadata.controller.BrokerProcesses;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.LatestRun;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.ReplicaId;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.message.TopicReplicas;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Broker 0 registers again. It was the last leader of two partitions, and is their only eligible leader.
class PreviousRunTest {

    private static final Uuid TOPIC = new Uuid(4, 4);
    private static final long EPOCH = 100;
    private static final long WRITE_COUNT = 20;

    private enum Standing {
        ELIGIBLE,
        LAST_KNOWN_LEADER,
        NONE
    }

    private static MetadataRecord leaderless(int index) {
        var partition = new PartitionRegistration(
                List.of(0, 1),
                List.of(new Uuid(60, 0), new Uuid(60, 1)),
                List.of(),
                List.of(),
                List.of(),
                List.of(0),
                List.of(0),
                PartitionRegistration.NO_LEADER,
                LeaderRecoveryState.RECOVERED,
                3,
                3);
        return MetadataRecords.of(partition.toRecord(MetadataRecords.id(TOPIC), index));
    }

    private static RunEvidence.Builder killed() {
        return RunEvidence.newBuilder()
                .setBrokerEpoch(EPOCH)
                .setSameBoot(true)
                .setSameFiles(true)
                .setWriteCount(WRITE_COUNT);
    }

    private static RegisterBrokerRequest.Builder with(RunEvidence.Builder evidence) {
        return TestImages.registration(0, new Uuid(1, 1)).toBuilder().setPreviousRun(evidence);
    }

    /// One for each partition.
    private static List<Standing> standings(RegisterBrokerRequest.Builder request, MetadataRecord... earlier) {
        var topic = TopicRecord.newBuilder().setName("t").setTopicId(MetadataRecords.id(TOPIC));
        MetadataImage before = TestImages.apply(
                TestImages.apply(TestImages.withEligibleLeaders(TestImages.withBrokers(2)), List.of(earlier)),
                List.of(MetadataRecords.of(topic.build()), leaderless(0), leaderless(1)));
        var processes = new BrokerProcesses();
        processes.heard(0, EPOCH, WRITE_COUNT, 0);
        MetadataImage after = TestImages.apply(
                before,
                new RegisterBroker(ControllerSettings.DEFAULTS, processes)
                        .plan(before, request.build(), false)
                        .records());
        return List.of(standing(TestImages.partition(after, "t", 0)), standing(TestImages.partition(after, "t", 1)));
    }

    private static Standing standing(PartitionRegistration partition) {
        assertThat(partition.hasLeader()).isFalse();
        if (partition.elr().contains(0)) {
            return Standing.ELIGIBLE;
        }
        return partition.lastKnownElr().contains(0) ? Standing.LAST_KNOWN_LEADER : Standing.NONE;
    }

    @Test
    void aKillWithinOneBootLosesNothing() {
        assertThat(standings(with(killed()))).containsOnly(Standing.ELIGIBLE);
    }

    @Test
    void anotherBootEndsEligibility() {
        assertThat(standings(with(killed().setSameBoot(false)))).containsOnly(Standing.LAST_KNOWN_LEADER);
    }

    @Test
    void aRestoredCopyIsNotEvenTheLastKnownLeader() {
        assertThat(standings(with(killed().setSameFiles(false)))).containsOnly(Standing.NONE);
        assertThat(standings(with(killed().setWriteCount(WRITE_COUNT - 1)))).containsOnly(Standing.NONE);
        assertThat(standings(with(killed().setBrokerEpoch(EPOCH - 1)))).containsOnly(Standing.NONE);
        assertThat(standings(with(killed()).setPreviousBrokerEpoch(EPOCH - 1))).containsOnly(Standing.NONE);
    }

    @Test
    void aNewDiskIsNotEvenTheLastKnownLeader() {
        var request =
                with(RunEvidence.newBuilder().setBrokerEpoch(-1)).setLogDirs(0, MetadataRecords.id(new Uuid(61, 0)));
        assertThat(standings(request)).containsOnly(Standing.NONE);
    }

    private static TopicReplicas.Builder replicas(Integer... partitions) {
        return TopicReplicas.newBuilder().setTopicId(MetadataRecords.id(TOPIC)).addAllPartitionIds(List.of(partitions));
    }

    private static LatestRun.Builder latest(RunEvidence.Builder evidence) {
        return LatestRun.newBuilder()
                .addLogDirs(MetadataRecords.id(new Uuid(60, 0)))
                .setPreviousBrokerEpoch(-1)
                .addReplicas(replicas(0, 1))
                .setRun(evidence);
    }

    private static RegisterBrokerRequest.Builder besideAnOldDisk(LatestRun.Builder latest) {
        return with(killed().setBrokerEpoch(EPOCH - 1))
                .addLogDirs(MetadataRecords.id(new Uuid(61, 0)))
                .setLatestRun(latest);
    }

    @Test
    void aDirectoryIsJudgedByItsOwnEvidence() {
        assertThat(standings(besideAnOldDisk(latest(killed())))).containsOnly(Standing.ELIGIBLE);
        assertThat(standings(besideAnOldDisk(latest(killed().setSameBoot(false)).setPreviousBrokerEpoch(EPOCH))))
                .containsOnly(Standing.ELIGIBLE);
        assertThat(standings(besideAnOldDisk(latest(killed().setSameBoot(false)))))
                .containsOnly(Standing.LAST_KNOWN_LEADER);
        assertThat(standings(besideAnOldDisk(latest(killed().setWriteCount(WRITE_COUNT - 1)))))
                .containsOnly(Standing.NONE);
    }

    @Test
    void theEvidenceOfADirectoryCoversOnlyTheReplicasThatAreKnownToBeThere() {
        assertThat(standings(besideAnOldDisk(latest(killed()).setReplicas(0, replicas(0)))))
                .containsExactly(Standing.ELIGIBLE, Standing.NONE);
        assertThat(standings(besideAnOldDisk(latest(killed()).setLogDirs(0, MetadataRecords.id(new Uuid(61, 0))))))
                .containsOnly(Standing.NONE);
        assertThat(standings(besideAnOldDisk(latest(killed())).setMissingReplicasTruncated(true)))
                .containsOnly(Standing.NONE);
    }

    @Test
    void aReplicaWithoutALogWasEmptyOnlyIfNoDirectoryIsGone() {
        var request = besideAnOldDisk(latest(killed()).clearReplicas().setOthersAreEmpty(true));
        assertThat(standings(request)).containsOnly(Standing.ELIGIBLE);

        assertThat(standings(request, registrationWithASecondDisk())).containsOnly(Standing.NONE);
    }

    @Test
    void aReplicaWithoutALogMayHaveBeenMovingFromADirectoryThatWasRemoved() {
        var latest = latest(killed()).setReplicas(0, replicas(0)).setOthersAreEmpty(true);

        assertThat(standings(with(killed()).setLatestRun(latest))).containsOnly(Standing.ELIGIBLE);
        assertThat(standings(with(killed()).setLatestRun(latest), registrationWithASecondDisk()))
                .containsExactly(Standing.ELIGIBLE, Standing.NONE);
    }

    @Test
    void aReplicaWithoutALogMayHaveBeenMovingFromADirectoryThatFailed() {
        var afterFailure = killed().setWriteCount(WriteCounts.FAILURE_STEP);
        var latest = latest(afterFailure).setReplicas(0, replicas(0));

        assertThat(standings(with(afterFailure).setLatestRun(latest)))
                .containsExactly(Standing.ELIGIBLE, Standing.NONE);
    }

    @Test
    void aReplicaWithoutALogIsAlsoLostIfTheMetadataNamesAWeakerDirectory() {
        var third = MetadataRecords.id(new Uuid(61, 0));
        var latest = latest(killed()).setLogDirs(0, third).setReplicas(0, replicas(0));

        assertThat(standings(with(killed()).addLogDirs(third).setLatestRun(latest), registrationWithASecondDisk()))
                .containsExactly(Standing.ELIGIBLE, Standing.NONE);
    }

    @Test
    void aKillBetweenTheCleanStopsOfTwoDirectoriesLosesNothing() {
        var request = with(killed())
                .addLogDirs(MetadataRecords.id(new Uuid(62, 0)))
                .setLatestRun(latest(killed()).setPreviousBrokerEpoch(EPOCH).clearReplicas());

        assertThat(standings(request, registrationWithASecondDisk())).containsOnly(Standing.ELIGIBLE);
    }

    private static MetadataRecord registrationWithASecondDisk() {
        var request =
                TestImages.registration(0, new Uuid(2, 2)).toBuilder().addLogDirs(MetadataRecords.id(new Uuid(62, 0)));
        return MetadataRecords.of(RegisterBrokerRecord.newBuilder()
                .setBrokerId(0)
                .setBrokerEpoch(EPOCH)
                .setIncarnationId(request.getIncarnationId())
                .addAllLogDirs(request.getLogDirsList())
                .build());
    }

    @Test
    void aDirectoryThatIsOlderThanACleanStopIsTakenForACopyAfterAReboot() {
        var other = latest(killed())
                .setLogDirs(0, MetadataRecords.id(new Uuid(61, 0)))
                .setPreviousBrokerEpoch(EPOCH);
        var rebooted = killed().setSameBoot(false);

        assertThat(standings(with(rebooted).setLatestRun(other))).containsOnly(Standing.LAST_KNOWN_LEADER);
        assertThat(standings(with(rebooted.setWriteCount(WRITE_COUNT - 1)).setLatestRun(other)))
                .containsOnly(Standing.NONE);
    }

    @Test
    void aNewDirectoryDoesNotMakeASnapshotLookLikeAPowerLoss() {
        var other = latest(killed()).setLogDirs(0, MetadataRecords.id(new Uuid(61, 0)));
        var besideUnmarked = killed().setSameBoot(false).setSameFiles(false).setWriteCount(0);

        assertThat(standings(with(besideUnmarked).setLatestRun(other))).containsOnly(Standing.NONE);
    }

    @Test
    void aCleanStopWithoutAWriteCountIsTakenToBeLater() {
        var other = latest(killed().setWriteCount(0))
                .setLogDirs(0, MetadataRecords.id(new Uuid(61, 0)))
                .setPreviousBrokerEpoch(EPOCH);

        assertThat(standings(with(killed().setSameBoot(false)).setLatestRun(other)))
                .containsOnly(Standing.NONE);
    }

    @Test
    void aListedLogNeedsNoAssignedDirectory() {
        List<Uuid> directories = List.of(new Uuid(60, 0));
        var latest = new PreviousRun.Latest(
                PreviousRun.End.CLEAN,
                directories,
                Set.of(new PreviousRun.Replica(TOPIC, 0)),
                PreviousRun.Others.WEAKER);
        var previous = new PreviousRun(PreviousRun.End.REPLACED, directories, true, Set.of(), latest, null, null);
        List<Integer> only = List.of(0);
        List<Integer> none = List.of();
        var unassigned = new PartitionRegistration(
                only, List.of(Uuid.ZERO), only, none, none, none, none, 0, LeaderRecoveryState.RECOVERED, 0, 0);

        assertThat(previous.forReplica(0, TOPIC, 0, unassigned).end()).isEqualTo(PreviousRun.End.CLEAN);
    }

    @Test
    void aRemovedFolderAffectsOnlyItsPartitionEvenAfterACleanStop() {
        var request = with(killed())
                .setPreviousBrokerEpoch(EPOCH)
                .addMissingReplicas(ReplicaId.newBuilder()
                        .setTopicId(MetadataRecords.id(TOPIC))
                        .setPartitionId(1));
        assertThat(standings(request)).containsExactly(Standing.ELIGIBLE, Standing.NONE);
    }
}
