package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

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
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.StorageException;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What happens in one log directory must not cost the replicas in another, or count as a loss where there is none.
@StagesFaults
class TwoDirectoriesTest {

    private static final Path FIRST = Path.of("/first");
    private static final Path SECOND = Path.of("/second");
    private static final LogConfig CONFIG =
            LogConfig.DEFAULTS.toBuilder().retentionMs(1_000).build();

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));
    private LogDirs dirs;
    private Uuid topicId = new Uuid(1, 2);
    private int leaderEpoch = LogFixture.EPOCH;

    TwoDirectoriesTest() throws IOException {
        dirs = open();
    }

    @Test
    void retentionContinuesBesideAnOfflineDirectory() {
        List<PartitionLog> logs = IntStream.range(0, 10)
                .mapToObj(number -> append(number, number % 2 == 0 ? FIRST : SECOND))
                .toList();
        logs.forEach(PartitionLog::roll);
        failDirectoryOf(logs.getFirst());
        time.advanceMillis(2_000);

        dirs.runRetention(time.milliseconds());

        assertThat(logs.stream().map(PartitionLog::logStartOffset))
                .containsExactly(0L, 1L, 0L, 1L, 0L, 1L, 0L, 1L, 0L, 1L);
    }

    @Test
    void aStopOnAFullDiskCountsAsAKillAtWorst() throws IOException {
        int unclean = 0;
        for (int free = 0; free < 1_500; free += 30) {
            var machine = new TwoDirectoriesTest();
            machine.dirs.runMarks().registered(5);
            machine.append(0, FIRST);
            machine.append(1, SECOND);
            machine.leaveFree(free);

            machine.dirs.close(5);

            machine.disk.capacity(Long.MAX_VALUE);
            LogDirs next = machine.open();
            assertThat(next.runMarks().previous().sameFiles()).isTrue();
            assertThat(next.logs()).hasSize(2).allMatch(log -> log.logEndOffset() == 1);
            unclean += next.previousBrokerEpoch() == 5 ? 0 : 1;
        }
        assertThat(unclean).isBetween(1, 49);
    }

    @Test
    void aKillInAMoveLeavesNoMissingFolderAndNoStray() throws IOException {
        boolean killed = true;
        for (int step = 1; killed; step++) {
            var machine = new TwoDirectoriesTest();
            machine.append(0, FIRST).advanceLogStartOffset(1);
            FutureLog copy = machine.preparedMove(machine.append(0, FIRST));
            machine.disk.crashAt(step);
            Throwable failure = catchThrowable(() -> machine.dirs.moves().finish(copy));
            killed = machine.disk.hasCrashed();
            assertThat(failure == null || killed).as("%s", failure).isTrue();
            machine.disk.killProcess();

            LogDirs next = machine.open();

            assertThat(next.missingFolders()).isEmpty();
            assertThat(next.strays().values()).allMatch(List::isEmpty);
            assertThat(next.logs()).singleElement().matches(log -> log.logEndOffset() == 2);
        }
    }

    @Test
    void aMoveWhoseSourceDirectoryIsGoneIsReportedAsMissing() throws IOException {
        PartitionLog log = append(0, FIRST);
        preparedMove(log);
        dirs.close();

        LogDirs next =
                LogDirs.open(List.of(SECOND), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);

        assertThat(next.missingFolders()).containsExactly(new TopicIdPartition(topicId, log.topicPartition()));
    }

    @Test
    void anOutdatedCopyDoesNotHideAMissingFolder() throws IOException {
        PartitionLog log = append(0, FIRST);
        Path source = log.directory();
        byte[] outdated = disk.readAll(source.resolve("00000000000000000000.log"));
        byte[] topicId = disk.readAll(source.resolve("partition.metadata"));
        assertThat(dirs.moves().finish(preparedMove(log))).isTrue();
        append(0, SECOND);
        dirs.close();
        disk.deleteTree(log.directory());
        disk.createDirectories(source);
        disk.replace(source.resolve("00000000000000000000.log"), outdated, true);
        disk.replace(source.resolve("partition.metadata"), topicId, true);

        assertThat(open().missingFolders()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void aDirectoryThatFailedDoesNotDisplaceATopicThatWasCreatedAgain(boolean maintenanceRan, boolean metadataAccepted)
            throws IOException {
        dirs.runMarks().registered(5);
        PartitionLog deleted = append(0, FIRST);
        failDirectoryOf(deleted);
        if (maintenanceRan) {
            dirs.runMaintenance(time.milliseconds());
        }
        dirs.delete(deleted.topicPartition());
        topicId = new Uuid(3, 4);
        append(0, SECOND).flush();
        disk.killProcess();
        if (metadataAccepted) {
            RunMarks.invalidate(disk, FIRST);
            RunMarks.invalidate(disk, SECOND);
        }

        assertThat(open().logs()).singleElement().returns(topicId, PartitionLog::topicId);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, /second, 2", "3, 0, /first, 3", "2, 1, /first, 2"})
    void aMovedLogOnAFailedDirectoryCountsOnlyIfItHasAllOfItsReplacement(int copied, long start, Path current, long end)
            throws IOException {
        dirs.runMarks().registered(5);
        assertThat(dirs.moves().finish(preparedMove(append(0, FIRST)))).isTrue();
        PartitionLog moved = append(0, SECOND);
        failDirectoryOf(moved);
        dirs.delete(moved.topicPartition());
        for (int i = 0; i < copied; i++) {
            append(0, FIRST).flush();
        }
        Objects.requireNonNull(dirs.get(moved.topicPartition())).advanceLogStartOffset(start);
        dirs.runMaintenance(time.milliseconds());
        disk.killProcess();

        LogDirs next = open();

        assertThat(next.logs())
                .singleElement()
                .returns(current, PartitionLog::logDir)
                .returns(end, PartitionLog::logEndOffset);
        assertThat(next.strays().get(current.equals(FIRST) ? SECOND : FIRST)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "0, 3, 0", "0, 2, 1"})
    void anOutdatedLogLosesAlthoughItsDirectoryWasUsedLast(int newEpochs, int end, long start) throws IOException {
        append(0, FIRST);
        runWithoutTheFirstDirectory();
        leaderEpoch += newEpochs;
        for (int i = 1; i < end; i++) {
            append(0, SECOND);
        }
        append(0, SECOND).advanceLogStartOffset(start);
        dirs.close();
        dirs = LogDirs.open(List.of(FIRST), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        dirs.runMarks().registered(7);
        dirs.close();

        LogDirs next = open();

        assertThat(next.logs()).singleElement().returns(SECOND, PartitionLog::logDir);
        assertThat(next.strays().get(FIRST)).hasSize(1);
        assertThat(next.missingFolders()).as("only if they diverge").hasSize(newEpochs);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutdatedLogLosesWithoutAComparableRunMark(boolean metadataAccepted) throws IOException {
        runWithoutTheFirstDirectory();
        leaderEpoch++;
        append(0, SECOND);
        if (metadataAccepted) {
            // Broker epochs begin again in the accepted history.
            dirs.runMarks().registered(2);
        }
        dirs.close();
        if (!metadataAccepted) {
            disk.overwrite(SECOND.resolve(RunMarks.MARK), new byte[40]);
        }

        assertThat(open().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
    }

    @Test
    void anEmptiedLogDoesNotDisplaceTheRecordsAfterIt() throws IOException {
        dirs.runMarks().registered(7);
        append(0, FIRST).advanceLogStartOffset(1);
        dirs.close();
        dirs = LogDirs.open(List.of(SECOND), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        dirs.runMarks().registered(6);
        append(0, SECOND);
        append(0, SECOND).advanceLogStartOffset(1);
        dirs.close();

        assertThat(open().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
    }

    @ParameterizedTest
    @CsvSource({"0, 3, /second", "1, 3, /second", "-1, 3, /first", "1, 0, /first"})
    void anEmptiedLogWinsOnlyIfItIsLaterByOffsetAndEpoch(int newEpochs, int end, Path current) throws IOException {
        runWithoutTheFirstDirectory();
        leaderEpoch += newEpochs;
        IntStream.range(0, end).forEach(_ -> append(0, SECOND));
        PartitionLog emptied = dirs.getOrCreate(new TopicIdPartition(topicId, new TopicPartition("topic", 0)), CONFIG);
        if (end == 0) {
            emptied.beginEpoch(leaderEpoch);
            emptied.saveLedEpoch(leaderEpoch);
        }
        emptied.advanceLogStartOffset(end);
        dirs.close();
        dirs = LogDirs.open(List.of(FIRST), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        dirs.runMarks().registered(7);
        dirs.close();

        assertThat(open().logs()).singleElement().returns(current, PartitionLog::logDir);
    }

    @Test
    void aLaterRecordDoesNotDisplaceTheLogOfALaterLeader() throws IOException {
        append(0, FIRST);
        leaderEpoch++;
        runWithoutTheFirstDirectory();
        leaderEpoch--;
        append(0, SECOND);
        append(0, SECOND);
        PartitionLog leader = append(0, SECOND);
        leader.beginEpoch(leaderEpoch + 2);
        leader.saveLedEpoch(leaderEpoch + 2);
        dirs.close();

        assertThat(open().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void deletedRecordsDoNotReturnWithAnUndelete(int outdatedRecords) throws IOException {
        for (int i = 1; i < outdatedRecords; i++) {
            append(0, FIRST);
        }
        runWithoutTheFirstDirectory();
        append(0, SECOND);
        PartitionLog emptied = append(0, SECOND);
        emptied.advanceLogStartOffset(2);
        dirs.trash().add(emptied.topicPartition());
        dirs.close();

        dirs = open();
        dirs.trash().add(emptied.topicPartition());

        assertThat(dirs.getOrCreate(new TopicIdPartition(topicId, emptied.topicPartition()), CONFIG)
                        .logStartOffset())
                .isEqualTo(2);
    }

    @Test
    void deletedRecordsDoNotReturnWithAnOutdatedLog() throws IOException {
        append(0, FIRST);
        runWithoutTheFirstDirectory();
        append(0, SECOND).advanceLogStartOffset(1);
        dirs.close();

        assertThat(open().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
    }

    @Test
    void aCopyWithEarlierRecordsIsNotDeletedAsTheSourceOfAMove() throws IOException {
        append(0, FIRST);
        PartitionLog log = append(0, FIRST);
        assertThat(dirs.moves().finish(preparedMove(log))).isTrue();
        log.advanceLogStartOffset(1);
        dirs.close(5);
        copy(log, FIRST.resolve("topic-0"));

        assertThat(open().strays().get(FIRST)).hasSize(1);
    }

    @Test
    void aFailedLookUpOfAFolderDoesNotGetItsLogDeleted() throws IOException {
        runWithoutTheFirstDirectory();
        append(0, SECOND);
        Path current = append(0, SECOND).directory();
        dirs.close();

        dirs = open((LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(),
                new Class<?>[] {LogStorage.class},
                (_, method, arguments) -> method.getName().equals("exists") && arguments[0].equals(current)
                        ? false
                        : method.invoke(disk, arguments)));

        assertThat(dirs.logs()).singleElement().returns(current, PartitionLog::directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "renamed"})
    void aDirectoryThatMissedARunDoesNotDisplaceALogInTheTrash(String undeletedAs) throws IOException {
        runWithoutTheFirstDirectory();
        append(0, SECOND);
        dirs.trash().add(append(0, SECOND).topicPartition());
        dirs.close();

        dirs = open();
        dirs.trash().add(new TopicPartition("topic", 0));

        var undeleted = new TopicIdPartition(topicId, new TopicPartition(undeletedAs, 0));
        assertThat(dirs.getOrCreate(undeleted, CONFIG).logEndOffset()).isEqualTo(2);
        assertThat(dirs.strays().get(FIRST)).hasSize(1);
    }

    @Test
    void aShorterLogInTheTrashDoesNotDisplaceTheLogOfADirectoryThatWasAbsent() throws IOException {
        append(0, FIRST);
        runWithoutTheFirstDirectory();
        dirs.trash().add(append(0, SECOND).topicPartition());
        dirs.close();

        LogDirs next = open();

        assertThat(next.logs()).singleElement().returns(2L, PartitionLog::logEndOffset);
        assertThat(next.missingFolders()).hasSize(1);
    }

    @Test
    void aLogInTheTrashIsCompleteIfRetentionHasPassedItsOutdatedTwin() throws IOException {
        runWithoutTheFirstDirectory();
        append(0, SECOND);
        append(0, SECOND);
        append(0, SECOND).advanceLogStartOffset(2);
        dirs.trash().add(new TopicPartition("topic", 0));
        dirs.close();

        LogDirs next = open();

        assertThat(next.trash().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
        assertThat(next.missingFolders()).isEmpty();
    }

    @Test
    void anAbandonedCopyIsNoLossIfItsLogIsInTheTrash() throws IOException {
        PartitionLog log = append(0, FIRST);
        dirs.moves().abandon(preparedMove(log));
        dirs.trash().add(log.topicPartition());
        dirs.close();

        assertThat(open().missingFolders()).isEmpty();
    }

    @Test
    void aCopyUnderAnotherNameIsNotDeletedAsTheSourceOfAMove() throws IOException {
        PartitionLog log = append(0, FIRST);
        assertThat(dirs.moves().finish(preparedMove(log))).isTrue();
        dirs.close();
        copy(log, FIRST.resolve("topic.bak-0"));

        assertThat(open().strays().get(FIRST)).hasSize(1);
    }

    private void copy(PartitionLog log, Path folder) throws IOException {
        disk.createDirectories(folder);
        for (String name : List.of("00000000000000000000.log", "partition.metadata")) {
            disk.replace(folder.resolve(name), disk.readAll(log.directory().resolve(name)), true);
        }
    }

    @Test
    void aDeletedTopicOnAReturningDirectoryCanBeUndeletedBesideItsSuccessor() throws IOException {
        var deleted = new TopicIdPartition(topicId, new TopicPartition("old", 0));
        runWithoutTheFirstDirectory();
        topicId = new Uuid(3, 4);
        append(0, SECOND);
        dirs.close();

        dirs = open();

        assertThat(dirs.logs()).singleElement().returns(topicId, PartitionLog::topicId);
        assertThat(LogFixture.records(dirs.getOrCreate(deleted, CONFIG))).hasSize(1);
    }

    @Test
    void anUndeleteWaitsForALogThatAFullDiskKeepsOutOfTheTrash() throws IOException {
        var deleted = returnFullWithADeletedTopic();

        assertThatThrownBy(() -> dirs.getOrCreate(deleted, CONFIG)).isInstanceOf(ApiException.class);
        assertThat(dirs.strays().getOrDefault(FIRST, List.of())).isEmpty();
        assertThat(dirs.missingFolders()).isEmpty();
        disk.capacity(Long.MAX_VALUE);

        assertBothTopicsAreComplete(deleted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatWaitsForTheTrashSurvivesARestart(boolean stillFull) throws IOException {
        var deleted = returnFullWithADeletedTopic();
        disk.capacity(Long.MAX_VALUE);
        dirs.runMarks().registered(7);
        dirs.close();

        dirs = open(stillFull ? fullAfterOpening() : disk);
        if (stillFull) {
            assertThat(dirs.logs()).singleElement().returns(topicId, PartitionLog::topicId);
            disk.capacity(Long.MAX_VALUE);
        } else {
            // As the broker does, if the deleted topic's log has kept the name.
            dirs.trash().add(new TopicPartition("topic", 0));
        }

        assertBothTopicsAreComplete(deleted);
    }

    @Test
    void aLogThatWaitsForTheTrashNeedsNoSpaceToReturnUnderItsName() throws IOException {
        var deleted = new TopicIdPartition(returnFullWithADeletedTopic().topicId(), new TopicPartition("topic", 0));
        disk.capacity(Long.MAX_VALUE);
        dirs.trash().add(deleted.topicPartition());
        leaveFree(0);

        assertThat(LogFixture.records(dirs.getOrCreate(deleted, CONFIG))).hasSize(1);
        assertThat(dirs.trash().topicIds().values()).containsExactly(topicId);
    }

    @Test
    void aNewLogDoesNotTakeTheFolderOfOneThatWaitsForTheTrash() throws IOException {
        var deleted = returnFullWithADeletedTopic();
        disk.capacity(Long.MAX_VALUE);
        dirs.delete(new TopicPartition("topic", 0));
        topicId = new Uuid(5, 6);

        append(0, FIRST);
        append(0, FIRST);

        assertBothTopicsAreComplete(deleted);
    }

    @Test
    void aMoveIsRefusedUntilMaintenanceHasMovedTheOldLogToTheTrash() throws IOException {
        var deleted = returnFullWithADeletedTopic();
        disk.capacity(Long.MAX_VALUE);
        PartitionLog log = dirs.logs().iterator().next();
        assertThatThrownBy(() -> dirs.moves().begin(log, FIRST)).isInstanceOf(ApiException.class);

        time.advanceMillis(LogDirsConfig.defaults(new Random(1)).checkpointIntervalMs());
        dirs.runMaintenance(time.milliseconds());

        assertThat(dirs.moves().begin(log, FIRST)).isNotNull();
        assertBothTopicsAreComplete(deleted);
    }

    @Test
    void aLogThatWaitsForTheTrashCanBePurged() throws IOException {
        var deleted = returnFullWithADeletedTopic();
        disk.capacity(Long.MAX_VALUE);

        dirs.trash().purge(TrashNames.of(deleted.topicId(), 0));
        dirs.close();

        assertThat(open().withTrash()).singleElement().returns(topicId, PartitionLog::topicId);
        assertThat(disk.list(FIRST)).noneMatch(FolderNames::isStray);
    }

    /// The deleted topic has one record in the first directory, and its successor two in the second.
    ///
    /// @return the deleted partition under another name
    private TopicIdPartition returnFullWithADeletedTopic() throws IOException {
        var deleted = new TopicIdPartition(topicId, new TopicPartition("old", 0));
        runWithoutTheFirstDirectory();
        topicId = new Uuid(3, 4);
        append(0, SECOND);
        append(0, SECOND);
        dirs.close();
        dirs = open(fullAfterOpening());
        return deleted;
    }

    private void assertBothTopicsAreComplete(TopicIdPartition deleted) throws IOException {
        var successor = new TopicIdPartition(topicId, new TopicPartition("topic", 0));
        for (int run = 0; run < 2; run++) {
            assertThat(LogFixture.records(dirs.getOrCreate(deleted, CONFIG))).hasSize(1);
            assertThat(LogFixture.records(dirs.getOrCreate(successor, CONFIG))).hasSize(2);
            disk.killProcess();
            dirs = open();
        }
    }

    /// The older log may be of a deleted topic, or of the same one. From the trash it would replace the newer log.
    @Test
    void anOutdatedLogDoesNotDisplaceOneWithoutATopicId() throws IOException {
        var partition = new TopicIdPartition(topicId, new TopicPartition("topic", 0));
        runWithoutTheFirstDirectory();
        topicId = Uuid.ZERO;
        append(0, SECOND);
        append(0, SECOND);
        dirs.close();

        dirs = open();

        assertThat(dirs.getOrCreate(partition, CONFIG).logEndOffset()).isEqualTo(2);
        assertThat(dirs.strays().get(FIRST)).hasSize(1);
    }

    @Test
    void anOutdatedLogIsSetAsideOnAFullDisk() throws IOException {
        runWithoutTheFirstDirectory();
        append(0, SECOND);
        dirs.close();
        dirs = open(fullAfterOpening());
        disk.capacity(Long.MAX_VALUE);
        dirs.runMarks().registered(7);
        dirs.close();

        assertThat(open().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
    }

    /// Leaves one record of partition 0 there.
    private void runWithoutTheFirstDirectory() throws IOException {
        dirs.runMarks().registered(5);
        append(0, FIRST);
        dirs.close();
        dirs = LogDirs.open(List.of(SECOND), disk, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        dirs.runMarks().registered(6);
    }

    private LogStorage fullAfterOpening() {
        var filled = new AtomicBoolean();
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    // Both directories have written their own files by then.
                    if (method.getName().equals("exists")
                            && arguments[0].equals(SECOND.resolve("topic-0"))
                            && !filled.getAndSet(true)) {
                        leaveFree(0);
                    }
                    if (method.getName().equals("usableBytes") && arguments[0].equals(SECOND)) {
                        return Long.MAX_VALUE;
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void aHungWriteOfARunMarkDoesNotBlockChangesOfMetadata() throws Exception {
        var armed = new AtomicBoolean();
        var hung = new CountDownLatch(1);
        var released = new CountDownLatch(1);
        dirs.close();
        dirs = open((LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (armed.get()
                            && method.getName().equals("open")
                            && arguments[0].equals(FIRST.resolve(RunMarks.MARK))) {
                        hung.countDown();
                        released.await();
                    }
                    return method.invoke(disk, arguments);
                }));
        dirs.runMarks().registered(5);
        append(0, FIRST);
        armed.set(true);
        Thread maintenance = Thread.ofPlatform().start(dirs.runMarks()::advance);
        try {
            hung.await();
            dirs.directoryAt(FIRST).fail("Writing failed", new IOException("Input/output error"));

            assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
                dirs.runMarks().registered(5);
                append(1, SECOND);
            });

            assertThat(RunMarks.failuresOutlived(disk, SECOND)).isOne();
        } finally {
            released.countDown();
            maintenance.join();
        }
        assertThat(RunMarks.failuresOutlived(disk, SECOND)).isOne();
    }

    private void failDirectoryOf(PartitionLog log) {
        disk.failForces(1);
        assertThatThrownBy(log::flush).isInstanceOf(StorageException.class);
        disk.failForces(0);
    }

    @Test
    void aDirectoryThatMissedARunIsStillOutdatedAfterMetadataWasAccepted() throws IOException {
        runWithoutTheFirstDirectory();
        append(0, SECOND);
        dirs.close();

        for (Path directory : List.of(FIRST, SECOND, SECOND)) {
            RunMarks.invalidate(disk, directory);
        }

        assertThat(open().logs()).singleElement().returns(SECOND, PartitionLog::logDir);
    }

    @Test
    void aReadThatRebuildsAnIndexOnAFullDiskFailsAlone() throws IOException {
        append(0, FIRST).roll();
        Path folder = append(0, FIRST).directory();
        dirs.close();
        disk.delete(folder.resolve("00000000000000000000.timeindex"));
        dirs = open();
        PartitionLog log = dirs.logs().iterator().next();
        log.open();
        leaveFree(0);

        assertThatThrownBy(log::maxTimestamp).isInstanceOf(ApiException.class);

        disk.capacity(Long.MAX_VALUE);
        assertThat(LogFixture.records(log)).hasSize(2);
        assertThat(log.maxTimestamp()).isNotNull();
    }

    @Test
    void aNameThatWasFreedOnAFullDiskStaysFreeInAPowerLoss() throws IOException {
        for (int free = 0; free < 1_000; free += 20) {
            var machine = new TwoDirectoriesTest();
            TopicPartition name = machine.append(0, FIRST).topicPartition();
            machine.dirs.flushAll();
            machine.dirs.checkpoint();
            machine.leaveFree(free);
            Throwable refusal = catchThrowable(() -> machine.dirs.trash().add(name));
            machine.disk.capacity(Long.MAX_VALUE);
            assertThat(refusal == null || refusal instanceof ApiException).isTrue();
            machine.topicId = new Uuid(3, 4);
            machine.append(0, FIRST).flush();

            machine.disk.cutPower(SimulatedStorage.Unforced.LOST);

            PartitionLog log = machine.open().getOrCreate(new TopicIdPartition(machine.topicId, name), CONFIG);
            assertThat(log.logEndOffset()).as("with %d free bytes", free).isOne();
        }
    }

    @Test
    void aStartAfterAKillInAMoveNeedsNoSpaceToClearItsSource() throws IOException {
        assertThat(preparedMove(append(0, FIRST)).swap()).isNotNull();
        disk.killProcess();

        LogDirs next = open(fullAfterOpening());

        assertThat(next.directories()).allMatch(LogDirState.Online.class::isInstance);
        assertThat(next.logs()).singleElement().returns(SECOND, PartitionLog::logDir);
        assertThat(disk.exists(FIRST.resolve("topic-0"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntryThatAMoveLeftDoesNotDisplaceTheLogInTheTrash(boolean nameIsInUse) throws IOException {
        PartitionLog log = append(0, FIRST);
        dirs.checkpoint();
        Path journal = FIRST.resolve(LogDirJournal.JOURNAL + 0);
        byte[] beforeTheMove = disk.readAll(journal);
        assertThat(dirs.moves().finish(preparedMove(log))).isTrue();
        dirs.trash().add(log.topicPartition());
        if (nameIsInUse) {
            topicId = new Uuid(3, 4);
            append(0, SECOND);
        }
        disk.killProcess();
        // As on a full disk.
        disk.overwrite(journal, beforeTheMove);

        LogDirs next = open();

        assertThat(next.missingFolders()).isEmpty();
        assertThat(LogFixture.records(
                        next.getOrCreate(new TopicIdPartition(log.topicId(), log.topicPartition()), CONFIG)))
                .hasSize(1);
    }

    @Test
    void anEntryThatAMoveLeftDoesNotDisplaceAShorterLogInTheTrash() throws IOException {
        append(0, FIRST);
        PartitionLog log = append(0, FIRST);
        dirs.flushAll();
        dirs.checkpoint();
        Path journal = FIRST.resolve(LogDirJournal.JOURNAL + 0);
        byte[] beforeTheMove = disk.readAll(journal);
        assertThat(dirs.moves().finish(preparedMove(log))).isTrue();
        log.truncateTo(1);
        dirs.trash().add(log.topicPartition());
        disk.killProcess();
        disk.overwrite(journal, beforeTheMove);

        LogDirs next = open();
        next.trash().add(log.topicPartition());

        assertThat(LogFixture.records(next.getOrCreate(new TopicIdPartition(topicId, log.topicPartition()), CONFIG)))
                .hasSize(1);
    }

    @Test
    void noCopyOfAMissingFolderIsDeleted() throws IOException {
        PartitionLog log = append(0, FIRST);
        List<Path> copies = List.of(
                SECOND.resolve("topic-0"),
                SECOND.resolve(TrashNames.of(topicId, 0).toString()));
        for (Path folder : copies) {
            copy(log, folder);
        }
        append(0, FIRST);
        dirs.close();
        disk.deleteTree(log.directory());

        assertThat(open().missingFolders()).hasSize(1);
        assertThat(copies).allMatch(disk::exists);
    }

    private void leaveFree(int bytes) {
        disk.capacity(Integer.MAX_VALUE);
        disk.capacity(Integer.MAX_VALUE - disk.usableBytes(FIRST) + bytes);
    }

    @Test
    void theMoveOfARefusedLogStillHasALag() throws IOException {
        PartitionLog log = append(0, FIRST);
        dirs.moves().begin(log, SECOND);
        dirs.checkpoint();
        append(0, FIRST);
        disk.killProcess();
        disk.overwrite(log.directory().resolve("00000000000000000000.log"), new byte[5]);

        FutureLog resumed = Objects.requireNonNull(open().moves().of(log.topicPartition()));

        assertThat(resumed.log().refusal()).isNotNull();
        assertThat(resumed.offsetLag()).isOne();
    }

    private FutureLog preparedMove(PartitionLog log) {
        FutureLog copy = Objects.requireNonNull(dirs.moves().begin(log, SECOND));
        copy.step(1 << 20, ByteBuffer.allocate(1 << 12));
        copy.prepare();
        return copy;
    }

    private PartitionLog append(int number, Path directory) {
        var partition = new TopicIdPartition(topicId, new TopicPartition("topic", number));
        dirs.prefer(partition.topicPartition(), directory);
        PartitionLog log = dirs.getOrCreate(partition, CONFIG);
        ByteBuffer batch = new BatchBuilder()
                .producer(7, (short) 0, (int) log.logEndOffset())
                .append(time.milliseconds(), new byte[1], new byte[1])
                .build();
        log.appendAsLeader(batch, leaderEpoch, AppendOrigin.CLIENT, time.milliseconds());
        log.setHighWatermark(log.logEndOffset());
        return log;
    }

    private LogDirs open() throws IOException {
        return open(disk);
    }

    private LogDirs open(LogStorage storage) throws IOException {
        return LogDirs.open(
                List.of(FIRST, SECOND), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }
}
