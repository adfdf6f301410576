package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.share.StoredState.Loaded.Found;
import io.moldau.log.TimestampAndOffset;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Where a group begins in a partition that it has never read.
final class StartOffsets {

    private StartOffsets() {}

    /// The state that a group begins with. By default that is the log's end, but a work queue also gets the earlier
    /// records that are not due yet.
    ///
    /// May read the disk.
    ///
    /// @param nowMs wall clock
    /// @throws io.moldau.common.ApiException if records are damaged among which it may be
    /// @throws io.moldau.log.storage.StorageException if the disk fails
    static Found firstState(Found blank, String groupId, ShareGroupSettings settings, Partition partition, long nowMs) {
        long logStart = partition.logStartOffset();
        long end = find(settings.offsetReset(groupId), partition, nowMs);
        if (end <= logStart
                || settings.hasOffsetReset(groupId)
                || !settings.queue(groupId, partition.topicPartition().topic()).headers()) {
            return new Found(blank.stateEpoch(), end, blank.runs(), blank.queue());
        }
        // As if it had finished all that was due by now.
        var delays = new QueueState.Delays(logStart, end, logStart, nowMs, -1, new TreeMap<>());
        var finished = RecordRun.settled(logStart, end - 1, RecordState.ARCHIVED, 0);
        return new Found(blank.stateEpoch(), logStart, List.of(finished), new QueueState(0, 0, 0, delays));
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
