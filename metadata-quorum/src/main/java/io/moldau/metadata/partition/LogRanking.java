package io.moldau.metadata.partition;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Finds the logs whose election loses the fewest records. Pure.
///
/// The log with the latest epoch and the highest end offset has every record that can be committed, so the leader
/// must include it. If that epoch has no records, longer logs may include it too. Electing the best of those discards
/// nothing, and restores what an unclean leader lacked.
final class LogRanking {

    private static final Comparator<LogPosition> ORDER = Comparator.comparingInt(LogPosition::lastEpoch)
            .thenComparingLong(LogPosition::endOffset)
            .thenComparingInt(LogPosition::recordEpoch);

    private LogRanking() {}

    /// @param logs by broker id. Those of unavailable brokers still show which records are committed
    /// @return available brokers that have the same records; empty only if none is available
    static Set<Integer> best(Map<Integer, LogPosition> logs, IntPredicate available) {
        if (logs.keySet().stream().noneMatch(available::test)) {
            return Set.of();
        }
        LogPosition latest = latest(logs.values());
        Set<Integer> best =
                best(filter(logs, it -> it.endOffset() > latest.endOffset() && it.includes(latest)), available);
        if (best.isEmpty()) {
            // Among equal records the later epoch wins, as that replica has missed fewer DeleteRecords requests.
            var equal = new HashMap<>(filter(logs, it -> it.includes(latest)));
            equal.keySet().removeIf(id -> !available.test(id));
            int epoch = equal.values().stream()
                    .mapToInt(LogPosition::lastEpoch)
                    .max()
                    .orElse(-1);
            best = filter(equal, it -> it.lastEpoch() == epoch).keySet();
        }
        return best.isEmpty() ? best(filter(logs, it -> !it.includes(latest)), available) : best;
    }

    /// A log that retention has emptied may have no epoch. Every log that ends before it lacks committed offsets.
    private static LogPosition latest(Collection<LogPosition> logs) {
        long committed = logs.stream()
                .filter(it -> it.lastEpoch() < 0)
                .mapToLong(LogPosition::endOffset)
                .max()
                .orElse(0);
        return logs.stream()
                .filter(it -> it.endOffset() >= committed)
                .max(ORDER)
                .orElseThrow();
    }

    private static Map<Integer, LogPosition> filter(Map<Integer, LogPosition> logs, Predicate<LogPosition> test) {
        return logs.entrySet().stream()
                .filter(it -> test.test(it.getValue()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
