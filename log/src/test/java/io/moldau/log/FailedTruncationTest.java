package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

@StagesFaults
class FailedTruncationTest {

    private static final long PRODUCER_ID = 7;

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(disk, Path.of("/data"), time);

    @Test
    void aCorruptTransactionIndexLeavesTheLogWhole() throws IOException {
        PartitionLog log = fixture.log();
        for (int i = 0; i < 50; i++) {
            abortTransaction(log, i);
        }
        log.roll();
        fixture.append(fixture.batch(1));
        log.flush();
        Path index = SegmentFiles.path(log.directory(), 0, SegmentFiles.TRANSACTION_INDEX);
        byte[] corrupt = disk.readAll(index);
        corrupt[111] ^= 1;
        disk.overwrite(index, corrupt);

        assertThatThrownBy(() -> log.truncateTo(90))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("corrupt");

        fixture.append(fixture.batch(1));
        fixture.dirs().close();
        assertThat(LogFixture.batches(fixture.reopen())).hasSize(102);
    }

    private void abortTransaction(PartitionLog log, int sequence) {
        long nowMs = time.milliseconds();
        log.appendAsFollower(new BatchBuilder()
                .baseOffset(log.logEndOffset())
                .partitionLeaderEpoch(LogFixture.EPOCH)
                .producer(PRODUCER_ID, (short) 0, sequence)
                .transactional(true)
                .append(nowMs, new byte[1], new byte[1])
                .build());
        var abort = new ControlRecord.EndTransaction(false, 1);
        log.appendAsLeader(
                ControlRecord.endTransactionBatch(PRODUCER_ID, (short) 0, nowMs, abort),
                LogFixture.EPOCH,
                AppendOrigin.TRANSACTION_MARKER,
                nowMs);
    }
}
