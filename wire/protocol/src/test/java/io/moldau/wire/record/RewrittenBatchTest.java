package io.moldau.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.moldau.testing.RandomBatches;
import io.moldau.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Batches with another codec or without some of their records.
class RewrittenBatchTest {

    private static ByteBuffer rewritten(RecordBatch batch, Compression codec, @Nullable Long horizon, int every) {
        try (var target = new RewrittenBatch(batch, codec, codec.defaultLevel(), horizon);
                var cursor = batch.cursor(DecompressionLimits.DEFAULT)) {
            while (cursor.next()) {
                if (cursor.index() % every == 0) {
                    target.add(cursor);
                }
            }
            return target.build();
        }
    }

    /// From any codec to any other, in memory of both kinds.
    @Seeds(count = 100)
    void recordsAndHeaderStayAsTheyWere(long seed) {
        var random = new Random(seed);
        var batches = new RandomBatches(random);
        ByteBuffer source = batches.batch(seed, 1 + random.nextInt(30), 7, (short) 3, random.nextInt(1000));
        if (random.nextBoolean()) {
            source = ByteBuffer.allocateDirect(source.remaining()).put(source).flip();
        }
        RecordBatch before = RecordBatch.at(source);
        if (random.nextInt(4) == 0) {
            before.setMaxTimestampAndType(seed, TimestampType.LOG_APPEND_TIME);
        }
        Compression codec = batches.compression();
        Long horizon = random.nextBoolean() ? null : (Long) random.nextLong(2_000_000_000_000L);
        int every = 1 + random.nextInt(3);

        RecordBatch after = RecordBatch.at(rewritten(before, codec, horizon, every));

        List<Record> expected = new ArrayList<>(before.records(DecompressionLimits.DEFAULT));
        expected.removeIf(record -> (record.offset() - seed) % every != 0);
        assertThat(after.records(DecompressionLimits.DEFAULT)).isEqualTo(expected);
        assertThat(after.isCrcValid()).isTrue();
        assertThat(after.compression()).isEqualTo(codec);
        assertThat(after.lastOffset()).isEqualTo(before.lastOffset());
        assertThat(after.producerId()).isEqualTo(7);
        assertThat(after.baseSequence()).isEqualTo(before.baseSequence());
        assertThat(after.timestampType()).isEqualTo(before.timestampType());
        assertThat(after.hasDeleteHorizon()).isEqualTo(horizon != null);
        if (horizon != null) {
            assertThat(after.baseTimestamp()).isEqualTo(horizon);
        }
        assertThat(after.maxTimestamp())
                .isEqualTo(expected.stream().mapToLong(Record::timestamp).max().orElseThrow());
    }

    /// A few kilobytes of a client's must not become all that they hold.
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void memoryHoldsOneRecordOfABomb(Compression codec) {
        var builder = new BatchBuilder().compression(Compression.ZSTD);
        byte[] value = new byte[1 << 20];
        for (int i = 0; i < 64; i++) {
            builder.append(0, new byte[] {(byte) i}, value);
        }
        RecordBatch bomb = RecordBatch.at(builder.build());
        long before = Allocations.ofThisThread();
        ByteBuffer after = rewritten(bomb, codec, null, 1);
        assertThat(Allocations.ofThisThread() - before).isLessThan(16 << 20);
        assertThat(RecordBatch.at(after).recordCount()).isEqualTo(64);
    }

    @ParameterizedTest
    @EnumSource
    void aCodecKnowsItsLevels(Compression codec) {
        ByteBuffer one = new BatchBuilder().append(0, null, new byte[1]).build();
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> new RewrittenBatch(RecordBatch.at(one), codec, 1000, null));
    }
}
