package io.moldau.broker.component.silence;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;

/// Decides whether other brokers may have taken over the partitions that this one leads: no controller has confirmed
/// it for a session, and an in-sync follower has stopped fetching. A new leader is one of those followers, so an
/// outage of the controllers alone is no reason.
///
/// Pure: the time comes with each call. Owned by [IsolationComponent].
final class Isolation {

    /// The broker may still be the leader, so the pauses between redirects double, up to 32 sessions.
    private static final int MAX_DOUBLINGS = 6;

    /// @param silentFollowers empty unless the broker is isolated
    /// @param redirect whether clients are to request metadata now
    record Verdict(List<Integer> silentFollowers, boolean redirect) {
        static final Verdict CONNECTED = new Verdict(List.of(), false);
    }

    private final long sessionNanos;
    private final long silenceNanos;
    private final Map<Integer, Long> fetchedNanos = new HashMap<>();
    private int redirects;
    private long nextRedirectNanos;

    /// @param fetchWaitNanos how long an idle follower's fetch waits here, during which it sends no other
    Isolation(long sessionNanos, long fetchWaitNanos) {
        this.sessionNanos = sessionNanos;
        this.silenceNanos = sessionNanos / 2 + fetchWaitNanos;
    }

    /// Whether [#check] needs the followers, which take a scan of all partitions to find.
    boolean watchesFollowers(long unconfirmedNanos) {
        return unconfirmedNanos >= sessionNanos / 2;
    }

    /// Whether the quorum that last confirmed this broker has been replaced by a recovery. One fenced voter beside a
    /// majority that works is no reason: that majority confirms the broker again.
    ///
    /// @param supersededNanos when a fenced voter last reported that
    boolean isSuperseded(long confirmedNanos, OptionalLong supersededNanos, long nowNanos) {
        return supersededNanos.isPresent()
                && supersededNanos.getAsLong() - confirmedNanos > 0
                && nowNanos - confirmedNanos >= sessionNanos / 2;
    }

    /// @param unconfirmedNanos the time since a controller last responded that this broker is unfenced
    /// @param followers the in-sync followers of the partitions that it leads
    /// @param cannotBeLeading whether a follower has fetched since the last call, or its process has ended
    Verdict check(long unconfirmedNanos, Set<Integer> followers, IntPredicate cannotBeLeading, long nowNanos) {
        if (!watchesFollowers(unconfirmedNanos)) {
            fetchedNanos.clear();
            redirects = 0;
            return Verdict.CONNECTED;
        }
        fetchedNanos.keySet().retainAll(followers);
        for (int follower : followers) {
            if (cannotBeLeading.test(follower) || !fetchedNanos.containsKey(follower)) {
                fetchedNanos.put(follower, nowNanos);
            }
        }
        List<Integer> silent = fetchedNanos.entrySet().stream()
                .filter(it -> nowNanos - it.getValue() >= silenceNanos)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        if (silent.isEmpty()) {
            return Verdict.CONNECTED;
        }
        boolean redirect = redirects == 0 || nowNanos - nextRedirectNanos >= 0;
        if (redirect) {
            nextRedirectNanos = nowNanos + (sessionNanos / 2 << Math.min(redirects, MAX_DOUBLINGS));
            redirects++;
        }
        return new Verdict(silent, redirect);
    }
}
