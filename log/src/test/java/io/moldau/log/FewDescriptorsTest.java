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
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.OpenFiles;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.wire.record.ControlRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

        for (Runnable step : steps) {
            scarce = true;
            assertThat(succeeds(step)).isFalse();
            scarce = false;
            step.run();
        }

        assertThat(dirs.directories()).allMatch(LogDirState.Online.class::isInstance);
        assertThat(dirs.get(partition)).isNull();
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
