package io.moldau.metadata.controller;

import io.moldau.common.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Which brokers have accepted a connection from this controller. Only at such an address does a refusal mean that the
/// process is gone; at another it may be a firewall, or a name such as `localhost` that means something else here.
///
/// A controller checks while it is a standby too, so that it can act at once when the active one dies together with a
/// broker.
///
/// Pure: the caller makes the connections. Owned by the controller's thread. It has one entry for each broker.
final class ReachableListeners {

    static final int MAX_CHECKS = 32;
    static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// Where a broker is probed.
    record Target(int brokerId, Endpoint listener) {}

    private static final class Known {
        private final Target target;
        private boolean accepted;
        private boolean checking;
        private int failures;
        private long nextCheckNanos;
        private long retryNanos = FIRST_RETRY_NANOS;

        Known(Target target, long nowNanos) {
            this.target = target;
            this.nextCheckNanos = nowNanos;
        }
    }

    private final Map<Integer, Known> known = new HashMap<>();
    private int underWay;

    /// The checks to begin now. Each has to be reported by [#checked].
    ///
    /// @param running the brokers that are not fenced. All others are forgotten: one that comes back has to accept
    ///     again
    List<Target> due(Map<Integer, Endpoint> running, long nowNanos) {
        known.values().removeIf(it -> !it.target.listener().equals(running.get(it.target.brokerId())));
        var due = new ArrayList<Target>();
        running.forEach((brokerId, listener) -> {
            Known it = known.computeIfAbsent(brokerId, id -> new Known(new Target(id, listener), nowNanos));
            if (!it.accepted && !it.checking && nowNanos - it.nextCheckNanos >= 0 && underWay < MAX_CHECKS) {
                it.checking = true;
                underWay++;
                due.add(it.target);
            }
        });
        return due;
    }

    void checked(Target target, boolean accepted, long nowNanos) {
        underWay--;
        Known it = known.get(target.brokerId());
        if (it == null || !it.target.equals(target)) {
            return;
        }
        it.checking = false;
        it.accepted |= accepted;
        it.failures++;
        it.nextCheckNanos = nowNanos + it.retryNanos;
        it.retryNanos = Math.min(2 * it.retryNanos, LONGEST_RETRY_NANOS);
    }

    boolean hasAccepted(int brokerId, Endpoint listener) {
        Known it = known.get(brokerId);
        return it != null && it.accepted && it.target.listener().equals(listener);
    }

    /// Those that have failed at least so many checks and never accepted.
    List<Target> unreachable(int failures) {
        return known.values().stream()
                .filter(it -> !it.accepted && it.failures >= failures)
                .map(it -> it.target)
                .toList();
    }
}
