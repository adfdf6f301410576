package io.moldau.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A producer writes to a log before and after its topic is undeleted under another name.
class RenamedLogTest {
    private static final long PRODUCER = 7;
    private static final long DELETED_MS = 1_700_000_000_000L;
    private static final long MAX_AHEAD_MS = LogConfig.DEFAULTS.timestampAfterMaxMs();

    private final MockTime time = new MockTime(DELETED_MS, 0);
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(3));
    private int leaderEpoch;

    @Test
    void aNewBatchWithTheFutureTimestampOfARemovedOneIsStored() throws IOException {
        try (var dirs = open()) {
            var log = log(dirs);
            long future = time.milliseconds() + MAX_AHEAD_MS;
            append(log, future);
            removeAll(log);
            lead(log);

            assertThat(append(log, future)).isInstanceOf(AppendOutcome.Appended.class);
        }
    }

    @ParameterizedTest(name = "stored {0} ms and retried {1} ms after the deletion")
    @CsvSource({"1, 1", "-1, -1", "1, 2"})
    void aProducerContinuesAfterItsBatchesUnderTheNewNameWereRemoved(long stored, long retried) throws IOException {
        try (var dirs = open()) {
            var log = log(dirs);
            lead(log);
            append(log, 0, DELETED_MS + stored);
            append(log, 1, DELETED_MS + stored);
            removeAll(log);
            lead(log);

            assertThat(append(log, 1, DELETED_MS + retried))
                    .as("a retry that could also be a new batch")
                    .isInstanceOf(AppendOutcome.Appended.class);
            assertThat(append(log, 1, DELETED_MS + retried)).isInstanceOf(AppendOutcome.Duplicate.class);
            assertThat(append(log, 2, DELETED_MS + retried)).isInstanceOf(AppendOutcome.Appended.class);
        }
    }

    /// As after `MESSAGE_TOO_LARGE` for the first batch under the new name.
    @ParameterizedTest(name = "removed: {0}")
    @ValueSource(booleans = {false, true})
    void batchesBehindOneThatNeverArrivesAreStoredThoughTheyRepeatTheTimestamp(boolean removed) throws IOException {
        try (var dirs = open()) {
            var log = log(dirs);
            long timestamp = time.milliseconds();
            for (int sequence = 0; sequence < 3; sequence++) {
                append(log, sequence, timestamp);
            }
            if (removed) {
                removeAll(log);
            }
            lead(log);

            append(log, 1, timestamp);
            append(log, 2, timestamp);

            assertThat(log.logEndOffset()).isEqualTo(5);
        }
    }

    @Test
    void theFirstLeaderKnowsThatAllBatchesOfAnEmptiedLogHaveTheFormerName() throws IOException {
        try (var dirs = open()) {
            var log = log(dirs);
            append(log, DELETED_MS + MAX_AHEAD_MS);
            removeAll(log);
            lead(log);

            assertThat(append(log, 5, DELETED_MS)).isInstanceOf(AppendOutcome.Appended.class);
        }
    }

    /// A sole replica keeps its leader epoch across a clean restart.
    @Test
    void aLeaderThatStartsAgainInTheSameEpochRejectsAGap() throws IOException {
        try (var dirs = open()) {
            var log = log(dirs);
            lead(log);
            append(log, DELETED_MS);
            removeAll(log);
            leaderEpoch--;
            lead(log);

            assertThat(append(log, 5, DELETED_MS)).isInstanceOf(AppendOutcome.Rejected.class);
        }
    }

    /// The Java client splits a batch that is too large, and sends its parts after the next one.
    @ParameterizedTest(name = "leader epochs since the rename: {0}")
    @ValueSource(ints = {1, 2})
    void removedBatchesAreNoDuplicatesThoughANewOneContinuesThem(int epochs) throws IOException {
        try (var dirs = open()) {
            var log = log(dirs);
            append(log, 0, DELETED_MS);
            append(log, 1, DELETED_MS);
            removeAll(log);
            for (int i = 0; i < epochs; i++) {
                lead(log);
            }

            assertThat(append(log, 2, DELETED_MS + 1)).isInstanceOf(AppendOutcome.Appended.class);
            assertThat(append(log, 0, DELETED_MS + 1)).isInstanceOf(AppendOutcome.Rejected.class);
        }
    }

    /// The leader rejects a batch of an unknown producer while an earlier one of it may still be retried.
    @ParameterizedTest(name = "after a restart: {0}, removed: {1}")
    @CsvSource({"false, false", "true, false", "false, true"})
    void aProducerIsUnknownUntilItHasWrittenUnderTheNewName(boolean restart, boolean removed) throws IOException {
        var dirs = open();
        try {
            append(log(dirs), time.milliseconds());
            if (restart) {
                dirs.close();
                dirs = open();
            }
            var log = log(dirs);
            assertThat(log.mayKnowProducer(PRODUCER)).isTrue();
            if (removed) {
                removeAll(log);
            }

            lead(log);
            assertThat(log.mayKnowProducer(PRODUCER)).isFalse();

            append(log, time.milliseconds());
            assertThat(log.mayKnowProducer(PRODUCER)).isTrue();
        } finally {
            dirs.close();
        }
    }

    private LogDirs open() throws IOException {
        return LogDirs.open(
                List.of(Path.of("/data")), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
    }

    private static PartitionLog log(LogDirs dirs) {
        return dirs.getOrCreate(new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", 0)), LogConfig.DEFAULTS);
    }

    /// The topic was renamed in the first epoch, and deleted when the test began.
    private void lead(PartitionLog log) {
        log.restartSequencesAt(1, DELETED_MS);
        log.beginEpoch(++leaderEpoch);
    }

    private static void removeAll(PartitionLog log) {
        log.setHighWatermark(log.logEndOffset());
        log.advanceLogStartOffset(log.logEndOffset());
    }

    private AppendOutcome append(PartitionLog log, long timestamp) {
        return append(log, 0, timestamp);
    }

    private AppendOutcome append(PartitionLog log, int sequence, long timestamp) {
        var batch = new BatchBuilder()
                .producer(PRODUCER, (short) 0, sequence)
                .append(timestamp, null, new byte[1])
                .build();
        return log.appendAsLeader(batch, leaderEpoch, AppendOrigin.CLIENT, time.milliseconds());
    }
}
