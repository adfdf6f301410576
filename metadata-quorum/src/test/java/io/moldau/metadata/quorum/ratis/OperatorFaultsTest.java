package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [OperatorDay]s. `-Dmoldau.long=true` or `-Dmoldau.operator.seeds=N` runs more of them,
/// `-Dmoldau.seed=N` one.
@RunsIn({Part.CI, Part.RAFT})
class OperatorFaultsTest {

    private static final int SHORT_SEEDS = 2;
    private static final int LONG_SEEDS = 60;
    private static final int SEEDS_FOR_A_BUG = 30;

    @TempDir
    Path root;

    static LongStream seeds() {
        Long one = Long.getLong("moldau.seed");
        return one != null
                ? LongStream.of(one)
                : LongStream.range(
                        0,
                        Integer.getInteger(
                                "moldau.operator.seeds", Boolean.getBoolean("moldau.long") ? LONG_SEEDS : SHORT_SEEDS));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingThatWasCommittedIsDestroyed(long seed) throws Exception {
        assertThat(new OperatorDay(root, seed).call()).as("seed %d", seed).isEmpty();
    }

    /// @param firstSeed one that finds it soon
    @ParameterizedTest
    @CsvSource({"EMPTY_VOTER_VOTES, 0, leads without", "CONFIRMS_BEFORE_FSYNC, 14, only the leader has fsynced"})
    void aPlantedBugIsFound(PlantedQuorumBug bug, long firstSeed, String violation) throws Exception {
        ClassLoader loader = bug.loader();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            Optional<String> found = Optional.empty();
            for (long seed = firstSeed; found.isEmpty() && seed < firstSeed + SEEDS_FOR_A_BUG; seed++) {
                found = day(loader, seed).call();
            }
            assertThat(found).as(bug.name()).get().asString().contains(violation);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @SuppressWarnings("unchecked")
    private Callable<Optional<String>> day(ClassLoader loader, long seed) throws ReflectiveOperationException {
        return (Callable<Optional<String>>) loader.loadClass(OperatorDay.class.getName())
                .getConstructor(Path.class, long.class)
                .newInstance(root.resolve("seed-" + seed), seed);
    }
}
