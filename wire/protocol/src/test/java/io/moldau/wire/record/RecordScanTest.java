package io.moldau.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.protocol.MalformedMessageException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordScanTest {

    private static RecordBatch batch(Compression codec, int... valueSizes) {
        var builder = new BatchBuilder().compression(codec);
        var random = new Random(1);
        for (int i = 0; i < valueSizes.length; i++) {
            byte[] value = new byte[valueSizes[i]];
            for (int at = 0; at < value.length; at += 3) {
                value[at] = (byte) random.nextInt(4);
            }
            builder.appendAt(
                    i, 1000 - i, ByteBuffer.allocate(i), ByteBuffer.wrap(value), List.of(Header.of("h", new byte[i])));
        }
        return RecordBatch.at(builder.build());
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void rewritesRecordsThatSpanManyWindows(Compression codec) {
        RecordBatch source = batch(codec, 0, RecordScan.WINDOW_BYTES - 30, 5, 200_000, 1);
        try (var scan = new RecordScan().open(source, source.payload(), Long.MAX_VALUE);
                var copy = new RewrittenBatch(source, Compression.ZSTD, 19, null)) {
            while (scan.next()) {
                if (scan.index() != 2) {
                    copy.add(scan);
                }
            }
            var expected = new ArrayList<>(source.records(DecompressionLimits.DEFAULT));
            expected.remove(2);
            assertThat(RecordBatch.at(copy.build()).records(DecompressionLimits.DEFAULT))
                    .isEqualTo(expected);
            assertThat(codec.cost(source.payload()).maxOutputBytes()).isGreaterThanOrEqualTo(scan.bytesRead());
        }
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void skipsRecordsInsideAndAcrossWindows(Compression codec) {
        RecordBatch source = batch(codec, 0, 7, RecordScan.WINDOW_BYTES - 30, 5, 200_000, 1, 9);
        try (var scan = new RecordScan().open(source, source.payload(), Long.MAX_VALUE);
                var copy = new RewrittenBatch(source, Compression.NONE, 0, null)) {
            while (scan.next()) {
                if (scan.index() % 2 == 0) {
                    scan.skipBody();
                } else {
                    copy.add(scan);
                }
            }
            var all = source.records(DecompressionLimits.DEFAULT);
            assertThat(RecordBatch.at(copy.build()).records(DecompressionLimits.DEFAULT))
                    .containsExactly(all.get(1), all.get(3), all.get(5));
        }
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void anyCorruptByteIsReportedAsMalformedOrHarmless(Compression codec) {
        ByteBuffer valid = batch(codec, 3, 200, 0).slice();
        int refused = 0;
        try (var scan = new RecordScan()) {
            for (int bit = RecordBatch.RECORDS_OFFSET * 8; bit < valid.remaining() * 8; bit++) {
                ByteBuffer bytes = ByteBuffer.allocate(valid.remaining())
                        .put(valid.duplicate())
                        .flip();
                RecordBatch batch = RecordBatch.at(bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ (1 << (bit % 8)))));
                try {
                    long bound = codec.cost(batch.payload()).maxOutputBytes();
                    scan.open(batch, batch.payload(), Long.MAX_VALUE);
                    int count = 0;
                    while (scan.next()) {
                        count++;
                    }
                    assertThat(count).isEqualTo(3);
                    assertThat(scan.bytesRead()).isLessThanOrEqualTo(bound);
                } catch (MalformedMessageException e) {
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void aZstdWindowCostsOnlyAsFarAsItsBlocksCanFillIt() {
        // A frame with a window of 128 MiB, and blocks that repeat one byte 128 Ki times.
        var frame = ByteBuffer.allocate(5000).putInt(0x28B52FFD).put((byte) 0).put((byte) (17 << 3));
        for (int i = 0; i < 8; i++) {
            frame.putInt(i < 7 ? 0x02001000 : 0x03001000);
        }
        DecompressionCost cost = Compression.ZSTD.cost(BatchPayload.of(frame.flip()));
        assertThat(cost.maxOutputBytes()).isEqualTo(1 << 20);
        assertThat(cost.memoryBytes()).isBetween(1L << 20, 2L << 20);
        assertThat(Compression.ZSTD.decompress(frame, 1 << 20).remaining()).isEqualTo(1 << 20);
    }

    @Test
    void aClosedCursorDoesNotKeepALargeWindow() {
        var cursor = new RecordCursor().open(batch(Compression.GZIP, 1 << 20), DecompressionLimits.DEFAULT);
        assertThat(cursor.next()).isTrue();
        var window = new WeakReference<>(Objects.requireNonNull(cursor.value()).array());
        cursor.close();
        System.gc();
        assertThat(window.get() == null).isTrue();
        assertThat(cursor.index()).as("the cursor is still reachable").isZero();
    }
}
