package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.FutureLog;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Reads and background work reach a partition's files by name without the log's lock. If the directory is renamed
/// meanwhile,
/// the missing name is not a disk failure. The rename is tried before each of the work's file operations.
@RunsIn(Part.CI)
class DeletionRacesTest {

    private static final List<Path> DISKS = List.of(Path.of("/first"), Path.of("/second"));
    private static final TopicIdPartition PARTITION =
            new TopicIdPartition(new Uuid(1, 2), new TopicPartition("topic", 0));

    enum Work {
        FLUSH,
        FLUSH_RECORDS,
        MAINTENANCE,
        COMPACTION,
        SCRUB,
        READ,
        TIME_LOOKUP,
        COPY
    }

    enum Rename {
        DELETE,
        SET_ASIDE,
        MOVE
    }

    static Stream<Arguments> races() {
        return Arrays.stream(Work.values())
                .flatMap(work -> Arrays.stream(Rename.values())
                        // A log has one move at a time.
                        .filter(rename -> work != Work.COPY || rename != Rename.MOVE)
                        .map(rename -> Arguments.of(work, rename)));
    }

    @ParameterizedTest
    @MethodSource("races")
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void noLogDirectoryGoesOffline(Work work, Rename rename) throws Exception {
        int operation = 0;
        while (new Race(work, rename, operation).run()) {
            operation++;
        }
        assertThat(operation).as("file operations of the work").isPositive();
    }

    @Test
    void aClosedLogIsNotReportedAsDeleted() throws IOException {
        var race = new Race(Work.READ, Rename.DELETE, 0);
        var batch = new BatchBuilder().append(race.time.milliseconds(), new byte[1], new byte[20]);
        race.log.appendAsLeader(batch.build(), 1, AppendOrigin.CLIENT, race.time.milliseconds());
        race.log.close();

        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> race.log.read(0, 100, 1, true))
                .extracting(ApiException::error)
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    private static final class Race {
        private final MockTime time = new MockTime();
        private final Thread worker = Thread.currentThread();
        private final Work work;
        private final int operation;
        private final FutureTask<Object> renaming;
        private final LogDirs dirs;
        private final PartitionLog log;
        private final List<Throwable> failures = new CopyOnWriteArrayList<>();
        private int untilRename = -1;

        Race(Work work, Rename rename, int operation) throws IOException {
            this.work = work;
            this.operation = operation;
            renaming = new FutureTask<>(() -> rename(rename), rename);
            var storage = watched(LogStorage.class, new SimulatedStorage(time, new Random(1)));
            dirs = LogDirs.open(DISKS, storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
            dirs.onOffline(offline -> failures.add(offline.cause()));
            var config = LogConfig.DEFAULTS.toBuilder().segmentBytes(300).compact(work == Work.COMPACTION);
            log = dirs.getOrCreate(
                    PARTITION, config.retentionMs(1).fileDeleteDelayMs(0).build());
        }

        /// @return false if the work has fewer file operations
        boolean run() throws Exception {
            for (int i = 0; i < 10; i++) {
                var batch = new BatchBuilder().append(time.milliseconds(), new byte[1], new byte[20]);
                log.appendAsLeader(batch.build(), 1, AppendOrigin.CLIENT, time.milliseconds());
            }
            log.setHighWatermark(10);
            if (work == Work.SCRUB || work == Work.READ || work == Work.TIME_LOOKUP) {
                log.flush();
            }
            untilRename = operation;
            var refusals = new ArrayList<ApiException>();
            try {
                work();
            } catch (ApiException e) {
                refusals.add(e);
            } catch (RuntimeException e) {
                failures.add(e);
            }
            boolean raced = untilRename < 0;
            if (raced) {
                renaming.get();
            } else {
                assertThat(refusals).isEmpty();
            }
            assertThat(failures).as("rename before operation %d", operation).isEmpty();
            return raced;
        }

        private void work() {
            switch (work) {
                case FLUSH -> log.flush();
                case FLUSH_RECORDS -> log.flushRecords();
                case MAINTENANCE -> {
                    dirs.runMaintenance(time.milliseconds() + 3_600_000);
                    dirs.runMaintenance(time.milliseconds() + 7_200_000);
                }
                case COMPACTION ->
                    dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
                case SCRUB -> dirs.scrubber().scrubNext(CleaningPace.UNBOUNDED, 0);
                case READ -> {
                    for (int offset = 0; offset < 10; offset++) {
                        if (log.read(offset, 100, 10, true) instanceof ReadOutcome.Slice(var slice)) {
                            log.abortedTransactions(slice, offset, 10);
                            slice.release();
                        }
                    }
                }
                case TIME_LOOKUP -> {
                    // It may be refused, but must not miss the record.
                    assertThat(log.offsetForTimestamp(time.milliseconds(), 10)).isNotNull();
                    assertThat(log.maxTimestamp()).isNotNull();
                }
                case COPY -> move();
            }
        }

        private void rename(Rename rename) {
            switch (rename) {
                case DELETE -> dirs.delete(PARTITION.topicPartition());
                case SET_ASIDE -> dirs.setAside(PARTITION.topicPartition());
                case MOVE -> move();
            }
        }

        private void move() {
            FutureLog copy = dirs.moves().begin(log, DISKS.get(1 - DISKS.indexOf(log.logDir())));
            for (int i = 0; copy != null && i < 20; i++) {
                copy.step(1 << 12, ByteBuffer.allocate(1 << 10));
                copy.prepare();
                if (dirs.moves().finish(copy)) {
                    return;
                }
            }
        }

        /// Lets the rename run until it is done or waits for a lock that the work holds.
        private void beforeOperation() {
            if (Thread.currentThread() == worker && untilRename >= 0 && untilRename-- == 0) {
                Thread thread = Thread.ofPlatform().start(renaming);
                Await.whileTrue(() -> thread.getState() == Thread.State.RUNNABLE);
            }
        }

        private <T> T watched(Class<T> type, T real) {
            InvocationHandler handler = (_, method, arguments) -> {
                beforeOperation();
                try {
                    Object result = method.invoke(real, arguments);
                    return result instanceof LogFile file ? watched(LogFile.class, file) : result;
                } catch (InvocationTargetException e) {
                    throw Objects.requireNonNull(e.getCause());
                }
            };
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }
    }
}
