package io.moldau.broker.replica;

import io.moldau.metadata.image.ClusterImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// When each watched broker last sent this one a replica fetch or its response. Any thread.
public final class PeerActivity {
    private static final long NOT_HEARD = Long.MIN_VALUE;

    private final Map<Integer, AtomicLong> heardNanos = new ConcurrentHashMap<>();
    private final Map<Integer, AtomicLong> respondedNanos = new ConcurrentHashMap<>();
    private final Map<Integer, AtomicBoolean> fetched = new ConcurrentHashMap<>();
    private final Set<Integer> silentSinceFencing = ConcurrentHashMap.newKeySet();
    private final Set<Integer> failedRequests = ConcurrentHashMap.newKeySet();
    private final LongSupplier nanos;

    /// Without a clock: every broker that was heard was heard just now.
    public PeerActivity() {
        this(() -> 0);
    }

    public PeerActivity(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public void heard(int brokerId) {
        AtomicLong last = heardNanos.get(brokerId);
        if (last != null) {
            last.setRelease(nanos.getAsLong());
        }
    }

    /// A follower has sent a fetch.
    public void fetched(int followerId) {
        heard(followerId);
        if (!silentSinceFencing.isEmpty()) {
            silentSinceFencing.remove(followerId);
        }
        AtomicBoolean flag = fetched.get(followerId);
        if (flag != null) {
            flag.setRelease(true);
        }
    }

    /// @param cluster in which the registration of this broker has changed
    void onChanged(int brokerId, ClusterImage cluster) {
        if (cluster.broker(brokerId) == null) {
            silentSinceFencing.remove(brokerId);
        } else if (!cluster.isUnfenced(brokerId)) {
            silentSinceFencing.add(brokerId);
        }
    }

    /// False if the position that this broker knows of the follower is from before its last fencing.
    public boolean hasFetchedSinceFencing(int followerId) {
        return !silentSinceFencing.contains(followerId);
    }

    /// [#takeFetch] applies to these followers from now on.
    public void watchFetches(Set<Integer> followerIds) {
        fetched.keySet().retainAll(followerIds);
        followerIds.forEach(id -> fetched.computeIfAbsent(id, _ -> new AtomicBoolean()));
    }

    /// Whether the follower has fetched since the last call.
    public boolean takeFetch(int followerId) {
        AtomicBoolean flag = fetched.get(followerId);
        return flag != null && flag.getAndSet(false);
    }

    /// A leader has responded to a fetch. Unlike its own fetches, that shows that it can be reached.
    public void responded(int leaderId) {
        heard(leaderId);
        AtomicLong last = respondedNanos.get(leaderId);
        if (last != null) {
            last.setRelease(nanos.getAsLong());
        }
    }

    /// A coordinator's request to that broker got no response.
    public void requestFailed(int brokerId) {
        failedRequests.add(brokerId);
    }

    /// The brokers of [#requestFailed] since the last call.
    public Set<Integer> takeFailedRequests() {
        Set<Integer> taken = Set.copyOf(failedRequests);
        failedRequests.removeAll(taken);
        return taken;
    }

    /// This broker fetches from these leaders from now on.
    public void follow(Set<Integer> leaderIds) {
        respondedNanos.keySet().retainAll(leaderIds);
        leaderIds.forEach(id -> respondedNanos.computeIfAbsent(id, _ -> new AtomicLong(NOT_HEARD)));
    }

    public boolean follows(int leaderId) {
        return respondedNanos.containsKey(leaderId);
    }

    /// As [#takeAgeNanos], for [#responded].
    public long takeResponseAgeNanos(int leaderId) {
        AtomicLong last = respondedNanos.get(leaderId);
        return last == null ? -1 : takeAge(last);
    }

    /// Whether the broker was heard since the last call. The first call starts watching it.
    public boolean take(int brokerId) {
        return takeAgeNanos(brokerId) >= 0;
    }

    /// As [#take], but returns how long ago that last was; -1 if it was not heard.
    public long takeAgeNanos(int brokerId) {
        return takeAge(heardNanos.computeIfAbsent(brokerId, _ -> new AtomicLong(NOT_HEARD)));
    }

    private long takeAge(AtomicLong lastNanos) {
        long last = lastNanos.getAndSet(NOT_HEARD);
        return last == NOT_HEARD ? -1 : Math.max(0, nanos.getAsLong() - last);
    }

    /// Watches these brokers from now on, so that one which hangs before the next [#take] has been heard by then.
    public void watchOnly(Set<Integer> brokerIds) {
        heardNanos.keySet().retainAll(brokerIds);
        brokerIds.forEach(id -> heardNanos.putIfAbsent(id, new AtomicLong(NOT_HEARD)));
    }
}
