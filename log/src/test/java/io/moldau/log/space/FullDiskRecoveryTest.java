package io.moldau.log.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.dir.RecoveryRunner;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.ControlRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// A recovery that runs out of disk space at any of its writes can be repeated, and loses nothing.
@StagesFaults
class FullDiskRecoveryTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final LogConfig CONFIG =
            LogConfig.DEFAULTS.toBuilder().indexIntervalBytes(100).build();

    private final MockTime time = new MockTime();
    private final int[] sequences = new int[4];
    private final Set<Integer> inTransaction = new HashSet<>();
    private final List<Long> segmentStarts = new ArrayList<>(List.of(0L));
    private int epoch = LogFixture.EPOCH;

    private record Content(int records, long lastStable, List<AbortedTransaction> aborted, Set<?> producers) {

        static Content of(PartitionLog log) {
            log.open();
            log.setHighWatermark(log.logEndOffset());
            return new Content(
                    LogFixture.records(log).size(),
                    log.lastStableOffset(),
                    log.abortedTransactions(log.logStartOffset(), log.logEndOffset()),
                    Set.copyOf(log.activeProducers()));
        }
    }

    /// Another program takes nearly all free space once the directory is open.
    private record OnFullDisk(SimulatedStorage storage, int freeBytes) implements RecoveryRunner {

        @Override
        public void start(BooleanSupplier step) {
            storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + freeBytes);
            if (step.getAsBoolean()) {
                start(step);
            }
        }

        @Override
        public void await() {}
    }

    @Seeds(count = 1500)
    void aLogOpensWholeOnceSpaceIsFreed(long seed) throws IOException {
        var random = new Random(seed);
        var storage = new SimulatedStorage(time, new Random(seed));
        var fixture = new LogFixture(storage, DIRECTORY, time).config(CONFIG);
        for (int steps = random.nextInt(60); steps >= 0; steps--) {
            step(fixture, random);
        }
        switch (random.nextInt(3)) {
            case 0 -> storage.killProcess();
            case 1 -> storage.cutPower(Unforced.LOST);
            default -> storage.cutPower(Unforced.RANDOM);
        }
        Content expected = Content.of(
                new LogFixture(storage.copy(), DIRECTORY, time).config(CONFIG).log());

        var config = LogDirsConfig.defaults(new Random(1));
        var dirs = LogDirs.openAtOnce(
                List.of(DIRECTORY),
                Map.of(),
                storage,
                time,
                config,
                LogMetrics.NONE,
                new OnFullDisk(storage, random.nextInt(3) * random.nextInt(60)));
        switch (random.nextInt(3)) {
            case 0 -> storage.capacity(Long.MAX_VALUE);
            case 1 -> {
                storage.killProcess();
                storage.capacity(Long.MAX_VALUE);
                fixture.reopen();
                dirs = fixture.dirs();
            }
            default -> {
                dirs.close();
                storage.capacity(Long.MAX_VALUE);
                fixture.reopen();
                dirs = fixture.dirs();
            }
        }

        assertThat(Content.of(dirs.getOrCreate(LogFixture.PARTITION, CONFIG))).isEqualTo(expected);
    }

    private void step(LogFixture fixture, Random random) {
        time.advanceMillis(10);
        PartitionLog log = fixture.log();
        int producer = random.nextInt(sequences.length);
        switch (random.nextInt(16)) {
            case 0, 1 -> {
                log.roll();
                segmentStarts.add(log.logEndOffset());
            }
            case 2 -> log.flushRecords();
            case 3 -> log.flushInactive();
            case 4 -> fixture.dirs().checkpoint();
            case 5 -> epoch++;
            case 6 -> {
                log.setHighWatermark(log.logEndOffset());
                log.advanceLogStartOffset(segmentStarts.get(random.nextInt(segmentStarts.size())));
                log.deleteOldSegments(time.milliseconds());
            }
            case 7, 8, 9 -> {
                if (inTransaction.remove(producer)) {
                    var end = new ControlRecord.EndTransaction(random.nextBoolean(), 1);
                    var marker = ControlRecord.endTransactionBatch(producer, (short) 0, time.milliseconds(), end);
                    log.appendAsLeader(marker, epoch, AppendOrigin.COORDINATOR, time.milliseconds());
                }
            }
            default -> {
                inTransaction.add(producer);
                var batch = fixture.producerBatch(producer, 0, sequences[producer]++, 1, true);
                log.appendAsLeader(batch, epoch, AppendOrigin.CLIENT, time.milliseconds());
            }
        }
    }
}
