package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.ScarceDescriptors;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import io.moldau.wire.protocol.HeapRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Broker 1 has two uncommitted records of epoch 2, and commits them in epoch 4 without appending anything. Broker
/// 2 may have other records of epoch 3 at those offsets, so broker 1 must report epoch 4 to be elected before it.
class InheritedRecordsTest {

    private static final Uuid TOPIC = LocalReplicas.TOPIC;
    private static final Path SEGMENT = Path.of("/data/t-0/00000000000000000000.log");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final Hazards hazards = new Hazards();
    private Durability durability = Durability.REPLICATED;
    private List<Integer> replicas = List.of(1, 2);
    private LeaderRecoveryState recoveryState = LeaderRecoveryState.RECOVERED;
    private Uuid directory = Uuid.ZERO;
    private Executor awaited = Runnable::run;
    private boolean outOfDescriptors;
    private LocalReplicas local;
    private LeaderlessReplicas leaderless;

    @BeforeEach
    void inherit() throws IOException {
        start();
        change(2, 2, List.of(1, 2));
        local.append(2);
        local.append(2);
        local.log().flush();
    }

    @AfterEach
    void stop() {
        local.close();
    }

    private void start() throws IOException {
        local = new LocalReplicas(
                ScarceDescriptors.refusing(storage, () -> outOfDescriptors),
                time,
                () -> new TopicSettings(LogConfig.DEFAULTS, 1, durability));
        leaderless = new LeaderlessReplicas(
                local.partitions, local.logs, hazards, () -> {}, Runnable::run, task -> awaited.execute(task));
        local.publishers.add(leaderless);
        local.createTopic(TOPIC);
    }

    private void restart(Runnable end) throws IOException {
        local.abandon();
        end.run();
        start();
        change(9, PartitionRegistration.NO_LEADER, List.of());
    }

    private void commitInEpoch4() {
        change(4, 1, List.of(1));
        Await.until("the inherited records are committed", () -> local.log().highWatermark() == 2);
    }

    private void change(int epoch, int leader, List<Integer> isr) {
        var partition = new PartitionRegistration(
                replicas,
                Collections.nCopies(replicas.size(), directory),
                isr,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                leader,
                recoveryState,
                epoch,
                epoch);
        local.publish(partition);
    }

    private void assertReports(int lastEpoch, long endOffset) {
        var heartbeat = BrokerHeartbeatRequest.newBuilder();
        leaderless.addTo(heartbeat);
        assertThat(heartbeat.getPositionsList()).last().satisfies(it -> {
            assertThat(it.getLastEpoch()).isEqualTo(lastEpoch);
            assertThat(it.getEndOffset()).isEqualTo(endOffset);
        });
    }

    /// Each entry as `epoch:end offset`.
    private List<String> entries() {
        var heartbeat = BrokerHeartbeatRequest.newBuilder();
        leaderless.addTo(heartbeat);
        return heartbeat.getPositionsList().stream()
                .map(it -> it.getLastEpoch() + ":" + it.getEndOffset())
                .toList();
    }

    @Test
    void theEpochOfTheRecordsIsReportedAfterACleanStop() throws IOException {
        commitInEpoch4();
        restart(local.logs::close);
        assertThat(entries()).containsExactly("2:2", "4:2");
    }

    @Test
    void aLogIsNotReportedUntilItsEpochsCanBeRead() throws IOException {
        commitInEpoch4();
        stop();
        start();
        outOfDescriptors = true;
        change(9, PartitionRegistration.NO_LEADER, List.of());
        assertThat(entries()).isEmpty();

        outOfDescriptors = false;

        assertThat(entries()).as("the heartbeat that starts the retry").isEmpty();
        assertThat(entries()).containsExactly("2:2", "4:2");
    }

    /// An operator may give up broker 2 and ask for an unclean election.
    @Test
    void theEpochsFollowTheFirstReportWhileAnotherReplicaCountsAsComplete() throws IOException {
        commitInEpoch4();
        stop();
        start();

        change(9, PartitionRegistration.NO_LEADER, List.of(2));

        assertThat(entries()).containsExactly("4:2");
        assertThat(entries()).containsExactly("2:2", "4:2");
    }

    private void startWithSegment(byte[] content) throws IOException {
        storage.overwrite(SEGMENT, content);
        start();
        change(9, PartitionRegistration.NO_LEADER, List.of(2));
        assertThatThrownBy(local.log()::open).isInstanceOf(ApiException.class);
        assertThat(entries()).as("while it can be elected").isEmpty();
        directory = PartitionRegistration.LOST;
        change(10, PartitionRegistration.NO_LEADER, List.of());
    }

    @Test
    void aCorruptLogReportsWhereItEndedOnceItCannotBeElected() throws IOException {
        commitInEpoch4();
        stop();
        startWithSegment(new byte[10]);
        assertThat(entries()).containsExactly("2:2", "4:2");
        assertThat(hazards.all())
                .singleElement()
                .satisfies(it -> assertThat(it.text()).contains("t-0 on broker 1 is corrupt"));
    }

    @Test
    void aCorruptLogWithoutItsEpochsReportsNoRecords() throws IOException {
        commitInEpoch4();
        stop();
        storage.delete(SEGMENT.resolveSibling("leader-epoch-checkpoint"));
        startWithSegment(new byte[10]);
        assertThat(entries()).containsExactly("-1:2", "4:2");
    }

    @Test
    void aCorruptLogThatMayHaveLaterRecordsIsNotReported() throws IOException {
        commitInEpoch4();
        stop();
        startWithSegment(new byte[10_000]);
        assertThat(entries()).isEmpty();
    }

    @Test
    void aHungReadDoesNotStopTheMetadata() throws IOException {
        commitInEpoch4();
        var hung = new ArrayList<Runnable>();
        awaited = hung::add;

        restart(local.logs::close);

        assertThat(entries()).isEmpty();
        hung.forEach(Runnable::run);
        assertThat(entries()).containsExactly("2:2", "4:2");
    }

    @Test
    void aLogWithoutRecordsSaysSo() {
        commitInEpoch4();
        local.log().advanceLogStartOffset(2);
        change(5, PartitionRegistration.NO_LEADER, List.of());
        assertThat(entries()).containsExactly("-1:2", "4:2");
    }

    @Test
    void anEpochCheckpointThatContradictsTheLogIsRebuiltBeforeTheReport() throws IOException {
        commitInEpoch4();
        stop();
        storage.overwrite(
                Path.of("/data/t-0/leader-epoch-checkpoint"), "0\n2\n1 0\n4 2\n".getBytes(StandardCharsets.US_ASCII));
        start();
        change(9, PartitionRegistration.NO_LEADER, List.of());
        assertThat(entries()).containsExactly("2:2");
    }

    @Test
    void theEpochsThatEndAboveTheHighWatermarkAreReported() {
        local.append(3);
        local.append(5);
        change(6, PartitionRegistration.NO_LEADER, List.of());
        assertThat(entries()).containsExactly("2:2", "3:3", "5:4", "5:4");
    }

    @Test
    void theEpochIsReportedAfterAKill() throws IOException {
        commitInEpoch4();
        restart(storage::killProcess);
        assertReports(4, 2);
        assertThat(entries()).containsExactly("2:2", "4:2");
    }

    @Test
    void theEpochOfAFlushedTopicIsReportedAfterAPowerLoss() throws IOException {
        durability = Durability.FLUSHED;
        commitInEpoch4();
        restart(() -> storage.cutPower(Unforced.LOST));
        assertReports(4, 2);
    }

    @Test
    void theEpochIsReportedAfterCleanStopsWhetherTheLogIsOpenOrNot() throws IOException {
        commitInEpoch4();
        for (int i = 0; i < 3; i++) {
            restart(local.logs::close);
            assertReports(4, 2);
            local.log().open();
            assertReports(4, 2);
        }
    }

    /// The next leader knows that the records are committed, and so stores no epoch of its own.
    @Test
    void theEpochOutlastsFollowingALeaderWithTheSameRecords() throws IOException {
        commitInEpoch4();
        change(5, 2, List.of(1, 2));
        local.log().truncateTo(2);
        assertThat(local.log().view().latestEpoch()).isEqualTo(2);
        local.log().flush();
        restart(storage::killProcess);
        assertReports(4, 2);
    }

    @Test
    void theEpochEndsWithATruncation() throws IOException {
        commitInEpoch4();
        change(5, 2, List.of(2));
        local.log().truncateTo(1);
        change(6, PartitionRegistration.NO_LEADER, List.of());
        assertReports(2, 1);

        // The file is not rewritten yet, and the log ends at the same offset again.
        local.append(3);
        restart(storage::killProcess);
        assertReports(3, 2);
    }

    @Test
    void theEpochOutlastsTheTruncationOfItsOwnRecords() throws IOException {
        commitInEpoch4();
        local.append(4);
        change(5, 2, List.of(1, 2));
        local.log().truncateTo(2);
        assertThat(local.log().electionEpoch()).isEqualTo(4);
        restart(storage::killProcess);
        assertReports(4, 2);
    }

    @Test
    void aFollowerStoresTheEpochOnceItIsInSyncAndAnotherReplicaIsNot() throws Exception {
        replicas = List.of(1, 2, 3);
        change(4, 2, List.of(2));
        learnOfCommitInEpoch4();
        assertThat(local.log().electionEpoch()).isEqualTo(2);

        change(4, 2, List.of(1, 2));

        Await.until("the epoch is stored", () -> local.log().electionEpoch() == 4);
        restart(storage::killProcess);
        assertReports(4, 2);
    }

    @Test
    void anInSyncFollowerStoresTheEpochThatCommitsItsRecords() throws Exception {
        replicas = List.of(1, 2, 3);
        change(4, 2, List.of(1, 2));

        learnOfCommitInEpoch4();

        Await.until("the epoch is stored", () -> local.log().electionEpoch() == 4);
    }

    private void learnOfCommitInEpoch4() throws Exception {
        var done = new CompletableFuture<FollowerOutcome>();
        local.partitions
                .onlinePartitions()
                .iterator()
                .next()
                .appendAsFollower(new FollowerTerm(2, 4), 2, HeapRecords.empty(), 2, done::complete);
        assertThat(done.get()).isInstanceOf(FollowerOutcome.Position.class);
    }

    @Test
    void anUncleanLeaderStoresItsEpochAlthoughAllItsRecordsAreCommitted() throws IOException {
        local.log().setHighWatermark(2);
        restart(local.logs::close);
        assertThat(local.log().highWatermark()).isEqualTo(2);
        recoveryState = LeaderRecoveryState.RECOVERING;

        change(10, 1, List.of(1));

        assertThat(storage.readAll(Path.of("/data/t-0/leader-epoch-checkpoint")))
                .asString()
                .endsWith("10 2\n");
    }

    @Test
    void theEpochEndsWithAnAppend() throws IOException {
        commitInEpoch4();
        restart(storage::killProcess);
        local.append(2);
        assertReports(2, 3);
        restart(local.logs::close);
        assertThat(local.log().leaderEpochs().entries()).hasSize(1);
        assertReports(2, 3);
    }

    @Test
    void aFailingDiskGoesOfflineAndCommitsNothing() {
        PartitionLog log = local.log();
        storage.failWrites(1);
        change(4, 1, List.of(1));
        assertThat(log.highWatermark()).isZero();
        assertThat(local.partitions.get(log.topicPartition())).isNotInstanceOf(HostedPartition.Online.class);
    }

    @Test
    void aCorruptLogIsNoFaultOfTheNode() throws IOException {
        restart(local.logs::close);
        storage.delete(SEGMENT);

        change(10, 1, List.of(1, 2));
        change(12, 1, List.of(1, 2));

        assertThat(local.log().refusal()).isNotNull();
    }

    @Test
    void aFullDiskDoesNotPreventTheElection() {
        storage.quota(0);
        commitInEpoch4();
        storage.quota(Long.MAX_VALUE);
    }
}
