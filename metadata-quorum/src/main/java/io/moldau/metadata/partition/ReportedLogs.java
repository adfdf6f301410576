package io.moldau.metadata.partition;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// What the replicas of one partition without a leader have reported about their logs, and what follows from it.
///
/// @param positions by broker id, valid in the partition's current leader epoch
/// @param expected brokers that send reports and have not reported this partition yet
/// @param includesOlderRelease whether a replica is on a broker whose release never reports
/// @param flushed whether records are acknowledged only after an fsync. A leader may then lose a tail that its
///     followers have without having lost a committed record
public record ReportedLogs(
        Map<Integer, LogPosition> positions, Set<Integer> expected, boolean includesOlderRelease, boolean flushed) {

    /// No replica has reported yet.
    public static final ReportedLogs NONE = new ReportedLogs(Map.of(), Set.of(), false, false);

    /// No replica will report.
    public static final ReportedLogs UNAVAILABLE = new ReportedLogs(Map.of(), Set.of(), true, false);

    /// Whether another replica's log proves that this one, which counts as complete, has lost records.
    ///
    /// @param ledEpoch the leader epoch in which the replica was the last leader, -1 if it was not
    boolean provesLoss(int brokerId, int ledEpoch) {
        LogPosition own = positions.get(brokerId);
        if (own == null) {
            return false;
        }
        for (LogPosition other : positions.values()) {
            // A replica in an earlier epoch may still have what an unclean election discarded.
            boolean lacksCommitted = other.lastEpoch() >= own.lastEpoch() && other.highWatermark() > own.endOffset();
            boolean lacksOwnAppends =
                    !flushed && ledEpoch >= 0 && other.lastEpoch() == ledEpoch && other.endOffset() > own.endOffset();
            if (lacksCommitted || lacksOwnAppends) {
                return true;
            }
        }
        return false;
    }

    /// Whether the replica's report is about to arrive and there is another one to compare it with.
    boolean awaits(int brokerId) {
        return !positions.isEmpty() && expected.contains(brokerId);
    }

    /// Who leads without a person's decision when no replica is known to be complete: the longest log, once every
    /// replica has reported. While brokers of an older release take part that cannot happen, and the last known
    /// leader is elected unless a reported log is longer than its own.
    ///
    /// @return a broker id or [PartitionRegistration#NO_LEADER]
    int bestKnown(List<Integer> replicas, int lastKnownLeader, IntPredicate mayLead) {
        int candidate;
        if (positions.keySet().containsAll(replicas)) {
            candidate = longest(replicas, mayLead);
        } else {
            candidate = includesOlderRelease ? lastKnownLeader : PartitionRegistration.NO_LEADER;
        }
        Map<Integer, LogPosition> ranked = ranked();
        LogPosition own = ranked.get(candidate);
        return own != null && ranked.values().stream().anyMatch(other -> other.isLongerThan(own))
                ? PartitionRegistration.NO_LEADER
                : candidate;
    }

    /// The longest log among the replicas that may lead, the preferred one among equals. A replica that has not
    /// reported ranks above an empty log and below all others.
    ///
    /// @return a broker id or [PartitionRegistration#NO_LEADER]
    int longest(List<Integer> replicas, IntPredicate mayLead) {
        Map<Integer, LogPosition> ranked = ranked();
        int best = PartitionRegistration.NO_LEADER;
        for (int id : replicas) {
            if (mayLead.test(id)
                    && (best == PartitionRegistration.NO_LEADER || outranks(ranked.get(id), ranked.get(best)))) {
                best = id;
            }
        }
        return best;
    }

    /// An epoch without records only shows that the records before it may be committed. So the longest log that
    /// has those too is ranked by that epoch, and is not truncated for a leader that lacked its other records. That
    /// does not apply if any log continues in that epoch: its records may have been acknowledged.
    private Map<Integer, LogPosition> ranked() {
        var reported = new TreeMap<>(positions);
        var ranked = new TreeMap<>(reported);
        for (LogPosition prefix : reported.values()) {
            if (reported.values().stream()
                    .anyMatch(it -> it.lastEpoch() == prefix.lastEpoch() && it.endOffset() > prefix.endOffset())) {
                continue;
            }
            reported.entrySet().stream()
                    .filter(it -> it.getValue().extendsPastEmptyEpochOf(prefix))
                    .reduce((best, next) -> next.getValue().isLongerThan(best.getValue()) ? next : best)
                    .ifPresent(best -> ranked.computeIfPresent(best.getKey(), (_, log) -> log.withEpochOf(prefix)));
        }
        return ranked;
    }

    private static boolean outranks(@Nullable LogPosition log, @Nullable LogPosition other) {
        if (log == null) {
            return other != null && other.endOffset() == 0;
        }
        return other == null ? log.endOffset() > 0 : log.isLongerThan(other);
    }
}
