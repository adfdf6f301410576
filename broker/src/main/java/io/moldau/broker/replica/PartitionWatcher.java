package io.moldau.broker.replica;

/// Wants to know when a read of a partition may give something new: the high watermark rose, the log start moved,
/// or the partition changed its role or is gone.
///
/// Called by whatever thread caused the change, at times inside the partition's mailbox; must be quick and must
/// not block.
@FunctionalInterface
public interface PartitionWatcher {

    /// @param bytes how many bytes became readable, 0 for other changes
    void partitionChanged(int bytes);

    /// The log has grown and the high watermark has not risen, so only followers can read more.
    default void appendedUncommitted(int bytes) {
        partitionChanged(bytes);
    }

    /// The high watermark has risen, and nothing else has changed.
    default void highWatermarkRose() {
        partitionChanged(0);
    }

    /// A download from the tier has ended.
    default void downloadEnded() {
        partitionChanged(0);
    }

    /// A fetch has lowered a follower's position. Nothing new can be read.
    default void followerMovedBack() {}
}
