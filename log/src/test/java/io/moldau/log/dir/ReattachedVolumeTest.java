package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A volume that is disconnected loses what a power loss would, although the machine keeps running.
@StagesFaults
class ReattachedVolumeTest {

    private static final Path DATA = Path.of("/data");
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", 0));

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(3));

    @Test
    void aLogOpensWithItsFsyncedRecordsAndTakesMore() throws IOException {
        LogDirs dirs = open();
        append(dirs);
        dirs.flushAll();
        append(dirs);
        dirs.checkpoint();

        storage.reattach(DATA, SimulatedStorage.Unforced.LOST);

        try (LogDirs next = open()) {
            append(next);
            assertThat(next.getOrCreate(PARTITION, LogConfig.DEFAULTS).logEndOffset())
                    .isEqualTo(2);
        }
    }

    /// As on a file system whose mounts are not recognised.
    @Test
    void deletingTheWitnessRecoversALogThatWasRefused() throws IOException {
        LogDirs dirs = open();
        dirs.runMarks().registered(1);
        append(dirs);
        dirs.flushAll();
        Path segment = SegmentFiles.path(DATA.resolve("t-0"), 0, SegmentFiles.LOG);
        byte[] fsynced = storage.readAll(segment);
        append(dirs);
        dirs.checkpoint();
        storage.killProcess();
        storage.overwrite(segment, fsynced);
        LogDirs refusing = open();
        refusing.runMarks().registered(2);
        assertThatThrownBy(() -> append(refusing)).hasMessageContaining("delete " + RunMarks.WITNESS);
        refusing.close(2);

        storage.delete(DATA.resolve(RunMarks.WITNESS));

        try (LogDirs next = open()) {
            append(next);
            assertThat(next.getOrCreate(PARTITION, LogConfig.DEFAULTS).logEndOffset())
                    .isEqualTo(2);
        }
    }

    @Test
    void aCorruptBatchInAFailedDirectoryCostsNoLaterRecord() throws IOException {
        failAfter(10);
        storage.flipTwoBits(SegmentFiles.path(DATA.resolve("t-0"), 0, SegmentFiles.LOG), 100);

        try (LogDirs next = open()) {
            assertThat(next.runMarks().directoryRuns()).singleElement().matches(run -> !run.hasWitness());
            assertThat(next.getOrCreate(PARTITION, LogConfig.DEFAULTS).logEndOffset())
                    .isEqualTo(10);
        }
    }

    @Test
    void anEarlierFailureDoesNotHideADeletedWitness() throws IOException {
        failAfter(1);
        assertThat(RunMarks.lacksWitness(storage, DATA)).isFalse();
        open().runMarks().registered(2);

        storage.delete(DATA.resolve(RunMarks.WITNESS));

        assertThat(RunMarks.lacksWitness(storage, DATA)).isTrue();
    }

    @Test
    void aFailedFsyncDuringAStopStillFailsTheDirectory() throws IOException {
        LogDirs dirs = open();
        dirs.runMarks().registered(1);
        append(dirs);
        storage.failForces(1);

        dirs.close(1);

        assertThat(storage.list(DATA)).contains(RunMarks.FAILED_WITNESS).doesNotContain(RunMarks.WITNESS);
    }

    private void failAfter(int batches) throws IOException {
        LogDirs dirs = open();
        dirs.runMarks().registered(1);
        for (int i = 0; i < batches; i++) {
            append(dirs);
        }
        dirs.checkpoint();
        dirs.directoryAt(DATA).fail("Writing failed", new IOException("Input/output error"));
        storage.killProcess();
    }

    private LogDirs open() throws IOException {
        return LogDirs.open(List.of(DATA), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }

    private void append(LogDirs dirs) {
        var batch = new BatchBuilder()
                .append(time.milliseconds(), null, new byte[10])
                .build();
        dirs.getOrCreate(PARTITION, LogConfig.DEFAULTS)
                .appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
    }
}
