package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/// A random history of one log, in which one bit at a time flips and is repaired some steps later.
final class FlippedBitModel {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FOLDER = DIRECTORY.resolve("topic-0");

    private record Place(long segment, int position, RecordBatch batch) {}

    private final MockTime time = new MockTime();
    private final List<String> history = new ArrayList<>();
    private final ExpectedBatches expected = new ExpectedBatches();
    private final Random random;
    private final SimulatedStorage disk;
    private final LogFixture fixture;
    private final boolean compacted;
    private int epoch;
    private long flushedUpTo;
    private long recoveryPoint;
    private boolean mustMoveRecoveryPoint;
    private boolean flipped;
    private boolean offsetFlipped;
    private boolean truncated;
    private boolean mayHaveGaps;

    FlippedBitModel(long seed) {
        random = new Random(seed);
        disk = new SimulatedStorage(time, new Random(random.nextLong()));
        compacted = random.nextBoolean();
        mayHaveGaps = compacted;
        fixture = new LogFixture(disk, DIRECTORY, time)
                .config(LogConfig.DEFAULTS.toBuilder()
                        .indexIntervalBytes(random.nextBoolean() ? 4_096 : 1 + random.nextInt(500))
                        .retentionMs(-1)
                        .compact(compacted)
                        .minCleanableDirtyRatio(0)
                        .fileDeleteDelayMs(0)
                        .build());
    }

    void run(int steps) {
        try {
            for (int step = 0; step < steps; step++) {
                step(fixture.log());
            }
            repair();
            stop();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError((compacted ? "Compacted, after " : "After ") + history, e);
        }
    }

    private void step(PartitionLog log) throws IOException {
        switch (random.nextInt(32)) {
            case 0, 1 -> run("epoch", () -> log.beginEpoch(++epoch));
            case 2, 3 -> run("roll", log::roll);
            case 4 -> deleteRecords(log);
            case 5, 6 -> run("checkpoint", fixture.dirs()::checkpoint);
            case 7 -> flush(log, "flush", log::flush);
            case 8, 9 -> flush(log, "flushRecords", log::flushRecords);
            case 10 -> stop();
            case 11, 12 -> crash(false);
            // Only the index or the journal shows such a flipped offset, and a power loss can take both.
            case 13 -> crash(!(flipped && offsetFlipped && (compacted || truncated)));
            case 14 -> truncate(log);
            case 15 -> compact(log);
            case 16, 17 -> flip(false);
            case 18 -> repair();
            default -> append(log, compacted && random.nextInt(4) == 0);
        }
    }

    private void run(String name, Runnable action) {
        history.add(name);
        action.run();
    }

    private void flush(PartitionLog log, String name, Runnable flush) {
        flushedUpTo = log.logEndOffset();
        run(name, flush);
    }

    /// @param fetched whether it comes from a leader that has compacted the records before it
    private void append(PartitionLog log, boolean fetched) {
        time.advanceMillis(random.nextInt(3));
        var builder = new BatchBuilder();
        for (int i = random.nextInt(3); i >= 0; i--) {
            byte[] value = new byte[random.nextInt(random.nextInt(8) == 0 ? 1_500 : 40)];
            if (random.nextInt(4) > 0) {
                random.nextBytes(value);
            }
            builder.append(time.milliseconds() - random.nextInt(4), new byte[] {(byte) random.nextInt(6)}, value);
        }
        if (fetched) {
            var batch = builder.build()
                    .putLong(RecordBatch.BASE_OFFSET_OFFSET, log.logEndOffset() + 1 + random.nextInt(5))
                    .putInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, epoch);
            expected.add(batch);
            log.appendAsFollower(batch.duplicate(), epoch);
            history.add("fetch " + RecordBatch.at(batch).baseOffset() + "-" + log.logEndOffset());
            if (flipped) {
                // Until the index is durable, it cannot show that a batch has moved into this gap.
                moveRecoveryPoint();
            }
        } else {
            var batch = builder.build();
            assertThat(log.appendAsLeader(batch, epoch, AppendOrigin.CLIENT, time.milliseconds()))
                    .isInstanceOf(AppendOutcome.Appended.class);
            expected.add(batch);
            history.add("append " + RecordBatch.at(batch).baseOffset() + "-" + log.logEndOffset());
        }
    }

    private void deleteRecords(PartitionLog log) {
        long end = log.logEndOffset();
        long start = random.nextLong(log.logStartOffset(), end + 1);
        log.setHighWatermark(end);
        run("delete below " + start, () -> log.advanceLogStartOffset(start));
    }

    private void truncate(PartitionLog log) {
        long start = log.logStartOffset();
        long offset = random.nextLong(Math.max(start, log.logEndOffset() - 12), log.logEndOffset() + 1);
        if (offset == log.logEndOffset() || expected.baseOfBatchAt(offset) < start) {
            return;
        }
        run("truncate to " + offset, () -> log.truncateTo(offset));
        truncated = true;
        long end = Math.max(start, expected.endBelow(offset));
        if (flipped) {
            // A follower fetches a corrupt batch at its end again.
            assertThat(log.logEndOffset()).as("end after a truncation").isLessThanOrEqualTo(end);
        } else {
            assertThat(log.logEndOffset()).as("end after a truncation").isEqualTo(end);
        }
        endsAt(log);
    }

    private void endsAt(PartitionLog log) {
        long end = log.logEndOffset();
        assertThat(end).as("end at a batch").isEqualTo(Math.max(log.logStartOffset(), expected.endBelow(end)));
        expected.truncateTo(end);
        flushedUpTo = Math.min(flushedUpTo, end);
        recoveryPoint = Math.min(recoveryPoint, end);
    }

    private void compact(PartitionLog log) throws IOException {
        if (!compacted) {
            return;
        }
        var before = segments();
        log.setHighWatermark(log.logEndOffset());
        history.add("compact");
        fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 12, 0.9, 1 << 15), CleaningPace.UNBOUNDED);
        log.deleteDoomedFiles(time.milliseconds());
        var after = segments();
        after.forEach((base, bytes) -> {
            Long next = after.higherKey(base);
            if (next != null && !(Arrays.equals(bytes, before.get(base)) && next.equals(before.higherKey(base)))) {
                expected.compacted(base, next, ByteBuffer.wrap(bytes), log.logStartOffset());
            }
        });
    }

    private TreeMap<Long, byte[]> segments() throws IOException {
        var segments = new TreeMap<Long, byte[]>();
        if (disk.exists(FOLDER)) {
            disk.files(FOLDER)
                    .forEach((name, bytes) -> segments.put(SegmentFiles.offsetOf(name, SegmentFiles.LOG), bytes));
        }
        segments.remove(-1L);
        return segments;
    }

    /// Mostly in a field that no checksum covers, and near the end of the log.
    ///
    /// @param stopped whether recovery is the next step
    private void flip(boolean stopped) throws IOException {
        var places = new ArrayList<Place>();
        segments().forEach((base, bytes) -> {
            var batches = new RecordBatches(ByteBuffer.wrap(bytes));
            while (!flipped
                    && batches.tryNext() == RecordBatches.Step.BATCH
                    && batches.batch().isCrcValid()) {
                places.add(new Place(
                        base,
                        batches.batch().position(),
                        RecordBatch.at(batches.batch().slice())));
            }
        });
        if (places.isEmpty()) {
            return;
        }
        int choices = random.nextBoolean() ? places.size() : Math.min(3, places.size());
        var place = places.get(places.size() - 1 - random.nextInt(choices));
        int index = switch (random.nextInt(8)) {
            case 0 -> -1;
            case 1, 2 -> Long.BYTES - 1;
            case 3, 4 -> random.nextInt(RecordBatch.CRC_OFFSET);
            case 5, 6 -> random.nextInt(RecordBatch.HEADER_SIZE);
            default -> random.nextInt(place.batch().sizeInBytes());
        };
        if (index < 0) {
            flipInIndex(place.segment());
            return;
        }
        // An epoch that stays in order can be right.
        index -= index == RecordBatch.MAGIC_OFFSET - 1 ? 1 : 0;
        int bit = random.nextInt(Byte.SIZE);
        if (place.batch().nextOffset() >= recoveryPoint && mayLookLikeNoFlip(place, index)) {
            if (stopped && (mayHaveGaps || index >= Long.BYTES)) {
                return;
            }
            if (!stopped) {
                moveRecoveryPoint();
            }
            mustMoveRecoveryPoint = stopped;
        }
        disk.flipBit(
                SegmentFiles.path(FOLDER, place.segment(), SegmentFiles.LOG), 8L * (place.position() + index) + bit);
        history.add("FLIP byte " + index + " bit " + bit + " of batch "
                + place.batch().baseOffset());
        offsetFlipped = index >= Integer.BYTES && index < Long.BYTES;
        truncated = false;
        flipped = true;
    }

    /// After the recovery point, nothing distinguishes such a flip from a compaction gap or from a torn write.
    private static boolean mayLookLikeNoFlip(Place place, int index) {
        RecordBatch batch = place.batch();
        boolean endsJustAfterASector = (place.position() + batch.sizeInBytes() - 1) % 512 < Long.BYTES;
        boolean hasZeros = endsJustAfterASector
                || batch.records(DecompressionLimits.DEFAULT).stream()
                        .anyMatch(it -> it.value() instanceof ByteBuffer value
                                && value.equals(ByteBuffer.allocate(value.remaining())));
        return index < Long.BYTES ? index >= Integer.BYTES : hasZeros || index >= batch.sizeInBytes() - Short.BYTES;
    }

    private void moveRecoveryPoint() {
        flush(fixture.log(), "flush", fixture.log()::flush);
        run("checkpoint", fixture.dirs()::checkpoint);
        recoveryPoint = flushedUpTo;
        mustMoveRecoveryPoint = false;
    }

    private void flipInIndex(long segment) throws IOException {
        String kind = random.nextBoolean() ? SegmentFiles.OFFSET_INDEX : SegmentFiles.TIME_INDEX;
        Path file = SegmentFiles.path(FOLDER, segment, kind);
        if (disk.exists(file) && disk.size(file) > 0) {
            long bit = random.nextLong(8 * disk.size(file));
            disk.flipBit(file, bit);
            history.add("FLIP byte " + bit / 8 + " bit " + bit % 8 + " of " + segment + kind);
            flipped = true;
        }
    }

    private void stop() throws IOException {
        var log = fixture.log();
        long start = log.logStartOffset();
        flush(log, "stop", fixture.dirs()::close);
        recoveryPoint = flushedUpTo;
        restart(start, flushedUpTo, flushedUpTo);
    }

    private void crash(boolean powerLoss) throws IOException {
        var view = fixture.log().view();
        if (powerLoss) {
            mayHaveGaps = true;
            var unforced = random.nextBoolean() ? Unforced.LOST : Unforced.RANDOM;
            run("power loss " + unforced, () -> disk.cutPower(unforced));
        } else {
            run("kill", disk::killProcess);
        }
        restart(view.logStartOffset(), powerLoss ? flushedUpTo : view.logEndOffset(), view.logEndOffset());
    }

    private void restart(long start, long lowestEnd, long highestEnd) throws IOException {
        if (random.nextInt(4) == 0) {
            flip(true);
        }
        var log = fixture.reopen();
        log.open();
        assertThat(log.logStartOffset()).as("start").isEqualTo(start);
        assertThat(log.logEndOffset()).as("end").isBetween(lowestEnd, highestEnd);
        endsAt(log);
        if (mustMoveRecoveryPoint) {
            moveRecoveryPoint();
        }
        if (flipped && log.leaderEpochs().latestEpoch() > epoch) {
            // Only the leader knows that the last batch cannot have such an epoch.
            run("lead", () -> log.beginEpoch(++epoch));
        }
        if (!flipped || random.nextBoolean()) {
            history.add("read");
            expected.compareWith(log, flipped);
        }
    }

    private void repair() {
        history.add("repair");
        var scrubber = fixture.dirs().scrubber();
        time.advanceMillis(600_000);
        scrubber.scrubNext(CleaningPace.UNBOUNDED, 0);
        for (int i = 0; i < 4 && !fixture.log().damages().isEmpty(); i++) {
            time.advanceMillis(600_000);
            mayHaveGaps = true;
            scrubber.mendNext(expected, CleaningPace.UNBOUNDED);
            scrubber.scrubNext(CleaningPace.UNBOUNDED, 0);
        }
        assertThat(fixture.log().damages()).as("unrepaired").isEmpty();
        expected.compareWith(fixture.log(), false);
        // A deleted batch needs no repair.
        flipped &= fixture.log().logStartOffset() > 0;
    }
}
