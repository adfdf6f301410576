package io.moldau.log.recovery;

import static io.moldau.log.storage.ScarceDescriptors.refusing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.dir.RecoveryRunner;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Record;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The first start on Kafka's logs ends early. It must lose nothing, and leave no gap that passes for Kafka's.
@StagesFaults
class InterruptedAdoptionTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FOLDER = DIRECTORY.resolve("topic-0");

    private static final RecoveryRunner NEVER = new RecoveryRunner() {
        @Override
        public void start(BooleanSupplier step) {}

        @Override
        public void await() {}
    };

    private final MockTime time = new MockTime();

    @Test
    void aPowerLossBeforeTheFirstCheckpointLeavesNoGap() throws IOException {
        SimulatedStorage disk = kafkaDirectory();

        assertNoGapAfterLosingTheEndOfASegment(disk, new LogFixture(disk, DIRECTORY, time));
    }

    @Test
    void aPowerLossAfterAFailedFirstFlushLeavesNoGap() throws IOException {
        var opened = new AtomicInteger();
        var _ = new LogFixture(refusing(kafkaDirectory(), () -> opened.incrementAndGet() < 0), DIRECTORY, time);
        SimulatedStorage disk = kafkaDirectory();
        // The last one is for the flush of the adopted log.
        var fixture = new LogFixture(refusing(disk, () -> opened.decrementAndGet() == 0), DIRECTORY, time);
        assertThat(fixture.log().view().recoveryPoint()).isZero();

        assertNoGapAfterLosingTheEndOfASegment(disk, fixture);
    }

    @Test
    void aFolderWithoutATopicIdIsFlushedToo() throws IOException {
        SimulatedStorage disk = kafkaDirectory();
        disk.delete(FOLDER.resolve(PartitionMetadataFile.FILE_NAME));

        var dirs = new LogFixture(disk, DIRECTORY, time).dirs();

        PartitionLog log = Objects.requireNonNull(dirs.get(LogFixture.PARTITION.topicPartition()));
        assertThat(log.view().recoveryPoint()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedFirstStartKeepsTheRecordsAfterKafkasGap(boolean afterAFullDisk) throws IOException {
        boolean interrupted = true;
        for (int step = 1; interrupted; step++) {
            SimulatedStorage disk = kafkaDirectory();
            writeSegment(disk, 5);
            // Each attempt to write the first checkpoint leaves a journal.
            for (int number = 0; afterAFullDisk && number < 3; number++) {
                disk.replace(DIRECTORY.resolve("moldau-log-journal-" + number), new byte[0], true);
            }
            disk.crashAt(step);
            Throwable failure = catchThrowable(() -> new LogFixture(disk, DIRECTORY, time));
            interrupted = disk.hasCrashed();
            assertThat(failure == null || interrupted).as("%s", failure).isTrue();
            if (afterAFullDisk) {
                disk.killProcess();
            } else {
                disk.cutPower(SimulatedStorage.Unforced.RANDOM);
            }

            PartitionLog log = new LogFixture(disk, DIRECTORY, time).log();

            assertThat(LogFixture.records(log).stream().map(Record::offset)).containsExactly(0L, 5L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatWasNotRecoveredYetStaysInKafkasCheckpoints(boolean stop) throws IOException {
        SimulatedStorage disk = kafkaDirectory();
        List<Path> files = Stream.of("log-start", "recovery-point", "replication")
                .map(name -> DIRECTORY.resolve(name + "-offset-checkpoint"))
                .toList();
        byte[] content = "0\n1\ntopic 0 1\n".getBytes(StandardCharsets.UTF_8);
        for (Path file : files) {
            disk.replace(file, content, true);
        }
        var config = LogDirsConfig.defaults(new Random(1));
        var dirs = LogDirs.openAtOnce(List.of(DIRECTORY), Map.of(), disk, time, config, LogMetrics.NONE, NEVER);

        if (stop) {
            dirs.close();
        } else {
            dirs.checkpoint();
        }

        for (Path file : files) {
            assertThat(disk.readAll(file)).isEqualTo(content);
        }
    }

    /// Of a Kafka that was killed.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedTruncationLeavesAPrefixOfAnAdoptedLog(boolean powerLoss) throws IOException {
        boolean interrupted = true;
        for (int step = 1; interrupted; step++) {
            SimulatedStorage disk = kafkaDirectory();
            writeSegment(disk, 0, 1);
            writeSegment(disk, 2, 3);
            writeSegment(disk, 10, 11);
            var fixture = new LogFixture(disk, DIRECTORY, time);
            fixture.log().flush();
            fixture.dirs().checkpoint();
            disk.crashAt(step);
            Throwable failure = catchThrowable(() -> fixture.log().truncateTo(1));
            interrupted = disk.hasCrashed();
            assertThat(failure == null || interrupted).as("%s", failure).isTrue();
            if (powerLoss) {
                disk.cutPower(SimulatedStorage.Unforced.RANDOM);
            } else {
                disk.killProcess();
            }

            List<Record> records = LogFixture.records(new LogFixture(disk, DIRECTORY, time).log());

            assertThat(List.of(0L, 1L, 2L, 3L, 10L, 11L))
                    .as("after step %d", step)
                    .startsWith(records.stream().map(Record::offset).toArray(Long[]::new));
        }
    }

    private SimulatedStorage kafkaDirectory() throws IOException {
        var disk = new SimulatedStorage(time, new Random(1));
        disk.createDirectories(FOLDER);
        PartitionMetadataFile.check(disk, FOLDER, LogFixture.PARTITION.topicId(), false);
        writeSegment(disk, 0);
        disk.syncDirectory(DIRECTORY);
        disk.syncDirectory(Path.of("/"));
        return disk;
    }

    /// With a batch of one record at each offset.
    private void writeSegment(SimulatedStorage disk, long... offsets) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (long offset : offsets) {
            Channels.newChannel(bytes)
                    .write(new BatchBuilder()
                            .baseOffset(offset)
                            .partitionLeaderEpoch(LogFixture.EPOCH)
                            .append(time.milliseconds(), new byte[1], new byte[1])
                            .build());
        }
        disk.replace(SegmentFiles.path(FOLDER, offsets[0], SegmentFiles.LOG), bytes.toByteArray(), true);
    }

    /// Of all that was not fsynced, only the newest segment reaches the disk.
    private static void assertNoGapAfterLosingTheEndOfASegment(SimulatedStorage disk, LogFixture fixture)
            throws IOException {
        fixture.append(fixture.batch(1));
        fixture.log().roll();
        fixture.append(fixture.batch(1));
        Path newest = SegmentFiles.path(FOLDER, 2, SegmentFiles.LOG);
        byte[] content = disk.readAll(newest);
        disk.cutPower(SimulatedStorage.Unforced.LOST);
        disk.replace(newest, content, true);

        PartitionLog log = fixture.reopen();

        assertThat(LogFixture.records(log).stream().map(Record::offset))
                .isNotEmpty()
                .isEqualTo(LongStream.range(0, log.logEndOffset()).boxed().toList());
    }
}
