package io.moldau.metadata.partition;

/// Leader epochs in blocks. Two histories of the metadata, as after a restored quorum, use the same leader epochs for
/// different records. When a replica of one joins the other, its partitions skip to a block that neither has used. A
/// follower whose log ends in an earlier block than the leader's epoch therefore compares records instead of epochs.
///
/// A partition that reaches the next block by ordinary elections only pays for one comparison.
public final class EpochGenerations {

    private static final int SIZE = 1 << 16;

    /// The least that a recovery of the quorum and a restore add to leader epochs. A skip to the next block ends above
    /// it too, so a partition below it has never had older metadata brought back.
    public static final int MIN_SKIP = 1 << 13;

    /// What a recovery of the quorum adds to partition epochs. A partition that is added afterwards begins at 0.
    public static final int PARTITION_EPOCH_SKIP = 1 << 20;

    /// No block follows the one that begins here.
    public static final int LAST = Integer.MAX_VALUE - SIZE + 1;

    private EpochGenerations() {}

    /// The first epoch of the block after the one that holds `leaderEpoch`, which must be below [#LAST].
    public static int next(int leaderEpoch) {
        return Math.multiplyExact(Math.max(leaderEpoch, 0) / SIZE + 1, SIZE);
    }

    /// Whether a log that ends in `logEpoch` may belong to another history than the leader of `leaderEpoch`.
    ///
    /// @param logEpoch -1 for a log without records
    public static boolean differ(int logEpoch, int leaderEpoch) {
        return logEpoch >= 0 && logEpoch / SIZE != leaderEpoch / SIZE;
    }
}
