package io.moldau.log.clean;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogScrubber;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Two replicas with tombstones and transactions compact at different times. One repairs a corrupt batch from the
/// other, and must then give a `read_committed` consumer the same keys and values as before.
@StagesFaults
class CompactedRepairTest {

    private static final CleanerConfig CLEANER = new CleanerConfig(1 << 16, 0.9, 1 << 15);
    private static final LogConfig COMPACT = LogConfig.DEFAULTS.toBuilder()
            .segmentBytes(1_000)
            .compact(true)
            .delete(false)
            .minCleanableDirtyRatio(0)
            .deleteRetentionMs(100)
            .fileDeleteDelayMs(0)
            .build();

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture corrupt = new LogFixture(storage, Path.of("/data"), time).config(COMPACT);
    private final LogFixture source =
            new LogFixture(new SimulatedStorage(time, new Random(2)), Path.of("/data"), time).config(COMPACT);

    /// The next sequence number of each producer.
    private final int[] sequences = new int[3];

    @Seeds(count = 200)
    void theRepairedReplicaHasTheSameKeysAndValues(long seed) throws IOException {
        var random = new Random(seed);
        write(random);
        Map<String, String> expected = table(corrupt.log());
        var scrubber = corruptAndScrub(random);

        while (scrubber.mendNext(replica(), CleaningPace.UNBOUNDED)) {}

        assertThat(corrupt.log().damages()).isEmpty();
        assertThat(table(corrupt.log())).isEqualTo(expected);
        corrupt.log().flush();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        corrupt.reopen().setHighWatermark(source.log().logEndOffset());
        assertThat(table(corrupt.log())).isEqualTo(expected);
        for (int round = 0; round < 2; round++) {
            append(new BatchBuilder()
                    .append(time.milliseconds(), bytes("last"), bytes("1"))
                    .build());
            compact(corrupt);
            expected.put("last", "1");
            assertThat(table(corrupt.log())).isEqualTo(expected);
        }
    }

    @Seeds(count = 200)
    void aCrashLeavesAllReplacementsOrNone(long seed) throws IOException {
        var random = new Random(seed);
        write(random);
        Map<String, String> expected = table(corrupt.log());
        var scrubber = corruptAndScrub(random);
        storage.crashAt(1 + random.nextInt(250));

        scrubber.mendNext(replica(), CleaningPace.UNBOUNDED);

        if (random.nextBoolean()) {
            storage.killProcess();
        } else {
            storage.cutPower(SimulatedStorage.Unforced.RANDOM);
        }
        corrupt.reopen().setHighWatermark(source.log().logEndOffset());
        time.advanceMillis(604_800_000);
        corrupt.dirs().scrubber().scrubNext(CleaningPace.UNBOUNDED, 0);
        while (corrupt.dirs().scrubber().mendNext(replica(), CleaningPace.UNBOUNDED)) {}
        assertThat(table(corrupt.log())).isEqualTo(expected);
    }

    @Test
    void aFetchedBatchShowsThatItsLeaderEpochBeganEarlier() throws IOException {
        for (int offset = 0; offset < 3; offset++) {
            ByteBuffer batch = new BatchBuilder()
                    .baseOffset(offset)
                    .partitionLeaderEpoch(Math.min(offset, 1))
                    .append(time.milliseconds(), bytes("key"), bytes("value"))
                    .build();
            source.log().appendAsFollower(batch.duplicate());
            if (offset != 1) {
                corrupt.log().appendAsFollower(batch);
            }
        }
        corrupt.log().setHighWatermark(3);
        var scrubber = corruptAndScrub(new Random(1));

        scrubber.mendNext(replica(), CleaningPace.UNBOUNDED);

        corrupt.dirs().close();
        assertThat(corrupt.reopen().leaderEpochs()).isEqualTo(source.log().leaderEpochs());
    }

    @Test
    void aFetchedRecordIsAbortedByAMarkerInTheActiveSegment() throws IOException {
        PartitionLog leader = source.log();
        var aborted = new BatchBuilder().producer(1, (short) 0, 0).transactional(true);
        var marker = ControlRecord.endTransactionBatch(
                1, (short) 0, time.milliseconds(), new ControlRecord.EndTransaction(false, 0));
        for (BatchBuilder batch : List.of(aborted, new BatchBuilder())) {
            batch.append(time.milliseconds(), bytes(batch == aborted ? "aborted" : "kept"), bytes("value"));
            leader.appendAsLeader(batch.build(), 0, AppendOrigin.CLIENT, time.milliseconds());
        }
        leader.appendAsLeader(marker, 0, AppendOrigin.TRANSACTION_MARKER, time.milliseconds());
        corrupt.log().appendAsFollower(LogFixture.bytes(leader, 1, 2));
        var scrubber = corruptAndScrub(new Random(1));
        corrupt.log().appendAsFollower(LogFixture.bytes(leader, 2, 3));
        corrupt.log().setHighWatermark(3);

        scrubber.mendNext(replica(), CleaningPace.UNBOUNDED);

        assertThat(table(corrupt.log())).containsOnlyKeys("kept");
    }

    /// Flips the last bit of one batch.
    private LogScrubber corruptAndScrub(Random random) throws IOException {
        corrupt.log().roll();
        // Recovery truncates at a corrupt batch above the stored recovery point.
        corrupt.log().flush();
        corrupt.dirs().checkpoint();
        try (var view = Objects.requireNonNull(corrupt.log().pinSegments())) {
            var written =
                    view.segments().stream().filter(it -> it.sizeInBytes() > 0).toList();
            var segment = written.get(random.nextInt(written.size()));
            var batches = RecordBatches.toList(ByteBuffer.wrap(storage.readAll(segment.path())));
            var batch = batches.get(random.nextInt(batches.size()));
            storage.flipBit(segment.path(), (batch.position() + batch.sizeInBytes()) * 8L - 1);
        }
        time.advanceMillis(604_800_000);
        var scrubber = corrupt.dirs().scrubber();
        assertThat(scrubber.scrubNext(CleaningPace.UNBOUNDED, 0)).isTrue();
        assertThat(corrupt.log().damages()).isNotEmpty();
        return scrubber;
    }

    private void write(Random random) {
        int corruptRate = 2 + random.nextInt(100);
        int sourceRate = 2 + random.nextInt(100);
        for (int i = 0; i < 120; i++) {
            int producer = random.nextInt(sequences.length * 2);
            if (producer < sequences.length && random.nextInt(3) == 0) {
                end(producer, random.nextBoolean());
            } else {
                var batch = new BatchBuilder();
                if (producer < sequences.length) {
                    batch.producer(producer, (short) 0, sequences[producer]++).transactional(true);
                }
                byte[] value = random.nextInt(3) == 0 ? null : bytes("value-" + i);
                append(batch.append(time.milliseconds(), bytes("key-" + random.nextInt(30)), value)
                        .build());
            }
            if (random.nextInt(corruptRate) == 0) {
                compact(corrupt);
            }
            if (random.nextInt(sourceRate) == 0) {
                compact(source);
            }
        }
        for (int producer = 0; producer < sequences.length; producer++) {
            end(producer, true);
        }
    }

    private void append(ByteBuffer batch) {
        append(batch, AppendOrigin.CLIENT);
    }

    private void end(long producer, boolean commit) {
        var marker = new ControlRecord.EndTransaction(commit, 0);
        append(
                ControlRecord.endTransactionBatch(producer, (short) 0, time.milliseconds(), marker),
                AppendOrigin.TRANSACTION_MARKER);
    }

    private void append(ByteBuffer batch, AppendOrigin origin) {
        PartitionLog leader = source.log();
        long from = leader.logEndOffset();
        assertThat(leader.appendAsLeader(batch, 0, origin, time.milliseconds()))
                .isInstanceOf(AppendOutcome.Appended.class);
        leader.setHighWatermark(leader.logEndOffset());
        corrupt.log().appendAsFollower(LogFixture.bytes(leader, from, leader.logEndOffset()));
        corrupt.log().setHighWatermark(leader.logEndOffset());
    }

    private void compact(LogFixture replica) {
        time.advanceMillis(200);
        replica.log().roll();
        replica.dirs().cleaner().cleanNext(CLEANER, CleaningPace.UNBOUNDED);
    }

    /// Returns one batch at a time.
    private SoundRecords replica() {
        return (_, offset, upTo) -> {
            var all = LogFixture.bytes(source.log(), offset, source.log().logEndOffset());
            var first = RecordBatches.toList(all).getFirst();
            return first.baseOffset() < upTo ? first.slice() : ByteBuffer.allocate(0);
        };
    }

    private static Map<String, String> table(PartitionLog log) {
        var table = new HashMap<String, String>();
        CommittedReader.read(log).forEach(record -> table.compute(record.key(), (_, _) -> record.value()));
        return table;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
