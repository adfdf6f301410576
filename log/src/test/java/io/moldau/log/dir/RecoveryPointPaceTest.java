package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.log.LogFixture;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecoveryPointPaceTest {

    private static final int LOGS = 10;

    /// Each fsync takes 100 ms.
    private record SlowDiskTime(Time wall, SimulatedStorage storage) implements Time {
        @Override
        public long milliseconds() {
            return wall.milliseconds();
        }

        @Override
        public long nanoseconds() {
            return TimeUnit.MILLISECONDS.toNanos(100L * storage.forces());
        }
    }

    @Test
    void onASlowDiskEachRoundAdvancesAFewRecoveryPoints() {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, Path.of("/data"), time);
        for (int i = 0; i < LOGS; i++) {
            var log = fixture.log(new TopicIdPartition(new Uuid(7, 12), new TopicPartition("flushed", i)));
            log.appendAsLeader(fixture.batch(1), 0, AppendOrigin.CLIENT, time.milliseconds());
            log.flushRecords();
        }
        var config = LogDirsConfig.defaults(new Random(1));
        var maintenance = new DirectoryMaintenance(
                fixture.dirs(),
                fixture.dirs().directoryAt(Path.of("/data")),
                config,
                new SlowDiskTime(time, storage),
                () -> {});
        time.advanceMillis(config.recoveryPointCheckpointIntervalMs());

        maintenance.runOnce(time.milliseconds());
        assertThat(advanced(fixture)).isBetween(1L, 2L);

        for (int round = 1; round < LOGS; round++) {
            maintenance.runOnce(time.milliseconds());
        }
        assertThat(advanced(fixture)).isEqualTo(LOGS);
    }

    private static long advanced(LogFixture fixture) {
        return fixture.dirs().logs().stream()
                .filter(log -> log.view().recoveryPoint() == 1)
                .count();
    }
}
