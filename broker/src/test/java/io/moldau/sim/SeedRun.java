package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/// Runs consecutive seeds on several threads, and prints progress and each failure as it happens. Thread-safe.
final class SeedRun {
    static final int THREADS = 2;

    private static final int PROGRESS_SEEDS = 25;

    private final Path scratch;
    private final AtomicLong next;
    private final Set<String> happened = ConcurrentHashMap.newKeySet();
    private final Map<SeedFamily, Long> doneByFamily = new EnumMap<>(SeedFamily.class);
    private final Map<Long, String> failures = new TreeMap<>();
    private final long startNanos = System.nanoTime();
    private long done;

    private SeedRun(Path scratch, long first) {
        this.scratch = scratch;
        this.next = new AtomicLong(first);
    }

    /// @param wanted the run ends at the first seed that is not
    /// @return the kinds of events that happened
    static Set<String> assertHold(Path scratch, long first, LongPredicate wanted)
            throws InterruptedException, ExecutionException {
        var run = new SeedRun(scratch, first);
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            for (var result :
                    threads.invokeAll(Collections.nCopies(THREADS, Executors.callable(() -> run.work(wanted))))) {
                result.get();
            }
        }
        run.printProgress();
        assertThat(run.failures).as("failed seeds").isEmpty();
        return run.happened;
    }

    private void work(LongPredicate wanted) {
        for (long seed = next.getAndIncrement();
                wanted.test(seed) && !Thread.currentThread().isInterrupted();
                seed = next.getAndIncrement()) {
            try {
                var cluster = new SimulatedCluster(seed, scratch, null);
                cluster.run();
                happened.addAll(cluster.log().kinds());
            } catch (RuntimeException | AssertionError failure) {
                failed(seed, failure);
            }
            count(seed);
        }
    }

    private synchronized void failed(long seed, Throwable failure) {
        String summary = failure.toString().lines().findFirst().orElseThrow() + "\n  replay: " + Replay.command(seed);
        System.out.println("simulation: FAILED in " + SeedFamily.describe(seed) + ": " + summary);
        if (failures.isEmpty()) {
            // The events of one failure are hundreds of lines.
            failure.printStackTrace(System.out);
        }
        failures.put(seed, summary + "\n");
    }

    private synchronized void count(long seed) {
        doneByFamily.merge(SeedFamily.of(seed), 1L, Long::sum);
        if (++done % PROGRESS_SEEDS == 0) {
            printProgress();
        }
    }

    private synchronized void printProgress() {
        System.out.println("simulation: " + done + " seeds in " + (System.nanoTime() - startNanos) / 1_000_000_000
                + " s, " + failures.size() + " failed " + doneByFamily);
    }
}
