package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compaction removes the batch that ended at the last checkpoint's recovery point, and the power fails.
@StagesFaults
class CompactedRecoveryPointTest {

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(disk, Path.of("/data"), time)
            .config(LogConfig.DEFAULTS.toBuilder()
                    .compact(true)
                    .delete(false)
                    .minCleanableDirtyRatio(0)
                    .build());

    @ParameterizedTest
    @CsvSource({"abc, 1", "abc, 2", "abcd, 1", "abcd, 2"})
    void theBatchAfterTheGapKeepsItsOffsetWhenTheIndexIsRebuilt(String keys, int batchesAfterGap) throws IOException {
        int recoveryPoint = keys.length();
        PartitionLog log = fixture.log();
        append(keys);
        log.flush();
        fixture.dirs().checkpoint();
        append(keys.substring(recoveryPoint - 1) + "xy");
        log.roll();
        log.setHighWatermark(log.logEndOffset());
        fixture.dirs().cleaner().cleanNext(new CleanerConfig(1 << 14, .9, 1 << 15), CleaningPace.UNBOUNDED);

        assertIntactAfterTruncation(recoveryPoint, batchesAfterGap);
    }

    @Test
    void aRepairFromACompactedReplicaCanRemoveThatBatchToo() throws IOException {
        PartitionLog log = fixture.log();
        append("abc");
        log.flush();
        fixture.dirs().checkpoint();
        disk.flipTwoBits(
                SegmentFiles.path(log.directory(), 0, SegmentFiles.LOG),
                log.view().sizeInBytes() - 10);
        append("cxy");
        log.setHighWatermark(log.logEndOffset());
        new LogScrub(_ -> true).scrub(log);

        assertThat(fixture.dirs().scrubber().mendNext((_, _, _) -> ByteBuffer.allocate(0), CleaningPace.UNBOUNDED))
                .isTrue();

        assertIntactAfterTruncation(3, 1);
    }

    private void assertIntactAfterTruncation(int recoveryPoint, int batchesAfterGap) throws IOException {
        disk.cutPower(SimulatedStorage.Unforced.LOST);
        PartitionLog log = fixture.reopen();
        log.truncateTo(recoveryPoint + batchesAfterGap);
        List<Long> offsets = offsets(log);
        disk.cutPower(SimulatedStorage.Unforced.LOST);
        disk.overwrite(SegmentFiles.path(log.directory(), 0, SegmentFiles.TIME_INDEX), new byte[5]);

        assertThat(offsets(fixture.reopen())).isEqualTo(offsets).doesNotContain(recoveryPoint - 1L);
        assertThat(fixture.log().logEndOffset()).isEqualTo(recoveryPoint + batchesAfterGap);
        fixture.log().setHighWatermark(fixture.log().logEndOffset());
        new LogScrub(_ -> true).scrub(fixture.log());
        assertThat(fixture.log().damages()).isEmpty();
    }

    private void append(String keys) {
        keys.chars()
                .forEach(key -> fixture.append(new BatchBuilder()
                        .append(time.milliseconds(), new byte[] {(byte) key}, new byte[key])
                        .build()));
    }

    private static List<Long> offsets(PartitionLog log) {
        return LogFixture.batches(log).stream().map(RecordBatch::baseOffset).toList();
    }
}
