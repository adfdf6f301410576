package io.moldau.broker.replica;

import io.moldau.log.AppendOutcome;

/// Told what became of an append: on the caller's thread before the call returns, or on another thread that was
/// inside the partition and did it in passing. Must be quick and must not block.
@FunctionalInterface
public interface AppendCallback {

    void appended(AppendOutcome outcome);

    /// What the partition calls.
    ///
    /// @param leaderEpoch the partition's leader epoch at the time of the append
    default void appended(AppendOutcome outcome, int leaderEpoch) {
        appended(outcome);
    }

    /// A callback that acknowledges records, which takes the leader epoch of their append: see
    /// [Partition#highWatermarkIn].
    @FunctionalInterface
    interface WithEpoch extends AppendCallback {

        @Override
        void appended(AppendOutcome outcome, int leaderEpoch);

        /// For a rejection that never reached the partition.
        @Override
        default void appended(AppendOutcome outcome) {
            appended(outcome, -1);
        }
    }
}
