package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.space.MarkSettings;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs with the default durability, which nothing else fsyncs until they roll.
@StagesFaults
class RecoveryPointsTest {

    private static final long INTERVAL_MS = 60_000;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, Path.of("/data"), time);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCorruptBatchAndAPowerLossDoNotCostOlderRecordsAfterIt(boolean killedBefore) throws IOException {
        for (int i = 0; i < 5; i++) {
            fixture.append(fixture.batch(1));
        }
        Path segment = SegmentFiles.path(fixture.log().directory(), 0, SegmentFiles.LOG);
        long batchBytes = storage.size(segment) / 5;
        if (killedBefore) {
            fixture.dirs().checkpoint();
            storage.killProcess();
            fixture.reopen();
        }

        runRounds(11);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        assertThat(storage.size(segment)).isEqualTo(5 * batchBytes);
        storage.flipTwoBits(segment, 2 * batchBytes - 3);

        PartitionLog log = fixture.reopen();
        assertThat(log.logEndOffset()).isEqualTo(5);
        assertThat(LogFixture.bytes(log, 2, 5).remaining()).isEqualTo(3 * batchBytes);
    }

    @Test
    void aLogThatIsAlwaysWrittenToIsFsyncedInEveryTenthRound() {
        for (int round = 1; round <= 35; round++) {
            fixture.append(fixture.batch(1));
            runRounds(1);
            assertThat(fixture.log().view().recoveryPoint()).isEqualTo(round / 10 * 10);
        }
    }

    @Test
    void theActiveSegmentOfALogThatRollsSoonerIsNotFsynced() {
        for (int round = 1; round <= 35; round++) {
            if (round % 9 == 0) {
                fixture.log().roll();
            }
            fixture.append(fixture.batch(1));
            runRounds(1);
            assertThat(fixture.log().flushedUpTo())
                    .isEqualTo(fixture.log().view().activeSegmentBaseOffset());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noIndexIsWrittenUntilAFullDiskHasSpaceAgain(boolean flushed) {
        fixture.append(fixture.batch(1));
        PartitionLog log = fixture.log();
        if (flushed) {
            log.flushRecords();
        }
        fillDisk(log);

        runRounds(12);
        assertThat(storage.list(log.directory())).noneMatch(name -> name.endsWith("index"));

        log.space().look(new MarkSettings(2 << 20, 1 << 20, 0), time.milliseconds());
        runRounds(1);
        assertThat(log.view().recoveryPoint()).isEqualTo(1);
    }

    @Test
    void fsyncsResumeAtTheShortMarkWithoutItsHysteresis() {
        fixture.append(fixture.batch(1));
        PartitionLog log = fixture.log();
        fillDisk(log);
        log.space().look(new MarkSettings(110 << 20, 1 << 20, 0), time.milliseconds());
        runRounds(12);
        assertThat(log.view().recoveryPoint()).isZero();

        log.space().look(new MarkSettings(90 << 20, 1 << 20, 0), time.milliseconds());
        runRounds(1);

        assertThat(log.space().level()).isEqualTo(SpaceLevel.SHORT);
        assertThat(log.view().recoveryPoint()).isEqualTo(1);
    }

    @Test
    void theScrubWritesNoIndexOnAFullDisk() {
        fixture.append(fixture.batch(1));
        fixture.dirs().checkpoint();
        storage.killProcess();
        PartitionLog log = fixture.reopen();
        fillDisk(log);

        assertThat(fixture.dirs().scrubber().scrubNext(_ -> true, 0)).isTrue();

        assertThat(log.segmentCount()).isOne();
        assertThat(storage.list(log.directory())).noneMatch(name -> name.endsWith("index"));
    }

    private void fillDisk(PartitionLog log) {
        storage.capacity(100 << 20);
        log.space().look(new MarkSettings(300 << 20, 200 << 20, 0), time.milliseconds());
        assertThat(log.space().level()).isEqualTo(SpaceLevel.FULL);
    }

    private void runRounds(int count) {
        for (int i = 0; i < count; i++) {
            time.advanceMillis(INTERVAL_MS);
            fixture.dirs().runMaintenance(time.milliseconds());
        }
    }
}
