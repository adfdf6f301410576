package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.RunMarks.Previous;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a log directory tells the next process about the end of the previous one.
class RunMarksTest {

    private static final Path DATA = Path.of("/data");
    private static final Path SECOND = Path.of("/second");
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", 0));

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(3));

    private LogDirs open(LogStorage on, Path... directories) throws IOException {
        return LogDirs.open(List.of(directories), on, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }

    private void append(LogDirs dirs) {
        var batch = new BatchBuilder()
                .append(time.milliseconds(), null, new byte[10])
                .build();
        dirs.getOrCreate(PARTITION, LogConfig.DEFAULTS)
                .appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
        dirs.runMaintenance(time.milliseconds());
    }

    /// Registers in epoch 7 and appends a record.
    private LogDirs run(LogStorage on, Path... directories) throws IOException {
        LogDirs dirs = open(on, directories);
        dirs.runMarks().registered(7);
        append(dirs);
        return dirs;
    }

    private void kill(LogDirs dirs) {
        dirs.abandon();
        storage.killProcess();
    }

    private Previous previous(LogStorage on, Path... directories) throws IOException {
        try (LogDirs dirs = open(on, directories)) {
            return dirs.runMarks().previous();
        }
    }

    @Test
    void aNewDirectoryHasNoPreviousRun() throws IOException {
        assertThat(previous(storage, DATA)).isEqualTo(new Previous(-1, false, false, 0));
    }

    @Test
    void aNewDirectoryDoesNotMakeACopyLookLikeAPowerLoss() throws IOException {
        kill(run(storage, DATA));
        storage.delete(DATA.resolve(RunMarks.WITNESS));

        assertThat(previous(storage, DATA, SECOND))
                .returns(true, Previous::sameBoot)
                .returns(false, Previous::sameFiles);
    }

    @Test
    void aKillWithinOneBootLeavesTheSameFiles() throws IOException {
        LogDirs dirs = run(storage, DATA);
        long reported = dirs.runMarks().writeCount();
        kill(dirs);
        assertThat(previous(storage, DATA)).isEqualTo(new Previous(7, true, true, reported));
    }

    @Test
    void aKillAtAnyStepOfARoundLeavesTheSameFiles() throws IOException {
        boolean crashed = true;
        for (int step = 1; crashed; step++) {
            var disk = new SimulatedStorage(time, new Random(step));
            LogDirs dirs = run(disk, DATA);
            time.advanceMillis(500);
            dirs.directoryAt(DATA).beforeFirstChange(dirs.getOrCreate(PARTITION, LogConfig.DEFAULTS));
            disk.crashAt(step);
            dirs.runMarks().advance();
            crashed = disk.hasCrashed();
            disk.killProcess();

            assertThat(previous(disk, DATA).sameFiles()).as("step %d", step).isTrue();
        }
    }

    @Test
    void aCopyFromWithinARoundIsNotTheSameFiles() throws IOException {
        kill(run(storage, DATA));
        Path mark = DATA.resolve(RunMarks.MARK);
        byte[] witness = RunWitness.toBytes(1_000, storage.stamp(mark));
        time.advanceMillis(500);
        try (var file = storage.open(DATA.resolve(RunMarks.WITNESS), LogStorage.Access.READ_WRITE)) {
            file.write(ByteBuffer.wrap(witness), 0);
        }
        assertThat(previous(storage, DATA).sameFiles()).isTrue();

        storage.replace(mark, storage.readAll(mark), true);

        assertThat(previous(storage, DATA).sameFiles()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherMountMattersOnlyWithoutACleanStop(boolean cleanStop) throws IOException {
        LogDirs dirs = run(storage, DATA);
        if (cleanStop) {
            dirs.close(7);
        }
        SimulatedStorage unmounted = storage.copy();
        unmounted.reattach(DATA, SimulatedStorage.Unforced.LOST);
        open(unmounted, DATA).abandon();

        assertThat(previous(unmounted, DATA).sameFiles()).isEqualTo(cleanStop);
    }

    @Test
    void aPowerLossKeepsTheEpochAndShowsAnotherBoot() throws IOException {
        run(storage, DATA).abandon();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        Previous previous = previous(storage, DATA);
        assertThat(previous.brokerEpoch()).isEqualTo(7);
        assertThat(previous.sameBoot()).isFalse();
    }

    @Test
    void aBlockSnapshotHasALowerWriteCountThanWasReportedLater() throws IOException {
        LogDirs dirs = run(storage, DATA);
        SimulatedStorage snapshot = storage.copy();
        append(dirs);
        long reported = dirs.runMarks().writeCount();
        kill(dirs);
        Previous previous = previous(snapshot, DATA);
        assertThat(previous.sameFiles()).isTrue();
        assertThat(previous.writeCount()).isLessThan(reported);
    }

    @Test
    void aCopyWithPreservedTimesIsNotTheSameFiles(@TempDir Path root) throws IOException {
        var disk = new NioLogStorage();
        Path original = root.resolve("original");
        Path copy = root.resolve("copy");
        run(disk, original).abandon();
        try (var files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(original.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        assertThat(previous(disk, original).sameFiles()).isTrue();
        Previous copied = previous(disk, copy);
        assertThat(copied.brokerEpoch()).isEqualTo(7);
        assertThat(copied.sameFiles()).isFalse();
    }

    @Test
    void oneReplacedDirectoryOfTwoIsNotTheSameFiles() throws IOException {
        kill(run(storage, DATA, SECOND));
        storage.deleteTree(SECOND);
        assertThat(previous(storage, DATA, SECOND).sameFiles()).isFalse();
    }

    @Test
    void anInvalidatedDirectoryProvesNeitherACleanStopNorARegistration() throws IOException {
        run(storage, DATA).close(7);
        RunMarks.invalidate(storage, DATA);
        try (LogDirs dirs = open(storage, DATA)) {
            assertThat(dirs.previousBrokerEpoch()).isEqualTo(-1);
            assertThat(dirs.runMarks().previous()).isEqualTo(new Previous(0, false, false, 0));
            assertThat(dirs.getOrCreate(PARTITION, LogConfig.DEFAULTS).logEndOffset())
                    .isEqualTo(1);
        }
    }

    @Test
    void theLeaderEpochIsWrittenAgainAfterAFailureAndNeverFalls() throws IOException {
        LogDirs dirs = run(storage, DATA);
        dirs.runMarks().leaderEpoch().raise(131_072);
        storage.failWrites(1);
        dirs.runMarks().advance();
        assertThat(storage.exists(DATA.resolve(LeaderEpochMark.FILE_NAME))).isFalse();

        storage.failWrites(0);
        dirs.runMarks().leaderEpoch().raise(65_536);
        dirs.runMarks().advance();
        dirs.abandon();
        storage.cutPower(SimulatedStorage.Unforced.LOST);

        try (LogDirs next = open(storage, DATA)) {
            assertThat(next.runMarks().leaderEpoch().get()).isEqualTo(131_072);
        }
    }

    @Test
    void aCorruptLeaderEpochIsRepairedFromAnotherDirectory() throws IOException {
        try (LogDirs dirs = run(storage, DATA, SECOND)) {
            dirs.runMarks().leaderEpoch().raise(65_536);
            dirs.runMarks().advance();
        }
        storage.overwrite(DATA.resolve(LeaderEpochMark.FILE_NAME), new byte[100]);
        run(storage, DATA, SECOND).close();

        assertThat(storage.readAll(DATA.resolve(LeaderEpochMark.FILE_NAME)))
                .asString()
                .isEqualTo("version=1 leaderEpoch=65536\n");
    }

    @Test
    void aCorruptMarkProvesNothing() throws IOException {
        kill(run(storage, DATA));
        // Turns epoch 7 into 6.
        storage.flipBit(DATA.resolve(RunMarks.MARK), 8L * "version=1 brokerEpoch=".length());
        assertThat(previous(storage, DATA)).isEqualTo(new Previous(-1, false, false, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRemovedPartitionFolderIsReportedAlsoAfterAStartThatNeverRegistered(boolean cleanStop) throws Exception {
        LogDirs dirs = run(storage, DATA);
        if (cleanStop) {
            dirs.close(7);
        } else {
            kill(dirs);
        }
        storage.deleteTree(DATA.resolve("t-0"));

        for (int start = 1; start <= 2; start++) {
            dirs = open(storage, DATA);
            assertThat(dirs.missingFolders()).as("start %d", start).containsExactly(PARTITION);
            dirs.recovery().await();
            dirs.checkpoint();
            kill(dirs);
        }
    }

    @Test
    void maintenanceThatOutlastsACleanStopChangesNoFile() throws IOException {
        LogDirs dirs = run(storage, DATA);
        var compacted = dirs.getOrCreate(PARTITION, LogConfig.DEFAULTS);
        dirs.close(7);
        var stopped = storage.files(DATA);

        dirs.checkpoint();
        assertThatThrownBy(() -> dirs.directoryAt(DATA).saveDurably(compacted)).hasMessageContaining("is closed");

        assertThat(storage.files(DATA)).containsExactlyInAnyOrderEntriesOf(stopped);
    }

    @Test
    void aDeletedPartitionIsNotReportedAsMissing() throws IOException {
        LogDirs dirs = run(storage, DATA);
        dirs.checkpoint();
        dirs.delete(PARTITION.topicPartition());
        kill(dirs);
        try (LogDirs next = open(storage, DATA)) {
            assertThat(next.missingFolders()).isEmpty();
        }
    }
}
