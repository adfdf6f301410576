package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.common.Errors;

/// Waits for the tombstones of offsets whose topics were deleted. No client repeats this write, so the shard does.
///
/// @param onRemoved run when the tombstones are committed
/// @param complete whether no orphaned offset is left then
record OrphanRemoval(Runnable onRemoved, boolean complete) implements Completion {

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

    private static CoordinatorResult retry() {
        return new CoordinatorResult.Builder()
                .schedule(new GroupTimer.RemoveOrphans(), RETRY_MS)
                .build();
    }
}
