package io.moldau.broker.coordinator.runtime;

import io.moldau.common.Errors;

/// Waits for the tombstones of state whose partitions are gone. No client repeats this write, so the shard does.
///
/// @param onRemoved run when the tombstones are committed
/// @param complete whether no orphan is left then
/// @param again makes the shard repeat the removal
public record OrphanRemoval(Runnable onRemoved, boolean complete, TimerEvent again) implements Completion {

    private static final long RETRY_MS = 1_000;

    @Override
    public CoordinatorResult onCommitted(long nowMs) {
        onRemoved.run();
        return complete ? CoordinatorResult.NOTHING : retry();
    }

    @Override
    public CoordinatorResult onFailed(Errors error, long nowMs) {
        return error == Errors.REQUEST_TIMED_OUT
                ? new CoordinatorResult.Builder().then(this).build()
                : retry();
    }

    private CoordinatorResult retry() {
        return new CoordinatorResult.Builder().schedule(again, RETRY_MS).build();
    }
}
