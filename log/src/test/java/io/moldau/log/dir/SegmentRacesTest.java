package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A file that is missing or closed because of another thread's work is not a disk failure.
class SegmentRacesTest {

    private final MockTime time = new MockTime();

    /// Runs before each operation of the storage, with its name and first argument.
    private volatile BiConsumer<String, String> before = (_, _) -> {};

    private final LogFixture fixture = new LogFixture(watched(), Path.of("/data"), time)
            .config(LogConfig.DEFAULTS.toBuilder()
                    .compact(true)
                    .minCleanableDirtyRatio(0)
                    .build());

    private LogStorage watched() {
        var real = new SimulatedStorage(time, new Random(1));
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    before.accept(method.getName(), arguments == null ? "" : String.valueOf(arguments[0]));
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    private PartitionLog restartedLog() {
        for (int i = 0; i < 6; i++) {
            fixture.append(fixture.batch(2));
            fixture.log().roll();
        }
        fixture.log().setHighWatermark(12);
        fixture.dirs().close();
        return fixture.reopen();
    }

    @Test
    void retentionMissesAnIndexThatCompactionIsReplacing() throws Exception {
        var log = restartedLog();
        log.open();
        Thread retention = Thread.currentThread();
        var compaction = new FutureTask<>(() ->
                fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 12, 0.9, 1 << 15), CleaningPace.UNBOUNDED));
        var begun = new AtomicBoolean();
        var renamed = new AtomicBoolean();
        var retentionEnded = new AtomicBoolean();
        before = (operation, path) -> {
            if (operation.equals("size") && path.endsWith("0.timeindex") && begun.compareAndSet(false, true)) {
                Thread.ofPlatform().start(compaction);
                Await.until("the old segments to be renamed", renamed::get);
            } else if (operation.equals("rename") && path.endsWith(".swap") && renamed.compareAndSet(false, true)) {
                Await.until(
                        "retention to wait for the lock",
                        () -> retention.getState() == Thread.State.WAITING || retentionEnded.get());
            }
        };

        try {
            assertThat(log.deleteOldSegments(time.milliseconds())).isZero();
        } finally {
            retentionEnded.set(true);
        }

        assertThat(begun).isTrue();
        assertThat(compaction.get()).isTrue();
        assertThat(LogFixture.records(log)).hasSize(2);
    }

    /// Retention consults the gate between its scan and the deletion, without the log's lock.
    @Test
    void retentionKeepsARecordThatIsAppendedAfterItsScan() {
        var log = expiredLog();

        log.deleteOldSegments(time.milliseconds(), (_, _, wantedEnd) -> {
            fixture.append(fixture.batch(1));
            return wantedEnd;
        });

        assertThat(log.logEndOffset()).isEqualTo(5);
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void retentionKeepsSegmentsThatReplaceTheScannedOnes() {
        var log = expiredLog();
        log.roll();

        log.deleteOldSegments(time.milliseconds(), (_, _, wantedEnd) -> {
            log.truncateFullyAndStartAt(10);
            for (int i = 0; i < 3; i++) {
                fixture.append(fixture.batch(1));
                log.roll();
            }
            return wantedEnd;
        });

        assertThat(log.logStartOffset()).isEqualTo(10);
    }

    /// Two segments with two records each, all beyond retention.
    private PartitionLog expiredLog() {
        var log = fixture.config(
                        LogConfig.DEFAULTS.toBuilder().segmentMs(Long.MAX_VALUE).build())
                .log();
        fixture.append(fixture.batch(2));
        log.roll();
        fixture.append(fixture.batch(2));
        log.setHighWatermark(4);
        time.advanceMillis(2 * LogConfig.DEFAULTS.retentionMs());
        return log;
    }

    @Test
    void retentionReadsASegmentThatADeletionHasClosed() throws Exception {
        var log = restartedLog();
        log.updateConfig(LogConfig.DEFAULTS);
        fixture.append(fixture.batch(1));
        log.flush();
        var retention = new FutureTask<>(() -> log.deleteOldSegments(time.milliseconds()));
        var begun = new AtomicBoolean();
        before = (operation, path) -> {
            if (operation.equals("syncDirectory") && path.endsWith("topic-0") && begun.compareAndSet(false, true)) {
                Thread thread = Thread.ofPlatform().start(retention);
                Await.until(
                        "retention to wait or end",
                        () -> thread.getState() == Thread.State.WAITING || retention.isDone());
            }
        };

        fixture.dirs().trash().add(log.topicPartition());

        assertThat(begun).isTrue();
        assertThat(retention.get()).isZero();
    }

    @Test
    void aTruncationMissesASnapshotThatWentWithItsSegment() {
        var log = restartedLog();
        log.updateConfig(LogConfig.DEFAULTS);
        log.advanceLogStartOffset(8);
        assertThat(log.deleteOldSegments(time.milliseconds())).isPositive();
        var begun = new AtomicBoolean();
        before = (operation, path) -> {
            if (operation.equals("readAll") && path.endsWith(".snapshot") && begun.compareAndSet(false, true)) {
                log.deleteDoomedFiles(time.milliseconds());
            }
        };

        log.truncateTo(10);

        assertThat(begun).isTrue();
        assertThat(log.logEndOffset()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLookUpByTimeReadsASegmentThatADeletionHasClosed(boolean trash, @TempDir Path directory) {
        var files = new LogFixture(new NioLogStorage(), directory, time);
        files.append(files.batch(1));
        files.log().roll();
        files.dirs().close();
        var log = files.reopen();
        log.open();
        if (trash) {
            files.dirs().trash().add(log.topicPartition());
        } else {
            files.dirs().delete(log.topicPartition());
        }

        assertThatThrownBy(log::maxTimestamp).hasMessageContaining("has been deleted");

        assertThat(files.dirs().directories()).allMatch(LogDirState.Online.class::isInstance);
        files.dirs().close();
    }

    @Test
    void nothingOpensALogThatIsInTheTrash() {
        var log = restartedLog();
        fixture.dirs().trash().add(log.topicPartition());
        before = (operation, path) -> assertThat(operation)
                .as("on %s, which an undelete may rename", path)
                .doesNotStartWith("open");

        assertThat(log.pinSegments()).isNull();
        log.flush();
        assertThatThrownBy(() -> LogFixture.records(log)).hasMessageContaining("has been deleted");
        assertThatThrownBy(() -> log.truncateTo(2)).hasMessageContaining("has been deleted");
    }
}
