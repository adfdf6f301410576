package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.recovery.OffsetFile;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CorruptLogsTest {

    private static final Path DIRECTORY = Path.of("/data");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DIRECTORY, time);
    private CorruptLog corrupt;

    @BeforeEach
    void setAside() {
        for (int records : new int[] {2, 2, 1}) {
            fixture.log().roll();
            append(records, LogFixture.EPOCH);
        }
        fixture.log().setHighWatermark(5);
        corrupt = Objects.requireNonNull(fixture.dirs().setAsideCorrupt(LogFixture.PARTITION.topicPartition()));
    }

    @Test
    void itSurvivesRestartsAndAnyTimeUntilItIsReleased() throws IOException {
        restartAfterAMonth();
        assertThat(fixture.dirs().corruptLogs().pending()).containsExactly(corrupt);
        assertThat(folders()).hasSize(1);
        assertThat(fixture.dirs().strays().get(DIRECTORY)).isEmpty();

        fixture.dirs().corruptLogs().release(corrupt);
        fixture.dirs().runMaintenance(time.milliseconds());

        assertThat(folders()).isEmpty();
    }

    @Test
    void oneThatIsKeptBecomesAStrayLog() throws IOException {
        fixture.dirs().corruptLogs().keep(corrupt);
        restartAfterAMonth();

        assertThat(fixture.dirs().corruptLogs().pending()).isEmpty();
        assertThat(fixture.dirs().strays().get(DIRECTORY)).hasSize(1).isEqualTo(folders());
    }

    @Test
    void aNewLogContainsItOnceItHasTheCommittedRecords() {
        append(4, LogFixture.EPOCH);
        assertThat(corrupt.isContainedIn(fixture.log())).isFalse();
        append(1, LogFixture.EPOCH);
        append(1, LogFixture.EPOCH + 1);
        assertThat(corrupt.isContainedIn(fixture.log())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {LogFixture.EPOCH - 1, LogFixture.EPOCH + 1})
    void recordsOfAnotherLeaderAtItsOffsetsAreNotItsRecords(int epoch) {
        append(2, LogFixture.EPOCH - 1);
        append(10, epoch);

        assertThat(corrupt.isContainedIn(fixture.log())).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 4", "3, 0, 3", "4, 0, 3", "5, 0, 1", "9, 0, 1", "9, 1, 4", "9, -1, 4"})
    void onlySegmentsWhoseRecordsTheNewLogHasAreDeleted(int copied, int epochDifference, int left) throws IOException {
        append(copied, LogFixture.EPOCH + epochDifference);

        fixture.dirs().corruptLogs().deleteCopiedSegments(corrupt, fixture.log());

        assertThat(segments()).containsExactlyElementsOf(List.of(0L, 2L, 4L, 5L).subList(4 - left, 4));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aSegmentOfZerosIsNoEvidenceForTheOneBeforeIt(int bytes) throws IOException {
        storage.overwrite(SegmentFiles.path(corrupt.path(), 4, SegmentFiles.LOG), new byte[bytes]);
        append(4, LogFixture.EPOCH);

        fixture.dirs().corruptLogs().deleteCopiedSegments(corrupt, fixture.log());

        assertThat(segments()).containsExactly(2L, 4L, 5L);
    }

    @Test
    void segmentsBeforeTheStartOfTheNewLogAreDeleted() throws IOException {
        fixture.log().truncateFullyAndStartAt(3);

        fixture.dirs().corruptLogs().deleteCopiedSegments(corrupt, fixture.log());

        assertThat(segments()).containsExactly(2L, 4L, 5L);
    }

    @Test
    void aNewLogWhoseSourceHasCompactedAllItsRecordsContainsIt() throws IOException {
        ByteBuffer batch = fixture.batch(1);
        RecordBatch.at(batch).setBaseOffset(20);
        RecordBatch.at(batch).setPartitionLeaderEpoch(LogFixture.EPOCH);
        fixture.log().appendAsFollower(batch, LogFixture.EPOCH);
        assertThat(fixture.log().view().localLogStartOffset()).isZero();

        fixture.dirs().corruptLogs().deleteCopiedSegments(corrupt, fixture.log());

        assertThat(segments()).containsExactly(5L);
        assertThat(corrupt.isContainedIn(fixture.log())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 4", "4, 0, 5", "1, 0, -1", "5, 0, -1", "2, 1, -1", "2, -1, -1"})
    void itContinuesOnlyANewLogThatIsItsPrefix(int copied, int epochDifference, long end) {
        if (copied > 0) {
            append(copied, LogFixture.EPOCH + epochDifference);
        }

        assertThat(endOfContinuation()).isEqualTo(end);
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordBatch.BASE_OFFSET_OFFSET + 7, RecordBatch.PARTITION_LEADER_EPOCH_OFFSET + 3, 65})
    void aCorruptBatchContinuesNoLog(int position) throws IOException {
        storage.flipBit(SegmentFiles.path(corrupt.path(), 2, SegmentFiles.LOG), 8L * position);
        append(2, LogFixture.EPOCH);

        assertThat(endOfContinuation()).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 4", "3, 0, -1", "0, 3, -1"})
    void itContinuesNoLogBelowDroppedTombstones(long ofOld, long ofNew, long end) throws IOException {
        append(2, LogFixture.EPOCH);
        OffsetFile.EXPIRED.write(storage, corrupt.path(), ofOld);
        fixture.log().raiseExpiredBelow(ofNew);

        assertThat(endOfContinuation()).isEqualTo(end);
    }

    @Test
    void itContinuesALogPastItsOwnCorruptBatchAndOneUncommittedBatchAtATime() throws IOException {
        fixture.dirs().corruptLogs().keep(corrupt);
        IntStream.range(0, 6).forEach(_ -> append(1, LogFixture.EPOCH));
        fixture.log().setHighWatermark(4);
        corrupt = Objects.requireNonNull(fixture.dirs().setAsideCorrupt(LogFixture.PARTITION.topicPartition()));
        storage.flipTwoBits(SegmentFiles.path(corrupt.path(), 0, SegmentFiles.LOG), RecordBatch.LENGTH_OFFSET);

        append(2, LogFixture.EPOCH);
        assertThat(endOfContinuation()).isEqualTo(4);
        append(2, LogFixture.EPOCH);
        assertThat(endOfContinuation()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false, 4", "0, 0, true, -1", "2, 0, true, 4", "2, -1, false, -1"})
    void itsCheckpointShowsWhetherANewEpochContinuesALog(int copied, int epochDifference, boolean compact, long end) {
        fixture.dirs().corruptLogs().keep(corrupt);
        append(2, LogFixture.EPOCH);
        append(2, LogFixture.EPOCH + 1);
        fixture.log().setHighWatermark(4);
        fixture.log().flush();
        fixture.dirs().setAsideCorrupt(LogFixture.PARTITION.topicPartition());
        if (copied > 0) {
            append(copied, LogFixture.EPOCH + epochDifference);
        }
        fixture.config(LogConfig.DEFAULTS.toBuilder().compact(compact).build());

        assertThat(endOfContinuation()).isEqualTo(end);
    }

    /// -1 if there is none.
    private long endOfContinuation() {
        PartitionLog copy = fixture.log();
        var batches = RecordBatches.toList(fixture.dirs().corruptLogs().continuation(copy, copy.logEndOffset()));
        return batches.isEmpty() ? -1 : batches.getLast().nextOffset();
    }

    @Test
    void theNewLogIsInTheDirectoryOfTheOldOne() throws IOException {
        List<Path> paths = List.of(Path.of("/a"), Path.of("/b"));
        try (var dirs = LogDirs.open(paths, storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE)) {
            dirs.prefer(LogFixture.PARTITION.topicPartition(), paths.getLast());
            dirs.getOrCreate(LogFixture.PARTITION, LogConfig.DEFAULTS)
                    .appendAsLeader(fixture.batch(1), 1, AppendOrigin.CLIENT, time.milliseconds());

            assertThat(dirs.setAsideCorrupt(LogFixture.PARTITION.topicPartition()))
                    .isNotNull();

            assertThat(dirs.getOrCreate(LogFixture.PARTITION, LogConfig.DEFAULTS)
                            .logDir())
                    .isEqualTo(paths.getLast());
        }
    }

    @Test
    void aLostHighWatermarkIsNoEvidenceOfACopy() throws IOException {
        append(9, LogFixture.EPOCH + 1);
        var stale = new CorruptLog(corrupt.path(), corrupt.partition(), corrupt.topicId(), 0, -1, 0);

        fixture.dirs().corruptLogs().deleteCopiedSegments(stale, fixture.log());

        assertThat(segments()).hasSize(4);
    }

    private List<Long> segments() throws IOException {
        return storage.list(corrupt.path()).stream()
                .map(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG))
                .filter(offset -> offset >= 0)
                .toList();
    }

    @Test
    void itHasTheEpochOfItsLastCommittedRecordAlsoAfterACrash() {
        append(5, LogFixture.EPOCH + 1);
        fixture.log().setHighWatermark(5);
        fixture.dirs().close();
        fixture.reopen();
        append(5, LogFixture.EPOCH + 2);
        fixture.log().flush();
        storage.killProcess();
        time.advanceMillis(1);
        fixture.reopen();

        CorruptLog second = fixture.dirs().setAsideCorrupt(LogFixture.PARTITION.topicPartition());

        assertThat(second).isNotNull().extracting(CorruptLog::leaderEpoch).isEqualTo(LogFixture.EPOCH + 1);
        assertThat(corrupt.leaderEpoch()).isEqualTo(LogFixture.EPOCH);
    }

    private void append(int records, int epoch) {
        fixture.log().appendAsLeader(fixture.batch(records), epoch, AppendOrigin.CLIENT, time.milliseconds());
    }

    private void restartAfterAMonth() {
        fixture.dirs().close();
        time.advanceMillis(TimeUnit.DAYS.toMillis(30));
        fixture.reopen();
        fixture.dirs().runMaintenance(time.milliseconds());
    }

    private List<String> folders() throws IOException {
        return storage.list(DIRECTORY).stream()
                .filter(it -> it.endsWith("-stray"))
                .toList();
    }
}
