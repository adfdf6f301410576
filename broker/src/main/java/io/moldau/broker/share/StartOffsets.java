package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.share.StoredState.Loaded.Found;
import io.moldau.log.TimestampAndOffset;
import java.util.concurrent.TimeUnit;

/// Where a group begins in a partition that it has never read.
final class StartOffsets {

    private StartOffsets() {}

    /// The state that a group begins with. By default a plain group begins at the log's end, as in Kafka, and a work
    /// queue at its start: nothing records since when a queue exists, so any later offset could skip a job.
    ///
    /// May read the disk.
    ///
    /// @throws io.moldau.common.ApiException if records are damaged among which it may be
    /// @throws io.moldau.log.storage.StorageException if the disk fails
    static Found firstState(Found blank, String groupId, Partition partition, SharePartition.Services services) {
        ShareGroupSettings settings = services.settings();
        QueueSettings queue = settings.queue(groupId, partition.topicPartition().topic());
        long start = queue.isPlain() || settings.hasOffsetReset(groupId)
                ? find(settings.offsetReset(groupId), partition, services.time().milliseconds())
                : partition.logStartOffset();
        return new Found(blank.stateEpoch(), start, blank.runs(), blank.queue());
    }

    private static long find(ShareGroupSettings.OffsetReset reset, Partition partition, long nowMs) {
        return switch (reset) {
            case ShareGroupSettings.OffsetReset.Earliest ignored -> partition.logStartOffset();
            case ShareGroupSettings.OffsetReset.Latest ignored -> partition.highWatermark();
            case ShareGroupSettings.OffsetReset.ByDuration by -> {
                long end = partition.highWatermark();
                TimestampAndOffset found = partition
                        .tier()
                        .offsetForTimestamp(Math.max(0, nowMs - TimeUnit.MILLISECONDS.convert(by.age())), end);
                yield found == null ? end : found.offset();
            }
        };
    }
}
