package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A power loss leaves a producer state with an open transaction whose marker is no longer in the log.
@StagesFaults
class OutdatedSnapshotTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FOLDER = DIRECTORY.resolve("topic-0");

    /// Compaction keeps the first batch of every later epoch, and with it that batch's marker.
    private static final int FIRST_EPOCH = 0;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DIRECTORY, time);

    private void write(BatchBuilder builder) {
        var batch = builder.append(time.milliseconds(), new byte[] {1}, new byte[] {2})
                .build();
        assertThat(fixture.log().appendAsLeader(batch, FIRST_EPOCH, AppendOrigin.CLIENT, time.milliseconds()))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    /// Leaves a durable snapshot at offset 1, in which the transaction is open.
    private void beginTransaction() {
        write(new BatchBuilder().producer(9, (short) 0, 0).transactional(true));
        fixture.log().roll();
        fixture.log().flush();
    }

    private void commit() {
        var end = new ControlRecord.EndTransaction(true, 1);
        fixture.log()
                .appendAsLeader(
                        ControlRecord.endTransactionBatch(9, (short) 0, time.milliseconds(), end),
                        FIRST_EPOCH,
                        AppendOrigin.TRANSACTION_MARKER,
                        time.milliseconds());
    }

    private void assertStableAfterRestart() {
        PartitionLog log = fixture.reopen();
        write(new BatchBuilder());
        log.setHighWatermark(log.logEndOffset());
        assertThat(log.view().lastStableOffset(log.logEndOffset())).isEqualTo(log.logEndOffset());
    }

    @Test
    void theMarkerWasBelowTheLogStart() {
        beginTransaction();
        commit();
        write(new BatchBuilder());
        fixture.log().setHighWatermark(3);
        fixture.log().advanceLogStartOffset(3);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        assertStableAfterRestart();
    }

    @Test
    void theMarkerWasLostFromASegmentBelowTheLogStart() throws Exception {
        beginTransaction();
        commit();
        fixture.log().roll();
        write(new BatchBuilder());
        fixture.log().setHighWatermark(3);
        fixture.log().advanceLogStartOffset(2);
        storage.killProcess();
        storage.overwrite(FOLDER.resolve("00000000000000000001.log"), new byte[0]);
        storage.delete(FOLDER.resolve("00000000000000000002.snapshot"));
        assertStableAfterRestart();
    }

    @Test
    void theDeletedMarkerIsTornInFrontOfIntactRecords() throws Exception {
        beginTransaction();
        commit();
        Path segment = FOLDER.resolve("00000000000000000001.log");
        int markerEnd = (int) storage.size(segment);
        write(new BatchBuilder());
        fixture.log().setHighWatermark(3);
        fixture.log().advanceLogStartOffset(2);
        storage.killProcess();
        byte[] torn = storage.readAll(segment);
        Arrays.fill(torn, RecordBatch.HEADER_SIZE, markerEnd, (byte) 0);
        storage.overwrite(segment, torn);
        assertStableAfterRestart();
        assertThat(LogFixture.records(fixture.log())).hasSize(2);
    }

    @Test
    void theMarkerWasCompacted() throws Exception {
        fixture.config(LogConfig.DEFAULTS.toBuilder()
                .compact(true)
                .delete(false)
                .minCleanableDirtyRatio(0.01)
                .deleteRetentionMs(1_000)
                .fileDeleteDelayMs(0)
                .build());
        beginTransaction();
        Path snapshot = FOLDER.resolve("00000000000000000001.snapshot");
        byte[] open = storage.readAll(snapshot);
        commit();
        write(new BatchBuilder().producer(9, (short) 0, 1).transactional(true));
        commit();
        for (int round = 0; round < 4; round++) {
            write(new BatchBuilder());
            fixture.log().roll();
            fixture.log().setHighWatermark(fixture.log().logEndOffset());
            fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 20, 0.9, 32 << 10), CleaningPace.UNBOUNDED);
            time.advance(Duration.ofDays(2));
            fixture.dirs().runMaintenance(time.milliseconds());
        }
        assertThat(LogFixture.batches(fixture.log())).noneMatch(RecordBatch::isControl);
        storage.killProcess();
        for (String name : storage.list(FOLDER)) {
            if (name.endsWith(".snapshot")) {
                storage.delete(FOLDER.resolve(name));
            }
        }
        storage.replace(snapshot, open, true);
        assertStableAfterRestart();
    }
}
