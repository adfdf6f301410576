package io.moldau.metadata.controller;

import static io.moldau.metadata.balance.LoadedCluster.GIB;
import static io.moldau.metadata.balance.LoadedCluster.MIB;
import static io.moldau.metadata.message.ChangeBrokerRequest.Action.DRAIN;
import static io.moldau.metadata.message.ChangeBrokerRequest.Action.UNDRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.balance.BalanceMode;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.balance.LoadedCluster.Load;
import io.moldau.metadata.controller.op.TrashPolicy;
import io.moldau.metadata.message.BrokerLoad;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.metadata.message.MoveStatus;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.DeleteTopicsRequestData;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The balancer in the active controller, with its default settings, in simulated time.
class BalancerSimulationTest {

    @Seeds(count = 12)
    void eachDrainEndsOrHasAReasonThroughFailovers(long seed) {
        var random = new SplittableRandom(seed);
        int brokers = random.nextInt(3, 7);
        var cluster = new BalancedCluster(seed, brokers);
        for (int topic = 0; topic < 4; topic++) {
            cluster.createTopic("t" + topic, random.nextInt(1, 9), random.nextInt(1, 4), MIB << random.nextInt(9), MIB);
        }
        cluster.set(
                "",
                BalanceSettings.MODE,
                List.of("off", "advise", "leaders", "on").get(random.nextInt(4)));
        var draining = new TreeSet<Integer>();
        for (int i = 0; i < 25; i++) {
            int id = random.nextInt(brokers);
            switch (random.nextInt(6)) {
                case 0, 1 -> cluster.failOver();
                case 2 -> {
                    if (draining.size() < 2 && draining.add(id)) {
                        cluster.change(id, DRAIN);
                    }
                }
                case 3 -> {
                    if (draining.remove(id)) {
                        cluster.change(id, UNDRAIN);
                    }
                }
                case 4 -> cluster.broker(id).up = seed % 2 == 0 || random.nextInt(3) > 0;
                default -> cluster.run(random.nextInt(20));
            }
            cluster.run(1);
        }
        IntStream.range(0, brokers).filter(id -> !draining.contains(id)).forEach(id -> cluster.broker(id).up = true);

        for (int id : draining) {
            cluster.runUntil("the drain has ended or is blocked", 600, () -> {
                DrainStatusResponse drain = cluster.drainStatus(id);
                return drain.getReplicas() == drain.getBlockedReplicas();
            });
            assertThat(cluster.drainStatus(id).getBlockersList())
                    .allMatch(blocker -> !blocker.getReason().isBlank());
        }
    }

    @Seeds(count = 4)
    void aNewBrokerGetsItsShareThroughFailovers(long seed) {
        var cluster = new BalancedCluster(seed, 3);
        cluster.createTopic("a", 24, 3, 200 * MIB, 0);
        cluster.createTopic("b", 24, 2, 100 * MIB, 0);
        cluster.addBroker(3);

        cluster.run(55);
        assertThat(cluster.status().getPausedReason()).contains("waiting 6 s more");
        assertThat(cluster.copiedBytes()).isZero();
        cluster.run(20);
        assertThat(cluster.status().getRunningMovesList()).isNotEmpty().allSatisfy(move -> {
            assertThat(move.getGoal()).isEqualTo("bytes");
            assertThat(move.getReason()).contains("broker 3 has");
        });
        cluster.failOver();
        cluster.runUntil("balanced", 600, () -> cluster.status().getState().equals("balanced"));

        assertThat(cluster.status().getBrokersList()).allSatisfy(broker -> {
            assertThat(broker.getLeaders()).isBetween(10, 14);
            assertThat(broker.getBytes()).isBetween(4_320 * MIB, 5_280 * MIB);
        });
        assertThat(cluster.copiedBytes()).isLessThan(4_800 * MIB * 13 / 10);
    }

    @Test
    void thousandsOfSmallPartitionsLeaveADeadBrokerWithinSecondsThoughTheModeIsOff() {
        var cluster = new BalancedCluster(1, 4);
        cluster.set("", BalanceSettings.MODE, "off");
        cluster.createTopic("t", 2_000, 3, 10_000, 0);
        cluster.run(1);
        cluster.broker(3).up = false;
        cluster.runUntil("fenced", 15, () -> !cluster.image().cluster().isUnfenced(3));

        cluster.change(3, DRAIN);
        cluster.run(1);

        assertThat(cluster.drainStatus(3).getRunningCount()).isPositive();
        cluster.runUntil("drained", 15, () -> cluster.drainStatus(3).getReplicas() == 0);
    }

    @Test
    void nothingMovesToOrFromABrokerWithoutItsVolumeUntilAnOperatorEndsTheMode() {
        var cluster = new BalancedCluster(1, 2);
        cluster.createTopic("t", 24, 1, 100 * MIB, 0);
        cluster.restartWithoutVolume(1);
        cluster.addBroker(2);

        cluster.run(200);
        cluster.failOver();
        cluster.run(200);
        assertThat(cluster.count(it -> it.replicas().contains(1))).isEqualTo(12);
        assertThat(cluster.count(it -> it.replicas().contains(2))).isPositive();
        assertThat(cluster.status().getBrokers(1).getState()).isEqualTo("lost_directory");

        cluster.change(1, UNDRAIN);
        cluster.runUntil("moved", 600, () -> cluster.count(it -> it.replicas().contains(1)) < 12);
    }

    @Test
    void aFullDiskIsRelievedWhileAnotherBrokerIsDown() {
        var cluster = new BalancedCluster(1, 2);
        cluster.createTopic("t", 20, 1, 100 * MIB, 0);
        cluster.addBroker(2);
        cluster.addBroker(3);
        cluster.broker(2).up = false;
        cluster.broker(3).reports = false;
        cluster.broker(0).diskBytes = 1_100 * MIB;

        cluster.run(600);

        assertThat(cluster.status().getState()).isEqualTo("paused");
        assertThat(cluster.status().getBrokersList())
                .extracting(BrokerLoad::getReplicas)
                .containsExactly(9, 11, 0, 0);
    }

    private static BalancedCluster draining() {
        var cluster = new BalancedCluster(1, 3);
        cluster.createTopic("t", 12, 1, 100 * GIB, 10 * MIB);
        cluster.run(10);
        cluster.change(0, DRAIN);
        cluster.run(2);
        return cluster;
    }

    @Test
    void twoLargeMovesRunAtATimeAndUndrainCancelsThem() {
        BalancedCluster cluster = draining();
        assertThat(cluster.drainStatus(0).getRunningCount()).isEqualTo(2);

        cluster.change(0, UNDRAIN);
        cluster.run(2);

        assertThat(cluster.count(PartitionRegistration::isReassigning)).isZero();
        assertThat(cluster.count(partition -> partition.replicas().equals(List.of(0))))
                .isEqualTo(4);
        assertThat(cluster.status().getCancelledCount()).isEqualTo(2);
    }

    /// The targets would delete what may be the last copy of some records.
    @Test
    void noMoveIsCancelledWhileItsLeaderIsDeadButNotYetFenced() {
        BalancedCluster cluster = draining();
        cluster.broker(0).up = false;

        cluster.change(0, UNDRAIN);
        cluster.run(60);
        assertThat(cluster.count(PartitionRegistration::isReassigning)).isEqualTo(2);

        cluster.broker(0).up = true;
        cluster.runUntil("cancelled", 15, () -> cluster.count(PartitionRegistration::isReassigning) == 0);
    }

    @Test
    void theThrottleFollowsProduceLatencyAndStaysAboveTheInflow() {
        BalancedCluster cluster = draining();
        cluster.run(30);
        assertThat(cluster.status().getThrottleBytesPerSecond()).isEqualTo(100 * MIB);

        cluster.broker(0).produceMicros = 20_000;
        cluster.run(15);
        assertThat(cluster.status().getThrottleBytesPerSecond()).isEqualTo(100 * MIB / 16);
        assertThat(cluster.broker(1).allowance).isBetween(15 * MIB, 20 * MIB);

        cluster.broker(0).produceMicros = 2_000;
        cluster.run(30);
        assertThat(cluster.status().getThrottleBytesPerSecond()).isEqualTo(100 * MIB);
    }

    @Test
    void aStuckMoveIsCancelledAndGoesToAnotherBroker() {
        var cluster = new BalancedCluster(1, 3);
        cluster.createTopic("t", 6, 1, GIB, 0);
        cluster.broker(1).copiesNothing = true;
        cluster.run(10);
        cluster.change(0, DRAIN);

        int seconds =
                cluster.runUntil("drained", 400, () -> cluster.drainStatus(0).getReplicas() == 0);

        assertThat(seconds).isGreaterThan(300);
        assertThat(cluster.status().getCancelledCount()).isEqualTo(1);
        assertThat(cluster.count(partition -> partition.leader() == 2)).isEqualTo(4);
    }

    @Test
    void aPersonsPlacementAndReassignmentStay() {
        var cluster = new BalancedCluster(1, 3);
        var topic = new CreatableTopic().setName("t").setNumPartitions(-1).setReplicationFactor((short) -1);
        IntStream.range(0, 9)
                .forEach(i -> topic.assignments()
                        .add(new CreatableReplicaAssignment()
                                .setPartitionIndex(i)
                                .setBrokerIds(List.of(0))));
        cluster.createTopic(topic, new Load(GIB, 0));
        cluster.broker(1).copiesNothing = true;
        reassign(cluster, 0, List.of(1));

        cluster.run(400);

        assertThat(cluster.count(partition -> partition.replicas().equals(List.of(0))))
                .isEqualTo(8);
        assertThat(cluster.status().getHeldPartitions()).isEqualTo(9);
        assertThat(cluster.status().getRunningMovesList())
                .extracting(MoveStatus::getGoal)
                .containsExactly("manual");
    }

    @Test
    void aReassignmentToThePresentReplicasPinsThem() {
        var cluster = new BalancedCluster(1, 1);
        cluster.createTopic("t", 6, 1, GIB, 0);
        cluster.addBroker(1);
        IntStream.range(0, 6).forEach(partition -> reassign(cluster, partition, List.of(0)));

        cluster.run(70);

        assertThat(cluster.status().getState()).isEqualTo("balanced");
        assertThat(cluster.copiedBytes()).isZero();
    }

    @Test
    void aHigherReplicationFactorPinsNothing() {
        var cluster = new BalancedCluster(1, 1);
        cluster.createTopic("t", 9, 1, 0, 0);
        cluster.addBroker(1);
        cluster.addBroker(2);
        IntStream.range(0, 9).forEach(partition -> reassign(cluster, partition, List.of(0, 1, 2)));

        cluster.run(65);

        assertThat(cluster.status().getBrokersList())
                .extracting(BrokerLoad::getLeaders)
                .containsExactly(3, 3, 3);
    }

    private static void reassign(BalancedCluster cluster, int partition, List<Integer> replicas) {
        var topic = new ReassignableTopic().setName("t");
        topic.partitions()
                .add(new ReassignablePartition().setPartitionIndex(partition).setReplicas(replicas));
        var request = new AlterPartitionReassignmentsRequestData().setAllowReplicationFactorChange(true);
        request.topics().add(topic);
        cluster.forward(request);
    }

    @Test
    void adviceMovesNothingAndOffCancelsRunningMoves() {
        var cluster = new BalancedCluster(1, 1);
        cluster.set("", BalanceSettings.MODE, "advise");
        cluster.createTopic("t", 10, 1, 100 * GIB, 0);
        cluster.addBroker(1);

        cluster.run(100);
        assertThat(cluster.status().getState()).isEqualTo("advising");
        assertThat(cluster.status().getPlannedCount()).isEqualTo(5);
        cluster.set("", BalanceSettings.MODE, "leaders");
        cluster.run(5);
        assertThat(cluster.copiedBytes()).isZero();

        cluster.set("", BalanceSettings.MODE, "on");
        cluster.run(2);
        assertThat(cluster.status().getRunningCount()).isEqualTo(2);
        cluster.set("", BalanceSettings.MODE, "off");
        cluster.run(2);
        assertThat(cluster.count(partition -> partition.replicas().equals(List.of(0))))
                .isEqualTo(10);
    }

    /// A move that the balancer does not know is copied at the lowest rate, and is never cancelled.
    @Test
    void theMovesOfAnUndeletedTopicAreFoundAgain() {
        var cluster = new BalancedCluster(1, 1);
        cluster.set("", TrashPolicy.KEY, "86400000");
        cluster.createTopic("t", 10, 1, 100 * GIB, 0);
        cluster.addBroker(1);
        cluster.runUntil("moves", 200, () -> cluster.status().getRunningCount() == 2);
        Uuid id = Objects.requireNonNull(cluster.image().topics().topic("t")).id();
        cluster.forward(new DeleteTopicsRequestData().setTopicNames(List.of("t")));
        cluster.run(5);
        assertThat(cluster.status().getRunningCount()).isZero();

        cluster.undelete(id, "t");
        cluster.run(2);

        assertThat(cluster.status().getRunningCount()).isEqualTo(2);
        cluster.set("", BalanceSettings.MODE, "off");
        cluster.run(2);
        assertThat(cluster.count(PartitionRegistration::isReassigning)).isZero();
    }

    @Test
    void nothingMovesWhileABrokerIsDownOrSilent() {
        var cluster = new BalancedCluster(1, 2);
        cluster.createTopic("t", 12, 1, GIB, 0);
        cluster.addBroker(2);
        cluster.broker(1).reports = false;

        cluster.run(70);
        assertThat(cluster.status().getPausedReason()).isEqualTo("broker 1 has sent no recent load report");
        cluster.broker(1).up = false;
        cluster.run(100);
        assertThat(cluster.status().getPausedReason()).startsWith("broker 1 is down");
        assertThat(cluster.copiedBytes()).isZero();
    }

    @Test
    void notEvenADrainMovesAnythingWhileARecoveryIsUnfinished() {
        var cluster = new BalancedCluster(1, 3);
        cluster.createTopic("t", 6, 1, MIB, 0);
        cluster.setRecoveryUnfinished(true);
        cluster.change(2, DRAIN);

        cluster.run(100);
        assertThat(cluster.copiedBytes()).isZero();

        cluster.setRecoveryUnfinished(false);
        cluster.runUntil("drained", 100, () -> cluster.count(it -> it.replicas().contains(2)) == 0);
    }

    @Test
    void aSlowBrokerGivesUpItsLeadersAndGetsThemBackFromAnotherController() {
        var cluster = new BalancedCluster(1, 3);
        cluster.createTopic("t", 9, 3, MIB, 0);
        cluster.run(10);

        cluster.broker(1).diskMicros = 200_000;
        cluster.runUntil("demoted", 20, () -> cluster.count(partition -> partition.leader() == 1) == 0);
        cluster.failOver();
        cluster.run(90);
        assertThat(cluster.count(partition -> partition.leader() == 1)).isZero();

        cluster.broker(1).diskMicros = 1_000;
        cluster.runUntil("restored", 25, () -> cluster.count(partition -> partition.leader() == 1) == 3);
    }

    @Test
    void theSettingsAreForTheWholeClusterAndNeedLevelTwo() {
        var current = new BalancedCluster(1, 1);
        var older = new BalancedCluster(1, 1, MoldauVersion.LEVEL_1);

        assertThat(current.status().getMode()).isEqualTo("on");
        assertThat(current.set("0", BalanceSettings.MODE, "off")).contains("whole cluster");
        assertThat(older.set("", BalanceSettings.MODE, "off")).contains("moldau upgrade finalize");
        assertThat(BalanceSettings.DEFAULTS.in(older.image()).mode()).isEqualTo(BalanceMode.ADVISE);
    }
}
