package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.DiskCheck;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.StorageException;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A read error affects one log at most, whichever operation meets it, unless the whole disk is failing.
@StagesFaults
class BadSectorTest {

    private static final int RECORDS = 1_000;
    private static final int BATCHES = 9;
    private static final int END = RECORDS * BATCHES;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);

    private static Path file(long baseOffset, String suffix) {
        return SegmentFiles.path(DamagedLog.PARTITION, baseOffset, suffix);
    }

    private static void assertIsOnline(LogFixture of) {
        assertThat(of.dirs().directories()).singleElement().isInstanceOf(LogDirState.Online.class);
    }

    /// Equal batches in the first segment, which is closed or not, after a clean stop.
    private PartitionLog restartedLog(boolean rolled) {
        for (int i = 0; i < BATCHES; i++) {
            fixture.append(fixture.batch(RECORDS));
        }
        if (rolled) {
            fixture.log().roll();
            fixture.append(fixture.batch(1));
        }
        fixture.log().setHighWatermark(END);
        fixture.dirs().close();
        return fixture.reopen();
    }

    private void failHeaderOf(int batch, int reads) throws IOException {
        Path segment = file(0, SegmentFiles.LOG);
        storage.failReadsAt(segment, storage.size(segment) / BATCHES * batch, reads);
    }

    private void repairWithoutAReplica() {
        assertThat(fixture.dirs().scrubber().mendNext((_, _, _) -> null, CleaningPace.UNBOUNDED))
                .isTrue();
    }

    private static Throwable readFailure(PartitionLog log, long offset) {
        return catchThrowable(() -> LogFixture.bytes(log, offset, offset + RECORDS));
    }

    private static void assertIsRetriable(Throwable failure) {
        assertThat(failure)
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR))
                .hasMessageContaining("Input/output error");
    }

    @Seeds(count = 60)
    void oneThatAFetchFindsIsRepaired(long seed) throws IOException {
        var random = new Random(seed);
        var damaged = random.nextBoolean() ? DamagedLog.contiguous(random) : DamagedLog.compacted(random);
        damaged.log().roll();
        damaged.restart().open();
        damaged.addBadSector();

        assertThat(damaged.refused()).isNotEmpty();

        assertIsOnline(damaged.fixture);
        assertThat(damaged.log().damages()).isNotEmpty();
        SoundRecords replica = (_, offset, upTo) -> {
            var batch = damaged.written.ceilingEntry(offset);
            return batch == null || batch.getKey() >= upTo
                    ? ByteBuffer.allocate(0)
                    : batch.getValue().duplicate();
        };
        while (damaged.fixture.dirs().scrubber().mendNext(replica, CleaningPace.UNBOUNDED)) {}
        assertThat(damaged.refused()).isEmpty();
    }

    @Seeds(count = 150)
    void oneInAnyFileOfALogLeavesTheDirectoryOnlineAtAStart(long seed) throws IOException {
        var random = new Random(seed);
        var damaged = random.nextBoolean() ? DamagedLog.contiguous(random) : DamagedLog.compacted(random);
        if (random.nextBoolean()) {
            damaged.fixture.dirs().close();
        } else {
            damaged.fixture.dirs().checkpoint();
            damaged.storage.killProcess();
        }
        var files = damaged.storage.files(DamagedLog.PARTITION).entrySet().stream()
                .filter(file -> file.getValue().length > 0)
                .toList();
        var chosen = files.get(random.nextInt(files.size()));
        String name = chosen.getKey();
        int size = chosen.getValue().length;
        damaged.storage.failReadsAt(DamagedLog.PARTITION.resolve(name), random.nextInt(size));

        var log = damaged.fixture.reopen();
        damaged.refused();

        assertIsOnline(damaged.fixture);
        if (name.endsWith(SegmentFiles.LOG)) {
            assertThat(damaged.storage.size(DamagedLog.PARTITION.resolve(name))).isEqualTo(size);
        } else {
            assertThat(log.refusal()).as(name).isNull();
            assertThat(damaged.refused()).as(name).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, BATCHES - 1})
    void withoutAnotherReplicaOnlyTheBatchesInItsPageAreRefused(int batch) throws IOException {
        var log = restartedLog(true);
        log.open();
        failHeaderOf(batch, Integer.MAX_VALUE);
        assertIsRetriable(readFailure(log, batch * RECORDS));
        assertIsRetriable(readFailure(log, batch * RECORDS));

        repairWithoutAReplica();
        assertIsRetriable(readFailure(log, batch * RECORDS));
        time.advanceMillis(120_000);
        repairWithoutAReplica();

        assertThat(log.damages()).singleElement().matches(Damage::hopeless);
        assertThat(log.isOutdated()).isFalse();
        assertThat(readFailure(log, batch * RECORDS))
                .hasMessageContaining("continue from offset " + (batch + 1) * RECORDS);
        for (int other = 0; other < BATCHES; other++) {
            assertThat(readFailure(log, other * RECORDS) == null)
                    .as("batch %d is served", other)
                    .isEqualTo(other != batch && other != batch - 1);
        }
    }

    @Test
    void onlyARepairReadsAKnownBadPageAgain() throws IOException {
        var log = restartedLog(true);
        log.open();
        Path segment = file(0, SegmentFiles.LOG);
        failHeaderOf(4, Integer.MAX_VALUE);

        for (int round = 0; round < 10; round++) {
            for (int batch = 0; batch < BATCHES; batch++) {
                long offset = batch * (long) RECORDS;
                assertThat(catchThrowable(() -> LogFixture.bytes(log, offset, END)) == null)
                        .isEqualTo(batch > 4);
            }
            assertThat(storage.failedReads(segment))
                    .as("all in the first round")
                    .isEqualTo(6);
        }

        repairWithoutAReplica();
        assertThat(storage.failedReads(segment)).isEqualTo(8);
    }

    @Test
    void aWrongChecksumProvesALossAndAReadErrorDoesNot() throws IOException {
        var log = restartedLog(true);
        log.open();
        storage.flipBit(file(0, SegmentFiles.LOG), 8L * RecordBatch.HEADER_SIZE);
        failHeaderOf(4, Integer.MAX_VALUE);
        assertThat(fixture.dirs().scrubber().scrubNext(CleaningPace.UNBOUNDED, 1))
                .isTrue();

        assertThat(log.damages()).hasSize(2);
        assertThat(LostBatch.isProven(log, log.damages().getFirst())).isTrue();
        assertThat(LostBatch.isProven(log, log.damages().getLast())).isFalse();
    }

    @Test
    void aCorruptLengthThatSpansIntactBatchesProvesNoLoss() throws IOException {
        var log = restartedLog(true);
        log.open();
        Path segment = file(0, SegmentFiles.LOG);
        var bytes = ByteBuffer.wrap(storage.readAll(segment));
        bytes.putInt(RecordBatch.LENGTH_OFFSET, bytes.limit() / BATCHES * 3 - RecordBatch.LOG_OVERHEAD);
        storage.overwrite(segment, bytes.array());
        assertThat(fixture.dirs().scrubber().scrubNext(CleaningPace.UNBOUNDED, 1))
                .isTrue();

        assertThat(LostBatch.isProven(log, log.damages().getFirst())).isFalse();
    }

    @Test
    void aTransientErrorNeedsNoOtherReplica() throws IOException {
        var log = restartedLog(true);
        log.open();
        failHeaderOf(4, 2);
        assertIsRetriable(readFailure(log, 4 * RECORDS));

        assertThat(readFailure(log, 4 * RECORDS)).isNull();
        repairWithoutAReplica();
        assertThat(log.damages()).isEmpty();
    }

    @Test
    void aSectorThatFailsOnlyForTheScrubIsNotCheckedInALoop() throws IOException {
        var log = restartedLog(true);
        log.open();
        var scrubber = fixture.dirs().scrubber();
        failHeaderOf(4, Integer.MAX_VALUE);
        assertThat(scrubber.scrubNext(CleaningPace.UNBOUNDED, 1)).isTrue();
        failHeaderOf(4, 0);
        repairWithoutAReplica();
        assertThat(log.damages()).isEmpty();

        failHeaderOf(4, Integer.MAX_VALUE);
        assertThat(scrubber.scrubNext(CleaningPace.UNBOUNDED, 1)).isTrue();

        assertThat(log.damages()).hasSize(1);
        assertThat(scrubber.mendNext(SoundRecords.NONE, CleaningPace.UNBOUNDED)).isFalse();
    }

    @Test
    void aTransientErrorAfterLostRecordsLosesNoOthers() throws IOException {
        var log = restartedLog(true);
        storage.flipTwoBits(file(0, SegmentFiles.LOG), RecordBatch.HEADER_SIZE);
        assertThat(readFailure(log, 0)).isInstanceOf(ApiException.class);
        repairWithoutAReplica();
        storage.failAllReads(true);
        assertIsRetriable(readFailure(log, 4 * RECORDS));
        storage.failAllReads(false);

        repairWithoutAReplica();

        assertThat(log.damages()).singleElement().matches(it -> it.hopeless() && it.toOffset() == RECORDS);
        assertThat(readFailure(log, 4 * RECORDS)).isNull();
    }

    @Test
    void oneThatHidesTheEndOfALogRefusesOnlyThatLog() throws IOException {
        var log = restartedLog(false);
        failHeaderOf(BATCHES - 1, Integer.MAX_VALUE);

        assertIsRetriable(catchThrowable(log::open));

        assertThat(log.refusal()).contains("00000000000000000000.log", "Restore the file");
        assertIsOnline(fixture);
    }

    @Test
    void aRefusedLogOpensWhenItsFileCanBeReadAgain() throws IOException {
        var log = restartedLog(false);
        failHeaderOf(BATCHES - 1, Integer.MAX_VALUE);
        assertIsRetriable(catchThrowable(log::open));
        repairWithoutAReplica();
        failHeaderOf(BATCHES - 1, 0);
        assertThat(fixture.dirs().scrubber().mendNext(SoundRecords.NONE, CleaningPace.UNBOUNDED))
                .as("during the back-off")
                .isFalse();
        assertIsRetriable(catchThrowable(log::open));

        time.advanceMillis(5_000);
        repairWithoutAReplica();

        assertThat(log.refusal()).isNull();
        assertThat(LogFixture.batches(log)).hasSize(BATCHES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedLogIsNotOpenedWhileItsFileIsBeingRestored(boolean halfCopied) throws IOException {
        for (int i = 0; i < BATCHES; i++) {
            fixture.append(fixture.batch(RECORDS));
        }
        storage.killProcess();
        Path segment = file(0, SegmentFiles.LOG);
        byte[] backup = storage.readAll(segment);
        failHeaderOf(4, Integer.MAX_VALUE);
        var log = fixture.reopen();
        assertIsRetriable(catchThrowable(log::open));
        storage.delete(segment);
        if (halfCopied) {
            storage.overwrite(segment, Arrays.copyOf(backup, backup.length / 2));
        }

        repairWithoutAReplica();

        assertThat(log.refusal()).contains("Restart the broker when they are complete");
        storage.overwrite(segment, backup);
        fixture.dirs().close();
        assertThat(LogFixture.batches(fixture.reopen())).hasSize(BATCHES);
    }

    @Test
    void oneInTheMarkOfExpiredTombstonesRefusesOnlyThatLog() throws IOException {
        restartedLog(false).raiseExpiredBelow(RECORDS);
        fixture.dirs().close();
        storage.failReadsAt(DamagedLog.PARTITION.resolve("moldau-expired"), 0);

        assertIsRetriable(catchThrowable(fixture.reopen()::open));

        assertIsOnline(fixture);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleaner-offset-checkpoint", ".kafka_cleanshutdown"})
    void aStartDoesWithoutTheseFilesOfTheDirectory(String name) throws IOException {
        var log = restartedLog(true);
        try (var view = Objects.requireNonNull(log.pinSegments())) {
            log.cleaned(view, END);
        }
        fixture.dirs().close();
        storage.failReadsAt(DamagedLog.DIRECTORY.resolve(name), 0);

        assertThat(LogFixture.batches(fixture.reopen())).hasSize(BATCHES + 1);

        assertThat(storage.exists(DamagedLog.DIRECTORY.resolve(name))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"moldau-log-checkpoint, true", "moldau-log-checkpoint, false", "moldau-log-journal-, false"})
    void anUnreadableJournalIsRefusedWithARemedyThatKeepsAllRecords(String prefix, boolean clean) throws IOException {
        restartedLog(true);
        fixture.append(fixture.batch(1));
        if (clean) {
            fixture.dirs().close();
        } else {
            storage.killProcess();
        }
        Path journal = DamagedLog.DIRECTORY.resolve(storage.list(DamagedLog.DIRECTORY).stream()
                .filter(name -> name.startsWith(prefix))
                .findFirst()
                .orElseThrow());
        storage.failReadsAt(journal, 0);
        assertThatThrownBy(fixture::reopen)
                .hasStackTraceContaining(journal + "' has a read error. If it persists, move");

        storage.delete(journal);

        assertThat(LogFixture.batches(fixture.reopen())).hasSize(BATCHES + 2);
    }

    @Test
    void oneInAPartitionsTopicIdDoesNotStopAStartWithoutAJournal() throws IOException {
        restartedLog(true);
        storage.killProcess();
        for (String name : storage.list(DamagedLog.DIRECTORY)) {
            if (name.startsWith("moldau-log-journal-")) {
                storage.delete(DamagedLog.DIRECTORY.resolve(name));
            }
        }
        storage.failReadsAt(DamagedLog.PARTITION.resolve("partition.metadata"), 0);

        assertThat(LogFixture.batches(fixture.reopen())).hasSize(BATCHES + 1);
    }

    @Test
    void oneInATransactionIndexFailsOnlyTheRequestAndAStartRebuildsIt() throws IOException {
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        var abort = ControlRecord.endTransactionBatch(
                9, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(false, 1));
        fixture.log().appendAsLeader(abort, LogFixture.EPOCH, AppendOrigin.COORDINATOR, time.milliseconds());
        var log = restartedLog(true);
        log.open();
        storage.failReadsAt(file(0, SegmentFiles.TRANSACTION_INDEX), 0);

        assertIsRetriable(catchThrowable(() -> log.abortedTransactions(0, END)));
        assertIsOnline(fixture);

        storage.killProcess();
        assertThat(fixture.reopen().abortedTransactions(0, END)).hasSize(1);
    }

    @Test
    void aTransientErrorRefusesNoLog() throws IOException {
        var log = restartedLog(false);
        failHeaderOf(BATCHES - 1, 2);

        assertThat(LogFixture.batches(log)).hasSize(BATCHES);
    }

    @Test
    void oneInTheFirstBatchOfTheActiveSegmentLetsAppendsContinue() throws IOException {
        var log = restartedLog(false);
        failHeaderOf(0, Integer.MAX_VALUE);

        fixture.append(fixture.batch(RECORDS));

        assertThat(log.logEndOffset()).isEqualTo(END + RECORDS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    void producersAndEpochsSurviveReadErrorsInTheirFiles(int reads) throws IOException {
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        fixture.dirs().close();
        Path epochs = DamagedLog.PARTITION.resolve("leader-epoch-checkpoint");
        storage.failReadsAt(file(1, SegmentFiles.PRODUCER_SNAPSHOT), 0, reads);
        storage.failReadsAt(epochs, 0, reads);

        var log = fixture.reopen();
        log.preloadEpochs();
        log.open();

        assertThat(log.epochForOffset(0)).isEqualTo(LogFixture.EPOCH);
        assertThat(log.view().lastStableOffset(1)).isZero();
        assertThat(storage.exists(file(1, SegmentFiles.PRODUCER_SNAPSHOT))).isEqualTo(reads == 1);
    }

    @Test
    void anOpeningThatFailsDeletesNoUnreadableSnapshot() throws IOException {
        fixture.append(fixture.producerBatch(9, 0, 0, 1));
        var log = restartedLog(false);
        Path snapshot = file(END + 1, SegmentFiles.PRODUCER_SNAPSHOT);
        storage.failReadsAt(snapshot, 0);
        failHeaderOf(4, Integer.MAX_VALUE);

        assertIsRetriable(catchThrowable(log::open));

        assertThat(storage.exists(snapshot)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionDeletesASegmentWhoseNewestBatchIsUnreadableOnTime(boolean corruptIndex) throws IOException {
        fixture.config(LogConfig.DEFAULTS.toBuilder().retentionMs(60_000).build());
        for (int i = 0; i < BATCHES; i++) {
            time.advanceMillis(1);
            fixture.append(fixture.batch(RECORDS));
        }
        fixture.log().roll();
        fixture.dirs().close();
        var log = fixture.reopen();
        log.open();
        log.setHighWatermark(END);
        failHeaderOf(BATCHES - 1, Integer.MAX_VALUE);
        if (corruptIndex) {
            Path index = file(0, SegmentFiles.TIME_INDEX);
            var entries = ByteBuffer.wrap(storage.readAll(index));
            storage.overwrite(index, entries.putLong(entries.limit() - 12, 1).array());
        }

        assertThat(log.deleteOldSegments(time.milliseconds() + 59_000)).isZero();
        assertThat(log.deleteOldSegments(time.milliseconds() + 62_000)).isOne();
    }

    @Test
    void aLogThatCannotBeTruncatedIsCopiedAgainAndNotRepaired() throws IOException {
        var log = restartedLog(true);
        log.open();
        failHeaderOf(4, Integer.MAX_VALUE);

        assertIsRetriable(catchThrowable(() -> log.truncateTo(5 * RECORDS)));

        assertThat(log.logEndOffset()).isEqualTo(END + 1);
        assertThat(log.isOutdated()).isTrue();
        assertThat(log.damages()).isEmpty();
    }

    /// Producers are replayed from the records that stay, and both indexes are searched.
    @Seeds(count = 300)
    void oneInAnyFileLeavesTheDirectoryOnlineAtATruncation(long seed) throws IOException {
        var random = new Random(seed);
        var damaged = DamagedLog.contiguous(random);
        PartitionLog log = random.nextBoolean() ? damaged.restart() : damaged.log();
        log.open();
        long end = log.logEndOffset();
        long offset = random.nextLong(end);
        String segment = SegmentFiles.name(
                damaged.storage.list(DamagedLog.PARTITION).stream()
                        .mapToLong(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG))
                        .filter(base -> base <= offset)
                        .max()
                        .orElseThrow(),
                "");
        var files = damaged.storage.files(DamagedLog.PARTITION).entrySet().stream()
                .filter(file -> file.getKey().startsWith(segment) && file.getValue().length > 0)
                .toList();
        var file = files.get(random.nextInt(files.size()));
        damaged.storage.failReadsAt(
                DamagedLog.PARTITION.resolve(file.getKey()), random.nextInt(file.getValue().length));

        Throwable failure = catchThrowable(() -> log.truncateTo(offset));

        assertIsOnline(damaged.fixture);
        if (failure == null) {
            assertThat(log.logEndOffset()).isLessThanOrEqualTo(offset);
        } else {
            assertIsRetriable(failure);
            assertThat(log.logEndOffset()).isEqualTo(end);
            assertThat(log.isOutdated()).isTrue();
        }
    }

    @Test
    void oneInTheTruncatedRecordsDoesNotFailTheTruncation() throws IOException {
        var log = restartedLog(true);
        log.open();
        Path segment = file(0, SegmentFiles.LOG);
        // Within what is read ahead of the third batch.
        storage.failReadsAt(segment, storage.size(segment) / BATCHES * 7 / 2);

        log.truncateTo(2 * RECORDS);

        assertThat(LogFixture.batches(log)).hasSize(2);
        assertThat(log.isOutdated()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, END})
    void aDivergentLogIsNotRepairedWithTheRecordsOfALaterLeader(int highWatermark) throws IOException {
        var log = restartedLog(true);
        ByteBuffer ofLeader = LogFixture.bytes(log, 3 * RECORDS, 5 * RECORDS);
        ofLeader.putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, LogFixture.EPOCH + 1);
        log.setHighWatermark(highWatermark);
        failHeaderOf(4, Integer.MAX_VALUE);
        var scrubber = fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(CleaningPace.UNBOUNDED, 1)).isTrue();

        assertThat(scrubber.mendNext((_, _, _) -> ofLeader.duplicate(), CleaningPace.UNBOUNDED))
                .isTrue();

        assertThat(log.leaderEpochs().latestEpoch()).isEqualTo(LogFixture.EPOCH);
        assertThat(log.damages()).singleElement().matches(it -> !it.hopeless());
    }

    @Test
    void aDiskOnWhichOneSegmentKeepsBecomingUnreadableGoesOffline() throws IOException {
        var log = restartedLog(true);
        ByteBuffer intact = LogFixture.bytes(log, 3 * RECORDS, 5 * RECORDS);
        for (int repairs = 0; repairs <= 16; repairs++) {
            assertIsOnline(fixture);
            failHeaderOf(4, Integer.MAX_VALUE);
            assertIsRetriable(readFailure(log, 4 * RECORDS));
            assertThat(fixture.dirs().scrubber().mendNext((_, _, _) -> intact.duplicate(), CleaningPace.UNBOUNDED))
                    .isTrue();
        }

        assertThat(fixture.dirs().directories()).singleElement().isInstanceOf(LogDirState.Offline.class);
    }

    @Test
    void aLogWhoseUncommittedRecordsCannotBeRepairedIsCopiedAgain() throws IOException {
        var log = restartedLog(true);
        log.open();
        log.setHighWatermark(2 * RECORDS);
        failHeaderOf(4, Integer.MAX_VALUE);
        assertIsRetriable(readFailure(log, 4 * RECORDS));
        assertIsRetriable(readFailure(log, 4 * RECORDS));

        repairWithoutAReplica();
        assertThat(log.isOutdated()).isFalse();
        time.advanceMillis(5_000);
        repairWithoutAReplica();

        assertThat(log.isOutdated()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDiskThatFailsAllReadsGoesOffline(boolean open) throws IOException {
        var log = restartedLog(true);
        if (open) {
            log.open();
        }
        var files = storage.files(DamagedLog.PARTITION).keySet();
        storage.failAllReads(true);

        assertThat(readFailure(log, 0)).isInstanceOf(StorageException.class);

        assertThat(log.refusal()).isNull();
        assertThat(storage.files(DamagedLog.PARTITION).keySet()).isEqualTo(files);
    }

    @Test
    void aDiskThatFailsAllReadsDuringARepairGoesOfflineAndNoRecordCountsAsLost() throws IOException {
        var log = restartedLog(true);
        log.open();
        failHeaderOf(4, Integer.MAX_VALUE);
        assertIsRetriable(readFailure(log, 4 * RECORDS));
        storage.failAllReads(true);

        repairWithoutAReplica();

        assertThat(fixture.dirs().directories()).singleElement().isInstanceOf(LogDirState.Offline.class);
        assertThat(log.damages()).noneMatch(Damage::hopeless);
    }

    @Test
    void noSnapshotCountsAsCorruptWhileAllReadsFail() {
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        fixture.dirs().close();
        storage.failAllReads(true);

        assertThatThrownBy(() -> DerivedFiles.readAll(storage, file(1, SegmentFiles.PRODUCER_SNAPSHOT)))
                .isInstanceOf(DiskException.class);
    }

    @Test
    void theDiskCheckWorksOnRealFiles(@TempDir Path directory) {
        var real = new NioLogStorage();

        assertThat(DiskCheck.works(real, directory)).isTrue();
        assertThat(DiskCheck.works(real, directory.resolve("missing"))).isFalse();
    }

    @Test
    void theDiskCheckStillReadsOnAFullDisk() {
        storage.capacity(0);
        assertThat(DiskCheck.works(storage, DamagedLog.DIRECTORY)).isTrue();

        storage.failAllReads(true);

        assertThat(DiskCheck.works(storage, DamagedLog.DIRECTORY)).isFalse();
    }

    @Test
    void aDiskThatFailsWritesTooGoesOffline() throws IOException {
        var log = restartedLog(true);
        log.open();
        failHeaderOf(4, Integer.MAX_VALUE);
        storage.failForces(1);

        assertThat(readFailure(log, 4 * RECORDS)).isInstanceOf(StorageException.class);
    }

    @Test
    void aDiskWithReadErrorsInManyFilesGoesOffline() throws IOException {
        for (int i = 0; i <= 16; i++) {
            fixture.append(fixture.batch(1));
            fixture.log().roll();
        }
        var log = fixture.log();
        for (int i = 0; i <= 16; i++) {
            storage.failReadsAt(file(i, SegmentFiles.LOG), 0);
        }

        for (int i = 0; i < 16; i++) {
            assertIsRetriable(readFailure(log, i));
        }
        assertThatThrownBy(() -> LogFixture.bytes(log, 16, 17)).isInstanceOf(StorageException.class);
    }
}
