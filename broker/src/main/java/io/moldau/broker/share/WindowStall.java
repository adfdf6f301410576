package io.moldau.broker.share;

import io.moldau.common.TopicPartition;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Since when failing records have filled a work queue's window. Pure; owned by a [QueuePartition].
final class WindowStall {
    /// How long it must last, and how long it must be over: a failing key looks healthy during each first delivery.
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(15);

    /// What keeps further records out of the window.
    enum Limit {
        RECORDS,
        MEMORY
    }

    private @Nullable Limit limit;
    private long sinceNanos;
    private long lastNanos;

    /// @param found null if the window is not full of failing records now
    void update(@Nullable Limit found, long nowNanos) {
        if (found != null) {
            sinceNanos = limit == null ? nowNanos : sinceNanos;
            lastNanos = nowNanos;
            limit = found;
        } else if (!hasLasted() || nowNanos - lastNanos >= STEADY_NANOS) {
            limit = null;
        }
    }

    private boolean hasLasted() {
        return lastNanos - sinceNanos >= STEADY_NANOS;
    }

    /// The text of a hazard; null if there is no cause for one.
    @Nullable
    String describe(String groupId, TopicPartition partition) {
        if (limit == null || !hasLasted()) {
            return null;
        }
        return "The work queue '" + groupId + "' delivers no new records of " + partition
                + ": records that wait for a retry, or behind one with their key, "
                + (limit == Limit.RECORDS
                        ? "have reached the partition's limit of unfinished records."
                        : "use all the memory that this broker has left for the group (queue_windows, queue_reserve).")
                + " 'moldau queue status' counts them. Fix the consumers first. Only then lower the group's"
                + " moldau.share.retry.backoff.ms to retry sooner: a record that reaches the delivery limit, or that a"
                + " consumer rejects, is discarded unless the group has a dead-letter topic."
                + (limit == Limit.MEMORY ? " A larger MOLDAU_HEAP allows more of them." : "");
    }
}
