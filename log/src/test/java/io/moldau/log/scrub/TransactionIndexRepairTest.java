package io.moldau.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.StorageException;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction index is derived from the records, so its loss affects one log, and only until the repair.
@StagesFaults
class TransactionIndexRepairTest {

    /// Several blocks of the index, and more than one page of its file.
    private static final int ABORTS = 300;

    private static final long SEGMENT = 1;
    private static final Path INDEX = file(SegmentFiles.TRANSACTION_INDEX);

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DamagedLog.DIRECTORY, time);

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 9000", "false, 9000"})
    void anUnreadableIndexIsRebuiltWhileTheLogIsInUse(boolean rolled, int position) throws IOException {
        PartitionLog log = write(rolled);
        List<AbortedTransaction> expected = aborted(log);
        byte[] intact = storage.readAll(INDEX);
        storage.failReadsAt(INDEX, position);

        assertIsRetriable(() -> aborted(log));
        fixture.append(fixture.batch(1));
        repair();

        assertThat(log.damages()).isEmpty();
        assertThat(log.isOutdated()).isFalse();
        assertThat(aborted(log)).hasSize(ABORTS + 1).isEqualTo(expected);
        assertThat(storage.readAll(INDEX)).isEqualTo(intact);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        assertThat(aborted(fixture.reopen())).isEqualTo(expected);
    }

    @Test
    void aCorruptIndexThatTheScrubFindsIsRebuilt() throws IOException {
        PartitionLog log = write(true);
        List<AbortedTransaction> expected = aborted(log);
        storage.flipBit(INDEX, 8L * 5000);

        assertThat(fixture.dirs().scrubber().scrubNext(CleaningPace.UNBOUNDED, 1))
                .isTrue();
        repair();

        assertThat(aborted(log)).isEqualTo(expected);
    }

    @Test
    void aCorruptIndexThatAReadFindsIsRebuilt() throws IOException {
        PartitionLog log = write(true);
        List<AbortedTransaction> expected = aborted(log);
        storage.flipBit(INDEX, 8L * 5000);

        assertIsRetriable(() -> aborted(log));
        assertThat(log.damages()).singleElement().matches(Damage::ofTransactionIndex);
        repair();

        assertThat(aborted(log)).isEqualTo(expected);
    }

    @Test
    void aLogIsCopiedAgainIfItsRecordsGiveAnotherIndex() throws IOException {
        PartitionLog log = write(true);
        // Only this file has the transaction that began in the previous segment.
        storage.delete(file(SegmentFiles.PRODUCER_SNAPSHOT));
        storage.failReadsAt(INDEX, 0);
        assertIsRetriable(() -> aborted(log));

        repair();
        assertThat(log.isOutdated()).as("while the error may be transient").isFalse();
        time.advanceMillis(5_000);
        repair();

        assertThat(log.isOutdated()).isTrue();
        assertIsRetriable(() -> aborted(log));
        assertThat(log.damages()).singleElement().matches(Damage::ofTransactionIndex);
        storage.killProcess();
        assertThat(aborted(fixture.reopen())).hasSize(ABORTS + 1);
    }

    /// Compaction removes the first batch of the second transaction, which the index still names.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIndexOfACompactedLogIsRebuiltFromTheRecordsThatAreLeft(boolean unreadable) throws IOException {
        fixture.config(LogConfig.DEFAULTS.toBuilder()
                .compact(true)
                .delete(false)
                .minCleanableDirtyRatio(0.01)
                .build());
        PartitionLog log = fixture.log();
        appendKeyed(1, 0);
        appendKeyed(2, 0);
        log.roll();
        appendKeyed(2, 1);
        end(1, false);
        appendKeyed(3, 0);
        end(2, false);
        end(3, true);
        log.roll();
        log.setHighWatermark(log.logEndOffset());
        assertThat(fixture.dirs()
                        .cleaner()
                        .cleanNext(new CleanerConfig(1 << 20, 0.9, 32 << 10), CleaningPace.UNBOUNDED))
                .isTrue();
        Path index = storage.list(DamagedLog.PARTITION).stream()
                .filter(name -> name.endsWith(SegmentFiles.TRANSACTION_INDEX))
                .map(DamagedLog.PARTITION::resolve)
                .findFirst()
                .orElseThrow();
        if (unreadable) {
            storage.failReadsAt(index, 0);
        } else {
            storage.flipBit(index, 8L * 9);
        }
        assertIsRetriable(() -> aborted(log));

        repair();

        assertThat(log.damages()).isEmpty();
        var expected = List.of(new AbortedTransaction(1, 0), new AbortedTransaction(2, 2));
        assertThat(aborted(log)).isEqualTo(expected);
        storage.killProcess();
        assertThat(aborted(fixture.reopen())).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thatRebuildNeedsEveryEarlierBatch(boolean oneIsCorrupt) throws IOException {
        write(true);
        // Any log may have gaps after this.
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        PartitionLog log = fixture.reopen();
        List<AbortedTransaction> expected = aborted(log);
        storage.delete(file(SegmentFiles.PRODUCER_SNAPSHOT));
        storage.failReadsAt(INDEX, 0);
        if (oneIsCorrupt) {
            storage.flipBit(SegmentFiles.path(DamagedLog.PARTITION, 0, SegmentFiles.LOG), 8L * 65);
        }
        assertIsRetriable(() -> aborted(log));

        repair();

        if (oneIsCorrupt) {
            assertIsRetriable(() -> aborted(log));
        } else {
            assertThat(aborted(log)).isEqualTo(expected);
        }
    }

    private void appendKeyed(long producerId, int sequence) {
        fixture.append(new BatchBuilder()
                .producer(producerId, (short) 0, sequence)
                .transactional(true)
                .append(time.milliseconds(), new byte[] {(byte) producerId}, new byte[1])
                .build());
    }

    @Test
    void aLogThatCannotBeTruncatedIsCopiedAgain() throws IOException {
        PartitionLog log = write(false);
        long end = log.logEndOffset();
        storage.failReadsAt(INDEX, 0);

        assertIsRetriable(() -> log.truncateTo(10));

        assertThat(log.logEndOffset()).isEqualTo(end);
        assertThat(log.isOutdated()).isTrue();
    }

    @Test
    void aCheckpointDoesWithoutTheIndex() throws IOException {
        PartitionLog log = write(false);
        // The digest up to the recovery point then needs a block of the file.
        abortMany(ABORTS);
        storage.failReadsAt(INDEX, 9000);

        fixture.dirs().checkpoint();

        assertThat(fixture.dirs().directories()).singleElement().isInstanceOf(LogDirState.Online.class);
        assertThat(log.isOutdated()).isFalse();
        storage.killProcess();
        assertThat(aborted(fixture.reopen())).hasSize(2 * ABORTS + 1);
    }

    @Test
    void aDiskThatFailsAllReadsGoesOffline() {
        PartitionLog log = write(true);
        storage.failAllReads(true);

        assertThatThrownBy(() -> aborted(log)).isInstanceOf(StorageException.class);
    }

    /// With one transaction that spans a roll, and one that is committed.
    private PartitionLog write(boolean rolled) {
        PartitionLog log = fixture.log();
        fixture.append(fixture.producerBatch(1, 0, 0, 1, true));
        log.roll();
        fixture.append(fixture.producerBatch(2, 0, 0, 1, true));
        end(1, false);
        abortMany(0);
        end(2, true);
        if (rolled) {
            log.roll();
        }
        log.setHighWatermark(log.logEndOffset());
        log.flush();
        return log;
    }

    private void abortMany(int firstSequence) {
        for (int i = 0; i < ABORTS; i++) {
            fixture.append(fixture.producerBatch(3, 0, firstSequence + i, 1, true));
            end(3, false);
        }
    }

    private void end(long producerId, boolean commit) {
        var marker = ControlRecord.endTransactionBatch(
                producerId, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(commit, 1));
        fixture.log().appendAsLeader(marker, LogFixture.EPOCH, AppendOrigin.COORDINATOR, time.milliseconds());
    }

    private void repair() {
        assertThat(fixture.dirs().scrubber().mendNext(SoundRecords.NONE, CleaningPace.UNBOUNDED))
                .isTrue();
    }

    private void assertIsRetriable(Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR));
        assertThat(fixture.dirs().directories()).singleElement().isInstanceOf(LogDirState.Online.class);
    }

    private static List<AbortedTransaction> aborted(PartitionLog log) {
        return log.abortedTransactions(0, log.logEndOffset());
    }

    private static Path file(String suffix) {
        return SegmentFiles.path(DamagedLog.PARTITION, SEGMENT, suffix);
    }
}
