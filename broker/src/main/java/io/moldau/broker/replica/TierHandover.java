package io.moldau.broker.replica;

import io.moldau.metadata.partition.PartitionRegistration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A leader that a reassignment removes lets the added replicas start at the tier's end only once the store is known
/// to have its local records. Until then it keeps serving them, and can upload lost pieces again. Thread-safe.
final class TierHandover {
    private List<Integer> adding = List.of();
    private @Nullable CompletableFuture<?> check;

    synchronized void update(PartitionRegistration registration) {
        adding = registration.addingReplicas();
    }

    /// @param start begins the check, which a move that copies all records does not need
    synchronized boolean delays(int followerId, Supplier<CompletableFuture<?>> start) {
        if (!adding.contains(followerId)) {
            return false;
        }
        if (check == null) {
            check = start.get();
        }
        return !check.isDone();
    }

    synchronized void end() {
        adding = List.of();
        if (check != null) {
            check.cancel(false);
        }
    }
}
