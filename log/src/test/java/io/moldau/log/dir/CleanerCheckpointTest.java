package io.moldau.log.dir;

import static io.moldau.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.FutureLog;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// An offset that is too high in `cleaner-offset-checkpoint` lets compaction drop a tombstone and keep its key.
@StagesFaults
class CleanerCheckpointTest {

    private static final Path FIRST = Path.of("/first");
    private static final Path SECOND = Path.of("/second");
    private static final TopicPartition NAME = PARTITION.topicPartition();
    private static final TopicIdPartition CREATED_AGAIN = new TopicIdPartition(new Uuid(8, 8), NAME);
    private static final LogConfig COMPACTED = LogConfig.DEFAULTS.toBuilder()
            .compact(true)
            .minCleanableDirtyRatio(0)
            .build();

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));

    /// Writes of this file get no descriptor.
    private @Nullable Path refused;

    private LogDirs dirs;
    private final PartitionLog log;

    CleanerCheckpointTest() throws IOException {
        dirs = open();
        log = filled(PARTITION, FIRST);
        log.roll();
        dirs.cleaner().cleanNext(new CleanerConfig(1 << 12, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
        assertThat(log.cleanedUpTo()).isEqualTo(10);
    }

    @Test
    void aTruncationThatIsRepeatedWritesTheFile() throws IOException {
        refused = FIRST.resolve(CleanerCheckpoint.FILE_NAME);
        assertThatThrownBy(() -> log.truncateTo(5)).isInstanceOf(ApiException.class);
        refused = null;

        log.truncateTo(5);
        filled(PARTITION, FIRST);

        assertThat(cleanedUpToAfterRestart(PARTITION)).isEqualTo(5);
    }

    @Test
    void aDeletionThatIsRepeatedWritesTheFile() throws IOException {
        refused = FIRST.resolve(CleanerCheckpoint.FILE_NAME);
        assertThatThrownBy(() -> dirs.delete(NAME)).isInstanceOf(ApiException.class);
        refused = null;

        dirs.delete(NAME);
        filled(CREATED_AGAIN, FIRST);

        assertThat(cleanedUpToAfterRestart(CREATED_AGAIN)).isEqualTo(-1);
    }

    @Test
    void theOffsetOfAPartitionThatIsNotThereIsRemovedAtTheStart() throws IOException {
        dirs.close();
        var other = new TopicIdPartition(new Uuid(9, 9), new TopicPartition("other", 0));
        OffsetCheckpoint.write(disk, FIRST.resolve(CleanerCheckpoint.FILE_NAME), Map.of(other.topicPartition(), 5L));
        dirs = open();

        filled(other, FIRST);

        assertThat(cleanedUpToAfterRestart(other)).isEqualTo(-1);
    }

    @Test
    void aCancelledMoveLeavesNoOffsetInItsTarget() throws IOException {
        FutureLog copy = preparedMove();
        refused = SECOND.resolve(CleanerCheckpoint.FILE_NAME);
        assertThatThrownBy(() -> dirs.moves().finish(copy)).isInstanceOf(ApiException.class);
        refused = null;
        dirs.moves().cancel(NAME);
        dirs.delete(NAME);

        assertThat(filled(CREATED_AGAIN, SECOND).cleanedUpTo()).isEqualTo(-1);
        assertThat(cleanedUpToAfterRestart(CREATED_AGAIN)).isEqualTo(-1);
    }

    @Test
    void aMoveThatCannotWriteItsSourcesFileLeavesNoOffsetToTheNextLogThere() throws IOException {
        FutureLog copy = preparedMove();
        refused = FIRST.resolve(CleanerCheckpoint.FILE_NAME);
        assertThat(dirs.moves().finish(copy)).isTrue();
        refused = null;
        dirs.delete(NAME);

        assertThat(filled(CREATED_AGAIN, FIRST).logDir()).isEqualTo(FIRST);

        assertThat(cleanedUpToAfterRestart(CREATED_AGAIN)).isEqualTo(-1);
    }

    @Test
    void aDiskThatRunsFullInAMoveOrDeletionStaysOnlineAndLosesNothing() throws IOException {
        int failures = 0;
        // The disk runs full at every write in turn.
        for (int free = 0; free < 1_500; free += 20) {
            var machine = new CleanerCheckpointTest();
            FutureLog copy = machine.preparedMove();
            failures += machine.failuresWith(free, () -> machine.dirs.moves().finish(copy));
            machine.dirs.moves().cancel(NAME);
            failures += machine.failuresWith(free, () -> machine.dirs.trash().add(NAME));
            machine.dirs.trash().add(NAME);
            machine.filled(CREATED_AGAIN, FIRST);

            assertThat(machine.cleanedUpToAfterRestart(CREATED_AGAIN)).isEqualTo(-1);
            assertThat(machine.dirs.missingFolders()).isEmpty();
            machine.dirs.delete(NAME);
            assertThat(LogFixture.records(machine.dirs.getOrCreate(PARTITION, COMPACTED)))
                    .hasSize(10);
        }
        assertThat(failures).isBetween(2, 140);
    }

    @Test
    void aRepairThatIsRepeatedOnAFullDiskLowersTheOffset() throws IOException {
        for (int free = 0; free < 1_000; free += 20) {
            new CleanerCheckpointTest().repairWith(free);
        }
    }

    private void repairWith(int freeBytes) throws IOException {
        Path segment = SegmentFiles.path(log.directory(), 0, SegmentFiles.LOG);
        ByteBuffer intact = ByteBuffer.wrap(disk.readAll(segment));
        intact.limit(RecordBatch.at(intact).sizeInBytes());
        disk.flipTwoBits(segment, RecordBatch.HEADER_SIZE);
        dirs.scrubber().scrubNext(CleaningPace.UNBOUNDED, 1);
        assertThat(log.damages()).hasSize(1);
        Runnable repair = () -> dirs.scrubber().mendNext((_, _, _) -> intact.duplicate(), CleaningPace.UNBOUNDED);
        failuresWith(freeBytes, repair);
        time.advanceMillis(60_000);

        repair.run();

        assertThat(log.damages()).isEmpty();
        disk.killProcess();
        assertThat(open().getOrCreate(PARTITION, COMPACTED).cleanedUpTo()).isZero();
    }

    private int failuresWith(int freeBytes, Runnable step) {
        disk.capacity(Integer.MAX_VALUE);
        disk.capacity(Integer.MAX_VALUE - disk.usableBytes(FIRST) + freeBytes);
        try {
            step.run();
            return 0;
        } catch (ApiException full) {
            return 1;
        } finally {
            disk.capacity(Long.MAX_VALUE);
            assertThat(dirs.directories()).allMatch(LogDirState.Online.class::isInstance);
        }
    }

    private FutureLog preparedMove() {
        FutureLog copy = Objects.requireNonNull(dirs.moves().begin(log, SECOND));
        copy.step(1 << 20, ByteBuffer.allocate(1 << 12));
        copy.prepare();
        return copy;
    }

    private PartitionLog filled(TopicIdPartition partition, Path directory) {
        dirs.prefer(partition.topicPartition(), directory);
        PartitionLog filled = dirs.getOrCreate(partition, COMPACTED);
        for (byte key = 0; key < 10; key++) {
            ByteBuffer batch = new BatchBuilder()
                    .append(time.milliseconds(), new byte[] {key}, new byte[1])
                    .build();
            filled.appendAsLeader(batch, LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
        }
        filled.setHighWatermark(filled.logEndOffset());
        return filled;
    }

    private long cleanedUpToAfterRestart(TopicIdPartition partition) throws IOException {
        dirs.close();
        dirs = open();
        return dirs.getOrCreate(partition, COMPACTED).cleanedUpTo();
    }

    private LogDirs open() throws IOException {
        var storage = (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (method.getName().equals("replace") && arguments[0].equals(refused)) {
                        throw new OutOfDescriptorsException((Path) arguments[0], null);
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
        return LogDirs.open(
                List.of(FIRST, SECOND), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }
}
