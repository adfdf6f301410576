package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EpochEndsTest {

    private static final Path DIRECTORY = Path.of("/data");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final PartitionLog log = new LogFixture(storage, DIRECTORY, time).log();

    @Seeds(count = 30)
    void anEpochIsProvenToTheEndOfItsLastBatch(long seed) {
        var random = new Random(seed);
        var ends = new ArrayList<Long>();
        for (int epoch = 0; epoch < 12; epoch++) {
            for (int batches = 1 + random.nextInt(6); batches > 0; batches--) {
                append(epoch, random.nextInt(3), random.nextInt(3_000));
                if (random.nextInt(5) == 0) {
                    log.roll();
                }
            }
            ends.add(log.logEndOffset());
        }
        log.setHighWatermark(log.logEndOffset());
        long start = random.nextLong(log.logEndOffset() / 2);
        log.advanceLogStartOffset(start);

        for (int epoch = 0; epoch < ends.size(); epoch++) {
            assertThat(provenEnd(epoch)).as("epoch %d", epoch).isEqualTo(Math.max(start, ends.get(epoch)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordBatch.BASE_OFFSET_OFFSET + 6, RecordBatch.LENGTH_OFFSET, RecordBatch.MAGIC_OFFSET})
    void aCorruptHeaderIsNotTakenForAGap(int field) throws IOException {
        append(0, 0, 10);
        int lastOfEpoch = (int) log.view().sizeInBytes();
        append(0, 0, 10);
        append(1, 0, 10);

        storage.flipBit(DIRECTORY.resolve("topic-0/00000000000000000000.log"), 8L * (lastOfEpoch + field));

        assertThat(provenEnd(0)).isEqualTo(2);
        assertThat(log.isGap(1, 2)).isFalse();
    }

    private long provenEnd(int epoch) {
        return log.provenEndOfEpoch(epoch, log.endOffsetForEpoch(epoch).offset());
    }

    private void append(int epoch, int gap, int bytes) {
        log.appendAsFollower(new BatchBuilder()
                .baseOffset(log.logEndOffset() + gap)
                .partitionLeaderEpoch(epoch)
                .append(time.milliseconds(), null, new byte[bytes])
                .build());
    }
}
