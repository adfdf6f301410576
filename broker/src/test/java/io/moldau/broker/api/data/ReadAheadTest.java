package io.moldau.broker.api.data;

import static io.moldau.broker.api.data.ReadAhead.WINDOW_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.LogSlice;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A real segment of some windows, and readers that work when they are told to.
@EnabledOnOs(OS.LINUX)
class ReadAheadTest {

    private static final int REGION_BYTES = 100_000;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ReadAhead readAhead = new ReadAhead(tasks::add);
    private LogDirs dirs;
    private PartitionLog log;
    private LogSlice first;
    private boolean toldCold;

    @BeforeEach
    void fill(@TempDir Path folder) throws Exception {
        var time = new MockTime();
        dirs = LogDirs.open(
                List.of(folder), new NioLogStorage(), time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        log = dirs.getOrCreate(new TopicIdPartition(new Uuid(1, 2), new TopicPartition("old", 0)), LogConfig.DEFAULTS);
        while (log.view().sizeInBytes() < 3L * WINDOW_BYTES) {
            var batch = new BatchBuilder()
                    .append(time.milliseconds(), null, new byte[500_000])
                    .build();
            log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
        }
        first = ((ReadOutcome.Slice) log.read(0, REGION_BYTES, Long.MAX_VALUE, true)).records();
    }

    @AfterEach
    void nothingKeepsTheFileOpen() {
        load();
        var channel = first.channel();
        first.release();
        dirs.close();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void nothingIsDoneForWhatIsCached() {
        for (long position = 0; position < log.view().sizeInBytes(); position += REGION_BYTES) {
            assertThat(prepare(position, 1)).isNull();
        }
        assertThat(tasks).isEmpty();
    }

    @Test
    void anAnswerWaitsForItsOwnWindowAndTheNextIsLoadedBehindIt() throws Exception {
        evict();
        var awaited = prepare(0, 1);
        assertThat(awaited).isNotDone();
        assertThat(prepare(0, 1)).as("of a second consumer").isSameAs(awaited);
        assertThat(tasks).hasSize(1);

        tasks.remove().run();
        assertThat(awaited).isCompleted();
        assertThat(first.isCachedBefore(WINDOW_BYTES)).isTrue();
        assertThat(prepare(REGION_BYTES, 1)).isNull();
        assertThat(prepare(WINDOW_BYTES - 1, 1))
                .as("of who is faster than the disk")
                .isNotDone();

        load();
        assertThat(prepare(WINDOW_BYTES - 1, 1)).isNull();
        assertThat(first.isCachedBefore(3L * WINDOW_BYTES)).isTrue();
        assertThat(toldCold).isFalse();
    }

    @Test
    void nothingIsLoadedAheadForAConsumerOfManyPartitions() throws Exception {
        evict();
        assertThat(readAhead.continueAfter(first, ReadAhead.MOST_PARTITIONS + 1))
                .isTrue();
        var awaited = prepare(0, ReadAhead.MOST_PARTITIONS + 1);
        tasks.remove().run();
        assertThat(awaited).isCompleted();
        assertThat(tasks).isEmpty();
        assertThat(toldCold).isTrue();
    }

    @Test
    void readsStayOffTheEventLoopUntilTheirWindowIsLoaded() throws Exception {
        evict();
        assertThat(readAhead.continueAfter(first, ReadAhead.MOST_PARTITIONS)).isTrue();
        assertThat(tasks).hasSize(1);

        load();

        assertThat(first.isCachedBefore(2L * WINDOW_BYTES)).isTrue();
        assertThat(readAhead.continueAfter(first, ReadAhead.MOST_PARTITIONS)).isFalse();
        assertThat(tasks).isEmpty();
    }

    @Test
    void aLogThatIsCutMeanwhileEndsTheWaitAndStaysCut() throws Exception {
        evict();
        var awaited = prepare(0, 1);
        log.truncateTo(1);
        load();
        assertThat(awaited).isCompleted();
        assertThat(first.channel().size()).isEqualTo(first.sizeInBytes());
    }

    private @Nullable CompletableFuture<?> prepare(long position, int partitions) {
        LogSlice region = first.ofSameSegment(position, position + REGION_BYTES);
        try {
            return readAhead.prepare(region, partitions, () -> toldCold = true);
        } finally {
            region.release();
        }
    }

    private void load() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void evict() throws Exception {
        log.flush();
        ColdReadsTest.evict(log.directory().resolve("0".repeat(20) + ".log"));
        assumeFalse(
                first.channel()
                        .map(FileChannel.MapMode.READ_ONLY, WINDOW_BYTES - 1, 1)
                        .isLoaded(),
                "this file system keeps its files in memory");
    }
}
