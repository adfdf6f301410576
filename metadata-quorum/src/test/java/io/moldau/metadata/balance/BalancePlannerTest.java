package io.moldau.metadata.balance;

import static io.moldau.metadata.balance.LoadedCluster.GIB;
import static io.moldau.metadata.balance.LoadedCluster.MIB;
import static io.moldau.metadata.balance.LoadedCluster.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.balance.BalancePlanner.Scope;
import io.moldau.metadata.balance.Blocker.Kind;
import io.moldau.metadata.balance.LoadedCluster.Load;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.partition.Placed;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PlacedRecord;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalancePlannerTest {

    @Test
    void aFourthBrokerGetsAQuarterOfEachTopicWithTheLeastBytes() {
        var cluster = LoadedCluster.of(4)
                .partitions("large", 12, 2 * GIB, 0, 0, 1, 2)
                .partitions("small", 12, GIB, 0, 0, 1, 2);

        BalancePlan plan = cluster.carryOut(cluster.plan());

        assertThat(cluster.bytes()).containsOnly(27 * GIB, 27 * GIB, 28 * GIB, 26 * GIB);
        assertThat(cluster.leaders()).containsOnly(6);
        assertThat(plan.moves().stream().mapToLong(Move::bytes).sum()).isEqualTo(26 * GIB);
        assertThat(plan.moves().stream()
                        .filter(move -> move.copies() && move.topic().equals("large")))
                .hasSizeBetween(8, 10);
        assertThat(plan.moves().getFirst().reason())
                .isEqualTo("broker 0 has 36.0 GiB and broker 3 has 0 B; the mean is 27.0 GiB");
    }

    @Test
    void aNewBrokerGetsLeadersEvenIfThereIsHardlyAnyData() {
        var cluster = LoadedCluster.of(2).partitions("t", 20, 100, 0, 0);

        assertThat(BalancePlanner.plan(cluster.input(), Scope.LEADERS).moves()).isEmpty();
        assertThat(cluster.carryOut(cluster.plan()).moves())
                .extracting(Move::cause)
                .containsOnly(Cause.LEADERS);
        assertThat(cluster.leaders()).containsOnly(10);
    }

    @Test
    void smallDifferencesAreLeftAlone() {
        var cluster = LoadedCluster.of(3).partitions("t", 3, 5 * MIB, 1_000, 0, 1);

        assertThat(cluster.plan().moves()).isEmpty();
    }

    @Test
    void aHotPairIsSeparatedByAnExchangeOfLeaders() {
        var cluster = LoadedCluster.of(3)
                .partitions("cold", 2, GIB, 0, 0, 1, 2)
                .partitions("cold", 4, GIB, 0, 1, 2, 0)
                .partitions("cold", 4, GIB, 0, 2, 0, 1);
        PartitionKey first = cluster.partition("hot", new Load(GIB, 10 * MIB), List.of(0, 1, 2), it -> it);
        PartitionKey second = cluster.partition("hot", new Load(GIB, 10 * MIB), List.of(0, 2, 1), it -> it);

        BalancePlan plan = cluster.carryOut(cluster.plan());

        assertThat(cluster.partition(first).leader())
                .isNotEqualTo(cluster.partition(second).leader());
        assertThat(plan.moves()).hasSize(2).noneMatch(Move::copies);
        assertThat(cluster.leaders()).containsOnly(4);
    }

    @Test
    void aHotPairOfSingleReplicasIsSeparatedAndBytesStayEven() {
        var cluster = LoadedCluster.of(2).partitions("hot", 2, GIB, 10 * MIB, 0).partitions("cold", 2, GIB, 0, 1);

        BalancePlan plan = cluster.carryOut(cluster.plan());

        assertThat(plan.moves()).extracting(Move::topic).containsExactly("hot", "cold");
        assertThat(cluster.bytes()).containsOnly(2 * GIB);
    }

    @Test
    void quietPartitionsDoNotMoveBecauseOfOneHotPartition() {
        var cluster = LoadedCluster.of(2)
                .partitions("hot", 1, GIB, 10 * MIB, 0, 1)
                .partitions("quiet", 5, GIB, MIB / 5, 0, 1)
                .partitions("idle", 6, GIB, 0, 1, 0);

        assertThat(cluster.plan().moves()).isEmpty();
    }

    @Test
    void twoReplicasInOneRackAreSpreadAndTheLeaderStays() {
        var cluster = new LoadedCluster()
                .broker(0, "a", false)
                .broker(1, "a", false)
                .broker(2, "b", false)
                .partitions("t", 1, MIB, 0, 0, 1);

        assertThat(cluster.plan().moves()).singleElement().satisfies(move -> {
            assertThat(move.to()).containsExactly(0, 2);
            assertThat(move.reason()).isEqualTo("two replicas are in rack a");
        });
    }

    @Test
    void oneBrokerInAnotherRackGetsAtMostTwiceTheMean() {
        var cluster = new LoadedCluster().broker(9, "A", false);
        for (int id = 0; id < 9; id++) {
            cluster.broker(id, "a", false);
        }
        for (int id = 0; id < 9; id++) {
            cluster.partitions("t", 10, MIB, 0, id, (id + 1) % 9);
        }

        BalancePlan plan = cluster.carryOut(cluster.plan());

        assertThat(plan.moves()).filteredOn(move -> move.to().contains(9)).hasSize(2 * 180 / 10);
        assertThat(cluster.plan().moves()).isEmpty();
    }

    @Test
    void aDrainGivesUpARackOnlyForABrokerThatIsGoneAndHasNoNeighbour() {
        var cluster = new LoadedCluster()
                .broker(0, "a", false)
                .broker(1, "a", false)
                .broker(2, "b", false)
                .partitions("t", 1, MIB, 0, 0, 2)
                .drain(2);
        assertThat(cluster.plan().blockers()).extracting(Blocker::kind).containsExactly(Blocker.Kind.RACKS);

        assertThat(cluster.broker(2, "b", true).plan().moves())
                .as("during a restart")
                .isEmpty();

        assertThat(BalancePlanner.plan(cluster.input().withDraining(2), Scope.DRAINS)
                        .moves())
                .extracting(Move::to)
                .containsExactly(List.of(0, 1));

        cluster.broker(3, "b", false).partitions("large", 1, GIB, 0, 3);
        assertThat(BalancePlanner.plan(cluster.input().withDraining(2), Scope.DRAINS)
                        .moves())
                .extracting(Move::to)
                .containsExactly(List.of(0, 3));
    }

    @Test
    void aBrokerIsGoneOnceItHasBeenDownForTheSettleTime() {
        var cluster = LoadedCluster.of(3);
        var settling = new Settling();
        long settleMs = BalanceSettings.DEFAULTS.settleMs();

        settling.observe(cluster.broker(1, null, true).image().cluster(), 0);
        settling.observe(cluster.broker(2, null, true).image().cluster(), 1);

        assertThat(settling.gone(BalanceSettings.DEFAULTS, settleMs)).containsExactly(1);
    }

    @Test
    void theOnlyBrokerWithARackCanBeDrained() {
        var cluster = LoadedCluster.of(2).broker(2, "a", false).drain(2).partitions("t", 1, GIB, 0, 2, 0);

        assertThat(cluster.plan().moves()).extracting(Move::to).containsExactly(List.of(1, 0));
    }

    @Test
    void aBrokerThatHasLostADirectoryIsOnlyTheLastTargetOfADrain() {
        var cluster = LoadedCluster.of(3)
                .replay(BrokerMode.DEFAULT.withLostDirectory(1).toRecord(2))
                .partitions("t", 8, GIB, 0, 0)
                .partitions("t", 8, GIB, 0, 1);

        assertThat(cluster.plan().moves()).isEmpty();
        assertThat(cluster.drain(0).plan().moves()).extracting(Move::to).containsOnly(List.of(1));
        assertThat(cluster.drain(1).plan().moves()).extracting(Move::to).containsOnly(List.of(2));
    }

    @Test
    void aFullDiskIsRelievedThoughBytesAreEven() {
        var cluster = LoadedCluster.of(2)
                .disk(0, 100 * GIB)
                .partitions("t", 90, GIB, 0, 0)
                .partitions("t", 90, GIB, 0, 1);

        assertThat(cluster.carryOut(cluster.plan()).moves())
                .extracting(Move::cause)
                .contains(Cause.DISK);
        assertThat(cluster.bytes()[0]).isBetween(79 * GIB, 81 * GIB);
    }

    @Test
    void withoutAutomaticLeaderBalanceOnlyFollowersMove() {
        var cluster = LoadedCluster.of(3).withoutLeaderBalance().partitions("t", 12, GIB, MIB, 0, 1);

        assertThat(cluster.plan().moves())
                .isNotEmpty()
                .allMatch(move -> move.to().getFirst() == 0);
    }

    @Test
    void aManualPlacementStaysForADayButNotAgainstADrain() {
        var recent = placedAgo(Cause.MANUAL, Duration.ofHours(23));

        assertThat(recent.plan().moves()).isEmpty();
        assertThat(recent.drain(0).plan().moves()).hasSize(10);
        assertThat(placedAgo(Cause.MANUAL, Duration.ofHours(25)).plan().moves()).hasSize(5);
    }

    @Test
    void aPartitionThatWasMovedRestsForAnHour() {
        assertThat(placedAgo(Cause.BYTES, Duration.ofMinutes(59)).plan().moves())
                .isEmpty();
        assertThat(placedAgo(Cause.BYTES, Duration.ofMinutes(61)).plan().moves())
                .hasSize(5);
    }

    private static LoadedCluster placedAgo(Cause cause, Duration ago) {
        var cluster = LoadedCluster.of(2);
        PlacedRecord placed = new Placed(cause, NOW_MS - ago.toMillis()).toRecord();
        for (int i = 0; i < 10; i++) {
            cluster.partition("t", new Load(GIB, 0), List.of(0), it -> it.setPlaced(placed));
        }
        return cluster;
    }

    @Test
    void runningMovesCountAsDone() {
        var cluster = LoadedCluster.of(2).partitions("t", 5, GIB, 0, 0);
        for (int i = 0; i < 5; i++) {
            cluster.partition(
                    "t",
                    new Load(GIB, 0),
                    List.of(1, 0),
                    it -> it.clearIsr()
                            .addIsr(0)
                            .setLeader(0)
                            .addAddingReplicas(1)
                            .addRemovingReplicas(0));
        }

        assertThat(cluster.plan().moves()).isEmpty();
    }

    @Test
    void aDeadBrokerIsDrainedFromTheOtherReplicas() {
        var cluster = LoadedCluster.of(3).broker(3, null, true).drain(3).partitions("t", 1, GIB, 0, 3, 0, 1);

        assertThat(cluster.plan().moves()).extracting(Move::to).containsExactly(List.of(2, 0, 1));
    }

    @Test
    void eachReplicaThatCannotLeaveHasItsReason() {
        assertBlocked(Kind.REPLICATION_FACTOR, LoadedCluster.of(2).partitions("t", 1, GIB, 0, 0, 1));
        assertBlocked(Kind.DISK_SPACE, LoadedCluster.of(2).disk(1, GIB).partitions("t", 1, GIB, 0, 0));
        assertBlocked(Kind.NO_TARGET, LoadedCluster.of(1).broker(1, null, true).partitions("t", 1, GIB, 0, 0));
        assertBlocked(Kind.OFFLINE, LoadedCluster.of(2).broker(0, null, true).partitions("t", 1, GIB, 0, 0));
        assertBlocked(
                Kind.REPLICA_OFFLINE, LoadedCluster.of(3).broker(1, null, true).partitions("t", 1, GIB, 0, 0, 1));
        assertBlocked(
                Kind.RACKS,
                new LoadedCluster()
                        .broker(0, "a", false)
                        .broker(1, "b", false)
                        .broker(2, "b", false)
                        .partitions("t", 1, GIB, 0, 0, 1));
        assertBlocked(
                Kind.MEMORY,
                LoadedCluster.of(1)
                        .replay(MetadataRecords.of(TestImages.broker(1, false).toRecord().toBuilder()
                                .setPartitionMemoryBytes(2_000)
                                .build()))
                        .partitions("t", 1, GIB, 0, 0));
        var reassigning = LoadedCluster.of(3);
        reassigning.partition("t", new Load(GIB, 0), List.of(0, 1), it -> it.addAddingReplicas(1));
        assertBlocked(Kind.REASSIGNMENT, reassigning);
    }

    private static void assertBlocked(Kind kind, LoadedCluster cluster) {
        BalancePlan plan = BalancePlanner.plan(cluster.input().withDraining(0), Scope.DRAINS);

        assertThat(plan.moves()).isEmpty();
        assertThat(plan.blockers()).containsExactly(new Blocker(0, "t-0", kind));
    }
}
