package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.segment.CorruptBatch;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.MarkSettings;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Fsynced records after the recovery point, with corruption that looks like a torn write.
@StagesFaults
class DiscardedTailsTest {

    private static final Path DATA = Path.of("/data");
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", 0));
    private static final Path FIRST = SegmentFiles.path(DATA.resolve("t-0"), 0, SegmentFiles.LOG);
    private static final Path SECOND = SegmentFiles.path(DATA.resolve("t-0"), 3, SegmentFiles.LOG);
    private static final LogConfig CONFIG =
            LogConfig.DEFAULTS.toBuilder().segmentBytes(7000).build();

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(3));
    private final byte[] value = new byte[2000];
    private int batchBytes;
    private int reportedCopies;
    private boolean flushed;

    @Test
    void everyTruncatedByteSurvivesAnotherPowerLoss() throws IOException {
        writeAndLosePower(5);
        storage.flipBit(FIRST, 8L * (batchBytes + 1000));
        byte[] first = storage.readAll(FIRST);
        byte[] second = storage.readAll(SECOND);

        assertThat(open().getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(1);
        storage.cutPower(SimulatedStorage.Unforced.LOST);

        assertThat(open().strays().getOrDefault(DATA, List.of())).isEmpty();
        assertThat(kept()).hasSize(1);
        assertThat(storage.readAll(kept().getFirst().resolve(FIRST.getFileName())))
                .isEqualTo(Arrays.copyOfRange(first, batchBytes, first.length));
        assertThat(storage.readAll(kept().getFirst().resolve(SECOND.getFileName())))
                .isEqualTo(second);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFolderIsDeletedAfterAWeek(boolean restarted) throws IOException {
        writeAndLosePower(3);
        storage.flipBit(FIRST, 8L * 1000);
        LogDirs dirs = open();
        if (restarted) {
            dirs.close();
            dirs = open();
        }

        time.advanceMillis(Duration.ofDays(6).toMillis());
        dirs.runMaintenance(time.milliseconds());
        assertThat(kept()).hasSize(1);

        time.advanceMillis(Duration.ofDays(1).toMillis());
        dirs.runMaintenance(time.milliseconds());
        assertThat(kept()).isEmpty();
    }

    @Test
    void theFolderIsCountedUntilItsTopicIsPurgedAfterAnotherPowerLoss() throws IOException {
        writeAndLosePower(3);
        storage.flipBit(FIRST, 8L * 1000);
        open();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        LogDirs dirs = open();
        dirs.runMaintenance(time.milliseconds());
        assertThat(reportedCopies).isEqualTo(1);

        dirs.expireCopiesOf(List.of(PARTITION.topicId()));
        dirs.runMaintenance(time.milliseconds());

        assertThat(kept()).isEmpty();
        assertThat(reportedCopies).isZero();
    }

    @Test
    void zerosAreNotKept() throws IOException {
        writeAndLosePower(3);
        storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 100_000));

        assertThat(open().getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(3);
        assertThat(kept()).isEmpty();
    }

    @Test
    void aCorruptLengthDoesNotPassForAnUnfinishedAppend() throws IOException {
        writeAndLosePower(3);
        storage.flipBit(FIRST, 8L * (batchBytes + RecordBatch.LENGTH_OFFSET + 1));

        assertThat(open().getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(1);
        assertThat(storage.size(kept().getFirst().resolve(FIRST.getFileName()))).isEqualTo(2L * batchBytes);
    }

    @Test
    void aCopyThatWouldLeaveTheDiskShortOfSpaceIsSkippedAndWholeSegmentsAreKept() throws IOException {
        writeAndLosePower(5);
        storage.flipBit(FIRST, 8L * (batchBytes + 1000));
        storage.replace(Path.of("/other"), new byte[885_000], true);
        storage.capacity(1_000_000);

        assertThat(open().getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(1);
        assertThat(kept())
                .flatMap(storage::list)
                .containsExactly(String.valueOf(SECOND.getFileName()), "partition.metadata");
    }

    @Test
    void aFinishedCopyGivesUpItsClaimOnTheFreeSpace() throws IOException {
        writeAndLosePower(3);
        storage.capacity(1_000_000);
        LogDirs dirs = open();
        PartitionLog log = dirs.getOrCreate(PARTITION, CONFIG);

        for (int bytes = 0; bytes < 1_000_000; bytes += 3 * batchBytes) {
            dirs.keepDiscarded(log, 0);
            assertThat(storage.size(kept().getFirst().resolve(FIRST.getFileName())))
                    .isEqualTo(3L * batchBytes);
            storage.deleteTree(kept().getFirst());
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "5, 1", "5, 2"})
    void intactRecordsOfAFlushedTopicBecomeAStrayLog(int batches, int corrupt) throws IOException {
        flushed = true;
        writeAndLosePower(batches);
        byte[] first = storage.readAll(FIRST);
        Arrays.fill(first, corrupt * batchBytes, corrupt * batchBytes + 512, (byte) 0);
        storage.overwrite(FIRST, first);

        assertThat(open().getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(corrupt);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        LogDirs dirs = open();
        time.advanceMillis(Duration.ofDays(8).toMillis());
        dirs.runMaintenance(time.milliseconds());

        assertThat(strayBytes(dirs)).isEqualTo((long) (batches - corrupt) * batchBytes);
        assertThat(dirs.incompleteLogs().contains(PARTITION))
                .as("a power loss can leave that of unacknowledged appends")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 1000", "false, 0", "false, 1000"})
    void aLastBatchThatCannotBeTornBecomesAStrayLog(boolean isFlushed, int corruptFrom) throws IOException {
        flushed = isFlushed;
        Arrays.fill(value, (byte) 'v');
        writeAndLosePower(3);
        fill(2 * batchBytes + corruptFrom, 40, 7);

        LogDirs dirs = open();

        assertThat(dirs.getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(2);
        assertThat(strayBytes(dirs)).isEqualTo(batchBytes);
    }

    @Test
    void aLogThatWasTruncatedAtACorruptBatchIsIncompleteUntilItIsInSync() throws IOException {
        flushed = true;
        Arrays.fill(value, (byte) 'v');
        writeAndLosePower(3);
        fill(2 * batchBytes + 1000, 40, 7);
        assertThat(open().incompleteLogs().contains(PARTITION)).isTrue();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        open().close();

        LogDirs dirs = open();
        dirs.incompleteLogs().removeIf(_ -> false);
        var renamed = new TopicIdPartition(PARTITION.topicId(), new TopicPartition("undeleted", 0));
        var recreated = new TopicIdPartition(new Uuid(3, 4), PARTITION.topicPartition());
        assertThat(dirs.incompleteLogs().contains(renamed)).isTrue();
        assertThat(dirs.incompleteLogs().contains(recreated)).isFalse();

        dirs.incompleteLogs().removeIf(id -> id.topicId().equals(PARTITION.topicId()));
        assertThat(dirs.incompleteLogs().contains(PARTITION)).isFalse();
        assertThat(strayBytes(dirs)).isEqualTo(batchBytes);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        assertThat(open().incompleteLogs().contains(PARTITION)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 8, 7, true", "0, 8, -1, true", "1, 2, 7, true", "0, 8, 0, false"})
    void aWrongBaseOffsetIsCorruptUnlessZerosExplainIt(int from, int length, int with, boolean corrupt)
            throws IOException {
        flushed = true;
        Arrays.fill(value, (byte) 'v');
        writeAndLosePower(3);
        fill(2 * batchBytes + from, length, with);

        LogDirs dirs = open();

        assertThat(dirs.getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(2);
        assertThat(dirs.strays().get(DATA)).hasSize(corrupt ? 1 : 0);
        assertThat(dirs.incompleteLogs().contains(PARTITION)).isEqualTo(corrupt);
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "4, 1000, 40, 7, corrupt records behind a sector that has only zeros of the offset",
        "11, 0, 11, 0, a lost sector with most of the length",
        "100, 8, 1, -1, a negative length"
    })
    void onlyZerosPassForATornWrite(int inFirstSector, int from, int length, int with, String why) throws IOException {
        Arrays.fill(value, (byte) 'v');
        writeAndLosePower(1);
        int position = 512 - inFirstSector;
        byte[] moved = new byte[position + batchBytes];
        System.arraycopy(storage.readAll(FIRST), 0, moved, position, batchBytes);
        storage.overwrite(FIRST, moved);
        fill(position + from, length, with);

        try (var file = storage.open(FIRST, LogStorage.Access.READ)) {
            assertThat(CorruptBatch.cannotBeTorn(file, position, moved.length))
                    .as(why)
                    .isEqualTo(with != 0);
        }
    }

    @Test
    void aLastBatchThatLacksAnySectorIsNoStrayLog() throws IOException {
        flushed = true;
        Arrays.fill(value, (byte) 'v');
        writeAndLosePower(3);
        byte[] whole = storage.readAll(FIRST);
        for (int sector = 2 * batchBytes / 512; sector * 512 < whole.length; sector++) {
            storage.overwrite(FIRST, whole);
            int from = Math.max(2 * batchBytes, sector * 512);
            fill(from, Math.min(whole.length, (sector + 1) * 512) - from, 0);

            try (var file = storage.open(FIRST, LogStorage.Access.READ)) {
                assertThat(CorruptBatch.cannotBeTorn(file, 2 * batchBytes, whole.length))
                        .as("sector %d", sector)
                        .isFalse();
            }
        }
    }

    @Test
    void aReplicatedTopicOpensWithoutSpaceForItsCorruptTail() throws IOException {
        Arrays.fill(value, (byte) 'v');
        writeAndLosePower(5);
        fill(batchBytes + 1000, 40, 7);
        storage.replace(Path.of("/other"), new byte[885_000], true);
        storage.capacity(1_000_000);

        assertThat(open().getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(1);
        assertThat(kept()).flatMap(storage::list).contains(String.valueOf(SECOND.getFileName()));
    }

    private void fill(int position, int length, int with) throws IOException {
        byte[] bytes = storage.readAll(FIRST);
        Arrays.fill(bytes, position, position + length, (byte) with);
        storage.overwrite(FIRST, bytes);
    }

    @Test
    void anUnfinishedAppendToAFlushedTopicIsNoStrayLog() throws IOException {
        flushed = true;
        writeAndLosePower(3);
        storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 3 * batchBytes - 500));

        LogDirs dirs = open();

        assertThat(dirs.getOrCreate(PARTITION, CONFIG).logEndOffset()).isEqualTo(2);
        assertThat(dirs.strays().get(DATA)).isEmpty();
        assertThat(kept()).hasSize(1);
    }

    @Test
    void aFlushedTopicIsNotTruncatedUntilItsIntactRecordsCanBeCopied() throws IOException {
        flushed = true;
        writeAndLosePower(3);
        storage.flipBit(FIRST, 8L * 1000);
        storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 400_000));
        storage.capacity(880_000);

        try (LogDirs dirs = open()) {
            assertThat(dirs.logs())
                    .singleElement()
                    .extracting(PartitionLog::refusal)
                    .asString()
                    .contains("Free another 800000 bytes");
        }
        storage.capacity(880_000 + 800_000);

        LogDirs dirs = open();
        assertThat(dirs.getOrCreate(PARTITION, CONFIG).refusal()).isNull();
        assertThat(strayBytes(dirs)).isEqualTo(400_000);
    }

    @Test
    void aLogThatLackedTheSpaceForItsTailOpensWhenThereIsSome() throws IOException {
        LogDirs dirs = openWithLargeTail(880_000);
        PartitionLog log = Objects.requireNonNull(dirs.get(PARTITION.topicPartition()));

        assertThat(retry(dirs)).isTrue();
        assertThat(log.refusal()).contains("no space");
        assertThat(storage.size(FIRST)).isEqualTo(400_000);

        storage.capacity(880_000 + 800_000);
        assertThat(retry(dirs)).as("during the back-off").isFalse();
        time.advanceMillis(5_000);
        assertThat(retry(dirs)).isTrue();

        assertThat(log.refusal()).isNull();
        assertThat(log.logEndOffset()).isZero();
        assertThat(strayBytes(dirs)).isEqualTo(400_000);
    }

    @Test
    void thatLogIsNotOpenedWhileItsFileIsBeingRestored() throws IOException {
        LogDirs dirs = openWithLargeTail(880_000);
        storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 3_000));
        storage.capacity(880_000 + 800_000);

        assertThat(retry(dirs)).isTrue();

        assertThat(dirs.logs().iterator().next().refusal()).contains("Restart the broker when they are complete");
        assertThat(storage.size(FIRST)).isEqualTo(3_000);
    }

    @Test
    void aLargeCopyThatFailedUnderAQuotaIsNotRetried() throws IOException {
        storage.quota(1_800_000);
        LogDirs dirs = openWithTail(1_200_000, 100_000_000);

        assertThat(dirs.logs().iterator().next().refusal()).contains("no space", "restart the broker");
        assertThat(retry(dirs)).isFalse();
    }

    @Test
    void theCopyOfACorruptLastBatchIsRetriedAlsoUnderAQuota() throws IOException {
        flushed = true;
        writeAndLosePower(1);
        byte[] large = new byte[300_000];
        Arrays.fill(large, (byte) 'v');
        ByteBuffer batch = new BatchBuilder().append(0, null, large).build();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        storage.overwrite(FIRST, bytes);
        fill(1000, 40, 7);
        storage.capacity(100_000_000);
        storage.quota(500_000);
        LogDirs dirs = open();
        PartitionLog log = Objects.requireNonNull(dirs.get(PARTITION.topicPartition()));
        assertThat(retry(dirs)).isTrue();
        assertThat(log.refusal()).contains("no space", "The broker retries");

        storage.quota(1_000_000);
        time.advanceMillis(5_000);
        assertThat(retry(dirs)).isTrue();

        assertThat(log.refusal()).isNull();
        assertThat(strayBytes(dirs)).isEqualTo(bytes.length);
        assertThat(dirs.incompleteLogs().contains(PARTITION)).isTrue();
    }

    private LogDirs openWithLargeTail(long capacity) throws IOException {
        return openWithTail(400_000, capacity);
    }

    private LogDirs openWithTail(int bytes, long capacity) throws IOException {
        flushed = true;
        writeAndLosePower(3);
        storage.flipBit(FIRST, 8L * 1000);
        storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), bytes));
        storage.capacity(capacity);
        return open();
    }

    private static boolean retry(LogDirs dirs) {
        return dirs.scrubber().mendNext(SoundRecords.NONE, CleaningPace.UNBOUNDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"large", "bad sector", "killed copy", "short disk", "corrupt list"})
    void aFlushedTopicOpensWithItsTailKept(String obstacle) throws IOException {
        flushed = true;
        writeAndLosePower(5);
        storage.flipBit(FIRST, 8L * 1000);
        switch (obstacle) {
            case "large" -> {
                storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 400_000));
                storage.capacity(1_100_000);
            }
            case "killed copy" -> {
                storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 400_000));
                storage.createDirectories(DATA.resolve(FolderNames.UNFINISHED_TAIL));
                storage.replace(DATA.resolve(FolderNames.UNFINISHED_TAIL).resolve("part"), new byte[390_000], true);
                storage.capacity(1_100_000);
            }
            case "short disk" -> {
                storage.replace(Path.of("/other"), new byte[3_700_000], true);
                storage.capacity(4_000_000);
            }
            case "bad sector" -> storage.failReadsAt(SECOND, 4100);
            default -> storage.flipBit(DATA.resolve(FlushedTopicFiles.FILE_NAME), 3);
        }
        long bytes = storage.size(FIRST) + storage.size(SECOND);

        LogDirs dirs = open();

        assertThat(dirs.getOrCreate(PARTITION, CONFIG).refusal()).isNull();
        assertThat(strayBytes(dirs)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"20000, true", "-20000, false"})
    void aCopyIsRefusedOnlyIfItWouldPassAMark(int aboveShortMark, boolean refused) throws IOException {
        flushed = true;
        writeAndLosePower(3);
        storage.flipBit(FIRST, 8L * 1000);
        storage.overwrite(FIRST, Arrays.copyOf(storage.readAll(FIRST), 40_000));
        long capacity = 4_000_000;
        storage.capacity(capacity);
        long free = MarkSettings.DEFAULTS.marks(capacity).shortBytes() + aboveShortMark;
        storage.replace(Path.of("/other"), new byte[(int) (storage.usableBytes(DATA) - free)], true);

        assertThat(open().logs())
                .singleElement()
                .extracting(log -> log.refusal() != null)
                .isEqualTo(refused);
    }

    @Test
    void spaceThatIsUsedOnlyDuringARecoveryHasNoLastingEffect() throws IOException {
        storage.createDirectories(DATA);
        storage.capacity(1_000_000);
        var marks = new MarkSettings(900_000, 800_000, 0);
        var recovered = new AtomicBoolean();
        var space = new DirectorySpace(storage, DATA);
        space.provisionalUntil(recovered::get);
        Path copy = DATA.resolve("copy");
        storage.replace(copy, new byte[300_000], true);
        assertThat(space.look(marks, 0).level()).isEqualTo(SpaceLevel.FULL);

        storage.delete(copy);
        recovered.set(true);

        assertThat(space.isConfirmedShort()).isFalse();
        assertThat(space.look(marks, 0).level()).isEqualTo(SpaceLevel.AMPLE);
        storage.replace(copy, new byte[300_000], true);
        space.look(marks, 0);
        assertThat(space.isConfirmedShort()).isTrue();
    }

    private long strayBytes(LogDirs dirs) throws IOException {
        assertThat(dirs.strays().get(DATA)).hasSize(1);
        Path folder = DATA.resolve(dirs.strays().get(DATA).getFirst());
        long bytes = 0;
        for (String name : storage.list(folder)) {
            bytes += name.endsWith(SegmentFiles.LOG) ? storage.size(folder.resolve(name)) : 0;
        }
        return bytes;
    }

    private void writeAndLosePower(int batches) throws IOException {
        LogDirs dirs = open();
        if (flushed) {
            dirs.runMarks().registered(1);
            dirs.runMarks().flushedTopics().update(List.of(PARTITION.topicId()), _ -> true);
        }
        PartitionLog log = dirs.getOrCreate(PARTITION, CONFIG);
        for (int i = 0; i < batches; i++) {
            var batch =
                    new BatchBuilder().append(time.milliseconds(), null, value).build();
            log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
        }
        log.flushRecords();
        batchBytes = (int) log.view().sizeInBytes() / batches;
        storage.cutPower(SimulatedStorage.Unforced.LOST);
    }

    private List<Path> kept() {
        return storage.list(DATA).stream()
                .filter(name -> name.contains(".discarded"))
                .map(DATA::resolve)
                .toList();
    }

    private LogDirs open() throws IOException {
        var metrics = new LogMetrics() {
            @Override
            public void expiringCopies(int folders) {
                reportedCopies = folders;
            }
        };
        return LogDirs.open(List.of(DATA), storage, time, LogDirsConfig.defaults(new Random(1)), metrics);
    }
}
