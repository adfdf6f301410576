package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.append.AppendOrigin;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.ControlRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Index entries live in their files, and only the newest on the heap.
@StagesFaults
class IndexMemoryTest {
    private static final Path ABORTED = Path.of("/data/topic-0/00000000000000000000.txnindex");
    private static final Path OFFSETS = Path.of("/data/topic-0/00000000000000000000.index");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, Path.of("/data"), time);

    @Test
    void onlyTheNewestAbortsOfTheActiveSegmentAreServedFromMemory() {
        PartitionLog log = abort(1_000);
        long before = storage.bytesRead();
        assertThat(log.abortedTransactions(1_960, 2_000)).hasSize(20);
        assertThat(storage.bytesRead()).isEqualTo(before);

        assertThat(log.abortedTransactions(600, 602)).containsExactly(new AbortedTransaction(7, 600));
        assertThat(storage.bytesRead() - before).isBetween(34L, 8_192L);

        log.roll();
        before = storage.bytesRead();
        assertThat(log.abortedTransactions(1_998, 2_000)).hasSize(1);
        assertThat(storage.bytesRead()).isGreaterThan(before);
    }

    @Test
    void aCorruptEntryIsNotServedAndARestartRebuildsIt() throws IOException {
        PartitionLog log = abort(200);
        fixture.dirs().close();
        PartitionLog reopened = fixture.reopen();
        assertThat(reopened).isNotSameAs(log);
        assertThat(reopened.abortedTransactions(0, 2)).hasSize(1);
        storage.flipBit(ABORTED, 9 * 8);
        assertThatThrownBy(() -> reopened.abortedTransactions(0, 2)).hasStackTraceContaining(".txnindex");

        storage.killProcess();
        assertThat(fixture.reopen().abortedTransactions(0, 2)).containsExactly(new AbortedTransaction(7, 0));
    }

    @Test
    void theAbortsOfAReadFollowItsRecordsWithoutAnOffsetIndex() {
        fixture.config(
                LogConfig.DEFAULTS.toBuilder().indexIntervalBytes(1 << 30).build());
        PartitionLog log = abort(500);
        LogSlice slice = ((ReadOutcome.Slice) log.read(100, 1, 1_000, true)).records();
        assertThat(log.abortedTransactions(slice, 100, 1_000)).containsExactly(new AbortedTransaction(7, 100));
        slice.release();
    }

    @Test
    void appendsWriteIndexEntriesWithoutFsync() throws IOException {
        fixture.config(LogConfig.DEFAULTS.toBuilder().indexIntervalBytes(0).build());
        fixture.append(fixture.batch(1));
        int forces = storage.forces();
        for (int i = 0; i < 3_000; i++) {
            fixture.append(fixture.batch(1));
        }
        assertThat(storage.exists(OFFSETS)).isTrue();
        assertThat(storage.size(OFFSETS)).isGreaterThanOrEqualTo((3_000 - 1_024) * 8L);
        assertThat(storage.forces()).isEqualTo(forces);
    }

    private PartitionLog abort(int transactions) {
        PartitionLog log = fixture.log();
        for (int i = 0; i < transactions; i++) {
            fixture.append(fixture.producerBatch(7, 0, i, 1, true));
            var end = new ControlRecord.EndTransaction(false, 1);
            var marker = ControlRecord.endTransactionBatch(7, (short) 0, time.milliseconds(), end);
            log.appendAsLeader(marker, LogFixture.EPOCH, AppendOrigin.TRANSACTION_MARKER, time.milliseconds());
        }
        return log;
    }
}
