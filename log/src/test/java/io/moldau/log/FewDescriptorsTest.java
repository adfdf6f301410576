package io.moldau.log;

import static io.moldau.log.storage.ScarceDescriptors.refusing;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.OpenFiles;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs with fewer file descriptors than files, or none.
class FewDescriptorsTest {

    private boolean scarce;
    private int refusals;

    private boolean succeeds(Runnable step) {
        try {
            step.run();
            return true;
        } catch (ApiException e) {
            assertThat(OutOfDescriptorsException.isCauseOf(e)).as("%s", e).isTrue();
            refusals++;
            return false;
        }
    }

    @Seeds(count = 10)
    void aRefusedDescriptorFailsOneStepAndLosesNothing(long seed) {
        var random = new Random(seed);
        var time = new MockTime();
        var disk = new SimulatedStorage(time, random);
        var fixture = new LogFixture(refusing(disk, () -> scarce && random.nextInt(5) == 0), Path.of("/data"), time)
                .config(LogConfig.DEFAULTS.toBuilder()
                        .segmentBytes(1_000)
                        .indexIntervalBytes(100)
                        .build());
        var aborted = new ArrayList<AbortedTransaction>();
        long end = 0;
        long transactionStart = -1;
        int sequence = 0;
        for (int step = 0; step < 200; step++) {
            PartitionLog log = fixture.log();
            scarce = true;
            int choice = random.nextInt(20);
            if (choice < 10) {
                ByteBuffer batch = fixture.producerBatch(7, 0, sequence, 2, true);
                if (succeeds(() -> assertThat(fixture.append(batch)).isInstanceOf(AppendOutcome.Appended.class))) {
                    transactionStart = transactionStart < 0 ? end : transactionStart;
                    sequence += 2;
                    end += 2;
                }
            } else if (choice < 13 && transactionStart >= 0) {
                ByteBuffer marker = ControlRecord.endTransactionBatch(
                        7, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(false, 1));
                if (succeeds(() -> log.appendAsLeader(
                        marker, LogFixture.EPOCH, AppendOrigin.TRANSACTION_MARKER, time.milliseconds()))) {
                    aborted.add(new AbortedTransaction(7, transactionStart));
                    transactionStart = -1;
                    end++;
                }
            } else if (choice < 15) {
                succeeds(() -> LogFixture.records(log));
            } else if (choice < 17) {
                succeeds(log::flush);
            } else if (choice < 19) {
                succeeds(fixture.dirs()::checkpoint);
            } else {
                scarce = false;
                log.flush();
                disk.cutPower(SimulatedStorage.Unforced.LOST);
                fixture.reopen();
            }
            scarce = false;
        }
        assertThat(refusals).isPositive();
        assertThat(fixture.dirs().directories()).allMatch(LogDirState.Online.class::isInstance);
        assertThat(LogFixture.records(fixture.log())).hasSize((int) end);
        assertThat(fixture.log().abortedTransactions(0, end)).isEqualTo(aborted);
    }

    @Test
    void aDeletionOrUndeleteWithoutADescriptorFailsAlone() {
        var time = new MockTime();
        var disk = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(refusing(disk, () -> scarce), Path.of("/data"), time);
        var dirs = fixture.dirs();
        TopicPartition partition = LogFixture.PARTITION.topicPartition();
        fixture.append(fixture.batch(3));
        List<Runnable> steps = List.of(
                () -> dirs.trash().add(partition),
                () -> assertThat(dirs.getOrCreate(LogFixture.PARTITION, LogConfig.DEFAULTS)
                                .logEndOffset())
                        .isEqualTo(3),
                () -> dirs.delete(partition));

        steps.forEach(this::failsOnlyWithoutDescriptors);

        assertThat(dirs.directories()).allMatch(LogDirState.Online.class::isInstance);
        assertThat(dirs.get(partition)).isNull();
    }

    @Test
    void aTruncationOrCompactionWithoutADescriptorFailsAlone() throws IOException {
        var time = new MockTime();
        var fixture = new LogFixture(
                refusing(new SimulatedStorage(time, new Random(1)), () -> scarce), Path.of("/data"), time);
        for (int i = 0; i < 4; i++) {
            fixture.log().roll();
            fixture.append(fixture.batch(1));
        }
        fixture.dirs().close();
        PartitionLog log = fixture.reopen();

        failsOnlyWithoutDescriptors(() -> log.truncateTo(3));
        failsOnlyWithoutDescriptors(() -> log.truncateTo(2));
        try (var pinned = Objects.requireNonNull(log.pinSegments())) {
            var empty = log.createCleaned(0);
            failsOnlyWithoutDescriptors(() -> assertThat(
                            log.replace(pinned, pinned.segments().subList(0, 1), empty))
                    .isTrue());
        }
        assertThat(log.logEndOffset()).isEqualTo(2);
        failsOnlyWithoutDescriptors(() -> log.truncateFullyAndStartAt(7));

        assertThat(log.logStartOffset()).isEqualTo(7);
    }

    /// The swap keeps two indexes of each old segment open, so it can take the last descriptor itself.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aCompactionWithTooFewDescriptorsForTheOldIndexesFailsAlone(int free) throws IOException {
        var time = new MockTime();
        var left = new AtomicInteger(free);
        var disk = refusing(new SimulatedStorage(time, new Random(1)), () -> scarce && left.getAndDecrement() <= 0);
        var fixture = new LogFixture(disk, Path.of("/data"), time);
        PartitionLog log = fixture.log();
        for (int i = 0; i < 3; i++) {
            log.roll();
            fixture.append(fixture.batch(1));
        }

        try (var pinned = Objects.requireNonNull(log.pinSegments())) {
            var empty = log.createCleaned(0);
            failsOnlyWithoutDescriptors(() -> assertThat(
                            log.replace(pinned, pinned.segments().subList(0, 2), empty))
                    .isTrue());
        }

        assertThat(fixture.dirs().directories()).allMatch(LogDirState.Online.class::isInstance);
        assertThat(LogFixture.records(log)).hasSize(1);
    }

    @Test
    void aMoveWithoutADescriptorFailsAlone() throws IOException {
        var time = new MockTime();
        var disk = refusing(new SimulatedStorage(time, new Random(1)), () -> scarce);
        Path target = Path.of("/second");
        var dirs = LogDirs.open(
                List.of(Path.of("/first"), target), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        dirs.prefer(LogFixture.PARTITION.topicPartition(), Path.of("/first"));
        PartitionLog log = dirs.getOrCreate(LogFixture.PARTITION, LogConfig.DEFAULTS);
        ByteBuffer batch = new BatchBuilder()
                .append(time.milliseconds(), new byte[1], new byte[1])
                .build();
        log.appendAsLeader(batch, LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());

        failsOnlyWithoutDescriptors(() -> dirs.moves().begin(log, target));
        FutureLog copy = Objects.requireNonNull(dirs.moves().of(log.topicPartition()));
        failsOnlyWithoutDescriptors(() -> copy.step(1 << 20, ByteBuffer.allocate(1 << 10)));
        failsOnlyWithoutDescriptors(copy::prepare);
        failsOnlyWithoutDescriptors(() -> assertThat(dirs.moves().finish(copy)).isTrue());

        assertThat(dirs.directories()).allMatch(LogDirState.Online.class::isInstance);
        assertThat(log.logDir()).isEqualTo(target);
        assertThat(LogFixture.records(log)).hasSize(1);
    }

    private void failsOnlyWithoutDescriptors(Runnable step) {
        scarce = true;
        assertThat(succeeds(step)).isFalse();
        scarce = false;
        step.run();
    }

    @Test
    void aResponseEndsWhenItHoldsHalfOfTheDescriptors(@TempDir Path directory) {
        var budget = new DescriptorBudget(20, 0);
        var storage = new NioLogStorage(new OpenFiles(budget, Runnable::run, Duration.ZERO));
        var fixture = new LogFixture(storage, directory, new MockTime());
        var response = new ArrayList<LogSlice>();
        for (int i = 0; i < 20; i++) {
            PartitionLog log = fixture.log(new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", i)));
            log.appendAsLeader(
                    fixture.batch(1),
                    LogFixture.EPOCH,
                    AppendOrigin.CLIENT,
                    fixture.time().milliseconds());
            if (log.read(0, 1 << 20, 1, i == 0) instanceof ReadOutcome.Slice(LogSlice slice)) {
                response.add(slice);
            }
        }
        assertThat(response)
                .hasSize(20)
                .filteredOn(slice -> slice.sizeInBytes() > 0)
                .hasSize(8);
        assertThat(budget.refusals(DescriptorBudget.Use.SEGMENTS)).isZero();

        response.forEach(LogSlice::release);
        fixture.dirs().close();
    }

    @Test
    void aSliceOutlivesIdleClosingAndItsTopic(@TempDir Path directory) throws IOException {
        var budget = new DescriptorBudget(20, 0);
        var storage = new NioLogStorage(new OpenFiles(budget, Runnable::run, Duration.ZERO));
        var fixture = new LogFixture(storage, directory, new MockTime());
        List<PartitionLog> logs = IntStream.range(0, 40)
                .mapToObj(i -> fixture.log(new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", i))))
                .toList();
        logs.getFirst()
                .appendAsLeader(
                        fixture.batch(3),
                        LogFixture.EPOCH,
                        AppendOrigin.CLIENT,
                        fixture.time().milliseconds());
        LogSlice slice = ((ReadOutcome.Slice) logs.getFirst().read(0, 1 << 20, 3, true)).records();
        fixture.dirs().delete(logs.getFirst().topicPartition());

        for (PartitionLog log : logs.subList(1, logs.size())) {
            log.appendAsLeader(
                    fixture.batch(2),
                    LogFixture.EPOCH,
                    AppendOrigin.CLIENT,
                    fixture.time().milliseconds());
        }
        assertThat(budget.used(DescriptorBudget.Use.SEGMENTS)).isLessThanOrEqualTo(16);
        assertThat(logs.subList(1, logs.size()))
                .allSatisfy(log -> assertThat(LogFixture.records(log)).hasSize(2));
        assertThat(slice.channel().read(ByteBuffer.allocate(1 << 10), 0)).isEqualTo(slice.sizeInBytes());

        slice.release();
        fixture.dirs().close();
        assertThat(budget.used(DescriptorBudget.Use.SEGMENTS)).isZero();
    }
}
