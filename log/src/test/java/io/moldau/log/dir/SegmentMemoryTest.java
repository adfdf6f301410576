package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.LogMetrics;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentMemoryTest {
    @Test
    void smallSegmentsAreNotRolledOverTheShareAndNoRecordIsRefused() throws IOException {
        var time = new MockTime();
        var budget = new MemoryBudget(1 << 20, 1 << 20);
        var share = budget.share(MemoryUse.SEGMENTS);
        var config = LogDirsConfig.defaults(new Random(1)).withMemory(budget, 0);
        try (var dirs = LogDirs.open(
                List.of(Path.of("/data")), new SimulatedStorage(time, new Random(3)), time, config, LogMetrics.NONE)) {
            var log = dirs.getOrCreate(
                    LogFixture.PARTITION,
                    LogConfig.DEFAULTS.toBuilder().segmentMs(1).build());
            for (int i = 0; i < 300; i++) {
                time.advanceMillis(5);
                var batch = new BatchBuilder()
                        .append(time.milliseconds(), null, new byte[1])
                        .build();
                log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
            }
            assertThat(LogFixture.records(log)).hasSize(300);
            assertThat(share.used()).isBetween(share.limit() / 2, share.limit());
            assertThat(share.refusals()).isPositive();

            dirs.delete(log.topicPartition());
            assertThat(share.used()).isZero();
        }
    }
}
