package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampAndOffset;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@StagesFaults
class RebuiltTimeIndexTest {

    private static final long RETENTION_MS = 1_000_000;

    /// Each batch gets a time entry, and they fill more than a page.
    private static final int OLD_BATCHES = 350;

    private final MockTime time = new MockTime();
    private final SimulatedStorage disk = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(disk, Path.of("/data"), time)
            .config(LogConfig.DEFAULTS.toBuilder().retentionMs(RETENTION_MS).build());

    /// The newest record is not the last one, so only the end of the time index knows of it.
    private Path writeOneYoungRecordAmongOldOnes() {
        time.advanceMillis(3 * RETENTION_MS);
        long longAgoMs = time.milliseconds() - 2 * RETENTION_MS;
        for (int i = 0; i < OLD_BATCHES; i++) {
            append(longAgoMs + i);
        }
        append(time.milliseconds());
        append(longAgoMs);
        append(longAgoMs);
        fixture.log().roll();
        append(time.milliseconds());
        return fixture.log().directory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIndexThatLostItsEndDelaysRetentionUntilTheFileIsOld(boolean loaded) throws IOException {
        Path index = SegmentFiles.path(writeOneYoungRecordAmongOldOnes(), 0, SegmentFiles.TIME_INDEX);
        fixture.dirs().close();
        disk.overwrite(index, Arrays.copyOf(disk.readAll(index), 10 * 12));
        PartitionLog log = fixture.reopen();
        log.open();
        log.setHighWatermark(log.logEndOffset());
        if (loaded) {
            assertThat(log.maxTimestamp()).isNotNull();
        }

        assertThat(log.deleteOldSegments(time.milliseconds())).isZero();
        assertThat(log.deleteOldSegments(time.milliseconds() + RETENTION_MS)).isZero();
        assertThat(log.deleteOldSegments(time.milliseconds() + RETENTION_MS + 1))
                .isPositive();
    }

    @Test
    void appendsDoNotHideARecordWhoseTimeEntryWasLost() throws IOException {
        for (int timestamp : new int[] {1, 2, 3, 50, 90, 1, 1}) {
            append(timestamp);
        }
        PartitionLog log = reopenWithOneTimeEntry();
        var before = log.offsetForTimestamp(60, Long.MAX_VALUE);

        append(10);
        append(20);

        assertThat(log.offsetForTimestamp(60, Long.MAX_VALUE)).isNotNull().isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "kill", "truncation"})
    void appendsBeforeTheFirstLookUpHideNoRecord(String after) throws IOException {
        for (int timestamp : new int[] {1, 2, 3, 50, 90, 1, 1}) {
            append(timestamp);
        }
        if (after.equals("truncation")) {
            fixture.log().roll();
            append(1);
            reopenWithOneTimeEntry().truncateTo(7);
        } else if (after.equals("kill")) {
            fixture.log().flush();
            fixture.dirs().checkpoint();
            append(5);
            disk.killProcess();
            Path index = SegmentFiles.path(Path.of("/data/topic-0"), 0, SegmentFiles.TIME_INDEX);
            disk.overwrite(index, Arrays.copyOf(disk.readAll(index), 12));
            fixture.reopen();
        } else {
            reopenWithOneTimeEntry();
        }

        append(10);
        append(20);
        fixture.dirs().close();

        assertThat(fixture.reopen().offsetForTimestamp(15, Long.MAX_VALUE))
                .isNotNull()
                .returns(3L, TimestampAndOffset::offset);
        assertThat(fixture.log().maxTimestamp()).isNotNull().returns(4L, TimestampAndOffset::offset);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDistantRecordIsFoundIfOtherBatchesShowThatEntriesWereLost(boolean rolled) throws IOException {
        for (int i = 0; i < OLD_BATCHES + 3; i++) {
            append(i == OLD_BATCHES ? 900 : i);
        }
        if (rolled) {
            fixture.log().roll();
        }

        assertThat(reopenWithOneTimeEntry().offsetForTimestamp(800, Long.MAX_VALUE))
                .isNotNull()
                .returns((long) OLD_BATCHES, TimestampAndOffset::offset);
    }

    @Test
    void aLookUpByTimeFindsRecordsWhoseEntryWasLostWithARoll() {
        for (int i = 0; i < 14; i++) {
            fixture.append(new BatchBuilder()
                    .append(time.milliseconds() + i, new byte[1], new byte[500])
                    .build());
        }
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.log().roll();
        append(1);
        fixture.log().flushRecords();
        disk.cutPower(SimulatedStorage.Unforced.LOST);

        assertThat(fixture.reopen().offsetForTimestamp(time.milliseconds() + 13, Long.MAX_VALUE))
                .isNotNull()
                .returns(13L, TimestampAndOffset::offset);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLookUpByTimeFindsRecordsAfterTheEndOfATruncatedIndex(boolean rolled) throws IOException {
        for (int timestamp : new int[] {1, 2, 3, 50, 90, 1, 1}) {
            append(timestamp);
        }
        if (rolled) {
            fixture.log().roll();
            append(70);
        }
        PartitionLog log = reopenWithOneTimeEntry();

        assertThat(log.offsetForTimestamp(60, Long.MAX_VALUE)).isNotNull().returns(4L, TimestampAndOffset::offset);
        assertThat(log.maxTimestamp()).isNotNull().returns(4L, TimestampAndOffset::offset);
        log.truncateTo(4);
        assertThat(log.maxTimestamp()).isNotNull().returns(3L, TimestampAndOffset::offset);
    }

    @Test
    void theScrubRepairsAnIndexThatLostADistantEntry() throws IOException {
        for (int i = 0; i < OLD_BATCHES + 3; i++) {
            append(i == OLD_BATCHES ? 90 : 1);
        }
        fixture.log().roll();
        append(70);
        PartitionLog log = reopenWithOneTimeEntry();
        log.open();
        log.setHighWatermark(log.logEndOffset());

        new LogScrub(_ -> true).scrub(log);
        assertThat(log.damages()).hasSize(1);
        fixture.dirs().scrubber().mendNext(SoundRecords.NONE, _ -> true);
        new LogScrub(_ -> true).scrub(log);

        assertThat(log.damages()).isEmpty();
        assertThat(log.offsetForTimestamp(60, Long.MAX_VALUE))
                .isNotNull()
                .returns((long) OLD_BATCHES, TimestampAndOffset::offset);
    }

    private PartitionLog reopenWithOneTimeEntry() throws IOException {
        Path index = SegmentFiles.path(fixture.log().directory(), 0, SegmentFiles.TIME_INDEX);
        fixture.dirs().close();
        disk.overwrite(index, Arrays.copyOf(disk.readAll(index), 12));
        return fixture.reopen();
    }

    @Test
    void anEntryThatNamesALaterBatchOfItsTimestampHidesNoRecord() throws IOException {
        append(1);
        for (int timestamp : new int[] {10, 20, 10, 30}) {
            fixture.append(new BatchBuilder()
                    .append(timestamp, new byte[1], new byte[1])
                    .build());
        }
        Path index = SegmentFiles.path(fixture.log().directory(), 0, SegmentFiles.TIME_INDEX);
        fixture.dirs().close();
        byte[] entries = disk.readAll(index);
        // The first entry's offset becomes 3 instead of 1.
        entries[11] ^= 2;
        disk.overwrite(index, entries);

        assertThat(fixture.reopen().offsetForTimestamp(15, Long.MAX_VALUE))
                .isNotNull()
                .returns(2L, TimestampAndOffset::offset);
    }

    @Test
    void aYoungFileOfOldRecordsIsDeletedAfterARestart() throws IOException {
        time.advanceMillis(3 * RETENTION_MS);
        for (int timestamp : new int[] {1, 5, 2, 3}) {
            append(timestamp);
        }
        fixture.log().roll();
        append(time.milliseconds());
        fixture.dirs().close();
        PartitionLog log = fixture.reopen();
        log.open();
        log.setHighWatermark(log.logEndOffset());

        assertThat(log.deleteOldSegments(time.milliseconds())).isOne();
    }

    @Test
    void aPartlyWrittenIndexDoesNotLetRetentionDeleteYoungRecords() throws IOException {
        Path folder = writeOneYoungRecordAmongOldOnes();

        // One in twelve torn writes ends between two entries.
        for (int round = 0; round < 50; round++) {
            fixture.dirs().close();
            disk.delete(SegmentFiles.path(folder, 0, SegmentFiles.TIME_INDEX));
            disk.syncDirectory(folder);
            assertThat(fixture.reopen().maxTimestamp()).isNotNull();
            disk.cutPower(SimulatedStorage.Unforced.RANDOM);
            PartitionLog log = fixture.reopen();
            log.open();
            log.setHighWatermark(log.logEndOffset());

            log.deleteOldSegments(time.milliseconds());

            assertThat(log.logStartOffset()).as("in round %d", round).isZero();
        }
    }

    /// A rebuild spaces its entries differently. Half of an old entry and half of a new one can look like a valid one.
    @Test
    void aPowerLossAfterARebuildDoesNotMixOldAndNewEntries() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            var storage = new SimulatedStorage(time, new Random(seed));
            var other = new LogFixture(storage, Path.of("/data"), time)
                    .config(LogConfig.DEFAULTS.toBuilder()
                            .indexIntervalBytes(8_192)
                            .build());
            for (int timestamp = 1; timestamp <= 12; timestamp++) {
                other.append(new BatchBuilder()
                        .append(timestamp, new byte[1], new byte[1_000])
                        .build());
            }
            other.log().roll();
            Path folder = other.log().directory();
            other.dirs().close();
            storage.delete(SegmentFiles.path(folder, 0, SegmentFiles.OFFSET_INDEX));
            storage.syncDirectory(folder);
            assertThat(other.config(LogConfig.DEFAULTS).reopen().offsetForTimestamp(5, Long.MAX_VALUE))
                    .isNotNull();
            storage.syncDirectory(folder);

            storage.cutPower(SimulatedStorage.Unforced.RANDOM);
            PartitionLog log = other.reopen();
            log.open();
            log.setHighWatermark(log.logEndOffset());
            new LogScrub(_ -> true).scrub(log);

            assertThat(log.damages()).as("seed %d", seed).isEmpty();
        }
    }

    private void append(long timestamp) {
        fixture.append(new BatchBuilder()
                .append(timestamp, new byte[1], new byte[4_200])
                .build());
    }
}
