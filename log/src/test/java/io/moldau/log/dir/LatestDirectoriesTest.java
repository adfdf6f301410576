package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LatestDirectoriesTest {

    private static final Path FIRST = Path.of("/first");
    private static final Path SECOND = Path.of("/second");
    private static final Path ADDED = Path.of("/added");

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));

    @Test
    void directoriesThatAgreeNeedNoEvidenceOfTheirOwn() throws IOException {
        run(5, FIRST, SECOND).close(5);

        assertThat(open(FIRST, SECOND).latestDirectories()).isEmpty();
    }

    @Test
    void aNewDirectoryDoesNotHideACleanStop() throws IOException {
        run(5, FIRST, SECOND).close(5);

        LatestDirectories latest =
                open(ADDED, FIRST, SECOND).latestDirectories().orElseThrow();

        assertThat(latest.paths()).containsExactly(FIRST, SECOND);
        assertThat(latest.previousBrokerEpoch()).isEqualTo(5);
        assertThat(latest.othersAreEmpty()).isTrue();
    }

    @Test
    void aCleanStopStillCountsAfterAPowerLossAndAStartWithoutARegistration() throws IOException {
        run(5, FIRST, SECOND).close(5);
        disk.cutPower(SimulatedStorage.Unforced.LOST);
        time.advanceMillis(1);
        disk.replace(SECOND.resolve(RunMarks.WITNESS), new byte[0], true);
        open(FIRST, SECOND, ADDED).closeAsFound();

        LatestDirectories latest =
                open(FIRST, SECOND, ADDED).latestDirectories().orElseThrow();

        assertThat(latest.paths()).containsExactly(FIRST, SECOND);
        assertThat(latest.previousBrokerEpoch()).isEqualTo(5);
    }

    @Test
    void aDirectoryThatFailedMayHaveHadAnyReplica() throws IOException {
        LogDirs dirs = run(5, FIRST, SECOND);
        dirs.directoryAt(SECOND).fail("Writing failed", new IOException("Input/output error"));
        dirs.runMaintenance(time.milliseconds());
        dirs.close(5);

        assertThat(open(FIRST, ADDED).latestDirectories().orElseThrow().othersAreEmpty())
                .isFalse();
    }

    @Test
    void aDirectoryThatWasOfflineForTheWholeRunHadNoneOfItsReplicas() throws IOException {
        run(5, FIRST).close(5);

        LogDirs dirs = LogDirs.openAtOnce(
                List.of(FIRST, SECOND),
                Map.of(SECOND, new IOException("Input/output error")),
                disk,
                time,
                LogDirsConfig.defaults(new Random(1)),
                LogMetrics.NONE);

        assertThat(dirs.inventory().orElseThrow().othersAreEmpty()).isTrue();
    }

    @Test
    void theWriteCountOfACleanStopIsReportedInFull() throws IOException {
        run(5, FIRST, SECOND).close(5);
        disk.cutPower(SimulatedStorage.Unforced.LOST);
        disk.delete(SECOND.resolve(CleanShutdownMarker.FILE_NAME));

        LogDirs dirs = open(FIRST, SECOND);

        assertThat(dirs.inventory().orElseThrow().previous().writeCount())
                .isPositive()
                .isEqualTo(dirs.runMarks().previous().writeCount());
    }

    @Test
    void onlyTheLogsInTheLatestDirectoriesAreListed() throws IOException {
        LogDirs dirs = run(5, FIRST, SECOND, ADDED);
        create(dirs, 0, FIRST);
        create(dirs, 1, ADDED);
        dirs.trash().add(create(dirs, 2, SECOND).topicPartition());
        dirs.moves().begin(create(dirs, 3, ADDED), SECOND);
        dirs.close(5);
        run(6, FIRST, SECOND);
        disk.killProcess();

        LatestDirectories latest =
                open(FIRST, SECOND, ADDED).latestDirectories().orElseThrow();

        assertThat(latest.paths()).containsExactly(FIRST, SECOND);
        assertThat(latest.previous()).isEqualTo(new RunMarks.Previous(6, true, true, 1));
        assertThat(latest.replicas()).extracting(TopicIdPartition::partition).containsExactlyInAnyOrder(0, 2);
        assertThat(latest.othersAreEmpty()).isFalse();
    }

    @Test
    void aStopOutcountsEveryCopyEvenWithoutNewWrites() throws IOException {
        LogDirs dirs = run(5, FIRST, SECOND);
        long ofACopy = dirs.runMarks().writeCount();
        dirs.close(5);
        disk.cutPower(SimulatedStorage.Unforced.LOST);

        assertThat(open(FIRST, SECOND).runMarks().previous().writeCount()).isGreaterThan(ofACopy);
    }

    @Test
    void aStopWaitsForNoDiskBeforeItsTurn() throws IOException {
        LogDirs dirs = run(5, FIRST, SECOND);
        int fsyncs = disk.forces();

        dirs.runMarks().advanceForStop();

        assertThat(disk.forces()).isEqualTo(fsyncs);
    }

    @Test
    void aKillBetweenTwoCleanStopsIsAKillOfBothDirectories() throws IOException {
        LogDirs dirs = run(5, FIRST, SECOND);
        create(dirs, 0, SECOND);
        dirs.close(5);
        disk.delete(SECOND.resolve(CleanShutdownMarker.FILE_NAME));

        LatestDirectories latest = open(FIRST, SECOND).inventory().orElseThrow();

        assertThat(latest.paths()).containsExactly(FIRST, SECOND);
        assertThat(latest.previousBrokerEpoch()).isEqualTo(-1);
        assertThat(latest.previous()).isEqualTo(new RunMarks.Previous(5, true, true, 2));
        assertThat(latest.replicas()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, true, true", "2, true, false", "1, false, false"})
    void aDirectoryMayLagByOneMarkIfItIsNoCopy(int marksBehind, boolean sameFiles, boolean isLatest)
            throws IOException {
        create(run(5, FIRST, SECOND), 0, SECOND);
        disk.killProcess();
        rewriteMark(FIRST, it -> new RunMark(5, it.writeCount() + marksBehind, it.bootId(), it.witnessStamp()));
        if (!sameFiles) {
            rewriteMark(SECOND, it -> new RunMark(5, it.writeCount(), it.bootId(), "other"));
        }

        LatestDirectories latest = open(FIRST, SECOND).inventory().orElseThrow();

        assertThat(latest.paths()).isEqualTo(isLatest ? List.of(FIRST, SECOND) : List.of(FIRST));
        assertThat(latest.replicas()).hasSize(isLatest ? 1 : 0);
        assertThat(latest.previous().writeCount()).isEqualTo(isLatest ? 1 : 1 + marksBehind);
    }

    private void rewriteMark(Path directory, UnaryOperator<RunMark> change) throws IOException {
        Path file = directory.resolve(RunMarks.MARK);
        disk.overwrite(
                file,
                change.apply(RunMark.parse(disk.readAll(file)).orElseThrow()).toBytes());
    }

    @Test
    void aDirectoryThatWasNotAcceptedProvesNothing() throws IOException {
        run(5, FIRST, SECOND).close(5);
        RunMarks.invalidate(disk, FIRST);

        assertThat(open(FIRST, SECOND).latestDirectories()).isEmpty();
    }

    private static PartitionLog create(LogDirs dirs, int number, Path directory) {
        var partition = new TopicIdPartition(new Uuid(1, 2), new TopicPartition("topic", number));
        dirs.prefer(partition.topicPartition(), directory);
        PartitionLog log = dirs.getOrCreate(partition, LogConfig.DEFAULTS);
        log.truncateFullyAndStartAt(1);
        return log;
    }

    private LogDirs run(long brokerEpoch, Path... directories) throws IOException {
        LogDirs dirs = open(directories);
        dirs.runMarks().registered(brokerEpoch);
        return dirs;
    }

    private LogDirs open(Path... directories) throws IOException {
        return LogDirs.open(List.of(directories), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }
}
