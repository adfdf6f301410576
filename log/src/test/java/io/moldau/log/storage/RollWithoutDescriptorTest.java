package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A roll that failed after creating its file would leave an empty segment, past whose offset the old one can grow.
class RollWithoutDescriptorTest {

    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", 0));

    private final MockTime time = new MockTime();
    private boolean refusing;

    @Test
    void aRollNeedsNoDescriptorOnceItsFileExists() throws IOException {
        LogStorage storage = ScarceDescriptors.refusingSizes(new SimulatedStorage(time, new Random(1)), () -> refusing);
        var config = LogDirsConfig.defaults(new Random(1));
        try (var dirs = LogDirs.open(List.of(Path.of("/data")), storage, time, config, LogMetrics.NONE)) {
            PartitionLog log = dirs.getOrCreate(PARTITION, LogConfig.DEFAULTS);
            var batch = new BatchBuilder().append(1, null, new byte[10]).build();
            log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());

            refusing = true;
            log.roll();
            refusing = false;

            assertThat(log.view().activeSegmentBaseOffset()).isEqualTo(1);
        }
    }
}
