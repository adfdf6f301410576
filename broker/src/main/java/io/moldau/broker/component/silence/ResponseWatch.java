package io.moldau.broker.component.silence;

import io.moldau.broker.replica.PeerActivity;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/// Finds the active brokers whose responses this one needs and does not get. Their own requests do not count: a
/// broker that accepts no connections still fetches.
///
/// It watches the leaders that this broker follows or could have to follow, any broker after a failed request of a
/// coordinator, and those in the mode `unreachable`, which keep that mode only while they are reported.
///
/// Sends nothing itself. Owned by [SilenceComponent].
final class ResponseWatch {

    /// A new watch counts as responsive for this long, so it must be less than the controller requires of a working
    /// link.
    private static final long RESPONSIVE_MS = 2_000;

    private final PeerActivity activity;
    private final Map<Integer, PeerSilence> watched = new TreeMap<>();
    /// Until they respond to a probe.
    private final Set<Integer> failed = new HashSet<>();

    ResponseWatch(PeerActivity activity) {
        this.activity = activity;
    }

    /// @param peers the other active brokers
    /// @param eligible as [EligiblePeers#brokers]
    /// @param probe gets each broker that is to be probed now; the probe must be ended by [#probed]
    void tick(
            ClusterImage cluster,
            Set<Integer> peers,
            Set<Integer> eligible,
            long elapsedMs,
            long plannedMs,
            IntConsumer probe) {
        for (int id : activity.takeFailedRequests()) {
            // A broker that has responded to probes for long is no longer probed.
            if (failed.add(id) && watched.get(id) instanceof PeerSilence peer && !peer.isProbed()) {
                watched.remove(id);
            }
        }
        failed.retainAll(peers);
        watched.keySet().retainAll(peers);
        for (int id : peers) {
            boolean isLeader = activity.follows(id) || eligible.contains(id);
            boolean needed = isLeader || failed.contains(id) || cluster.mode(id).unreachable();
            if (!needed || !(cluster.broker(id) instanceof BrokerRegistration broker)) {
                watched.remove(id);
                continue;
            }
            long agoMs = Math.floorDiv(activity.takeResponseAgeNanos(id), 1_000_000);
            PeerSilence peer = watched.get(id);
            // A probe can succeed before a fetch does, which must not end the watch on a leader.
            if (peer == null || peer.brokerEpoch() != broker.epoch() || (!peer.isProbed() && isLeader)) {
                peer = new PeerSilence(broker.epoch());
                watched.put(id, peer);
                agoMs = 0;
            } else if (agoMs >= 0) {
                failed.remove(id);
            }
            if (peer.tick(elapsedMs, plannedMs, agoMs)) {
                probe.accept(id);
            }
        }
    }

    void probed(int brokerId, boolean responded) {
        if (responded) {
            failed.remove(brokerId);
        }
        if (watched.get(brokerId) instanceof PeerSilence peer) {
            peer.probed(responded);
        }
    }

    List<Integer> silentFor(long ms) {
        return watched.entrySet().stream()
                .filter(it -> it.getValue().silentMs() >= ms)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Those of the brokers that are watched, and have responded lately or were just added.
    List<Integer> responsive(Set<Integer> brokers) {
        return watched.entrySet().stream()
                .filter(it -> brokers.contains(it.getKey()) && it.getValue().silentMs() < RESPONSIVE_MS)
                .map(Map.Entry::getKey)
                .toList();
    }

    long nextTickMs() {
        return watched.values().stream()
                .mapToLong(PeerSilence::nextTickMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
