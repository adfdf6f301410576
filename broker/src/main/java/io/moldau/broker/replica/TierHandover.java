package io.moldau.broker.replica;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a follower start at the tier's end only once the store is known to have the leader's local records, if that
/// follower replaces the leader or skips them because of a corrupt batch. Until then the leader keeps serving them,
/// and can upload lost pieces again. Thread-safe.
final class TierHandover {
    /// A follower that needs the check repeats its fetch much sooner.
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private List<Integer> adding = List.of();
    private boolean leaderIsRemoved;
    private @Nullable CompletableFuture<?> check;
    private long lastUseNanos;

    /// Each reassignment needs a check of its own.
    synchronized void update(List<Integer> nowAdding, boolean removesLeader) {
        if (!nowAdding.equals(adding) || removesLeader != leaderIsRemoved) {
            end();
        }
        adding = nowAdding;
        leaderIsRemoved = removesLeader;
    }

    /// @param start begins the check, which a move that copies all records does not need
    synchronized boolean delays(
            int followerId, boolean skipsCorrupt, long nowNanos, Supplier<CompletableFuture<?>> start) {
        if (!skipsCorrupt && !(leaderIsRemoved && adding.contains(followerId))) {
            return false;
        }
        if (check == null || (check.isDone() && nowNanos - lastUseNanos > IDLE_NANOS)) {
            check = start.get();
        }
        lastUseNanos = nowNanos;
        return !check.isDone();
    }

    synchronized void end() {
        leaderIsRemoved = false;
        if (check != null) {
            check.cancel(false);
            check = null;
        }
    }
}
