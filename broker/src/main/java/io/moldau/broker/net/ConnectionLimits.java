package io.moldau.broker.net;

import java.util.HashMap;
import java.util.Map;

/// Counts open connections by address, by listener and in all. Guarded by its own monitor; called once per connection
/// each way.
final class ConnectionLimits {

    /// What becomes of a new connection.
    enum Admission {
        ACCEPTED,
        TOO_MANY,
        TOO_MANY_PER_IP
    }

    private int max;
    private int maxPerIp;
    private Map<String, Integer> overrides;
    private final Map<String, Integer> open = new HashMap<>();
    private final Map<String, Integer> ofListeners = new HashMap<>();
    private int total;

    /// @param overrides limits of single addresses, as they look in an address and not as host names
    ConnectionLimits(int max, int maxPerIp, Map<String, Integer> overrides) {
        this.max = max;
        this.maxPerIp = maxPerIp;
        this.overrides = overrides;
    }

    /// Connections that are open stay so.
    synchronized void change(int newMax, int newMaxPerIp, Map<String, Integer> newOverrides) {
        max = newMax;
        maxPerIp = newMaxPerIp;
        overrides = newOverrides;
    }

    synchronized Admission open(String listener, ListenerLimits limits, String address) {
        int onListener = ofListeners.getOrDefault(listener, 0);
        if (onListener >= limits.maxConnections() || (total >= max && !limits.ofBrokers())) {
            return Admission.TOO_MANY;
        }
        int here = open.getOrDefault(address, 0);
        if (here >= overrides.getOrDefault(address, maxPerIp)) {
            return Admission.TOO_MANY_PER_IP;
        }
        open.put(address, here + 1);
        ofListeners.put(listener, onListener + 1);
        total++;
        return Admission.ACCEPTED;
    }

    synchronized void close(String listener, String address) {
        total--;
        ofListeners.merge(listener, -1, Integer::sum);
        if (open.merge(address, -1, Integer::sum) == 0) {
            open.remove(address);
        }
    }

    synchronized int total() {
        return total;
    }
}
