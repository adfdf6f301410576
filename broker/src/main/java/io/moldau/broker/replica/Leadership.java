package io.moldau.broker.replica;

/// One uninterrupted period in which this node leads a partition, and the requests that wait on it. Thread-safe; begun
/// and ended inside the partition's mailbox.
///
/// A log is truncated only while its replica follows. So within one leadership an offset keeps its record, and the high
/// watermark proves that the record is committed. Afterwards the same offset may hold another leader's record, so an
/// ended leadership keeps the high watermark it ended with. A new leader epoch with the same leader continues it.
final class Leadership {

    private static final long ONGOING = Long.MIN_VALUE;

    final WatermarkWaits highWaits = new WatermarkWaits();
    final WatermarkWaits lowWaits = new WatermarkWaits();
    final WatermarkWaits flushWaits = new WatermarkWaits();

    private final int firstEpoch;
    private volatile long finalHighWatermark = ONGOING;

    Leadership(int firstEpoch) {
        this.firstEpoch = firstEpoch;
    }

    /// A leadership that is over and of which nothing is known to be committed.
    static Leadership unknown() {
        var unknown = new Leadership(Integer.MAX_VALUE);
        unknown.end(-1L);
        return unknown;
    }

    /// Whether an epoch in which this node has led belongs to this leadership, and not to an earlier one.
    boolean includes(int leaderEpoch) {
        return leaderEpoch >= firstEpoch;
    }

    void end(long highWatermark) {
        finalHighWatermark = highWatermark;
    }

    boolean hasEnded() {
        return finalHighWatermark != ONGOING;
    }

    /// The offset below which this leadership's records are committed.
    ///
    /// @param partitionHighWatermark read before this call: if the leadership is still ongoing now, it was then
    long committedUpTo(long partitionHighWatermark) {
        long ended = finalHighWatermark;
        return ended == ONGOING ? partitionHighWatermark : ended;
    }
}
