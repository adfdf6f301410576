package io.moldau.log.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Another program has filled the disk, and the indexes of the logs are only in memory.
@StagesFaults
class FullDiskRestartTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final MarkSettings MARKS = new MarkSettings(200_000, 100_000, 80_000);
    private static final int LOGS = 20;
    private static final int BATCHES = 200;
    private static final int RECORDS_PER_BATCH = 50;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DIRECTORY, time);

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void logsAreReadAfterAKillWithoutAnySpace(boolean flushedBefore, boolean checkpointed) {
        if (flushedBefore) {
            append(1);
            logs().forEach(PartitionLog::flush);
        }
        append(BATCHES);
        if (checkpointed) {
            fixture.dirs().checkpoint();
        }
        storage.killProcess();
        // Enough for the directory's journal, but not for the indexes.
        leaveFree(10_000);
        fixture.reopen();
        leaveFree(0);

        assertThatEachLogHas(BATCHES + (flushedBefore ? 1 : 0));
    }

    @Test
    void indexesThatStayedInMemoryAreWrittenByTheNextFlush() throws IOException {
        append(BATCHES);
        storage.killProcess();
        PartitionLog log = fixture.reopen();
        assertThatEachLogHas(BATCHES);

        log.flush();

        assertThat(storage.size(SegmentFiles.path(log.directory(), 0, SegmentFiles.OFFSET_INDEX)))
                .isPositive();
    }

    @Test
    void aStopDoesNotFillTheDiskForAReserveThatExceedsIt() throws IOException {
        append(1);
        leaveFree(100 << 20);
        fixture.log().space().look(new MarkSettings(-1, -1, Long.MAX_VALUE), 0);

        fixture.dirs().close();

        assertThat(storage.size(DIRECTORY.resolve(SpaceReserve.LAST_FILE_NAME))).isBetween(1L, 64L << 20);
    }

    @Test
    void everyStopLeavesSpaceForTheNextStart() {
        append(BATCHES);
        fillAllButTheLastReserve(0);

        for (int restart = 0; restart < 3; restart++) {
            fixture.dirs().close();
            // Whatever the stop has left, another program takes.
            leaveFree(0);
            fixture.reopen().space().look(MARKS, time.milliseconds());
            assertThatEachLogHas(BATCHES);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStopWithoutAnySpaceFsyncsTheRecords(boolean knownToBeFull) {
        append(BATCHES);
        if (knownToBeFull) {
            fillAllButTheLastReserve(0);
        } else {
            leaveFree(0);
        }

        fixture.dirs().close();

        storage.cutPower(SimulatedStorage.Unforced.LOST);
        storage.capacity(Long.MAX_VALUE);
        fixture.reopen();
        assertThatEachLogHas(BATCHES);
    }

    /// Otherwise its replicas would not be eligible to lead after a reboot.
    @Test
    void aStopIsCleanWithLittleSpaceWhileTheLastReserveIsHeld() {
        append(1);
        fillAllButTheLastReserve(9_000);

        fixture.dirs().close();

        assertThat(storage.list(DIRECTORY)).contains(".kafka_cleanshutdown");
    }

    @Test
    void aStopWithLittleToWriteIsCleanAfterTheReserveWasReleased() {
        fixture.append(fixture.batch(1));
        leaveFree(16_000);
        assertThat(fixture.log().space().look(MARKS, 0).level()).isEqualTo(SpaceLevel.FULL);

        fixture.dirs().close();

        assertThat(storage.list(DIRECTORY)).contains(".kafka_cleanshutdown", SpaceReserve.LAST_FILE_NAME);
    }

    @Test
    void aStopWithLittleToWriteIsCleanWithOnlyTheLastReserve() {
        fixture.append(fixture.batch(1));
        fillAllButTheLastReserve(0);

        fixture.dirs().close();

        assertThat(storage.list(DIRECTORY)).contains(".kafka_cleanshutdown", SpaceReserve.LAST_FILE_NAME);
    }

    @Test
    void aStopIsCleanUnderAQuotaThatTheFreeSpaceDoesNotShow() {
        fixture.append(fixture.batch(1));
        storage.capacity(1L << 30);
        storage.quota(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + (2 << 20));
        fixture.log().space().ranOut(new IOException("Disk quota exceeded"));

        fixture.dirs().close();

        assertThat(storage.list(DIRECTORY)).contains(".kafka_cleanshutdown", SpaceReserve.LAST_FILE_NAME);
    }

    @Test
    void idleLogsStopCleanlyAfterTheReserveWasReleased() {
        append(1);
        fixture.dirs().close();
        var space = fixture.reopen().space();
        leaveFree(MARKS.reserveBytes() / 4);
        assertThat(space.look(MARKS, 0).level()).isEqualTo(SpaceLevel.FULL);

        fixture.dirs().close();

        assertThat(storage.list(DIRECTORY)).contains(".kafka_cleanshutdown", SpaceReserve.LAST_FILE_NAME);
    }

    @Test
    void idleLogsWithTheLongestNamesStopCleanly() {
        int count = 200;
        for (int partition = 0; partition < count; partition++) {
            var name = new TopicPartition("t".repeat(249), partition);
            fixture.log(new TopicIdPartition(LogFixture.PARTITION.topicId(), name))
                    .appendAsLeader(fixture.batch(1), LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
        }
        fixture.dirs().close();
        var space = fixture.reopen().space();
        long free = 2_048L * count;
        leaveFree(free);
        assertThat(space.look(new MarkSettings(2 * free, 2 * free, 4 * free), 0).level())
                .isEqualTo(SpaceLevel.FULL);

        fixture.dirs().close();

        assertThat(storage.list(DIRECTORY)).contains(".kafka_cleanshutdown").noneMatch(name -> name.endsWith(".tmp"));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "30000, 0", "3145728, 80000"})
    void aControllersStartGetsTheReserveUnderAQuotaThatTheFreeSpaceDoesNotShow(long belowQuota, long stillReserved)
            throws IOException {
        storage.capacity(1L << 30);
        fixture.log().space().look(MARKS, 0);
        storage.quota(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + belowQuota);

        DirectorySpace.makeRoomToStart(storage, DIRECTORY);
        // The reserve must not take back the space for the next election.
        fixture.log().space().look(MARKS, 1);

        assertThat(new SpaceReserve(storage, DIRECTORY).heldBytes()).isEqualTo(stillReserved);
    }

    @Test
    void aControllerStartsWithTheReserveOfALogDirectoryOnItsVolume() throws IOException {
        Path metadata = Path.of("/metadata");
        storage.createDirectories(metadata);
        fillAllButTheLastReserve(0);

        DirectorySpace.makeRoomToStart(storage, metadata, List.of(Path.of("/absent"), DIRECTORY));

        assertThat(storage.usableBytes(metadata)).isEqualTo(MARKS.reserveBytes() / 4);
    }

    @Test
    void aControllerStartsWithTheReserveOfALogDirectoryUnderItsQuota() throws IOException {
        Path metadata = Path.of("/metadata");
        storage.createDirectories(metadata);
        storage.capacity(1L << 30);
        fixture.log().space().look(MARKS, 0);
        storage.quota(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY));

        DirectorySpace.makeRoomToStart(storage, metadata, List.of(DIRECTORY));

        assertThat(new SpaceReserve(storage, DIRECTORY).heldBytes()).isZero();
        assertThat(storage.list(metadata)).isEmpty();
    }

    @Test
    void aDirectoryIsFullAfterAStartIfItsReserveExceedsAQuota() {
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        storage.quota(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + MARKS.reserveBytes() - 1);

        assertThat(space.look(MARKS, 0).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(space.look(MARKS, 100).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(space.look(MARKS, 5_000).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(space.isNearReserve()).isTrue();
        storage.quota(Long.MAX_VALUE);
        assertThat(space.look(MARKS, 10_000).level()).isEqualTo(SpaceLevel.AMPLE);
        assertThat(space.isNearReserve()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"7, 7, 13", "1, 1, 1", "0, 0, 0", "1000, 7, 11", "1000, 2, 1", "180, 7, 11"})
    void commitsLeaveSpaceForTheMetadataLog(long reportedMib, long quotaMib, int grantedHalfMib) {
        var marks = new MarkSettings(200 << 20, 100 << 20, 8 << 20);
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        leaveFree(reportedMib << 20);
        storage.quota(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + (quotaMib << 20));

        space.look(marks, 0);
        space.look(marks, 100);

        assertThat(IntStream.range(0, 20).filter(_ -> space.refusalOfEssential(1 << 19) == null))
                .hasSize(grantedHalfMib);
    }

    /// With no reserve to protect, as when the inodes are used up, only the disk itself rejects a commit.
    @ParameterizedTest
    @ValueSource(longs = {0, 80_000})
    void commitsAreTriedIfNoReserveCanBeWritten(long reserveBytes) {
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        storage.quota(0);
        space.look(new MarkSettings(200_000, 100_000, reserveBytes), 0);

        space.ranOut(new IOException("No space left on device"));

        assertThat(space.refusalOfEssential(1_000)).isNull();
    }

    @Test
    void theLimitForCommitsIsRenewedWhileAnotherWriteKeepsFailing() {
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        storage.quota(0);
        int granted = 0;

        for (int nowMs = 0; nowMs <= 3_000; nowMs += 100) {
            space.ranOut(new IOException("No space left on device"));
            space.look(MARKS, nowMs);
            granted += space.claimEssential(15_000) ? 1 : 0;
        }

        assertThat(granted).isEqualTo(3);
    }

    @Test
    void theLastReserveStaysOnAFullDiskWithAFullMarkOfZero() {
        var marks = new MarkSettings(200_000, 0, 80_000);
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        space.look(marks, 0);
        space.ranOut(new IOException("No space left on device"));
        leaveFree(0);

        space.look(marks, 1);
        space.look(marks, 5_000);

        assertThat(storage.list(DIRECTORY)).contains(SpaceReserve.LAST_FILE_NAME);
    }

    @Test
    void theReserveIsWrittenOnlyAfterTheControllerHasStarted() {
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        var started = new AtomicBoolean();
        space.reserveOnlyIf(started::get);

        assertThat(space.look(MARKS, 0).level()).isEqualTo(SpaceLevel.AMPLE);
        assertThat(storage.list(DIRECTORY)).noneMatch(DirectorySpace::isReserve);
        assertThat(space.isNearReserve()).isTrue();

        space.stopWaitingForReserve();
        assertThat(space.isNearReserve()).isFalse();
        space.look(MARKS, 0);

        started.set(true);
        assertThat(space.look(MARKS, 1).reserveHeld()).isTrue();
        assertThat(space.isNearReserve()).isFalse();
    }

    /// A stop interrupts the thread that checks the disk.
    @Test
    void anInterruptedCheckKeepsOnlyTheLastReserve(@TempDir Path directory) throws IOException {
        var disk = new NioLogStorage();
        var space = new DirectorySpace(disk, directory);
        space.look(MARKS, 0);
        Files.write(directory.resolve(SpaceReserve.FILE_NAME), new byte[1_000]);

        Thread.currentThread().interrupt();
        try {
            space.look(MARKS, 1);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(new SpaceReserve(disk, directory).heldBytes()).isEqualTo(MARKS.reserveBytes() / 4);
    }

    @Test
    void theDefaultReserveGrowsWithTheNumberOfLogs() throws IOException {
        storage.capacity(1L << 30);
        var space = fixture.log().space();
        Path last = DIRECTORY.resolve(SpaceReserve.LAST_FILE_NAME);
        space.look(MarkSettings.DEFAULTS, 0);
        assertThat(storage.size(last)).isEqualTo(2 << 20);

        // The simulated disk adds up all files for each write while it has a capacity.
        storage.capacity(Long.MAX_VALUE);
        for (int partition = 0; partition < 4_000; partition++) {
            log(partition).appendAsLeader(fixture.batch(1), LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
        }
        fixture.dirs().checkpoint();
        storage.capacity(1L << 30);
        space.look(MarkSettings.DEFAULTS, 1);

        assertThat(storage.size(last)).isEqualTo(7 << 20);
    }

    private PartitionLog log(int partition) {
        return fixture.log(
                new TopicIdPartition(LogFixture.PARTITION.topicId(), new TopicPartition("topic", partition)));
    }

    private List<PartitionLog> logs() {
        return IntStream.range(0, LOGS).mapToObj(this::log).toList();
    }

    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            time.advanceMillis(100);
            for (PartitionLog log : logs()) {
                log.appendAsLeader(
                        fixture.batch(RECORDS_PER_BATCH), LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
            }
        }
    }

    private void fillAllButTheLastReserve(long freeBytes) {
        storage.capacity(100 << 20);
        var space = fixture.log().space();
        space.look(MARKS, 0);
        leaveFree(0);
        space.look(MARKS, 1);
        leaveFree(freeBytes);
        assertThat(space.look(MARKS, 2).level()).isEqualTo(SpaceLevel.FULL);
    }

    private void leaveFree(long bytes) {
        storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + bytes);
    }

    private void assertThatEachLogHas(int batches) {
        for (PartitionLog log : logs()) {
            assertThat(LogFixture.records(log)).hasSize(batches * RECORDS_PER_BATCH);
        }
        assertThat(fixture.dirs().directories()).allMatch(LogDirState.Online.class::isInstance);
    }
}
