package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.StorageException;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@StagesFaults
class LogTrashTest {
    private static final Path DIRECTORY = Path.of("/logs");
    private static final Uuid ID = new Uuid(1, 2);
    private static final TopicIdPartition ORDERS = new TopicIdPartition(ID, new TopicPartition("orders", 0));
    private static final TopicIdPartition RENAMED = new TopicIdPartition(ID, new TopicPartition("renamed", 0));
    private static final TopicIdPartition SUCCESSOR =
            new TopicIdPartition(Uuid.random(new Random(1)), ORDERS.topicPartition());
    private static final LogConfig CONFIG =
            LogConfig.DEFAULTS.toBuilder().segmentBytes(600).build();

    private final MockTime time = new MockTime();
    private SimulatedStorage storage = new SimulatedStorage(time, new Random(1));

    private LogDirs open() throws IOException {
        return LogDirs.open(List.of(DIRECTORY), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }

    private PartitionLog append(LogDirs dirs, TopicIdPartition partition, int count) {
        var log = dirs.getOrCreate(partition, CONFIG);
        for (int i = 0; i < count; i++) {
            var batch = new BatchBuilder()
                    .append(time.milliseconds(), new byte[1], new byte[20])
                    .build();
            log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
        }
        return log;
    }

    @Test
    void aLogOutlastsRetentionARestartAndAnotherTopicOfItsName() throws Exception {
        var dirs = open();
        append(dirs, ORDERS, 20);
        dirs.trash().add(ORDERS.topicPartition());
        assertThat(dirs.logs()).isEmpty();
        assertThat(LogFixture.records(append(dirs, SUCCESSOR, 1))).hasSize(1);
        dirs.trash().add(SUCCESSOR.topicPartition());
        dirs.runRetention(time.milliseconds() + 100 * CONFIG.retentionMs());
        dirs.close();

        dirs = open();
        long readBefore = storage.bytesRead();
        var log = dirs.getOrCreate(ORDERS, CONFIG);
        assertThat(log.logEndOffset()).isEqualTo(20);
        assertThat(storage.bytesRead()).as("bytes read by the undelete").isEqualTo(readBefore);
        assertThat(LogFixture.records(log)).hasSize(20);

        dirs.trash().purge(TrashNames.of(SUCCESSOR.topicId(), 0));
        dirs.runMaintenance(time.milliseconds());
        assertThat(storage.list(DIRECTORY)).noneMatch(name -> name.startsWith("trash~"));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void logsKeepTheirTopicsIfTheJournalOfTheirRenamesIsLost(boolean createdAgain, boolean zeroed) throws Exception {
        var dirs = open();
        var first = append(dirs, ORDERS, 20);
        first.setHighWatermark(20);
        first.advanceLogStartOffset(10);
        dirs.close();
        dirs = open();
        dirs.trash().add(ORDERS.topicPartition());
        if (createdAgain) {
            append(dirs, SUCCESSOR, 5);
        }
        storage.killProcess();
        for (String name : storage.list(DIRECTORY)) {
            if (name.startsWith(LogDirJournal.JOURNAL) && zeroed) {
                storage.overwrite(DIRECTORY.resolve(name), new byte[4096]);
            } else if (name.startsWith(LogDirJournal.JOURNAL)) {
                storage.delete(DIRECTORY.resolve(name));
            }
        }

        dirs = open();

        assertThat(dirs.logs()).extracting(PartitionLog::topicId).doesNotContain(ID);
        assertThat(LogFixture.records(dirs.getOrCreate(SUCCESSOR, CONFIG))).hasSize(createdAgain ? 5 : 0);
        assertThat(dirs.getOrCreate(RENAMED, CONFIG).logEndOffset()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicIsNotDeletedAsItsPredecessorAfterARebootWithAShortJournal(boolean torn) throws Exception {
        var dirs = open();
        append(dirs, ORDERS, 20).flush();
        dirs.checkpoint();
        Path journal = DIRECTORY.resolve(storage.list(DIRECTORY).stream()
                .filter(name -> name.startsWith(LogDirJournal.JOURNAL))
                .findFirst()
                .orElseThrow());
        byte[] earlier = storage.readAll(journal);
        dirs.delete(ORDERS.topicPartition());
        append(dirs, SUCCESSOR, 5).flush();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        storage.overwrite(journal, Arrays.copyOf(earlier, earlier.length + (torn ? 512 : 0)));

        dirs = open();

        if (torn) {
            assertThat(LogFixture.records(dirs.getOrCreate(SUCCESSOR, CONFIG))).hasSize(5);
        } else {
            dirs.delete(ORDERS.topicPartition());
            assertThat(dirs.strays().get(DIRECTORY)).hasSize(1);
        }
    }

    @Test
    void aCorruptTopicIdIsNotTakenForAnotherTopicWhenTheJournalIsLost() throws Exception {
        var dirs = open();
        append(dirs, ORDERS, 20);
        dirs.close();
        open();
        storage.killProcess();
        for (String name : storage.list(DIRECTORY)) {
            if (name.startsWith(LogDirJournal.JOURNAL)) {
                storage.delete(DIRECTORY.resolve(name));
            }
        }
        PartitionMetadataFile.write(storage, DIRECTORY.resolve("orders-0"), new Uuid(1, 3));

        assertThatThrownBy(open().getOrCreate(ORDERS, CONFIG)::open).hasMessageContaining("partition.metadata");
    }

    /// A power loss can keep a new partition's folder, and lose its `partition.metadata` and its journal entry.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFolderWithoutATopicIdGetsItsPartitionsIdAndComesBackFromTheTrash(boolean losesPowerAgain) throws Exception {
        open();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        Path folder = DIRECTORY.resolve("orders-0");
        storage.createDirectories(folder);
        var dirs = open();
        append(dirs, ORDERS, 20).flushRecords();
        if (losesPowerAgain) {
            storage.cutPower(SimulatedStorage.Unforced.LOST);
            dirs = open();
        }

        assertThat(dirs.logs()).extracting(PartitionLog::topicId).containsExactly(ID);
        assertThat(PartitionMetadataFile.read(storage, folder)).isEqualTo(ID);
        dirs.trash().add(ORDERS.topicPartition());
        assertThat(LogFixture.records(dirs.getOrCreate(ORDERS, CONFIG))).hasSize(20);
    }

    @Test
    void aCrashAtAnyStepLeavesOneLogWithEverything() throws Exception {
        for (int kind = 0; kind < 3; kind++) {
            int at = 1;
            while (crashes(kind, at)) {
                at++;
            }
            assertThat(at).isGreaterThan(10);
        }
    }

    /// @return whether the two moves took so many steps
    private boolean crashes(int kind, int at) throws IOException {
        storage = new SimulatedStorage(time, new Random(at));
        var dirs = open();
        append(dirs, ORDERS, 20);
        dirs.flushAll();
        storage.crashAt(at);
        try {
            dirs.trash().add(ORDERS.topicPartition());
            dirs.getOrCreate(RENAMED, CONFIG);
        } catch (StorageException e) {
            assertThat(storage.hasCrashed()).isTrue();
        }
        boolean crashed = storage.hasCrashed();
        switch (kind) {
            case 0 -> storage.killProcess();
            case 1 -> storage.cutPower(SimulatedStorage.Unforced.LOST);
            default -> storage.cutPower(SimulatedStorage.Unforced.RANDOM);
        }

        dirs = open();
        String when = "crash " + kind + " at " + at;
        assertThat(dirs.missingFolders()).as(when).isEmpty();
        assertThat(dirs.logs().size() + dirs.trash().logs().size()).as(when).isOne();
        dirs.trash().add(ORDERS.topicPartition());
        assertThat(LogFixture.records(append(dirs, RENAMED, 1))).as(when).hasSize(21);
        return crashed;
    }

    @Test
    void anUndeleteLeavesAnotherPartitionAloneThatIsStillOnItsWayToTheTrash() throws Exception {
        var beforeRename = new ArrayDeque<Runnable>();
        var interrupted = (LogStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (method.getName().equals("rename")
                            && !beforeRename.isEmpty()
                            && storage.isDirectory((Path) arguments[0])) {
                        beforeRename.remove().run();
                    }
                    try {
                        return method.invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        var dirs = LogDirs.open(
                List.of(DIRECTORY), interrupted, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        var second = new TopicIdPartition(ID, new TopicPartition("orders", 1));
        append(dirs, ORDERS, 20);
        append(dirs, second, 20);
        dirs.trash().add(second.topicPartition());
        beforeRename.add(() -> dirs.getOrCreate(second, CONFIG));

        dirs.trash().add(ORDERS.topicPartition());

        assertThat(beforeRename).isEmpty();
        assertThat(LogFixture.records(dirs.getOrCreate(ORDERS, CONFIG))).hasSize(20);
        assertThat(LogFixture.records(dirs.getOrCreate(second, CONFIG))).hasSize(20);
    }

    @Test
    void aLogThatAFullDiskKeptOutOfTheTrashIsNotTakenForAStray() throws Exception {
        var dirs = open();
        append(dirs, ORDERS, 20);
        storage.quota(0);
        assertThatThrownBy(() -> dirs.trash().add(ORDERS.topicPartition())).isInstanceOf(ApiException.class);

        storage.quota(Long.MAX_VALUE);
        assertThat(LogFixture.records(append(dirs, SUCCESSOR, 1))).hasSize(1);
        assertThat(LogFixture.records(dirs.getOrCreate(RENAMED, CONFIG))).hasSize(20);
    }

    @Test
    void noSpaceForTheProducerSnapshotTakesNoDirectoryOffline() throws Exception {
        var dirs = open();
        var batch = new BatchBuilder()
                .producer(7, (short) 0, 0)
                .append(time.milliseconds(), new byte[1], new byte[20])
                .build();
        append(dirs, ORDERS, 1).appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
        dirs.flushAll();
        storage.quota(0);

        Throwable refusal = catchThrowable(() -> dirs.trash().add(ORDERS.topicPartition()));

        assertThat(dirs.directories()).noneMatch(LogDirState.Offline.class::isInstance);
        assertThat(refusal).isInstanceOf(ApiException.class);
        storage.quota(Long.MAX_VALUE);
        assertThat(LogFixture.records(dirs.getOrCreate(RENAMED, CONFIG))).hasSize(2);
    }

    @Test
    void aLogInAFailedDirectoryDoesNotComeBackEmpty() throws Exception {
        var dirs = open();
        append(dirs, ORDERS, 20);
        storage.failForces(1);
        dirs.trash().add(ORDERS.topicPartition());
        assertThatThrownBy(() -> dirs.getOrCreate(ORDERS, CONFIG)).isInstanceOf(StorageException.class);
    }
}
