package io.moldau.broker.coordinator.transaction;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Chooses the transactional ids that expire early while memory is short. Pure; owned by its shard.
///
/// A producer whose id has expired must be restarted, so age alone is a poor guide: it would take a quiet
/// application's ids for a sink that uses a new one for each checkpoint. Ids that differ only in numbers form a
/// family, and new ids replace the oldest of their own.
final class IdEviction {

    /// Above the 85 % of the alert, so that an operator is warned first.
    static final int FROM_PERCENT = 90;

    /// Far longer than clients retry the end of a transaction.
    static final long MIN_IDLE_MS = TimeUnit.HOURS.toMillis(1);

    /// A pass reads every id of its shard.
    static final long INTERVAL_MS = 10_000;

    /// A sink that is restored commits its last transactions again.
    private static final int NEWEST_KEPT = 8;

    /// One transaction and one fencing after a restart.
    private static final int MAX_SINGLE_USE_EPOCH = 2;

    private static final int MAX_ARRIVALS = 1_000;
    private static final int MIN_HEX_WORD = 4;
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /// The family of each new id since the last pass, by the id's hash, since clients repeat a refused one.
    private Map<Integer, Long> arrivals = new HashMap<>();

    private boolean refusedAny;

    /// @return whether a pass has to be scheduled
    boolean noteNewId(String id, boolean refused) {
        boolean first = arrivals.isEmpty();
        if (arrivals.size() < MAX_ARRIVALS) {
            arrivals.put(id.hashCode(), family(id));
        }
        refusedAny |= refused;
        return first;
    }

    /// @param isIdle whether the id has no open transaction and has been idle for long enough
    List<String> pass(List<Map.Entry<String, TransactionState>> ids, Predicate<String> isIdle) {
        // Two for each new id, so that the share gets below the mark again.
        var wanted = new HashMap<Long, Integer>();
        arrivals.values().forEach(family -> wanted.merge(family, 2, Integer::sum));
        boolean refused = refusedAny;
        arrivals = new HashMap<>();
        refusedAny = false;
        if (ids.stream().map(Map.Entry::getKey).noneMatch(isIdle)) {
            return List.of();
        }
        var families = new HashMap<Long, List<Map.Entry<String, TransactionState>>>();
        ids.forEach(id -> families.computeIfAbsent(family(id.getKey()), _ -> new ArrayList<>(1))
                .add(id));

        // After a restart with a smaller heap, a shard can be far above its limit.
        int afterRefusal = refused ? Math.ceilDiv(ids.size(), 100) : 0;
        var chosen = new ArrayList<String>();
        wanted.forEach((family, count) -> oldest(families.getOrDefault(family, List.of()), isIdle)
                .filter(id -> id.getValue().producerEpoch() <= MAX_SINGLE_USE_EPOCH)
                .limit(Math.max(count, afterRefusal))
                .forEach(id -> chosen.add(id.getKey())));
        if (refused && chosen.isEmpty()) {
            // A smaller family has not caused the shortage, and its producers may only be quiet.
            families.values().stream()
                    .filter(family -> family.size() > ids.size() / 2)
                    .flatMap(family -> oldest(family, isIdle))
                    .limit(afterRefusal)
                    .forEach(id -> chosen.add(id.getKey()));
        }
        return chosen;
    }

    private static Stream<Map.Entry<String, TransactionState>> oldest(
            List<Map.Entry<String, TransactionState>> family, Predicate<String> isIdle) {
        return family.stream()
                .sorted(Comparator.comparingLong(id -> id.getValue().updateMs()))
                .limit(Math.max(0, family.size() - NEWEST_KEPT))
                .filter(id -> isIdle.test(id.getKey()));
    }

    /// A hash of the id without UUIDs, words that are decimal or hexadecimal numbers, and digits at its end.
    private static long family(String transactionalId) {
        String id = UUID.matcher(transactionalId).replaceAll("-");
        long hash = 0;
        for (int start = 0; start < id.length(); ) {
            int end = start;
            int textEnd = start;
            boolean hex = true;
            for (; end < id.length() && Character.isLetterOrDigit(id.charAt(end)); end++) {
                hex &= HexFormat.isHexDigit(id.charAt(end));
                textEnd = Character.isDigit(id.charAt(end)) ? textEnd : end + 1;
            }
            if (textEnd > start && !(hex && end - start >= MIN_HEX_WORD)) {
                for (int i = start; i < (end == id.length() ? textEnd : end); i++) {
                    hash = 131 * hash + id.charAt(i);
                }
            }
            hash *= 131;
            start = end + 1;
        }
        return hash;
    }
}
