package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.Header;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a log does with batches whose header is wrong: when they arrive, and when they are already stored.
class BatchHeadersTest {
    private static final LogConfig COMPACT = LogConfig.DEFAULTS.toBuilder()
            .compact(true)
            .minCleanableDirtyRatio(0.01)
            .deleteRetentionMs(1_000)
            .build();

    private final MockTime time = new MockTime();
    private final LogFixture fixture =
            new LogFixture(new SimulatedStorage(time, new Random(1)), Path.of("/logs"), time);
    private final long now = time.milliseconds();

    @ParameterizedTest
    @EnumSource(Compression.class)
    void anUnsetOrImplausibleMaxTimestampIsTakenFromTheRecords(Compression codec) {
        for (long claimed : new long[] {-1, 0, now - 1, Long.MAX_VALUE}) {
            fixture.append(BadBatches.withMaxTimestamp(BadBatches.valid(codec, now, now + 9, now + 3), claimed));
        }
        assertThat(LogFixture.batches(fixture.log())).hasSize(4).allSatisfy(batch -> {
            assertThat(batch.maxTimestamp()).isEqualTo(now + 9);
            assertThat(batch.isCrcValid()).isTrue();
        });
        assertThat(fixture.log().offsetForTimestamp(now + 1, 12))
                .isEqualTo(new TimestampAndOffset(now + 9, 1, LogFixture.EPOCH));
    }

    @Test
    void aProducerThatLeavesMaxTimestampUnsetDoesNotExpireAtOnce() {
        fixture.append(BadBatches.withMaxTimestamp(fixture.producerBatch(7, 0, 0, 3), -1));
        fixture.log().expireProducers(now + 1_000);
        assertThat(fixture.append(BadBatches.withMaxTimestamp(fixture.producerBatch(7, 0, 0, 3), -1)))
                .isInstanceOf(AppendOutcome.Duplicate.class);
    }

    @Test
    void aProducerOfOldEventsExpiresByTheNodesClock() {
        long dayMs = TimeUnit.DAYS.toMillis(1);
        ByteBuffer batch = fixture.producerBatch(7, 0, 0, 3);
        time.advanceMillis(2 * dayMs);
        fixture.dirs().runMaintenance(time.milliseconds());
        fixture.append(batch.duplicate());

        fixture.log().expireProducers(time.milliseconds());
        assertThat(fixture.append(batch.duplicate())).isInstanceOf(AppendOutcome.Duplicate.class);
        fixture.dirs().close();
        fixture.reopen();
        assertThat(fixture.append(batch.duplicate())).isInstanceOf(AppendOutcome.Duplicate.class);

        time.advanceMillis(dayMs);
        fixture.dirs().runMaintenance(time.milliseconds());
        assertThat(fixture.append(batch.duplicate())).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void theProducersOfAnOldSnapshotDoNotReturn() {
        fixture.append(fixture.producerBatch(7, 0, 0, 3));
        fixture.dirs().close();
        time.advanceMillis(TimeUnit.DAYS.toMillis(1));

        fixture.reopen();

        assertThat(fixture.append(fixture.producerBatch(7, 0, 0, 3))).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void aLowHeaderDoesNotHideARecordFromTheFuture() {
        var batch = BadBatches.withMaxTimestamp(BadBatches.valid(Compression.NONE, now, now + 86_400_000), now);
        assertThat(((AppendOutcome.Rejected) fixture.append(batch)).error()).isEqualTo(Errors.INVALID_TIMESTAMP);
    }

    @Test
    void unreadableBatchesAreRefused() {
        for (ByteBuffer batch : List.of(
                BadBatches.keyTooLong(now),
                BadBatches.notGzip(now),
                BadBatches.withCount(BadBatches.valid(Compression.GZIP, now), Integer.MAX_VALUE))) {
            assertThat(fixture.append(batch))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Rejected.class,
                            it -> assertThat(it.error()).isEqualTo(Errors.INVALID_RECORD));
        }
    }

    /// The fast check of uncompressed batches against the cursor, for every change of one bit.
    @Test
    void anUncompressedBatchIsAcceptedExactlyIfItsRecordsCanBeRead() {
        fixture.config(LogConfig.DEFAULTS.toBuilder()
                .timestampAfterMaxMs(Long.MAX_VALUE)
                .build());
        var builder = new BatchBuilder();
        builder.appendAt(0, now, null, ByteBuffer.allocate(70), List.of(Header.of("h", new byte[2])));
        builder.appendAt(1, now + 300, ByteBuffer.allocate(3), null, List.of());
        builder.appendAt(2, now - 20_000, ByteBuffer.allocate(64), ByteBuffer.allocate(1), List.of());
        builder.appendAt(3, now + 1, null, ByteBuffer.allocate(100), List.of());
        builder.appendAt(4, now, null, null, List.of());
        ByteBuffer valid = builder.build();
        for (int bit = RecordBatch.RECORDS_OFFSET * 8; bit < valid.remaining() * 8; bit++) {
            ByteBuffer batch = ByteBuffer.allocate(valid.remaining())
                    .put(valid.duplicate())
                    .flip();
            BadBatches.withChecksum(batch.put(bit / 8, (byte) (batch.get(bit / 8) ^ (1 << (bit % 8)))));
            Long expected = maxTimestampIfReadable(batch);
            Long stored = fixture.append(batch) instanceof AppendOutcome.Appended it ? it.maxTimestamp() : null;
            assertThat(stored).as("bit %d", bit).isEqualTo(expected);
        }
    }

    private static @Nullable Long maxTimestampIfReadable(ByteBuffer batch) {
        long max = RecordBatch.NO_TIMESTAMP;
        try (var records = RecordBatch.at(batch).cursor(DecompressionLimits.DEFAULT)) {
            while (records.next()) {
                if (records.offsetDelta() != records.index()) {
                    return null;
                }
                max = Math.max(max, records.timestamp());
            }
            return max;
        } catch (MalformedMessageException e) {
            return null;
        }
    }

    @Test
    void lookUpsPassOverStoredBatchesThatCannotBeRead() {
        var log = fixture.log();
        BadBatches.store(log, BadBatches.keyTooLong(now));
        BadBatches.store(log, BadBatches.notGzip(now + 500));
        fixture.append(BadBatches.valid(Compression.GZIP, now + 1, now + 7, now + 2));
        BadBatches.store(log, BadBatches.withMaxTimestamp(BadBatches.valid(Compression.NONE, now), now + 900));

        assertThat(log.offsetForTimestamp(now, 6)).isEqualTo(new TimestampAndOffset(now + 1, 2, LogFixture.EPOCH));
        assertThat(log.timestampAt(0, 6)).isEqualTo(now + 1);
        assertThat(log.maxTimestamp()).isEqualTo(new TimestampAndOffset(now + 7, 3, LogFixture.EPOCH));
    }

    @Test
    void compactionKeepsAnUnreadableBatchAndWhatItCouldAffect() {
        var log = fixture.config(COMPACT).log();
        write('a', true);
        write('x', true);
        // Key a can be read, and the second record is missing.
        BadBatches.store(log, BadBatches.withCount(BadBatches.valid(Compression.GZIP, now), 2));
        write('x', true);
        write('t', false);
        compact();
        time.advanceMillis(5_000);
        write('y', true);
        compact();

        assertThat(log.cleanedUpTo()).isEqualTo(7);
        assertThat(LogFixture.batches(log))
                .extracting(RecordBatch::baseOffset)
                .as("only the first x goes: a has no readable successor, and the tombstone may be needed")
                .containsExactly(0L, 2L, 4L, 5L, 6L);
        assertThat(LogFixture.batches(log).get(3).recordCount()).isOne();
    }

    private void write(char key, boolean hasValue) {
        fixture.append(new BatchBuilder()
                .append(time.milliseconds(), new byte[] {(byte) key}, hasValue ? new byte[1] : null)
                .build());
    }

    private void compact() {
        fixture.log().roll();
        fixture.log().setHighWatermark(fixture.log().logEndOffset());
        fixture.dirs().cleaner().cleanNext(CleanerConfig.DEFAULTS, CleaningPace.UNBOUNDED);
    }
}
