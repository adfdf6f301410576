package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.log.TimestampAndOffset;
import java.util.concurrent.TimeUnit;

/// Where a group begins in a partition that it has never read.
final class StartOffsets {

    private StartOffsets() {}

    /// May read the disk.
    ///
    /// @param nowMs wall clock
    /// @throws io.moldau.common.ApiException if records are damaged among which it may be
    /// @throws io.moldau.log.storage.StorageException if the disk fails
    static long find(ShareGroupSettings.OffsetReset reset, Partition partition, long nowMs) {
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
