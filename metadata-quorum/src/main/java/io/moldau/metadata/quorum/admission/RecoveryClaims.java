package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import io.moldau.metadata.message.RecoveryClaim;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Decides whether a recovered quorum has replaced this one, or is a rehearsal with copies of its nodes.
///
/// A broker that has joined a recovered quorum never returns to the predecessor. So a recovery takes effect with its
/// first broker, and is disproved for good by one of its brokers that keeps sending requests under the old incarnation.
/// While all the originals of a rehearsal's brokers are down, nothing distinguishes it from a real recovery.
///
/// Pure. Owned by the admission's thread; [#requested] is for any.
final class RecoveryClaims {

    /// Stands for a recovery whose brokers were not reported.
    static final Uuid UNNAMED = Uuid.ZERO;

    /// A broker that looks for the recovered controller has tried every address well within this time, and one that
    /// stays sends several heartbeats.
    static final long PROOF_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_CLAIMS = 16;
    private static final int MAX_BROKERS = 10_000;

    enum Verdict {
        /// There is no claim, or all are disproved.
        CONTINUES,
        /// A claimed broker was here a moment ago. It may have left since.
        UNDECIDED,
        REPLACED
    }

    /// Requests of one broker without a gap of [#PROOF_NANOS].
    private record Requests(long firstNanos, long lastNanos) {
        boolean isRecent(long nowNanos) {
            return nowNanos - lastNanos < PROOF_NANOS;
        }
    }

    private static final class Claim {
        /// When this controller learned of each.
        private final Map<Integer, Long> brokerNanos = new TreeMap<>();
        private boolean identified;
        private boolean disproved;
    }

    private final Map<Integer, Requests> requests = new ConcurrentHashMap<>();
    private final Map<Uuid, Claim> claims = new LinkedHashMap<>();

    /// A broker has sent a request under this quorum's incarnation.
    void requested(int brokerId, long nowNanos) {
        if (requests.size() < MAX_BROKERS || requests.containsKey(brokerId)) {
            requests.compute(
                    brokerId,
                    (_, known) -> new Requests(
                            known != null && known.isRecent(nowNanos) ? known.firstNanos() : nowNanos, nowNanos));
        }
    }

    /// For brokers that are known by their directories. Earlier evidence by id alone may concern their replacements.
    void addIdentified(Uuid recovered, Collection<Integer> brokers, boolean disproved, long nowNanos) {
        if (!brokers.isEmpty() && !isIdentified(recovered)) {
            claims.remove(recovered);
        }
        merge(recovered, brokers, disproved, nowNanos);
        if (!brokers.isEmpty() && claims.get(recovered) instanceof Claim claim) {
            claim.identified = true;
        }
    }

    private boolean isIdentified(Uuid recovered) {
        return claims.get(recovered) instanceof Claim claim && claim.identified;
    }

    /// For brokers that are known by id alone.
    ///
    /// @param brokers of this cluster, which have joined the recovered quorum
    /// @param disproved whether another voter has the proof
    void add(Uuid recovered, Collection<Integer> brokers, boolean disproved, long nowNanos) {
        if (!isIdentified(recovered)) {
            merge(recovered, brokers, disproved, nowNanos);
        }
    }

    private void merge(Uuid recovered, Collection<Integer> brokers, boolean disproved, long nowNanos) {
        if (!claims.containsKey(recovered) && (brokers.isEmpty() || !makeSpace())) {
            return;
        }
        Claim claim = claims.computeIfAbsent(recovered, _ -> new Claim());
        claim.disproved |= disproved;
        brokers.stream()
                .limit(MAX_BROKERS - claim.brokerNanos.size())
                .forEach(id -> claim.brokerNanos.putIfAbsent(id, nowNanos));
    }

    private boolean makeSpace() {
        if (claims.size() == MAX_CLAIMS) {
            claims.values().stream().filter(it -> it.disproved).findFirst().ifPresent(claims.values()::remove);
        }
        return claims.size() < MAX_CLAIMS;
    }

    /// @param doubted the recoveries that other voters doubt now
    Verdict judge(Collection<Uuid> doubted, long nowNanos) {
        Verdict verdict = Verdict.CONTINUES;
        for (Map.Entry<Uuid, Claim> entry : claims.entrySet()) {
            if (isDisproved(entry.getValue())) {
                continue;
            }
            if (!isDoubted(entry.getValue(), nowNanos) && !doubted.contains(entry.getKey())) {
                return Verdict.REPLACED;
            }
            verdict = Verdict.UNDECIDED;
        }
        return verdict;
    }

    boolean hasOpenClaim() {
        return !claims.values().stream().allMatch(this::isDisproved);
    }

    /// Whether a recovery is known that had copies of brokers. Any broker that was left behind disproves [#UNNAMED].
    boolean knowsRehearsal() {
        return claims.entrySet().stream().anyMatch(it -> !it.getKey().equals(UNNAMED) && isDisproved(it.getValue()));
    }

    /// Whether an earlier [#describe] had all claims that are known now.
    boolean areAllIn(List<RecoveryClaim> described) {
        return described.stream()
                .map(claim -> MetadataRecords.uuid(claim.getIncarnation()))
                .toList()
                .containsAll(claims.keySet());
    }

    /// For the other voters, since brokers send their requests to one of them.
    List<RecoveryClaim> describe(long nowNanos) {
        return claims.entrySet().stream()
                .map(it -> RecoveryClaim.newBuilder()
                        .setIncarnation(MetadataRecords.id(it.getKey()))
                        .addAllBrokers(it.getValue().brokerNanos.keySet())
                        .setIdentified(it.getValue().identified)
                        .setDoubted(isDoubted(it.getValue(), nowNanos))
                        .setDisproved(isDisproved(it.getValue()))
                        .build())
                .toList();
    }

    private boolean isDisproved(Claim claim) {
        claim.disproved = claim.disproved
                || claim.brokerNanos.entrySet().stream()
                        .anyMatch(broker -> requests.get(broker.getKey()) instanceof Requests(long first, long last)
                                && last - first >= PROOF_NANOS
                                && last - broker.getValue() >= PROOF_NANOS);
        return claim.disproved;
    }

    private boolean isDoubted(Claim claim, long nowNanos) {
        return claim.brokerNanos.keySet().stream()
                .anyMatch(id -> requests.get(id) instanceof Requests known && known.isRecent(nowNanos));
    }
}
