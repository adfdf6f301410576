package io.moldau.metadata.partition;

import io.moldau.metadata.record.DeletedPrefixRecord;

/// The last DeleteRecords request that was acknowledged while a replica had not confirmed it. That replica can still be
/// elected, so every leader applies it first.
///
/// @param offset the log start after the request
/// @param leaderEpoch in which it was served. After an unclean election, later epochs can have new records below the
///     offset, and those stay
/// @param uncleanEpoch the partition's at that time. A log that had ended before it may have acknowledged records that
///     the request never saw, and keeps all
public record DeletedPrefix(long offset, int leaderEpoch, int uncleanEpoch) {

    public static final DeletedPrefix NONE = new DeletedPrefix(0, 0, 0);

    public static DeletedPrefix from(DeletedPrefixRecord record) {
        return record.getOffset() == 0
                ? NONE
                : new DeletedPrefix(record.getOffset(), record.getLeaderEpoch(), record.getUncleanEpoch());
    }

    public DeletedPrefixRecord toRecord() {
        return DeletedPrefixRecord.newBuilder()
                .setOffset(offset)
                .setLeaderEpoch(leaderEpoch)
                .setUncleanEpoch(uncleanEpoch)
                .build();
    }
}
