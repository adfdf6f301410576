package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.log.FutureLog;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The descriptors run out at each point of a change, and another thread takes every one that the log closes.
@StagesFaults
class DescriptorReserveTest {

    private static final int PLENTY = 1_000_000;
    private static final Path FIRST = Path.of("/first");
    private static final Path SECOND = Path.of("/second");

    enum Change {
        TRUNCATE,
        TRUNCATE_ALL,
        RESTART,
        APPEND_BEFORE_START,
        COMPACT,
        MOVE,
        TRASH,
        DELETE
    }

    private int free = PLENTY;
    private final MockTime time = new MockTime();
    private final OpenFiles files = new OpenFiles(
            new DescriptorBudget(100, 0),
            Runnable::run,
            Duration.ZERO,
            new DescriptorReserve(DescriptorReserve.SIZE, this::takeDescriptor));
    private final LogStorage disk =
            ScarceDescriptors.through(files, new SimulatedStorage(time, new Random(1)), this::takeDescriptor);

    private Closeable takeDescriptor() throws IOException {
        if (free == 0) {
            throw new FileSystemException("file", null, "Too many open files");
        }
        free--;
        return () -> free++;
    }

    @ParameterizedTest
    @CsvSource({
        "TRUNCATE, 3",
        "TRUNCATE_ALL, 0",
        "RESTART, 0",
        "APPEND_BEFORE_START, 1",
        "COMPACT, 4",
        "MOVE, 7",
        "TRASH, 6",
        "DELETE, 0"
    })
    void aChangeIsCompletedOrCanBeRepeated(Change change, int batchesLeft) throws IOException {
        for (int available = 0; available < 30; available++) {
            assertThat(new DescriptorReserveTest().batchesAfter(change, available))
                    .as("with %d descriptors", available)
                    .isEqualTo(batchesLeft);
        }
    }

    @Test
    void theReserveIsOnlyForChangesAndIsRefilledBeforeTheNext() throws IOException {
        free = 0;
        assertThatThrownBy(() -> disk.list(FIRST)).isInstanceOf(OutOfDescriptorsException.class);
        for (int i = 0; i < DescriptorReserve.SIZE; i++) {
            DescriptorReserve.runWith(() -> disk.list(FIRST));
        }
        assertThatThrownBy(() -> DescriptorReserve.runWith(() -> disk.list(FIRST)))
                .isInstanceOf(OutOfDescriptorsException.class);

        free = DescriptorReserve.SIZE;
        assertThatThrownBy(() -> disk.probe(FIRST)).isInstanceOf(OutOfDescriptorsException.class);
        free = 1;
        disk.probe(FIRST);
        DescriptorReserve.runWith(() -> disk.list(FIRST));
    }

    private int batchesAfter(Change change, int available) throws IOException {
        try (LogDirs dirs = open()) {
            dirs.prefer(LogFixture.PARTITION.topicPartition(), FIRST);
            PartitionLog log = dirs.getOrCreate(LogFixture.PARTITION, LogConfig.DEFAULTS);
            for (int i = 0; i < 6; i++) {
                append(log, 2L * i, 1);
                if (i % 2 == 1) {
                    log.roll();
                }
            }
            Runnable step = prepare(change, dirs, log);
            var segments = disk.list(log.directory()).stream()
                    .filter(name -> name.endsWith(".log"))
                    .toList();
            free = available;
            try {
                step.run();
            } catch (ApiException e) {
                assertThat(e).hasCauseInstanceOf(OutOfDescriptorsException.class);
                free = PLENTY;
                assertThat(disk.list(log.directory())).containsAll(segments);
                step.run();
            }
            free = PLENTY;
            assertThat(dirs.directories()).allMatch(LogDirState.Online.class::isInstance);
        }
        try (LogDirs dirs = open()) {
            return LogFixture.batches(dirs.getOrCreate(LogFixture.PARTITION, LogConfig.DEFAULTS))
                    .size();
        }
    }

    private Runnable prepare(Change change, LogDirs dirs, PartitionLog log) throws IOException {
        return switch (change) {
            case TRUNCATE -> () -> log.truncateTo(6);
            case TRUNCATE_ALL -> () -> log.truncateTo(0);
            case RESTART -> () -> log.truncateFullyAndStartAt(21);
            case APPEND_BEFORE_START -> {
                log.truncateFullyAndStartAt(21);
                yield () -> append(log, 20, 1);
            }
            case COMPACT -> {
                // A start accepts an empty segment only below the log start.
                log.setHighWatermark(4);
                log.advanceLogStartOffset(4);
                var pinned = Objects.requireNonNull(log.pinSegments());
                var empty = log.createCleaned(0);
                yield () -> assertThat(log.replace(pinned, pinned.segments().subList(0, 1), empty))
                        .isTrue();
            }
            case MOVE -> {
                FutureLog copy = Objects.requireNonNull(dirs.moves().begin(log, SECOND));
                copy.step(1 << 20, ByteBuffer.allocate(1 << 10));
                copy.prepare();
                append(log, 12, 1 << 20);
                copy.step(2 << 20, ByteBuffer.allocate(1 << 20));
                // Takes a producer snapshot, which the last step has to read.
                dirs.checkpoint();
                yield () -> assertThat(dirs.moves().finish(copy)).isTrue();
            }
            case TRASH -> () -> dirs.trash().add(log.topicPartition());
            case DELETE -> () -> dirs.delete(log.topicPartition());
        };
    }

    private void append(PartitionLog log, long offset, int valueBytes) {
        log.appendAsFollower(new BatchBuilder()
                .baseOffset(offset)
                .partitionLeaderEpoch(LogFixture.EPOCH)
                .producer(7, (short) 0, (int) offset)
                .append(time.milliseconds(), new byte[1], new byte[1])
                .append(time.milliseconds(), new byte[1], new byte[valueBytes])
                .build());
    }

    private LogDirs open() throws IOException {
        return LogDirs.open(List.of(FIRST, SECOND), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }
}
