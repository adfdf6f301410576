package io.moldau.broker.component.health;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the conditions that every check has seen for some time. Pure; owned by its caller's thread.
///
/// @param <C> a condition; it continues for as long as an equal one is seen
final class LastingConditions<C> {

    private final long minNanos;
    private Map<C, Long> sinceNanos = Map.of();

    LastingConditions(long minNanos) {
        this.minNanos = minNanos;
    }

    /// @param present all conditions that hold now; the others are forgotten
    List<C> check(Collection<C> present, long nowNanos) {
        Map<C, Long> since = new HashMap<>();
        present.forEach(condition -> since.put(condition, sinceNanos.getOrDefault(condition, nowNanos)));
        sinceNanos = since;
        return present.stream()
                .filter(condition -> nowNanos - since.getOrDefault(condition, nowNanos) >= minNanos)
                .toList();
    }
}
