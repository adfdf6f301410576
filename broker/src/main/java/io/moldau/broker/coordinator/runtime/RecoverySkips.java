package io.moldau.broker.coordinator.runtime;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;

/// Finds the place in a coordinator's log where a recovery of the quorum has raised the leader epochs of all
/// partitions. What was stored before it cannot be of a partition that was created after it. Owned by a shard.
public final class RecoverySkips {
    private int lastEpoch = -1;

    /// Call it with the epoch of each batch that is loaded, and then with the coordinator's own.
    ///
    /// @return whether a recovery lies between the previous epoch and this one
    public boolean passesRecovery(int epoch, MetadataImage image) {
        int previous = lastEpoch;
        lastEpoch = epoch;
        // A skip to another block concerns only one broker's partitions, and years of elections could look like a skip.
        return previous >= 0
                && epoch - previous > EpochGenerations.MIN_SKIP / 2
                && !EpochGenerations.differ(previous, epoch)
                && image.isRecoveryUnfinished();
    }

    /// Whether the topic has been through a recovery, and the partition was added after it.
    public static boolean isAddedSince(MetadataImage image, Uuid topicId, int partition) {
        return image.liveOrTrashed(topicId, 0) instanceof PartitionRegistration first
                && first.partitionEpoch() >= EpochGenerations.PARTITION_EPOCH_SKIP
                && image.liveOrTrashed(topicId, partition) instanceof PartitionRegistration added
                && added.partitionEpoch() < EpochGenerations.PARTITION_EPOCH_SKIP;
    }
}
