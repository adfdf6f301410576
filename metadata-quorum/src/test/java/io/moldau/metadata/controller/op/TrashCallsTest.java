package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.message.ReclaimTrashRequest;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.message.UndeleteTopicResponse;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.DeleteTopicsRequestData;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrashCallsTest {
    private static final long KEEP_MS = 1_000;
    private static final ControllerSettings SETTINGS =
            ControllerSettings.DEFAULTS.withMinInsyncReplicas(2).withTrashMs(KEEP_MS);
    private static final Uuid ID = new Uuid(70, 70);
    private static final List<Integer> REPLICAS = List.of(0, 1, 2);

    private MetadataImage image = TestImages.withEligibleLeaders(TestImages.withBrokers(3));

    @BeforeEach
    void createTheTopic() {
        level(3);
        create("t", ID);
    }

    private void apply(List<MetadataRecord> records) {
        image = TestImages.apply(image, records);
    }

    private <T> T run(ControllerResult<T> result) {
        apply(result.records());
        return result.response();
    }

    private void level(int level) {
        apply(List.of(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level)
                .build())));
    }

    private void create(String name, Uuid id) {
        var directories = REPLICAS.stream().map(broker -> new Uuid(60, broker)).toList();
        var partition = new PartitionRegistration(
                REPLICAS,
                directories,
                REPLICAS,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                0,
                LeaderRecoveryState.RECOVERED,
                4,
                10);
        apply(List.of(
                MetadataRecords.of(TopicRecord.newBuilder()
                        .setName(name)
                        .setTopicId(MetadataRecords.id(id))
                        .build()),
                MetadataRecords.of(partition.toRecord(MetadataRecords.id(id), 0))));
    }

    private void delete(String name, long nowMs) {
        var request = new DeleteTopicsRequestData().setTopicNames(List.of(name));
        run(new DeleteTopics(SETTINGS, () -> nowMs).plan(image, request, (short) 5));
    }

    private UndeleteTopicResponse undelete(String name) {
        var request = UndeleteTopicRequest.newBuilder()
                .setTopicId(MetadataRecords.id(ID))
                .setName(name)
                .build();
        return run(new TrashCalls(SETTINGS).undelete(image, request));
    }

    private void restart(int broker, PreviousRun.End end) {
        var previous = new PreviousRun(end, List.of(new Uuid(60, broker)), true, Set.of(), null, null, null);
        apply(LeaderUpdates.brokerRestarted(image, broker, previous, SETTINGS));
    }

    private PartitionRegistration partition() {
        return TestImages.partition(image, "t", 0);
    }

    @Test
    void theFirstEpochUnderAnotherNameIsStoredFromLevel14On() {
        level(13);
        delete("t", 0);
        undelete("u");
        level(14);
        delete("u", 0);
        undelete("u");
        assertThat(TestImages.partition(image, "u", 0).history()).isEqualTo(PartitionHistory.NONE);

        delete("u", 0);
        undelete("t");

        assertThat(partition().history().renamedEpoch()).isEqualTo(partition().leaderEpoch());
    }

    @Test
    void theFirstEpochIsStoredOnlyIfAnotherTopicHadTheNameMeanwhile() {
        level(14);
        delete("t", 10);
        create("t", new Uuid(70, 71));
        delete("t", 20);
        undelete("t");
        int firstEpoch = partition().leaderEpoch();
        assertThat(partition().history().renamedEpoch()).isEqualTo(firstEpoch);

        delete("t", 30);
        undelete("t");

        assertThat(partition().leaderEpoch()).isGreaterThan(firstEpoch);
        assertThat(partition().history().renamedEpoch()).isEqualTo(firstEpoch);
    }

    @Test
    void internalTopicsAndThoseBelowLevel3GoAtOnce() {
        create("__consumer_offsets", new Uuid(70, 71));
        delete("__consumer_offsets", 0);
        level(2);
        delete("t", 0);
        assertThat(image.trash().isEmpty()).isTrue();
        assertThat(image.history().deletedTopics()).hasSize(2);
    }

    @Test
    void aReplicaThatMayHaveLostRecordsInTheTrashDoesNotLead() {
        delete("t", 0);
        restart(0, PreviousRun.End.MACHINE_FAILED);
        apply(LeaderUpdates.directoriesFailed(image, 1, List.of(new Uuid(60, 1)), SETTINGS));
        restart(2, PreviousRun.End.CLEAN);
        undelete("t");
        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().isr()).containsExactly(2);
        assertThat(partition().elr()).isEmpty();
    }

    @Test
    void aReplicaWhoseLogIsNotInItsDirectoryDoesNotLeadAfterAnotherOneIsGone() {
        delete("t", 0);
        for (int broker = 0; broker < 2; broker++) {
            var directories = List.of(new Uuid(60, broker));
            Set<PreviousRun.Replica> logs = broker == 0 ? Set.of() : Set.of(new PreviousRun.Replica(ID, 0));
            var latest = new PreviousRun.Latest(PreviousRun.End.CLEAN, directories, logs, PreviousRun.Others.LOST);
            var previous = new PreviousRun(PreviousRun.End.KILLED, directories, false, Set.of(), latest, null, null);
            apply(LeaderUpdates.brokerRestarted(image, broker, previous, SETTINGS));
        }
        undelete("t");
        assertThat(partition().isr()).containsExactly(1, 2);
    }

    @Test
    void theDirectoryOfAReplicaInTheTrashCanBeCorrected() {
        var source = new Uuid(61, 0);
        apply(List.of(MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                .setBrokerId(0)
                .setBrokerEpoch(100)
                .setReplaceLogDirs(true)
                .addAllLogDirs(MetadataRecords.ids(List.of(new Uuid(60, 0), source)))
                .build())));
        delete("t", 0);

        assign(0, source);
        PartitionRegistration corrected = Objects.requireNonNull(image.trash().partition(ID, 0));
        assertThat(corrected.isr()).isEqualTo(REPLICAS);
        assertThat(corrected.leaderEpoch()).isEqualTo(4);

        apply(LeaderUpdates.directoriesFailed(image, 0, List.of(source), SETTINGS));
        undelete("t");
        assertThat(partition().isr()).containsExactly(1, 2);
    }

    @Test
    void aReplicaInTheTrashIsLostIfItsDirectoryHasFailedBeforeTheCorrection() {
        delete("t", 0);

        assign(0, new Uuid(61, 0));

        undelete("t");
        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().isr()).containsExactly(1, 2);
    }

    private void assign(int broker, Uuid directory) {
        var topic = new AssignReplicasToDirsRequestData.TopicData()
                .setTopicId(ID)
                .setPartitions(List.of(new AssignReplicasToDirsRequestData.PartitionData()));
        var request = new AssignReplicasToDirsRequestData()
                .setBrokerId(broker)
                .setBrokerEpoch(100 + broker)
                .setDirectories(List.of(new AssignReplicasToDirsRequestData.DirectoryData()
                        .setId(directory)
                        .setTopics(List.of(topic))));
        run(new AssignReplicasToDirs(SETTINGS).plan(image, request));
    }

    @Test
    void withoutACompleteReplicaThatRunsThereIsNoLeader() {
        delete("t", 0);
        restart(0, PreviousRun.End.REPLACED);
        restart(1, PreviousRun.End.REPLACED);
        run(new FenceBroker(SETTINGS).plan(image, 2, 102));
        assertThat(undelete("t").getLeaderlessPartitions()).isOne();
        assertThat(partition().hasLeader()).isFalse();
        assertThat(partition().elr()).containsExactly(2);
    }

    @Test
    void anUndeleteNeedsAFreeNameAndMayBeRepeated() {
        delete("t", 0);
        create("t", new Uuid(70, 71));
        assertThatThrownBy(() -> undelete("t")).hasMessageContaining("--as");
        assertThatThrownBy(() -> undelete("a/b")).isInstanceOf(ApiException.class);
        assertThatThrownBy(() -> undelete("__transaction_state")).hasMessageContaining("internal");
        undelete("old");
        undelete("old");
        assertThat(TestImages.partition(image, "old", 0).leaderEpoch()).isEqualTo(5);
        assertThatThrownBy(() -> undelete("other")).hasMessageContaining("exists as 'old'");
    }

    @Test
    void nothingIsPurgedWhileARecoveryIsUnfinished() {
        delete("t", 0);
        var request = ReclaimTrashRequest.newBuilder()
                .addTopicIds(MetadataRecords.id(ID))
                .build();

        setRecoveryUnfinished(true);
        assertThat(TrashPolicy.mayPurge(image)).isFalse();
        assertThatThrownBy(() -> TrashCalls.reclaim(image, request)).hasMessageContaining("--finish");

        setRecoveryUnfinished(false);
        assertThat(TrashPolicy.mayPurge(image)).isTrue();
        run(TrashCalls.reclaim(image, request));
        assertThat(image.trash().isEmpty()).isTrue();
    }

    private void setRecoveryUnfinished(boolean unfinished) {
        apply(List.of(MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder().setUnfinished(unfinished))
                .build()));
    }

    @Test
    void topicsArePurgedByAgeAndTheOldestYieldToLiveOnes() {
        var newer = new Uuid(70, 71);
        create("u", newer);
        long memoryForTwo = MetadataWeight.of(image).bytesOf(0);
        delete("t", 0);
        delete("u", 500);
        assertThat(run(TrashPolicy.purge(image, KEEP_MS, 0, memoryForTwo, 999)))
                .isEqualTo(new TrashPolicy.Purged(0, 0));

        create("v", new Uuid(70, 72));
        assertThat(run(TrashPolicy.purge(image, KEEP_MS, 0, memoryForTwo, 999)))
                .isEqualTo(new TrashPolicy.Purged(0, 1));
        assertThat(image.trash().byId()).containsOnlyKeys(newer);
        assertThatThrownBy(() -> undelete("t")).hasMessageContaining("purged");

        assertThat(run(TrashPolicy.purge(image, KEEP_MS, 0, memoryForTwo, 1_500)))
                .isEqualTo(new TrashPolicy.Purged(1, 0));
    }
}
