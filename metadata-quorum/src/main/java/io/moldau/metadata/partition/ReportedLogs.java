package io.moldau.metadata.partition;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/// What the replicas of one partition without a leader have reported about their logs, and what follows from it.
///
/// @param positions by broker id, valid in the partition's current leader epoch
/// @param expected brokers that send reports and have not reported this partition yet. One that does not count as
///     complete is expected only for a few seconds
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
    /// replica that can be better has reported. While brokers of an older release take part that cannot happen, and
    /// the last known leader is elected unless a reported log is longer than its own.
    ///
    /// @return a broker id or [PartitionRegistration#NO_LEADER]
    int bestKnown(List<Integer> replicas, List<AbsentReplica> absent, int lastKnownLeader, IntPredicate mayLead) {
        int candidate = longest(replicas, mayLead);
        LogPosition log = positions.get(candidate);
        if (replicas.stream().allMatch(id -> positions.containsKey(id) || covers(candidate, id, absent))) {
            boolean isBest = log != null
                    && LogRanking.best(positions, _ -> true).stream()
                            .map(positions::get)
                            .allMatch(log::includes);
            return isBest ? candidate : PartitionRegistration.NO_LEADER;
        }
        LogPosition own = positions.get(lastKnownLeader);
        boolean isShort = own != null && positions.values().stream().anyMatch(other -> other.isLongerThan(own));
        return includesOlderRelease && !isShort ? lastKnownLeader : PartitionRegistration.NO_LEADER;
    }

    /// Whether none of these replicas may lead, and the log that [#bestKnown] elects without them has all their
    /// committed records.
    boolean replaces(List<Integer> complete, List<Integer> replicas, List<AbsentReplica> absent, IntPredicate mayLead) {
        if (positions.isEmpty() || absent.isEmpty() || complete.stream().anyMatch(mayLead::test)) {
            return false;
        }
        int best = bestKnown(replicas, absent, PartitionRegistration.NO_LEADER, mayLead);
        return complete.stream().allMatch(id -> covers(best, id, absent));
    }

    private boolean covers(int candidate, int absentId, List<AbsentReplica> absent) {
        LogPosition log = positions.get(candidate);
        return log != null && absent.stream().anyMatch(it -> it.brokerId() == absentId && it.isCoveredBy(log));
    }

    /// The longest log among the replicas that may lead, the preferred one among equals. A replica that has not
    /// reported ranks above an empty log and below all others.
    ///
    /// @return a broker id or [PartitionRegistration#NO_LEADER]
    int longest(List<Integer> replicas, IntPredicate mayLead) {
        Set<Integer> best = LogRanking.best(positions, id -> replicas.contains(id) && mayLead.test(id));
        int reported = first(replicas, best::contains);
        int unreported = first(replicas, id -> mayLead.test(id) && !positions.containsKey(id));
        boolean hasRecords = positions.getOrDefault(reported, LogPosition.EMPTY).endOffset() > 0;
        return hasRecords || unreported == PartitionRegistration.NO_LEADER ? reported : unreported;
    }

    private static int first(List<Integer> replicas, IntPredicate test) {
        return replicas.stream().filter(test::test).findFirst().orElse(PartitionRegistration.NO_LEADER);
    }
}
