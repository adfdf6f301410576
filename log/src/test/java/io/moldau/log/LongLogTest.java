package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.append.AppendOrigin;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// What a log keeps in memory, and tells with one read, does not grow with its length.
class LongLogTest {

    private static final int PRODUCERS = 3;

    private record Aborted(AbortedTransaction transaction, long marker) {}

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, Path.of("/data"), time);

    @Test
    void upkeepMovesTheIndexOfTheActiveSegmentToItsFile() throws IOException {
        fixture.config(LogConfig.DEFAULTS.toBuilder().indexIntervalBytes(1).build());
        for (int round = 1; round <= 3; round++) {
            for (int i = 0; i < 500; i++) {
                fixture.append(fixture.batch(1));
            }
            time.advanceMillis(10_000);
            fixture.dirs().runMaintenance(time.milliseconds());
            assertThat(storage.size(Path.of("/data/topic-0/00000000000000000000.index")))
                    .isEqualTo((500L * round - 1) * 8);
        }
        for (long offset = 0; offset < 1_500; offset++) {
            assertThat(LogFixture.bytes(fixture.log(), offset, offset + 1).getLong(0))
                    .isEqualTo(offset);
        }
    }

    @Seeds(count = 20)
    void aReadNamesTheAbortedTransactionsInItAndFewOthers(long seed) throws IOException {
        var random = new Random(seed);
        fixture.config(LogConfig.DEFAULTS.toBuilder()
                .indexIntervalBytes(1 + random.nextInt(400))
                .segmentBytes(random.nextBoolean() ? 3_000 : 1 << 20)
                .build());
        List<Aborted> all = writeTransactions(random);
        var log = fixture.log();
        long end = log.view().logEndOffset();
        assertThat(all).hasSizeGreaterThan(50);

        for (long offset = 0; offset < end; offset++) {
            long first = offset;
            var slice = ((ReadOutcome.Slice) log.read(first, random.nextInt(1_000), end, true)).records();
            long last = lastOffset(slice);
            var needed = all.stream()
                    .filter(it -> it.marker() >= first && it.transaction().firstOffset() <= last)
                    .map(Aborted::transaction)
                    .toList();
            var told = log.abortedTransactions(slice, first, end);
            assertThat(needed).isSubsetOf(told);
            assertThat(told).hasSizeLessThan(needed.size() + 8);
            slice.release();
        }
    }

    private List<Aborted> writeTransactions(Random random) {
        var log = fixture.log();
        List<Aborted> aborted = new ArrayList<>();
        int[] sequences = new int[PRODUCERS];
        long[] began = {-1, -1, -1};
        for (int i = 0; i < 800; i++) {
            int producer = random.nextInt(PRODUCERS);
            long offset = log.view().logEndOffset();
            if (began[producer] < 0 || random.nextBoolean()) {
                fixture.append(fixture.producerBatch(producer, 0, sequences[producer]++, 1, true));
                began[producer] = began[producer] < 0 ? offset : began[producer];
                continue;
            }
            boolean commit = random.nextBoolean();
            var end = new ControlRecord.EndTransaction(commit, 1);
            var marker = ControlRecord.endTransactionBatch(producer, (short) 0, time.milliseconds(), end);
            log.appendAsLeader(marker, LogFixture.EPOCH, AppendOrigin.TRANSACTION_MARKER, time.milliseconds());
            if (!commit) {
                aborted.add(new Aborted(new AbortedTransaction(producer, began[producer]), offset));
            }
            began[producer] = -1;
        }
        return aborted;
    }

    private static long lastOffset(LogSlice slice) throws IOException {
        var bytes = ByteBuffer.allocate(slice.sizeInBytes());
        slice.read(bytes);
        var batches = new RecordBatches().reset(bytes.flip());
        long last = -1;
        while (batches.tryNext() == RecordBatches.Step.BATCH) {
            last = batches.batch().lastOffset();
        }
        return last;
    }
}
