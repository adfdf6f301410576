package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The simulation is worth something only if it finds what it is there to find: each planted bug, within 2,000 seeds.
@RunsIn({Part.CI, Part.PLANTED_BUGS})
class PlantedBugsTest {

    private static final int MOST_SEEDS = 2_000;

    /// Seeds that found a bug lately are tried first, then the others of their family.
    private static final Map<PlantedBug, Long> QUICK = Map.ofEntries(
            Map.entry(PlantedBug.BACKUP_COMPLETE_NOT_HELD, Backups.FIRST_SEED + 14),
            Map.entry(PlantedBug.BACKUP_DATA_BEFORE_OFFSETS, Backups.FIRST_SEED + 66),
            Map.entry(PlantedBug.RESTORE_OPENS_EARLY, Backups.FIRST_SEED),
            Map.entry(PlantedBug.MISSED_DELETION_IGNORED, Deletions.FIRST_SEED + 325),
            Map.entry(PlantedBug.TOMBSTONE_EXPIRES_EARLY, Compaction.FIRST_SEED),
            Map.entry(PlantedBug.NO_FSYNC, 40L),
            Map.entry(PlantedBug.MOVE_BEFORE_FSYNC, Rebalancing.FIRST_SEED),
            Map.entry(PlantedBug.DELAYED_RECORDS_FORGOTTEN, WorkQueues.FIRST_SEED + 1),
            Map.entry(PlantedBug.IGNORE_LEADER_EPOCH, 2L),
            Map.entry(PlantedBug.DUE_RECORD_PASSED_IN_RESCAN, WorkQueues.FIRST_SEED + 28),
            Map.entry(PlantedBug.TIER_COMMIT_UNFENCED, Tiering.FIRST_SEED + 21),
            Map.entry(PlantedBug.LOCAL_DELETION_BEFORE_COMMIT, Tiering.FIRST_SEED),
            Map.entry(PlantedBug.FORGET_PARTITION_EPOCH, Ambush.LATE_SHRINK + 14),
            Map.entry(PlantedBug.SKIP_BROKER_EPOCH, Ambush.LATE_EXPANSION),
            Map.entry(PlantedBug.ACK_WITH_STALE_ISR, Ambush.LATE_SHRINK),
            Map.entry(PlantedBug.DEDUPE_WINDOW_OF_ONE, 1L),
            Map.entry(PlantedBug.METADATA_OUT_OF_ORDER, 1L),
            Map.entry(PlantedBug.COORDINATOR_SERVES_UNLOADED, 12L),
            Map.entry(PlantedBug.GENERATION_REUSED, 7L),
            Map.entry(PlantedBug.COMMIT_OF_OLD_GENERATION, 7L),
            Map.entry(PlantedBug.LATE_END_TXN, 69L),
            Map.entry(PlantedBug.MARKER_LOST_ON_MOVE, 8L),
            Map.entry(PlantedBug.LAST_STABLE_OFFSET_OFF_BY_ONE, 1L),
            Map.entry(PlantedBug.FENCING_SKIPPED, 8L),
            Map.entry(PlantedBug.SHARE_STATE_NOT_WRITTEN, 1L),
            Map.entry(PlantedBug.COMPACTION_TAKES_NEWEST, 12L),
            Map.entry(PlantedBug.MARKER_LOST_BY_COMPACTION, 144L),
            Map.entry(PlantedBug.EMPTY_LAST_LEADER_ELECTED, Operator.FIRST_SEED + 9),
            Map.entry(PlantedBug.UNKNOWN_LOGS_DELETED, Operator.FIRST_SEED + 4),
            Map.entry(PlantedBug.RETENTION_BEFORE_SETTINGS, Operator.FIRST_SEED + 35),
            Map.entry(PlantedBug.ISOLATED_LEADER_KEEPS_CLIENTS, LastingFaults.FIRST_SEED + 7),
            Map.entry(PlantedBug.BROKEN_LINK_NOT_REPORTED, LastingFaults.FIRST_SEED + 1_895),
            Map.entry(PlantedBug.FORMER_TIER_APPLIES, UncleanElections.FIRST_SEED + 176));

    /// Seeds that have passed without a bug; several bugs share one.
    private static final Set<Long> PASSED = ConcurrentHashMap.newKeySet();

    @TempDir
    Path scratch;

    @ParameterizedTest
    @EnumSource(PlantedBug.class)
    void isFound(PlantedBug bug) throws Exception {
        var loader = new PlantedClassLoader(bug);
        var run = run(loader);
        for (var seeds = seedsFor(bug).iterator(); seeds.hasNext(); ) {
            long seed = seeds.nextLong();
            Entry<String, String> failure = run.apply(seed);
            // Otherwise a search could not succeed, and would take long.
            assertThat(loader.missed()).as("calls that were to be replaced").isEmpty();
            assertThat(failure == null ? "" : failure.getValue())
                    .as("the failure, if the signature of a replaced call has changed")
                    .doesNotContain(VerifyError.class.getName());
            if (failure != null && failure.getKey().equals(bug.checker().getName())) {
                assertThat(loader.notPlanted())
                        .as("calls that were to be replaced")
                        .isEmpty();
                assertPassesWithoutABug(seed);
                System.out.println(bug + " found by " + failure.getValue());
                return;
            }
            System.out.println(bug + " not found by " + (failure == null ? "seed " + seed : failure.getValue()));
        }
        fail("%s did not find %s in %d seeds", bug.checker().getSimpleName(), bug, MOST_SEEDS);
    }

    private void assertPassesWithoutABug(long seed) {
        if (!PASSED.contains(seed)) {
            assertThat(new PlantedRun(scratch).apply(seed))
                    .as("the same seed without the bug")
                    .isNull();
            PASSED.add(seed);
        }
    }

    private LongStream seedsFor(PlantedBug bug) {
        long quick = QUICK.getOrDefault(bug, 0L);
        long first = Long.getLong("moldau.seed", SeedFamily.of(quick).firstSeed());
        return LongStream.concat(
                LongStream.of(quick),
                LongStream.range(first, first + MOST_SEEDS).filter(seed -> seed != quick && canShow(bug, seed)));
    }

    /// Whether a search should spend time on a seed.
    private boolean canShow(PlantedBug bug, long seed) {
        Scenario scenario = new SimulatedCluster(seed, scratch, null).scenario();
        boolean troubled = scenario.level() > 0 || scenario.family() != Scenario.Family.NEMESIS;
        return switch (bug) {
            case BACKUP_COMPLETE_NOT_HELD -> scenario.transactors() > 0;
            case BACKUP_DATA_BEFORE_OFFSETS -> scenario.members() > 0;
            case MISSED_DELETION_IGNORED -> scenario.level() > 1 && Deletions.hasRequests(seed);
            case NO_FSYNC -> troubled && scenario.syncs();
            case GENERATION_REUSED, COMMIT_OF_OLD_GENERATION -> troubled && scenario.members() > 0;
            case LATE_END_TXN, MARKER_LOST_ON_MOVE -> scenario.level() > 1 && scenario.transactors() > 0;
            case LAST_STABLE_OFFSET_OFF_BY_ONE, FENCING_SKIPPED -> scenario.transactors() > 0;
            case COMPACTION_TAKES_NEWEST -> troubled && scenario.compacts();
            case MARKER_LOST_BY_COMPACTION -> troubled && scenario.compacts() && scenario.transactors() > 0;
            case DUE_RECORD_PASSED_IN_RESCAN -> troubled && WorkQueues.isOrdered(seed) && WorkQueues.delaysFew(seed);
            case SHARE_STATE_NOT_WRITTEN -> troubled && scenario.shareConsumers() > 0;
            case BROKEN_LINK_NOT_REPORTED ->
                !scenario.combined()
                        && scenario.brokers() > 3
                        && scenario.transactors() + scenario.shareConsumers() > 0;
            case FORMER_TIER_APPLIES -> UncleanElections.switchesTier(seed);
            default -> troubled;
        };
    }

    @SuppressWarnings("unchecked")
    private LongFunction<@Nullable Entry<String, String>> run(PlantedClassLoader loader)
            throws ReflectiveOperationException {
        return (LongFunction<@Nullable Entry<String, String>>) loader.loadClass("io.moldau.sim.PlantedRun")
                .getConstructor(Path.class)
                .newInstance(scratch);
    }
}
