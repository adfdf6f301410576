package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.FailedFsyncs;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.log.storage.StorageException;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The kernel fails to write the second batch of each log. `FailedFsyncIT` shows the same on real processes.
@StagesFaults
class LostWriteBacksTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final int BATCH_RECORDS = 20_000;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DIRECTORY, time);

    @BeforeEach
    void failTheWriteBack() throws IOException {
        fixture.dirs().runMarks().registered(1);
        for (PartitionLog log : logs()) {
            append(log);
            log.flush();
            log.setHighWatermark(BATCH_RECORDS);
            append(log);
            storage.failWriteBack(segment(log));
        }
        fixture.dirs().checkpoint();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneFailedFsyncHasAllLogsWrittenAgain(int kills) {
        logs().forEach(log -> log.setHighWatermark(log.logEndOffset()));
        fixture.dirs().checkpoint();
        failAnFsync();
        for (int i = 0; i < kills; i++) {
            restart();
        }

        appendAndLosePower();

        assertThatEachLogHas(3);
    }

    @Test
    void withLittleSpaceOnlyWhatTheDeviceLacksIsWrittenAgain() throws IOException {
        PartitionLog intact = fixture.log(new TopicIdPartition(new Uuid(1, 1), new TopicPartition("intact", 0)));
        append(intact);
        long modifiedMs = storage.lastModifiedMs(segment(intact));
        failAnFsync();
        time.advanceMillis(1);
        storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + 100_000);

        restart();
        logs().forEach(PartitionLog::open);

        assertThat(storage.lastModifiedMs(segment(intact))).isEqualTo(modifiedMs);
        storage.capacity(Long.MAX_VALUE);
        appendAndLosePower();
        assertThatEachLogHas(3);
    }

    @Test
    void withoutDirectIoEverythingIsWrittenAgainAlthoughSpaceIsShort() throws IOException {
        storage.disableDirectIo();
        failAnFsync();
        storage.capacity(storage.totalBytes(DIRECTORY) - storage.usableBytes(DIRECTORY) + 100_000);

        restart();
        logs().forEach(PartitionLog::open);

        storage.capacity(Long.MAX_VALUE);
        appendAndLosePower();
        assertThatEachLogHas(3);
    }

    @Test
    void aFlushedTopicSurvivesAKillInsideTheFailingFsync() throws IOException {
        listAsFlushed();
        for (PartitionLog log : logs()) {
            try (var file = storage.open(segment(log), LogStorage.Access.READ_WRITE)) {
                assertThatThrownBy(file::force).isInstanceOf(DiskException.class);
            }
        }
        restart();

        appendAndLosePower();

        assertThatEachLogHas(3);
    }

    /// A recovery as after a power loss would truncate there.
    @Test
    void aCorruptBatchDoesNotCostTheRecordsAfterIt() throws IOException {
        PartitionLog log = logs().getFirst();
        storage.flipTwoBits(segment(log), storage.size(segment(log)) - 100_000);
        append(log);
        fixture.dirs().checkpoint();
        failAnFsync();

        restart();

        logs().getFirst().open();
        assertThat(logs().getFirst().logEndOffset()).isEqualTo(3 * BATCH_RECORDS);
    }

    @Test
    void aLogWhoseEndHasLeftTheCacheIsRefusedUntilTheOperatorAcceptsTheLoss() throws IOException {
        for (PartitionLog log : logs()) {
            storage.evict(segment(log));
        }
        failAnFsync();
        restart();
        assertThatThrownBy(logs().getFirst()::open).hasMessageContaining("delete moldau-run-witness*");

        storage.delete(DIRECTORY.resolve("moldau-run-witness.failed"));
        restart();
        appendAndLosePower();

        assertThatEachLogHas(2);
    }

    @Test
    void aBadSectorIsSkipped() throws IOException {
        listAsFlushed();
        PartitionLog log = logs().getFirst();
        long badByte = storage.size(segment(log)) - 100_000;
        append(log);
        fixture.dirs().checkpoint();
        // The chunk and then the page.
        storage.failReadsAt(segment(log), badByte, 2);

        restart();

        assertThat(LogFixture.records(logs().getFirst()).size()).isEqualTo(3 * BATCH_RECORDS);
    }

    @Test
    void anUnreadableLogAsksForANewMount() throws IOException {
        Path segment = segment(logs().getFirst());
        storage.failReadsAt(segment, storage.size(segment) / 2 + 10);
        failAnFsync();

        restart();

        assertThatThrownBy(logs().getFirst()::open)
                .hasMessageContainingAll("An fsync has failed on this volume", "unmount and mount");
    }

    /// Writing the marker can hang.
    @Test
    void theFailureIsReportedBeforeTheMarkerIsWritten() throws IOException {
        var recording = new AtomicBoolean();
        fixture.dirs()
                .onOffline(_ -> recording.set(fixture.dirs().isRecordingFailedFsync()
                        && !storage.exists(DIRECTORY.resolve("moldau-fsync-failed"))));

        failAnFsync();

        assertThat(recording).isTrue();
        assertThat(fixture.dirs().isRecordingFailedFsync()).isFalse();
        assertThat(FailedFsyncs.isMarked(storage, DIRECTORY)).isTrue();
    }

    @Test
    void theMarkerStaysUntilACleanStop() throws IOException {
        failAnFsync();
        restart();
        assertThat(FailedFsyncs.isMarked(storage, DIRECTORY)).isTrue();

        fixture.dirs().close();

        assertThat(FailedFsyncs.isMarked(storage, DIRECTORY)).isFalse();
        storage.cutPower(Unforced.LOST);
        fixture.reopen();
        assertThatEachLogHas(2);
    }

    private List<PartitionLog> logs() {
        return IntStream.range(0, 3)
                .mapToObj(it -> fixture.log(
                        new TopicIdPartition(LogFixture.PARTITION.topicId(), new TopicPartition("topic", it))))
                .toList();
    }

    private static Path segment(PartitionLog log) {
        return SegmentFiles.path(log.directory(), 0, SegmentFiles.LOG);
    }

    private void append(PartitionLog log) {
        log.appendAsLeader(fixture.batch(BATCH_RECORDS), LogFixture.EPOCH, AppendOrigin.CLIENT, time.milliseconds());
    }

    private void listAsFlushed() throws IOException {
        fixture.dirs().runMarks().flushedTopics().update(List.of(LogFixture.PARTITION.topicId()), _ -> true);
    }

    private void failAnFsync() {
        assertThatThrownBy(logs().getFirst()::flushRecords).isInstanceOf(StorageException.class);
    }

    private void restart() {
        storage.killProcess();
        fixture.reopen();
    }

    private void appendAndLosePower() {
        for (PartitionLog log : logs()) {
            append(log);
            log.flushRecords();
        }
        storage.cutPower(Unforced.LOST);
        fixture.reopen();
    }

    private void assertThatEachLogHas(int batches) {
        for (PartitionLog log : logs()) {
            assertThat(LogFixture.records(log).size()).isEqualTo(batches * BATCH_RECORDS);
        }
    }
}
