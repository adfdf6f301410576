package io.moldau.broker.coordinator.runtime;

import io.moldau.common.Errors;

/// A state machine over one partition of an internal topic. Pure: it has no clock, thread, socket or file;
/// whoever calls it owns it for the length of the call.
///
/// Hard state changes only by [#replay], which runs the same on loading and on writing. Soft state (who waits
/// for what) lives beside it and is gone when the shard is.
public interface CoordinatorShard {

    /// Where the shard's uncommitted changes are kept.
    Timeline timeline();

    /// While loading, before the records of each batch.
    ///
    /// @param leaderEpoch in which the batch was written
    default void onLoading(int leaderEpoch) {}

    /// Applies one record. A type this release does not know is skipped.
    ///
    /// @param producerId of the transaction the record belongs to, or -1
    void replay(long producerId, short producerEpoch, CoordinatorRecord record);

    /// What the runtime calls.
    ///
    /// @param timestampMs of the record in the log
    default void replay(long producerId, short producerEpoch, CoordinatorRecord record, long timestampMs) {
        replay(producerId, producerEpoch, record);
    }

    /// How many bytes of the batch limit the record must leave unused, because a larger one has to follow it.
    default int headroomBytes(CoordinatorRecord record) {
        return 0;
    }

    /// Applies the end of a transaction.
    void replayEndTransaction(long producerId, short producerEpoch, boolean committed);

    /// A batch is committed, and where it is in the log: for shards that know which of their records are still
    /// needed. While loading, told after the records of each batch.
    ///
    /// @param sequence what [Timeline#sequence] was when its records were replayed
    /// @param firstOffset of the batch
    default void onCommitted(long sequence, long firstOffset) {}

    /// The whole log has been replayed; the shard starts to serve.
    CoordinatorResult onLoaded(long nowMs);

    /// A round of operations is over: the shard counts what they changed in the node's memory budget.
    default void settle() {}

    /// The shard will not serve again: whoever waits is told the error.
    CoordinatorResult onUnloaded(Errors error);

    CoordinatorResult onTimer(TimerEvent event, long nowMs);
}
