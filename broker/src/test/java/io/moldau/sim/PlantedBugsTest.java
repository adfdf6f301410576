package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The simulation is worth something only if it finds what it is there to find: each planted bug, within 2,000 seeds.
class PlantedBugsTest {

    private static final int MOST_SEEDS = 2_000;

    /// Seeds that found a bug lately are tried first, then the others of their family.
    private static final Map<PlantedBug, Long> QUICK = Map.ofEntries(
            Map.entry(PlantedBug.BACKUP_COMPLETE_NOT_HELD, Backups.FIRST_SEED + 6),
            Map.entry(PlantedBug.BACKUP_DATA_BEFORE_OFFSETS, Backups.FIRST_SEED + 49),
            Map.entry(PlantedBug.NO_FSYNC, 17L),
            Map.entry(PlantedBug.DELAYED_RECORDS_FORGOTTEN, WorkQueues.FIRST_SEED),
            Map.entry(PlantedBug.TIER_COMMIT_UNFENCED, Tiering.FIRST_SEED + 84),
            Map.entry(PlantedBug.LOCAL_DELETION_BEFORE_COMMIT, Tiering.FIRST_SEED),
            Map.entry(PlantedBug.FORGET_PARTITION_EPOCH, Ambush.LATE_SHRINK + 2),
            Map.entry(PlantedBug.SKIP_BROKER_EPOCH, Ambush.LATE_EXPANSION),
            Map.entry(PlantedBug.ACK_WITH_STALE_ISR, Ambush.LATE_SHRINK),
            Map.entry(PlantedBug.DEDUPE_WINDOW_OF_ONE, 1L),
            Map.entry(PlantedBug.COORDINATOR_SERVES_UNLOADED, 2L),
            Map.entry(PlantedBug.GENERATION_REUSED, 7L),
            Map.entry(PlantedBug.COMMIT_OF_OLD_GENERATION, 7L),
            Map.entry(PlantedBug.LATE_END_TXN, 34L),
            Map.entry(PlantedBug.MARKER_LOST_ON_MOVE, 33L),
            Map.entry(PlantedBug.LAST_STABLE_OFFSET_OFF_BY_ONE, 1L),
            Map.entry(PlantedBug.FENCING_SKIPPED, 2L),
            Map.entry(PlantedBug.SHARE_STATE_NOT_WRITTEN, 1L),
            Map.entry(PlantedBug.COMPACTION_TAKES_NEWEST, 12L),
            Map.entry(PlantedBug.MARKER_LOST_BY_COMPACTION, 87L),
            Map.entry(PlantedBug.EMPTY_LAST_LEADER_ELECTED, Operator.FIRST_SEED + 9),
            Map.entry(PlantedBug.UNKNOWN_LOGS_DELETED, Operator.FIRST_SEED + 4),
            Map.entry(PlantedBug.RETENTION_BEFORE_SETTINGS, Operator.FIRST_SEED + 35));

    @TempDir
    Path scratch;

    @ParameterizedTest
    @EnumSource(PlantedBug.class)
    void isFound(PlantedBug bug) throws Exception {
        var loader = new PlantedClassLoader(bug);
        LongFunction<@Nullable String> run = run(loader);
        long quick = QUICK.getOrDefault(bug, 0L);
        long seed = quick;
        String found = run.apply(seed);
        long next = Long.getLong(
                "moldau.seed",
                Tiering.isIn(quick)
                        ? Tiering.FIRST_SEED
                        : Backups.isIn(quick)
                                ? Backups.FIRST_SEED
                                : WorkQueues.isIn(quick)
                                        ? WorkQueues.FIRST_SEED
                                        : Scenario.Family.of(quick).firstSeed());
        for (long end = next + MOST_SEEDS; found == null && next < end; next++) {
            // Otherwise a search could not succeed, and would take long.
            assertThat(loader.missed()).as("calls that were to be replaced").isEmpty();
            if (next != quick && canShow(bug, new SimulatedCluster(next, scratch, null).scenario())) {
                seed = next;
                found = run.apply(seed);
            }
        }

        assertThat(loader.notPlanted()).as("calls that were to be replaced").isEmpty();
        assertThat(found).as("%s was not found with %d seeds", bug, MOST_SEEDS).isNotNull();
        if (seed != quick || Boolean.getBoolean("moldau.long")) {
            assertThat(new PlantedRun(scratch).apply(seed))
                    .as("the same seed without the bug")
                    .isNull();
        }
        System.out.println(bug + " found by " + found.lines().findFirst().orElseThrow());
    }

    /// Whether a search should spend time on a seed.
    private static boolean canShow(PlantedBug bug, Scenario scenario) {
        boolean troubled = scenario.level() > 0 || scenario.family() != Scenario.Family.NEMESIS;
        return switch (bug) {
            case BACKUP_COMPLETE_NOT_HELD -> scenario.transactors() > 0;
            case BACKUP_DATA_BEFORE_OFFSETS -> scenario.members() > 0;
            case NO_FSYNC -> troubled && scenario.syncs();
            case GENERATION_REUSED, COMMIT_OF_OLD_GENERATION -> troubled && scenario.members() > 0;
            case LATE_END_TXN, MARKER_LOST_ON_MOVE -> scenario.level() > 1 && scenario.transactors() > 0;
            case LAST_STABLE_OFFSET_OFF_BY_ONE, FENCING_SKIPPED -> scenario.transactors() > 0;
            case COMPACTION_TAKES_NEWEST -> troubled && scenario.compacts();
            case MARKER_LOST_BY_COMPACTION -> troubled && scenario.compacts() && scenario.transactors() > 0;
            case SHARE_STATE_NOT_WRITTEN -> troubled && scenario.shareConsumers() > 0;
            default -> troubled;
        };
    }

    @SuppressWarnings("unchecked")
    private LongFunction<@Nullable String> run(PlantedClassLoader loader) throws ReflectiveOperationException {
        return (LongFunction<@Nullable String>) loader.loadClass("io.moldau.sim.PlantedRun")
                .getConstructor(Path.class)
                .newInstance(scratch);
    }
}
