package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uploads and the check for orphans, when leaders still upload a backlog at the deadline of a simulation.
@RunsIn({Part.CI, Part.SIMULATION})
@SuppressWarnings("NullAway.Init") // Set before each test.
class TieringTest {
    private static final String QUOTA = "remote.log.manager.copy.max.bytes.per.second";

    /// No broker deletes it, so the simulation goes on while it is there.
    private static final String STRAY = "stray";

    @TempDir
    Path scratch;

    private SimulatedCluster cluster;
    private long deadlineMs;

    @BeforeEach
    void holdBackUploads() {
        cluster = LongStream.iterate(Tiering.FIRST_SEED, seed -> seed + 1)
                .mapToObj(seed -> new SimulatedCluster(seed, scratch, null))
                .filter(it -> it.scenario().level() == 0)
                .findFirst()
                .orElseThrow();
        long troubleEndMs = TimeUnit.SECONDS.toMillis(cluster.faultSeconds());
        deadlineMs = troubleEndMs + TimeUnit.SECONDS.toMillis(cluster.timeouts().recoverySeconds());
        at(1_000, () -> cluster.admin().setOfBrokers(QUOTA, "1"));
        at(troubleEndMs + 1, () -> store().put(STRAY, ObjectContent.of(new byte[1])));
    }

    @Test
    void theGarbageOfRecentUploadsGetsItsDeleteDelay() {
        at(deadlineMs - 500, () -> cluster.admin().setOfBrokers(QUOTA, "1000000000"));
        at(deadlineMs - 100, () -> store().delete(List.of(STRAY)));

        cluster.run();

        assertThat(nowMs()).isGreaterThan(deadlineMs);
    }

    @Test
    void onlyABacklogIsUploadedWithSeveralThreads() {
        var threads = new ArrayList<Integer>();
        at(deadlineMs - 500, () -> {
            store().onPut((key, content) -> {
                if (key.endsWith(".log")) {
                    threads.add(content.maxReaders());
                }
            });
            cluster.admin().setOfBrokers(QUOTA, "1000000000");
        });
        at(deadlineMs - 100, () -> store().delete(List.of(STRAY)));

        cluster.run();

        assertThat(threads).contains(4).endsWith(1);
    }

    @Test
    void uploadsDoNotExcuseAnOrphan() {
        String segmentEachSecond = String.valueOf(cluster.scenario().segmentBytes());
        at(deadlineMs - 2_000, () -> cluster.admin().setOfBrokers(QUOTA, segmentEachSecond));

        assertThatThrownBy(cluster::run).hasMessageContaining("the store keeps the orphan " + STRAY);

        assertThat(nowMs()).isBetween(deadlineMs + 1_000, deadlineMs + 6_000);
        assertThat(Objects.requireNonNull(cluster.tiering()).hasJustUploaded()).isTrue();
    }

    private interface Action {
        void run() throws StoreException;
    }

    private void at(long timeMs, Action action) {
        cluster.scheduler().after(TimeUnit.MILLISECONDS.toNanos(timeMs), null, "test", () -> {
            try {
                action.run();
            } catch (StoreException e) {
                throw new AssertionError(e);
            }
        });
    }

    private SimulatedStore store() {
        return cluster.store(Tiering.URL);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(cluster.scheduler().now());
    }
}
