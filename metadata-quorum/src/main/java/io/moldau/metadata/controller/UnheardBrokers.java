package io.moldau.metadata.controller;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The brokers that were registered when this controller became active, and have not contacted it since. After a full
/// stop they are still in the ISRs, whether or not they come back.
///
/// Pure. Owned by the controller's thread.
final class UnheardBrokers {
    /// With a long session, a waiting broker would otherwise reach `initial.broker.registration.timeout.ms`.
    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Set<Integer> unheard = new HashSet<>();
    private long activatedNanos;

    void activated(Set<Integer> registered, long nowNanos) {
        unheard.clear();
        unheard.addAll(registered);
        activatedNanos = nowNanos;
    }

    void heard(int brokerId) {
        unheard.remove(brokerId);
    }

    boolean contains(int brokerId) {
        return unheard.contains(brokerId);
    }

    /// Those whose absence a registration still waits for.
    Set<Integer> awaited(long nowNanos) {
        return nowNanos - activatedNanos < MAX_WAIT_NANOS ? Set.copyOf(unheard) : Set.of();
    }
}
