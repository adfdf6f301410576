package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.BrokerHeartbeats;
import io.moldau.metadata.controller.BrokerProcesses;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.message.TopicIds;
import io.moldau.metadata.partition.LogPosition.EpochEnd;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.DirectoryList;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.ReplicaList;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.ElectLeadersRequestData;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Three replicas go down one after the other, broker 0 last, and come back with more or less of their data.
class LostReplicasTest {

    private static final ControllerSettings SETTINGS = ControllerSettings.DEFAULTS;
    private static final Uuid TOPIC = new Uuid(70, 70);

    private final BrokerProcesses processes = new BrokerProcesses();
    private final BrokerHeartbeats sessions = new BrokerHeartbeats(1L << 40);
    private BrokerHeartbeat heartbeat = new BrokerHeartbeat(SETTINGS);
    private final Map<Integer, List<EpochEnd>> logs = new HashMap<>();
    private final Set<Integer> truncated = new HashSet<>();
    private boolean knowsCommits = true;
    private MetadataImage image = TestImages.withBrokers(3);

    private void allGoDown(boolean eligibleLeaders) {
        heartbeat = new BrokerHeartbeat(SETTINGS);
        logs.clear();
        image = eligibleLeaders ? TestImages.withEligibleLeaders(TestImages.withBrokers(3)) : TestImages.withBrokers(3);
        var id = MetadataRecords.id(TOPIC);
        image = TestImages.apply(
                image,
                List.of(
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(id)
                                .build()),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(id)
                                .addAllReplicas(List.of(0, 1, 2))
                                .addAllIsr(List.of(0, 1, 2))
                                .addAllDirectories(
                                        MetadataRecords.ids(List.of(new Uuid(60, 0), new Uuid(60, 1), new Uuid(60, 2))))
                                .build())));
        for (int broker : List.of(2, 1, 0)) {
            image = TestImages.apply(
                    image,
                    new FenceBroker(SETTINGS).plan(image, broker, 100 + broker).records());
        }
    }

    private PartitionRegistration partition() {
        return TestImages.partition(image, "t", 0);
    }

    private static RunEvidence.Builder killed(int broker) {
        return RunEvidence.newBuilder()
                .setBrokerEpoch(100 + broker)
                .setSameBoot(true)
                .setSameFiles(true)
                .setWriteCount(5);
    }

    private static RegisterBrokerRequest registration(int broker, RunEvidence.Builder run) {
        return TestImages.registration(broker, new Uuid(9, broker)).toBuilder()
                .addFeatures(FeatureRange.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setMaxLevel(MoldauVersion.LEVEL_10.level()))
                .setFlushedTopics(TopicIds.newBuilder().addIds(MetadataRecords.id(TOPIC)))
                .setPreviousRun(run)
                .build();
    }

    private void start(int broker, RunEvidence.Builder run, long endOffset) {
        start(broker, run, new EpochEnd(0, endOffset));
    }

    private void start(int broker, RunEvidence.Builder run, EpochEnd... log) {
        image = TestImages.apply(
                image,
                new RegisterBroker(SETTINGS, processes)
                        .plan(image, registration(broker, run), false)
                        .records());
        long epoch = Objects.requireNonNull(image.cluster().broker(broker)).epoch();
        sessions.register(broker, epoch, 0, 0);
        sessions.touch(broker, epoch, 1_000, 0);
        report(broker, log);
    }

    private void report(int broker, EpochEnd... log) {
        logs.put(broker, List.of(log));
        var request = BrokerHeartbeatRequest.newBuilder()
                .setBrokerId(broker)
                .setBrokerEpoch(
                        Objects.requireNonNull(image.cluster().broker(broker)).epoch())
                .setReportsPositions(true);
        for (EpochEnd entry : log) {
            request.addPositions(ReplicaPosition.newBuilder()
                    .setTopicId(MetadataRecords.id(TOPIC))
                    .setLeaderEpoch(partition().leaderEpoch())
                    .setLastEpoch(entry.epoch())
                    .setEndOffset(entry.endOffset())
                    .setHighWatermark(knowsCommits ? log[log.length - 1].endOffset() : 0));
        }
        if (truncated.contains(broker)) {
            ReplicaPosition last = request.getPositions(log.length - 1);
            var marked =
                    ReplicaReports.markIncomplete(request.getPositionsList().subList(0, log.length - 1), last);
            request.clearPositions().addAllPositions(marked).addPositions(last);
        }
        image = TestImages.apply(
                image, heartbeat.plan(image, request.build(), sessions).records());
    }

    /// As brokers do in every heartbeat.
    private void repeatReports() {
        Map.copyOf(logs).forEach((broker, log) -> report(broker, log.toArray(EpochEnd[]::new)));
    }

    /// Broker 1 was an unclean leader in epoch 4, and does not know that this epoch is empty until it reads its epochs.
    @Test
    void reportsFromBeforeTheLastCompleteReplicaWasLostElectNobody() {
        for (boolean eligibleLeaders : List.of(true, false)) {
            allGoDown(eligibleLeaders);
            start(1, killed(1), new EpochEnd(4, 10));
            start(2, killed(2), new EpochEnd(2, 50));
            start(0, killed(0).setSameFiles(false), new EpochEnd(-1, 0));
            report(2, new EpochEnd(2, 50));
            assertThat(partition().hasLeader()).isFalse();

            report(1, new EpochEnd(2, 10), new EpochEnd(4, 10));

            assertThat(partition().leader()).isEqualTo(2);
        }
    }

    @Test
    void theReportOfABrokerThatHasStoppedSinceStillCounts() {
        allGoDown(true);
        start(1, killed(1), 10);
        start(2, killed(2), 50);
        long epoch = Objects.requireNonNull(image.cluster().broker(1)).epoch();
        image = TestImages.apply(
                image, new FenceBroker(SETTINGS).plan(image, 1, epoch).records());
        start(0, killed(0).setSameFiles(false), 0);

        report(2, new EpochEnd(0, 50));

        assertThat(partition().leader()).isEqualTo(2);
    }

    private short reportCorruptLog(int broker) {
        var topic = new AssignReplicasToDirsRequestData.TopicData().setTopicId(TOPIC);
        topic.partitions().add(new AssignReplicasToDirsRequestData.PartitionData());
        var directory = new AssignReplicasToDirsRequestData.DirectoryData().setId(PartitionRegistration.LOST);
        directory.topics().add(topic);
        var request = new AssignReplicasToDirsRequestData()
                .setBrokerId(broker)
                .setBrokerEpoch(
                        Objects.requireNonNull(image.cluster().broker(broker)).epoch());
        request.directories().add(directory);
        var result = new AssignReplicasToDirs(SETTINGS).plan(image, request);
        image = TestImages.apply(image, result.records());
        return result.response()
                .directories()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode();
    }

    @ParameterizedTest
    @CsvSource({"true, 50, 1", "true, 49, -1", "false, 50, 1", "false, 49, -1"})
    void aCorruptLeaderIsReplacedOnlyByALogWithItsRecords(boolean eligibleLeaders, long otherEnd, int elected) {
        allGoDown(eligibleLeaders);
        start(0, killed(0), 50);
        start(1, killed(1), otherEnd);
        assertThat(reportCorruptLog(0)).as("while broker 2 cannot report").isEqualTo(Errors.NOT_ENOUGH_REPLICAS.code());
        start(2, killed(2), 10);

        assertThat(reportCorruptLog(0)).isZero();
        repeatReports();

        assertThat(partition().leader()).isEqualTo(elected);
    }

    @Test
    void aCorruptLeaderDoesNotWaitForABrokerThatARecoverySkips() {
        allGoDown(true);
        start(0, killed(0), 50);
        start(1, killed(1), 50);
        var recovery = new MetadataRecovery(List.of(new Uuid(3, 3)), 0, 0, 0, List.of(), List.of(2), true);
        image = TestImages.apply(image, List.of(recovery.toRecord()));

        assertThat(reportCorruptLog(0)).isZero();
        repeatReports();

        assertThat(partition().leader()).isEqualTo(1);
    }

    private void enableUncleanElections() {
        var unclean = ConfigRecord.newBuilder()
                .setResourceType(2)
                .setResourceName("t")
                .setName("unclean.leader.election.enable")
                .setValue("true");
        image = TestImages.apply(image, List.of(MetadataRecords.of(unclean.build())));
    }

    private void electPeriodically() {
        image = TestImages.apply(image, new BalanceLeaders(SETTINGS).plan(image).records());
    }

    @Test
    void withoutEligibleLeadersACorruptLeaderStaysIfAnUncleanElectionWouldFollow() {
        allGoDown(false);
        List.of(0, 1, 2).forEach(broker -> start(broker, killed(broker), 50));
        enableUncleanElections();

        assertThat(reportCorruptLog(0)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS.code());
    }

    private void leaderResignsWithUncleanElections(long longestOther) {
        allGoDown(true);
        start(0, killed(0), 50);
        start(1, killed(1), 10);
        start(2, killed(2), longestOther);
        enableUncleanElections();
        assertThat(reportCorruptLog(0)).isZero();
        electPeriodically();
        repeatReports();
    }

    @ParameterizedTest
    @CsvSource({"50, 2", "49, -1"})
    void uncleanElectionsDoNotDiscardTheRecordsOfACorruptLeader(long longestOther, int elected) {
        leaderResignsWithUncleanElections(longestOther);

        assertThat(partition().leader()).isEqualTo(elected);
    }

    @Test
    void anUncleanElectionFollowsOnceTheCorruptLeaderHasStopped() {
        leaderResignsWithUncleanElections(49);

        long epoch = Objects.requireNonNull(image.cluster().broker(0)).epoch();
        image = TestImages.apply(
                image, new FenceBroker(SETTINGS).plan(image, 0, epoch).records());
        report(2, new EpochEnd(0, 49));

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void anOperatorCanDiscardTheRecordsOfACorruptLeader() {
        leaderResignsWithUncleanElections(49);

        var request = new ElectLeadersRequestData().setElectionType((byte) 1).setTopicPartitions(null);
        image = TestImages.apply(
                image, new ElectLeaders(SETTINGS).plan(image, request).records());

        assertThat(partition().hasLeader()).isTrue();
    }

    @Test
    void aCorruptLeaderStaysIfAnotherReplicaIsInAFailedDirectory() {
        allGoDown(true);
        List.of(0, 1, 2).forEach(broker -> start(broker, killed(broker), 50));
        var failed = PartitionChangeRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .setDirectories(DirectoryList.newBuilder()
                        .addAllIds(MetadataRecords.ids(List.of(new Uuid(60, 0), new Uuid(60, 1), new Uuid(61, 7)))));
        image = TestImages.apply(image, List.of(MetadataRecords.of(failed.build())));

        assertThat(reportCorruptLog(0)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS.code());
    }

    private void allGoDownWithEligible(Integer... brokers) {
        allGoDown(true);
        var eligible = PartitionChangeRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .setEligibleLeaderReplicas(ReplicaList.newBuilder().addAllIds(List.of(brokers)));
        var minIsr = ConfigRecord.newBuilder()
                .setResourceType(2)
                .setResourceName("t")
                .setName("min.insync.replicas")
                .setValue("2");
        image = TestImages.apply(
                image, List.of(MetadataRecords.of(minIsr.build()), MetadataRecords.of(eligible.build())));
    }

    private void flushedTopicLosesPower(Integer... eligible) {
        allGoDownWithEligible(eligible);
        var durability = ConfigRecord.newBuilder()
                .setResourceType(2)
                .setResourceName("t")
                .setName("moldau.durability")
                .setValue("flushed");
        var level =
                FeatureLevelRecord.newBuilder().setName(MoldauVersion.FEATURE).setLevel(MoldauVersion.LEVEL_10.level());
        image = TestImages.apply(
                image, List.of(MetadataRecords.of(durability.build()), MetadataRecords.of(level.build())));
        knowsCommits = false;
    }

    @ParameterizedTest
    @CsvSource({"1, 50, 1", "1, 49, 0", "2, 50, 2"})
    void anEligibleLeaderOfAFlushedTopicYieldsToALogThatContinuesItsOwn(int other, long end, int elected) {
        flushedTopicLosesPower(0, 1);
        start(0, killed(0).setSameBoot(false), 49);
        assertThat(partition().hasLeader()).isFalse();

        start(other, killed(other).setSameBoot(false), end);
        start(3 - other, killed(3 - other).setSameBoot(false), 49);

        assertThat(partition().leader()).isEqualTo(elected);
        assertThat(partition().uncleanEpoch()).isNotPositive();
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "2, 0"})
    void anEligibleLeaderThatLostItsOnlyBatchYieldsToALogOfItsEpoch(int othersEpoch, int elected) {
        flushedTopicLosesPower(0, 1);
        start(0, killed(0).setSameBoot(false), new EpochEnd(-1, 49), new EpochEnd(3, 49));
        start(1, killed(1).setSameBoot(false), new EpochEnd(othersEpoch, 50));

        assertThat(partition().leader()).isEqualTo(elected);
    }

    @Test
    void anEligibleLeaderOfAFlushedTopicWaitsEightSecondsForTheOthers() {
        flushedTopicLosesPower(0, 1);
        start(0, killed(0).setSameBoot(false), 50);

        long epoch = Objects.requireNonNull(image.cluster().broker(0)).epoch();
        for (int seconds = 1; seconds <= 8; seconds++) {
            assertThat(partition().hasLeader()).isFalse();
            sessions.touch(0, epoch, 1_000, seconds * 1_000_000_000L);
            report(0, new EpochEnd(0, 50));
        }

        assertThat(partition().leader()).isZero();
    }

    private void repeatReportFor(int seconds, int broker, long endOffset) {
        long epoch = Objects.requireNonNull(image.cluster().broker(broker)).epoch();
        sessions.touch(broker, epoch, 1_000, seconds * 1_000_000_000L);
        report(broker, new EpochEnd(0, endOffset));
    }

    /// With 49 the truncated batch was never replicated.
    @ParameterizedTest
    @ValueSource(longs = {49, 50})
    void aReplicaThatWasTruncatedAtACorruptBatchLeavesTheElectionToAnotherEligibleLeader(long otherEnd) {
        flushedTopicLosesPower(0, 1);
        truncated.add(0);
        start(0, killed(0), 49);
        repeatReportFor(60, 0, 49);
        assertThat(partition().hasLeader()).isFalse();
        assertThat(partition().elr()).containsExactly(1);

        start(1, killed(1), otherEnd);

        assertThat(partition().leader()).isOne();
        assertThat(partition().uncleanEpoch()).isNotPositive();
    }

    /// The third replica may have left the ISR after the second, so the second's log proves nothing.
    @ParameterizedTest
    @CsvSource({"51, 2", "49, 1"})
    void ifItWasTheOnlyEligibleLeaderTheLongestOfAllLogsLeads(long thirdEnd, int elected) {
        flushedTopicLosesPower(0);
        truncated.add(0);
        start(0, killed(0), 49);
        start(1, killed(1), 50);
        repeatReports();
        repeatReportFor(60, 1, 50);
        assertThat(partition().hasLeader()).isFalse();

        start(2, killed(2), thirdEnd);

        assertThat(partition().leader()).isEqualTo(elected);
    }

    @Test
    void theLastLeaderOfAFlushedTopicIsNotReplacedBeforeTheReports() {
        flushedTopicLosesPower(0, 1);
        start(0, killed(0), 50);
        start(1, killed(1).setSameBoot(false), 49);
        assertThat(partition().isr()).containsExactly(0);

        long epoch = Objects.requireNonNull(image.cluster().broker(0)).epoch();
        image = TestImages.apply(
                image, new FenceBroker(SETTINGS).plan(image, 0, epoch).records());
        report(1, new EpochEnd(0, 49));
        assertThat(partition().hasLeader()).isFalse();
        report(0, new EpochEnd(0, 50));

        assertThat(partition().leader()).isZero();
    }

    @Test
    void aLongerLogOfAnotherHistoryDoesNotReplaceAnEligibleLeader() {
        allGoDownWithEligible(0, 1);
        knowsCommits = false;
        start(2, killed(2), new EpochEnd(0, 60));
        start(1, killed(1), new EpochEnd(0, 40), new EpochEnd(1, 50), new EpochEnd(1, 50));

        assertThat(partition().leader()).isOne();
    }

    @Test
    void aCorruptLeaderYieldsToARunningEligibleLeader() {
        allGoDownWithEligible(0, 1);
        start(0, killed(0), 50);
        start(1, killed(1), 50);
        assertThat(partition().isr()).containsExactly(0);

        assertThat(reportCorruptLog(0)).isZero();
        repeatReports();

        assertThat(partition().leader()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatDoesNotReportDelaysTheEligibleLeaderForEightSeconds(boolean itIsEligible) {
        allGoDownWithEligible(itIsEligible ? new Integer[] {0, 1, 2} : new Integer[] {0, 1});
        List.of(0, 1, 2).forEach(broker -> start(broker, killed(broker), 50));
        assertThat(reportCorruptLog(0)).isZero();

        long epoch = Objects.requireNonNull(image.cluster().broker(1)).epoch();
        for (int halfSeconds = 0; halfSeconds <= 16; halfSeconds++) {
            assertThat(partition().hasLeader()).isFalse();
            sessions.touch(1, epoch, 1_000, halfSeconds * 500_000_000L);
            report(1, new EpochEnd(0, 50), new EpochEnd(0, 50));
        }

        assertThat(partition().leader()).isOne();
    }

    @Test
    void theCorruptReplicasOwnReportExposesARestoredEligibleLeader() {
        allGoDownWithEligible(0, 1);
        start(0, killed(0), 50);
        start(1, killed(1), 10);
        assertThat(reportCorruptLog(0)).isZero();

        report(1, new EpochEnd(0, 10));
        report(0, new EpochEnd(0, 50));

        assertThat(partition().hasLeader()).isFalse();
        assertThat(partition().elr()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredEligibleLeaderDoesNotReplaceACorruptOne(boolean uncleanElections) {
        allGoDownWithEligible(0, 1);
        start(0, killed(0), 50);
        start(1, killed(1), 10);
        start(2, killed(2), 50);
        if (uncleanElections) {
            enableUncleanElections();
        }

        assertThat(reportCorruptLog(0)).isZero();
        report(1, new EpochEnd(0, 10));
        assertThat(partition().hasLeader()).isFalse();
        report(2, new EpochEnd(0, 50));
        repeatReports();

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void aLastLeaderThatLostDataWaitsForAllReplicasAndTheLongestLeads() {
        processes.heard(0, 100, 5, 0);
        for (boolean eligibleLeaders : List.of(true, false)) {
            for (var run : List.of(
                    killed(0).setSameBoot(false),
                    killed(0).setSameFiles(false),
                    killed(0).setBrokerEpoch(7),
                    killed(0).setBrokerEpoch(-1),
                    killed(0).setWriteCount(4))) {
                allGoDown(eligibleLeaders);
                start(0, run, 10);
                start(2, killed(2), 50);
                assertThat(partition().hasLeader()).as("%s", run).isFalse();
                start(1, killed(1), 90);
                assertThat(partition().leader()).as("%s", run).isEqualTo(1);
            }
        }
    }

    @Test
    void aProcessThatWasOnlyKilledLeadsAtOnce() {
        for (boolean eligibleLeaders : List.of(true, false)) {
            allGoDown(eligibleLeaders);
            start(0, killed(0), 100);
            assertThat(partition().leader()).isZero();
        }
    }

    @Test
    void anotherReplicasReportExposesARollbackThatTheBrokerCannotSee() {
        for (boolean eligibleLeaders : List.of(true, false)) {
            allGoDown(eligibleLeaders);
            start(1, killed(1), 90);
            start(0, killed(0), 10);
            repeatReports();
            assertThat(partition().hasLeader()).isFalse();
            start(2, killed(2), 50);
            assertThat(partition().leader()).isEqualTo(1);
        }
    }

    @Test
    void aReplicaThatARestoreIsStillLoadingHasLostNothing() {
        for (boolean eligibleLeaders : List.of(true, false)) {
            allGoDown(eligibleLeaders);
            var loading = RestoreRecord.newBuilder().setPhase(RestoreRecord.Phase.LOADING);
            image = TestImages.apply(image, List.of(BackupState.recordOf(loading.build())));
            PartitionRegistration before = partition();

            start(1, killed(1), 90);
            start(0, killed(0), 10);

            assertThat(partition()).isEqualTo(before);
        }
    }

    @Test
    void aCloneIsRefusedOnceTheRunningBrokerAnswersTheChallenge() {
        var register = new RegisterBroker(SETTINGS, processes);
        var clone = registration(0, killed(0).setSameFiles(false));
        processes.heard(0, 100, 5, 0);
        assertThatThrownBy(() -> register.plan(image, clone, true)).hasMessageContaining("may still run");
        processes.heard(0, 100, 5, processes.challenge(0, 100));
        assertThatThrownBy(() -> register.plan(image, clone, true))
                .hasMessageContaining("Two processes run as broker 0");
    }
}
