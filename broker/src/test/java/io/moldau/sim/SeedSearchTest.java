package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs fresh seeds of all families for `-Dmoldau.search.minutes`, from a random one or from `-Dmoldau.search.from`.
@RunsIn(Part.SEEDS)
class SeedSearchTest {

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void freshSeedsHold(@TempDir Path scratch) throws Exception {
        long minutes = Long.parseLong(System.getProperty("moldau.search.minutes", "20"));
        assertThat(minutes).as("moldau.search.minutes").isPositive();
        long first = firstSeed();
        System.out.println(
                "simulation: searching with -Dmoldau.search.minutes=" + minutes + " -Dmoldau.search.from=" + first);
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);

        // The nodes' logs would bury the progress. A replay shows them.
        PrintStream logs = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream()));
        try {
            SeedRun.assertHold(scratch, first, _ -> System.nanoTime() - deadlineNanos < 0);
        } finally {
            System.setErr(logs);
        }
    }

    private static long firstSeed() {
        String given = System.getProperty("moldau.search.from");
        long from =
                given == null ? new SplittableRandom().nextLong(1_000 * SeedFamily.FIRST_MIXED) : Long.parseLong(given);
        assertThat(from).as("moldau.search.from").isNotNegative();
        // Consecutive small seeds are all of one family.
        return from < SeedFamily.FIRST_MIXED ? SeedFamily.FIRST_MIXED + from : from;
    }
}
