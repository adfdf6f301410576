package io.moldau.broker.replica;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// Which brokers have sent this one a replica fetch or its response. Any thread. It holds one flag for each
/// watched broker, and reads no clock, because it is on the replication path.
public final class PeerActivity {

    private final Map<Integer, AtomicBoolean> flags = new ConcurrentHashMap<>();

    public void heard(int brokerId) {
        AtomicBoolean flag = flags.get(brokerId);
        if (flag != null && !flag.get()) {
            flag.set(true);
        }
    }

    /// Whether the broker was heard since the last call. The first call starts watching it.
    public boolean take(int brokerId) {
        return flags.computeIfAbsent(brokerId, _ -> new AtomicBoolean()).getAndSet(false);
    }

    public void watchOnly(Set<Integer> brokerIds) {
        flags.keySet().retainAll(brokerIds);
    }
}
