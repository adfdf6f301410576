package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/// Power cuts at any time, without a flush before them, between DeleteRecords, retention, kills and clean stops. The
/// log always opens, and has an unchanged prefix of its records that includes all flushed ones.
@StagesFaults
class PowerCutModelTest {

    private final MockTime time = new MockTime();
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private Random random = new Random(0);
    private SimulatedStorage disk = new SimulatedStorage(time, random);
    private boolean moreFaults;
    private int epoch;
    private long deletedBelow;
    private long flushedUpTo;

    @Seeds(count = 300)
    void keepsWhatWasFlushedAndNotDeleted(long seed) {
        random = new Random(seed);
        disk = new SimulatedStorage(time, random);
        moreFaults = random.nextBoolean();
        var fixture = new LogFixture(disk, Path.of("/data"), time)
                .config(LogConfig.DEFAULTS.toBuilder()
                        .indexIntervalBytes(1 + random.nextInt(3_000))
                        .retentionMs(-1)
                        .retentionBytes(random.nextBoolean() ? -1 : random.nextInt(5_000))
                        .build());
        for (int step = 0; step < 60; step++) {
            try {
                step(fixture);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("After " + history, e);
            }
        }
    }

    private void step(LogFixture fixture) {
        var log = fixture.log();
        switch (random.nextInt(moreFaults ? 15 : 20)) {
            case 0 -> run("epoch", () -> log.beginEpoch(++epoch));
            case 1 -> run("roll", log::roll);
            case 2, 3 -> deleteRecords(log);
            case 4 -> {
                log.setHighWatermark(log.logEndOffset());
                run("retention", () -> log.deleteOldSegments(time.milliseconds()));
            }
            case 5 -> {
                time.advanceMillis(random.nextInt(70_000));
                run("maintenance", () -> fixture.dirs().runMaintenance(time.milliseconds()));
            }
            case 6 -> run("checkpoint", fixture.dirs()::checkpoint);
            case 7 -> {
                flushedUpTo = log.logEndOffset();
                if (random.nextBoolean()) {
                    run("flush", log::flush);
                } else {
                    run("flushRecords", log::flushRecords);
                }
            }
            case 8 -> {
                flushedUpTo = log.logEndOffset();
                run("close", fixture.dirs()::close);
                restart(fixture, log.view(), random.nextBoolean());
            }
            case 9 -> restart(fixture, log.view(), false);
            case 10 -> restart(fixture, log.view(), true);
            case 11 -> truncate(log);
            default -> append(log);
        }
    }

    private void run(String name, Runnable action) {
        history.add(name);
        action.run();
    }

    private void append(PartitionLog log) {
        var builder = new BatchBuilder();
        if (random.nextBoolean()) {
            builder.producer(random.nextLong(Long.MAX_VALUE), (short) 0, 0);
        }
        for (int i = random.nextInt(3); i >= 0; i--) {
            byte[] value = new byte[random.nextInt(random.nextBoolean() ? 20 : 3_000)];
            random.nextBytes(value);
            builder.append(time.milliseconds(), null, value);
        }
        var batch = builder.build();
        assertThat(log.appendAsLeader(batch, epoch, AppendOrigin.CLIENT, time.milliseconds()))
                .isInstanceOf(AppendOutcome.Appended.class);
        batches.add(batch);
        history.add("append to " + log.logEndOffset());
    }

    private void truncate(PartitionLog log) {
        var boundaries = batches.stream()
                .map(batch -> RecordBatch.at(batch).baseOffset())
                .filter(offset -> offset >= log.logStartOffset())
                .toList();
        if (!boundaries.isEmpty()) {
            long to = boundaries.get(random.nextInt(boundaries.size()));
            run("truncate to " + to, () -> log.truncateTo(to));
            log.flush();
            flushedUpTo = to;
            batches.removeIf(batch -> RecordBatch.at(batch).baseOffset() >= to);
        }
    }

    private void deleteRecords(PartitionLog log) {
        long end = log.logEndOffset();
        deletedBelow = random.nextBoolean() ? end : random.nextLong(log.logStartOffset(), end + 1);
        log.setHighWatermark(end);
        boolean moves = deletedBelow > log.logStartOffset();
        run("delete below " + deletedBelow, () -> log.advanceLogStartOffset(deletedBelow));
        if (!moves) {
            // Retention may have set this start, which need not survive.
            deletedBelow = 0;
        }
    }

    private void restart(LogFixture fixture, LogView before, boolean powerCut) {
        long start = before.logStartOffset();
        long end = before.logEndOffset();
        if (powerCut) {
            var unforced = random.nextBoolean() ? Unforced.LOST : Unforced.RANDOM;
            run("power cut " + unforced, () -> disk.cutPower(unforced));
        } else {
            run("kill", disk::killProcess);
        }
        var log = fixture.reopen();
        if (!powerCut && random.nextBoolean()) {
            assertThat(log.logEndOffset()).isEqualTo(end);
            return;
        }
        log.open();
        assertThat(log.logStartOffset()).isBetween(deletedBelow, start);
        assertThat(log.logEndOffset()).isBetween(powerCut ? flushedUpTo : end, end);
        batches.removeIf(batch -> RecordBatch.at(batch).nextOffset() > log.logEndOffset());
        compare(log);
    }

    private void compare(PartitionLog log) {
        var expected = batches.stream()
                .filter(batch -> RecordBatch.at(batch).nextOffset() > log.logStartOffset())
                .toList();
        var bytes = ByteBuffer.allocate(
                expected.stream().mapToInt(ByteBuffer::remaining).sum());
        expected.forEach(batch -> bytes.put(batch.duplicate()));
        assertThat(LogFixture.bytes(log, log.logStartOffset(), log.logEndOffset()))
                .isEqualTo(bytes.flip());
        for (var it : expected) {
            var batch = RecordBatch.at(it);
            assertThat(log.leaderEpochs().epochForOffset(batch.lastOffset())).isEqualTo(batch.partitionLeaderEpoch());
        }
        assertThat(log.leaderEpochs().latestEpoch()).isLessThanOrEqualTo(epoch);
        hasNoTornBatchBeforeALiveOne(log);
    }

    /// A move, an upload and the search by time read a segment from its start.
    private void hasNoTornBatchBeforeALiveOne(PartitionLog log) {
        if (log.logStartOffset() == log.logEndOffset()) {
            return;
        }
        var segments = new TreeMap<Long, byte[]>();
        try {
            disk.files(Path.of("/data/topic-0"))
                    .forEach((name, bytes) -> segments.put(SegmentFiles.offsetOf(name, SegmentFiles.LOG), bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var bytes = ByteBuffer.wrap(Objects.requireNonNull(segments.floorEntry(log.logStartOffset()))
                .getValue());
        while (bytes.hasRemaining()) {
            var batch = RecordBatch.at(bytes);
            assertThat(batch.isCrcValid()).as("byte %d", bytes.position()).isTrue();
            bytes.position(bytes.position() + batch.sizeInBytes());
        }
    }
}
