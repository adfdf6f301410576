package io.moldau.metadata.balance;

import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Watches the brokers, and says why no move for balance should start. Owned by the controller's thread. Times
/// are monotonic.
public final class Settling {

    private record State(int id, long epoch, boolean active, boolean takesReplicas, BrokerMode mode) {}

    private List<State> brokers = List.of();
    private long changedMs;
    private Map<Integer, Long> downSinceMs = Map.of();

    /// @return whether a broker has joined, left, restarted or changed its mode since the last call
    public boolean observe(ClusterImage cluster, long nowMs) {
        List<State> now = cluster.brokers().stream()
                .map(it -> new State(it.id(), it.epoch(), it.isActive(), it.takesReplicas(), cluster.mode(it.id())))
                .toList();
        if (now.equals(brokers)) {
            return false;
        }
        brokers = now;
        changedMs = nowMs;
        downSinceMs = now.stream()
                .filter(broker -> !broker.active() && !broker.mode().inMaintenance())
                .collect(Collectors.toMap(State::id, broker -> downSinceMs.getOrDefault(broker.id(), nowMs)));
        return true;
    }

    /// The brokers that have been down for the settle time, and not for a permitted stop.
    public Set<Integer> gone(BalanceSettings settings, long nowMs) {
        return downSinceMs.entrySet().stream()
                .filter(down -> nowMs - down.getValue() >= settings.settleMs())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Null if moves for balance may start.
    public @Nullable String pause(LoadReports reports, BalanceSettings settings, long nowMs) {
        // A draining broker may be down or slow for good; it must not hold up the others.
        List<State> staying =
                brokers.stream().filter(broker -> broker.mode().takesReplicas()).toList();
        if (staying.size() < 2) {
            return null;
        }
        for (State broker : staying) {
            if (broker.mode().inMaintenance()) {
                return "broker " + broker.id() + " is in maintenance";
            }
            if (!broker.active()) {
                return "broker " + broker.id() + " is down; start it, or drain and remove it";
            }
            if (broker.mode().slow()) {
                return "broker " + broker.id() + " is slow";
            }
        }
        long leftMs = settings.settleMs() - (nowMs - changedMs);
        if (leftMs > 0) {
            return "the brokers or the active controller changed; waiting " + Math.ceilDiv(leftMs, 1000) + " s more";
        }
        return staying.stream()
                .filter(broker -> !reports.has(broker.id()))
                .findFirst()
                .map(broker -> "broker " + broker.id() + " has sent no recent load report")
                .orElse(null);
    }
}
