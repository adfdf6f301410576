package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The steps in the life of a stored batch take memory that does not grow with its size.
class LargeBatchesTest {
    private static final int RECORD_BYTES = 6 << 20;
    private static final LogConfig CONFIG = LogConfig.DEFAULTS.toBuilder()
            .maxMessageBytes(100 << 20)
            .compact(true)
            .minCleanableDirtyRatio(0.01)
            .build();

    @TempDir
    Path directory;

    private final MockTime time = new MockTime();
    private final byte[] value = new byte[RECORD_BYTES];
    private LogFixture fixture;

    @BeforeEach
    void open() {
        fixture = new LogFixture(new NioLogStorage(), directory, time).config(CONFIG);
        var random = new Random(1);
        for (int i = 0; i < value.length; i += 16) {
            value[i] = (byte) random.nextInt();
        }
    }

    @AfterEach
    void close() {
        fixture.dirs().close();
    }

    private void appendLargeBatch(Compression codec) {
        byte[] longKey = Arrays.copyOf(value, 40_000);
        var batch = new BatchBuilder()
                .compression(codec)
                .append(time.milliseconds(), longKey, value)
                .append(time.milliseconds() + 1, new byte[1], value)
                .append(time.milliseconds() + 2, longKey, new byte[1])
                .build();
        assertThat(fixture.append(batch)).isInstanceOf(AppendOutcome.Appended.class);
    }

    /// Heap allocated by this thread, plus the growth of direct memory.
    private static long memoryOf(Runnable work) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        long before = threads.getCurrentThreadAllocatedBytes() + direct.getMemoryUsed();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() + direct.getMemoryUsed() - before;
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void lookUpAndCompactionStream(Compression codec) {
        appendLargeBatch(codec);
        var log = fixture.log();
        var expected = new TimestampAndOffset(time.milliseconds() + 2, 2, LogFixture.EPOCH);
        assertThat(log.offsetForTimestamp(time.milliseconds() + 2, 3)).isEqualTo(expected);
        assertThat(memoryOf(() -> log.offsetForTimestamp(time.milliseconds() + 2, 3)))
                .isLessThan(1 << 20);

        log.roll();
        log.setHighWatermark(3);
        assertThat(memoryOf(() -> fixture.dirs().cleaner().cleanNext(CleanerConfig.DEFAULTS, CleaningPace.UNBOUNDED)))
                .isLessThan(RECORD_BYTES);
        var left = LogFixture.records(log);
        assertThat(left).extracting(it -> it.offset()).containsExactly(1L, 2L);
        assertThat(ByteBuffer.wrap(value).equals(left.getFirst().value())).isTrue();
    }

    @Test
    void compactionCopiesALargeBatchThatStays() {
        fixture.append(BadBatches.valid(Compression.NONE, time.milliseconds()));
        fixture.append(new BatchBuilder()
                .append(time.milliseconds(), new byte[] {'a'}, value)
                .build());
        fixture.log().roll();
        fixture.log().setHighWatermark(2);
        fixture.dirs().cleaner().cleanNext(CleanerConfig.DEFAULTS, CleaningPace.UNBOUNDED);
        var left = LogFixture.records(fixture.log());
        assertThat(left).hasSize(1);
        assertThat(ByteBuffer.wrap(value).equals(left.getFirst().value())).isTrue();
    }

    @Test
    void recoveryStreams() {
        var storage = new SimulatedStorage(time, new Random(1));
        fixture.dirs().close();
        fixture = new LogFixture(storage, Path.of("/logs"), time).config(CONFIG);
        appendLargeBatch(Compression.NONE);
        storage.killProcess();
        var recovered = new long[1];
        // Recovery has threads of its own, so this sees its direct buffers only.
        assertThat(memoryOf(() -> recovered[0] = fixture.reopen().logEndOffset()))
                .isLessThan(RECORD_BYTES);
        assertThat(recovered[0]).isEqualTo(3);
    }
}
