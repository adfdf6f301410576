package io.moldau.metadata.balance;

import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/// Decides which brokers are slow, by the latency of a small write and fsync. Produce latency would not do: a
/// broker that leads nothing looks healthy, and a slow follower makes its leaders look slow.
///
/// Owned by the controller's thread.
public final class SlowBrokers {

    /// Slow: above this and five times the median of the others, in three probes in a row.
    private static final long SLOW_MICROS = 100_000;

    private static final int SLOW_FACTOR = 5;
    private static final int SLOW_PROBES = 3;

    /// Healthy: below half of either limit in four probes in a row. Each relapse doubles that number.
    private static final int HEALTHY_PROBES = 4;

    private static final int MAX_DOUBLINGS = 6;

    /// So many healthy probes, an hour by default, and relapses are forgotten.
    private static final int FORGIVING_PROBES = 720;

    private final Map<Integer, History> byBroker = new TreeMap<>();

    private static final class History {
        private long micros;
        private int slowInARow;
        private int healthyInARow;
        private int demotions;
        private boolean demoted;
    }

    public void probed(int brokerId, long micros, ClusterImage cluster) {
        byBroker.keySet().removeIf(id -> !cluster.isUnfenced(id));
        History history = byBroker.computeIfAbsent(brokerId, _ -> new History());
        history.micros = micros;
        long[] others = byBroker.entrySet().stream()
                .filter(entry -> entry.getKey() != brokerId)
                .mapToLong(entry -> entry.getValue().micros)
                .sorted()
                .toArray();
        if (others.length < 2) {
            history.slowInARow = 0;
            history.healthyInARow = micros < SLOW_MICROS / 2 ? history.healthyInARow + 1 : 0;
            return;
        }
        long median = (others[(others.length - 1) / 2] + others[others.length / 2]) / 2;
        long limit = Math.max(SLOW_MICROS, SLOW_FACTOR * median);
        history.slowInARow = micros > limit ? history.slowInARow + 1 : 0;
        history.healthyInARow = micros < limit / 2 ? history.healthyInARow + 1 : 0;
        history.demotions = history.healthyInARow >= FORGIVING_PROBES ? 0 : history.demotions;
    }

    public boolean knows(int brokerId) {
        return byBroker.containsKey(brokerId);
    }

    /// The brokers whose flag `slow` should change, with its new value.
    public Map<Integer, Boolean> changes(ClusterImage cluster, BalanceMode mode) {
        var changes = new TreeMap<Integer, Boolean>();
        int slow = 0;
        int active = 0;
        for (BrokerRegistration broker : cluster.brokers()) {
            History history = byBroker.getOrDefault(broker.id(), new History());
            boolean demoted = cluster.mode(broker.id()).slow();
            history.demotions += demoted && !history.demoted ? 1 : 0;
            history.demoted = demoted;
            int needed = HEALTHY_PROBES << Math.clamp(history.demotions - 1, 0, MAX_DOUBLINGS);
            // With fewer than three brokers nothing shows that it is still slow.
            if (demoted && (!mode.acts() || cluster.brokers().size() < 3 || history.healthyInARow >= needed)) {
                changes.put(broker.id(), false);
            }
            slow += demoted && broker.isActive() ? 1 : 0;
            active += broker.isActive() ? 1 : 0;
        }
        cluster.modeMap().forEach((id, flags) -> {
            // No probe will clear it, and its alert would never end.
            if (flags.slow() && cluster.broker(id) == null) {
                changes.put(id, false);
            }
        });
        if (mode.acts()) {
            byBroker.entrySet().stream()
                    .filter(entry -> entry.getValue().slowInARow >= SLOW_PROBES
                            && cluster.isActive(entry.getKey())
                            && !cluster.mode(entry.getKey()).slow())
                    .sorted(Comparator.comparingLong(entry -> -entry.getValue().micros))
                    .limit(Math.max(0, active / 3 - slow))
                    .forEach(entry -> changes.put(entry.getKey(), true));
        }
        return changes;
    }
}
