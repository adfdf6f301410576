package io.moldau.broker.coordinator.transaction;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Chooses the transactional ids that expire early while memory is short. Pure.
///
/// A producer whose id has expired must be restarted, so age alone is a poor guide: it would take a quiet
/// application's only id for a sink that uses a new one for each checkpoint. Ids that differ only in numbers form a
/// family, and the largest families lose their oldest.
final class IdEviction {

    /// Above the 85 % of the alert, so that an operator is warned first.
    static final int FROM_PERCENT = 90;

    /// Far longer than clients retry the end of a transaction.
    static final long MIN_IDLE_MS = TimeUnit.HOURS.toMillis(1);

    /// A pass reads every id of its shard.
    static final long INTERVAL_MS = 10_000;

    private static final int PERCENT_PER_PASS = 5;

    private record Candidate(String id, int familyScale, long updateMs) {}

    private IdEviction() {}

    /// @param mayExpire whether the id has no open transaction and has been idle for long enough
    static List<String> choose(List<Map.Entry<String, TransactionState>> ids, Predicate<String> mayExpire) {
        if (ids.stream().map(Map.Entry::getKey).noneMatch(mayExpire)) {
            return List.of();
        }
        var sizes = new HashMap<Long, Integer>();
        int largest = 0;
        for (var id : ids) {
            largest = Math.max(largest, sizes.merge(family(id.getKey()), 1, Integer::sum));
        }
        // A flood whose own ids are too young must not push out those of small applications.
        int protectedBelow = largest >= ids.size() / 10 ? largest / 4 : 0;
        var candidates = new ArrayList<Candidate>();
        for (var id : ids) {
            int size = sizes.getOrDefault(family(id.getKey()), 0);
            if (size >= protectedBelow && mayExpire.test(id.getKey())) {
                candidates.add(new Candidate(
                        id.getKey(), Integer.highestOneBit(size), id.getValue().updateMs()));
            }
        }
        return candidates.stream()
                .sorted(Comparator.comparingInt(Candidate::familyScale)
                        .reversed()
                        .thenComparingLong(Candidate::updateMs))
                .limit(Math.ceilDiv(ids.size() * PERCENT_PER_PASS, 100))
                .map(Candidate::id)
                .toList();
    }

    /// A hash of the id's words, without those that contain a digit.
    private static long family(String id) {
        long hash = 0;
        long beforeWord = 0;
        boolean numbered = false;
        for (int i = 0; i < id.length(); i++) {
            char next = id.charAt(i);
            if (Character.isLetterOrDigit(next)) {
                numbered |= Character.isDigit(next);
                hash = numbered ? beforeWord : 131 * hash + next;
            } else {
                hash = 131 * hash + next;
                beforeWord = hash;
                numbered = false;
            }
        }
        return hash;
    }
}
