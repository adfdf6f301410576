package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.log.LogSummary;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects the offsets for the three checkpoint files that Kafka reads. Without the journal, as after an undone
/// adoption, they are the only record of where each log starts.
final class KafkaCheckpoints {

    private final Map<TopicPartition, Long> recoveryPoints = new HashMap<>();
    private final Map<TopicPartition, Long> logStarts = new HashMap<>();
    private final Map<TopicPartition, Long> highWatermarks = new HashMap<>();

    void add(TopicPartition partition, long recoveryPoint, long logStartOffset, long highWatermark) {
        recoveryPoints.put(partition, recoveryPoint);
        highWatermarks.put(partition, highWatermark);
        if (logStartOffset > 0) {
            logStarts.put(partition, logStartOffset);
        }
    }

    /// @param summary null if nothing is known of the partition
    void add(TopicPartition partition, @Nullable LogSummary summary) {
        if (summary != null) {
            add(partition, summary.recoveryPoint(), summary.opening().logStartOffset(), summary.highWatermark());
        }
    }

    void write(LogStorage storage, Path logDir) throws IOException {
        OffsetCheckpoint.write(storage, logDir.resolve(OffsetCheckpoint.RECOVERY_POINT), recoveryPoints);
        OffsetCheckpoint.write(storage, logDir.resolve(OffsetCheckpoint.LOG_START), logStarts);
        OffsetCheckpoint.write(storage, logDir.resolve(OffsetCheckpoint.HIGH_WATERMARK), highWatermarks);
    }
}
