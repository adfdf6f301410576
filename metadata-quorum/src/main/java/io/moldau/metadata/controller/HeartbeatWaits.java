package io.moldau.metadata.controller;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/// Requests that wait for the next heartbeat of some brokers. A wait ends within a session, when the silent ones are
/// fenced. Owned by the controller's thread; bounded by the requests in flight.
final class HeartbeatWaits {

    private record Wait(Set<Integer> brokers, CompletableFuture<Void> done) {}

    private final List<Wait> waits = new ArrayList<>();

    CompletableFuture<Void> add(Set<Integer> brokers) {
        if (brokers.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        var wait = new Wait(new HashSet<>(brokers), new CompletableFuture<>());
        waits.add(wait);
        return wait.done();
    }

    /// These brokers need not be awaited any more.
    void release(IntPredicate brokers) {
        if (waits.isEmpty()) {
            return;
        }
        waits.forEach(wait -> wait.brokers().removeIf(brokers::test));
        List<Wait> done =
                waits.stream().filter(wait -> wait.brokers().isEmpty()).toList();
        waits.removeIf(wait -> wait.brokers().isEmpty());
        done.forEach(wait -> wait.done().complete(null));
    }
}
