package io.moldau.broker.telemetry;

import java.util.List;

/// What a client is to push, and how often: all subscriptions together that select it.
///
/// @param subscriptionId changes whenever anything else here does, and is the same on all brokers
/// @param metrics prefixes of names; `*` alone for all, empty for none
public record Wanted(int subscriptionId, List<String> metrics, int intervalMs) {

    static final String ALL = "*";

    public Wanted {
        metrics = List.copyOf(metrics);
    }

    public boolean includes(String metric) {
        return metrics.stream().anyMatch(prefix -> prefix.equals(ALL) || metric.startsWith(prefix));
    }
}
