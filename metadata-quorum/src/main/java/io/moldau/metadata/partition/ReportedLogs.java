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
/// @param waitsForMore whether an eligible leader still waits for the reports of brokers that may be starting
/// @param incomplete brokers whose recovery has truncated a batch that was written whole, and may be acknowledged
public record ReportedLogs(
        Map<Integer, LogPosition> positions,
        Set<Integer> expected,
        boolean includesOlderRelease,
        boolean flushed,
        boolean waitsForMore,
        Set<Integer> incomplete) {

    /// No replica has reported yet.
    public static final ReportedLogs NONE = new ReportedLogs(Map.of(), Set.of(), false, false);

    /// No replica will report.
    public static final ReportedLogs UNAVAILABLE = new ReportedLogs(Map.of(), Set.of(), true, false);

    /// No eligible leader waits for other brokers.
    public ReportedLogs(
            Map<Integer, LogPosition> positions, Set<Integer> expected, boolean includesOlderRelease, boolean flushed) {
        this(positions, expected, includesOlderRelease, flushed, false, Set.of());
    }

    /// Whether its own report or another replica's log proves that this one, which counts as complete, has lost
    /// records.
    ///
    /// @param ledEpoch the leader epoch in which the replica was the last leader, -1 if it was not
    boolean provesLoss(int brokerId, int ledEpoch) {
        LogPosition own = positions.get(brokerId);
        if (own == null) {
            return false;
        }
        if (incomplete.contains(brokerId)) {
            return true;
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
        if (noneCanBeBetter(candidate, replicas, absent)) {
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

    private boolean noneCanBeBetter(int candidate, List<Integer> replicas, List<AbsentReplica> absent) {
        return replicas.stream().allMatch(id -> positions.containsKey(id) || covers(candidate, id, absent));
    }

    /// Which replicas can be elected cleanly while the ISR is empty. A log that has all records of an eligible leader
    /// is complete too. A longer one is preferred, because the eligible leader may have lost its end unnoticed.
    List<Integer> cleanCandidates(
            List<Integer> eligible, List<Integer> replicas, List<AbsentReplica> absent, IntPredicate mayLead) {
        if (positions.isEmpty()) {
            return eligible;
        }
        List<Integer> running = eligible.stream().filter(mayLead::test).toList();
        IntPredicate isComplete = running.isEmpty()
                ? id -> eligible.stream().anyMatch(other -> covers(id, other, absent))
                : id -> running.stream().anyMatch(other -> id == other || continues(id, other));
        List<Integer> complete = replicas.stream()
                .filter(id -> mayLead.test(id) && isComplete.test(id))
                .toList();
        return complete.stream()
                .filter(id -> complete.stream().noneMatch(other -> continues(other, id)))
                .toList();
    }

    /// Whether a replica that is about to report, or to be unfenced, may have acknowledged records that the eligible
    /// leaders have lost. Two eligible leaders that have reported are evidence enough.
    boolean awaitsComparison(
            List<Integer> eligible, List<Integer> replicas, List<AbsentReplica> absent, IntPredicate mayLead) {
        if (!waitsForMore) {
            return false;
        }
        int best = longest(replicas, mayLead);
        return replicas.stream().anyMatch(id -> continues(id, best))
                || !(eligible.stream().filter(positions::containsKey).count() > 1
                        || noneCanBeBetter(best, replicas, absent));
    }

    /// Whether the replica has reported all records of the other one, and later ones.
    private boolean continues(int brokerId, int otherId) {
        LogPosition log = positions.get(brokerId);
        LogPosition other = positions.get(otherId);
        return log != null
                && other != null
                && log.endOffset() > other.endOffset()
                && log.isLongerThan(other)
                && (log.includes(other) || (flushed && followsDeletedRecords(log, other)));
    }

    /// A log whose earlier records were deleted has none left after it has lost its only batch.
    private static boolean followsDeletedRecords(LogPosition log, LogPosition other) {
        return other.recordEpoch() < 0
                && (log.highWatermark() >= other.endOffset()
                        || (other.lastEpoch() >= 0 && log.recordEpoch() >= other.lastEpoch()));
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
