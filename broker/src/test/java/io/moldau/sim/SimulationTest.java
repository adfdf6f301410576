package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Whole clusters in trouble. `-Dmoldau.seeds=20000` runs so many instead of the few of a build;
/// `-Dmoldau.seed=N` replays one, with `-Dmoldau.trace=true` event by event.
@RunsIn({Part.CI, Part.SIMULATION})
class SimulationTest {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");

    private static final long SEEDS = LONG ? 100 : 8;
    private static final long MOST_SEEDS_FOR_EVENTS = 60;
    private static final long AMBUSH_SEEDS = LONG ? 10 : 2;
    private static final long OPERATOR_SEEDS = LONG ? 100 : 4;

    /// Any change to a node changes what a seed does, so seeds are added until all of these have happened.
    private static final List<String> MUST_HAPPEN = List.of(
            "share settled",
            "share redelivered",
            "recovered",
            "serves during recovery",
            "directory offline",
            "reported full",
            "silent broker fenced",
            "replica moved",
            "compacted",
            "scrubbed");

    @TempDir
    Path scratch;

    private SimulatedCluster cluster(long seed) {
        return new SimulatedCluster(seed, scratch, Boolean.getBoolean("moldau.trace") ? System.out::println : null);
    }

    @ParameterizedTest
    @EnumSource
    @RunsIn({Part.VERIFY, Part.SIMULATION})
    void theFirstSeedOfEachFamilyHolds(SeedFamily family) {
        SimulatedCluster cluster = cluster(family.firstSeed());
        cluster.run();
        assertThat(cluster.log().kinds()).contains("acknowledged");
    }

    @Test
    void backupsHoldWithAFaultyStore() throws Exception {
        assertThat(assertHold(Backups.FIRST_SEED, Long.getLong("moldau.seeds", LONG ? 50 : 2)))
                .contains("cut checked", "backup pruned", "restored");
    }

    @Test
    void everySeedHolds() throws Exception {
        Long one = Long.getLong("moldau.seed");
        if (one != null) {
            cluster(one).run();
            return;
        }
        long seeds = Long.getLong("moldau.seeds", SEEDS);
        Set<String> happened = assertHold(0, seeds);
        for (; seeds < MOST_SEEDS_FOR_EVENTS && !happened.containsAll(MUST_HAPPEN); seeds += SeedRun.THREADS) {
            System.out.println("simulation: " + seeds + " seeds have not reached "
                    + MUST_HAPPEN.stream()
                            .filter(event -> !happened.contains(event))
                            .toList());
            happened.addAll(assertHold(seeds, SeedRun.THREADS));
        }

        assertThat(happened).as("events of these seeds").containsAll(MUST_HAPPEN);
    }

    @Test
    void everyTieredSeedHolds() throws Exception {
        assertThat(assertHold(Tiering.FIRST_SEED, Long.getLong("moldau.seeds", LONG ? 100 : 2)))
                .contains("tier committed");
    }

    @Test
    void workQueuesHold() throws Exception {
        assertThat(assertHold(WorkQueues.FIRST_SEED, Long.getLong("moldau.seeds", LONG ? 100 : 4)))
                .contains(
                        "delayed record delivered",
                        "dead letter REJECTED",
                        "dead letter EXHAUSTED",
                        "dead letter EXPIRED");
    }

    @Test
    void deletedRecordsStayDeletedAndOthersStay() throws Exception {
        assertThat(assertHold(Deletions.FIRST_SEED, Long.getLong("moldau.seeds", LONG ? 100 : 3)))
                .contains("records deleted", "retention");
    }

    @Test
    void compactedReplicasAgree() throws Exception {
        assertThat(assertHold(Compaction.FIRST_SEED, Long.getLong("moldau.seeds", LONG ? 100 : 2)))
                .contains("tombstone removed");
    }

    @Test
    void undeletedTopicsLoseNothing() throws Exception {
        assertThat(assertHold(Undeletes.FIRST_SEED, Long.getLong("moldau.seeds", LONG ? 100 : 2)))
                .contains("undeleted");
    }

    @Test
    void everySeedWithAnAmbushHolds() throws Exception {
        assertHold(Ambush.FIRST_SEED, Long.getLong("moldau.ambush.seeds", AMBUSH_SEEDS));
    }

    @Test
    void everySeedWithAnOperatorHolds() throws Exception {
        assertHold(Operator.FIRST_SEED, Long.getLong("moldau.operator.seeds", OPERATOR_SEEDS));
    }

    @Test
    void everySeedWithFullMemoryHolds() throws Exception {
        assertHold(Squeeze.FIRST_SEED, Long.getLong("moldau.squeeze.seeds", LONG ? 100 : 2));
    }

    @Test
    void everySeedWithALostQuorumHolds() throws Exception {
        Set<String> happened = assertHold(LostQuorum.FIRST_SEED, Long.getLong("moldau.recovery.seeds", LONG ? 100 : 2));
        assertThat(happened).contains("quorum recovered");
        if (LONG) {
            assertThat(happened).contains("stale source", "copies read", "old voters lead");
        }
    }

    @Test
    void everySeedWithDrainsAndTheBalancerHolds() throws Exception {
        Set<String> happened = assertHold(Rebalancing.FIRST_SEED, Long.getLong("moldau.balance.seeds", LONG ? 100 : 2));
        if (LONG) {
            assertThat(happened)
                    .contains("drain move", "balance move", "move cancelled", "stop granted", "stop refused");
        }
    }

    @Test
    void everySeedWithSeveralFeaturesHolds() throws Exception {
        assertHold(SeedFamily.COMBINED.firstSeed(), Long.getLong("moldau.combined.seeds", LONG ? 200 : 4));
    }

    @Test
    void clientsAreServedWhileFaultsLast() throws Exception {
        assertThat(assertHold(LastingFaults.FIRST_SEED, Long.getLong("moldau.lasting.seeds", LONG ? 100 : 4)))
                .contains("lasting fault");
    }

    @Test
    void replicasAgreeAfterUncleanElections() throws Exception {
        assertThat(assertHold(UncleanElections.FIRST_SEED, Long.getLong("moldau.unclean.seeds", LONG ? 200 : 6)))
                .contains("new producer epoch");
    }

    /// @return the kinds of events that happened
    private Set<String> assertHold(long first, long count) throws Exception {
        return SeedRun.assertHold(scratch, first, seed -> seed < first + count);
    }

    static LongStream repeatedSeeds() {
        return LongStream.rangeClosed(1, LONG ? 10 : 1);
    }

    @ParameterizedTest
    @MethodSource("repeatedSeeds")
    void theSameSeedIsTheSameRun(long seed) {
        SimulatedCluster first = cluster(seed);
        first.run();
        SimulatedCluster second = cluster(seed);
        second.run();
        assertThat(second.hash()).isEqualTo(first.hash());
        assertThat(second.scheduler().steps()).isEqualTo(first.scheduler().steps());
    }
}
