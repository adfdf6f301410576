package io.moldau.broker.component.share;

import static io.moldau.log.RemovalGate.NOTHING;

import io.moldau.broker.component.share.ShareStarts.Verdict;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The removals that wait for the share coordinators, and what they have permitted. Pure; guarded by [QueueHolds].
///
/// A response permits no more than was wanted before its request. So a group that begins later misses only records
/// that had expired before it existed.
///
/// @param <K> a log and the kind of removal
final class RemovalPermits<K> {
    static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Longer than a coordinator's failover, or than consumers that keep up need for a closed segment.
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /// How long a topic without queue settings waits for a coordinator: longer than a failover or a restart.
    static final long OUTAGE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /// After two default retention intervals without a request, an outage may have ended unnoticed.
    private static final long OUTAGE_UNOBSERVED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /// A series of responses that lack a coordinator.
    private record Outage(long firstNanos, long lastNanos) {}

    record Request<K>(K key, long wantedEnd) {}

    private static final class Permit {
        private long wantedEnd;
        private long permittedEnd = NOTHING;
        private long nextRequestNanos;

        /// The last verdict, unless it permitted all.
        private @Nullable Verdict hold;

        private long heldSinceNanos;

        /// The groups that had unfinished records here when their coordinators last responded.
        private Set<String> holders = Set.of();
    }

    private final Map<K, Permit> permits = new LinkedHashMap<>();
    private @Nullable Outage outage;

    /// As [io.moldau.log.RemovalGate#permittedEnd].
    long want(K key, long wantedEnd, long nowNanos) {
        if (wantedEnd == NOTHING) {
            permits.remove(key);
            return NOTHING;
        }
        Permit permit = permits.get(key);
        // After a truncation, the permitted offsets are those of other records.
        if (permit == null || wantedEnd < permit.wantedEnd) {
            permit = new Permit();
            permit.nextRequestNanos = nowNanos;
            permits.put(key, permit);
        }
        permit.wantedEnd = wantedEnd;
        return permit.permittedEnd;
    }

    void removeIf(Predicate<K> obsolete) {
        permits.keySet().removeIf(obsolete);
    }

    /// Those that have waited longest come first.
    List<Request<K>> due(int most, long nowNanos) {
        return permits.entrySet().stream()
                .filter(it -> it.getValue().permittedEnd < it.getValue().wantedEnd
                        && it.getValue().nextRequestNanos - nowNanos <= 0)
                .sorted(Comparator.comparingLong(it -> it.getValue().nextRequestNanos - nowNanos))
                .limit(most)
                .map(it -> new Request<>(it.getKey(), it.getValue().wantedEnd))
                .toList();
    }

    void apply(Request<K> request, Verdict verdict, long nowNanos) {
        long outageNanos = observeOutage(verdict, nowNanos);
        Permit permit = permits.get(request.key());
        if (permit == null || permit.wantedEnd < request.wantedEnd()) {
            return;
        }
        if (!(verdict instanceof Verdict.Incomplete incomplete)) {
            decide(permit, request, verdict, nowNanos);
            return;
        }
        var holders = new TreeSet<>(incomplete.others().groups());
        permit.holders.stream().filter(incomplete.isMissing()).forEach(holders::add);
        permit.holders = holders;
        if (holders.stream().anyMatch(incomplete.isMissing())) {
            decide(permit, request, new Verdict.Unknown(new TreeSet<>()), nowNanos);
        } else if (outageNanos >= OUTAGE_NANOS) {
            decide(permit, request, incomplete.others(), nowNanos);
        } else {
            permit.nextRequestNanos = nowNanos + RECHECK_NANOS;
        }
    }

    /// @return for how long a coordinator has been missing
    private long observeOutage(Verdict verdict, long nowNanos) {
        if (verdict instanceof Verdict.Known) {
            outage = null;
            return 0;
        }
        long firstNanos = outage == null || nowNanos - outage.lastNanos() > OUTAGE_UNOBSERVED_NANOS
                ? nowNanos
                : outage.firstNanos();
        outage = new Outage(firstNanos, nowNanos);
        return nowNanos - firstNanos;
    }

    private void decide(Permit permit, Request<K> request, Verdict verdict, long nowNanos) {
        if (verdict instanceof Verdict.Known known) {
            permit.holders = known.groups();
            permit.permittedEnd = known.end();
        }
        boolean held = permit.permittedEnd < request.wantedEnd();
        if (permit.hold == null) {
            permit.heldSinceNanos = nowNanos;
        }
        permit.hold = held ? verdict : null;
        permit.nextRequestNanos = held ? nowNanos + RECHECK_NANOS : nowNanos;
    }

    /// The removals that wait for a known group, whether or not its coordinator responds now.
    List<K> heldByGroups() {
        return permits.entrySet().stream()
                .filter(it -> !it.getValue().holders.isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The removals that have been held for at least so long, with the reason.
    Map<K, Verdict> heldFor(long nanos, long nowNanos) {
        var held = new LinkedHashMap<K, Verdict>();
        permits.forEach((key, permit) -> {
            if (permit.hold != null && nowNanos - permit.heldSinceNanos >= nanos) {
                held.put(key, permit.hold);
            }
        });
        return held;
    }
}
