package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.TimerEvent;

/// What a shard of the share coordinator asks to be told every so often.
enum ShareTimer implements TimerEvent {

    /// Time to write anew what has not changed for long, so that the log before it can go.
    COLD_SNAPSHOTS,

    /// Time to let that part of the log go.
    PRUNE,

    /// Time to write the tombstones again that have failed.
    REMOVE_ORPHANS;

    @Override
    public Object key() {
        return this;
    }
}
