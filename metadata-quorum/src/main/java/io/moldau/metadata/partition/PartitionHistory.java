package io.moldau.metadata.partition;

import io.moldau.metadata.record.PartitionHistoryRecord;

/// What separates a partition from an earlier one that had its topic id and number, or its own records under
/// another name. Stored from level 14 on.
///
/// @param firstEpoch the leader epoch at which it was added, if older metadata had been brought back before; else
///     0. A lost partition of this number may have existed, and all its epochs are lower
/// @param addedMs when that was, by the controller's clock; else 0
/// @param renamedEpoch the first leader epoch after the last undelete under another name or a reused one, or after
///     a recovery that may have lost one; 0 if there was none
/// @param deletedMs of the deletion before that undelete, or of that recovery
public record PartitionHistory(int firstEpoch, long addedMs, int renamedEpoch, long deletedMs) {

    public static final PartitionHistory NONE = new PartitionHistory(0, 0, 0, 0);

    public static PartitionHistory from(PartitionHistoryRecord record) {
        return record.getFirstEpoch() == 0 && record.getRenamedEpoch() == 0
                ? NONE
                : new PartitionHistory(
                        record.getFirstEpoch(), record.getAddedMs(), record.getRenamedEpoch(), record.getDeletedMs());
    }

    public PartitionHistoryRecord toRecord() {
        return PartitionHistoryRecord.newBuilder()
                .setFirstEpoch(firstEpoch)
                .setAddedMs(addedMs)
                .setRenamedEpoch(renamedEpoch)
                .setDeletedMs(deletedMs)
                .build();
    }

    public static PartitionHistory addedAt(int leaderEpoch, long nowMs) {
        return new PartitionHistory(leaderEpoch, nowMs, 0, 0);
    }

    /// @param leaderEpoch -1 if it is unknown
    public boolean isEpochOfLostPartition(int leaderEpoch) {
        return leaderEpoch >= 0 && leaderEpoch < firstEpoch;
    }

    /// The time to store with a new commit, which must not look older than the partition if the clocks differ.
    public long commitTimestamp(long nowMs) {
        return Math.max(nowMs, addedMs);
    }

    /// Whether a committed offset is of the lost partition. The epoch alone does not show it, because clients
    /// commit none or a constant 0. The time alone would depend on the clocks for those that commit the right one.
    public boolean isOffsetOfLostPartition(int leaderEpoch, long committedMs) {
        return firstEpoch > 0 && leaderEpoch < firstEpoch && committedMs < addedMs;
    }
}
