package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.recovery.TransactionModel.Kind;
import io.moldau.log.recovery.TransactionModel.Written;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Kills and power cuts inside truncation, compaction, DeleteRecords and recovery itself, of a follower's log with
/// interleaved transactions. No file is corrupted, so the log always opens and agrees with [TransactionModel].
@StagesFaults
class TransactionCrashTest {

    private static final List<Kind> KINDS =
            List.of(Kind.PLAIN, Kind.TRANSACTIONAL, Kind.TRANSACTIONAL, Kind.TRANSACTIONAL, Kind.COMMIT, Kind.ABORT);

    private static final Path FOLDER = Path.of("/data/topic-0");

    private final MockTime time = new MockTime();
    private final TransactionModel model = new TransactionModel();
    private final List<String> history = new ArrayList<>();
    private Random random = new Random(0);
    private SimulatedStorage disk = new SimulatedStorage(time, random);
    private LogFixture fixture = new LogFixture(disk, Path.of("/data"), time);
    private boolean compacted;
    private int epoch = 1;
    private long highWatermark;
    private long flushedUpTo;

    /// What a kill must leave.
    private long writtenUpTo;

    private void begin(long seed) {
        random = new Random(seed * 7_919);
        disk = new SimulatedStorage(time, random);
        compacted = random.nextBoolean();
        fixture = new LogFixture(disk, Path.of("/data"), time)
                .config(LogConfig.DEFAULTS.toBuilder()
                        .compact(compacted)
                        .delete(!compacted)
                        .retentionMs(-1)
                        .minCleanableDirtyRatio(0.01)
                        .deleteRetentionMs(1_000)
                        .fileDeleteDelayMs(0)
                        .indexIntervalBytes(random.nextBoolean() ? 100 : 4_096)
                        .build());
    }

    @Seeds(count = 100)
    void deliversExactlyTheCommittedRecords(long seed) {
        begin(seed);
        for (int step = 0; step < 120; step++) {
            time.advanceMillis(random.nextInt(100));
            try {
                if (random.nextBoolean()) {
                    append(KINDS.get(random.nextInt(KINDS.size())), random.nextInt(3));
                } else {
                    operate();
                }
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "After " + history.subList(Math.max(0, history.size() - 40), history.size()), e);
            }
        }
    }

    @Test
    void aSnapshotOfTruncatedRecordsDoesNotComeBack() throws IOException {
        begin(1);
        append(Kind.TRANSACTIONAL, 1);
        long marker = writtenUpTo;
        append(Kind.COMMIT, 1);
        // A clean stop writes a snapshot inside the segment.
        fixture.dirs().close(5);
        fixture.reopen().open();
        Path snapshot = SegmentFiles.path(FOLDER, writtenUpTo, SegmentFiles.PRODUCER_SNAPSHOT);
        truncate(marker);

        disk.cutPower(Unforced.LOST);

        assertThat(disk.exists(snapshot) ? disk.readAll(snapshot) : new byte[0]).isEmpty();
    }

    @Test
    void recordsThatAKilledTruncationRemovedDoNotComeBack() {
        boolean crashed = true;
        for (int step = 1; crashed; step++) {
            begin(1);
            append(Kind.PLAIN, 0);
            long end = writtenUpTo;
            append(Kind.PLAIN, 0);
            fixture.log().flush();
            fixture.dirs().checkpoint();
            disk.crashAt(step);
            unlessCrashed(() -> truncate(end));
            crashed = disk.hasCrashed();
            disk.crashAt(-1);
            disk.killProcess();
            long recovered = fixture.reopen().logEndOffset();

            disk.cutPower(Unforced.LOST);

            assertThat(fixture.reopen().logEndOffset())
                    .as("killed at step %d", step)
                    .isEqualTo(recovered);
        }
    }

    private void append(Kind kind, long producerId) {
        long base = fixture.log().logEndOffset();
        ByteBuffer bytes;
        if (kind == Kind.COMMIT || kind == Kind.ABORT) {
            var end = new ControlRecord.EndTransaction(kind == Kind.COMMIT, 1);
            bytes = ControlRecord.endTransactionBatch(producerId, (short) 0, time.milliseconds(), end);
            model.add(new Written(base, base, kind, producerId, -1));
        } else {
            var builder = new BatchBuilder();
            if (kind == Kind.TRANSACTIONAL) {
                builder.producer(producerId, (short) 0, 0).transactional(true);
            }
            int count = 1 + random.nextInt(random.nextInt(8) == 0 ? 20 : 3);
            for (int i = 0; i < count; i++) {
                int key = random.nextInt(12);
                byte[] value = new byte[1 + random.nextInt(200)];
                builder.append(time.milliseconds() - random.nextInt(50), new byte[] {(byte) key}, value);
                model.add(new Written(base + i, base, kind, producerId, key));
            }
            bytes = builder.build();
        }
        var batch = RecordBatch.at(bytes);
        batch.setBaseOffset(base);
        batch.setPartitionLeaderEpoch(random.nextInt(10) == 0 ? ++epoch : epoch);
        fixture.log().appendAsFollower(bytes);
        writtenUpTo = fixture.log().logEndOffset();
        history.add(kind + " of " + producerId + " at " + base);
    }

    private void operate() {
        PartitionLog log = fixture.log();
        if (random.nextInt(5) == 0) {
            disk.crashAt(1 + random.nextInt(12));
        }
        int choice = random.nextInt(20);
        unlessCrashed(() -> {
            switch (choice) {
                case 0, 1, 2 -> run("roll", log::roll);
                case 3, 4 -> compact(log);
                case 5, 6 -> flush(log);
                case 7, 8, 9 -> run("checkpoint", fixture.dirs()::checkpoint);
                case 10 -> deleteRecords(log);
                case 11, 12, 13, 14 -> truncate(model.batchBaseOf(writtenUpTo - 1 - random.nextInt(12)));
                case 15 -> run("close", () -> fixture.dirs().close(5));
                default -> history.add("crash");
            }
        });
        if (choice >= 15 || disk.hasCrashed()) {
            restart(random.nextBoolean());
        } else {
            disk.crashAt(-1);
            model.compare(log, compacted);
        }
    }

    private void run(String name, Runnable action) {
        history.add(name);
        action.run();
    }

    private void unlessCrashed(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            if (!disk.hasCrashed()) {
                throw e;
            }
            history.add("interrupted");
        }
    }

    private void compact(PartitionLog log) {
        history.add("compact");
        highWatermark = writtenUpTo;
        log.setHighWatermark(highWatermark);
        fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
        log.deleteDoomedFiles(time.milliseconds());
    }

    private void flush(PartitionLog log) {
        run("flush", log::flush);
        flushedUpTo = disk.hasCrashed() ? flushedUpTo : writtenUpTo;
    }

    private void deleteRecords(PartitionLog log) {
        long offset = random.nextLong(log.logStartOffset(), writtenUpTo + 1);
        highWatermark = Math.max(highWatermark, offset);
        log.setHighWatermark(highWatermark);
        run("delete below " + offset, () -> log.advanceLogStartOffset(offset));
        log.deleteOldSegments(time.milliseconds());
    }

    private void truncate(long offset) {
        PartitionLog log = fixture.log();
        if (offset >= highWatermark && offset > log.logStartOffset()) {
            writtenUpTo = offset;
            flushedUpTo = Math.min(flushedUpTo, offset);
            run("truncate to " + offset, () -> log.truncateTo(offset));
            if (!disk.hasCrashed()) {
                model.truncateTo(offset);
            }
        }
    }

    /// The recovery may crash too.
    private void restart(boolean powerCut) {
        boolean next = powerCut;
        do {
            disk.crashAt(-1);
            if (next) {
                writtenUpTo = flushedUpTo;
                run("power cut", () -> disk.cutPower(Unforced.RANDOM));
            } else {
                run("kill", disk::killProcess);
            }
            if (random.nextInt(4) == 0) {
                disk.crashAt(1 + random.nextInt(10));
            }
            unlessCrashed(() -> fixture.reopen().open());
            next = random.nextBoolean();
        } while (disk.hasCrashed());
        disk.crashAt(-1);
        PartitionLog log = fixture.log();
        assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(writtenUpTo);
        writtenUpTo = log.logEndOffset();
        history.add("ends at " + writtenUpTo);
        highWatermark = Math.min(highWatermark, writtenUpTo);
        model.truncateTo(writtenUpTo);
        model.compare(log, compacted);
    }
}
